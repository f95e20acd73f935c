package sensor

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// records finds the JSON objects in a feed of any layout: one a line, many lines for one, an array,
// or one behind a prefix such as a syslog header or "@cee:". It holds one record, at most MaxLine
// bytes long.
type records struct {
	part  []byte // lines of an unfinished record
	depth int    // open braces in part
	long  bool   // part exceeded MaxLine and was emptied
	line  int    // number of the newest line
	first int    // number of the record's first line
}

// take passes each record that ends in this line to found. The bytes are valid until found returns.
// A blank line, and a line of a broken record, count as records. A long line has no bytes.
func (r *records) take(line []byte, long bool, found func(raw []byte, long bool)) {
	r.line++
	if r.depth > 0 && (long || len(bytes.TrimSpace(line)) == 0 || r.cut(line)) {
		r.end(found)
	}
	if r.depth == 0 {
		r.first = r.line
	}
	line = bytes.TrimSpace(line)
	switch {
	case long:
		found(nil, true)
	case r.depth == 0 && whole(line):
		found(line, false)
	case r.depth == 0 && len(bytes.Trim(line, "[], \t")) == 0 && len(line) > 0:
		// the frame of an array
	case r.depth == 0 && bytes.IndexByte(line, '{') < 0:
		found(line, false)
	default:
		r.split(line, found)
	}
}

// cut reports whether the unfinished record lacks its end, because a new record begins with this
// line. Some writers do not indent: a brace at the beginning of a line belongs to the unfinished
// record if the line before ends with a colon, a comma or a bracket.
func (r *records) cut(line []byte) bool {
	if len(line) == 0 || line[0] != '{' {
		return false
	}
	before := bytes.TrimRight(r.part, " \t\n")
	return whole(line) || len(before) == 0 || bytes.IndexByte([]byte(":,["), before[len(before)-1]) < 0
}

// whole reports whether a line looks like exactly one record: the usual case, which needs no search
// for braces.
func whole(line []byte) bool {
	return len(line) > 1 && line[0] == '{' && line[len(line)-1] == '}' && !bytes.Contains(line, []byte("}{")) &&
		!bytes.Contains(line, []byte("},{"))
}

// split calls found for each JSON object that ends in this line. It counts braces outside of
// strings; an object may have begun in an earlier line.
func (r *records) split(line []byte, found func(raw []byte, long bool)) {
	from, quoted := 0, false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case quoted && c == '\\':
			i++
		case c == '"' && r.depth > 0:
			quoted = !quoted
		case quoted:
		case c == '{':
			if r.depth++; r.depth == 1 {
				from = i
			}
		case c == '}' && r.depth > 0:
			if r.depth--; r.depth == 0 {
				r.keep(line[from : i+1])
				r.end(found)
			}
		}
	}
	if r.depth > 0 {
		r.keep(line[from:])
		r.part = append(r.part, '\n')
	}
	if quoted {
		// a JSON string has no line break: this string lacks its end, and would swallow the rest of
		// the feed
		r.end(found)
	}
}

func (r *records) keep(part []byte) {
	if r.long = r.long || len(r.part)+len(part) > MaxLine; r.long {
		part, r.part = nil, r.part[:0]
	}
	r.part = append(r.part, part...)
}

// end passes the record on, finished or not.
func (r *records) end(found func(raw []byte, long bool)) {
	if raw := bytes.TrimSpace(r.part); r.long || len(raw) > 0 {
		if r.long {
			raw = nil
		}
		found(raw, r.long)
	}
	r.part, r.depth, r.long = r.part[:0], 0, false
}

// nextLine returns the next line without its end, valid until the next call. A line longer than
// MaxLine has no bytes. With io.EOF it may still return a last, unfinished line.
func nextLine(in *bufio.Reader) (raw []byte, long bool, err error) {
	raw, err = in.ReadSlice('\n')
	for errors.Is(err, bufio.ErrBufferFull) {
		long = true
		raw, err = in.ReadSlice('\n')
	}
	if long {
		return nil, true, err
	}
	return bytes.TrimRight(raw, "\r\n"), false, err
}

// each passes every record of a feed to found, until the end of the feed or an error of in.
func (r *records) each(in *bufio.Reader, found func(raw []byte, long bool)) error {
	for {
		line, long, err := nextLine(in)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if err == nil || len(line) > 0 || long {
			r.take(line, long, found)
		}
		if err != nil {
			r.end(found)
			return nil
		}
	}
}
