package reading

import (
	"bytes"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// ListHeader is the first line of a list. Its columns are Shadowserver's, and the count.
const ListHeader = "timestamp,protocol,src_ip,src_port,dst_ip,dst_port,count"

// listTime is RFC 3339 in UTC, with the milliseconds if there are any.
const listTime = "2006-01-02T15:04:05.999Z"

// FormatList returns rows, each with a source and a count, as a list in CSV. An unknown
// target, protocol or port is an empty cell. The list has no column for a row's Last.
func FormatList(rows []hotline.TrafficRow) []byte {
	list := []byte(ListHeader + "\n")
	for _, row := range rows {
		list = appendRow(list, row)
	}
	return list
}

func appendRow(list []byte, row hotline.TrafficRow) []byte {
	port := func(n uint16) string {
		if n == 0 {
			return ""
		}
		return strconv.Itoa(int(n))
	}
	list = row.First.Std().AppendFormat(list, listTime)
	for _, cell := range []string{strings.ToLower(row.Protocol), row.Source, port(row.SourcePort),
		row.Target, port(row.TargetPort), strconv.FormatUint(row.Count, 10)} {
		list = append(append(list, ','), cell...)
	}
	return append(list, '\n')
}

// ListError names the first line of a list that FormatList would not have written.
type ListError struct{ Line int }

func (e *ListError) Error() string {
	return fmt.Sprintf("line %d of the list is not as Hotline writes it: make the list again from the log", e.Line)
}

// ParseList reads a list, and sums the counts of its sources again. Split with a least count of 1
// then shows whose they are.
//
// It accepts only what [FormatList] writes, with one row for each source and target. So a list can
// carry nothing that its releaser does not see. The error is a *ListError.
func ParseList(list []byte) (*Tally, error) {
	rest, ok := bytes.CutPrefix(list, []byte(ListHeader+"\n"))
	if !ok {
		return nil, &ListError{1}
	}
	var pairs []pair
	seen := map[ends]bool{}
	for line := range bytes.Lines(rest) {
		p, ok := parseRow(line)
		if !ok || seen[p.ends] || len(pairs) == MaxFloodRows {
			return nil, &ListError{len(pairs) + 2}
		}
		seen[p.ends] = true
		pairs = append(pairs, p)
	}
	return &Tally{Sources: sourcesOf(pairs)}, nil
}

// SparedColumn is the column that [MarkList] adds.
const SparedColumn = "spared"

// ListSources returns the source of each row of a list. The error is a *ListError.
func ListSources(list []byte) (sources []netip.Addr, _ error) {
	rest, ok := bytes.CutPrefix(list, []byte(ListHeader+"\n"))
	if !ok {
		return nil, &ListError{1}
	}
	for line := range bytes.Lines(rest) {
		p, ok := parseRow(line)
		if !ok || len(sources) == MaxFloodRows {
			return nil, &ListError{len(sources) + 2}
		}
		sources = append(sources, p.source)
	}
	return sources, nil
}

// MarkList returns a list that [ListSources] accepts, with a last column that holds a word for each
// row.
func MarkList(list []byte, words []string) (marked []byte) {
	words = append([]string{SparedColumn}, words...)
	for line := range bytes.Lines(list) {
		marked = append(marked, bytes.TrimSuffix(line, []byte("\n"))...)
		marked = append(marked, ","+words[0]+"\n"...)
		words = words[1:]
	}
	return marked
}

// parseRow ignores the errors of single cells, because it writes the row again and compares.
func parseRow(line []byte) (p pair, ok bool) {
	const longest = 256
	if len(line) > longest {
		return p, false
	}
	cells := strings.Split(strings.TrimSuffix(string(line), "\n"), ",")
	if len(cells) != strings.Count(ListHeader, ",")+1 {
		return p, false
	}
	at, _ := time.Parse(listTime, cells[0])
	sourcePort, _ := strconv.ParseUint(cells[3], 10, 16)
	targetPort, _ := strconv.ParseUint(cells[5], 10, 16)
	p = pair{first: hotline.TimeOf(at), protocol: strings.ToUpper(cells[1]),
		sourcePort: uint16(sourcePort), targetPort: uint16(targetPort)}
	p.source, _ = netip.ParseAddr(cells[2])
	p.target, _ = netip.ParseAddr(cells[4])
	p.count, _ = strconv.ParseUint(cells[6], 10, 64)
	row := p.row()
	return p, p.count > 0 && row.Validate() == nil && bytes.Equal(appendRow(nil, row), line)
}
