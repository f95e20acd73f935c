package enclosed

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"slices"
)

var uuStart = regexp.MustCompile(`\Abegin [0-7]{3,4} (.+)`)

// scanText searches bytes of no known type. They may end with the source of a mail, as a bounce or
// an inline forward quotes it.
func (s *envelopeFinder) scanText(b []byte, at partPath) {
	start := quotedMailOffset(b)
	h, body, isMail := s.splitHeaderAndBody(b[start:])
	if isMail {
		b = b[:start]
	}
	s.scanRawBytes(b, at)
	s.scanEncodedFiles(b, at)
	if isMail {
		s.scanMIMEEntity(h, body, at.child(""))
	}
}

// quotedMailOffset returns the offset of the first multipart Content-Type header in b, which marks
// a quoted mail, or len(b) if there is none.
func quotedMailOffset(b []byte) int {
	const field = "content-type: multipart/"
	for i := 0; i+len(field) <= len(b); i++ {
		if b[i]|0x20 == 'c' && bytes.EqualFold(b[i:i+len(field)], []byte(field)) {
			return i
		}
	}
	return len(b)
}

// scanEncodedFiles searches the files that are written out in a text, uuencoded or as base64.
func (s *envelopeFinder) scanEncodedFiles(b []byte, at partPath) {
	for len(b) > 0 && !s.stopped {
		line, rest := cutLineStrippingQuotes(b)
		switch {
		case uuStart.Match(line):
			var file []byte
			name := string(uuStart.FindSubmatch(line)[1])
			file, rest = uudecode(rest)
			s.scanDecoded(file, name, at)
		case len(line) >= 40 && isBase64(line):
			var file []byte
			file, rest = decodeBase64Block(b)
			s.scanDecoded(file, "", at)
		case string(line) == "-----BEGIN PGP MESSAGE-----":
			s.addFault(at, encrypted, "OpenPGP")
		case bytes.HasPrefix(line, []byte("(This file must be converted with BinHex")):
			s.addFault(at, "encoded with BinHex: save the attachment with a mail program, and read that")
		}
		b = rest
	}
}

// cutLineStrippingQuotes returns the first line of b, without indentation and the quote marks of a
// reply.
func cutLineStrippingQuotes(b []byte) (line, rest []byte) {
	line, rest, _ = bytes.Cut(b, []byte("\n"))
	return bytes.TrimSpace(bytes.TrimLeft(line, "> \t")), rest
}

func isBase64(line []byte) bool {
	return len(line) > 0 && !bytes.ContainsFunc(bytes.TrimRight(line, "="), func(r rune) bool {
		return (r < 'A' || r > 'Z') && (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '+' && r != '/'
	})
}

// decodeBase64Block decodes the lines of base64 at the start of b, up to the first damage.
func decodeBase64Block(b []byte) (file, rest []byte) {
	var text []byte
	for !bytes.HasSuffix(text, []byte("=")) {
		line, next := cutLineStrippingQuotes(b)
		if !isBase64(line) {
			break
		}
		text, b = append(reserve(text, len(line)), line...), next
	}
	// A decoding error is ignored, because scanning the decoded bytes reports a truncated envelope.
	file, _ = base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(text, "="))
	return file, b
}

// reserve makes room for n more bytes. It grows in fewer steps than append, which allocates five
// times the final size of a large file.
func reserve(b []byte, n int) []byte {
	if len(b)+n <= cap(b) {
		return b
	}
	return slices.Grow(b, n+min(3*len(b), max(0, MaxFile-len(b))))
}

// uudecode decodes the lines after "begin", up to the first one that is not uuencoded. It stops
// beyond MaxFile, because a line of one letter can stand for 63 zeros.
func uudecode(b []byte) (file, rest []byte) {
	for len(b) > 0 && len(file) <= MaxFile {
		line, next, _ := bytes.Cut(b, []byte("\n"))
		line = bytes.TrimSuffix(line, []byte("\r"))
		if len(line) == 0 || bytes.ContainsFunc(line, func(r rune) bool { return r < ' ' || r > '`' }) {
			break
		}
		digit := func(i int) byte {
			if i >= len(line) { // mail servers strip trailing spaces, which are zeros
				return 0
			}
			return (line[i] - ' ') & 63
		}
		end := len(file) + int(digit(0))
		file = reserve(file, int(digit(0))+2)
		for i := 1; len(file) < end; i += 4 {
			file = append(file, digit(i)<<2|digit(i+1)>>4, digit(i+1)<<4|digit(i+2)>>2, digit(i+2)<<6|digit(i+3))
		}
		file, b = file[:end], next
	}
	return file, b
}
