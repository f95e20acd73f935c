// Package prose helps to read what another party has written: it keeps addresses whole inside
// right-to-left text, doubts a wrong language tag, and translates the texts that no person worded.
// It never changes what was signed. Each file has one subject; start at [SplitAtAddresses] and
// [Translate].
package prose

import (
	"regexp"
	"strings"
	"unicode"
)

// Piece is a part of a text.
type Piece struct {
	Text string
	// Address is set for a piece that must be shown left to right, apart from its neighbours.
	Address bool
}

// asciiRun matches a telephone number, whose groups may be apart, or a word of ASCII characters.
var asciiRun = regexp.MustCompile(`\+\d[\d -]{5,}\d|[!-~]+`)

// SplitAtAddresses cuts a text around its addresses, networks, URLs and telephone numbers. Among
// right-to-left words, the bidirectional algorithm would show their parts in another order, so that
// 2001:db8:a::/48 read db8:a::/48:2001.
func SplitAtAddresses(text string) (pieces []Piece) {
	done := 0
	for _, at := range asciiRun.FindAllStringIndex(text, -1) {
		run := text[at[0]:at[1]]
		word := withoutPunctuation(run)
		if !isAddress(word) {
			continue
		}
		begin := at[0] + strings.Index(run, word)
		if begin > done {
			pieces = append(pieces, Piece{Text: text[done:begin]})
		}
		pieces, done = append(pieces, Piece{word, true}), begin+len(word)
	}
	if done < len(text) {
		pieces = append(pieces, Piece{Text: text[done:]})
	}
	return pieces
}

// withoutPunctuation trims what belongs to the sentence around a word.
func withoutPunctuation(word string) string {
	word = strings.TrimRight(strings.TrimLeft(word, `"'(,;`), `"'),;.!?`)
	if !strings.HasSuffix(word, "::") {
		word = strings.TrimSuffix(word, ":")
	}
	if !strings.HasPrefix(word, "::") {
		word = strings.TrimPrefix(word, ":")
	}
	return word
}

// isAddress reports whether a word has parts that could change places. A time of day and a decimal
// number have none.
func isAddress(word string) bool {
	separators := 0
	for _, r := range word {
		if strings.ContainsRune(`.:/\@[]+-`, r) {
			separators++
		}
	}
	plainNumber := strings.Trim(word, "0123456789.:") == "" && separators < 2
	return separators > 0 && !plainNumber && strings.ContainsFunc(word, unicode.IsDigit) ||
		separators > 1 && strings.ContainsFunc(word, unicode.IsLetter) && strings.ContainsAny(word, ":[/")
}

// HasRightToLeft reports whether a text has a letter of a script that runs from right to left.
func HasRightToLeft(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool {
		return r >= 0x0590 && unicode.In(r, unicode.Arabic, unicode.Hebrew, unicode.Syriac, unicode.Thaana, unicode.Nko)
	})
}
