package sensor

import (
	"bytes"
	"encoding/binary"
	"io"
	"os"

	"example.org/hotline/hotline"
)

// entryKind says what an entry of a lineBatch holds: a line, or a mark with the name of a file.
type entryKind byte

const (
	wholeLine entryKind = iota
	longLine            // a line longer than MaxLine, without its bytes

	fileContinues // the lines that follow are the next ones of this file
	fileBegins    // they are its first; after a rotation the name is that of the file before
	fileRecalled  // they were read before, and count only as its titles and header
	fileEnds      // the file is no longer followed
)

func (k entryKind) isMark() bool { return k >= fileContinues }

// lineSink takes the lines that a tailer reads. A mark before them names their file.
type lineSink func(kind entryKind, text []byte)

// lineBatch holds entries, each as its kind, its length and its text.
type lineBatch []byte

func (b *lineBatch) add(kind entryKind, text []byte) {
	if kind == longLine {
		text = nil
	}
	*b = append(binary.AppendUvarint(append(*b, byte(kind)), uint64(len(text))), text...)
}

func (b lineBatch) all(yield func(kind entryKind, text []byte) bool) {
	for len(b) > 0 {
		size, n := binary.Uvarint(b[1:])
		rest := b[1+n:]
		if !yield(entryKind(b[0]), rest[:size]) {
			return
		}
		b = rest[size:]
	}
}

// text returns the lines as a file holds them.
func (b lineBatch) text() (text []byte, count uint64) {
	for kind, line := range b.all {
		if !kind.isMark() {
			text, count = append(append(text, line...), '\n'), count+1
		}
	}
	return text, count
}

// recall adds the first lines of a file whose reading starts at a later offset.
func (b *lineBatch) recall(name string, f *os.File, offset int64) error {
	head, err := io.ReadAll(io.NewSectionReader(f, 0, min(offset, MaxLine)))
	b.add(fileRecalled, []byte(name))
	for range 2 * maxPreamble {
		line, rest, whole := bytes.Cut(head, []byte{'\n'})
		if !whole {
			break
		}
		b.add(wholeLine, bytes.TrimRight(line, "\r"))
		head = rest
	}
	return err
}

// followedFile is what a parser knows of one file: its unfinished record and, of a table, the
// header, label and zone.
type followedFile struct {
	d       decoder
	records recordSplitter
	// before is the table that had the file's name before a rotation, until the file has a header.
	// A writer whose file was copied and truncated goes on without repeating it.
	before *tableReader
}

// addLine passes each record that ends in a line to found.
func (f *followedFile) addLine(line []byte, tooLong bool, found func(raw []byte, tooLong bool)) {
	if t := f.records.table; t != nil && t.header == "" {
		line = bytes.TrimPrefix(line, []byte("\ufeff"))
		switch text := string(line); {
		case !mayBeRow(line) || isComment(line):
		case t.readHeader(text):
		case f.before != nil && f.before.layout.IsWholeRow(text):
			own := t.marks.Label
			t.restore(f.before.save())
			t.marks.Label = hotline.StrictestTLP(t.marks.Label, own)
		case f.records.line < maxPreamble && f.records.depth == 0:
			t.readTitle(text) // The line also counts as broken, since it may be a row.
		}
	}
	f.records.addLine(line, tooLong, found)
	if f.before != nil && f.records.table.header != "" {
		f.before = nil
	}
}

// recallLine takes only a title or the first header from a line.
func (f *followedFile) recallLine(line []byte) {
	t, line := f.records.table, bytes.TrimPrefix(line, []byte("\ufeff"))
	switch {
	case t == nil || !mayBeRow(line):
	case t.header == "" && t.readHeader(string(line)):
	case isComment(line):
		t.readTitle(string(line))
	}
}

// mayBeRow reports whether a line is neither empty nor holds the start of a JSON record.
func mayBeRow(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) > 0 && line[0] != '{' && line[0] != '['
}

// savedTable is what the lines before the read position have said about a table's rows.
type savedTable struct {
	Header       string      `json:"header,omitempty"`
	Label        string      `json:"label,omitempty"`
	UnknownLabel string      `json:"unknown_label,omitempty"`
	Status       string      `json:"status,omitempty"`
	ZoneTitle    string      `json:"zone_title,omitempty"`
	Before       *savedTable `json:"before,omitempty"`
}

