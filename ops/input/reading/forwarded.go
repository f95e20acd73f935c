package reading

import (
	"net/netip"
	"slices"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// forwardedKey names the one doubt about all lines with a forwarded address.
const forwardedKey = correction.ForwardedLines

// forwarding is what a stream knows about those lines.
type forwarding struct {
	shown   int                // how many forwarded addresses the doubt's line has, up to three
	linesOf map[netip.Addr]int // how many requests each address has passed on; at most two for a line
}

// settleForwarded gives a record with a forwarded address the source that a person has chosen. It
// returns false if the record is held or left out instead.
func (s *stream) settleForwarded(r *assign.Record) bool {
	chain := r.Chain()
	if chain == nil {
		return true
	}
	proxies, ok := r.Choose(correction.Forwarded(s.decided[forwardedKey]), chain)
	for _, addr := range proxies {
		s.linesOf[addr]++
	}
	switch {
	case ok:
	case s.decided[forwardedKey] == LeaveOut:
		s.LeftOut++
	default:
		s.holdForwarded(r, chain)
	}
	return ok
}

// proxies returns the addresses that have passed on requests. Unless a person has said that there
// is a proxy, one line does not make one: it may be an attacker's forged header.
func (s *stream) proxies() map[netip.Addr]bool {
	isConfirmed := slices.Contains([]Action{UseFirst, UseLast, UseSecondLast}, s.decided[forwardedKey])
	set := map[netip.Addr]bool{}
	for addr, lines := range s.linesOf {
		if isConfirmed || lines > 1 {
			set[addr] = true
		}
	}
	return set
}

// holdForwarded counts a record for the doubt. Its example is a long chain if the log has one,
// because only that shows how the answers differ.
func (s *stream) holdForwarded(r *assign.Record, chain []values.End) {
	last := chain[len(chain)-1]
	d := s.doubtOf(forwardedKey)
	if d == nil {
		d = &Doubt{Kind: DoubtRoles, key: forwardedKey}
		s.Doubts = append(s.Doubts, d)
	}
	length := 1
	if slices.ContainsFunc(chain, func(e values.End) bool { return e.Addr != last.Addr }) {
		length = min(len(chain), 3)
	}
	if length > s.shown {
		way := func(a Action) Way {
			w := d.decision(a)
			source, _, _ := r.Chosen(correction.Forwarded(a), chain)
			w.Source = source.Address()
			return w
		}
		d.Line, d.Text, d.Ways = r.Line, values.Shorten(r.Text), nil
		if !r.SourceIsChain {
			d.Ways = append(d.Ways, way(CountThem))
		}
		d.Ways = append(d.Ways, way(UseLast))
		if length > 1 {
			d.Ways = append(d.Ways, way(UseSecondLast), way(UseFirst))
		}
		d.Ways = append(d.Ways, d.decision(LeaveOut))
		s.shown = length
	}
	d.Lines++
	s.Held++
}

// ForwardedOffers returns the choices that settle the first question of a pasted text, if that is
// about a forwarded address. Unlike a mapping, each also serves the next text of the same server,
// whatever chains its clients send.
func ForwardedOffers(c Context, text string) (list []Offer) {
	asked, err := Read(c, text)
	if err != nil || asked.Unassigned == nil {
		return nil
	}
	line := asked.Unassigned.Line
	for _, choice := range []correction.Forwarded{correction.Connected, correction.Last, correction.SecondLast, correction.First} {
		read, err := Read(c, correction.Correct(text, choice.Correction()))
		if err != nil || lineOf(read.Unassigned) == line {
			break
		}
		i := slices.IndexFunc(read.Rows, func(row Row) bool { return row.Line == line })
		isNew := i >= 0 && !slices.ContainsFunc(list, func(o Offer) bool { return o.Rows[0].Source == read.Rows[i].Source })
		if isNew {
			list = append(list, Offer{choice.Correction(), read.Rows[i : i+1]})
		}
	}
	return list
}
