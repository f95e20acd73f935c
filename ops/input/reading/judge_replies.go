package reading

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// typedRow matches a row as the help writes it. Its arrow is its author's word.
var typedRow = lazy.Regexp(`(?i)^[\d\s:.+/TZ-]*TCP \S+ -> \S+(?: x\d+)?\s*$`)

func isTyped(line string) bool { return strings.Contains(line, " -> ") && typedRow().MatchString(line) }

// isAnswer reports whether a row of a record shows an answer. It must see the rows in their order.
func (j *judge) isAnswer(r *assign.Record, row *Row) bool {
	p := r.Packet
	if row.Protocol == "TCP" || row.Protocol == "" && strings.Trim(p.History, "Dd^") != "" {
		p.Flags = cmp.Or(p.FlagsOfOriginator(), p.Flags)
	}
	flow := flowOf(row.TrafficRow)
	if p.Flags == field.SYN || r.Connection != "" && len(r.Plain) == 0 {
		j.opened[flow] = true
	}
	// Any log may hold packets of both directions, but it takes ports far apart to suspect that.
	if !p.Oriented && !j.opened[flow] && r.Exact == nil && !r.ByFormat && !isTyped(r.Text) {
		p.Alert = p.Alert || row.SourcePort < values.FirstUserPort || row.TargetPort >= values.FirstEphemeralPort
	}
	return p.IsAnswer(row.TrafficRow, j.opened[flow])
}

// portRank is the higher, the more likely a port is a client's.
func portRank(port uint16) int {
	switch {
	case port < values.FirstUserPort:
		return 0
	case port < values.FirstClientPort:
		return 1
	}
	return 2
}

// withoutReplies removes the victim's answers from a capture of both directions.
func (j *judge) withoutReplies(rows []Row) []Row {
	requests := map[hotline.TrafficRow]bool{}
	// An answer shows which end began, whatever the territory suggests.
	answered := map[hotline.TrafficRow]bool{}
	// An ICMP error answers a packet of any protocol and port.
	sent := map[string]bool{}
	// firstLine has the flows as the text writes them.
	firstLine := map[hotline.TrafficRow]int{}
	for _, row := range slices.Backward(rows) {
		if !row.swapped {
			firstLine[flowOf(row.TrafficRow)] = row.Line
		}
		if row.answer {
			answered[reversed(flowOf(row.TrafficRow))] = true
		} else {
			sent[correction.Direction(row.Source, row.Target)] = true
		}
	}
	for _, row := range rows {
		if f := flowOf(row.TrafficRow); !row.answer && answered[f] && !requests[reversed(f)] && f != reversed(f) {
			requests[f] = true
		}
	}
	for _, against := range []values.Guess{0, values.AgainstBorder} {
		for _, row := range rows {
			if !row.answer && row.Guessed&values.AgainstBorder == against && row.Source != row.Target && !requests[reversed(flowOf(row.TrafficRow))] &&
				row.Source != "" && row.Target != "" && (row.SourcePort != 0 || strings.Contains(row.Protocol, "ICMP")) {
				requests[flowOf(row.TrafficRow)] = true
			}
		}
	}
	// If the ports, or else the order, make the chosen row the reply, its source is a victim or a
	// reflector. Only a person knows which.
	for i, row := range rows {
		f := flowOf(row.TrafficRow)
		if back := firstLine[reversed(f)]; back > 0 && requests[f] && !answered[f] && !j.opened[f] && !j.isExact(row.Line) &&
			cmp.Or(portRank(f.SourcePort)-portRank(f.TargetPort), back-firstLine[f]) < 0 {
			rows[i].Guessed |= values.GuessedRoles
			rows[i].Open = &values.Problem{Line: row.Line, Text: row.Direction(false), Cause: values.Direction}
		}
	}
	return slices.DeleteFunc(rows, func(row Row) bool {
		f := flowOf(row.TrafficRow)
		reply := requests[reversed(f)] || row.swapped && requests[f] && firstLine[f] > 0 ||
			row.answer && strings.Contains(row.Protocol, "ICMP") && sent[correction.Direction(row.Target, row.Source)]
		if reply = reply && !j.isExact(row.Line); reply {
			j.Remarks.Skip(row.Line)
		}
		return reply
	})
}

// isExact reports whether a line is a row in Hotline's own form, which is taken as it is.
func (j *judge) isExact(line int) bool {
	i, ok := slices.BinarySearchFunc(j.Records, line, func(r *assign.Record, line int) int { return r.Line - line })
	return ok && j.Records[i].Exact != nil
}

func flowOf(r hotline.TrafficRow) hotline.TrafficRow {
	return hotline.TrafficRow{Source: r.Source, SourcePort: r.SourcePort, Target: r.Target, TargetPort: r.TargetPort}
}

func reversed(r hotline.TrafficRow) hotline.TrafficRow {
	r.Source, r.SourcePort, r.Target, r.TargetPort = r.Target, r.TargetPort, r.Source, r.SourcePort
	return r
}
