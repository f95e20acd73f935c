package hotline

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable returns a text of others as a terminal and a page may show it. A character that could
// move, hide or turn the text around it becomes visible, as ⟨U+202E⟩, and so does a byte that is no
// UTF-8, as ⟨FF⟩. Line breaks stay.
func Printable(text string) string {
	if !strings.ContainsFunc(text, hides) && utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	for len(text) > 0 {
		r, n := utf8.DecodeRuneInString(text)
		switch {
		case r == utf8.RuneError && n == 1:
			fmt.Fprintf(&b, "⟨%02X⟩", text[0])
		case hides(r):
			fmt.Fprintf(&b, "⟨U+%04X⟩", r)
		default:
			b.WriteString(text[:n])
		}
		text = text[n:]
	}
	return b.String()
}

// Strings returns codes, such as parties or roles, as plain texts.
func Strings[S ~string](codes []S) []string {
	list := make([]string, len(codes))
	for i, c := range codes {
		list[i] = string(c)
	}
	return list
}

// hides reports whether a character is a control, turns the direction of text, separates lines or
// paragraphs, or cannot be seen.
func hides(r rune) bool {
	if r >= ' ' && r < 0x7f || r == '\n' {
		return false
	}
	return !unicode.IsGraphic(r) || unicode.Is(unicode.Bidi_Control, r) ||
		unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r)
}

// ErrorLine returns an error as the one line that a program ends with. Whatever the error repeats
// of a file, a command line or another party is printable in the line.
func ErrorLine(program, text string) string {
	return program + ": " + Printable(strings.Join(strings.Fields(text), " ")) + "\n"
}
