package hotline

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// TestErrorsRepeatNothingThatMovesTheCursor: an error is one line of visible text, whatever bytes
// it repeats.
func TestErrorsRepeatNothingThatMovesTheCursor(t *testing.T) {
	for text, want := range map[string]string{
		"two\nlines\tand \x1b[2Ja clear":      "two lines and ⟨U+001B⟩[2Ja clear",
		"turned \u202egnp.exe, \u2066isolate": "turned ⟨U+202E⟩gnp.exe, ⟨U+2066⟩isolate",
		"line\u2028paragraph\u2029next\u0085": "line paragraph next",
		"no text: \xff\xc3, C1 \u009b1m":      "no text: ⟨FF⟩⟨C3⟩, C1 ⟨U+009B⟩1m",
		"Нужна связь, 需要联系, نحتاج":            "Нужна связь, 需要联系, نحتاج",
	} {
		if got := ErrorLine("hotline", text); got != "hotline: "+want+"\n" {
			t.Errorf("%q\ngot  %q\nwant %q", text, got, want)
		}
	}
}

// FuzzPrintable: a result of Printable is UTF-8, has no control characters but line breaks, and
// passes Printable unchanged.
func FuzzPrintable(f *testing.F) {
	f.Add("a\x1b[1m\u202e\xff\n\u00ad")
	f.Fuzz(func(t *testing.T, text string) {
		got := Printable(text)
		if !utf8.ValidString(got) || Printable(got) != got ||
			strings.ContainsFunc(got, func(r rune) bool {
				return r != '\n' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r))
			}) {
			t.Errorf("%q became %q", text, got)
		}
	})
}
