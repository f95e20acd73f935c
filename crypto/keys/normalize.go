package keys

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// normalizePassphrase normalises a passphrase, whatever editor or keyboard it came from: UTF-8 in
// Unicode NFC, without a byte order mark or surrounding line endings. New key files are encrypted
// with this form.
func normalizePassphrase(pass []byte) []byte {
	pass = bytes.TrimPrefix(pass, []byte("\xef\xbb\xbf"))
	for mark, order := range map[string]binary.ByteOrder{"\xff\xfe": binary.LittleEndian,
		"\xfe\xff": binary.BigEndian} {
		if rest, ok := bytes.CutPrefix(pass, []byte(mark)); ok {
			var units []uint16
			for ; len(rest) > 1; rest = rest[2:] {
				units = append(units, order.Uint16(rest))
			}
			pass = []byte(string(utf16.Decode(units)))
			break
		}
	}
	if pass = bytes.Trim(pass, "\r\n"); !utf8.Valid(pass) {
		// assume that an editor saved the passphrase in Latin-1
		letters := make([]rune, len(pass))
		for i, b := range pass {
			letters[i] = rune(b)
		}
		pass = []byte(string(letters))
	}
	return norm.NFC.Bytes(pass)
}

// passphraseVariants returns the variants of a passphrase with which a key file may have been
// encrypted: the raw bytes (as earlier releases used them), the normalised form, and that form with
// decomposed accents, without surrounding spaces, and as read from a file with Windows line
// endings.
func passphraseVariants(pass []byte) [][]byte {
	plain := normalizePassphrase(pass)
	list := [][]byte{pass}
	for _, form := range [][]byte{plain, norm.NFD.Bytes(plain), bytes.TrimSpace(plain),
		append(slices.Clone(plain), '\r')} {
		if !slices.ContainsFunc(list, func(x []byte) bool { return bytes.Equal(x, form) }) {
			list = append(list, form)
		}
	}
	return list
}
