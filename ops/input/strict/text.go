package strict

import (
	"bytes"
	"fmt"
	"strings"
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
