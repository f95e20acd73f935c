package strict

import (
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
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
