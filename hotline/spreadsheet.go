package hotline

import (
	"strings"
	"unicode"
)

// formulaStarts lists the first characters of formulas in spreadsheets, with their full-width
// forms.
const formulaStarts = "=+-@＝＋－＠"

// EscapeSpreadsheetFormulas prefixes an apostrophe wherever a spreadsheet could see a formula:
// before a cell that begins with one of formulaStarts (even after spaces), a tab, a line break or
// an apostrophe, which spreadsheets strip. In locales that separate lists by semicolons,
// spreadsheets also split a cell at semicolons, tabs and line breaks, so a formula character after
// those is escaped too.
func EscapeSpreadsheetFormulas(s string) string {
	if !strings.ContainsAny(s, formulaStarts+"'\t\r\n") {
		return s
	}
	var b strings.Builder
	blank := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) }
	first := strings.TrimLeftFunc(s, blank)
	if strings.IndexAny(s, "'\t\r\n") == 0 || first != "" && strings.IndexAny(first, formulaStarts) == 0 {
		b.WriteByte('\'')
	}
	begins := false // true after a separator, until the first character that is not blank
	for _, r := range s {
		switch {
		case strings.ContainsRune(";\t\r\n", r):
			begins = true
		case !blank(r):
			if begins && strings.ContainsRune(formulaStarts, r) {
				b.WriteByte('\'')
			}
			begins = false
		}
		b.WriteRune(r)
	}
	return b.String()
}
