package hotline

import "testing"

// Promise: text from another party stays text in a spreadsheet, and loses no character.
func TestFormulasAreEscaped(t *testing.T) {
	for text, want := range map[string]string{
		"plain":     "plain",
		"2026-01":   "2026-01",
		"=1+1":      "'=1+1",
		" ＠name":    "' ＠name",
		"'quoted":   "''quoted",
		"a; =1;b-c": "a; '=1;b-c",
	} {
		if got := EscapeSpreadsheetFormulas(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
