package prose

import (
	"strings"
	"testing"
)

// Promise: a joiner is text inside a word whose script needs it, and is marked wherever it could
// hide something.
func TestJoinersAreTextOnlyInsideWords(t *testing.T) {
	for _, joiner := range []string{"\u200c", "\u200d"} {
		for text, marks := range map[string]int{
			"ما می|خواهیم.": 0, "«نامه|ها»، داده|ها:": 0, "क्|ष": 0, "<q>می|رود</q>": 0, "[می|رود]": 0,
			"pay|pal": 1, "192.0.|2.1": 1, "при|вет": 1, "|نامه": 1, "نامه| ها": 1, "نامه||ها": 2, "نامه|s": 1,
			"نامه|ای.example": 1, "نامه|ای[.]ایران": 1, "https://نامه|ای": 1, "a@نامه|ای": 1, "?q=نامه|ای": 1,
			"می|رود \u202e": 1,
		} {
			got := Legible(strings.ReplaceAll(text, "|", joiner))
			isUnchanged := strings.ReplaceAll(got, joiner, "|") == text
			if strings.Count(got, "⟨U+") != marks || isUnchanged != (marks == 0) || Legible(got) != got {
				t.Errorf("%q became %q", text, got)
			}
		}
	}
}
