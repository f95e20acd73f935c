package words

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// addTraffic adds observations as a table with a line for each row.
func (p *Fields) addTraffic(b hotline.Body) *Fields {
	if lines := p.TrafficLines(history.TrafficOf(b)); len(lines) > 0 {
		for _, n := range undatedRows(b) {
			lines[n+1] += " (" + p.Say("row-undated") + ")" // the first line has the headings
		}
		p.addQuote("observations", p.Label("observations"), strings.Join(lines, "\n"))
		p.Rows[len(p.Rows)-1].Summary = history.FloodSummary(p.Book, b)
	}
	return p
}

// undatedRows returns the positions of the rows whose time a body says was not observed.
func undatedRows(b hotline.Body) (positions []int) {
	var undated values.Undated
	history.ReadUndated(&undated, b)
	for n, row := range history.TrafficOf(b).Rows {
		if undated.Has(row) {
			positions = append(positions, n)
		}
	}
	return positions
}

// TrafficLines returns observations as an aligned table, without isolates. The addresses come
// first, so that a narrow screen wraps the time. Nothing is abbreviated.
func (p *Formatter) TrafficLines(t hotline.Traffic) (lines []string) {
	table := [][]string{{p.Say("row-source"), "→", p.Say("row-target"), "", "", p.Say("row-time")}}
	widths := make([]int, len(table[0]))
	for _, r := range t.Rows {
		count, when := "", formatRowTime(r.First)
		if r.Count > 1 {
			count = "×" + decimal(r.Count)
		}
		if r.Last != 0 {
			when += " – " + strings.TrimPrefix(formatRowTime(r.Last), when[:len("2006-01-02T")])
		}
		table = append(table, []string{formatEndpoint(r.Source, r.SourcePort), "→", formatEndpoint(r.Target, r.TargetPort),
			r.Protocol, count, when})
	}
	for _, row := range table {
		for i, cell := range row {
			widths[i] = max(widths[i], prose.Width(cell))
		}
	}
	for _, row := range table {
		var line strings.Builder
		for i, cell := range row {
			if widths[i] > 0 {
				line.WriteString(cell + strings.Repeat(" ", widths[i]-prose.Width(cell)+1))
			}
		}
		if len(t.Rows) > 0 {
			lines = append(lines, strings.TrimRight(line.String(), " "))
		}
	}
	if t.Omitted > 0 {
		lines = append(lines, codebook.WithoutIsolates(p.Say("rows-omitted", "count", decimal(t.Omitted))))
	}
	return lines
}

func formatRowTime(t hotline.Time) string {
	return t.Std().Format("2006-01-02T15:04:05.000Z")
}

func formatEndpoint(address string, port uint16) string {
	if port == 0 {
		return cmp.Or(address, "*")
	}
	if addr, err := netip.ParseAddr(address); err == nil {
		return netip.AddrPortFrom(addr, port).String()
	}
	return "*:" + strconv.Itoa(int(port))
}

// Sample is a statement with only some rows of a flood, and the list that has them all.
type Sample struct {
	Of   hotline.ID
	List hotline.ID // the evidence whose file is the list
	// Shown counts the rows of the statement, and Total those that its author says the list has.
	Shown, Total uint64
	LastSeen     hotline.Time // the newest traffic of its round
}

// SamplesIn returns the samples of a case that stand, and whose list has arrived and stands too,
// the one with the newest traffic first. The file needs its bodies.
func SamplesIn(f *casefile.File) (samples []Sample) {
	for _, list := range f.Standing(hotline.KindEvidence) {
		of := f.Find(list.Re)
		if !history.IsList(list) || of == nil || of.From != list.From || history.IsTakenBack(f, of) {
			continue
		}
		if t := history.TrafficOf(of.Body); t.Omitted > 0 {
			shown := uint64(len(t.Rows))
			samples = append(samples, Sample{of.ID, list.ID, shown, shown + t.Omitted, history.LastTraffic(f, of)})
		}
	}
	slices.Reverse(samples) // of two with the same traffic, the later one comes first
	slices.SortStableFunc(samples, func(a, b Sample) int { return cmp.Compare(b.LastSeen, a.LastSeen) })
	return samples
}

// SampleText says that rows are a sample, and what uses the sample alone.
func (p *Formatter) SampleText(s Sample) string {
	return p.Say("sample", "shown", decimal(s.Shown), "total", decimal(s.Total))
}

// TrafficTable holds observations as cells of text.
type TrafficTable struct {
	Rows    []TrafficCells
	More    int    // observations that were left out because of the table's limit
	Omitted uint64 // rows that the sender left out
	Summary string // as in [Row]
}

// TrafficCells is one observation as text.
type TrafficCells struct {
	Seen           string // in UTC, without the date if that is today's
	Exact          string // first and last time, to the millisecond
	Source, Target string
	Protocol       string
	Count          uint64
	Undated        bool // Seen is only the time of detection
	Wrong          bool // a correction has taken back one of its ends
	WrongSource    bool // that end is the source
}

// TrafficTableOf is [NewTrafficTable] for a body, whose notes say which times were not observed.
func TrafficTableOf(b hotline.Body, limit int, now hotline.Time) TrafficTable {
	table := NewTrafficTable(history.TrafficOf(b), limit, now)
	for _, n := range undatedRows(b) {
		if n < len(table.Rows) {
			table.Rows[n].Undated = true
		}
	}
	return table
}

// NewTrafficTable lays out at most limit observations, as seen at the time now.
func NewTrafficTable(t hotline.Traffic, limit int, now hotline.Time) TrafficTable {
	table := TrafficTable{More: max(0, len(t.Rows)-limit), Omitted: t.Omitted}
	today := formatRowTime(now)[:len("2006-01-02")] + " "
	for _, r := range t.Rows[:min(limit, len(t.Rows))] {
		seen := r.First.Std().Format(time.DateTime)
		cells := TrafficCells{Seen: strings.TrimPrefix(seen, today), Exact: formatRowTime(r.First), Count: r.Count,
			Source: formatEndpoint(r.Source, r.SourcePort), Target: formatEndpoint(r.Target, r.TargetPort), Protocol: r.Protocol}
		if r.Last != 0 {
			cells.Exact += " – " + formatRowTime(r.Last)
		}
		if first, last := r.First.Std(), r.Last.Std(); last.Sub(first) >= time.Hour {
			// Such a period, as a whole day, must not pass for the moment of its start.
			cells.Seen += " – " + strings.TrimPrefix(last.UTC().Format(time.DateTime), seen[:len(today)])
		}
		table.Rows = append(table.Rows, cells)
	}
	return table
}
