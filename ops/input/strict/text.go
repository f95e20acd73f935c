package strict

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Text returns a text as UTF-8 with plain line ends and without a byte order mark. The error is
// Faults, for a text in an unknown encoding.
func Text(fileContent []byte) (normalizedUTF8 []byte, err error) {
	b, err := toUTF8(fileContent)
	if err != nil {
		return nil, err
	}
	if !utf8.Valid(b) {
		at := 0
		for r, n := utf8.DecodeRune(b); r != utf8.RuneError || n != 1; r, n = utf8.DecodeRune(b[at:]) {
			at += n
		}
		return nil, Faults{{lineNumberAt(b, at),
			fmt.Sprintf("the byte %#02x is no letter in UTF-8: save the file again with the encoding UTF-8", b[at])}}
	}
	if bytes.IndexByte(b, '\r') >= 0 {
		b = bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n"))
		b = bytes.ReplaceAll(b, []byte("\r"), []byte("\n"))
	}
	return b, nil
}

// toUTF8 converts UTF-16 text to UTF-8, and removes any byte order mark.
func toUTF8(b []byte) ([]byte, error) {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(b, []byte("\xef\xbb\xbf")):
		return b[3:], nil
	case bytes.HasPrefix(b, []byte("\xff\xfe\x00\x00")), bytes.HasPrefix(b, []byte("\x00\x00\xfe\xff")):
		return nil, Faults{{1, "the file is in UTF-32: save the file again with the encoding UTF-8"}}
	case bytes.HasPrefix(b, []byte("\xff\xfe")):
		b, order = b[2:], binary.LittleEndian
	case bytes.HasPrefix(b, []byte("\xfe\xff")):
		b, order = b[2:], binary.BigEndian
	case len(b) > 3 && b[0] != 0 && b[1] == 0 && b[2] != 0 && b[3] == 0:
		// A zero in every second byte is ASCII text in UTF-16 without a byte order mark.
		order = binary.LittleEndian
	case len(b) > 3 && b[0] == 0 && b[1] != 0 && b[2] == 0 && b[3] != 0:
		order = binary.BigEndian
	default:
		return b, nil
	}
	if len(b)%2 != 0 {
		return nil, Faults{{1, "the file is in UTF-16 and ends within a letter: save the file again with the encoding UTF-8"}}
	}
	text := make([]byte, 0, len(b)/2)
	for ; len(b) > 0; b = b[2:] {
		r := rune(order.Uint16(b))
		if utf16.IsSurrogate(r) && len(b) >= 4 {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(b[2:]))); pair != utf8.RuneError {
				r, b = pair, b[2:]
			}
		}
		text = utf8.AppendRune(text, r) // Half of a pair becomes U+FFFD.
	}
	return text, nil
}

func lineNumberAt(b []byte, at int) int { return 1 + bytes.Count(b[:at], []byte("\n")) }

// isUnusualSpace reports whether r is invisible or looks like a space, but is not white space in
// TOML.
func isUnusualSpace(r rune) bool {
	return r > unicode.MaxASCII && unicode.IsSpace(r) || r == '\u200b' || r == '\u2060' || r == '\ufeff'
}

// quotes are the typographic quotation marks that editors and mail programs write for straight
// ones.
const quotes = "“”„‟«»‘’‚‛′″"

// normalizeSpaces replaces unusual spaces outside strings and comments with ASCII spaces. A
// typographic quotation mark there is an error.
func normalizeSpaces(text []byte) ([]byte, error) {
	if !bytes.ContainsFunc(text, func(r rune) bool { return isUnusualSpace(r) || strings.ContainsRune(quotes, r) }) {
		return text, nil
	}
	var out bytes.Buffer
	var faults Faults
	lines := lineCounter{text: text}
	for at := 0; at < len(text) && len(faults) < maxKeys; {
		if n := stringOrCommentLen(text[at:]); n > 0 {
			out.Write(text[at : at+n])
			at += n
			continue
		}
		r, n := utf8.DecodeRune(text[at:])
		switch {
		case isUnusualSpace(r):
			out.WriteByte(' ')
		case strings.ContainsRune(quotes, r):
			if line := lines.lineAt(at); len(faults) == 0 || faults[len(faults)-1].Line != line {
				faults = append(faults, Fault{line,
					fmt.Sprintf("%c is a typographic quotation mark: write the straight mark \" instead", r)})
			}
		default:
			out.Write(text[at : at+n])
		}
		at += n
	}
	if faults != nil {
		return nil, faults
	}
	return out.Bytes(), nil
}

// stringOrCommentLen returns the length of the string or comment at the beginning of a TOML text, 0
// if there is neither.
func stringOrCommentLen(text []byte) int {
	if text[0] == '#' {
		if n := bytes.IndexByte(text, '\n'); n >= 0 {
			return n
		}
		return len(text)
	}
	if text[0] != '"' && text[0] != '\'' {
		return 0
	}
	mark := text[:1]
	if len(text) >= 3 && text[1] == text[0] && text[2] == text[0] {
		mark = text[:3]
	}
	for at := len(mark); at < len(text); at++ {
		switch {
		case text[at] == '\\' && text[0] == '"':
			at++
		case bytes.HasPrefix(text[at:], mark):
			return at + len(mark)
		case text[at] == '\n' && len(mark) == 1:
			return at // the TOML decoder reports the missing quotation mark
		}
	}
	return len(text)
}
