package indicators

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
)

// Desks copy: a request takes the rows of its warning, and a warning those of the inquiry that it
// adopts. A value stays that of the party whose statement first had it. The order is that of our
// log, because a party could back-date its own time of signing.

// claim is what the reports say about one row, indicator or network.
type claim struct {
	first   int // position of the first report that has it
	owner   string
	label   hotline.TLP // the widest under which the owner has named it
	passOn  bool        // the owner allows passing it on
	readers []hotline.Party
	source  string // of an address that is the source in a row of the owner: as that row spells it

	stands    bool      // a statement that the owner has sent still names it
	retracted time.Time // of the owner's last retraction of a statement with it

	kept    bool      // a statement of the owner names it, and no later list replaces that
	dropped time.Time // of the owner's last list that replaced one with it
}

func (c *claim) takenBack() bool { return !c.stands && !c.retracted.IsZero() }

// claims holds the claim to each value, in one spelling.
type claims struct {
	of    map[listed]*claim
	parts map[string][]listed // see partsOf
	words map[string][]word   // each party's words on the traffic that stand, the oldest first
	// accusing holds the parties that have a statement with a source that stands.
	accusing map[string]bool
	// retractions holds the position of each party's last retraction with a time of signing.
	retractions map[signing]int
}

// word is a statement that says whether the traffic continues, with its position in the log.
type word struct {
	*Report
	position int
}

type signing struct {
	party string
	at    int64
}

// newClaims returns nil if all reports are of one party, which then has copied nothing.
func newClaims(reports []Report) *claims {
	if i := slices.IndexFunc(reports, func(r Report) bool { return r.Background != nil }); i >= 0 {
		reports = reports[i].Background
	}
	if !slices.ContainsFunc(reports, func(r Report) bool { return r.Party != reports[0].Party }) {
		return nil
	}
	all := &claims{of: map[listed]*claim{}, parts: map[string][]listed{}, words: map[string][]word{},
		accusing: map[string]bool{}, retractions: map[signing]int{}}
	for i := range reports {
		r := &reports[i]
		if r.Confirms != 0 && r.Retracted.IsZero() {
			all.words[r.Party] = append(all.words[r.Party], word{r, i})
		}
		if r.Kind == hotline.KindRetract {
			all.retractions[signing{r.Party, r.Time.UnixMilli()}] = i
		}
		for _, x := range r.listings() {
			if x.row.Source != "" && r.Retracted.IsZero() && r.holdsPresentList() {
				all.accusing[r.Party] = true
			}
			for _, key := range append(all.partsOf(x), canonical(x), withoutTargets(x)) {
				all.add(key, i, r)
			}
			if c := all.ownedBy(listed{indicator: x.row.Source}, r); c != nil {
				c.source = x.row.Source
			}
		}
	}
	for _, words := range all.words {
		slices.SortStableFunc(words, func(a, b word) int { return a.Time.Compare(b.Time) })
	}
	return all
}

func (all *claims) add(key listed, position int, r *Report) {
	c := all.of[key]
	if c == nil {
		c = &claim{first: position, owner: r.Party}
		all.of[key] = c
	}
	for _, p := range append(slices.Clip(r.To), hotline.Party(r.Party)) {
		if !slices.Contains(c.readers, p) {
			c.readers = append(c.readers, p)
		}
	}
	if r.Party != c.owner {
		return
	}
	c.label, c.passOn = max(c.label, r.TLP), c.passOn || r.PassOn
	switch {
	case r.Retracted.After(c.retracted):
		c.retracted = r.Retracted
	case r.Retracted.IsZero() && r.Kind != hotline.KindDetection && r.Kind != hotline.KindAssessment:
		c.stands = true // those two cannot be retracted, and so prove nothing by standing
	}
}

// ownedBy returns the claim to a value if the author of r is its owner, or nil.
func (all *claims) ownedBy(x listed, r *Report) *claim {
	if all == nil {
		return nil
	}
	if c := all.of[canonical(x)]; c != nil && c.owner == r.Party {
		return c
	}
	return nil
}

// keep notes that r names a value, and that no later list replaces r.
func (all *claims) keep(x listed, r *Report) {
	if c := all.ownedBy(x, r); c != nil {
		c.kept = true
	}
}

// drop notes that r names a value, and when a later list replaced r.
func (all *claims) drop(x listed, r *Report, at time.Time) {
	if c := all.ownedBy(x, r); c != nil {
		c.dropped = at
	}
}

