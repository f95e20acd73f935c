package split

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

// Table splits the rows of a table with a separator, however a spreadsheet has saved it.
type Table struct {
	Headers   []string
	separator byte
	quoted    bool // cells follow the quoting of CSV; Zeek's own logs have none

	line strings.Reader
	csv  *csv.Reader
}

// fieldsDirective matches what comes before the names in the header of a Zeek or Windows log.
var fieldsDirective = lazy.Regexp(`^"?#[Ff]ields"?:?[\t,;| ]`)

// FindHeader returns the table whose header is line, or nil. It tries each separator, and takes the
// one whose headers get the highest score above 0.
func FindHeader(line string, score func(headers []string) int) (best *Table) {
	names, most := fieldsDirective().ReplaceAllString(line, ""), 0
	for _, separator := range []byte("\t,;|") {
		if separator != '\t' && strings.IndexByte(names, separator) < 0 {
			continue
		}
		t := &Table{separator: separator, quoted: true}
		for _, header := range t.split(names) {
			t.Headers = append(t.Headers, values.Cell(strings.Trim(header, "\ufeff")))
		}
		if n := score(t.Headers); n > most {
			t.quoted = names == line || separator != '\t'
			best, most = t, n
		}
	}
	return best
}

// split returns the cells of a row, at least one. They are valid until the next call.
func (t *Table) split(row string) []string {
	if t.quoted && strings.Contains(row, `"`) {
		if t.csv == nil {
			t.csv = csv.NewReader(&t.line)
			t.csv.Comma, t.csv.TrimLeadingSpace = rune(t.separator), t.separator != '\t'
			t.csv.FieldsPerRecord, t.csv.LazyQuotes, t.csv.ReuseRecord = -1, true, true
		}
		t.line.Reset(row)
		cells, err := t.csv.Read()
		// Whatever is left of a malformed row must not become the start of the next one.
		for rest := err; rest == nil && strings.Contains(row, "\n"); {
			cells = slices.Clone(cells)
			_, rest = t.csv.Read()
		}
		if err == nil {
			return cells
		}
	}
	return strings.Split(row, string(t.separator))
}

// Cells returns the cells of a row, which are valid until the next call. There may be fewer than
// headers, since spreadsheets leave out empty ones at the end.
func (t *Table) Cells(row string) ([]string, error) {
	cells := t.split(row)
	if width := len(t.Headers); len(cells) > width && strings.TrimSpace(strings.Join(cells[width:], "")) != "" {
		return nil, fmt.Errorf("the row has %d cells, but the header names %d", len(cells), width)
	}
	return cells[:min(len(cells), len(t.Headers))], nil
}

// HasUnpairedQuote reports whether a line opens or closes a quoted cell that spans lines.
func (t *Table) HasUnpairedQuote(line string) bool {
	return t.quoted && strings.Count(line, `"`)%2 == 1
}

// IsWholeRow reports whether a line has enough separators to be a row by itself.
func (t *Table) IsWholeRow(line string) bool {
	return strings.Count(line, string(t.separator)) >= len(t.Headers)-1
}

// IsRule reports whether a line is empty, an empty row of a table, or a horizontal rule.
func IsRule(line string) bool {
	return !strings.ContainsFunc(line, func(r rune) bool { return !strings.ContainsRune(" \t,;|\"-+=:_*\x1a─┼", r) })
}
