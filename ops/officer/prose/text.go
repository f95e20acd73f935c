package prose

import (
	"fmt"
	"strings"
	"unicode"

	"example.org/hotline/hotline"
)

// Clock returns a time as ISO 8601 in UTC, the same in every language.
func Clock(t hotline.Time) (utcTimestamp string) {
	if t == 0 {
		return "-"
	}
	return t.Std().Format("2006-01-02T15:04:05Z")
}

// JoinParties returns party codes with commas between them.
func JoinParties(list []hotline.Party) string { return strings.Join(hotline.Strings(list), ",") }

// Bytes returns a number of bytes for people, as 3.2 MiB.
func Bytes(n uint64) string {
	unit, units := float64(n), []string{"B", "KiB", "MiB", "GiB"}
	i := 0
	for ; unit >= 1024 && i < len(units)-1; i++ {
		unit /= 1024
	}
	if i == 0 {
		return fmt.Sprintf("%d B", n)
	}
	return fmt.Sprintf("%.1f %s", unit, units[i])
}

// Width returns the number of columns that a text takes on a terminal: two for a wide character
// (Unicode UAX #11, W and F, as far as texts of the codebook use them), none for a combining mark
// or an isolate.
func Width(s string) int {
	n := 0
	for _, r := range s {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	switch {
	case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf):
		return 0
	case r >= 0x1100 && r <= 0x115f, r >= 0x2e80 && r <= 0xa4cf, r >= 0xac00 && r <= 0xd7a3, r >= 0xf900 && r <= 0xfaff,
		r >= 0xfe30 && r <= 0xfe4f, r >= 0xff01 && r <= 0xff60, r >= 0xffe0 && r <= 0xffe6, r >= 0x1f300 &&
			r <= 0x1faff, r >= 0x20000 && r <= 0x3fffd:
		return 2
	}
	return 1
}

// Cut returns the beginning of a text that fits n columns.
func Cut(s string, n int) string {
	for i, r := range s {
		if n -= runeWidth(r); n < 0 {
			return strings.TrimRight(s[:i], Joiners) // at the end, one would be spelled out
		}
	}
	return s
}
