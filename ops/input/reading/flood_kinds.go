package reading

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// This file asks about the kinds of lines in a log that no known format explains. See
// [assign.LineKind].

const (
	// maxKinds limits the kinds that a reading tells apart. The lines of any others are unread.
	maxKinds = 1024
	// maxKindDoubts limits those that it asks about at once.
	maxKindDoubts = 16
)

// heldKind is a kind of line about which nobody has decided.
type heldKind struct {
	Doubt
	alone   int                   // how many of its lines no other doubt holds
	sources map[netip.Addr]uint64 // what they would count
}

// heldKinds collects them for a stream.
type heldKinds struct {
	byName  map[string]*heldKind
	entries int // in the sources of all
}

// hold counts a row for its kind, and returns false if there is no room for that. isAlone is set if
// nothing else holds its line.
func (h *heldKinds) hold(row *Row, text string, isAlone bool) bool {
	k := h.byName[row.kind.Name]
	if k == nil && len(h.byName) == maxKinds || h.entries == MaxFloodRows {
		return false
	}
	if k == nil {
		k = &heldKind{sources: map[netip.Addr]uint64{}}
		k.Doubt = Doubt{Kind: DoubtUnlisted, Line: row.Line, Text: excerpt(text, row.Source), Row: *row, key: row.kind.Name}
		k.Ways = []Way{
			{Action: CountThem, Answer: correction.CountKind(k.key)},
			{Action: LeaveOut, Answer: correction.LeaveOutKind(k.key)}}
		h.byName[k.key] = k
	}

	k.Lines++
	if isAlone {
		k.alone++
	}
	source, _ := netip.ParseAddr(row.Source)
	if k.sources[source] == 0 {
		h.entries++
	}
	k.sources[source] = sum(k.sources[source], max(row.Count, 1))
	return true
}

// settle is [stream.decide] for a row that may also be of an unknown kind. It swaps the row if a
// person has said so. hasRoom is false if the row can neither count nor be held.
func (s *stream) settle(row *Row, r *assign.Record, again bool) (_ Action, hasRoom bool) {
	if counts, isDecided := s.records.Corrections.Counts(row.kind.Name); isDecided && !counts {
		return LeaveOut, true
	}
	action := s.decide(row, r.Text, again)
	if action == Swap { // That answer was about the example, which may be of another kind.
		row.TrafficRow = row.Reversed()
		row.kind = s.judge.kindOf(row, r)
	}

	counts, isDecided := s.records.Corrections.Counts(row.kind.Name)
	lacksTime := action != "" && row.Guessed&values.NoTime != 0
	switch {
	case row.kind.Name == "", counts, action == LeaveOut, lacksTime:
		return action, true
	case isDecided:
		return LeaveOut, true
	}
	return "", s.held.hold(row, s.records.TextOf(r.Line), action != "" && !again)
}

// askAboutKinds keeps the doubts about the largest kinds that would add a source: one that the
// other lines do not count as often. The lines of a kind that adds none stay out without a
// question. They could at most double a count, or make an attacker of a server that we called and
// that called us.
func (l *Flood) askAboutKinds() {
	if len(l.kinds) == 0 {
		return
	}
	counted := map[netip.Addr]uint64{}
	for _, p := range l.pairs {
		counted[p.source] = sum(counted[p.source], p.count)
	}

	slices.SortFunc(l.kinds, func(a, b *heldKind) int { return cmp.Or(b.Lines-a.Lines, a.Line-b.Line) })
	asked := 0
	for _, k := range l.kinds {
		if !k.addsTo(counted) {
			l.Held -= k.alone
			l.Repeating += k.alone
		} else if asked < maxKindDoubts {
			l.Doubts = append(l.Doubts, &k.Doubt)
			asked++
		}
	}
	l.kinds = nil
}

func (k *heldKind) addsTo(counted map[netip.Addr]uint64) bool {
	for source, n := range k.sources {
		if n > counted[source] {
			return true
		}
	}
	return false
}
