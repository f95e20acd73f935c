package web

import (
	"net/url"
	"strings"
)

// A browser writes addresses, titles, posted fields and the state of forms into its profile, where
// neither a label nor a suspension reaches them. So none of these may hold content.

// WithoutFormMemory tells the browser not to store what is typed into the forms of a finished page.
// It would otherwise keep that to complete fields and to restore tabs.
func WithoutFormMemory(page string) string {
	return strings.ReplaceAll(page, "<form", `<form autocomplete="off"`)
}

// KeptWords returns the words that the address names, or "".
func (r *Request) KeptWords() string { return r.Site.Kept.Find(r.URL.Query().Get("kept")) }

// TypedWords returns the words that the address names, or else those in a field.
func (r *Request) TypedWords(field string) string {
	if text := r.KeptWords(); text != "" {
		return text
	}
	return r.FormValue(field)
}

// KeepAndShow redirects a posted form to the page at path. The address has the form's other fields,
// and only a name for the words in field.
func (r *Request) KeepAndShow(path, field string) (*Response, error) {
	if err := r.ParseForm(); err != nil {
		return nil, err
	}
	r.Form.Set("kept", r.Site.Kept.Keep(r.PostForm.Get(field)))
	r.Form.Del(field)
	return Redirect((&url.URL{Path: path, RawQuery: r.Form.Encode()}).String()), nil
}
