package practice

import (
	"regexp"
	"slices"
	"testing"

	"example.org/hotline/hotline/codebook"
)

// Promise: every language has each text with the same placeholders, and each hint names its
// control.
func TestTextsAgree(t *testing.T) {
	placeholders := func(text string) []string {
		return slices.Sorted(slices.Values(regexp.MustCompile(`\{\w+\}`).FindAllString(text, -1)))
	}
	english := textsIn(codebook.English)
	for _, l := range codebook.Languages {
		if len(textsIn(l)) != len(english) {
			t.Errorf("%s has %d texts, want %d", l, len(textsIn(l)), len(english))
		}
		for key, text := range english {
			if got := textsIn(l)[key]; got == "" || !slices.Equal(placeholders(got), placeholders(text)) {
				t.Errorf("%s: %s is %q, for %q", l, key, got, text)
			}
		}
	}

	hints := slices.Concat([]hint{passphraseHint, unlockHint}, acknowledgeHints, warnHints(""), correctHints(""),
		askHints(""), confirmHints(""), handOverHints)
	for _, h := range hints {
		if !slices.Contains(placeholders(english["hint-"+h.Key]), "{control}") {
			t.Errorf("the hint %s names no control", h.Key)
		}
	}
}
