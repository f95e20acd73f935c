package keys

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// plainPassphrase returns the words of a passphrase in one form, whichever editor or keyboard they
// came from: UTF-8, composed letters (Unicode NFC), no mark of the encoding and no line ends around
// them. New key files are locked with this form.
func plainPassphrase(pass []byte) []byte {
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
	if pass = bytes.Trim(pass, "\r\n"); !utf8.Valid(pass) { // the editor saved in Latin-1
		letters := make([]rune, len(pass))
		for i, b := range pass {
			letters[i] = rune(b)
		}
		pass = []byte(string(letters))
	}
	return norm.NFC.Bytes(pass)
}

// spellings returns the forms of a passphrase with which a key file may be locked: first the bytes
// themselves, as earlier releases took them; then the plain form, the one with separate accents,
// the one without blanks around the words, and the one that a file with the line ends of Windows
// had.
func spellings(pass []byte) [][]byte {
	plain := plainPassphrase(pass)
	list := [][]byte{pass}
	for _, form := range [][]byte{plain, norm.NFD.Bytes(plain), bytes.TrimSpace(plain),
		append(slices.Clone(plain), '\r')} {
		if !slices.ContainsFunc(list, func(x []byte) bool { return bytes.Equal(x, form) }) {
			list = append(list, form)
		}
	}
	return list
}
