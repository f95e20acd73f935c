package prose

import (
	"strings"
	"unicode"

	"example.org/hotline/hotline/codebook"
)

var scripts = map[codebook.Language]*unicode.RangeTable{codebook.Arabic: unicode.Arabic,
	codebook.Chinese: unicode.Han, codebook.English: unicode.Latin, codebook.French: unicode.Latin,
	codebook.Russian: unicode.Cyrillic, codebook.Spanish: unicode.Latin}

// LanguageOf returns the tag that an author gave a text, or "" if the text is plainly in another
// script. Desks of earlier releases tag every text with the language of their screen.
func LanguageOf(text, tag string) string {
	script := scripts[deskLanguage(tag)]
	if script == nil {
		return tag
	}
	own, other := 0, 0
	for _, r := range text {
		if unicode.Is(script, r) {
			own++
		} else if unicode.IsLetter(r) {
			other++
		}
	}
	// Names of hosts and programs are Latin in any language, so they count for little.
	if script == unicode.Latin && 3*other > own || own == 0 && other > 0 {
		return ""
	}
	return tag
}

// deskLanguage returns the language of a tag such as fr-CA, or "" if the desk does not speak it.
func deskLanguage(tag string) codebook.Language {
	primary, _, _ := strings.Cut(tag, "-")
	if l, ok := codebook.ParseLanguage(primary); ok {
		return l
	}
	return ""
}
