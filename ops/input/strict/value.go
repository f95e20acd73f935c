package strict

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"example.org/hotline/hotline/lazy"
)

// Bare trims text, converts inner spaces to ASCII and normalises it to Unicode NFC, so that strings
// that look the same compare equal.
func Bare(text string) (trimmedNFC string) {
	return strings.TrimSpace(norm.NFC.String(strings.Map(func(r rune) rune {
		switch {
		case !isUnusualSpace(r):
			return r
		case unicode.IsSpace(r):
			return ' '
		}
		return -1 // drop invisible characters
	}, text)))
}

// Party normalises a party code, or an officer's or node's name, to upper case without full-width
// letters.
func Party(text string) string { return strings.ToUpper(norm.NFKC.String(Bare(text))) }

// Shell quotes word if it contains characters that are special to a shell.
func Shell(word string) string {
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("%+,-./:=@_", r)
	}
	if word != "" && !strings.ContainsFunc(word, special) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// spokenUnits replaces written-out units by the short ones of package time.
var spokenUnits = strings.NewReplacer("days", "d", "day", "d", "hours", "h", "hour", "h", "minutes",
	"m", "minute", "m", "min", "m",
	"seconds", "s", "second", "s", "sec", "s")

// days matches whole days at the beginning of a duration.
var days = lazy.Regexp(`^([0-9]{1,5})d`)

// Duration reads 90s, 15m, 1h30m or 2d, with or without spaces. A number without a unit is an
// error.
func Duration(text string) (time.Duration, error) {
	s := spokenUnits.Replace(strings.ToLower(strings.ReplaceAll(Bare(text), " ", "")))
	var whole time.Duration
	if m := days().FindStringSubmatch(s); m != nil {
		n, _ := time.ParseDuration(m[1] + "h")
		if whole, s = 24*n, s[len(m[0]):]; s == "" {
			return whole, nil
		}
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration: write a number with its unit, like 500ms, 20s, 15m or 1h30m", text)
	}
	return whole + d, nil
}

// FormatDuration writes a duration as a person would in a file: 1h30m, without the zero units that
// time.Duration prints. [Duration] reads it back.
func FormatDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// timeLayouts lists the accepted forms of a time. The first withOffset of them have an offset from
// UTC.
var timeLayouts = []string{"2006-01-02T15:04:05Z07:00", "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700",
	"2006-01-02T15:04Z0700",
	"2006-01-02T15:04:05", "2006-01-02T15:04", "2006-01-02"}

const withOffset = 4

// Time reads 2026-12-18T14:00:00Z, also with a space for the T, without seconds, and with another
// offset. A time without an offset counts as UTC and gives zoned = false: a caller that prints the
// time should then name the zone.
func Time(text string) (t time.Time, zoned bool, err error) {
	s := strings.ToUpper(Bare(text))
	s = strings.TrimSuffix(strings.TrimSuffix(s, " UTC"), " GMT")
	named := s != strings.ToUpper(Bare(text))
	if date, clock, ok := strings.Cut(s, " "); ok {
		s = date + "T" + strings.ReplaceAll(clock, " ", "")
	}
	for i, layout := range timeLayouts {
		if t, err = time.Parse(layout, s); err == nil {
			return t.UTC(), i < withOffset || named, nil
		}
	}
	return time.Time{}, false,
		fmt.Errorf("%q is no time: write year, month and day first, like 2026-12-18T14:00:00Z", text)
}

// ID reads 64 hexadecimal digits, in small or capital letters.
func ID(text string) (id [32]byte, err error) {
	b, err := hex.DecodeString(strings.ReplaceAll(Bare(text), " ", ""))
	if err != nil || len(b) != len(id) {
		return id, fmt.Errorf("%q is no id: write its 64 hexadecimal digits", text)
	}
	return [32]byte(b), nil
}

// Path resolves a relative path against dir.
func Path(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// Network parses a network such as 198.51.100.0/24 or 2001:db8::/32. Host bits, or an IPv4 network
// in IPv6 form, give an error that shows the right form.
func Network(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(strings.ReplaceAll(Bare(text), " ", ""))
	switch {
	case err != nil:
		return p, fmt.Errorf("%q is not in CIDR notation: write it like 198.51.100.0/24", text)
	case p.Addr().Is4In6():
		return p, fmt.Errorf("%q is an IPv4 network in IPv6 clothes: write it in IPv4", text)
	case p.Masked() != p:
		return p, fmt.Errorf("%q has bits set behind its length: write %s", text, p.Masked())
	}
	return p, nil
}
