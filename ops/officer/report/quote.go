package report

import (
	"regexp"
	"strings"

	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// quote returns a text as one line, with its addresses kept apart from right-to-left words.
func quote(text string) string {
	return words.IsolateAddresses(strings.Join(strings.Fields(prose.OneLine(text)), " "))
}

// quoteLines is quote for the record. It keeps the lines of a text, but at most one empty line in a
// row, or a short text could fill many sheets.
func quoteLines(text string) string {
	text = prose.Legible(strings.ReplaceAll(text, "\t", "    "))
	return words.IsolateAddresses(emptyLines.ReplaceAllString(strings.TrimSpace(text), "\n\n"))
}

var emptyLines = regexp.MustCompile(`\n[\pZ\n]*\n`)
