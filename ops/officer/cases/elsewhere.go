package cases

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// This file finds the other open attacks that list an address, so that nobody is advised to unblock
// it while there is one. It also finds the ended ones, so that an attack which comes back keeps its
// case.
//
// That is for the screen, and for our own handover under the labels of both cases. A report, a feed
// or another statement would take it to readers who may not know of the other case.

// Elsewhere holds the other attacks that list a value of a case. The zero value has none.
type Elsewhere struct {
	Attacks []OtherAttack
	// Incomplete is set if some attacks were not compared.
	Incomplete bool
}

// OtherAttack is an attack with the values that were looked for and that it lists.
type OtherAttack struct {
	*board.AttackRow
	Values []string
	// TLP also covers Values. A follow-up may have added one under a stricter label than the row
	// has.
	TLP hotline.TLP
}

// AttacksListing returns those of the open attacks that list some of the values, each case once.
// Where a network holds an address or a smaller network, the two share the smaller.
func AttacksListing(open []board.AttackRow, values []string) []OtherAttack {
	return listing(open, values, true)
}

// EndedAttacks finds the attacks that have ended in the last week. Its zero value is ready for use,
// and keeps the cases that it has read.
type EndedAttacks struct{ recent Recent }

// AttacksListing returns those of the ended attacks that list some of the values. open holds the
// open attacks. It gives up soon, since a slow node must not hold up a warning. The result is then
// incomplete.
func (e *EndedAttacks) AttacksListing(ctx context.Context, log *query.Log, all Lister, open []board.AttackRow,
	status *desk.StatusView, values []string) Elsewhere {
	if len(values) == 0 {
		return Elsewhere{}
	}
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	ended, complete := (&Reader{Log: log}).EndedAttacks(ctx, &e.recent, all, open, status)
	return Elsewhere{listing(ended, values, false), !complete}
}

func listing(attacks []board.AttackRow, values []string, goesOn bool) (list []OtherAttack) {
	wanted, compared := blocksOf(values...), map[hotline.CaseID]bool{}
	for n := range attacks {
		a := &attacks[n]
		if len(wanted) == 0 || compared[a.ID] || a.First.GoesOn() != goesOn || a.Listings == nil {
			continue
		}
		compared[a.ID] = true
		x := OtherAttack{AttackRow: a, TLP: a.TLP}
		for _, l := range a.Listings.Addresses() {
			if shared := sharedBy(wanted, l); shared != nil {
				x.Values, x.TLP = append(x.Values, shared...), hotline.StrictestTLP(x.TLP, l.TLP)
			}
		}
		if x.Values != nil {
			x.Values = seq.Unique(x.Values)
			list = append(list, x)
		}
	}
	return list
}

// Lists reports whether the attack lists one of some values.
func (a OtherAttack) Lists(values []string) bool {
	return listing([]board.AttackRow{*a.AttackRow}, values, a.First.GoesOn()) != nil
}

// sharedBy returns what some blocks have in common with a listing that stands.
func sharedBy(blocks []block, l indicators.Listing) (shared []string) {
	for _, theirs := range standingIn([]indicators.Listing{l}) {
		for _, ours := range blocks {
			if theirs.covers(ours) {
				shared = append(shared, ours.text)
			} else if ours.covers(theirs) {
				shared = append(shared, theirs.text)
			}
		}
	}
	return shared
}

// ElsewhereOf compares the listings of a case with [OtherAttacks]. unread counts the attacks that
// open lacks.
func ElsewhereOf(in hotline.CaseID, status hotline.Status, list []indicators.Listing, open []board.AttackRow, unread int) Elsewhere {
	return Elsewhere{AttacksListing(OtherAttacks(in, status, open), seq.Map(list, blamedBy)), unread > 0}
}

// OtherAttacks returns the open attacks that bear on the blocks of a case: the others of its
// status, and all real ones. An exercise may use a real address, and its retraction must not
// unblock that.
func OtherAttacks(in hotline.CaseID, status hotline.Status, open []board.AttackRow) []board.AttackRow {
	return slices.DeleteFunc(slices.Clone(open), func(a board.AttackRow) bool {
		return a.ID == in || a.Status != status && a.Status != hotline.Actual
	})
}

// blamedBy returns the value of a listing that a reader would block, or "".
func blamedBy(l indicators.Listing) string { return l.Row.Source + l.Indicator + l.Network }

// block is what a firewall holds for a value: an address without its port, a network, or a name.
type block struct {
	text    string
	network netip.Prefix // invalid for a name
}

func (b block) covers(other block) bool {
	return b == other || b.network.Overlaps(other.network) && b.network.Bits() <= other.network.Bits()
}

// blocksOf reads values as the exports do.
func blocksOf(values ...string) (list []block) {
	for _, v := range seq.Unique(values) {
		networks := indicators.Networks([]string{v})
		for _, network := range networks {
			list = append(list, block{ipaddr.Text(network), network})
		}
		// Words, such as the name of a sensor's rule, tie no two attacks together.
		if networks == nil && v != "" && (!strings.Contains(v, " ") || len(indicators.FilterUnrecognised([]string{v})) == 0) {
			list = append(list, block{text: ipaddr.Plain(v)})
		}
	}
	return list
}

