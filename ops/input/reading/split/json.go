package split

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// maxDepth limits the nesting of pasted JSON.
const maxDepth = 16

// maxName limits the name of a field in bytes. In JSON it repeats the names around it.
const maxName = 256

// maxCopied limits the fields that the records of lists inherit from the objects around them.
const maxCopied = 100_000

// JSON returns the value that starts in the first line, perhaps after a header of syslog, and how
// many lines it has. That is 0 if there is none.
func (s *Splitter) JSON(lines []string) (p Part, n int) {
	first := strings.TrimSpace(lines[0])
	start := strings.IndexByte(first, '{')
	if first != "[" && start < 0 || s.notJSON > maxDepth {
		return p, 0
	} else if after := strings.TrimSpace(first[start+1:]); start >= 0 && after != "" && after[0] != '"' {
		return p, 0
	} else if start < 0 || strings.Trim(first[:start], "[ ") == "" {
		start = 0
	}
	var raw json.RawMessage
	in := &lineReader{lines: lines, taken: 1, rest: first[start:] + "\n"}
	dec := json.NewDecoder(in)
	if !IsHeader(first[:start]) {
		return p, 0
	} else if dec.Decode(&raw) != nil {
		s.notJSON += min(in.taken-1, 1) // Each attempt may read to the end of the text.
		return p, 0
	}
	mayFollow := ", \t\n"
	if s.inStream { // A list that is longer than a batch is read element by element.
		mayFollow += "]"
	}
	if rest, _ := io.ReadAll(dec.Buffered()); strings.Trim(string(rest)+in.rest, mayFollow) != "" {
		return p, 0
	}
	shared, records := s.flatten(jsontext.NewDecoder(bytes.NewBuffer(raw), jsontext.AllowDuplicateNames(true)), "", 0)
	if len(records) == 0 {
		shared, records = nil, [][]Field{shared}
	}
	p = s.tree(s.recordsOf(shared, records, first[:start]), lines[0])
	p.Marks.ReadRecord(raw)
	return p, in.taken
}

// recordsOf returns the records of a flattened value. around is the text before it.
func (s *Splitter) recordsOf(shared []Field, records [][]Field, around string) (list []*Record) {
	hasShared := slices.ContainsFunc(shared, func(m Field) bool { return !m.isExtra })
	for _, members := range s.inherit(shared, records) {
		v := &Record{Around: around, HasSiblings: len(records) > 1 && hasShared, Fields: make([]Field, 0, len(members))}
		texts := make([]string, 0, len(members))
		for _, m := range members {
			if m.isExtra {
				v.Extras = append(v.Extras, m)
			} else {
				v.Add(m)
				texts = append(texts, m.Value)
			}
		}
		v.Text, list = strings.Join(texts, " "), append(list, v)
	}
	return list
}

// tree returns the part with the records of one value, which starts in a line.
func (s *Splitter) tree(list []*Record, line string) Part {
	p := Part{Shape: Tree, Text: line, Records: list}
	if s.copied > maxCopied {
		p.Problem = values.NewProblem(values.TooManyRows, line)
	}
	return p
}

var nestedObject = lazy.Regexp(`"(\w+)"\s*:\s*\{`)

// opensObjectOfEnd reports whether a line of damaged JSON has an object such as "source". Read line
// by line, its "ip" and "port" would lose their role.
func (s *Splitter) opensObjectOfEnd(line string) bool {
	return strings.Contains(line, "{") && slices.ContainsFunc(nestedObject().FindAllStringSubmatch(line, -1), func(m []string) bool {
		return s.Names.Kind(m[1]).IsAddress()
	})
}

// lineReader hands out one line at a time, so that its user knows where a JSON value ended.
type lineReader struct {
	lines []string
	taken int
	rest  string
}

func (r *lineReader) Read(p []byte) (int, error) {
	if r.rest == "" {
		if r.taken == len(r.lines) {
			return 0, io.EOF
		}
		r.rest, r.taken = r.lines[r.taken]+"\n", r.taken+1
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// flatten returns the fields of the next value, which is valid JSON, named by their paths. If a
// list in it has several objects with addresses, each of those is a record, and shares the rest.
func (s *Splitter) flatten(dec *jsontext.Decoder, path string, depth int) (shared []Field, records [][]Field) {
	if depth > maxDepth {
		_ = dec.SkipValue()
		return nil, nil
	}
	token, _ := dec.ReadToken()
	switch token.Kind() {
	case '"', '0':
		return []Field{s.jsonMember(path, token.String())}, nil
	case 't', 'f':
		return []Field{{Key: KeyOf(path), Value: token.String(), isExtra: true}}, nil
	case '[':
		return s.flattenList(dec, path, depth)
	case '{':
		for dec.PeekKind() == '"' {
			key, _ := dec.ReadToken()
			name := key.String()
			if path != "" && !values.HasWord("_source fields hits.hits._source hits.hits.fields", path) {
				name = path + "." + name
			}
			own, inner := s.flatten(dec, name[:min(len(name), maxName)], depth+1)
			shared, records = append(shared, own...), append(records, inner...)
		}
		_, _ = dec.ReadToken() // the closing bracket
	}
	return shared, records
}

// flattenList is flatten for the rest of a list. Plain values become one, with a line for each.
func (s *Splitter) flattenList(dec *jsontext.Decoder, path string, depth int) (shared []Field, records [][]Field) {
	var texts []string
	for kind := dec.PeekKind(); kind != ']' && kind != 0; kind = dec.PeekKind() {
		if kind == '"' || kind == '0' {
			token, _ := dec.ReadToken()
			texts = append(texts, token.String())
		} else if own, inner := s.flatten(dec, path, depth+1); len(inner) > 0 {
			records = append(records, s.inherit(own, inner)...)
		} else if slices.ContainsFunc(own, Field.HasAddress) {
			records = append(records, own)
		} else {
			shared = append(shared, own...)
		}
	}
	_, _ = dec.ReadToken() // the closing bracket
	if len(records) == 1 {
		shared, records = records[0], nil
	} else if len(records) > 1 {
		shared = nil // These are records without an address.
	}
	if texts != nil {
		shared = append(shared, s.jsonMember(path, strings.Join(texts, "\n")))
	}
	return shared, records
}

// inherit adds the shared fields to each record.
func (s *Splitter) inherit(shared []Field, records [][]Field) [][]Field {
	for _, m := range shared {
		s.copied += len(records) * (1 + len(m.Value)/16)
	}
	for i := 0; i < len(records) && s.copied <= maxCopied; i++ {
		records[i] = append(records[i], shared...)
	}
	return records
}

// jsonMember returns a field with the meaning of the last names in its path.
func (s *Splitter) jsonMember(path, value string) Field {
	const mostNames = 3 // as in source.nat.ip
	if s.WithoutClientText && isClientMember(path, value) {
		value = ""
	}
	m := NewField(path, value, field.Other)
	for n, end := 0, len(path); n < mostNames && end > 0; n++ {
		end = strings.LastIndexByte(path[:end], '.')
		// Within another object, "ip" and "status" may be those of anything.
		if f := s.Names.Kind(path[end+1:]); f != field.Other && (end < 0 || f != field.Address && f != field.Port && f != field.Status) {
			m.Kind, m.Object = f, path[:end+1]
		}
	}
	return m
}

// memberOfFormat matches a member of JSON that only the formats of sensors have. Read as a free
// line, a damaged record of theirs would lose its roles and its status.
var memberOfFormat = lazy.Regexp(`"(?:xarf_version|classification\.type)"\s*:|"classification"\s*:\s*\{|"note"\s*:\s*"\w+::`)
