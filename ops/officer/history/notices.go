package history

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/seq"
)

// Announced holds the advance notices in whose networks and windows some traffic lies. A notice may
// be a cover for an attack, so this is only shown: nothing else may depend on it.
type Announced struct {
	Notices  []Notice
	Older    []hotline.Party // they list a source, and some of their notices were not opened
	Unread   bool            // our group did not give all notices, or all retractions
	IsSample bool            // the traffic has further rows, which were not compared
}

// Notice is an advance notice that matches some traffic.
type Notice struct {
	*Entry
	Matching, Sources int  // counts of distinct addresses
	IsLate            bool // we got it after the traffic had begun
	IsForeign         bool // it names a network that its author does not list
}

// MatchNotice compares an entry with rows of traffic, of which one without a time counts as seen
// now. It returns nil unless the entry is a notice that matches. owners may be nil.
func MatchNotice(e *Entry, rows []hotline.TrafficRow, now hotline.Time, owners *Owners) *Notice {
	b, ok := e.Body.(*hotline.AdvanceNotice)
	if !ok {
		return nil
	}
	networks := seq.Map(b.Networks, func(text string) netip.Prefix {
		network, _ := netip.ParsePrefix(text) // the body was validated
		return network
	})
	n := &Notice{Entry: e}
	var sources, matching []string
	for _, row := range rows {
		source, first := Addr(row.Source), cmp.Or(row.First, now)
		if !source.IsValid() {
			continue
		}
		sources = append(sources, row.Source)
		isInWindow := first <= b.Until && b.From <= max(first, row.Last)
		if isInWindow && slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(source) }) {
			matching = append(matching, row.Source)
			n.IsLate = n.IsLate || first < e.Time
		}
	}
	if matching == nil {
		return nil
	}
	n.Matching, n.Sources = len(seq.Unique(matching)), len(seq.Unique(sources))
	n.IsForeign = owners == nil || slices.ContainsFunc(networks, func(p netip.Prefix) bool {
		// The first test is cheap, and settles a notice for the whole internet.
		return !slices.Contains(owners.Of(p.Addr()), e.From) || !owners.Covers(e.From, p)
	})
	return n
}

// doubts counts what speaks against a notice.
func (n Notice) doubts() (count int) {
	if n.IsForeign {
		count += 2
	}
	if n.IsLate {
		count++
	}
	return count
}

// InTurns returns each author's most credible notice, then each author's second, and so on. One
// author's notices then push out nobody else's.
func (a *Announced) InTurns() []Notice {
	notices := slices.Clone(a.Notices)
	slices.SortStableFunc(notices, func(a, b Notice) int { return cmp.Or(a.doubts()-b.doubts(), b.Matching-a.Matching) })
	return seq.InTurns(notices, func(n Notice) hotline.Party { return n.From })
}
