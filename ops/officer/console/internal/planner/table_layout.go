package planner

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
)

// table is a pasted text, cut into rows and cells.
type table struct {
	prefix string            // of the names of the party's officers
	names  map[string]string // the officers in force, by their names with and without the prefix
	head   []row             // any titles, and then the headings
	body   []row
}

func (p *Party) splitTable(text string) *table {
	t := &table{prefix: string(p.Directory.Party) + "-", names: map[string]string{}}
	for _, name := range p.Eligible() {
		t.names[strings.TrimPrefix(name, t.prefix)] = name
	}
	for _, name := range p.Eligible() {
		t.names[name] = name
	}
	rows := t.readRows(text)
	severalColumns := slices.ContainsFunc(rows, func(r row) bool { return r.filledCells() > 1 })
	first := slices.IndexFunc(rows, func(r row) bool {
		// A title has one cell, and may hold a period or its author's name.
		return r.isLikeAWatch() && (r.filledCells() > 1 || !severalColumns || r.unknown == nil)
	})
	above, watch := rows, row{}
	if first >= 0 {
		above, watch = rows[:first], rows[first]
	}
	headRows := 0
	for i, r := range above {
		if t.isHeading(r) && !r.hasTimesLike(watch) {
			headRows = i + 1
		}
	}
	t.head, t.body = rows[:headRows], rows[headRows:]
	return t
}

var (
	quoted    = lazy.Regexp(`"[^"]*"`)
	wideSpace = lazy.Regexp(`  +`)
	// alignedCell matches words with single spaces between them.
	alignedCell = lazy.Regexp(`\S+(?: \S+)*`)
)

// readRows returns the rows that have values.
func (t *table) readRows(text string) (rows []row) {
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "").Replace(text)
	separator, lines := separatorOf(text)
	aligned := wideSpace().ReplaceAllString(text, "\t")
	if linesWith(aligned, '\t') > lines {
		separator, text = '\t', wideSpace().ReplaceAllString(markEmptyCells(text), "\t")
	}
	cells := csv.NewReader(strings.NewReader(text))
	cells.Comma = separator
	cells.FieldsPerRecord = -1
	cells.LazyQuotes = true
	cells.TrimLeadingSpace = separator != '\t' // It would skip the tabs of empty cells.
	for {
		record, err := cells.Read()
		if err != nil { // With these settings, the only error is the end of the text.
			return rows
		}
		line, _ := cells.FieldPos(0)
		if r := t.newRow(line, record); r.hasValues() {
			rows = append(rows, r)
		}
	}
}

// markEmptyCells adds a tab for each empty cell of a table that is aligned with spaces. Otherwise
// an officer who is on leave would move into an empty cell "On call". It counts only where a cell
// begins exactly at a later column of the fullest row.
func markEmptyCells(text string) string {
	var columns []int
	for line := range strings.Lines(text) {
		if starts := cellStarts(line); len(starts) >= len(columns) {
			columns = starts
		}
	}
	var marked strings.Builder
	for line := range strings.Lines(text) {
		letters, copied, column := []rune(line), 0, 0
		for n, start := range cellStarts(line) {
			if empty := slices.Index(columns, start) - column; n > 0 && empty > 0 {
				marked.WriteString(string(letters[copied:start]) + strings.Repeat("\t", empty))
				copied, column = start, column+empty
			}
			column++
		}
		marked.WriteString(string(letters[copied:]))
	}
	return marked.String()
}

// cellStarts returns how many letters stand before each cell of an aligned line.
func cellStarts(line string) (starts []int) {
	for _, cell := range alignedCell().FindAllStringIndex(line, -1) {
		starts = append(starts, utf8.RuneCountInString(line[:cell[0]]))
	}
	return starts
}

// separatorOf returns the separator that occurs in the most lines, and the number of those lines. A
// comma loses a tie, because commas may also separate the officers in one cell.
func separatorOf(text string) (separator rune, lines int) {
	separator = '\t'
	for _, candidate := range "\t;؛|,،，" {
		if n := linesWith(text, candidate); n > lines {
			separator, lines = candidate, n
		}
	}
	return separator, lines
}

// linesWith counts the lines that have a separator outside quotes.
func linesWith(text string, separator rune) (n int) {
	for line := range strings.Lines(quoted().ReplaceAllString(text, `""`)) {
		if strings.ContainsRune(strings.TrimSpace(line), separator) {
			n++
		}
	}
	return n
}

func (r row) filledCells() (n int) {
	for _, cell := range r.cells {
		if strings.TrimSpace(cell) != "" {
			n++
		}
	}
	return n
}