func isRetracted(l indicators.Listing) bool { return l.State == indicators.Retracted }

func standingIn(list []indicators.Listing) []block {
	return blocksOf(seq.Map(slices.DeleteFunc(slices.Clone(list), isRetracted), blamedBy)...)
}

// retractedElsewhere takes the chosen listings that their owner has retracted. It returns those of
// their values that nothing in the list still blames. concerned holds the listings that
// [Elsewhere.Advice] needs to advise on them, and on nothing else.
func retractedElsewhere(list []indicators.Listing, isChosen func(indicators.Listing) bool) (values []string, concerned []indicators.Listing) {
	isTakenBack := func(l indicators.Listing) bool { return (isRetracted(l) || l.RetractedBy != "") && isChosen(l) }
	takenBack := slices.DeleteFunc(slices.Clone(list), func(l indicators.Listing) bool { return !isTakenBack(l) })
	blocks := blocksOf(seq.Map(takenBack, blamedBy)...)
	for _, l := range list {
		if isTakenBack(l) || seq.Overlap(standingIn([]indicators.Listing{l}), blocks) {
			concerned = append(concerned, l)
		}
	}
	for _, b := range seq.Without(blocks, standingIn(concerned)...) {
		values = append(values, b.text)
	}
	return values, concerned
}

// Advice is [words.Formatter.ListingAdvice] that advises nobody to unblock what another open attack
// lists, or may list.
func (e Elsewhere) Advice(p *words.Formatter, list []indicators.Listing) []string {
	var free []string
	var rest []indicators.Listing
	var others []block
	for _, a := range e.Attacks {
		others = append(others, blocksOf(a.Values...)...)
	}
	standing, someStand := standingIn(list), false
	for _, l := range list {
		if !isRetracted(l) {
			rest = append(rest, l)
			continue
		}
		for _, b := range blocksOf(blamedBy(l)) {
			if slices.Contains(standing, b) { // in another row, or with another port
				someStand = true
			} else if !slices.Contains(others, b) {
				free = append(free, b.text)
			}
		}
	}
	held := e.adviceToKeep(p, list)
	if held == nil && !someStand && (free == nil || !e.Incomplete) {
		return p.ListingAdvice(list)
	}
	advice := append(p.ListingAdvice(rest), held...)
	switch {
	case len(free) == 0:
	case e.Incomplete:
		advice = append(advice, p.Text("write.listing-advice-unchecked"))
	default:
		advice = append(advice, p.Text("write.listing-advice-only", "list", quote(free)))
	}
	return advice
}

// adviceToKeep names the retracted values that other attacks list. Our own request is no proof of
// another attack, because it may only repeat what the other party has now taken back.
func (e Elsewhere) adviceToKeep(p *words.Formatter, list []indicators.Listing) (advice []string) {
	var held []string
	for _, a := range e.Attacks {
		var repeated []string
		for _, l := range list {
			if !isRetracted(l) {
				continue
			}
			if a.isOurRequest() && l.Owner != string(a.First.Victim) {
				repeated = append(repeated, a.valuesIn(l)...)
			} else {
				held = append(held, a.valuesIn(l)...)
			}
		}
		if repeated != nil {
			advice = append(advice, p.Text("write.listing-advice-ours", "list", quote(repeated),
				"command", "hotline send supplement "+a.First.About.ID.Short()+" --wrong ADDRESS"))
		}
	}
	if held != nil {
		advice = append(advice, p.Text("write.listing-advice-elsewhere", "list", quote(held)))
	}
	return advice
}

// isOurRequest reports whether the attack began with a request that we made as its victim.
func (a OtherAttack) isOurRequest() bool {
	x := &a.First
	return x.Began != nil && x.Began.Kind == hotline.KindInquiry && x.About != nil && !x.PassedOn &&
		!slices.Contains(a.Parties, x.Victim)
}

// valuesIn returns those of the attack's values that a listing covers. One that is only a part of
// the listing is news from the other case, so it has that label if it is stricter.
func (a OtherAttack) valuesIn(l indicators.Listing) (values []string) {
	for _, b := range blocksOf(blamedBy(l)) {
		for _, other := range blocksOf(a.Values...) {
			isStricterNews := b != other && a.TLP != 0 && a.TLP < l.TLP
			switch {
			case !b.covers(other):
			case isStricterNews:
				values = append(values, other.text+" ("+a.TLP.String()+")")
			default:
				values = append(values, other.text)
			}
		}
	}
	return values
}

func quote(values []string) string {
	const maxQuoted = 10
	return prose.OneLine(strings.Join(seq.Abridge(seq.Unique(values), maxQuoted), ", "))
}

// ListingsWithLists adds to the listings of a case the sources that corrections have taken off the
// lists of a flood. Those lists are files, so the listings lack them. The added ones have no
// Report.
func ListingsWithLists(f *casefile.File, listings []indicators.Listing) []indicators.Listing {
	all, listed := slices.Clone(listings), seq.Map(listings, blamedBy)
	for _, c := range f.Corrections() {
		for _, source := range seq.Without(prose.AllWrong(c), listed...) {
			all = append(all, indicators.Listing{Indicator: source, State: indicators.Retracted, TLP: c.Label()})
		}
	}
	return all
}
