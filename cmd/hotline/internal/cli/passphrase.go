package cli

import (
	"bytes"
	"fmt"
	"slices"
	"unicode/utf8"
)

// The least length is that of NIST SP 800-63B-4 for a password without a second factor.
const (
	minPassphrase = 15
	minDistinct   = 6
)

// isWeakPassphrase reports whether a passphrase is short, not counting repetitions of the whole. It
// knows no dictionary, so one that passes may still be easy to guess.
func isWeakPassphrase(pass []byte) bool {
	if len(pass) == 0 {
		return true
	}
	twice := slices.Concat(pass, pass)
	defer clear(twice)
	once := pass[:1+bytes.Index(twice[1:], pass)]
	distinct := bytes.Runes(once)
	defer clear(distinct)
	slices.Sort(distinct)
	return utf8.RuneCount(once) < minPassphrase || len(slices.Compact(distinct)) < minDistinct
}

// cautionIfWeak only cautions, because scripts choose passphrases too.
func (a *App) cautionIfWeak(label string, pass []byte) {
	if isWeakPassphrase(pass) {
		fmt.Fprintf(a.Err, "hotline: caution: the %s is easy to guess for whoever gets the key file. Take five random "+
			"words or more. hotline key passphrase changes it later.\n", label)
	}
}
