package keys

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"
)

// normalizePassphrase returns the form with which new key files are encrypted, whatever editor or
// keyboard the passphrase came from: UTF-8 in Unicode NFC. It refuses an unknown encoding, because
// the same words would not open the key when they are typed.
func normalizePassphrase(pass []byte) ([]byte, error) {
	text := decodePassphrase(pass)
	if !utf8.Valid(text) {
		return nil, errors.New("the passphrase is not in UTF-8: save its file again with the encoding UTF-8, " +
			"or set the terminal to UTF-8")
	}
	return norm.NFC.Bytes(text), nil
}

// decodePassphrase converts UTF-16 with a byte order mark to UTF-8, and removes any such mark and
// the surrounding line endings.
func decodePassphrase(pass []byte) []byte {
	pass = bytes.TrimPrefix(pass, []byte("\ufeff"))
	if bytes.HasPrefix(pass, []byte("\xff\xfe")) || bytes.HasPrefix(pass, []byte("\xfe\xff")) {
		// readSecretFile may have cut the last newline in half. The decoder returns no error.
		pass, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), pass[:len(pass)-len(pass)%2])
	}
	return bytes.Trim(pass, "\r\n")
}

// passphraseVariants returns the variants of a passphrase with which a key file may have been
// encrypted: the raw bytes (as earlier releases used them), the normalised form, and that form with
// decomposed accents, without surrounding spaces, and as read from a file with Windows line
// endings.
func passphraseVariants(pass []byte) [][]byte {
	plain := decodePassphrase(pass)
	if !utf8.Valid(plain) { // Releases up to 0.13 took this for Latin-1.
		plain, _ = charmap.ISO8859_1.NewDecoder().Bytes(plain) // each byte is a letter
	}
	plain = norm.NFC.Bytes(plain)

	list := [][]byte{pass}
	for _, form := range [][]byte{plain, norm.NFD.Bytes(plain), bytes.TrimSpace(plain),
		append(slices.Clone(plain), '\r'), unitByUnit(pass)} {
		if !slices.ContainsFunc(list, func(x []byte) bool { return bytes.Equal(x, form) }) {
			list = append(list, form)
		}
	}
	return list
}

// unitByUnit returns the form that releases up to 0.13 gave to UTF-16, and other bytes unchanged.
// It differs from the usual form only for broken surrogates, which a file of random bytes may have.
func unitByUnit(pass []byte) []byte {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		marked := bytes.TrimPrefix(pass, []byte("\ufeff"))
		units := make([]uint16, len(marked)/2)
		if _, err := binary.Decode(marked, order, units); err == nil && len(units) > 0 && units[0] == 0xfeff {
			return norm.NFC.Bytes(bytes.Trim([]byte(string(utf16.Decode(units[1:]))), "\r\n"))
		}
	}
	return pass
}
