package report

import (
	"regexp"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

const (
	// quotationColumns is the length at which the brief cuts a quotation: about two printed lines.
	quotationColumns = 200
	// longestAddress is the length of an IPv6 network, written out and defanged.
	longestAddress = 60
)

// quote returns a text as one line, with its addresses kept apart from right-to-left words.
func quote(text string) string {
	return view.IsolateAddresses(strings.Join(strings.Fields(view.OneLine(text)), " "))
}

// quoteLines is quote for the record. It keeps the lines of a text, but at most one empty line in a
// row, or a short text could fill many sheets.
func quoteLines(text string) string {
	text = prose.Legible(strings.ReplaceAll(text, "\t", "    "))
	return view.IsolateAddresses(emptyLines.ReplaceAllString(strings.TrimSpace(text), "\n\n"))
}

var emptyLines = regexp.MustCompile(`\n[\pZ\n]*\n`)

// shorten makes one short line of a quotation, for the brief. It never cuts within a word that
// could be an address, because a part of an address is another address.
func shorten(quoted string) string {
	quoted = strings.Join(strings.Fields(quoted), " ")
	text := codebook.WithoutIsolates(quoted)
	cut := len(view.Cut(text, quotationColumns))
	if cut == len(text) {
		return quoted
	}
	begin := len(strings.TrimRightFunc(text[:cut], isASCIIWord))
	end := len(text) - len(strings.TrimLeftFunc(text[cut:], isASCIIWord))
	if end > cut && end-begin <= longestAddress {
		cut = begin
	}
	return view.IsolateAddresses(strings.TrimSpace(text[:cut]) + " …")
}

func isASCIIWord(r rune) bool { return r > ' ' && r <= '~' }
