package form

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// This file decides which end of observed traffic is the attacker's. A log names the end that
// opened a connection as its source. In a statement, the source is the end complained of: exports
// block it, and abuse reports accuse it. The two differ when an infected computer calls its control
// server, or a victim fetches malware.
//
// [EndsSaid] holds what an officer has said about the ends, and turns rows and hits accordingly.
// Nothing else turns a row. [EndsSaid.Doubt] finds the rows about which to ask. Both are pure.
//
// There is no doubt if the incident type is infected-system, because the officer then complains of
// the caller. If a sinkhole or port 53 was called, the question says that it may be harmless.

// EndsSaid holds the answers that bear on the ends. It names addresses and not rows, so that one
// answer settles a server with all its victims, and says nothing about rows that are pasted later.
type EndsSaid struct {
	Attackers, Victims []string
	// Bystanders are ends such as a sinkhole, a resolver or a proxy. A row keeps only the computer
	// that called one, as a victim.
	Bystanders []string

	Incident   string
	Indicators []string
	// Ours holds our own addresses while the officer has not yet chosen an act. That a firewall or
	// a proxy saw one of them call out is then no proof that it attacks.
	Ours []string
}

// Named returns the addresses about which the officer has decided.
func (s EndsSaid) Named() []string { return slices.Concat(s.Attackers, s.Victims, s.Bystanders) }

// settles reports whether the officer has decided about a row, and whether that reverses it.
func (s EndsSaid) settles(row hotline.TrafficRow) (settled, reverses bool) {
	switch {
	case slices.Contains(s.Attackers, row.Source), slices.Contains(s.Bystanders, row.Target):
		return true, false
	case slices.Contains(s.Attackers, row.Target), slices.Contains(s.Bystanders, row.Source):
		return true, true
	case slices.Contains(s.Victims, row.Target):
		return true, false
	case slices.Contains(s.Victims, row.Source):
		return true, true
	}
	return false, false
}

func reversed(row hotline.TrafficRow) hotline.TrafficRow {
	row.Source, row.Target = row.Target, row.Source
	row.SourcePort, row.TargetPort = row.TargetPort, row.SourcePort
	return row
}

// turn returns a row with the attacker's end as its source. ok is false if nothing is left of it.
func (s EndsSaid) turn(row hotline.TrafficRow) (_ hotline.TrafficRow, ok bool) {
	if _, reverses := s.settles(row); reverses {
		row = reversed(row)
	}
	if !slices.Contains(s.Bystanders, row.Target) {
		return row, true
	}
	row.Target, row.TargetPort = "", 0
	if !slices.Contains(s.Attackers, row.Source) {
		row = reversed(row)
	}
	return row, row.Source+row.Target != ""
}

// Turn returns our own observations with the attacker's end as the source of each row.
func (s EndsSaid) Turn(t hotline.Traffic) hotline.Traffic {
	if len(s.Named()) == 0 {
		return t
	}
	turned := hotline.Traffic{Omitted: t.Omitted}
	for _, row := range t.Rows {
		if row, ok := s.turn(row); ok {
			turned.Rows = append(turned.Rows, row)
		}
	}
	return turned
}

// Correct returns pasted texts with a correction for each row that the officer has settled, so that
// the reader neither asks about its direction nor doubts it.
func (s EndsSaid) Correct(c reading.Context, texts []string) []string {
	if len(s.Named()) == 0 {
		return texts
	}
	return seq.Map(texts, func(text string) string {
		read, err := reading.Read(c, text)
		if err != nil {
			return text // the form reports it
		}
		lines := []string{text}
		for _, row := range read.Rows {
			if settled, reverses := s.settles(row.TrafficRow); reverses {
				lines = append(lines, row.Swap())
			} else if settled {
				lines = append(lines, row.Confirm())
			}
		}
		return strings.Join(seq.Unique(lines), "\n")
	})
}

// TurnRead is Turn for the rows of texts from Correct. It changes r.
func (s EndsSaid) TurnRead(r *reading.Result) {
	var rows []reading.Row
	for _, row := range r.Rows {
		turned, ok := s.turn(row.TrafficRow)
		if ok {
			row.TrafficRow = turned
			rows = append(rows, row)
		}
	}
	r.Rows = rows
}

var opposites = map[hotline.HitDirection]hotline.HitDirection{
	hotline.HitOutbound: hotline.HitInbound, hotline.HitInbound: hotline.HitOutbound}

// TurnHit returns the desk's copy of a hit, which may be nil, with its ends as the officer has
// said. All that a desk takes from a hit then fits. An adopted inquiry is another party's word, and
// stays.
func (s EndsSaid) TurnHit(h *hotline.Hit) (*hotline.Hit, error) {
	if h == nil || h.Source == sensor.SourceInquiry {
		return h, nil
	}
	var servers, others []string
	for _, target := range h.To {
		if _, reverses := s.settles(hotline.TrafficRow{Source: h.From[0], Target: target}); reverses {
			servers = append(servers, target)
		} else if !slices.Contains(s.Bystanders, target) {
			others = append(others, target)
		}
	}
	turned := *h
	switch {
	case len(others) == len(h.To):
		return h, nil
	case len(servers) == 0 && len(others) == 0:
		turned.Nature = hotline.HitInfected
	case len(others) == 0:
		turned.From, turned.To = servers, h.From
		turned.FromTotal, turned.ToTotal = uint(len(servers)), h.FromTotal
		turned.Direction = cmp.Or(opposites[h.Direction], h.Direction)
		turned.Nature, turned.RolesConfirmed = hotline.HitAttack, true
		turned.Port, turned.PortTotal, turned.Hint = 0, 0, nil
	default: // The sources also attack others. Only the rows can say both.
		turned.To = others
		turned.ToTotal -= uint(len(h.To) - len(others))
	}
	err := turned.SetTraffic(s.Turn(h.Traffic()))
	return &turned, err
}

// RowsOfHit returns the rows of a hit, or else rows without a time that hold its addresses.
func RowsOfHit(h *hotline.Hit) []hotline.TrafficRow {
	rows := h.Traffic().Rows
	if len(rows) > 0 {
		return rows
	}
	for i := range max(len(h.From), len(h.To)) {
		row := hotline.TrafficRow{Source: h.From[i%len(h.From)], TargetPort: h.Port}
		if len(h.To) > 0 {
			row.Target = h.To[i%len(h.To)]
		}
		rows = append(rows, row)
	}
	return rows
}

// OriginsOfHit returns the sources of a hit, without those that its rows name only as victims, and
// without 0.0.0.0, which stands for an unknown address.
func OriginsOfHit(h *hotline.Hit) []string {
	rows := h.Traffic().Rows
	return slices.DeleteFunc(slices.Clone(h.From), func(addr string) bool {
		if addr == netip.IPv4Unspecified().String() {
			return true
		}
		return slices.ContainsFunc(rows, func(row hotline.TrafficRow) bool { return row.Target == addr }) &&
			!slices.ContainsFunc(rows, func(row hotline.TrafficRow) bool { return row.Source == addr })
	})
}
