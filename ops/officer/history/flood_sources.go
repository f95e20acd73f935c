package history

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/seq"
)

// This file alone counts sources. A source is a distinct source address. A row that did not fit is
// a line of a log, and may repeat a source. A hash or a name is no source at all.

// SourceCount is how many sources some statements show.
type SourceCount struct {
	Count   uint64
	AtLeast bool // the statements do not show whether there are more
	// Named holds those of the sources that the statements name.
	Named []string
}

// SourcesIn counts the sources of one body.
func SourcesIn(body hotline.Body) SourceCount { return countSources(body, IsRound(body)) }

// SourcesOf is SourcesIn for a statement of a case, which may be the correction of a round.
func SourcesOf(f *casefile.File, x *casefile.Statement) SourceCount {
	return countSources(x.Body, isRoundOf(f, x))
}

func countSources(body hotline.Body, isRound bool) (c SourceCount) {
	t := TrafficOf(body)
	named := seq.Map(t.Rows, func(row hotline.TrafficRow) string { return row.Source })
	var wide []netip.Prefix
	for _, network := range listedNetworks(body) {
		if network.IsSingleIP() {
			named = append(named, network.Addr().String())
		} else {
			wide = append(wide, network)
		}
	}
	c.Named = seq.Without(seq.Unique(named), "")
	c.Count = uint64(len(c.Named))
	c.AtLeast = t.Omitted > 0 || hasSampleNote(body)

	for _, network := range wide {
		// Nothing says how many of its addresses attack.
		if !slices.ContainsFunc(c.Named, func(source string) bool { return network.Contains(Addr(source)) }) {
			c.Count, c.AtLeast = max(c.Count, 1), true
		}
	}
	if isRound && t.Omitted > 0 {
		least, isExact := sourcesOfList(t)
		c.AtLeast = !isExact || uint64(len(c.Named)) != uint64(len(t.Rows))
		c.Count = max(c.Count, least)
	}
	return c
}

// sourcesOfList returns the least number of sources in the list of which a round has a sample. A
// list has one row for each pair of source and target, and its sample gives each target a row
// before any gets a second.
func sourcesOfList(sample hotline.Traffic) (least uint64, isExact bool) {
	pairs := seq.Unique(seq.Map(sample.Rows, func(row hotline.TrafficRow) [2]string { return [2]string{row.Source, row.Target} }))
	targets := len(seq.Unique(seq.Map(sample.Rows, func(row hotline.TrafficRow) string { return row.Target })))
	isOfList := len(pairs) == len(sample.Rows)
	hasAllTargets := sample.HasTargets() && (targets == 1 || targets < len(pairs))
	if !isOfList || !hasAllTargets {
		return 0, false
	}
	rows, most := uint64(len(pairs))+sample.Omitted, uint64(targets) // a source has at most a row for each
	return (rows + most - 1) / most, targets == 1
}

// listedNetworks returns the addresses and networks among all that a body lists.
func listedNetworks(body hotline.Body) (list []netip.Prefix) {
	for _, value := range casefile.Listed(body) {
		if IsSource(value) {
			list = append(list, indicators.Networks([]string{value})...)
		}
	}
	return list
}

// IsSource reports whether a listed value is an address or a network, and no hash, name or link.
func IsSource(value string) bool {
	_, notAddress := netip.ParseAddr(value)
	_, notNetwork := netip.ParsePrefix(value)
	return notAddress == nil || notNetwork == nil
}

// hasSampleNote reports whether a body says that rows were left out, without their number.
func hasSampleNote(body hotline.Body) bool {
	facts := cmp.Or(IncidentFactsOf(body), new(hotline.Facts))
	var text string
	switch b := body.(type) {
	case *hotline.Progress:
		text = b.Text
	case *hotline.Information:
		text = b.Text
	}
	return values.HasNote(values.SampleNote, facts.Indicators, text)
}

// Union counts the sources that are in either of two counts. Those that are not named may be in
// both.
func (c SourceCount) Union(other SourceCount) SourceCount {
	named := seq.Union(c.Named, other.Named)
	hasUnnamed := c.Count > uint64(len(c.Named)) || other.Count > uint64(len(other.Named))
	isOpen := hasUnnamed && c.Count > 0 && other.Count > 0
	return SourceCount{Count: max(uint64(len(named)), c.Count, other.Count), AtLeast: c.AtLeast || other.AtLeast || isOpen,
		Named: named}
}

