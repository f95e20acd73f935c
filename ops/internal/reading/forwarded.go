package reading

import (
	"slices"

	"example.org/hotline/ops/internal/ipscope"
	"example.org/hotline/ops/internal/reading/internal/assign"
	"example.org/hotline/ops/internal/reading/internal/scan"
	"example.org/hotline/ops/internal/reading/internal/values"
)

// forwardedKey names the one doubt about all lines with a forwarded address.
const forwardedKey = "forwarded"

// forwarding is what a stream knows about those lines.
type forwarding struct {
	shown     int  // how many forwarded addresses the doubt's line has, up to three
	isForeign bool // one of the addresses is outside our networks
}

// settleForwarded gives a record with a forwarded address the source that a person has chosen. It
// returns false if the record is held or left out instead.
func (s *stream) settleForwarded(r *assign.Record) bool {
	chain := r.Forwarded
	if r.SourceIsChain && len(r.Sources) > 1 {
		all := r.Sources
		chain = slices.DeleteFunc(slices.Clone(all), func(e values.End) bool { return !ipscope.IsPublic(e.Addr) })
		r.Sources = all[len(all)-1:]
		if len(chain) > 0 {
			r.Sources = chain[len(chain)-1:]
		}
	}
	if len(r.Sources) != 1 || !slices.ContainsFunc(chain, func(e values.End) bool { return e.Addr != r.Sources[0].Addr }) {
		return true
	}
	switch s.decided[forwardedKey] {
	case CountThem:
	case UseFirst:
		r.Sources, r.SourcePort = chain[:1], 0 // The port is the proxy's.
	case UseLast:
		r.Sources, r.SourcePort = chain[len(chain)-1:], 0
	case UseSecondLast:
		r.Sources, r.SourcePort = []values.End{secondLast(chain)}, 0
	case LeaveOut:
		s.LeftOut++
		return false
	default:
		s.holdForwarded(r, chain)
		return false
	}
	return true
}

// secondLast returns the client of the outer of two proxies. A request that went straight to the
// inner one has only its client in the chain.
func secondLast(chain []values.End) values.End { return chain[max(len(chain)-2, 0)] }

// holdForwarded counts a record for the doubt. Its example is a long chain if the log has one,
// because only that shows how the answers differ.
func (s *stream) holdForwarded(r *assign.Record, chain []values.End) {
	first, last := chain[0], chain[len(chain)-1]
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
		way := func(a Action, source values.End) Way {
			w := d.decision(a)
			w.Source = source.Address()
			return w
		}
		d.Line, d.Text, d.Ways = r.Line, scan.Shorten(r.Text), nil
		if !r.SourceIsChain {
			d.Ways = append(d.Ways, way(CountThem, r.Sources[0]))
		}
		d.Ways = append(d.Ways, way(UseLast, last))
		if length > 1 {
			d.Ways = append(d.Ways, way(UseSecondLast, secondLast(chain)), way(UseFirst, first))
		}
		d.Ways = append(d.Ways, d.decision(LeaveOut))
		s.shown = length
	}
	s.isForeign = s.isForeign || s.context.Territory().Side(last.Addr) >= 0
	d.Lines++
	s.Held++
}

// assumeForwarded lets a script go on if the log is not that of a server behind a proxy. One
// forged header must stop nothing, and neither must a field with the server's own address.
func (s *stream) assumeForwarded() {
	d := s.doubtOf(forwardedKey)
	if d == nil {
		return
	}
	if isRare := 2*d.Lines <= s.Counted+s.Held+s.LeftOut; isRare || !s.isForeign {
		d.Assumed = d.decision(CountThem).Answer
	}
}
