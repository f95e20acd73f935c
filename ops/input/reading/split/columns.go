package split

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// Head is the header of a table, or the heading of a list, with what each name suggests.
type Head struct {
	Names   []string
	Kinds   []field.Kind
	Aligned bool // only spaces separate the cells
}

// pastedTable is a table with the meaning of each column.
type pastedTable struct {
	*Table
	fields  []field.Kind
	aligned bool // only spaces separate the cells
}

// tryName returns what a word would suggest as the name of a column. It stays out of Names, because
// every line without an address is tried, and its words may be a domain or a hash.
func (s *Splitter) tryName(word string) field.Kind {
	const most = 4096
	if s.tried == nil || len(s.tried) >= most {
		s.tried = field.Names{}
	}
	return s.tried.Kind(word)
}

// scoreHeaders counts the known columns of a table that has one for addresses.
func (s *Splitter) scoreHeaders(headers []string) (known int) {
	address := false
	for _, header := range headers {
		// The flags do not count: "Flags: SA" is no header, although SA names a source too.
		if f := s.tryName(header); f != field.Other && f != field.Direction && f != field.Flags && f != field.TCPFlags &&
			f != field.History && f != field.State {
			known, address = known+1, address || f.IsAddress()
		}
	}
	if !address {
		return 0
	}
	return known
}

var wideSpace = lazy.Regexp(`\s{2,}|\t`)

// readHeader returns the header in a line without addresses, or nil. A table's rows follow it.
func (s *Splitter) readHeader(line string, next []string) *Head {
	t, known := &pastedTable{Table: FindHeader(line, s.scoreHeaders)}, 0
	if t.Table != nil {
		known = s.scoreHeaders(t.Headers)
	}
	// Sentences have "from" and "to" too, but hardly two in five words of this kind, or wide gaps.
	var words []string
	if !strings.ContainsAny(line, ",;|\t") && (line[0] == '#' || slices.ContainsFunc(next[:min(len(next), 4)], values.MayBeAddress)) {
		words = s.joinHeaderWords(fieldsDirective().ReplaceAllString(line, ""))
	}
	inColumns := len(words) > 0 && 2*len(wideSpace().FindAllStringIndex(line, len(words))) > len(words)
	if n := s.scoreHeaders(words); n > max(known, 1) &&
		!strings.HasSuffix(strings.TrimSpace(line), ":") &&
		(5*n >= 2*len(words) || n > 4 || n > 2 && inColumns || fieldsDirective().MatchString(line)) {
		t, known = &pastedTable{Table: &Table{Headers: words}, aligned: true}, n
	}
	if known == 0 {
		if t.Table = unknownHeader(line, next); t.Table != nil {
			known = 1
		}
	}
	if known == 0 || s.table != nil && !s.table.aligned && known == 1 && len(t.Headers) > 1 &&
		len(t.Headers) == len(s.table.Headers) {
		return nil
	}
	for _, header := range t.Headers {
		t.fields = append(t.fields, s.Names.Kind(header))
	}
	t.assignPorts()
	column := func(key string) int {
		return slices.IndexFunc(t.Headers, func(h string) bool { return KeyOf(h) == key })
	}
	if i := column("fl"); i >= 0 && column("ts") >= 0 { // nfdump's sums of flows
		t.fields[i] = field.Count
	}
	if s.table = t; len(t.Headers) == 1 {
		s.table = nil
	}
	return &Head{t.Headers, t.fields, t.aligned}
}