// Plus is Union for the sources of different states. Unless both name the same address, as in one
// request to both, each has only its own.
func (c SourceCount) Plus(other SourceCount) SourceCount {
	sum := c.Union(other)
	if !seq.Overlap(c.Named, other.Named) {
		sum.Count, sum.AtLeast = c.Count+other.Count, c.AtLeast || other.AtLeast
	}
	return sum
}

// Without returns the count without some of the sources that it names.
func (c SourceCount) Without(sources []string) SourceCount {
	named := seq.Without(c.Named, sources...)
	c.Count -= uint64(len(c.Named) - len(named))
	c.Named = named
	return c
}

// RetractedSources returns the addresses that the listings of a case have only as retracted, even
// if another state's statement still repeats them. It leaves out those that were taken back under
// a label stricter than the given one.
func RetractedSources(f *casefile.File, listings []indicators.Listing, label hotline.TLP) []string {
	var retracted, kept []string
	for _, l := range listings {
		source := asSource(cmp.Or(l.Row.Source, l.Network, l.Indicator))
		if l.State == indicators.Retracted {
			retracted = append(retracted, source)
		} else {
			kept = append(kept, source)
		}
	}
	for _, by := range f.Retractions() {
		if x := f.Find(by.Re); x != nil && by.TLP < label {
			kept = append(kept, seq.Map(casefile.Listed(x.Body), asSource)...)
		}
	}
	return seq.Without(retracted, kept...)
}

// asSource spells a listed value as [SourceCount.Named] does.
func asSource(value string) string {
	if network, err := netip.ParsePrefix(value); err == nil && network.IsSingleIP() {
		return network.Addr().String()
	}
	return value
}

// Number returns "5" or "at least 5".
func (c SourceCount) Number(b *codebook.Book) string {
	number := strconv.FormatUint(c.Count, 10)
	if c.AtLeast {
		return b.Text("situation.at-least", "count", number)
	}
	return number
}

// Text returns the number with the word for sources.
func (c SourceCount) Text(b *codebook.Book) string {
	return b.Say("sample-sources", "count", c.Number(b))
}

// SampleNote says how many of all sources some statements of a case name, if they are only a sample
// of a flood. Otherwise it returns "". It does not count statements that were taken back.
func SampleNote(b *codebook.Book, f *casefile.File, statements ...*casefile.Statement) string {
	var all SourceCount
	isSample := false
	for _, x := range statements {
		if x == nil || IsTakenBack(f, x) {
			continue
		}
		isSample = isSample || TrafficOf(x.Body).Omitted > 0 && isRoundOf(f, x)
		own := SourcesOf(f, x)
		hasMore := own.AtLeast || own.Count > uint64(len(own.Named))
		if hasMore || !seq.Covers(all.Named, own.Named) {
			all = all.Union(own)
		}
	}
	if !isSample {
		return ""
	}
	return b.Say("sample-part", "shown", strconv.Itoa(len(all.Named)), "total", all.Number(b))
}

// SourcesOfAttack counts the sources that the statements of an attack name. Of a flood, it counts
// the newest round with what was added since, and also returns the count of the first round.
func SourcesOfAttack(f *casefile.File, lists []*casefile.Statement) (now, first SourceCount) {
	rounds := Rounds(f, lists)
	if len(rounds) == 0 {
		for _, x := range lists {
			now = now.Union(SourcesOf(f, x))
		}
		return now, now
	}

	newest := NewestRound(f, lists)
	now = SourcesOf(f, newest)
	for _, x := range lists {
		if LastTraffic(f, x) <= LastTraffic(f, newest) {
			continue
		}
		if later := SourcesOf(f, x); later.AtLeast || !seq.Covers(now.Named, later.Named) {
			now = now.Union(later)
		}
	}
	oldest := slices.MinFunc(rounds, func(x, y *casefile.Statement) int { return cmp.Compare(LastTraffic(f, x), LastTraffic(f, y)) })
	return now, SourcesOf(f, oldest)
}
