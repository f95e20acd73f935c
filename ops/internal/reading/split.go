package reading

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
)

// This file splits records into fields by their syntax. It gives them no meaning.

// member is one field of a record.
type member struct {
	name, value string
	key         string    // the name as mappings compare it
	field       field     // what the name alone suggests
	object      string    // the part of a path in JSON that field does not account for
	found       []mention // the addresses in the value
	whole       bool      // the value is nothing but those
}

// fields is a record that has been split.
type fields struct {
	list   []member
	text   string
	around string // the text outside the fields, such as a header of syslog
	table  bool   // a person may have named the fields
	words  bool   // the fields are the words of a line
	line   int    // where a form begins; 0 for other records
	// hasSiblings is set for one of several objects within another, which may be the ends of one connection.
	hasSiblings bool
	seen        map[string]int
}

// keyOf removes the differences between s-ip, s_ip and sIp.
func keyOf(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '_' {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// newMember returns a field with a name that is safe in a mapping and in a shell.
func newMember(name, value string, f field) member {
	name = strings.Map(func(r rune) rune {
		if isLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(".-@+", r) {
			return r
		}
		return '_'
	}, name[:min(len(name), maxName)])
	m := member{name: name, key: keyOf(name), value: Cell(value), field: f}
	if found, rest := findAddresses(m.value); len(found) > 0 {
		m.found, m.whole = found, isBesideAddresses(rest)
	}
	return m
}

// add appends fields. A name that comes again gets a number, as in src+2.
func (v *fields) add(list ...member) {
	if v.seen == nil {
		v.seen = make(map[string]int, len(list))
	}
	for _, m := range list {
		if v.seen[m.key]++; v.seen[m.key] > 1 {
			suffix := "+" + strconv.Itoa(v.seen[m.key])
			m.name, m.key = m.name+suffix, m.key+suffix
		}
		v.list = append(v.list, m)
	}
}

func (v *fields) index(key string) int {
	for i := range v.list {
		if v.list[i].key == key {
			return i
		}
	}
	return -1
}

// get returns the first of the named values that is not empty.
func (v *fields) get(names ...string) string {
	for _, name := range names {
		if i := v.index(keyOf(name)); i >= 0 && v.list[i].value != "" {
			return v.list[i].value
		}
	}
	return ""
}

func (m member) hasAddress() bool { return len(m.found) > 0 }

// eventHeader matches the header of CEF, which relays may have cut, or of LEEF with its separator.
var eventHeader = lazy.Regexp(`(?:\bCEF: ?|^)[01]\|(?:(?:[^|\\]|\\.)*\|){6}|\bLEEF:[12](?:\.0)?\|(?:[^|]*\|){4}(?:([^|=]{0,4})\|)?`)

// splitPairs splits CEF, LEEF, and lines of name=value or name:"value". It returns nil if no such
// value is an address.
func (d *document) splitPairs(line string) *fields {
	if !strings.Contains(line, "=") && !strings.Contains(line, `:"`) {
		return nil
	}
	v, spaces := &fields{text: line}, false
	var around strings.Builder
	if strings.Count(line, "|") > 4 {
		if m := eventHeader().FindStringSubmatchIndex(line); m != nil && isHeader(line[:m[0]]) {
			name, rest := "CEF", line[m[1]:]
			if line[m[0]] == 'L' {
				name = "LEEF"
			}
			if m[3]-m[2] == 1 {
				rest = strings.ReplaceAll(rest, line[m[2]:m[3]], "\t")
			}
			v.add(newMember(name, "", otherField))
			around.WriteString(line[:m[0]])
			line, spaces = rest, true
		}
	}
	from, sign := nextName(line, 0, spaces)
	for around.WriteString(line[:from]); from < len(line); {
		name, start, end := line[from:sign], sign+1, endOfValue(line, sign+1)
		from, sign = nextName(line, end, spaces)
		if long := line[start:from]; spaces || strings.Contains(line[end:from], ":") && isTime(strings.Trim(long, " \t,;|")) {
			end = from
		}
		v.add(newMember(name, strings.TrimRight(line[start:end], " \t,;|}"), d.fieldNamed(name)))
		around.WriteString(line[end:from])
	}
	if v.around = around.String(); !spaces && !slices.ContainsFunc(v.list, func(m member) bool { return m.whole }) {
		return nil
	}
	return v
}

func isNameByte(c byte) bool {
	return isAlphanumeric(c) || c == '_' || c == '.' || c == '-' || c == '@'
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
		if rest := line[i:]; from < i && !isDigit(line[from]) && (from == 0 || strings.IndexByte(separators, line[from-1]) >= 0) &&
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
		case c == ' ', c == '\t', c == ';', c == '|', c == ',' && (i+1 == len(line) || !isDigit(line[i+1])),
			(c == ']' || c == ')') && !strings.ContainsAny(line[start:min(i, start+maxName)], "[("):
			return i
		}
	}
	return len(line)
}

