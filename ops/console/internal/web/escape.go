package web

import (
	"html"
	"regexp"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/prose"
)

// This file works on whole pages, so that no template can forget it.

// textAfterTag matches a tag and the text that follows it. html/template has escaped every other
// angle bracket.
var textAfterTag = regexp.MustCompile(`<(/?[a-z0-9]+)[^<>]*>([^<]+)`)

// isolateAddresses keeps each address whole where right-to-left text is around it. It uses elements
// and not Unicode's isolates, which an officer would copy into a firewall with the address.
func isolateAddresses(page string, rightToLeft bool) string {
	var b strings.Builder
	done := 0
	for _, at := range textAfterTag.FindAllStringSubmatchIndex(page, -1) {
		tag, text := page[at[2]:at[3]], page[at[4]:at[5]]
		holdsNoElements := tag == "textarea" || tag == "option" || tag == "title" || tag == "text"
		if holdsNoElements || !rightToLeft && !prose.HasRightToLeft(text) {
			continue
		}
		b.WriteString(page[done:at[4]])
		for _, p := range prose.SplitAtAddresses(html.UnescapeString(text)) {
			if p.Address {
				b.WriteString(`<bdi dir="ltr">` + html.EscapeString(p.Text) + "</bdi>")
			} else {
				b.WriteString(html.EscapeString(p.Text))
			}
		}
		done = at[5]
	}
	return b.String() + page[done:]
}

// escapeUnprintable escapes characters that could move, hide or reverse the surrounding text. Bidi
// isolates stay: they come from the codebook, since a party's text cannot contain them (SPEC §1).
func escapeUnprintable(page string) string {
	const isolates = "\u2066\u2067\u2068\u2069"
	page = strings.ReplaceAll(page, "\t", " ")
	var b strings.Builder
	for {
		n := strings.IndexAny(page, isolates)
		if n < 0 {
			b.WriteString(hotline.Printable(page))
			return b.String()
		}
		b.WriteString(hotline.Printable(page[:n]))
		b.WriteString(page[n : n+len("\u2068")])
		page = page[n+len("\u2068"):]
	}
}

// Escape is the last step for every finished page: it keeps addresses whole, and makes unprintable
// characters visible.
func Escape(html string, l codebook.Language) string {
	return escapeUnprintable(isolateAddresses(html, l.Direction() == "rtl"))
}
