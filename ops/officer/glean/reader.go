package glean

import (
	"bytes"
	"context"
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline/spelling"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
)

// maxDepth limits the encodings inside each other, such as those of a mail in a mail.
const maxDepth = 3

// reader turns a text or a file into plain lines. What may or may not be encoded, as
// C:\new.example, it gives in both readings.
type reader struct {
	ctx       context.Context
	visit     func(line string)
	left      int // the bytes that it may still read of files
	isPartial bool
}

func (r *reader) readFile(data []byte, depth int) {
	files, err := indicators.Unpack(bytes.NewReader(data), int64(r.left))
	r.isPartial = r.isPartial || err != nil
	for _, f := range files {
		r.left = max(0, r.left-len(f.Data))
	}
	for _, f := range files {
		text, isText := asText(f.Data)
		if !isText {
			text, r.isPartial = printable(f.Data), true
		}
		r.readLine(f.Name)
		r.readText(text, depth)
	}
}

func asText(data []byte) (text string, isText bool) {
	// An encoded command of PowerShell is UTF-16 without a byte order mark, and may hold a value.
	if len(data) > 3 && data[0] != 0 && data[1] == 0 && data[3] == 0 {
		data = append([]byte("\xff\xfe"), data...)
	}
	plain, err := strict.Text(data)
	if err != nil || bytes.IndexByte(plain, 0) >= 0 { // valid UTF-8, but no text has it
		return "", false
	}
	return string(plain), true
}

// printable returns the ASCII in some data. A log in an older encoding still spells its values so.
func printable(data []byte) string {
	text := bytes.Clone(data)
	for i, c := range text {
		if c >= utf8.RuneSelf || c < ' ' && c != '\n' {
			text[i] = ' '
		}
	}
	return string(text)
}

func (r *reader) readText(text string, depth int) {
	if strings.Contains(text, "=?") {
		r.readLines(decodeHeaderWords(text))
	}
	encodings := transferEncodings(text)
	for run := range base64Runs(text, encodings.hasBase64) {
		r.readBase64(run, depth)
	}
	if encodings.hasQuoted {
		text = strings.NewReplacer("=\r\n", "", "=\n", "").Replace(text)
		r.readLines(decodeQuoted(text))
	}
	r.readLines(text)
}

// readBase64 reads what a run stands for. Many a long word looks like base64, so a run that need
// not be one counts only if it gives text.
func (r *reader) readBase64(run base64Run, depth int) {
	data := run.decode()
	switch {
	case depth == maxDepth:
		r.isPartial = r.isPartial || run.isCertain
	case run.isCertain && r.left > 0:
		r.readFile(data, depth+1)
	default:
		if text, isText := asText(data); isText {
			r.readText(text, depth+1)
		} else {
			r.isPartial = r.isPartial || run.isCertain
		}
	}
}

func (r *reader) readLines(text string) {
	for line := range strings.Lines(text) {
		if r.ctx.Err() != nil {
			r.isPartial = true
			return
		}
		r.readLine(line)
	}
}

func (r *reader) readLine(line string) {
	for range maxDepth {
		plain := line
		if strings.ContainsFunc(line, func(r rune) bool { return r > unicode.MaxASCII }) {
			plain = spelling.Plain(line)
		}
		r.visit(ipaddr.Refang(plain))

		unescaped := unescape(line)
		if unescaped == line {
			return
		}
		line = unescaped
	}
}
