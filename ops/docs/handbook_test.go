package docs

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Promise: in the files that a package installs, every link and picture leads to a file of that
// set, and to a section that exists.
func TestNoLinkOfTheInstalledManualsIsDead(t *testing.T) {
	dir := t.TempDir()
	if err := WriteHandbook(dir); err != nil {
		t.Fatal(err)
	}
	for pattern, link := range map[string]*regexp.Regexp{
		"*.html": regexp.MustCompile(`(?:href|src)="([^"#]*)#?([^"]*)"`),
		"*.md":   regexp.MustCompile(`\]\(([^)#\s]*)()[^)\s]*\)`),
	} {
		files, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil || len(files) == 0 {
			t.Fatalf("no file %s: %v", pattern, err)
		}
		for _, file := range files {
			for _, m := range link.FindAllStringSubmatch(contentOf(t, file), -1) {
				target, section := file, m[2]
				if m[1] != "" {
					target = filepath.Join(dir, m[1])
				}
				content := contentOf(t, target)
				if section != "" && !strings.Contains(content, ` id="`+section+`"`) {
					t.Errorf("%s: %s has no section %s", file, target, section)
				}
			}
		}
	}
}

// Promise: the reader of the HTML loses no words. The renderer drops what looks like a tag.
func TestRendererOmitsNothing(t *testing.T) {
	list, err := names()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range list {
		content, err := read(name)
		if err != nil || strings.Contains(string(content), "raw HTML omitted") {
			t.Errorf("%s: put what stands in angle brackets into backquotes (%v)", name, err)
		}
	}
}

// Promise: the desk's Help gives the manuals with their right types, and nothing else.
func TestHelpServesOnlyTheManuals(t *testing.T) {
	for name, want := range map[string]string{
		"OFFICERS.html": "text/html", "manuals.css": "text/css", "pictures/attack.svg": "image/svg+xml",
		"pictures/now.png": "image/png", "pictures": "", "docs.go": "", "../../go.mod": "", "GONE.html": "", "": "",
	} {
		r, w := httptest.NewRequest(http.MethodGet, "/", nil), httptest.NewRecorder()
		r.SetPathValue("file", name)
		ServeHandbook(w, r)
		if found := w.Code == http.StatusOK; found != (want != "") || !strings.HasPrefix(w.Header().Get("Content-Type"), want) {
			t.Errorf("%q: status %d, type %s, want %q", name, w.Code, w.Header().Get("Content-Type"), want)
		}
	}
}

func contentOf(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Error(err)
	}
	return string(content)
}