// unknownHeader returns the table whose header has only unknown names, or nil. The row below it
// must have as many cells, and an address in one.
func unknownHeader(line string, next []string) *Table {
	i := slices.IndexFunc(next[:min(len(next), 2)], func(row string) bool { return !IsRule(row) })
	if i < 0 || !strings.ContainsAny(line, "\t,;|") || strings.ContainsAny(line, ":=") || IsProse(line) ||
		strings.HasSuffix(strings.TrimSpace(line), ",") && strings.Contains(line, ", ") {
		return nil
	}
	t := FindHeader(line, func(headers []string) int {
		if slices.ContainsFunc(headers, func(h string) bool { return h != "" && values.IsDigit(h[0]) }) ||
			strings.Contains(line, ", ") && len(headers) < 3 { // a greeting above a list
			return 0
		}
		return len(slices.DeleteFunc(slices.Clone(headers), func(h string) bool { return h == "" })) - 1
	})
	if t != nil {
		if cells := t.split(next[i]); len(cells) == len(t.Headers) && slices.ContainsFunc(cells, isWholeAddress) &&
			slices.ContainsFunc(cells, func(cell string) bool { return !isWholeAddress(cell) || !strings.Contains(line, ", ") }) {
			return t
		}
	}
	return nil
}

// joinHeaderWords splits a header at its spaces, but keeps names such as "Source IP" together.
func (s *Splitter) joinHeaderWords(line string) (headers []string) {
	const mostWords = 4
	for _, part := range wideSpace().Split(strings.TrimSpace(line), -1) {
		for words := strings.Fields(part); len(words) > 0; {
			n := min(mostWords, len(words))
			for n > 1 && !s.isOneName(words[:n]) {
				n--
			}
			if name := strings.Join(words[:n], " "); values.LengthOfArrow(name) == 0 {
				headers = append(headers, name)
			}
			words = words[n:]
		}
	}
	return headers
}

func (s *Splitter) isOneName(words []string) bool {
	f := s.tryName(strings.Join(words, " "))
	last := words[len(words)-1]
	if len(words) == 2 && values.HasWord("In Out", words[0]) && values.HasWord("Byte Pkt", last) { // nfdump's counters
		return true
	}
	if f == field.Direction && !values.HasWord("attack traffic flow packet direction", strings.ToLower(words[0])) {
		return false
	}
	// "Source IP Port" is two columns, and so are "src_ip src_port" and "IP Source".
	return f != field.Other && !(f.IsAddress() && strings.EqualFold(last, "port")) &&
		!strings.ContainsAny(strings.Join(words, ""), "_.") && strings.ContainsFunc(last, values.IsLetter)
}

// assignPorts gives a column named only "Port" to the address before it, where that is certain.
func (t *pastedTable) assignPorts() {
	after := func(f field.Kind) int {
		if i := slices.Index(t.fields, f) + 1; i > 0 && i < len(t.fields) && t.fields[i] == field.Port {
			return i
		}
		return 0
	}
	// Two such columns after both addresses come in the order of the addresses.
	for _, order := range [][]field.Kind{{field.Source, field.Target, field.SourcePort, field.TargetPort},
		{field.Target, field.Source, field.TargetPort, field.SourcePort}} {
		if i := slices.Index(t.fields, order[0]); i >= 0 &&
			slices.Equal(t.fields[i:min(i+4, len(t.fields))], []field.Kind{order[0], order[1], field.Port, field.Port}) {
			copy(t.fields[i:], order)
		}
	}
	if i := after(field.Target); i > 0 && !slices.Contains(t.fields, field.TargetPort) {
		t.fields[i] = field.TargetPort
	}
	if i := after(field.Source); i > 0 && !slices.Contains(t.fields, field.SourcePort) &&
		slices.Contains(t.fields, field.TargetPort) {
		t.fields[i] = field.SourcePort
	}
}

// maxCellLines limits the lines of one quoted cell.
const maxCellLines = 50

// row returns a row of the table, and how many lines it has. It returns 0 for a
// line that is something else, such as the greeting below the table.
func (t *pastedTable) row(lines []string, hasAddress bool) (p Part, n int) {
	line := lines[0]
	if t.aligned {
		return t.alignedRow(line, hasAddress)
	}
	if n = 1; t.HasUnpairedQuote(line) {
		for i := 1; i < min(len(lines), maxCellLines); i++ {
			if t.HasUnpairedQuote(lines[i]) {
				line, n = strings.Join(lines[:i+1], "\n"), i+1
			}
			if n > 1 || t.IsWholeRow(lines[i]) {
				break
			}
		}
	}
	cells, err := t.Cells(line)
	switch {
	case err != nil && hasAddress:
		return Part{Problem: values.NewProblem(values.Misaligned, line)}, n
	case err != nil, len(cells) == 1:
		return p, 0
	case len(cells) < len(t.fields) && !t.hasAddressCell(cells):
		return p, 0
	}
	p = t.rowOf(cells, line)
	p.MayBeProse = n == 1 && !hasAddress
	return p, n
}

