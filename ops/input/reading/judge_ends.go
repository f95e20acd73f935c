package reading

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// checkDirection applies a person's correction, or else compares the roles with the territory.
func (j *judge) checkDirection(row *Row, r *assign.Record) {
	if keep, corrected := j.doc.Corrections.Directions[correction.Direction(row.Source, row.Target)]; corrected {
		if row.Guessed, row.Open, row.answer = row.Guessed&^values.GuessedRoles, nil, false; !keep {
			row.TrafficRow, row.swapped = reversed(row.TrafficRow), true
		}
		return
	}
	source, _ := netip.ParseAddr(row.Source)
	target, _ := netip.ParseAddr(row.Target)
	if j.side(source) < 0 && j.side(target) >= 0 || j.side(target) > 0 && j.side(source) == 0 {
		// In an unknown log, "to" and arrows may describe the answer to an attack.
		if row.Guessed |= values.AgainstBorder; row.Guessed&values.GuessedRoles != 0 || r.Logged && r.Packet.Flags != field.SYN {
			row.Open = values.NewProblem(values.Direction, correction.Direction(row.Source, row.Target))
		}
	}
}

// confirms reports whether the stated directions agree with the roles of a row.
func (j *judge) confirms(w field.Way, row *Row) bool {
	source, _ := netip.ParseAddr(row.Source)
	target, _ := netip.ParseAddr(row.Target)
	leaves := cmp.Compare(j.side(source), j.side(target))
	if j.Inbound {
		leaves = -leaves
	}
	return w&field.Unclear == 0 && (w&field.Entering == 0 || leaves < 0) && (w&field.Leaving == 0 || leaves >= 0)
}

// withEnds returns a copy of row for each pair of source and target in a record.
func (j *judge) withEnds(row Row, r *assign.Record) (rows []Row, wrong *values.Problem) {
	sources, targets, plain := slices.Compact(r.Sources), slices.Compact(r.Targets), slices.Compact(r.Plain)
	add := func(row Row, source, target values.End) {
		row.Source, row.SourcePort = source.Address(), cmp.Or(source.Port, r.SourcePort)
		row.Target, row.TargetPort = target.Address(), cmp.Or(target.Port, r.TargetPort)
		switch { // placePort deals with the other cases.
		case r.Port == 0:
		case row.TargetPort == 0 && (row.Source == "" || row.SourcePort != 0 || row.Target != "" && !r.PortAfterSource):
			row.TargetPort = r.Port
		case r.TargetPort != 0 && r.Port != r.TargetPort && row.SourcePort == 0:
			row.SourcePort, row.Guessed = r.Port, row.Guessed|values.GuessedPort
		}
		if strings.Contains(row.Protocol, "ICMP") { // Logs put its type and code where ports would be.
			row.SourcePort, row.TargetPort = 0, 0
		}
		if row.Source+row.Target != "" {
			rows = append(rows, row)
		} else {
			j.Remarks.Skip(r.Line)
		}
	}
	switch stated := len(sources) + len(targets); {
	case len(plain) == 0:
	case stated == 0 && !j.isConnection(r, plain):
		for _, e := range plain {
			// A log names its client more often than itself.
			one, source := row, j.side(e.Addr) > 0 || j.IsSource == nil && j.Inbound || r.Logged
			if one.Guessed |= values.GuessedRoles; r.TwoWay {
				one.Open = values.NewProblem(values.Direction, r.Text)
			}
			if source {
				add(one, e, values.End{})
			} else {
				add(one, values.End{}, e)
			}
		}
		return rows, nil
	case stated == 0:
		sources, targets = j.orderPair(&row, r, plain[0], plain[1])
	case len(sources) > 0 && len(targets) > 0:
		j.Remarks.NoteUnused(plain...)
	default:
		if row.Guessed |= values.GuessedRoles; len(sources) == 0 {
			sources = plain
		} else {
			targets = plain
		}
		if r.Wordy || r.Named { // Only in a typed row is the rest surely the other end.
			row.Open = values.NewProblem(values.Direction, r.Text)
		}
	}
	if len(sources) > 1 && len(targets) > 1 {
		return nil, values.NewProblem(values.Unreadable, r.Text) // The line does not say which belong together.
	}
	at := func(list []values.End, i int) values.End {
		if len(list) == 0 {
			return values.End{}
		}
		return list[min(i, len(list)-1)]
	}
	for i := range max(len(sources), len(targets)) {
		add(row, at(sources, i), at(targets, i))
	}
	return rows, nil
}