// isLikeAWatch reports whether a row has two of the three parts of a watch. It may have a mistake
// in the third, and must then be refused, not skipped.
func (r row) isLikeAWatch() bool {
	hasTimes := r.times() > 1
	return r.isDated() && hasTimes || r.officers != nil && (r.isDated() || hasTimes)
}

// isHeading reports whether a row has neither a date nor an officer. The heading "Duty" does not
// count as the officer XA-DUTY.
func (t *table) isHeading(r row) bool {
	text := strict.Party(strings.Join(r.cells, " "))
	if r.isDated() || r.times() > 0 && strings.Contains(text, t.prefix) {
		return false
	}
	return !slices.ContainsFunc(r.officers, func(name string) bool {
		return strings.Contains(text, name) || strings.ContainsAny(name, "0123456789")
	})
}

// hasTimesLike reports whether a row has its two times in the same columns as a watch. It is then a
// watch whose date and officer cannot be read. A heading that gives examples of times has several
// words, and no other number.
func (r row) hasTimesLike(watch row) bool {
	if r.times() != 2 || !slices.Equal(r.timeCells, watch.timeCells) {
		return false
	}
	return len(r.unknown) <= 1 || strings.ContainsAny(strings.Join(r.unknown, ""), "0123456789")
}

// headings returns the row above the body, or an empty row.
func (t *table) headings() row {
	if len(t.head) == 0 {
		return row{}
	}
	return t.head[len(t.head)-1]
}

// officerColumns returns the columns in which any row has an officer, in order.
func (t *table) officerColumns() (columns []int) {
	for _, r := range t.body {
		columns = append(columns, r.officerCells...)
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// isGrid reports whether days, shifts or officers run across the table, so that a row is not one
// watch.
func (t *table) isGrid() bool {
	const week = 7
	some := func(is func(row) bool) bool { return slices.ContainsFunc(t.body, is) }
	hasOfficers := func(r row) bool { return r.officers != nil }
	columns := len(t.officerColumns())
	if !some(func(r row) bool { return r.isDated() && hasOfficers(r) }) {
		// The officers may be in one row, and their days in another.
		dated := some(row.isDated) || slices.ContainsFunc(t.head, func(r row) bool { return len(r.dates) > 2 })
		wide := columns > 1 || some(func(r row) bool { return len(r.cells) >= week })
		return some(hasOfficers) && (dated || wide)
	}
	if !some(func(r row) bool { return r.times() > 0 }) {
		return columns >= week || columns > 1 && t.headings().times() > 1
	}
	return columns > hotline.MaxTargets || some(func(r row) bool { return r.times() > 3 || r.interleaved })
}

// Column is a column of a table that has officers.
type Column struct {
	Number  int    // from 1
	Heading string // may be empty
	Example string // its first officer
}

// Key names the column in [TableAnswers]. It has the heading, so that a choice does not pass to
// another column when the table is edited.
func (c Column) Key() string { return fmt.Sprintf("%d %q", c.Number, c.Heading) }

// OfficerColumns returns the columns of a table from which a person must choose, or nil if only one
// has officers. Headings are free text, so the desk cannot tell "On call" from "On leave".
func (p *Party) OfficerColumns(text string) []Column {
	t := p.splitTable(text)
	if t.isGrid() {
		return nil
	}
	return t.choices()
}

func (t *table) choices() (list []Column) {
	columns := t.officerColumns()
	if len(columns) < 2 {
		return nil
	}
	for _, n := range columns {
		c := Column{Number: n + 1}
		if headings := t.headings().cells; n < len(headings) {
			c.Heading = strings.Join(strings.Fields(headings[n]), " ")
		}
		first := slices.IndexFunc(t.body, func(r row) bool { return slices.Contains(r.officerCells, n) })
		c.Example = t.newRow(0, t.body[first].cells[n:n+1]).officers[0]
		list = append(list, c)
	}
	return list
}

// chosenRows returns the body without the columns of officers that were not chosen.
func (t *table) chosenRows(keys []string) (rows []row, err error) {
	choices := t.choices()
	leftOut := slices.DeleteFunc(slices.Clone(choices), func(c Column) bool { return slices.Contains(keys, c.Key()) })
	if choices != nil && (len(keys) == 0 || len(choices)-len(leftOut) != len(keys)) {
		return nil, fault.SayWrong("column", "rota-columns")
	}
	for _, r := range t.body {
		cells := slices.Clone(r.cells)
		for _, c := range leftOut {
			if c.Number <= len(cells) {
				cells[c.Number-1] = ""
			}
		}
		if chosen := t.newRow(r.number, cells); chosen.hasValues() {
			rows = append(rows, chosen)
		}
	}
	return rows, nil
}
