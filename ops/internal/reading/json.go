package reading

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/hotline/lazy"
)

// maxDepth limits the nesting of pasted JSON.
const maxDepth = 16

// maxName limits the name of a field in bytes. In JSON it repeats the names around it.
const maxName = 256

// maxCopied limits the fields that the records of lists inherit from the objects around them.
const maxCopied = 100_000

// splitJSON returns the records of a JSON value that starts in the first line, perhaps after a
// header of syslog, and how many lines it has. That is 0 if there is none.
func (d *document) splitJSON(lines []string) (list []*fields, n int) {
	first := strings.TrimSpace(lines[0])
	start := strings.IndexByte(first, '{')
	if first != "[" && start < 0 || d.notJSON > maxDepth {
		return nil, 0
	} else if after := strings.TrimSpace(first[start+1:]); start >= 0 && after != "" && after[0] != '"' {
		return nil, 0
	} else if start < 0 || strings.Trim(first[:start], "[ ") == "" {
		start = 0
	}
	var raw json.RawMessage
	in := &lineReader{lines: lines, taken: 1, rest: first[start:] + "\n"}
	dec := json.NewDecoder(in)
	if !isHeader(first[:start]) {
		return nil, 0
	} else if dec.Decode(&raw) != nil {
		d.notJSON += min(in.taken-1, 1) // Each attempt may read to the end of the text.
		return nil, 0
	}
	if rest, _ := io.ReadAll(dec.Buffered()); strings.Trim(string(rest)+in.rest, ", \t\n") != "" {
		return nil, 0
	}
	d.ReadRecord(raw)
	shared, records := d.flatten(jsontext.NewDecoder(bytes.NewBuffer(raw), jsontext.AllowDuplicateNames(true)), "", 0)
	if len(records) == 0 {
		shared, records = nil, [][]member{shared}
	}
	return d.recordsOf(shared, records, first[:start]), in.taken
}

// recordsOf returns the records of a flattened value. around is the text before it.
func (d *document) recordsOf(shared []member, records [][]member, around string) (list []*fields) {
	for _, members := range d.inherit(shared, records) {
		v := &fields{around: around, hasSiblings: len(records) > 1 && len(shared) > 0}
		v.add(members...)
		values := make([]string, len(members))
		for i, m := range members {
			values[i] = m.value
		}
		v.text, list = strings.Join(values, " "), append(list, v)
	}
	return list
}

// readJSON reads a JSON value that starts in the first line, and returns how many lines it has.
func (d *document) readJSON(lines []string) (n int, wrong *Problem) {
	list, n := d.splitJSON(lines)
	return n, d.readList(list, lines[0])
}

// readList adds the records of one value, which starts in a line.
func (d *document) readList(list []*fields, line string) *Problem {
	if len(list) > 0 && d.copied > maxCopied {
		return problem(TooManyRows, line)
	}
	for i, v := range list {
		before := len(d.records)
		if wrong := d.readFields(v); wrong != nil {
			return wrong
		}
		// A list of other things, such as answers of DNS, repeats the record around it.
		if i > 0 && before > 0 && len(d.records) == before+1 && !strings.HasPrefix(line, "[") && d.records[before].repeats(d.records[before-1]) {
			d.records = d.records[:before]
		}
	}
	return nil
}

func (r *record) repeats(o *record) bool {
	return r.hasAddress() && slices.Equal(r.sources, o.sources) && slices.Equal(r.targets, o.targets) && r.line == o.line &&
		r.sourcePort == o.sourcePort && r.targetPort == o.targetPort && r.protocol == o.protocol &&
		r.first.date == o.first.date && r.first.clock == o.first.clock && r.count == o.count
}

var nestedObject = lazy.Regexp(`"(\w+)"\s*:\s*\{`)

// opensObjectOfEnd reports whether a line of damaged JSON has an object such as "source". Read line
// by line, its "ip" and "port" would lose their role.
func (d *document) opensObjectOfEnd(line string) bool {
	return strings.Contains(line, "{") && slices.ContainsFunc(nestedObject().FindAllStringSubmatch(line, -1), func(m []string) bool {
		return d.fieldNamed(m[1]).isAddress()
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
func (d *document) flatten(dec *jsontext.Decoder, path string, depth int) (shared []member, records [][]member) {
	if depth > maxDepth {
		_ = dec.SkipValue()
		return nil, nil
	}
	token, _ := dec.ReadToken()
	switch token.Kind() {
	case '"', '0':
		return []member{d.jsonMember(path, token.String())}, nil
	case '[':
		return d.flattenList(dec, path, depth)
	case '{':
		for dec.PeekKind() == '"' {
			key, _ := dec.ReadToken()
			name := key.String()
			if path != "" && !hasWord("_source fields hits.hits._source hits.hits.fields", path) {
				name = path + "." + name
			}
			own, inner := d.flatten(dec, name[:min(len(name), maxName)], depth+1)
			shared, records = append(shared, own...), append(records, inner...)
		}
		_, _ = dec.ReadToken() // the closing bracket
	}
	return shared, records
}

// flattenList is flatten for the rest of a list. Plain values become one, with a line for each.
func (d *document) flattenList(dec *jsontext.Decoder, path string, depth int) (shared []member, records [][]member) {
	var values []string
	for kind := dec.PeekKind(); kind != ']' && kind != 0; kind = dec.PeekKind() {
		if kind == '"' || kind == '0' {
			token, _ := dec.ReadToken()
			values = append(values, token.String())
		} else if own, inner := d.flatten(dec, path, depth+1); len(inner) > 0 {
			records = append(records, d.inherit(own, inner)...)
		} else if slices.ContainsFunc(own, member.hasAddress) {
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
	if values != nil {
		shared = append(shared, d.jsonMember(path, strings.Join(values, "\n")))
	}
	return shared, records
}

// inherit adds the shared fields to each record.
func (d *document) inherit(shared []member, records [][]member) [][]member {
	for _, m := range shared {
		d.copied += len(records) * (1 + len(m.value)/16)
	}
	for i := 0; i < len(records) && d.copied <= maxCopied; i++ {
		records[i] = append(records[i], shared...)
	}
	return records
}

// jsonMember returns a field with the meaning of the last names in its path.
func (d *document) jsonMember(path, value string) member {
	const mostNames = 3 // as in source.nat.ip
	m := newMember(path, value, otherField)
	for n, end := 0, len(path); n < mostNames && end > 0; n++ {
		end = strings.LastIndexByte(path[:end], '.')
		// Within another object, "ip" and "status" may be those of anything.
		if f := d.fieldNamed(path[end+1:]); f != otherField && (end < 0 || f != addressField && f != portField && f != statusField) {
			m.field, m.object = f, path[:end+1]
		}
	}
	return m
}
