// Package elsewhere (public only for this module; use ops/client) finds the other open attacks that
// list an address, so that nobody is advised to unblock it while there is one.
//
// That is for the screen only. A report, a feed or a statement would take it to readers who may not
// know of the other case.
package elsewhere

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/internal/defang"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// Result holds the other open attacks that list a value of a case. The zero value has none.
type Result struct {
	Attacks []Attack
	// Incomplete is set if some open attacks were not compared.
	Incomplete bool
}

// Attack is an open attack with the values that were looked for and that it lists.
type Attack struct {
	*view.Attack
	Values []string
}

// AttacksListing returns those of the open attacks that list some of the values, each case once.
func AttacksListing(open []view.Attack, values []string) (list []Attack) {
	for n := range open {
		a := &open[n]
		if slices.ContainsFunc(list, func(x Attack) bool { return x.ID == a.ID }) {
			continue
		}
		blamed := map[string]bool{}
		for _, x := range a.File.Attacks() {
			if x.GoesOn() {
				for _, v := range a.File.Blamed(&x) {
					blamed[plainValue(v)] = true
				}
			}
		}
		shared := slices.DeleteFunc(seq.Unique(seq.Map(values, plainValue)), func(v string) bool { return !blamed[v] })
		if len(shared) > 0 {
			list = append(list, Attack{a, shared})
		}
	}
	return list
}

// Of compares the listings of a case with the open attacks of its status. unread counts
// the attacks that open lacks.
func Of(in hotline.CaseID, status hotline.Status, list []indicators.Listing, open []view.Attack, unread int) Result {
	others := slices.DeleteFunc(slices.Clone(open), func(a view.Attack) bool { return a.Status != status })
	others = slices.DeleteFunc(others, func(a view.Attack) bool { return a.ID == in })
	return Result{AttacksListing(others, seq.Map(list, blamedBy)), unread > 0}
}

// blamedBy returns the value of a listing that a reader would block, or "".
func blamedBy(l indicators.Listing) string {
	return plainValue(cmp.Or(l.Row.Source, l.Indicator, l.Network))
}

// plainValue spells a value in one way. A network of one is its address.
func plainValue(text string) string {
	text = strings.ToLower(defang.Undo(text))
	if network, err := netip.ParsePrefix(text); err == nil && network.IsSingleIP() {
		return network.Addr().String()
	}
	return text
}

// Advice is [view.Formatter.ListingAdvice] that advises nobody to unblock what another open attack
// lists, or may list.
func (e Result) Advice(p *view.Formatter, list []indicators.Listing) []string {
	const maxQuoted = 10
	var held, free, standing []string
	var rest []indicators.Listing
	for _, l := range list {
		v := blamedBy(l)
		switch {
		case l.State != indicators.Retracted:
			standing = append(standing, v)
			rest = append(rest, l)
		case slices.ContainsFunc(e.Attacks, func(a Attack) bool { return slices.Contains(a.Values, v) }):
			held = append(held, v)
		default:
			free = append(free, v)
		}
	}
	if held == nil && (free == nil || !e.Incomplete) {
		return p.ListingAdvice(list)
	}
	quote := func(values []string) string {
		return view.OneLine(strings.Join(seq.Abridge(seq.Unique(values), maxQuoted), ", "))
	}
	advice := p.ListingAdvice(rest)
	if held != nil {
		advice = append(advice, p.Text("write.listing-advice-elsewhere", "list", quote(held)))
	}
	free = seq.Without(free, append(standing, "")...)
	switch {
	case len(free) == 0:
	case e.Incomplete:
		advice = append(advice, p.Text("write.listing-advice-unchecked"))
	default:
		advice = append(advice, p.Text("write.listing-advice-only", "list", quote(free)))
	}
	return advice
}
