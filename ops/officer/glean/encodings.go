package glean

import (
	"encoding/base64"
	"html"
	"io"
	"iter"
	"mime"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// The decoders of the standard library refuse a text in which anything is not encoded. Those here
// decode what they can, and keep the rest.

// unescape undoes one layer of the escapes of URLs, JSON, C, HTML and terminals.
func unescape(line string) string {
	if strings.Contains(line, "&#") {
		line = html.UnescapeString(line)
	}
	return replaceEscapes(line, "%\\\x1b", func(s string) (plain string, length int) {
		switch {
		case s[0] == '%':
			return hexByte(s, 1)
		case strings.HasPrefix(s, "\x1b["):
			return " ", min(len(s), len(s)-len(strings.TrimLeft(s[2:], "0123456789;"))+1)
		case s[0] != '\\' || len(s) < 2:
		case s[1] == 'x':
			return hexByte(s, 2)
		case s[1] == 'u' && len(s) >= 6:
			if n, err := strconv.ParseUint(s[2:6], 16, 16); err == nil {
				return string(rune(n)), 6
			}
		case s[1] == '\\', s[1] == '/':
			return s[1:2], 2
		case strings.IndexByte("nrtbf", s[1]) >= 0:
			return " ", 2
		}
		return "", 0
	})
}

// decodeQuoted undoes the escapes of quoted-printable.
func decodeQuoted(text string) string {
	return replaceEscapes(text, "=", func(s string) (string, int) { return hexByte(s, 1) })
}

// replaceEscapes calls decode with the rest of a text at each of some signs. A length of zero means
// that no escape begins there.
func replaceEscapes(text, signs string, decode func(rest string) (plain string, length int)) string {
	if !strings.ContainsAny(text, signs) {
		return text
	}
	var out strings.Builder
	for {
		i := strings.IndexAny(text, signs)
		if i < 0 {
			return strings.ToValidUTF8(out.String()+text, " ")
		}
		plain, length := decode(text[i:])
		if length == 0 {
			plain, length = text[i:i+1], 1
		}
		out.WriteString(text[:i])
		out.WriteString(plain)
		text = text[i+length:]
	}
}

// hexByte reads an escape whose two digits are at an offset.
func hexByte(s string, at int) (plain string, length int) {
	if len(s) < at+2 || strings.ContainsFunc(s[at:at+2], isNotHex) {
		return "", 0
	}
	n, _ := strconv.ParseUint(s[at:at+2], 16, 8)
	return string([]byte{byte(n)}), at + 2
}

var headerWords = lazy.Regexp(`=\?[^?\s]+\?[BbQq]\?[^?\s]*\?=(?:\s*=\?[^?\s]+\?[BbQq]\?[^?\s]*\?=)*`)

// decodeHeaderWords returns what the encoded words in the headers of mails say. Values are in
// ASCII, so it reads any character set as that.
func decodeHeaderWords(text string) string {
	decoder := mime.WordDecoder{CharsetReader: func(_ string, in io.Reader) (io.Reader, error) { return in, nil }}
	var out strings.Builder
	for _, words := range headerWords().FindAllString(text, -1) {
		plain, _ := decoder.DecodeHeader(words) // only a CharsetReader can fail
		out.WriteString(strings.ToValidUTF8(plain, " ") + "\n")
	}
	return out.String()
}

// declared says which encodings the parts of the mails in a text have.
type declared struct{ hasBase64, hasQuoted bool }

func transferEncodings(text string) (d declared) {
	const header = "content-transfer-encoding:"
	for line := range strings.Lines(text) {
		if len(line) > len(header) && strings.EqualFold(line[:len(header)], header) {
			value := strings.ToLower(line[len(header):])
			d.hasBase64 = d.hasBase64 || strings.Contains(value, "base64")
			d.hasQuoted = d.hasQuoted || strings.Contains(value, "quoted-printable")
		}
	}
	return d
}

// base64Run is a word, or a block of lines, with only the characters of base64.
type base64Run struct {
	text      string
	isCertain bool // it is a block, or the body of a mail
}

func (run base64Run) decode() []byte {
	data, _ := base64.RawStdEncoding.DecodeString(run.text) // a stray last character loses nothing before it
	return data
}

// base64Runs yields what may be base64 in a text. inMail says that a body in it is.
func base64Runs(text string, inMail bool) iter.Seq[base64Run] {
	const shortest = 10 // of the shortest address
	return func(yield func(base64Run) bool) {
		for start := 0; start < len(text); {
			end, isBlock := endOfBase64(text, start)
			if run := text[start:end]; len(run) >= shortest && !isHex(run) {
				isWholeLine := end == len(text) || strings.IndexByte("=\r\n", text[end]) >= 0
				isBody := inMail && isWholeLine && strings.HasSuffix(text[:start], "\n\n")
				if !yield(base64Run{run, isBlock || isBody}) {
					return
				}
			}
			start = end + 1
		}
	}
}

// endOfBase64 returns the end of the run at start. A run goes on after a full line of a block.
func endOfBase64(text string, start int) (end int, isBlock bool) {
	const narrowest, widest = 60, 76
	for end = start; ; {
		line := end
		for end < len(text) && isBase64(text[end]) {
			end++
		}
		width, next := end-line, strings.TrimPrefix(text[end:], "\r")
		isFullLine := (line == 0 || text[line-1] == '\n') && width >= narrowest && width <= widest && width%4 == 0
		if !isFullLine || len(next) < 2 || next[0] != '\n' || !isBase64(next[1]) || isHex(text[line:end]) {
			return end, isBlock
		}
		end, isBlock = len(text)-len(next)+1, true
	}
}

func isBase64(c byte) bool {
	return isDigit(c) || isLetter(c) || c == '+' || c == '/'
}

// isHex tells a hash or a number from base64.
func isHex(run string) bool { return !strings.ContainsFunc(run, isNotHex) }
