package web

import (
	"maps"
	"net/url"

	"example.org/hotline/hotline"
)

// Link is an action with its label.
type Link struct{ ID, Path, Label string }

// Tab is one link in a row of tabs.
type Tab struct {
	Path, Label string
	Current     bool
}

// ShortForms lists the kinds of statement whose form opens within the page of a case.
var ShortForms = []hotline.Kind{hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal, hotline.KindRetract}

// EncodeQuery encodes the parameters that are not empty.
func EncodeQuery(q url.Values) string {
	maps.DeleteFunc(q, func(name string, _ []string) bool { return q.Get(name) == "" })
	return q.Encode()
}
