package web

import "embed"

//go:embed html files
var Files embed.FS

// A Template is a file in html/views, together with the type of the data that it lays out.
type Template[T any] struct{ name string }

// declared holds a zero value of each view's data, by the view's name. A test checks the templates
// against these types, so that a wrong field fails even in a branch that no other test shows.
var declared = map[string]any{}

// NewTemplate declares that html/views/NAME.html lays out a T. Call it to initialise a variable of
// the package.
func NewTemplate[T any](name string) Template[T] {
	declared[name] = *new(T)
	return Template[T]{name}
}

// Show returns the page with this data. The title must hold no content (kept.go).
func (t Template[T]) Show(title string, data T) *Response {
	return &Response{Name: t.name, Title: title, data: data}
}
