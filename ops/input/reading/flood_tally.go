package reading

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
)

// ErrNoTarget says that the officer has chosen no target.
var ErrNoTarget = errors.New("no target is chosen: name the address that is attacked")

// TargetChoice is the officer's choice of what is attacked.
type TargetChoice struct {
	// Chosen has those of the log's targets that count, as single addresses or as networks.
	Chosen []netip.Prefix
	// Server is the target of the lines that name none. If it is zero, they do not count. If it is
	// public, it also replaces each chosen target that is private.
	Server netip.Addr
}

// Source is one address from which the chosen targets got traffic.
type Source struct {
	Addr  netip.Addr
	Count uint64 // for all chosen targets together

	pairs []pair // the busiest target first
}

// Sources is a list of sources, the busiest first.
type Sources []Source

// Count returns the sum of the sources' counts.
func (list Sources) Count() (n uint64) {
	for _, s := range list {
		n = sum(n, s.Count)
	}
	return n
}

// Rows returns a row for each source and target, in the order of the sources. Its time, protocol
// and ports are those of one real observation, the earliest. Count and Last cover all of them.
func (list Sources) Rows() []hotline.TrafficRow {
	rows := make([]hotline.TrafficRow, 0, len(list))
	for _, s := range list {
		for i := range s.pairs {
			rows = append(rows, s.pairs[i].row())
		}
	}
	return rows
}

// Tally has every source of the chosen targets, ordinary visitors included.
type Tally struct {
	Sources Sources
	// Chosen and Others divide the log's Targets.
	Chosen, Others []FloodTarget
	Public         netip.Addr // what has replaced the private ones among Chosen, or zero
}

// Tally sums the counts of each source for some targets.
func (l *Flood) Tally(t TargetChoice) (*Tally, error) {
	if len(t.Chosen) == 0 && !t.Server.IsValid() {
		return nil, ErrNoTarget
	}
	var chosen ipaddr.Networks
	for _, network := range t.Chosen {
		chosen.Add(network)
	}
	tally, server := new(Tally), t.Server.Unmap().WithZone("")
	isRenamed := map[netip.Addr]bool{}
	for _, target := range l.Targets {
		if !chosen.Contains(target.Addr) {
			tally.Others = append(tally.Others, target)
			continue
		}
		tally.Chosen = append(tally.Chosen, target)
		if ipaddr.IsPublicNameOf(server, target.Addr) {
			isRenamed[target.Addr], tally.Public = true, server
		}
	}
	pairs := make([]pair, 0, len(l.pairs))
	for _, p := range l.pairs {
		isChosen := chosen.Contains(p.target)
		if !p.target.IsValid() || isRenamed[p.target] {
			p.target, isChosen = server, server.IsValid()
		}
		if isChosen {
			pairs = append(pairs, p)
		}
	}
	tally.Sources = sourcesOf(pairs)
	return tally, nil
}

// sourcesOf groups pairs by their source, and joins those with the same ends. It keeps the slice.
func sourcesOf(pairs []pair) (list Sources) {
	slices.SortFunc(pairs, func(a, b pair) int { return cmp.Or(a.source.Compare(b.source), a.target.Compare(b.target)) })
	for len(pairs) > 0 {
		s := Source{Addr: pairs[0].source, pairs: pairs[:0]}
		for ; len(pairs) > 0 && pairs[0].source == s.Addr; pairs = pairs[1:] {
			s.Count = sum(s.Count, pairs[0].count)
			if n := len(s.pairs); n > 0 && s.pairs[n-1].target == pairs[0].target {
				s.pairs[n-1].add(pairs[0])
			} else {
				s.pairs = append(s.pairs, pairs[0])
			}
		}
		slices.SortStableFunc(s.pairs, func(a, b pair) int { return cmp.Compare(b.count, a.count) })
		list = append(list, s)
	}
	slices.SortFunc(list, func(a, b Source) int { return cmp.Or(cmp.Compare(b.Count, a.Count), a.Addr.Compare(b.Addr)) })
	return list
}

// maxShown limits the busiest sources and the ranges that a desk shows.
const maxShown = 10

// Busiest returns the ten busiest sources.
func (t *Tally) Busiest() Sources { return t.Sources[:min(len(t.Sources), maxShown)] }

// CountRange tells how many sources have a count from Least to Most. Both are counts that occur, so
// a gap between visitors and attackers shows.
type CountRange struct {
	Least, Most uint64
	Sources     int
	AtLeast     int // the sources that Least as the least count would keep
}

// Ranges returns at most ten ranges that hold all sources, the lowest counts first. Each range
// spans at most a doubling, or a greater factor if ten would not suffice.
func (t *Tally) Ranges() []CountRange {
	for factor := uint64(2); ; factor++ {
		var list []CountRange
		for i, s := range slices.Backward(t.Sources) {
			if len(list) == 0 || s.Count >= factor*list[len(list)-1].Least {
				list = append(list, CountRange{Least: s.Count, AtLeast: i + 1})
			}
			last := &list[len(list)-1]
			last.Most = s.Count
			last.Sources++
		}
		if len(list) <= maxShown {
			return list
		}
	}
}
