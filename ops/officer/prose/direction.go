package prose

import (
	"strings"
	"unicode"
)

// Direction returns the value of HTML's dir for a text with a language tag, which may be "". All
// lines have the direction of the language. By its first letter, an Arabic line that begins with an
// English title would run from the left, and "from XA against XB" would read as "XB against XA".
//
// A text without a tag runs from the right if most of its letters do. Otherwise it is "auto".
func Direction(text, tag string) string {
	if l := deskLanguage(LanguageOf(text, tag)); l != "" {
		return l.Direction()
	}
	lead := 0
	for _, r := range text {
		switch {
		case !unicode.IsLetter(r), unicode.IsUpper(r): // codes such as XA and UTC are in any language
		case HasRightToLeft(string(r)):
			lead++
		default:
			lead--
		}
	}
	if lead > 0 {
		return "rtl"
	}
	return "auto"
}

// MarkRightToLeft makes a line of a right-to-left text run from the right at a terminal, even if it
// begins with a Latin word. As in a [Passage], a line without a right-to-left letter stays as it
// is.
func MarkRightToLeft(line string) string {
	const rightToLeftMark = "\u200f"
	latin := strings.IndexFunc(line, func(r rune) bool { return unicode.IsLetter(r) && !HasRightToLeft(string(r)) })
	if latin < 0 || HasRightToLeft(line[:latin]) || !HasRightToLeft(line) {
		return line
	}
	return rightToLeftMark + line
}

// Passage is a text laid out in one direction.
type Passage struct {
	Direction string // see [Direction]
	Runs      []Run
}

// Run is a part of a [Passage].
type Run struct {
	Text string
	// IsApart is set for a line without a right-to-left letter among lines that run from the right.
	// It must run from the left, or the addresses around an arrow would change places.
	IsApart bool
}

// NewPassage lays out a text in a direction.
func NewPassage(text, direction string) Passage {
	p := Passage{Direction: direction}
	if direction != "rtl" {
		p.Runs = []Run{{Text: text}}
		return p
	}
	done, at := 0, 0
	for line := range strings.Lines(text) {
		words := strings.TrimPrefix(strings.TrimSpace(line), "- ")
		if words != "" && !HasRightToLeft(words) {
			begin := at + strings.Index(line, words)
			p.Runs = append(p.Runs, Run{Text: text[done:begin]}, Run{words, true})
			done = begin + len(words)
		}
		at += len(line)
	}
	p.Runs = append(p.Runs, Run{Text: text[done:]})
	return p
}

// PassageOf lays out a text in the direction of its language. The tag may be "".
func PassageOf(text, tag string) Passage { return NewPassage(text, Direction(text, tag)) }
