package sensor

import (
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
)

// maxSampleRows limits the connections sampled for one hit to about as many as fit in the hit's
// notes. Its notes hold about this many.
const maxSampleRows = 16

// trafficSample keeps some of a hit's connections. It prefers those that add a party, then a
// network of targets, a target and a source, so that a loud victim does not crowd out a quiet one
// in another state.
type trafficSample struct {
	partiesOf func(netip.Addr) string // may be nil
	rows      []sampleRow
	// weakest is the index of the row to replace next, the one that adds least variety, and
	// weakestGain is its score. Both are set once the sample is full.
	weakest, weakestGain int
}

// sampleRow summarises the events between one source and one target: their number, and the first
// and last time.
type sampleRow struct {
	source, target netip.AddrPort
	first, last    hotline.Time
	count          uint64
	parties        string // those that list the target
}

// addEvent counts an event. An event whose time is only that of its report gives no row: with a
// wrong time, a provider would find the wrong subscriber.
func (s *trafficSample) addEvent(e *event) {
	if e.notes&(noteUndated|noteReported) != 0 {
		return
	}
	at := hotline.TimeOf(e.at)
	row := sampleRow{source: addrPortOrZero(e.from, e.sourcePort), target: addrPortOrZero(e.to, e.port),
		first: at, last: max(at, hotline.TimeOf(e.until)), count: uint64(max(e.attempts, 1))}
	if row.source.IsValid() || row.target.IsValid() {
		s.insertRow(row)
	}
}

// addrPortOrZero joins an address and a port. It returns the zero value if the address is missing
// or unspecified.
func addrPortOrZero(addr netip.Addr, port uint16) netip.AddrPort {
	if !addr.IsValid() || addr.IsUnspecified() {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(addr, port)
}

func (s *trafficSample) insertRow(row sampleRow) {
	for i := range s.rows {
		if r := &s.rows[i]; r.source == row.source && r.target == row.target {
			r.first, r.last, r.count = min(r.first, row.first), max(r.last, row.last), r.count+row.count
			return
		}
	}
	if s.partiesOf != nil && row.target.IsValid() {
		row.parties = s.partiesOf(row.target.Addr())
	}
	switch {
	case len(s.rows) < maxSampleRows:
		s.rows = append(s.rows, row)
	case row.addressDiversityGain(s.rows, s.weakest) > s.weakestGain:
		s.rows[s.weakest] = row
	default:
		return
	}
	if len(s.rows) < maxSampleRows {
		return
	}
	for i := range s.rows {
		if gain := s.rows[i].addressDiversityGain(s.rows, i); i == 0 || gain <= s.weakestGain {
			s.weakest, s.weakestGain = i, gain
		}
	}
}

// Scores for the kinds of variety that a row can add to a sample. Each outweighs all earlier ones
// together.
const (
	newSource = 1 << iota
	newTarget
	newSite   // a target in a new /24 (IPv6: /48)
	newRegion // a target in a new /16 (IPv6: /32)
	newParty
)

// addressDiversityGain rates how much variety r adds to rows, ignoring the row at ignoredIndex.
func (r *sampleRow) addressDiversityGain(rows []sampleRow, ignoredIndex int) int {
	gain := newSource | newTarget | newSite | newRegion
	if r.parties != "" {
		gain |= newParty
	}
	target := r.target.Addr()
	siteBits, regionBits := 24, 16
	if target.Is6() {
		siteBits, regionBits = 48, 32
	}
	site, region := netip.PrefixFrom(target, siteBits), netip.PrefixFrom(target, regionBits)
	for i := range rows {
		if i == ignoredIndex {
			continue
		}
		if rows[i].source.Addr() == r.source.Addr() {
			gain &^= newSource
		}
		if rows[i].parties == r.parties {
			gain &^= newParty
		}
		switch other := rows[i].target.Addr(); {
		case other == target:
			gain &= newSource
		case gain&newSite != 0 && site.Contains(other):
			gain &^= newSite | newRegion
		case gain&newRegion != 0 && region.Contains(other):
			gain &^= newRegion
		}
	}
	return gain
}

// toTraffic returns the rows of a hit, those that add most first, because the notes may not hold
// all. Each of the hit's events that is in no row counts as one row left out.
func (s *trafficSample) toTraffic(h *hotline.Hit) (t hotline.Traffic) {
	rows, covered := slices.Clone(s.rows), uint64(0)
	for n := range rows {
		best, bestGain := n, -1
		for i := n; i < len(rows); i++ {
			if gain := rows[i].addressDiversityGain(rows[:n], -1); gain > bestGain {
				best, bestGain = i, gain
			}
		}
		row := rows[best]
		copy(rows[n+1:], rows[n:best])
		rows[n] = row
		t.Rows = append(t.Rows, row.toTrafficRow(h.Protocol))
		covered += row.count
	}
	if len(rows) > 0 && h.Count > covered {
		t.Omitted = h.Count - covered
	}
	return t
}

func (r *sampleRow) toTrafficRow(protocol string) hotline.TrafficRow {
	row := hotline.TrafficRow{First: r.first, Protocol: protocol, Count: r.count}
	if r.last > r.first {
		row.Last = r.last
	}
	if r.source.IsValid() {
		row.Source, row.SourcePort = r.source.Addr().String(), r.source.Port()
	}
	if r.target.IsValid() {
		row.Target, row.TargetPort = r.target.Addr().String(), r.target.Port()
	}
	if protocol == "UNKNOWN" || protocol == "OTHER" || row.Validate() != nil {
		// The row omits a protocol that it cannot express; the hit still names it.
		row.Protocol = ""
	}
	return row
}

// formatRows returns the rows in their text form, for the state file.
func (s *trafficSample) formatRows() (lines []string) {
	for i := range s.rows {
		lines = append(lines, s.rows[i].toTrafficRow("").String())
	}
	return lines
}

func (s *trafficSample) parseAndInsertRows(lines []string) error {
	for _, line := range lines {
		r, err := hotline.ParseTrafficRow(line)
		if err != nil {
			return err
		}
		// ParseTrafficRow has checked that each address is valid or empty.
		source, _ := netip.ParseAddr(r.Source)
		target, _ := netip.ParseAddr(r.Target)
		s.insertRow(sampleRow{source: addrPortOrZero(source, r.SourcePort), target: addrPortOrZero(target, r.TargetPort),
			first: r.First, last: max(r.First, r.Last), count: r.Count})
	}
	return nil
}

// addTrafficToNotes puts rows into a hit's notes. If the note flags leave no room for them, the
// note flags stay, since they say how far the hit can be trusted, and the hit still lists its
// addresses.
func addTrafficToNotes(h *hotline.Hit, t hotline.Traffic) {
	if err := h.SetTraffic(t); err != nil && len(h.Notes) < hotline.MaxHitNotes {
		h.Notes = append(h.Notes, "the times and ports of single connections are left out: the feed has them")
	}
}
