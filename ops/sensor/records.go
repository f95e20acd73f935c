package sensor

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// recordSplitter finds the JSON objects in a feed of any layout: one a line, many lines for one, an
// array, or one behind a prefix such as a syslog header or "@cee:". It holds one record, at most
// MaxLine bytes long.
type recordSplitter struct {
	table   *tableReader // if not nil, a line that starts no JSON is a row of this table
	part    []byte       // lines of an unfinished record
	depth   int          // number of unclosed braces in the unfinished record
	tooLong bool         // the unfinished record exceeded MaxLine and was discarded
	line    int          // number of the newest line
	first   int          // number of the record's first line
}

// addLine calls found for each record that ends in this line; the bytes are valid only during the
// call. A blank line and a line that is not JSON count as records too. For a line longer than
// MaxLine, found gets no bytes.
func (r *recordSplitter) addLine(line []byte, tooLong bool, found func(raw []byte, tooLong bool)) {
	r.line++
	if r.table != nil && r.depth == 0 && r.tryAddTableLine(line, tooLong, found) {
		return
	}
	if r.depth > 0 && (tooLong || r.tooLong || r.startsNewRecord(line)) {
		r.flush(found)
	}
	if r.depth == 0 {
		r.first = r.line
	}
	line = bytes.TrimSpace(line)
	switch {
	case tooLong:
		found(nil, true)
	case r.depth > 0 && len(line) == 0:
		found(nil, false) // An empty line within a record does not end it.
	case r.depth == 0 && isOneWholeObject(line):
		found(line, false)
	case r.depth == 0 && len(bytes.Trim(line, "[], \t")) == 0 && len(line) > 0:
		// Skip a line that holds only the brackets and commas of an enclosing JSON array.
	case r.depth == 0 && bytes.IndexByte(line, '{') < 0:
		found(line, false)
	default:
		r.splitObjects(line, found)
	}
}

// tryAddTableLine handles a line of a table, and reports false if it is JSON or too long. A quoted
// cell may span lines, but a stray quote must not swallow the rows after it.
func (r *recordSplitter) tryAddTableLine(line []byte, tooLong bool, found func(raw []byte, tooLong bool)) bool {
	if len(r.part) > 0 && (tooLong || r.table.layout.IsWholeRow(string(line)) || len(r.part)+len(line) >= MaxLine) {
		r.flush(found)
	}
	continues := len(r.part) > 0
	if !continues {
		if start := bytes.TrimSpace(line); tooLong || len(start) == 0 || bytes.IndexByte([]byte("{[]"), start[0]) >= 0 {
			return false
		}
		r.first = r.line
		if !r.table.hasUnpairedQuote(line) {
			found(line, false)
			return true
		}
	}
	r.part = append(append(r.part, line...), '\n')
	if continues && r.table.hasUnpairedQuote(line) {
		r.flush(found)
	}
	return true
}

// startsNewRecord reports whether this line starts a new record, which means that the unfinished
// one was truncated. Some writers do not indent, so a leading brace still continues the record if
// the previous line ends with a colon, a comma or a bracket.
func (r *recordSplitter) startsNewRecord(line []byte) bool {
	prefix, _, opens := bytes.Cut(line, []byte("{"))
	if !opens || len(prefix) > 0 {
		// Within a record, only JSON's punctuation or a member's name stands before a brace.
		prefix = bytes.TrimLeft(prefix, " \t[]},:")
		return opens && len(prefix) > 0 && prefix[0] != '"'
	}
	before := bytes.TrimRight(r.part, " \t\n")
	return isOneWholeObject(line) || len(before) == 0 || bytes.IndexByte([]byte(":,["), before[len(before)-1]) < 0
}

// isOneWholeObject reports whether a line looks like exactly one record: the usual case, which
// needs no search for braces.
func isOneWholeObject(line []byte) bool {
	return len(line) > 1 && line[0] == '{' && line[len(line)-1] == '}' && !bytes.Contains(line, []byte("}{")) &&
		!bytes.Contains(line, []byte("},{"))
}

// splitObjects calls found for each JSON object that ends in this line. It counts braces outside of
// strings; an object may have begun in an earlier line.
func (r *recordSplitter) splitObjects(line []byte, found func(raw []byte, tooLong bool)) {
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
				r.appendToRecord(line[from : i+1])
				r.flush(found)
			}
		}
	}
	if r.depth > 0 {
		r.appendToRecord(line[from:])
		r.part = append(r.part, '\n')
	}
	if quoted {
		// JSON strings cannot span lines: this one is unterminated and would swallow the rest of
		// the feed
		r.flush(found)
	}
}

func (r *recordSplitter) appendToRecord(part []byte) {
	if r.tooLong = r.tooLong || len(r.part)+len(part) > MaxLine; r.tooLong {
		part, r.part = nil, r.part[:0]
	}
	r.part = append(r.part, part...)
}

// flush passes the buffered record to found, complete or not.
func (r *recordSplitter) flush(found func(raw []byte, tooLong bool)) {
	if raw := bytes.TrimSpace(r.part); r.tooLong || len(raw) > 0 {
		if r.tooLong {
			raw = nil
		}
		found(raw, r.tooLong)
	}
	r.part, r.depth, r.tooLong = r.part[:0], 0, false
}

// nextLine returns the next line without its end, valid until the next call. A line longer than
// MaxLine has no bytes. With io.EOF it may still return a last, unfinished line.
func nextLine(in *bufio.Reader) (raw []byte, tooLong bool, err error) {
	raw, err = in.ReadSlice('\n')
	for errors.Is(err, bufio.ErrBufferFull) {
		tooLong = true
		raw, err = in.ReadSlice('\n')
	}
	if tooLong {
		return nil, true, err
	}
	return bytes.TrimRight(raw, "\r\n"), false, err
}

// forEachRecord calls found for every record of a feed, until the end of the input or a read error.
func (r *recordSplitter) forEachRecord(in *bufio.Reader, found func(raw []byte, tooLong bool)) error {
	for {
		line, tooLong, err := nextLine(in)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if err == nil || len(line) > 0 || tooLong {
			r.addLine(line, tooLong, found)
		}
		if err != nil {
			r.flush(found)
			return nil
		}
	}
}