func (t *pastedTable) hasAddressCell(cells []string) bool {
	for i, cell := range cells {
		if cell = values.Cell(cell); t.fields[i].IsAddress() && cell != "" && isWholeAddress(cell) {
			return true
		}
	}
	return false
}

var weekday = lazy.Regexp(`(?i)\b(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? +\x00`)

// alignedRow returns a row whose cells only spaces separate. An empty cell would shift the cells
// after it, so a row counts only with as many cells as the header has.
func (t *pastedTable) alignedRow(line string, hasAddress bool) (p Part, n int) {
	if !hasAddress {
		return p, 0
	}
	if slices.Contains(t.Headers, "Flows(%)") {
		line = share().ReplaceAllString(line, "")
	}
	_, rest := values.FindAddresses(line)
	stamps, rest, _ := values.FindStamps(rest)
	rest = weekday().ReplaceAllStringFunc(rest, func(day string) string { return strings.Repeat("\x00", len(day)) })
	// The words of a time stay together, because rest has fillers in place of their spaces.
	var words []string
	for _, at := range nonSpace().FindAllStringIndex(rest, -1) {
		word, n := line[at[0]:at[1]], len(words)
		if n > 0 && values.HasWord("M G T", word) && values.ScaledNumber().MatchString(words[n-1]) {
			words[n-1] += " " + word
		} else if !values.ForwardArrow().MatchString(word) {
			words = append(words, word)
		}
	}
	candidates := [][]string{wideSpace().Split(strings.TrimSpace(line), -1), words}
	if i := slices.Index(t.fields, field.First); i >= 0 && i < len(words) && i+1 < len(t.fields) && t.fields[i+1] == field.First &&
		len(stamps) > 0 {
		candidates = slices.Insert(candidates, 1, slices.Insert(slices.Clone(words), i, "")) // date and time are one word
	}
	for _, cells := range candidates {
		if last := len(t.fields) - 1; len(cells) > last && (t.fields[last] == field.Other || t.fields[last] == field.Direction) &&
			!wideSpace().MatchString(line) {
			cells = append(slices.Clone(cells[:last]), strings.Join(cells[last:], " "))
		}
		if len(cells) == len(t.fields) && t.fits(cells) {
			return t.rowOf(cells, line), 1
		}
	}
	return Part{Misfit: line}, 0
}

// share matches the percentage after a number in nfdump's statistics.
var share = lazy.Regexp(`\( *\d+\.\d\)`)

var nonSpace = lazy.Regexp(`\S+`)

// fits reports whether each cell holds what its column names.
func (t *pastedTable) fits(cells []string) bool {
	for i, cell := range cells {
		f, value := t.fields[i], values.Cell(cell)
		if value == "" || f == field.Other || f >= field.Status {
			continue
		}
		if used, _ := field.Fits(f, value); !used || f.IsAddress() && !isWholeAddress(value) {
			return false
		}
	}
	return true
}

// rowOf makes a record of a row. An arrow in a cell that does not point forward is asked about.
func (t *pastedTable) rowOf(cells []string, line string) Part {
	v := &Record{Text: line, Table: true, Fields: make([]Field, 0, len(cells))}
	for i, cell := range cells {
		m := NewField(cmp.Or(t.Headers[i], strconv.Itoa(i+1)), cell, t.fields[i])
		if arrow := strings.TrimSpace(cell); arrow != "" && values.LengthOfArrow(arrow) == len(arrow) {
			m.Value, m.Kind = arrow, field.Direction
		}
		v.Add(m)
	}
	return Part{Shape: Row, Text: line, Records: []*Record{v}}
}
