package console

import (
	"cmp"
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// farBrowser uses a console that is far from its nodes. It calls the handler itself, because a real
// socket would stop virtual time.
type farBrowser struct {
	*testing.T
	console *Console
	handler http.Handler
	page    string // the last response
	next    string // where it redirects to

	refusable bool // a page may come back with a failure
}

func openFarConsole(t *testing.T, w *far.Network, party int, post string) *farBrowser {
	b := openIdleConsole(t, w, party, post)
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { b.session().Follow(ctx, b.console.forget) })
	t.Cleanup(func() { cancel(); wg.Wait() })
	time.Sleep(5 * time.Second)
	return b
}

// openIdleConsole returns a console that learns of news only when the test refreshes it.
func openIdleConsole(t *testing.T, w *far.Network, party int, post string) *farBrowser {
	home := w.Parties[party].Officer(post).Home
	s, err := officer.Open(t.Context(), officer.Options{Home: home, Dialer: w.Dialer, Now: w.Now})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	c, err := Open(Options{Home: home, Sessions: []*officer.Session{s}, Language: codebook.English, Lock: time.Hour,
		Now: w.Now, Warn: func(err error) { t.Error(err) }, ByAddress: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range c.listeners {
		l.Close()
	}
	return &farBrowser{T: t, console: c, handler: c.handler()}
}

// do gets a path, or posts pairs of names and values to it, in at most so many round trips.
func (b *farBrowser) do(name string, most int, path string, pairs ...string) *farBrowser {
	b.Helper()
	form := url.Values{}
	for n := 0; n < len(pairs); n += 2 {
		form.Add(pairs[n], pairs[n+1])
	}
	far.Expect(b.T, name, most, func() { b.fetch(path, form) })
	return b
}

// fetch gets a path, or posts a form to it if that has any value.
func (b *farBrowser) fetch(path string, form url.Values) {
	b.Helper()
	method := http.MethodGet
	if len(form) > 0 {
		method = http.MethodPost
	}
	r := httptest.NewRequest(method, "http://"+b.console.auth.Host+path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.SetBasicAuth(auth.LoginUser, b.console.auth.Password)
	got := httptest.NewRecorder()
	b.handler.ServeHTTP(got, r)
	b.page, b.next = withoutLayout(got.Body.String()), got.Header().Get("Location")
	if got.Code >= http.StatusBadRequest && !(b.refusable && got.Code == http.StatusUnprocessableEntity) {
		b.Fatalf("%s: status %d: %s", path, got.Code, cmp.Or(wordsOf(b.page, `class="(trouble|error)".*?</div>`),
			wordsOf(b.page, `<main.*</main>`), b.page))
	}
}

// find returns the group of the pattern in the last page.
func (b *farBrowser) find(pattern string) string {
	b.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(b.page)
	if m == nil {
		b.Fatalf("no %s in:\n%s", pattern, b.page)
	}
	return m[1]
}

// Promise: on a long line a view takes one round trip, a signature two, and an autosave none.
func TestRoundTrips(t *testing.T) {
	quick.Omit(t, "two groups of three nodes")
	far.Test(t, func(t *testing.T, w *far.Network) {
		const form = "/warn/hotline"
		operator, releaser := openFarConsole(t, w, 0, "O1"), openFarConsole(t, w, 0, "R1")
		liaison := openFarConsole(t, w, 1, "L1")
		operator.do("the form of a warning", 1, form)
		answers := append([]string{"to", "XB", "precedence", "FLASH", "nature", "attack", "category", "other",
			"relation", "origin", "state", "ongoing"}, allYes...)
		for _, text := range []string{"A", "A worm."} {
			operator.do("an autosave", 0, form, append([]string{"do", "autosave", "text", text}, answers...)...)
		}
		key := operator.find(`name="sign" value="(\w+)"`)
		operator.do("three signatures", 4, form, append([]string{"sign", key, "text", "A worm."}, answers...)...)
		ours := operator.next
		operator.do("the new case", 1, ours)
		rest()

		releaser.do("Now", 1, "/").do("a draft", 1, releaser.find(`href="(/release/[^"]+)"`))
		sheet := releaser.next
		releaser.do("its sheet", 1, sheet).do("a release", 2, sheet, "do", "sign").do("the alert", 1, releaser.next)
		rest()

		liaison.do("Now", 1, "/").do("an alert", 1, liaison.find(`href="(/acknowledge/[^"]+)"`))
		sheet = liaison.next
		liaison.do("its sheet", 1, sheet).do("an acknowledgement", 2, sheet, "do", "sign")
		page := liaison.next
		liaison.do("its case", 1, page)
		for _, text := range []string{"We look.", "We have found it."} {
			liaison.do("a text", 2, "/talk/hotline", "text", text, "to", "XA", "case",
				liaison.find(`name="case" value="(\w+)"`)).do("its case", 1, page)
		}
		liaison.do("a note", 1, liaison.find(`action="(/note/[^"]+)"`), "do", "keep", "status", "ACTUAL", "note", "Ours.").
			do("its case", 1, page).find(`>(Ours\.)<`)
		rest()
		operator.do("a case", 1, ours)
	})
}

// rest lets the other consoles hear of what has happened.
func rest() { time.Sleep(5 * time.Second) }
