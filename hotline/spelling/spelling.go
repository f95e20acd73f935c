// Package spelling normalises texts that a person reads as the same, but whose characters differ. A
// search for addresses in the result then finds those that a reader would see. It also says which
// characters are printable, in a way that does not depend on the version of Go. [Plain] does the
// first, and [IsPrintable] the second.
package spelling

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Plain returns text in the normal form NFKC, without invisible characters, and with the digits of
// every script and the Arabic decimal separator as in ASCII.
func Plain(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r <= unicode.MaxASCII:
		case unicode.Is(unicode.Cf, r):
			return -1
		case r == '\u066b':
			return '.'
		case unicode.IsDigit(r):
			// Unicode encodes each set of digits in a row from 0 to 9, and some sets are adjacent.
			zero := r
			for unicode.IsDigit(zero - 1) {
				zero--
			}
			return '0' + (r-zero)%10
		}
		return r
	}, norm.NFKC.String(text))
}
