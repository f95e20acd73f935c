package sensor

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

// maxPreamble is how many lines of titles may come before the header of a table.
const maxPreamble = 20

// tableReader reads the named cells of records that are rows of CSV or TSV, or flat JSON objects.
// It finds the header and the separator by itself, since a spreadsheet may have saved the file.
type tableReader struct {
	// required lists the columns that make a line the header. Of each group one must be present.
	required [][]string
	members  memberTargets // the wanted columns, by name

	header    string // the header line; empty until it is found
	separator byte
	quoted    bool           // cells follow the quoting of CSV; Zeek's own logs have none
	columns   map[string]int // the index of each wanted column
	width     int            // number of columns in the header
	preamble  int            // lines of text that were skipped before the header

	cells  []string // the current row; nil if the record is a JSON object
	line   bytes.Reader
	csv    *csv.Reader
	object objectReader
}

func newTable(required [][]string, optional ...string) *tableReader {
	t := &tableReader{required: required, members: memberTargets{}}
	for _, name := range append(slices.Concat(required...), optional...) {
		t.members[name] = new(jsonMember)
	}
	t.csv = csv.NewReader(bufio.NewReader(&t.line))
	t.csv.FieldsPerRecord, t.csv.LazyQuotes, t.csv.ReuseRecord = -1, true, true
	return t
}

