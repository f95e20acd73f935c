package reading

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// pastedTable is a table with the meaning of each column.
type pastedTable struct {
	*Table
	fields  []field
	aligned bool // only spaces separate the cells
}

// scoreHeaders counts the known columns of a table that has one for addresses.
func (d *document) scoreHeaders(headers []string) (known int) {
	address := false
	for _, header := range headers {
		// The flags do not count: "Flags: SA" is no header, although SA names a source too.
		if f := d.fieldNamed(header); f != otherField && f != directionField && f != flagsField && f != tcpFlagsField &&
			f != historyField && f != stateField {
			known, address = known+1, address || f.isAddress()
		}
	}
	if !address {
		return 0
	}
	return known
}

var wideSpace = lazy.Regexp(`\s{2,}|\t`)

// readHeader reports whether a line without addresses is the header of a table or a list.
func (d *document) readHeader(line string, next []string) bool {
	t, known := &pastedTable{Table: FindHeader(line, d.scoreHeaders)}, 0
	if t.Table != nil {
		known = d.scoreHeaders(t.Headers)
	}
	// Sentences have "from" and "to" too, but hardly two in five words of this kind, or wide gaps.
	var words []string
	if !strings.ContainsAny(line, ",;|\t") && (line[0] == '#' || slices.ContainsFunc(next[:min(len(next), 4)], mayBeAddress)) {
		words = d.joinHeaderWords(fieldsDirective().ReplaceAllString(line, ""))
	}
	inColumns := len(words) > 0 && 2*len(wideSpace().FindAllStringIndex(line, len(words))) > len(words)
	if n := d.scoreHeaders(words); n > max(known, 1) &&
		!strings.HasSuffix(strings.TrimSpace(line), ":") &&
		(5*n >= 2*len(words) || n > 4 || n > 2 && inColumns || fieldsDirective().MatchString(line)) {
		t, known = &pastedTable{Table: &Table{Headers: words}, aligned: true}, n
	}
	if known == 0 {
		if t.Table = unknownHeader(line, next); t.Table != nil {
			known = 1
		}
	}
	if known == 0 || d.table != nil && !d.table.aligned && known == 1 && len(t.Headers) > 1 &&
		len(t.Headers) == len(d.table.Headers) {
		return false
	}
	d.endBlock()
	if len(t.Headers) == 1 {
		d.table, d.heading = nil, d.fieldNamed(t.Headers[0])
		return true
	}
	for _, header := range t.Headers {
		t.fields = append(t.fields, d.fieldNamed(header))
	}
	for i, f := range t.fields {
		if z, _ := zoneOfName(t.Headers[i]); z.text != "" && (f == firstField || f == lastField || t.aligned) {
			d.zones = append(d.zones, lineZone{d.line, z})
		}
	}
	t.assignPorts()
	d.table, d.heading = t, otherField
	return true
}

