package prose

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline"
)

// Joiners are the zero-width non-joiner and joiner. Persian and the scripts of India spell ordinary
// words with them.
const Joiners = "\u200c\u200d"

// Legible is [hotline.Printable] for a desk: it leaves a joiner between the letters of a word whose
// script needs it. Printable cannot, because its results are among the hashed files of a dossier.
func Legible(text string) string {
	if !strings.Contains(text, "\u200c") && !strings.Contains(text, "\u200d") {
		return hotline.Printable(text)
	}
	var b strings.Builder
	for text != "" {
		rest := strings.TrimLeftFunc(text, isInWord)
		word := text[:len(text)-len(rest)]
		if !isJoinedWord(word) {
			word = hotline.Printable(word)
		}
		text = strings.TrimLeftFunc(rest, func(r rune) bool { return !isInWord(r) })
		b.WriteString(word + hotline.Printable(rest[:len(rest)-len(text)]))
	}
	return b.String()
}

// OneLine returns untrusted text as one printable line: the result of [Legible] without breaks.
func OneLine(text string) string { return strings.ReplaceAll(Legible(text), "\n", " ") }

// isInWord counts the punctuation of addresses, so that a part of one does not pass for a word.
func isInWord(r rune) bool {
	return unicode.In(r, unicode.L, unicode.M, unicode.N) || strings.ContainsRune(Joiners+`.:@/\[]=_-`, r)
}

// isJoinedWord reports whether a word is written only in scripts that need joiners, and has each
// of its joiners between two letters.
func isJoinedWord(word string) bool {
	word = strings.TrimRight(strings.TrimLeft(word, "["), ".:]")
	for i, r := range word {
		if strings.ContainsRune(Joiners, r) {
			before, _ := utf8.DecodeLastRuneInString(word[:i])
			after, _ := utf8.DecodeRuneInString(word[i+utf8.RuneLen(r):])
			if !needsJoiners(before) || !needsJoiners(after) {
				return false
			}
		} else if !needsJoiners(r) && r != '-' {
			return false
		}
	}
	return true
}

// needsJoiners reports whether r is in one of the blocks from Arabic to Sinhala.
func needsJoiners(r rune) bool { return r >= 0x0600 && r <= 0x0dff }
