package console

import (
	"crypto/rand"
	"net/url"
	"slices"
	"strings"
)

// A browser writes addresses, titles, posted fields and the state of forms into its profile, where
// neither a label nor a suspension reaches them. So none of these may hold content.

// withoutFormMemory tells the browser not to store what is typed into the forms of a finished page.
// It would otherwise keep that to complete fields and to restore tabs.
func withoutFormMemory(page string) string {
	return strings.ReplaceAll(page, "<form ", `<form autocomplete="off" `)
}

// keep stores words that select or fill a page, and returns a random name for them.
func (t *typedTexts) keep(text string) (name string) {
	if text == "" {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	name = rand.Text()
	if n := slices.IndexFunc(t.list, func(x typedText) bool { return x.Text == text }); n >= 0 {
		name = t.list[n].Box
	}
	t.put(typedText{name, text})
	return name
}

// typedWords returns the words that the address names, or else those in a field.
func (r *request) typedWords(field string) string {
	t := &r.console.kept
	t.mu.Lock()
	defer t.mu.Unlock()
	if n := slices.IndexFunc(t.list, func(x typedText) bool { return x.Box == r.URL.Query().Get("kept") }); n >= 0 {
		return t.list[n].Text
	}
	return r.FormValue(field)
}

// keepAndShow redirects a posted form to the page at path. The address has the form's other fields,
// and only a name for the words in field.
func (r *request) keepAndShow(path, field string) (*response, error) {
	if err := r.ParseForm(); err != nil {
		return nil, err
	}
	r.Form.Set("kept", r.console.kept.keep(r.PostForm.Get(field)))
	r.Form.Del(field)
	return redirect((&url.URL{Path: path, RawQuery: r.Form.Encode()}).String()), nil
}

func handleSearch(r *request) (*response, error) { return r.keepAndShow("/search", "q") }

func handleHitFilter(r *request) (*response, error) { return r.keepAndShow("/hits", "q") }

func handleSummary(r *request) (*response, error) { return r.keepAndShow(r.URL.Path, "summary") }
