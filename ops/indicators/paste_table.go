package indicators

import (
	"cmp"
	"encoding/csv"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/hotline"
)

// column is the meaning of a column of a pasted table.
type column int

const (
	columnOther column = iota
	columnDay
	columnFirst
	columnLast
	columnProtocol
	columnSource
	columnSourcePort
	columnTarget
	columnTargetPort
	columnCount
)

// columnNames holds the usual headers of each column, in lower case and with letters only. Further
// headers of source and target columns are matched by endColumn.
var columnNames = map[column]string{
	columnDay:        "date day",
	columnFirst:      "time timestamp ts datetime first firstseen datefirstseen start starttime timesource eventtime",
	columnLast:       "last lastseen lasttime datelastseen end endtime",
	columnProtocol:   "protocol proto transport protocoltransport networktransport",
	columnSourcePort: "sport spt sp idorigp",
	columnTargetPort: "dport dpt dp port idrespp",
	columnSource:     "sa saddr idorigh",
	columnTarget:     "da daddr idresph",
	columnCount:      "count events hits flows",
}

var endColumn = regexp.MustCompile(`^(?:(src|source|from|attacker)|dst|dest|destination|target|to|victim)` +
	`(?:ip)?(?:address|addr)?(port|pt)?$`)

func columnForHeader(header string) column {
	name := strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, header)
	name = strings.TrimSuffix(name, "utc")
	if m := endColumn.FindStringSubmatch(name); m != nil {
		c := columnTarget
		if m[1] != "" {
			c = columnSource
		}
		if m[2] != "" {
			c++ // The constant for a port column comes right after the one for its address column.
		}
		return c
	}
	for c, names := range columnNames {
		if slices.Contains(strings.Fields(names), name) {
			return c
		}
	}
	return columnOther
}

// table is the layout of a pasted table.
type table struct {
	separator rune // the character between cells; a space means a run of two or more spaces
	headers   []string
	columns   []column
}

// findTable returns the table whose header comes before the first address of a text, and the
// index of the line after the header. Lines above the header are titles.
func findTable(lines []string) (found *table, firstRowIndex int) {
	for i, line := range lines {
		if ReplaceAddresses(line, "", func(netip.Addr) bool { return true }) != line {
			break
		}
		var best *table
		most := 0
		for _, separator := range "\t,;| " {
			t := &table{separator: separator}
			t.headers = t.splitRow(line)
			known := 0
			for _, header := range t.headers {
				c := columnForHeader(header)
				if t.columns = append(t.columns, c); c != columnOther {
					known++
				}
			}
			if known > most && (slices.Contains(t.columns, columnSource) || slices.Contains(t.columns, columnTarget)) {
				best, most = t, known
			}
		}
		if best != nil {
			return best, i + 1
		}
	}
	return nil, 0
}

var wideSpace = regexp.MustCompile(`\s{2,}`)

// splitRow returns the cells of a line, or nil if its quotes are broken.
func (t *table) splitRow(line string) []string {
	if t.separator == ' ' {
		return wideSpace.Split(strings.TrimSpace(line), -1)
	}
	r := csv.NewReader(strings.NewReader(line))
	r.Comma, r.LazyQuotes, r.TrimLeadingSpace = t.separator, true, t.separator != '\t'
	cells, _ := r.Read()
	for i := range cells {
		cells[i] = strings.Trim(cells[i], " \t'\"")
	}
	return cells
}

// readRecord reads a line of a table.
func (p *Paste) readRecord(t *table, line string) *PasteError {
	cells := t.splitRow(line)
	if slices.Equal(cells, t.headers) {
		// Skip a repeated header, which appears when two exports are pasted one after the other.
		return nil
	}
	// In aligned text, an empty cell would shift the cells after it.
	if t.separator == ' ' && len(cells) != len(t.columns) ||
		strings.Join(cells[min(len(cells), len(t.columns)):], "") != "" {
		return newPasteError(line)
	}
	cells = append(cells, make([]string, max(0, len(t.columns)-len(cells)))...)
	day, clock := slices.Index(t.columns, columnDay), slices.Index(t.columns, columnFirst)
	if day >= 0 && clock >= 0 {
		cells[clock], cells[day] = strings.TrimSpace(cells[day]+" "+cells[clock]), ""
	}
	var row hotline.TrafficRow
	for i, c := range t.columns {
		switch {
		case slices.Contains([]string{"", "-", "*", "n/a", "na", "null"}, strings.ToLower(cells[i])):
		case c == columnOther || slices.Index(t.columns, c) != i:
			if !slices.Contains(p.Unneeded, t.headers[i]) {
				p.Unneeded = append(p.Unneeded, t.headers[i])
			}
		default:
			if wrong := p.setField(&row, c, cells[i]); wrong != nil {
				return wrong
			}
		}
	}
	return p.addRow(row, line)
}

var protocolNumbers = map[string]string{"1": "ICMP", "6": "TCP", "17": "UDP", "47": "GRE", "58": "IPV6-ICMP"}

// setField sets one field of a row from its text.
func (p *Paste) setField(row *hotline.TrafficRow, c column, text string) *PasteError {
	ok := true
	setEnd := func(address *string, port *uint16) {
		end, isEnd := parseEndpoint(Refang(text))
		if *address, ok = formatAddress(end.Addr()), isEnd; end.Port() != 0 {
			*port = end.Port()
		}
	}
	setPort := func(port *uint16) {
		n, isNumber := parseWholeNumber(text)
		*port, ok = uint16(n), isNumber && n <= 0xffff
	}
	switch c {
	case columnDay, columnFirst, columnLast:
		var cell hotline.TrafficRow
		rest, wrong := p.extractTimes(&cell, text)
		if wrong != nil {
			return wrong
		}
		if c == columnLast {
			row.Last = cell.First
		} else {
			row.First, row.Last = cell.First, cmp.Or(row.Last, cell.Last)
		}
		ok = strings.TrimSpace(rest) == ""
	case columnProtocol:
		row.Protocol = cmp.Or(protocolNumbers[text], strings.ToUpper(text))
	case columnSource:
		setEnd(&row.Source, &row.SourcePort)
	case columnTarget:
		setEnd(&row.Target, &row.TargetPort)
	case columnSourcePort:
		setPort(&row.SourcePort)
	case columnTargetPort:
		setPort(&row.TargetPort)
	case columnCount:
		row.Count, ok = parseWholeNumber(text)
	default:
		ok = false
	}
	if !ok {
		return newPasteError(text)
	}
	return nil
}

// wholeNumber matches a whole number as a spreadsheet may format it. Ports and counts have no
// fractions, so three digits after a dot or a comma are thousands.
var wholeNumber = regexp.MustCompile(`^\+?(\d+|[1-9]\d{0,2}(?:[,.'’ ]\d{3})+)(?:[.,]00?)?$`)

func parseWholeNumber(text string) (uint64, bool) {
	m := wholeNumber.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	digits := strings.FieldsFunc(m[1], func(r rune) bool { return !unicode.IsDigit(r) })
	n, err := strconv.ParseUint(strings.Join(digits, ""), 10, 53)
	return n, err == nil
}
