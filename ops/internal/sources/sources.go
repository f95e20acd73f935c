// Package sources recognises the list of all sources that follows a request. A statement has room
// for only a sample of a flood, so the rest travels as evidence with a file.
package sources

import "example.org/hotline/hotline"

// FileName is the name of the file of every list. It is signed, so it never changes.
const FileName = "hotline-sources.csv"

// IsList reports whether a statement is a list. Its Re names the statement that has the sample.
func IsList(h *hotline.Header, body hotline.Body) bool {
	e, ok := body.(*hotline.Evidence)
	return ok && h.Re != nil && e.File != nil && e.File.Name == FileName && e.File.Sealed != nil
}
