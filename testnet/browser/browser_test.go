package browser_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/long"
)

const driver = "testdata/driver"

// required is the environment variable with which a missing browser fails the tests. CI sets it,
// and runs these tests alone on the machine.
const required = "HOTLINE_BROWSER_REQUIRED"

// need skips the test if a program is missing, unless the environment requires it.
func need(t testing.TB, missing error) {
	t.Helper()
	if missing != nil && os.Getenv(required) != "" {
		t.Fatal(missing)
	} else if missing != nil {
		t.Skip(missing)
	}
}

// start returns a browser. It skips the test if there is none, unless the environment requires it.
func start(t testing.TB) *browser.Browser {
	t.Helper()
	long.Test(t, "a browser and a network of processes")
	need(t, browser.Missing(driver))
	b, err := browser.Start(driver)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := b.Close(); err != nil {
			t.Error(err)
		}
	})
	return b
}

// Promise: the checks of pages can fail. A sound page has no fault, and a page with a low contrast,
// a nameless field and a broken script has three.
func TestChecksOfPagesCanFail(t *testing.T) {
	b := start(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'")
		body := `<label>Name <input></label> <button>Go</button>`
		switch r.URL.Path {
		case "/bad.js":
			w.Header().Set("Content-Type", "text/javascript")
			fmt.Fprint(w, `throw new Error("broken")`)
			return
		case "/bad":
			body = `<p style="color:#ccc;background:#fff">pale</p><input><script src="/bad.js"></script>`
		}
		fmt.Fprintf(w, `<!doctype html><html lang="en"><head><title>t</title></head><body><main><h1>Page</h1>%s</main></body></html>`, body)
	}))
	defer server.Close()
	for path, want := range map[string]string{"/good": "", "/bad": "color-contrast label script: broken"} {
		p, err := b.Open("one", browser.Look{URL: server.URL + path, Width: 400, Height: 300})
		if err != nil {
			t.Fatal(err)
		}
		found, err := p.Axe()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, v := range found {
			got = append(got, v.Rule)
		}
		faults, err := p.Faults()
		if err != nil {
			t.Fatal(err)
		}
		if text := strings.Join(append(got, faults...), " "); text != want {
			t.Errorf("%s: %q, want %q", path, text, want)
		}
	}
}
