package web

import (
	"html"
	"strings"
	"unicode"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
)

// This file works on whole pages, so that no template can forget it.

// isolateAddresses keeps each address whole where right-to-left text is around it. It uses elements
// and not Unicode's isolates, which an officer would copy into a firewall with the address.
func isolateAddresses(page string, rightToLeft bool) string {
	// Each piece is a tag and the text after it: html/template has escaped every other bracket.
	pieces := strings.Split(page, "<")
	for i, piece := range pieces {
		tag, text, _ := strings.Cut(piece, ">")
		if text != "" && (rightToLeft || prose.HasRightToLeft(text)) && mayHoldElements(tag) {
			pieces[i] = tag + ">" + wrapAddresses(text)
		}
	}
	return strings.Join(pieces, "<")
}

// mayHoldElements reports whether a browser reads markup after a tag, given without its brackets.
func mayHoldElements(tag string) bool {
	if end := strings.IndexFunc(tag, unicode.IsSpace); end >= 0 {
		tag = tag[:end]
	}
	return tag != "textarea" && tag != "option" && tag != "title" && tag != "text"
}

// wrapAddresses puts each address of an escaped text into an element of its own.
func wrapAddresses(text string) string {
	var b strings.Builder
	for _, p := range prose.SplitAtAddresses(html.UnescapeString(text)) {
		if p.Address {
			b.WriteString(`<bdi dir="ltr">` + html.EscapeString(p.Text) + "</bdi>")
		} else {
			b.WriteString(html.EscapeString(p.Text))
		}
	}
	return b.String()
}

// escapeUnprintable escapes characters that could move, hide or reverse the surrounding text. Bidi
// isolates stay: they come from the codebook, since a party's text cannot contain them (CORE §1).
func escapeUnprintable(page string) string {
	const isolates = "\u2066\u2067\u2068\u2069"
	page = strings.ReplaceAll(page, "\t", " ")
	var b strings.Builder
	for {
		n := strings.IndexAny(page, isolates)
		if n < 0 {
			b.WriteString(prose.Legible(page))
			return b.String()
		}
		b.WriteString(prose.Legible(page[:n]))
		b.WriteString(page[n : n+len("\u2068")])
		page = page[n+len("\u2068"):]
	}
}

// Escape is the last step for every finished page: it keeps addresses whole, and makes unprintable
// characters visible.
func Escape(html string, l codebook.Language) string {
	// In the other order, a part of an address could pass for a word, and keep its joiners hidden.
	return isolateAddresses(escapeUnprintable(html), l.Direction() == "rtl")
}