// parseRecord parses raw as the table's current record. It returns errNothing for a header, a
// comment or an empty row.
func (t *tableReader) parseRecord(raw []byte) error {
	switch {
	case raw[0] == '{':
		t.cells = nil
		return t.object.read(raw, t.members)
	case t.readHeader(raw), isComment(raw), len(bytes.Trim(raw, ",;|\t \"")) == 0:
		return errNothing
	case t.header == "" && t.preamble < maxPreamble:
		t.preamble++
		return errNothing
	case t.header == "":
		return t.noHeaderError()
	}
	t.cells = t.splitRow(raw, t.separator, t.quoted)
	if len(t.cells) > t.width && strings.TrimSpace(strings.Join(t.cells[t.width:], "")) != "" {
		return fmt.Errorf("the row has %d cells, but the header names %d", len(t.cells), t.width)
	}
	return nil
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
func (t *tableReader) readHeader(raw []byte) bool {
	if t.header != "" && !mayContainWord(raw, t.required[0][0]) {
		return false
	}
	for _, separator := range []byte("\t,;|") {
		names := t.splitRow(raw, separator, true)
		zeek := strings.TrimSpace(names[0]) == "#fields"
		if zeek {
			names = names[1:]
		}
		columns := map[string]int{}
		for i, name := range slices.Backward(names) {
			columns[strings.ToLower(strings.Join(strings.Fields(strings.Trim(name, "\ufeff\"")), "_"))] = i
		}
		isPresent := func(name string) bool { _, ok := columns[name]; return ok }
		if !slices.ContainsFunc(t.required, func(group []string) bool {
			return !slices.ContainsFunc(group, isPresent)
		}) {
			t.header, t.separator, t.quoted = string(raw), separator, !zeek || separator != '\t'
			t.columns, t.width, t.preamble = columns, len(names), 0
			return true
		}
	}
	return false
}

// mayContainWord reports whether raw holds a word in lower case, upper case or with a capital.
func mayContainWord(raw []byte, word string) bool {
	return bytes.Contains(raw, []byte(word[1:])) || bytes.Contains(raw, []byte(strings.ToUpper(word)))
}

// splitRow returns the cells of a row, at least one. They are valid until the next call.
func (t *tableReader) splitRow(raw []byte, separator byte, quoted bool) []string {
	if quoted {
		t.line.Reset(raw)
		t.csv.Comma = rune(separator)
		cells, err := t.csv.Read()
		// Whatever is left of a malformed row must not become the start of the next one.
		for rest := err; rest == nil && bytes.IndexByte(raw, '\n') >= 0; {
			cells = slices.Clone(cells)
			_, rest = t.csv.Read()
		}
		if err == nil {
			return cells
		}
	}
	return strings.Split(string(raw), string(separator))
}

// hasUnpairedQuote reports whether a line opens or closes a quoted cell that spans lines.
func (t *tableReader) hasUnpairedQuote(line []byte) bool {
	return t.quoted && bytes.Count(line, []byte{'"'})%2 == 1
}

// isWholeRow reports whether a line has enough separators to be a row by itself.
func (t *tableReader) isWholeRow(line []byte) bool {
	return bytes.Count(line, []byte{t.separator}) >= t.width-1
}

// cellText returns the first of the named cells that has a value. Zeek writes "-" for none.
func (t *tableReader) cellText(names ...string) string {
	for _, name := range names {
		text := ""
		if m := t.members[name]; t.cells == nil && m.kind == '"' {
			text = unquote(m.raw)
		} else if t.cells == nil && m.kind != 'n' {
			text = string(m.raw)
		} else if i, ok := t.columns[name]; ok && i < len(t.cells) {
			text = t.cells[i]
		}
		// Spreadsheets mark a cell as text with ' or ="".
		text = strings.TrimSpace(strings.Trim(strings.TrimSpace(norm.NFKC.String(text)), `'="`))
		if text != "" && text != "-" && text != "(empty)" {
			return text
		}
	}
	return ""
}

// portPattern matches a port as a spreadsheet shows it: 51877, 51,877, 51 877 or 22.0.
var portPattern = regexp.MustCompile(`^(\d{1,2})[,.'’\pZ](\d{3})(?:[.,]00?)?$|^(\d+)[.,]00?$`)

// cellPort returns the port in the first of the named cells that has a value, or 0.
func (t *tableReader) cellPort(names ...string) (uint16, error) {
	text := t.cellText(names...)
	if text == "" {
		return 0, nil
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		n, err = strconv.ParseUint(portPattern.ReplaceAllString(text, "$1$2$3"), 10, 16)
	}
	if err != nil {
		return 0, fmt.Errorf("%s %q is not a port", names[0], sanitizeForDisplay(text, hotline.MaxHitName))
	}
	return uint16(n), nil
}

// cellAddress returns the address in the first of the named cells that has a value, or the zero
// value.
func (t *tableReader) cellAddress(names ...string) (netip.Addr, error) {
	text := t.cellText(names...)
	if text == "" {
		return netip.Addr{}, nil
	}
	return parseAddress(names[0], strings.ReplaceAll(text, "[.]", "."))
}

var (
	// unixSeconds demands all ten digits, because a spreadsheet's rounded 1.77E+09 may be off by
	// weeks.
	unixSeconds = regexp.MustCompile(`^[12]\d{9}([.,]\d+)?$|^[12][.,]\d{9,}[Ee]\+0?9$`)
	serialDays  = regexp.MustCompile(`^[3-7]\d{4}[.,]\d{5,}$`)
	hasYear     = regexp.MustCompile(`\d{4}`)
	hasSeconds  = regexp.MustCompile(`\d:\d\d:\d`)
	slashedDate = regexp.MustCompile(`^(\d\d?)[-/](\d\d?)[-/](\d{4})`)
)

// setCellTime sets the time from a cell that a spreadsheet may have reformatted. near, unless it is
// zero, is the date of the report; it tells day from month in a date such as 03/04/2026.
func (o *observation) setCellTime(text string, zone *time.Location, near time.Time) error {
	err := o.setTime(text, zone)
	if err == nil || len(text) > hotline.MaxHitName || !hasYear.MatchString(text) {
		return err
	}
	// The error is ignored, because the number is used only if the text matches a numeric pattern.
	number, _ := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	if unixSeconds.MatchString(text) {
		o.at = time.UnixMicro(int64(math.Round(number * 1e6))).UTC()
		return nil
	}
	if serialDays.MatchString(text) { // Spreadsheets count days from the end of 1899.
		epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
		return o.setUnzonedTime(epoch.Add(time.Duration(math.Round(number*86400))*time.Second), zone, true)
	}
	var paste indicators.Paste
	at, pasteErr := paste.Time(text)
	if wrong, ok := errors.AsType[*indicators.PasteError](pasteErr); ok && wrong.Ambiguous {
		err = fmt.Errorf("day and month of %q could be swapped: save dates as YYYY-MM-DD",
			sanitizeForDisplay(text, hotline.MaxHitName))
		for _, order := range []string{"$3-$1-$2", "$3-$2-$1"} {
			// At most one order of day and month can be near the report's date, since the two are
			// at least 27 days apart.
			if t, e := paste.Time(slashedDate.ReplaceAllString(text, order)); e == nil &&
				t.Sub(near).Abs() < 10*24*time.Hour {
				at, pasteErr = t, nil
			}
		}
	}
	if pasteErr != nil {
		return err
	}
	if paste.Unzoned > 0 {
		return o.setUnzonedTime(at, zone, hasSeconds.MatchString(text))
	}
	o.at = at
	return nil
}

// setUnzonedTime sets the observation's time to the wall-clock reading of at, interpreted in zone.
// hasSeconds is false if the time had no seconds.
func (o *observation) setUnzonedTime(at time.Time, zone *time.Location, hasSeconds bool) error {
	if !hasSeconds {
		o.notes |= noteNoSeconds
	}
	return o.setTime(at.Format("2006-01-02T15:04:05.999"), zone)
}

// setProtocol sets the protocol from its name or number.
func (o *observation) setProtocol(text string) {
	switch text = strings.ToUpper(strings.TrimRight(text, ".")); text {
	case "6":
		o.protocol = "TCP"
	case "17":
		o.protocol = "UDP"
	case "", "UNKNOWN_TRANSPORT":
		o.protocol = "UNKNOWN"
	default:
		o.protocol = sanitizeForDisplay(text, hotline.MaxHitName)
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
