package strict

import (
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"example.org/hotline/hotline/spelling"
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

// Plain is [Bare] for a value that is no prose, such as a number, a time or an address. It reads
// the same from any keyboard: digits of every script and full-width signs become those of ASCII,
// and marks of direction are dropped.
func Plain(text string) string { return Bare(spelling.Plain(text)) }

// Number reads a whole number that is not negative.
func Number(text string) (int, error) {
	n, err := strconv.ParseUint(Plain(text), 10, 31)
	if err != nil {
		return 0, fmt.Errorf("%q is no number: write only digits, like 12", text)
	}
	return int(n), nil
}

// Party normalises a party code, or an officer's or node's name, to upper case.
func Party(text string) string { return strings.ToUpper(Plain(text)) }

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

// ID reads 64 hexadecimal digits, in small or capital letters.
func ID(text string) (id [32]byte, err error) {
	b, err := hex.DecodeString(strings.ReplaceAll(Plain(text), " ", ""))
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