// splitCells returns the cells of a row without a header, or nil if no address fills a cell.
func splitCells(line string) []string {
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

func isWholeAddress(cell string) bool { return newMember("", cell, otherField).whole }

// splitPositions numbers the cells of a line, or else its words. An address with its port is one
// word, and so is a time.
func splitPositions(line string) *fields {
	v, cells := &fields{text: line}, splitCells(line)
	if cells != nil {
		v.around = cells[0]
	} else {
		v.words = true
		found, rest := findAddresses(line)
		settleSlashes(found) // Only the whole line tells a port from the length of a network.
		withPort := map[int]string{}
		for _, m := range found {
			if m.slash != "" && m.port != 0 {
				withPort[m.from] = netip.AddrPortFrom(m.addr, m.port).String()
			}
		}
		_, rest, _ = findStamps(rest)
		for from, to := range tokensOf(rest) {
			if word := line[from:to]; !strings.Contains(`()"`, word) {
				cells = append(cells, cmp.Or(withPort[from], word))
			}
		}
	}
	for i, cell := range cells {
		v.add(newMember(strconv.Itoa(i+1), cell, otherField))
		if isProtocol(v.list[i].value) {
			v.list[i].field = protocolField
		}
	}
	return v
}

// withParts returns the fields, and the parts of each text in them that holds an address.
func (d *document) withParts(v *fields) *fields {
	all := &fields{text: v.text, around: v.around, table: v.table, words: v.words}
	if rival := v.rivalTime(); rival != "" {
		all.add(newMember(headerTime, rival, firstField))
	}
	all.add(v.list...)
	for _, m := range append(slices.Clip(v.list), newMember("text", v.around, otherField)) {
		if m.hasAddress() && (!m.whole || len(m.found) > 1 || m.key == "text") {
			for _, part := range cmp.Or(d.splitPairs(m.value), splitPositions(m.value)).list {
				all.add(newMember(m.name+"."+part.name, part.value, part.field))
			}
		}
	}
	return all
}

// beforeHost matches what a header of syslog has before the host, once the time is taken out.
var beforeHost = lazy.Regexp(`^(?:<\d+>\d? ?)?\x00+:? +$`)

// addressesAround returns the addresses in the text around a record, but for the host that wrote
// it.
func addressesAround(text string) []mention {
	found, _ := findAddresses(text)
	if len(found) > 0 && found[0].port == 0 {
		if _, before, _ := findStamps(text[:found[0].from]); beforeHost().MatchString(before) {
			return found[1:]
		}
	}
	return found
}

// isHeader reports whether the text before a record can be a header, and not another record that
// quotes it.
func isHeader(text string) bool {
	return strings.Count(text, `"`)%2 == 0 && len(addressesAround(text)) == 0
}

// splitFormat returns the fields of a line in one of lineFormats, each with its role, or nil.
func splitFormat(line string) (*fields, *lineFormat) {
	for i := range lineFormats {
		f := &lineFormats[i]
		if !strings.Contains(line, f.sign) {
			continue
		}
		m := f.pattern().FindStringSubmatchIndex(line)
		if m == nil || !isHeader(line[:m[0]]+" ") {
			continue
		}
		v := &fields{text: line, around: line[:m[0]]}
		for n, name := range f.pattern().SubexpNames() {
			if name != "" && m[2*n] >= 0 {
				v.list = append(v.list, member{key: name, value: Cell(line[m[2*n]:m[2*n+1]]),
					field: roleNames[strings.ReplaceAll(name, "_", "-")]})
			}
		}
		return v, f
	}
	return nil, nil
}
