package sensor

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

const (
	// maxPreamble is how many lines of titles may come before the header of a table.
	maxPreamble = 20
	// maxTitle is how many bytes of a title are searched for a label or a zone.
	maxTitle = 1024
)

// tableReader reads the named cells of records that are rows of CSV or TSV, or flat JSON objects.
// It finds the header and the separator by itself, since a spreadsheet may have saved the file.
type tableReader struct {
	// required lists the columns that make a line the header. Of each group one must be present.
	required [][]string
	members  memberTargets // the wanted columns, by name

	header   string         // the header line; empty until it is found
	layout   *split.Table   // nil until the header is found
	columns  map[string]int // the index of each column
	labels   []int          // the columns that hold a label
	preamble int            // lines of text that were skipped before the header

	// Titles and headers may give a label or a status to the rows, and a zone to their times.
	marks values.Marks
	zone  *time.Location
	// marksOfRows is what marks was at the newest row, or nil before the first.
	marksOfRows *values.Marks
	// zoneTitle is the text that named the zone. A feed saves it, since most zones have no name.
	zoneTitle string

	cells  []string // the current row; nil if the record is a JSON object
	object objectReader
	raw    []byte // the current JSON object
}

func newTable(required [][]string, optional ...string) *tableReader {
	t := &tableReader{required: required, members: memberTargets{}}
	for _, name := range slices.Concat(slices.Concat(required...), optional,
		[]string{"tlp", "status", "tz", "timezone", "time_zone"}) {
		t.members[name] = new(jsonMember)
	}
	return t
}

// parseRecord parses raw as the table's current record. It returns errNothing for a header, a
// comment or an empty row.
func (t *tableReader) parseRecord(raw []byte) (err error) {
	if raw[0] == '{' {
		t.cells, t.raw = nil, raw
		return t.object.read(raw, t.members)
	}
	switch line := string(raw); {
	case t.readHeader(line), split.IsRule(line):
		return errNothing
	case isComment(raw):
		t.readTitle(line)
		return errNothing
	case t.header == "" && t.preamble < maxPreamble:
		t.preamble++
		t.readTitle(line)
		return errNothing
	case t.header == "":
		return t.noHeaderError()
	default:
		t.cells, err = t.layout.Cells(line)
		return err
	}
}

func (t *tableReader) readTitle(line string) {
	line = line[:min(len(line), maxTitle)]
	t.marks.ReadTitle(line)
	if zone := values.ZoneOfTitle(line); zone != nil {
		t.zone, t.zoneTitle = zone, line
	}
}

// isComment reports whether a line is a comment or a directive such as Zeek's "#path". A row that
// starts with a spreadsheet's "#VALUE!" or "#####" is neither.
func isComment(raw []byte) bool {
	rest, ok := bytes.CutPrefix(bytes.TrimPrefix(raw, []byte{'"'}), []byte{'#'})
	return ok && (len(rest) == 0 || rest[0] == ' ' || 'a' <= rest[0] && rest[0] <= 'z')
}

func (t *tableReader) noHeaderError() error {
	var names []string
	for _, group := range t.required {
		names = append(names, strings.Join(group, " or "))
	}
	return fmt.Errorf("no header names the columns %s: keep the first lines of the file", strings.Join(names, ", and "))
}

// readHeader reports whether a line is a header, and if so adopts its columns. A header may come
// again where files were joined.
func (t *tableReader) readHeader(line string) bool {
	if t.header != "" && !mayContainWord(line, t.required[0][0]) {
		return false
	}
	layout := split.FindHeader(line, func(headers []string) int {
		for _, group := range t.required {
			if !slices.ContainsFunc(headers, func(h string) bool { return slices.Contains(group, field.Header(h)) }) {
				return 0
			}
		}
		return 1
	})
	if layout == nil {
		return false
	}
	t.header, t.layout, t.columns, t.preamble = line, layout, map[string]int{}, 0
	t.labels = nil
	for i, header := range slices.Backward(layout.Headers) {
		if field.IsLabelColumn(header) {
			t.labels = append(t.labels, i)
		}
		if t.columns[field.Header(header)] = i; strings.ContainsAny(header, "([") {
			t.readTitle(header)
		}
	}
	return true
}

// mayContainWord reports whether a line holds a word in lower case, upper case or with a capital.
func mayContainWord(line, word string) bool {
	return strings.Contains(line, word[1:]) || strings.Contains(line, strings.ToUpper(word))
}