func (t *tableReader) save() savedTable {
	s := savedTable{Header: t.header, UnknownLabel: t.marks.UnknownLabel, Status: t.marks.Status, ZoneTitle: t.zoneTitle}
	if t.marks.Label != 0 {
		s.Label = t.marks.Label.String()
	}
	return s
}

func (t *tableReader) restore(s savedTable) {
	if s.Header != "" {
		t.readHeader(s.Header)
	}
	t.readTitle(s.ZoneTitle)
	t.marks.Label, _ = cutLabel(s.Label)
	t.marks.UnknownLabel, t.marks.Status = s.UnknownLabel, s.Status
}

// file returns what the parser knows of a file, which is nothing at first.
func (p *lineParser) file(name string) *followedFile {
	f := p.files[name]
	if f == nil {
		f = p.newFile()
		p.files[name] = f
	}
	return f
}

func (p *lineParser) newFile() *followedFile {
	if p.shared != nil {
		return &followedFile{d: p.shared}
	}
	d, records, _ := newDecoder(p.g, "") // newLineParser has tried the source
	// A live log may never get a header, so each row before one counts as broken at once.
	records.table.preamble = maxPreamble
	return &followedFile{d: d, records: records}
}

// addLines counts the records of a batch in r, and passes their observations on.
func (p *lineParser) addLines(lines lineBatch, r *Report) {
	var f *followedFile
	var mark entryKind
	found := func(raw []byte, tooLong bool) { r.addRecord(f.records.first, raw, tooLong, f.d, p.g) }
	for kind, text := range lines.all {
		switch {
		case kind.isMark():
			mark, f = kind, p.file(string(text))
		case mark == fileRecalled:
			f.recallLine(text)
		default:
			f.addLine(text, kind == longLine, found)
		}
		switch t := f.records.table; {
		case kind == fileEnds:
			f.records.flush(found)
			delete(p.files, string(text))
		case kind == fileBegins && t != nil:
			f.records.flush(found)
			if t.header == "" {
				t = f.before
			}
			*f = *p.newFile()
			f.before = t
		}
	}
}

// saveTables returns the tables by the names of their files, and the header of the last of them.
func (p *lineParser) saveTables() (tables map[string]savedTable, header string) {
	tables, last := map[string]savedTable{}, ""
	for name, f := range p.files {
		if f.records.table == nil {
			continue
		}
		s := f.records.table.save()
		if f.before != nil {
			s.Before = new(f.before.save())
		}
		if tables[name] = s; s.Header != "" && name >= last {
			last, header = name, s.Header
		}
	}
	return tables, header
}

func (p *lineParser) restoreTables(tables map[string]savedTable) {
	if p.shared != nil {
		return
	}
	for name, s := range tables {
		f := p.file(name)
		if f.records.table.restore(s); s.Before != nil {
			before := p.newFile().records.table
			if before.restore(*s.Before); before.header != "" {
				f.before = before
			}
		}
	}
}

// resumeTables fits a state's tables to the files that are still followed. A state of an earlier
// release has no tables and one header for all files, so the beginning of each is read again.
func (f *Feed) resumeTables(st *parserState) error {
	files := f.tail.followed()
	for name := range st.Tables {
		if files[name] == nil {
			f.unparsed.add(fileEnds, []byte(name))
		}
	}
	for name, t := range files {
		if _, saved := st.Tables[name]; saved || f.cfg.Source != SourceZeek {
			continue
		}
		if t.file != nil && t.at > 0 {
			if err := f.unparsed.recall(name, t.file, t.at); err != nil {
				return err
			}
		}
		if st.Header != "" && len(st.Tables) == 0 {
			// For a single file this is its newest header; in a pattern it may be another file's.
			kind := fileContinues
			if t.alone {
				kind = fileRecalled
			}
			f.unparsed.add(kind, []byte(name))
			f.unparsed.add(wholeLine, []byte(st.Header))
		}
	}
	return nil
}
