package split

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"example.org/hotline/hotline/packed"
)

// The limits of a log. The one on bytes holds both before and after unpacking.
const (
	MaxLogLines = 1_000_000
	MaxLogBytes = 256 << 20
)

// The reasons for which a whole log is refused.
var (
	ErrTooManyLines = errors.New("the log has more than a million lines: keep only the minutes of the attack")
	ErrTooLarge     = errors.New("the log is larger than 256 MiB: keep only the minutes of the attack")
	ErrNotText      = errors.New("the file is neither text nor gzip: unpack it, or export its records as text")
	ErrDamaged      = errors.New("the packed file is damaged or incomplete: copy it again, or unpack it first")
)

// binaryStarts begin the files, other than archives, that people bring in place of a log: pcap in
// both byte orders, pcapng, nfcapd, Windows' event log and PDF.
var binaryStarts = []string{"\xd4\xc3\xb2\xa1", "\xa1\xb2\xc3\xd4", "\n\r\r\n", "\x0c\xa5", "ElfFile", "%PDF-"}

// Lines hands out the lines of a log, which may be packed with gzip, or be in UTF-16.
type Lines struct {
	Count int  // the lines so far
	Cut   bool // the last line had no end

	file *limited
	text *bufio.Reader
	end  byte
}

// limited fails once more than MaxLogBytes were read. It repeats its first error, which a look
// ahead would otherwise swallow.
type limited struct {
	from io.Reader
	size int64
	err  error
}

func (l *limited) Read(p []byte) (n int, _ error) {
	if l.err == nil {
		n, l.err = l.from.Read(p)
		l.size += int64(n)
	}
	if l.size > MaxLogBytes {
		return 0, ErrTooLarge
	}
	return n, l.err
}

// NewLines looks at the start of a log to find out how it is packed and encoded.
func NewLines(from io.Reader) (*Lines, error) {
	l := &Lines{file: &limited{from: from}, end: '\n'}
	start := l.buffer(l.file)
	if packed.FormatOf([]byte(start)) == packed.Gzip {
		unpacked, err := packed.OpenGzip(l.text)
		if err != nil {
			return nil, l.explain(err)
		}
		start = l.buffer(&limited{from: unpacked.Content})
	}
	if packed.FormatOf([]byte(start)) != packed.Plain {
		return nil, ErrNotText
	}
	for _, mark := range binaryStarts {
		if strings.HasPrefix(start, mark) {
			return nil, ErrNotText
		}
	}
	if strings.HasPrefix(start, "\xff\xfe") || strings.HasPrefix(start, "\xfe\xff") {
		start = l.buffer(transform.NewReader(l.text, unicode.BOMOverride(transform.Nop)))
	}
	// Elsewhere a carriage return may be an attacker's, and must not begin a line of their making.
	if !strings.Contains(start, "\n") && strings.Contains(start, "\r") {
		l.end = '\r'
	}
	return l, nil
}

// buffer makes a reader the source of the lines, and returns its first bytes.
func (l *Lines) buffer(from io.Reader) string {
	l.text = bufio.NewReaderSize(from, MaxLine+len("\r\n"))
	start, _ := l.text.Peek(MaxLine) // Next meets the error again.
	return string(start)
}

// Bytes returns how much of the file was read, before unpacking.
func (l *Lines) Bytes() int64 { return l.file.size }

// Next returns a line without its end, or io.EOF. Of an overlong line it returns a little more than
// MaxLine bytes.
func (l *Lines) Next() (string, error) {
	raw, err := l.text.ReadSlice(l.end)
	line := string(bytes.TrimRight(raw, "\r\n"))
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = l.text.ReadSlice(l.end)
	}
	switch {
	case err == io.EOF && len(raw) == 0:
		return "", io.EOF
	case err == io.EOF:
		l.Cut = true
	case err != nil:
		return "", l.explain(err)
	}
	l.Count++
	if l.Count > MaxLogLines {
		return "", ErrTooManyLines
	}
	return line, nil
}

// explain tells an error of unpacking from one of reading the file.
func (l *Lines) explain(err error) error {
	if errors.Is(err, ErrTooLarge) || errors.Is(err, l.file.err) && err != io.EOF {
		return err
	}
	return fmt.Errorf("%w (%v)", ErrDamaged, err)
}

// EndsWhole reports whether the last of some lines, which has no line end, is complete all the
// same. A cut could shorten an address, or remove X-Forwarded-For. So the line must close a value
// of JSON or XML, or be built like one above it, with no sign that its last value is shorter.
func EndsWhole(lines []string) bool {
	if len(lines) < 2 {
		return true
	}
	last := strings.TrimSpace(lines[len(lines)-1])
	if IsRule(last) || last == "]" || strings.HasSuffix(last, "}") || strings.HasSuffix(last, "}]") ||
		strings.HasPrefix(last, "<") && strings.HasSuffix(last, ">") {
		return true
	}
	var own, other Skeleton
	if !own.Read(last, OmitQuotations) {
		return false
	}
	value, isAddress := own.finalValue()
	isKnown := false
	for _, line := range lines[:len(lines)-1] {
		if other.Read(strings.TrimSpace(line), OmitQuotations) && bytes.Equal(own.Key, other.Key) {
			isKnown = true
			if above, _ := other.finalValue(); len(above) > len(value) {
				return false
			}
		}
	}
	return isKnown && !isAddress
}