// hasUnpairedQuote reports whether a line opens or closes a quoted cell that spans lines.
func (t *tableReader) hasUnpairedQuote(line []byte) bool {
	return t.layout != nil && t.layout.HasUnpairedQuote(string(line))
}

// member returns a member of the current object. One that newTable was not told of is read now, and
// with the others from then on.
func (t *tableReader) member(name string) *jsonMember {
	m := t.members[name]
	if m == nil {
		m = new(jsonMember)
		if t.members[name] = m; t.cells == nil {
			_ = t.object.read(t.raw, memberTargets{name: m}) // validated by parseRecord
		}
	}
	return m
}

// cellText returns the first of the named cells that has a value.
func (t *tableReader) cellText(names ...string) string {
	for _, name := range names {
		text := ""
		if m := t.member(name); t.cells == nil && m.kind == '"' {
			text = unquote(m.raw)
		} else if t.cells == nil && m.kind != 'n' {
			text = string(m.raw)
		} else if i, ok := t.columns[name]; ok && i < len(t.cells) {
			text = t.cells[i]
		}
		if text = values.Cell(text); text != "" {
			return text
		}
	}
	return ""
}

// cellPort returns the port in the first of the named cells that has a value, or 0.
func (t *tableReader) cellPort(names ...string) (uint16, error) {
	text := t.cellText(names...)
	if text == "" {
		return 0, nil
	}
	port, ok := values.Port(text)
	if !ok {
		return 0, fmt.Errorf("%s %q is not a port", names[0], sanitizeForDisplay(text, hotline.MaxHitName))
	}
	return port, nil
}

// cellAddress returns the address in the first of the named cells that has a value, or the zero
// value.
func (t *tableReader) cellAddress(names ...string) (netip.Addr, error) {
	text := t.cellText(names...)
	if text == "" {
		return netip.Addr{}, nil
	}
	return parseAddress(names[0], ipaddr.Refang(text))
}

// readTime sets the time from a cell that a spreadsheet may have reformatted. fallback is the zone
// of the feed, and near the date of the report, if it has one.
func (o *observation) readTime(t *tableReader, column string, fallback *time.Location, near time.Time) error {
	zone := t.zone
	if name := t.cellText("tz", "timezone", "time_zone"); name != "" {
		if zone = values.ZoneOfTitle(name); zone == nil {
			return &values.Problem{Text: name, Cause: values.UnknownZone}
		}
	}
	var err error
	if o.at, o.guessed, err = values.CellTime(t.cellText(column), cmp.Or(zone, fallback), near); zone != nil {
		o.guessed &^= values.GuessedZone
	}
	return err
}

// readMarks takes the label and the status of the table's titles and of the current row.
func (o *observation) readMarks(t *tableReader) {
	if t.marksOfRows == nil {
		t.marksOfRows = new(values.Marks)
	}
	o.marks, *t.marksOfRows = t.marks, t.marks
	o.marks.ReadLabel(t.cellText("tlp"))
	for _, i := range t.labels {
		if i < len(t.cells) {
			o.marks.ReadLabel(values.Cell(t.cells[i]))
		}
	}
	o.marks.ReadStatus(t.cellText("status"))
}

// checkFooter returns an error if a label or a status follows the last row. The rows have become
// hits by then, without it.
func (t *tableReader) checkFooter() error {
	if t.marksOfRows == nil || *t.marksOfRows == t.marks {
		return nil
	}
	return errors.New("a label or a status stands below the last row: move that line above the header, and read the file again")
}

// setProtocol sets the protocol from its name or number.
func (o *observation) setProtocol(text string) {
	if o.protocol = sanitizeForDisplay(values.Protocol(text), hotline.MaxHitName); text == "" || o.protocol == "UNKNOWN_TRANSPORT" {
		o.protocol = "UNKNOWN"
	}
}

// readEndpoints sets the observation's addresses and ports from the current row. Each argument
// lists the columns that may hold the value.
func (o *observation) readEndpoints(t *tableReader, from, fromPort, to, toPort []string) error {
	var errs [4]error
	o.from, errs[0] = t.cellAddress(from...)
	o.fromPort, errs[1] = t.cellPort(fromPort...)
	o.to, errs[2] = t.cellAddress(to...)
	o.port, errs[3] = t.cellPort(toPort...)
	o.sourcePort = o.fromPort
	return cmp.Or(errs[:]...)
}
