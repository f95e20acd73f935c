package history

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/seq"
)

// OtherCases holds what recent cases say of the values that an officer is about to report. Any
// party can cause an entry, so this is only shown: nothing else may depend on it.
type OtherCases struct {
	List   []OtherCase
	Unread bool // our group did not give the statements
}

// OtherCase is a statement of another case that bears on a report.
type OtherCase struct {
	*Entry
	// IsAccident is set if the statement calls its event an accident. Otherwise it lists an
	// indicator of the report.
	IsAccident bool
	// Values are in both. There are none for an accident whose case lists no address.
	Values []string
	TLP    hotline.TLP // covers the statement and Values
}

// Sought holds the values of a report that are looked for in other cases.
type Sought struct {
	Sources []netip.Addr
	Names   []string // hashes, domains and links
}

// SoughtIn sorts the sources and indicators of a report.
func SoughtIn(values []string) (s Sought) {
	for _, v := range values {
		networks := indicators.Networks([]string{v})
		for _, network := range networks {
			if network.IsSingleIP() {
				s.Sources = append(s.Sources, network.Addr())
			}
		}
		if networks == nil && v != "" && len(indicators.FilterUnrecognised([]string{v})) == 0 {
			s.Names = append(s.Names, plainName(v))
		}
	}
	return Sought{seq.Unique(s.Sources), seq.Unique(s.Names)}
}

// IsEmpty reports whether there is nothing to look for.
func (s Sought) IsEmpty() bool { return len(s.Sources)+len(s.Names) == 0 }

func plainName(value string) string { return strings.ToLower(ipaddr.Plain(value)) }

// In returns what the standing statements of a case say of the values. owners may be nil.
func (s Sought) In(c *Case, owners *Owners, now hotline.Time) (list []OtherCase) {
	standing := slices.DeleteFunc(slices.Clone(c.Entries), func(e *Entry) bool {
		return e.Body == nil || e.InboxItem.Retracted != nil
	})
	for _, own := range seq.Group(standing, func(e *Entry) hotline.Party { return e.From }) {
		if e := calledAccidentIn(c, own); e != nil && e.From != c.Self {
			list = append(list, s.inAccident(e, standing, owners, now)...)
		}
	}

	isSought := seq.In(s.Names)
	var shared OtherCase
	for _, e := range standing {
		for _, name := range seq.Map(casefile.Listed(e.Body), plainName) {
			if isSought(name) && !slices.Contains(shared.Values, name) {
				shared.Entry, shared.Values = cmp.Or(shared.Entry, e), append(shared.Values, name)
				shared.TLP = hotline.StrictestTLP(shared.TLP, labelOrAmber(e))
			}
		}
	}
	if shared.Entry != nil {
		list = append(list, shared)
	}
	return list
}

func labelOrAmber(e *Entry) hotline.TLP { return cmp.Or(e.Label(), hotline.TLPAmber) }

// calledAccidentIn returns the one of a party's statements since which it speaks of an accident, or
// nil.
func calledAccidentIn(c *Case, own []*Entry) *Entry {
	statements := seq.Map(own, func(e *Entry) *casefile.Statement { return c.File.Find(e.ID) })
	statements = seq.Without(statements, nil)
	if n := casefile.NatureOf(statements, func(*casefile.Statement) bool { return true }); n.IsAccident() {
		return c.Find(n.ID)
	}
	return nil
}

// unlistedAccidentSpan is how long an accident without addresses is named for all traffic from its
// author's networks.
const unlistedAccidentSpan = hotline.Time(24 * time.Hour / time.Millisecond)

// inAccident compares the sources with those in the case of an accident. A party cannot speak for
// an address that only others list.
func (s Sought) inAccident(said *Entry, standing []*Entry, owners *Owners, now hotline.Time) []OtherCase {
	owners = cmp.Or(owners, new(Owners))
	isAuthors := func(addr netip.Addr) bool { return slices.Contains(owners.Of(addr), said.From) }

	x := OtherCase{Entry: said, IsAccident: true, TLP: labelOrAmber(said)}
	var listsAny bool
	for _, e := range standing {
		networks := indicators.Networks(casefile.Listed(e.Body))
		listsAny = listsAny || networks != nil
		for _, addr := range s.Sources {
			isListed := slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(addr) })
			if isListed && (isAuthors(addr) || len(owners.Of(addr)) == 0) {
				x.Values, x.TLP = append(x.Values, addr.String()), hotline.StrictestTLP(x.TLP, labelOrAmber(e))
			}
		}
	}
	x.Values = seq.Unique(x.Values)

	mayBeMeant := !listsAny && now-said.Time < unlistedAccidentSpan && slices.ContainsFunc(s.Sources, isAuthors)
	if x.Values == nil && !mayBeMeant {
		return nil
	}
	return []OtherCase{x}
}
