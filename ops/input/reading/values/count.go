package values

import (
	"math/big"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// shortCount matches a count as programs shorten it: 1.2e+06, 1,200E+03, 1.2 M or 4.8k.
var shortCount = lazy.Regexp(`^(\d{1,16}(?:[.,]\d{1,16})?)(?:[eE]\+?(\d\d?)| ?([kKM]))$`)

// ParseCount reads a count of at most so many bits. Unlike a port, it may be written in short.
func ParseCount(text string, bits int) (uint64, bool) {
	if n, ok := ParseWholeNumber(text, bits); ok {
		return n, true
	}
	m := shortCount().FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	exponent := map[string]string{"": m[2], "k": "3", "K": "3", "M": "6"}[m[3]]
	n, _ := new(big.Rat).SetString(strings.Replace(m[1], ",", ".", 1) + "e" + exponent) // The pattern has checked it.
	if !n.IsInt() || n.Num().BitLen() > bits {
		return 0, false
	}
	return n.Num().Uint64(), true
}

// Count reads a count of at most 32 bits.
func Count(text string) (uint32, bool) {
	n, ok := ParseCount(text, 32)
	return uint32(n), ok
}

// countInLine has these groups: the name before a short count, the count, and the word after it.
var countInLine = lazy.Regexp(`(?i)(\bcount\W{1,2})?\b(\d[\d.]*(?:e\+?\d\d?|k))\b( \pL+|)`)

// WithWholeCounts writes out the short counts in a line whose name or unit says that they are
// counts.
func WithWholeCounts(line string) string {
	if !ContainsFold(line, "count") && !ContainsFold(line, strings.Fields(CountUnits)...) {
		return line
	}
	return countInLine().ReplaceAllStringFunc(line, func(text string) string {
		m := countInLine().FindStringSubmatch(text)
		n, ok := ParseCount(m[2], 53)
		if !ok || m[1] == "" && !HasWord(CountUnits, strings.ToLower(strings.TrimSpace(m[3]))) {
			return text
		}
		return m[1] + strconv.FormatUint(n, 10) + m[3]
	})
}