// unknownHeader returns the table whose header has only unknown names, or nil. The row below it
// must have as many cells, and an address in one.
func unknownHeader(line string, next []string) *Table {
	i := slices.IndexFunc(next[:min(len(next), 2)], func(row string) bool { return !IsRule(row) })
	if i < 0 || !strings.ContainsAny(line, "\t,;|") || strings.ContainsAny(line, ":=") || isProse(line) ||
		strings.HasSuffix(strings.TrimSpace(line), ",") && strings.Contains(line, ", ") {
		return nil
	}
	t := FindHeader(line, func(headers []string) int {
		if slices.ContainsFunc(headers, func(h string) bool { return h != "" && isDigit(h[0]) }) ||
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
func (d *document) joinHeaderWords(line string) (headers []string) {
	const mostWords = 4
	for _, part := range wideSpace().Split(strings.TrimSpace(line), -1) {
		for words := strings.Fields(part); len(words) > 0; {
			n := min(mostWords, len(words))
			for n > 1 && !d.isOneName(words[:n]) {
				n--
			}
			if name := strings.Join(words[:n], " "); lengthOfArrow(name) == 0 {
				headers = append(headers, name)
			}
			words = words[n:]
		}
	}
	return headers
}

func (d *document) isOneName(words []string) bool {
	f := d.fieldNamed(strings.Join(words, " "))
	last := words[len(words)-1]
	if len(words) == 2 && hasWord("In Out", words[0]) && hasWord("Byte Pkt", last) { // nfdump's counters
		return true
	}
	if f == directionField && !hasWord("attack traffic flow packet direction", strings.ToLower(words[0])) {
		return false
	}
	// "Source IP Port" is two columns, and so are "src_ip src_port" and "IP Source".
	return f != otherField && !(f.isAddress() && strings.EqualFold(last, "port")) &&
		!strings.ContainsAny(strings.Join(words, ""), "_.") && strings.ContainsFunc(last, isLetter)
}

// assignPorts gives a column named only "Port" to the address before it, where that is certain.
func (t *pastedTable) assignPorts() {
	after := func(f field) int {
		if i := slices.Index(t.fields, f) + 1; i > 0 && i < len(t.fields) && t.fields[i] == portField {
			return i
		}
		return 0
	}
	// Two such columns after both addresses come in the order of the addresses.
	for _, order := range [][]field{{sourceField, targetField, sourcePortField, targetPortField},
		{targetField, sourceField, targetPortField, sourcePortField}} {
		if i := slices.Index(t.fields, order[0]); i >= 0 &&
			slices.Equal(t.fields[i:min(i+4, len(t.fields))], []field{order[0], order[1], portField, portField}) {
			copy(t.fields[i:], order)
		}
	}
	if i := after(targetField); i > 0 && !slices.Contains(t.fields, targetPortField) {
		t.fields[i] = targetPortField
	}
	if i := after(sourceField); i > 0 && !slices.Contains(t.fields, sourcePortField) &&
		slices.Contains(t.fields, targetPortField) {
		t.fields[i] = sourcePortField
	}
}

// maxCellLines limits the lines of one quoted cell.
const maxCellLines = 50

// readRow reads a row of the current table, and returns how many lines it has. It returns 0 for a
// line that is something else, such as the greeting below the table.
func (d *document) readRow(lines []string, hasAddress bool) (n int, wrong *Problem) {
	t, line := d.table, lines[0]
	if t.aligned {
		return d.readAlignedRow(line, hasAddress)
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
		return n, problem(Misaligned, line)
	case err != nil, len(cells) == 1:
		return 0, nil
	case len(cells) < len(t.fields) && !t.hasAddressCell(cells):
		return 0, nil
	}
	if wrong = d.readCells(cells, line); wrong != nil && n == 1 && !hasAddress && !strings.ContainsAny(wrong.Text, "0123456789") {
		return 0, nil // a greeting, or a row of totals
	}
	return n, wrong
}

func (t *pastedTable) hasAddressCell(cells []string) bool {
	for i, cell := range cells {
		if cell = Cell(cell); t.fields[i].isAddress() && cell != "" && isWholeAddress(cell) {
			return true
		}
	}
	return false
}

var weekday = lazy.Regexp(`(?i)\b(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? +\x00`)

// readAlignedRow reads a row whose cells only spaces separate. An empty cell would shift the cells
// after it, so a row counts only with as many cells as the header has.
func (d *document) readAlignedRow(line string, hasAddress bool) (n int, wrong *Problem) {
	if !hasAddress {
		return 0, nil
	}
	t := d.table
	if slices.Contains(t.Headers, "Flows(%)") {
		line = share().ReplaceAllString(line, "")
	}
	_, rest := findAddresses(line)
	stamps, rest, _ := findStamps(rest)
	rest = weekday().ReplaceAllStringFunc(rest, func(day string) string { return strings.Repeat("\x00", len(day)) })
	// The words of a time stay together, because rest has fillers in place of their spaces.
	var words []string
	for _, at := range nonSpace().FindAllStringIndex(rest, -1) {
		word, n := line[at[0]:at[1]], len(words)
		if n > 0 && hasWord("M G T", word) && scaledNumber().MatchString(words[n-1]) {
			words[n-1] += " " + word
		} else if !forwardArrow().MatchString(word) {
			words = append(words, word)
		}
	}
	candidates := [][]string{wideSpace().Split(strings.TrimSpace(line), -1), words}
	if i := slices.Index(t.fields, firstField); i >= 0 && i < len(words) && i+1 < len(t.fields) && t.fields[i+1] == firstField &&
		len(stamps) > 0 {
		candidates = slices.Insert(candidates, 1, slices.Insert(slices.Clone(words), i, "")) // date and time are one word
	}
	for _, cells := range candidates {
		if last := len(t.fields) - 1; len(cells) > last && (t.fields[last] == otherField || t.fields[last] == directionField) &&
			!wideSpace().MatchString(line) {
			cells = append(slices.Clone(cells[:last]), strings.Join(cells[last:], " "))
		}
		if len(cells) == len(t.fields) && t.fits(cells) {
			return 1, d.readCells(cells, line)
		}
	}
	r, wrong := d.parseLine(line)
	if wrong == nil && len(r.plain) > 0 && (r.first.hasClock || !r.wordy) {
		return 1, problem(Misaligned, line)
	}
	return 0, nil
}

// scaledNumber matches the number of a size as nfdump shortens it: 1.2 M.
var scaledNumber = lazy.Regexp(`^\d+\.\d$`)

// share matches the percentage after a number in nfdump's statistics.
var share = lazy.Regexp(`\( *\d+\.\d\)`)

var nonSpace = lazy.Regexp(`\S+`)

// fits reports whether each cell holds what its column names.
func (t *pastedTable) fits(cells []string) bool {
	for i, cell := range cells {
		f, value := t.fields[i], Cell(cell)
		if value == "" || f == otherField || f >= statusField {
			continue
		}
		if used, _ := new(record).set(f, value, new(Marks)); !used || f.isAddress() && !isWholeAddress(value) {
			return false
		}
	}
	return true
}

// readCells makes a record of a row. An arrow in a cell that does not point forward is asked about.
func (d *document) readCells(cells []string, line string) *Problem {
	v := &fields{text: line, table: true, list: make([]member, 0, len(cells))}
	for i, cell := range cells {
		m := newMember(cmp.Or(d.table.Headers[i], strconv.Itoa(i+1)), cell, d.table.fields[i])
		if arrow := strings.TrimSpace(cell); arrow != "" && lengthOfArrow(arrow) == len(arrow) {
			m.value, m.field = arrow, directionField
		}
		v.add(m)
	}
	return d.readFields(v)
}