// canonical spells an indicator or a network in one way. A network of one is its address.
func canonical(x listed) listed {
	return listed{row: x.row, indicator: ipaddr.Plain(x.indicator + x.network)}
}

// withoutTargets returns a value as a desk passes it on to others than the victim.
func withoutTargets(x listed) listed {
	x.row.Target = ""
	x.indicator = ipaddr.Replace(x.indicator, "[target]", func(netip.Addr) bool { return true })
	return canonical(x)
}

// partsOf returns the source of a row, or the addresses and names in an indicator. A desk makes
// indicators and networks of these.
func (all *claims) partsOf(x listed) []listed {
	text := x.row.Source + x.indicator + x.network
	list, known := all.parts[text]
	if network, err := netip.ParsePrefix(text); known || text == "" || err == nil && !network.IsSingleIP() {
		return slices.Clip(list)
	}
	add := func(value string) { list = append(list, canonical(listed{indicator: value})) }
	for _, addr := range ipaddr.In(text) {
		if addr.Is4() || list == nil { // a second IPv6 address may be another reading of the first
			add(addr.String())
		}
	}
	for word := range strings.FieldsSeq(x.indicator) {
		for _, o := range parseObservables(word) {
			if o.pattern != "" {
				add(o.value)
			}
		}
	}
	all.parts[text] = list
	return slices.Clip(list)
}

// to returns the claim that decides about a value, or nil. A row is a copy only of an equal row. An
// indicator is one as soon as it holds an address or a name that another had first.
func (all *claims) to(x listed) (first *claim, takenBack bool) {
	if first = all.of[canonical(x)]; first == nil || x.indicator+x.network == "" {
		return first, first != nil && first.takenBack()
	}
	parts := all.partsOf(x)
	takenBack = first.takenBack() || len(parts) > 0
	for _, part := range parts {
		c := cmp.Or(all.of[part], first)
		if takenBack = takenBack && c.takenBack(); c.first < first.first {
			first = c
		}
	}
	return first, takenBack
}

// settle gives a listing its owner, and applies the owner's removal or retraction to the copies.
// holders has the reports that name the value and stand.
func (all *claims) settle(l *Listing, x listed, holders []*Report) {
	l.Owner, l.OwnerTLP, l.Readers = l.Report.Party, l.TLP, l.Report.To
	if all == nil {
		return
	}
	c, takenBack := all.to(x)
	if c == nil {
		return
	}
	whole := cmp.Or(all.of[canonical(x)], c)
	l.Owner, l.OwnerTLP, l.PassOn, l.Readers = c.owner, c.label, c.passOn, whole.readers
	if l.State == Added && !whole.kept && !whole.dropped.IsZero() {
		l.State, l.dropped = NoLongerListed, whole.dropped
	}
	if !takenBack || holders == nil || slices.ContainsFunc(holders, func(r *Report) bool { return r.Party == c.owner }) {
		return
	}
	l.State, l.RetractedBy, l.Report, l.dropped = Retracted, c.owner, holders[0], c.retracted
	for _, r := range holders {
		words := all.words[r.Party]
		if n := len(words); n > 0 && words[n-1].Time.After(l.dropped) {
			l.dropped = words[n-1].Time
		}
		if all.disputes(words, cmp.Or(x.row.Source, whole.source), c) {
			l.State, l.Report = NoLongerListed, r
		}
	}
}

// disputes reports whether a victim's words keep a value that its owner has taken back. A plain
// "continues" does, or the state from which an attack comes could unblock itself. But once that
// state has named other sources instead, the word may mean those, and so must list this one. A text
// can list nothing, and then changes nothing. source is the address by which a word lists the
// value, or "" if no row has it.
func (all *claims) disputes(words []word, source string, c *claim) (disputed bool) {
	correctedAt, known := all.retractions[signing{c.owner, c.retracted.UnixMilli()}]
	replaced := known && source != "" && all.accusing[c.owner]
	for _, w := range words {
		switch {
		case w.Confirms != hotline.TrafficContinues:
			disputed = false
		case !replaced || w.position < correctedAt:
			disputed = true
		case w.Kind != hotline.KindText:
			disputed = slices.ContainsFunc(w.Traffic.Rows, func(row hotline.TrafficRow) bool { return row.Source == source })
		}
	}
	return disputed
}
