package console

import (
	"cmp"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"example.org/hotline/hotline/codebook"
)

// element is a part of a page, which a test reads and presses as a browser without scripts would.
// The zero value is an element that was not found.
type element struct{ *html.Node }

// open gets a page, or posts a form, and follows the redirects.
func (b *farBrowser) open(path string, form url.Values) element {
	b.Helper()
	b.fetch(path, form)
	for b.next != "" {
		b.fetch(b.next, nil)
	}
	root, err := html.Parse(strings.NewReader(b.page))
	b.must(err)
	return element{root}.first("main")
}

// press follows a link, or posts the form of a button with the answers that the page proposes.
// typed replaces some of those.
func (b *farBrowser) press(e element, typed url.Values) element {
	b.Helper()
	if e.Node == nil {
		b.Fatalf("no such button in: %s", wordsOf(b.page, `<main.*</main>`))
	}
	if e.has("href") {
		path, _, _ := strings.Cut(e.attr("href"), "#") // A browser sends no fragment.
		return b.open(path, nil)
	}
	form := e.form().answers()
	maps.Copy(form, typed)
	form.Add(cmp.Or(e.attr("name"), "pressed"), e.attr("value"))
	path, _, _ := strings.Cut(e.form().attr("action"), "#")
	return b.open(path, form)
}

func (e element) has(name string) bool {
	return slices.ContainsFunc(e.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func (e element) attr(name string) string {
	if e.Node == nil {
		return ""
	}
	for _, a := range e.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// all returns the elements below e that match each pattern. A pattern is a tag, or NAME=TEXT for an
// attribute that contains the text.
func (e element) all(patterns ...string) (list []element) {
	if e.Node == nil {
		return nil
	}
	for n := range e.Descendants() {
		x := element{n}
		differs := func(pattern string) bool {
			if name, text, ok := strings.Cut(pattern, "="); ok {
				return !x.has(name) || !strings.Contains(x.attr(name), text)
			}
			return x.Data != pattern
		}
		if n.Type == html.ElementNode && !slices.ContainsFunc(patterns, differs) {
			list = append(list, x)
		}
	}
	return list
}

func (e element) first(patterns ...string) element { return cmp.Or(e.all(patterns...)...) }

func (e element) text() string {
	if e.Node == nil {
		return ""
	}
	var b strings.Builder
	for n := range e.Descendants() {
		if n.Type == html.TextNode {
			b.WriteString(n.Data)
		}
	}
	return codebook.WithoutIsolates(b.String())
}

func (e element) form() element {
	for e.Data != "form" {
		e.Node = e.Parent
	}
	return e
}

// answers returns what a form posts if the officer changes nothing.
func (e element) answers() url.Values {
	form := url.Values{}
	for _, x := range e.all("name=") {
		switch name, kind := x.attr("name"), x.attr("type"); {
		case x.has("disabled") || x.Data == "button" || kind == "file":
		case x.Data == "textarea":
			form.Add(name, x.text())
		case x.Data == "select":
			o := cmp.Or(x.first("option", "selected="), x.first("option"))
			if o.has("value") {
				form.Add(name, o.attr("value"))
			} else {
				form.Add(name, o.text())
			}
		case kind != "radio" && kind != "checkbox" || x.has("checked"):
			form.Add(name, x.attr("value"))
		}
	}
	return form
}

// signButton returns the button of a review.
func (e element) signButton() element { return e.first("form", "action=/sheet/").first("button") }

// reviewButton returns the button that leads from a form to its review.
func (e element) reviewButton() element { return e.first("button", "name=do", "value=review") }

// refreshed has an idle console read all that its lists show.
func (b *farBrowser) refreshed() *farBrowser {
	i := b.session()
	i.Refresh(b.Context())
	_, err := i.Cases.Read(b.Context(), i.Session.Connection(), i.Session.Time())
	b.must(err)
	i.RefreshBackgroundData(b.Context())
	return b
}

var markup = regexp.MustCompile(`<[^>]*>`)

// wordsOf returns the text of the first part of a page that matches a pattern, or "".
func wordsOf(page, pattern string) string {
	part := markup.ReplaceAllString(regexp.MustCompile("(?s)"+pattern).FindString(page), " ")
	return strings.Join(strings.Fields(codebook.WithoutIsolates(html.UnescapeString(part))), " ")
}

// lineOf returns the line of a state in the table of a situation.
func lineOf(situation element, state string) element {
	for _, line := range situation.first("table", "class=states").all("tr") {
		if line.first("th").first("bdi").text() == state {
			return line
		}
	}
	return element{}
}