// isConnection reports whether addresses without roles are the two ends of one connection, and not
// a list.
func (j *judge) isConnection(r *assign.Record, list []values.End) bool {
	if len(list) != 2 {
		return false
	}
	if r.Connection != "" {
		return true
	}
	a, b := list[0], list[1]
	if across := j.side(a.Addr) != j.side(b.Addr); across {
		return r.TwoWay || r.Wordy || r.First.HasClock || r.Protocol != "" || a.Port|b.Port|r.SourcePort|r.TargetPort != 0
	}
	return r.TwoWay || r.SourcePort != 0 || (a.Port >= values.FirstClientPort) != (b.Port >= values.FirstClientPort) ||
		(r.Wordy || j.IsSource == nil) && (r.First.HasClock || r.Protocol != "")
}

// orderPair decides which end of a connection is the source. Order, territory and ports each give a
// hint. Two must agree, and only the order may be against them; otherwise a person decides.
func (j *judge) orderPair(row *Row, r *assign.Record, a, b values.End) (sources, targets []values.End) {
	border, ports := cmp.Compare(j.side(a.Addr), j.side(b.Addr)), 0
	if a.Port != 0 && b.Port != 0 && (a.Port >= values.FirstClientPort) != (b.Port >= values.FirstClientPort) {
		ports = cmp.Compare(a.Port, b.Port)
	}
	sure := border > 0 && ports >= 0 || border < 0 && ports < 0 || j.IsSource == nil && ports > 0
	if row.Guessed |= values.GuessedRoles; !sure || r.Wordy || r.Named || r.TwoWay && ports == 0 {
		row.Open = values.NewProblem(values.Direction, r.Text)
	}
	if sure && border < 0 {
		a, b = b, a
	}
	return []values.End{a}, []values.End{b}
}

// placePort gives a port without a side to the end that a person has chosen, or leaves it out.
func (j *judge) placePort(row *Row, r *assign.Record) {
	port := cmp.Or(r.Port, r.LoosePort)
	switch side := j.doc.Corrections.Port; {
	case port == 0, side == field.Port, port == row.SourcePort, port == row.TargetPort, strings.Contains(row.Protocol, "ICMP"):
	case row.TargetPort != 0 && (row.SourcePort != 0 || row.Source == ""): // It can be neither's.
	case side == field.SourcePort && row.SourcePort == 0 && row.Source != "":
		row.SourcePort = port
	case side == field.TargetPort && row.TargetPort == 0:
		row.TargetPort = port
	default:
		row.Unread = append(slices.Clip(row.Unread), &values.Problem{Line: r.Line, Text: strconv.Itoa(int(port)), Cause: values.PortSide})
	}
}

// usePublicEnds replaces each private end of a record whose public one is known, because another
// state sees only that. The private port goes too, even if the public one is unknown: it would lead
// a provider to another customer.
func (j *judge) usePublicEnds(r *assign.Record) {
	replace := func(list []values.End, port *uint16, public values.End) {
		for i, e := range list {
			if ipaddr.IsPublicNameOf(public.Addr, e.Addr) {
				list[i], *port = public, 0
				values.AddName(&j.Remarks.Unused, e.Address())
			} else if public.Addr != e.Addr && ipaddr.IsPublic(public.Addr) {
				values.AddName(&j.Remarks.Unused, public.Address())
			}
		}
	}
	replace(r.Sources, &r.SourcePort, r.NATSource)
	replace(r.Targets, &r.TargetPort, r.NATTarget)
}
