package values

import (
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline/lazy"
)

// This file finds words, digits and arrows in a line. It knows nothing about logs.

// HasWord reports whether a list of words with single spaces between them holds a word.
func HasWord(list, word string) bool {
	for from := 0; word != ""; from++ {
		i := strings.Index(list[from:], word)
		if i < 0 {
			break
		}
		from += i
		if to := from + len(word); (from == 0 || list[from-1] == ' ') && (to == len(list) || list[to] == ' ') {
			return !strings.Contains(word, " ")
		}
	}
	return false
}

func HasAnyWord(list string, words []string) bool {
	for _, word := range words {
		if HasWord(list, word) {
			return true
		}
	}
	return false
}

func HasPrefixFold(text string, prefixes ...string) bool {
	for _, p := range prefixes {
		if len(text) >= len(p) && strings.EqualFold(text[:len(p)], p) {
			return true
		}
	}
	return false
}

// ContainsFold reports whether text holds one of the words, which are in lower case. It spares most
// lines a pattern, which takes a hundred times as long.
func ContainsFold(text string, words ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

func IsDigit(c byte) bool { return '0' <= c && c <= '9' }

func IsLetter(r rune) bool { return unicode.IsLetter(r) }

func IsAlphanumeric(c byte) bool { return IsDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'z' }

func isWordAt(text string, i int) bool { return i < len(text) && IsAlphanumeric(text[i]) }

func IsWordBefore(text string, i int) bool { return i > 0 && IsAlphanumeric(text[i-1]) }

func LettersOf(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return r
	}, text)
}

// Number reads a few digits. An empty text gives 0.
func Number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// Anchored returns a pattern that must match a whole text.
func Anchored(expr string) lazy.Pattern { return lazy.Regexp(`^(?:` + expr + `)$`) }

// MaxQuoted limits the text that a problem or a note quotes, in characters.
const MaxQuoted = 120

// Shorten trims a text, and cuts it at [MaxQuoted] characters.
func Shorten(text string) string {
	if runes := []rune(strings.TrimSpace(text)); len(runes) > MaxQuoted {
		return string(runes[:MaxQuoted]) + "…"
	}
	return strings.TrimSpace(text)
}

// Key names a row or a layout by its content, so that a correction fits after lines were added.
func Key(content string) string {
	sum := sha256.Sum256([]byte(content))
	return hex.EncodeToString(sum[:5])
}

// Filler replaces the parts of a line that have been read, so that the rest keeps its place.
const Filler = '\x00'

// Blank replaces a part of a text with [Filler].
func Blank(text []byte, from, to int) {
	for i := from; i < to; i++ {
		text[i] = Filler
	}
}

// ForwardArrow matches an arrow that points to the right.
var ForwardArrow = lazy.Regexp(`^(?:[-=–—]*>+|[→⇒⟶➔➜])$`)

// LengthOfArrow returns the length of the arrow with which a text begins, or 0.
func LengthOfArrow(text string) int {
	const longest = 24
	text = text[:min(len(text), longest)]
	if r, n := utf8.DecodeRuneInString(text); r >= utf8.RuneSelf && strings.ContainsRune("→⇒⟶➔➜←⇐⟵↔", r) {
		return n
	}
	shaft, back := strings.CutPrefix(text, "<")
	head := strings.TrimLeft(shaft, "-=–—")
	if rest := strings.TrimLeft(head, ">"); rest != head || back && head != shaft {
		return len(text) - len(rest)
	}
	return 0
}

// TokensOf yields the start and the end of each word, arrow, bracket, quote and run of fillers.
func TokensOf(text string) iter.Seq2[int, int] {
	inWord := func(i int) int {
		if r, n := utf8.DecodeRuneInString(text[i:]); IsLetter(r) || '0' <= r && r <= '9' || r == '_' || r == '×' {
			return n
		}
		return 0
	}
	return func(yield func(int, int) bool) {
		for from, to := 0, 0; from < len(text); from = max(to, from+1) {
			switch to = from; {
			case text[from] == ' ':
			case text[from] == Filler:
				to = len(text) - len(strings.TrimLeft(text[from:], "\x00"))
			case strings.IndexByte(`()"`, text[from]) >= 0:
				to++
			case inWord(from) > 0:
				for n := inWord(to); n > 0; n = inWord(to) {
					if to += n; to < len(text) && (text[to] == '-' || text[to] == '.') && inWord(to+1) > 0 {
						to++
					}
				}
			default:
				to += LengthOfArrow(text[from:])
			}
			if to > from && !yield(from, to) {
				return
			}
		}
	}
}
