package hotline

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable makes untrusted text safe to show in a terminal or web page. Characters that could
// move, hide or reorder the surrounding text are spelled out, as in ⟨U+202E⟩, and so are invalid
// UTF-8 bytes, as in ⟨FF⟩. Line breaks are kept.
func Printable(text string) string {
	if !strings.ContainsFunc(text, isUnprintable) && utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	for len(text) > 0 {
		r, n := utf8.DecodeRuneInString(text)
		switch {
		case r == utf8.RuneError && n == 1:
			fmt.Fprintf(&b, "⟨%02X⟩", text[0])
		case isUnprintable(r):
			fmt.Fprintf(&b, "⟨U+%04X⟩", r)
		default:
			b.WriteString(text[:n])
		}
		text = text[n:]
	}
	return b.String()
}

// Strings converts a slice of a string type, such as parties or roles, to []string.
func Strings[S ~string](codes []S) []string {
	list := make([]string, len(codes))
	for i, c := range codes {
		list[i] = string(c)
	}
	return list
}

// isUnprintable reports whether r is a control character, a bidirectional control, a line or
// paragraph separator, or invisible.
func isUnprintable(r rune) bool {
	if r >= ' ' && r < 0x7f || r == '\n' {
		return false
	}
	return !unicode.IsGraphic(r) || unicode.Is(unicode.Bidi_Control, r) ||
		unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r)
}

// ErrorLine formats the single error line that a program prints before it exits. Untrusted text
// quoted in the error is made printable.
func ErrorLine(program, text string) string {
	return program + ": " + Printable(strings.Join(strings.Fields(text), " ")) + "\n"
}
