package split

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// This file splits single lines into fields by their syntax.

// Field is one field of a record.
type Field struct {
	Name, Value string
	Key         string           // the name as mappings compare it
	Kind        field.Kind       // what the name alone suggests
	Object      string           // the part of a path in JSON that field does not account for
	Found       []values.Mention // the addresses in the value
	Whole       bool             // the value is nothing but those
	isExtra     bool             // see Record.Extras
}

// Record is a record that has been split.
type Record struct {
	Fields []Field
	Text   string
	Around string // the text outside the fields, such as a header of syslog
	Table  bool   // a person may have named the fields
	Words  bool   // the fields are the words of a line
	IsLog  bool   // a person's answer about it is for a whole log
	// OwnText is set for the fields of a known format of lines, and for [Columns]. It is what no
	// client has written.
	OwnText string
	// HasSiblings is set for one of several objects within another, which may be the ends of one
	// connection.
	HasSiblings bool
	// Extras has values that can have no role, and yet change those of others: true and false in
	// JSON, or the other lines of a form.
	Extras []Field
	seen   map[string]int
}

// KeyOf removes the differences between s-ip, s_ip and sIp.
func KeyOf(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '_' {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// NewField returns a field with a name that is safe in a mapping and in a shell.
func NewField(name, value string, f field.Kind) Field {
	name = strings.Map(func(r rune) rune {
		if values.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(".-@+", r) {
			return r
		}
		return '_'
	}, name[:min(len(name), maxName)])
	m := Field{Name: name, Key: KeyOf(name), Value: values.Cell(value), Kind: f}
	if found, rest := values.FindAddresses(m.Value); len(found) > 0 {
		m.Found, m.Whole = found, values.IsBesideAddresses(rest)
	}
	return m
}

// Add appends fields. A name that comes again gets a number, as in src+2.
func (v *Record) Add(list ...Field) {
	if v.seen == nil {
		v.seen = make(map[string]int, len(list))
	}
	for _, m := range list {
		if v.seen[m.Key]++; v.seen[m.Key] > 1 {
			suffix := "+" + strconv.Itoa(v.seen[m.Key])
			m.Name, m.Key = m.Name+suffix, m.Key+suffix
		}
		v.Fields = append(v.Fields, m)
	}
}

// Count returns how many fields were added under a key.
func (v *Record) Count(key string) int { return v.seen[key] }

// Index returns the index of the field with a key, or -1.
func (v *Record) Index(key string) int {
	for i := range v.Fields {
		if v.Fields[i].Key == key {
			return i
		}
	}
	return -1
}

// Get returns the first of the named values that is not empty.
func (v *Record) Get(names ...string) string {
	for _, name := range names {
		if i := v.Index(KeyOf(name)); i >= 0 && v.Fields[i].Value != "" {
			return v.Fields[i].Value
		}
	}
	return ""
}

func (m Field) HasAddress() bool { return len(m.Found) > 0 }

// eventHeader matches the header of CEF, which relays may have cut, or of LEEF with its separator.
var eventHeader = lazy.Regexp(`(?:\bCEF: ?|^)[01]\|(?:(?:[^|\\]|\\.)*\|){6}|\bLEEF:[12](?:\.0)?\|(?:[^|]*\|){4}(?:([^|=]{0,4})\|)?`)

// Pairs splits CEF, LEEF, and lines of name=value or name:"value". It returns nil if no such
// value is an address.
func Pairs(line string, names field.Names) *Record {
	if !strings.Contains(line, "=") && !strings.Contains(line, `:"`) {
		return nil
	}
	v, spaces := &Record{Text: line}, false
	var around strings.Builder
	if strings.Count(line, "|") > 4 {
		if m := eventHeader().FindStringSubmatchIndex(line); m != nil && IsHeader(line[:m[0]]) {
			name, rest := "CEF", line[m[1]:]
			if line[m[0]] == 'L' {
				name = "LEEF"
			}
			if m[3]-m[2] == 1 {
				rest = strings.ReplaceAll(rest, line[m[2]:m[3]], "\t")
			}
			v.Add(NewField(name, "", field.Other))
			around.WriteString(line[:m[0]])
			line, spaces = rest, true
		}
	}
	from, sign := nextName(line, 0, spaces)
	for around.WriteString(line[:from]); from < len(line); {
		name, start, end := line[from:sign], sign+1, endOfValue(line, sign+1)
		from, sign = nextName(line, end, spaces)
		if long := line[start:from]; spaces || strings.Contains(line[end:from], ":") && values.IsTime(strings.Trim(long, " \t,;|")) {
			end = from
		}
		v.Add(NewField(name, strings.TrimRight(line[start:end], " \t,;|}"), names.Kind(name)))
		around.WriteString(line[end:from])
	}
	if v.Around = around.String(); !spaces && !slices.ContainsFunc(v.Fields, func(m Field) bool { return m.Whole }) {
		return nil
	}
	return v
}

func isNameByte(c byte) bool {
	return values.IsAlphanumeric(c) || c == '_' || c == '.' || c == '-' || c == '@'
}

// nextName returns the start and the end of the first name of a value from i on, or the end of the
// line. The parameters of a URL, which the attacker chose, and names within quotes are none.
func nextName(line string, i int, afterSpace bool) (from, sign int) {
	separators := " \t,;|[({>:]"
	if afterSpace {
		separators = " \t|"
	}
	for from = i; i < len(line); i++ {
		if isNameByte(line[i]) {
			continue
		}
		if rest := line[i:]; from < i && !values.IsDigit(line[from]) && (from == 0 || strings.IndexByte(separators, line[from-1]) >= 0) &&
			(rest[0] == '=' && !strings.HasPrefix(rest, "=>") || !afterSpace && strings.HasPrefix(rest, `:"`)) {
			return from, i
		} else if rest[0] == '"' && !afterSpace {
			i = endOfValue(line, i) - 1
		}
		from = i + 1
	}
	return len(line), len(line)
}

// endOfValue returns where the word or the quotation ends that starts at i.
func endOfValue(line string, start int) int {
	quoted := start < len(line) && (line[start] == '"' || line[start] == '\'')
	for i := start; i < len(line); i++ {
		switch c := line[i]; {
		case quoted && c == '\\':
			i++
		case quoted && c == line[start] && i > start:
			return i + 1
		case quoted:
		case c == ' ', c == '\t', c == ';', c == '|', c == ',' && (i+1 == len(line) || !values.IsDigit(line[i+1])),
			(c == ']' || c == ')') && !strings.ContainsAny(line[start:min(i, start+maxName)], "[("):
			return i
		}
	}
	return len(line)
}

// Cells returns the cells of a row without a header, or nil if no address fills a cell.
func Cells(line string) []string {
	for _, separator := range []byte("\t,|;") {
		if strings.Count(line, string(separator)) > 3 {
			cells := (&Table{separator: separator, quoted: true}).split(line)
			if slices.ContainsFunc(cells, isWholeAddress) {
				return cells
			}
		}
	}
	return nil
}

func isWholeAddress(cell string) bool { return NewField("", cell, field.Other).Whole }

// Positions numbers the cells of a line, or else its words. An address with its port is one
// word, and so is a time.
func Positions(line string) *Record {
	v, cells := &Record{Text: line}, Cells(line)
	if cells != nil {
		v.Around = cells[0]
	} else {
		v.Words = true
		found, rest := values.FindAddresses(line)
		values.SettleSlashes(found) // Only the whole line tells a port from the length of a network.
		withPort := map[int]string{}
		for _, m := range found {
			if m.Slash != "" && m.Port != 0 {
				withPort[m.From] = netip.AddrPortFrom(m.Addr, m.Port).String()
			}
		}
		_, rest, _ = values.FindStamps(rest)
		for from, to := range values.TokensOf(rest) {
			if word := line[from:to]; !strings.Contains(`()"`, word) {
				cells = append(cells, cmp.Or(withPort[from], word))
			}
		}
	}
	for i, cell := range cells {
		v.Add(NewField(strconv.Itoa(i+1), cell, field.Other))
		if values.IsProtocol(v.Fields[i].Value) {
			v.Fields[i].Kind = field.Protocol
		}
	}
	return v
}

// beforeHost matches what a header of syslog has before the host, once the time is taken out.
var beforeHost = lazy.Regexp(`^(?:<\d+>\d? ?)?\x00+:? +$`)

// AddressesAround returns the addresses in the text around a record, but for the host that wrote
// it.
func AddressesAround(text string) []values.Mention {
	found, _ := values.FindAddresses(text)
	if len(found) > 0 && found[0].Port == 0 {
		if _, before, _ := values.FindStamps(text[:found[0].From]); beforeHost().MatchString(before) {
			return found[1:]
		}
	}
	return found
}

// IsHeader reports whether the text before a record can be a header, and not another record that
// quotes it.
func IsHeader(text string) bool {
	return strings.Count(text, `"`)%2 == 0 && len(AddressesAround(text)) == 0
}

// First returns the index of the first field with a role and a value, or -1.
func (v *Record) First(f field.Kind) int {
	return slices.IndexFunc(v.Fields, func(m Field) bool { return m.Kind == f && m.Value != "" && (m.Whole || !f.IsAddress()) })
}
