package strict

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"
)

// maxValues limits the memory of the parser, which holds a whole list at once. A list of networks
// may be long.
const maxValues = 1_000_000

// quotes are the typographic quotation marks that editors and mail programs write for straight
// ones.
const quotes = "“”„‟«»‘’‚‛′″"

// scanPunctuation reads what stands outside the strings and comments of a TOML text, before the
// parser does. It counts the values, refuses typographic quotation marks, and returns the text with
// plain spaces for those that come with pasted text.
func scanPunctuation(text []byte) (plain []byte, err error) {
	plain = make([]byte, 0, len(text))
	var faults Faults
	lines := lineCounter{text: text}
	for at, values := 0, 0; at < len(text) && len(faults) < maxKeys; {
		r, n := utf8.DecodeRune(text[at:])
		piece := text[at : at+max(n, stringOrCommentLen(text[at:]))]
		switch {
		case isUnusualSpace(r):
			plain, at = append(plain, ' '), at+n
			continue
		case strings.ContainsRune(quotes, r):
			if line := lines.lineAt(at); len(faults) == 0 || faults[len(faults)-1].Line != line {
				faults = append(faults, Fault{line,
					fmt.Sprintf("%c is a typographic quotation mark: write the straight mark \" instead", r)})
			}
		case strings.ContainsRune(",.=[", r): // Each begins a value, or a part of a key.
			if values++; values > maxValues {
				return nil, Faults{{lines.lineAt(at), fmt.Sprintf("the file has more than %d values: shorten it", maxValues)}}
			}
		}
		plain, at = append(plain, piece...), at+len(piece)
	}

	if faults != nil {
		return nil, faults
	}
	return plain, nil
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

// lineCounter finds the lines of ascending offsets in one pass over a text.
type lineCounter struct {
	text           []byte
	offset, breaks int
}

func (c *lineCounter) lineAt(offset int) int {
	if offset > c.offset {
		c.breaks += bytes.Count(c.text[c.offset:offset], []byte("\n"))
		c.offset = offset
	}
	return c.breaks + 1
}
