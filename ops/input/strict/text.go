package strict

import (
	"bytes"
	"fmt"
	"unicode"
	"unicode/utf8"

	encodings "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const saveAsUTF8 = "save the file again with the encoding UTF-8"

// Text returns a text as UTF-8 with plain line ends and without a byte order mark. It reads UTF-8,
// and UTF-16 with a byte order mark. For other encodings the error is Faults.
func Text(fileContent []byte) (normalizedUTF8 []byte, err error) {
	b := bytes.TrimPrefix(fileContent, []byte("\ufeff"))
	if !utf8.Valid(b) { // UTF-8 is not copied, because a report may have 64 MiB.
		if b, _, err = transform.Bytes(encodings.BOMOverride(transform.Nop), fileContent); err != nil {
			return nil, Faults{{1, fmt.Sprintf("%v: %s", err, saveAsUTF8)}}
		}
	}

	// ASCII with zeros between its letters is valid UTF-8, in which a reader would find nothing.
	if len(b) > 1 && (b[0] == 0) != (b[1] == 0) {
		return nil, Faults{{1, "the file is in UTF-32, or in UTF-16 without a byte order mark: " + saveAsUTF8}}
	}
	if !utf8.Valid(b) {
		at := 0
		for r, n := utf8.DecodeRune(b); r != utf8.RuneError || n != 1; r, n = utf8.DecodeRune(b[at:]) {
			at += n
		}
		return nil, Faults{{lineNumberAt(b, at), fmt.Sprintf("the byte %#02x is no letter in UTF-8: %s", b[at], saveAsUTF8)}}
	}

	if bytes.IndexByte(b, '\r') >= 0 {
		b = bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n"))
		b = bytes.ReplaceAll(b, []byte("\r"), []byte("\n"))
	}
	return b, nil
}

func lineNumberAt(b []byte, at int) int { return 1 + bytes.Count(b[:at], []byte("\n")) }

// isUnusualSpace reports whether r is invisible or looks like a space, but is not white space in
// TOML.
func isUnusualSpace(r rune) bool {
	return r > unicode.MaxASCII && unicode.IsSpace(r) || r == '\u200b' || r == '\u2060' || r == '\ufeff'
}
