package view

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/prose"
)

// Clock returns a time as ISO 8601 in UTC, the same in every language.
func Clock(t hotline.Time) (utcTimestamp string) {
	if t == 0 {
		return "-"
	}
	return t.Std().Format("2006-01-02T15:04:05Z")
}

// FormatDuration returns a duration as 1:02:03, with a minus before a negative one.
func FormatDuration(d time.Duration) string {
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	s := int(d / time.Second)
	if s >= 3600 {
		return fmt.Sprintf("%s%d:%02d:%02d", sign, s/3600, s/60%60, s%60)
	}
	return fmt.Sprintf("%s%d:%02d", sign, s/60, s%60)
}

// JoinParties returns party codes with commas between them.
func JoinParties(list []hotline.Party) string { return strings.Join(hotline.Strings(list), ",") }

// OneLine returns untrusted text as one printable line.
func OneLine(s string) string { return prose.LegibleLine(s) }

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
			return strings.TrimRight(s[:i], prose.Joiners) // at the end, one would be spelled out
		}
	}
	return s
}

func decimal(n uint64) string { return strconv.FormatUint(n, 10) }

// IsolateAddresses wraps each address that stands among right-to-left words in bidirectional
// isolates, so that its parts keep their order. It leaves other text, and colour escapes, alone.
func IsolateAddresses(text string) string {
	if !prose.HasRightToLeft(text) {
		return text
	}
	// Between two isolates, or on a line of its own, an address has no such neighbours.
	return bidiRun.ReplaceAllStringFunc(text, func(run string) string {
		if !prose.HasRightToLeft(run) {
			return run
		}
		var b strings.Builder
		for _, piece := range prose.SplitAtAddresses(run) {
			if piece.Address {
				piece.Text = "\u2068" + piece.Text + "\u2069"
			}
			b.WriteString(piece.Text)
		}
		return b.String()
	})
}

// bidiRun matches a terminal's escape sequence, or a text up to the next escape, isolate or line.
var bidiRun = regexp.MustCompile("\x1b\\[[0-9;?]*[A-Za-z]|[^\x1b\u2068\u2069\n]+")
