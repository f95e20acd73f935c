package hotline

import (
	"cmp"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// The text form of traffic rows (SPEC §6.16), which lets them travel in fields that suite 1 already
// has.
const (
	rowPrefix     = "observed "
	omittedPrefix = "observations left out: "
	rowSeparator  = "; " // separates the traffic rows within one note
	rowTime       = "2006-01-02T15:04:05.000Z"
	noAddress     = "*"
)

// String returns the one text form of the row, which is at most MaxHitText bytes long:
//
//	observed 2026-01-31T03:31:07.000Z TCP 198.51.100.77:51877 -> 203.0.113.60:443 x12
func (r TrafficRow) String() string {
	stamp := func(t Time) string { return t.Std().Format(rowTime) }
	text := rowPrefix + stamp(r.First)
	if r.Last != 0 {
		text += "/" + stamp(r.Last)
	}
	if r.Protocol != "" {
		text += " " + r.Protocol
	}
	text += " " + formatEndpoint(r.Source, r.SourcePort) + " -> " + formatEndpoint(r.Target, r.TargetPort)
	if r.Count != 0 {
		text += " x" + strconv.FormatUint(r.Count, 10)
	}
	return text
}

func formatEndpoint(address string, port uint16) string {
	if port == 0 {
		return cmp.Or(address, noAddress)
	}
	if strings.Contains(address, ":") {
		address = "[" + address + "]"
	}
	return cmp.Or(address, noAddress) + ":" + strconv.Itoa(int(port))
}

// ParseTrafficRow parses a row in exactly the form that TrafficRow.String produces.
func ParseTrafficRow(text string) (TrafficRow, error) {
	// The parts are parsed leniently. A row that was misread is caught because it does not print as
	// the same text.
	var r TrafficRow
	left, right, _ := strings.Cut(strings.TrimPrefix(text, rowPrefix), " -> ")
	times, source, _ := strings.Cut(left, " ")
	if protocol, rest, ok := strings.Cut(source, " "); ok {
		r.Protocol, source = protocol, rest
	}
	first, last, _ := strings.Cut(times, "/")
	target, count, _ := strings.Cut(right, " x")
	r.First, r.Last = parseRowTime(first), parseRowTime(last)
	r.Source, r.SourcePort = parseEndpoint(source)
	r.Target, r.TargetPort = parseEndpoint(target)
	r.Count, _ = strconv.ParseUint(count, 10, 64)
	if r.String() != text {
		return TrafficRow{}, Refuse(CodeMalformed,
			"%q is not of the form: observed TIME[/TIME] [PROTOCOL] SOURCE[:PORT] -> TARGET[:PORT] [xCOUNT]",
			truncateHitName(text))
	}
	if err := r.Validate(); err != nil {
		return TrafficRow{}, err
	}
	return r, nil
}

func parseRowTime(text string) Time {
	t, err := time.Parse(rowTime, text)
	if err != nil {
		return 0
	}
	return TimeOf(t)
}

func parseEndpoint(text string) (address string, port uint16) {
	if end, err := netip.ParseAddrPort(text); err == nil {
		return end.Addr().String(), end.Port()
	}
	if rest, ok := strings.CutPrefix(text, noAddress); ok {
		n, _ := strconv.ParseUint(strings.TrimPrefix(rest, ":"), 10, 16)
		return "", uint16(n)
	}
	return text, 0
}

// String returns one line for each row, and one for the number of rows left out.
func (t Traffic) String() string { return strings.Join(t.formatLines(), "\n") }

func (t Traffic) formatLines() (lines []string) {
	for _, r := range t.Rows {
		lines = append(lines, r.String())
	}
	if t.Omitted > 0 {
		lines = append(lines, omittedPrefix+strconv.FormatUint(t.Omitted, 10))
	}
	return lines
}

// formatAsHitNotes formats the rows as notes for a hit, packing as many consecutive rows into each
// note as fit.
func (t Traffic) formatAsHitNotes() (notes []string) {
	for _, line := range t.formatLines() {
		if last := len(notes) - 1; last >= 0 && len(notes[last])+len(rowSeparator)+len(line) <= MaxHitText {
			notes[last] += rowSeparator + line
		} else {
			notes = append(notes, line)
		}
	}
	return notes
}

// linesThatFit formats as many rows as fit into maxLines lines. It fails if there is no room even
// to say how many rows were left out.
func (t Traffic) linesThatFit(maxLines int, format func(Traffic) []string) (lines []string, ok bool) {
	for n := len(t.Rows); n >= 0; n-- {
		if texts := format(t.truncatedTo(n)); len(texts) <= maxLines {
			return texts, true
		}
	}
	return nil, false
}

// SplitTraffic separates the notes that are traffic rows from all others. A text counts as rows
// only if all of it is in the canonical text form, so nothing that a person wrote is lost.
func SplitTraffic(notes []string) (parsedRows Traffic, otherNotes []string) {
	for _, text := range notes {
		if part, ok := parseTraffic(text); ok {
			parsedRows.Rows = append(parsedRows.Rows, part.Rows...)
			parsedRows.addOmittedRows(part.Omitted)
		} else {
			otherNotes = append(otherNotes, text)
		}
	}
	return parsedRows, otherNotes
}

func parseTraffic(text string) (t Traffic, ok bool) {
	for part := range strings.SplitSeq(text, rowSeparator) {
		if digits, found := strings.CutPrefix(part, omittedPrefix); found {
			n, _ := strconv.ParseUint(digits, 10, 64)
			if n == 0 || n > maxCount || strconv.FormatUint(n, 10) != digits {
				return t, false
			}
			t.addOmittedRows(n)
			continue
		}
		row, err := ParseTrafficRow(part)
		if err != nil {
			return t, false
		}
		t.Rows = append(t.Rows, row)
	}
	return t, true
}
