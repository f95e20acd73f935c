package figures

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"
	"sync"

	"example.org/hotline/hotline/codebook"
)

var (
	//go:embed page.html
	layout string
	//go:embed page.css
	style string

	pageTemplate = sync.OnceValue(func() *template.Template { return template.Must(template.New("").Parse(layout)) })
)

// Policy returns the page's content security policy, which allows only its own style and its form.
func Policy() string {
	sum := sha256.Sum256([]byte(style))
	return "default-src 'none'; base-uri 'none'; form-action 'self'; style-src 'sha256-" +
		base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// Controls lead to other figures at a desk. They are not printed.
type Controls struct {
	Links []Link
	// The form for another period has these days, and repeats Hidden. It is left out without them.
	First, Last string
	Hidden      map[string]string
}

// Link leads to another version of the page.
type Link struct {
	URL, Text string
	Language  codebook.Language // of Text
}

// WriteHTML writes the figures as a document without scripts. controls is nil for a file.
func WriteHTML(w io.Writer, f *Figures, b *codebook.Book, controls *Controls) error {
	return pageTemplate().Execute(w, struct {
		*Page
		Book     *codebook.Book
		Policy   string
		Style    template.CSS
		Controls *Controls
	}{NewPage(f, b), b, Policy(), template.CSS(style), controls})
}
