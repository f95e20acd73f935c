// Package check finds what an officer must see before signing a statement of any kind: another
// party's victims, and values under a stricter label. It is pure.
package check

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// Known is what a statement is compared with.
type Known struct {
	Case *history.Case // the statement's own case; never nil
	// Linked holds the cases on the trail of an inquiry in Case, and recent cases.
	Linked []*history.Case
	Owners *history.Owners // nil if the statement holds no address
	// HasTrail and HasRecent are set once Linked holds those cases, and Partial if something could
	// not be fetched.
	HasTrail, HasRecent, Partial bool
	Blind                        bool // the officer's role reads no bodies

	trail   []*history.Case
	victims [][]netip.Addr // of each of cases(), as far as they have been worked out
	labels  map[string]hotline.TLP
}

func (k *Known) cases() []*history.Case { return append([]*history.Case{k.Case}, k.Linked...) }

// Address is an address in a statement that belongs to a party that does not read it, or not alone.
type Address struct {
	Addr   netip.Addr
	Owners []hotline.Party // empty for a victim whose party is unknown
}

// Result is what the check has found.
type Result struct {
	// Victims holds the addresses that were attacked. The officer must remove or allow each: a
	// refusal alone would let a party censor us by listing an attacker as its victim.
	Victims []Address
	// Foreign holds the other addresses in a third party's networks. They are only pointed out.
	Foreign []Address
	// Stricter holds the values that are known under a stricter label, and Label the strictest one.
	Stricter []string
	Label    hotline.TLP
	// PassedBack is the label of a further party's answer, if that is stricter than AMBER.
	PassedBack hotline.TLP
	// Further holds the answers of further parties that the officer must know of.
	Further []FurtherAnswer
	// Assessed is the precedence of the assessment, if the statement is a less urgent alert.
	Assessed hotline.Precedence
	// Partial is set if a part of the case could not be compared.
	Partial bool
	// Unchecked holds the addresses in a statement of an officer who reads no bodies. CaseUnread is
	// set if its own case may name victims, and not only some other case.
	Unchecked  []netip.Addr
	CaseUnread bool
}

// Label returns the default label of a statement: the strictest of AMBER, floor, the case, and each
// value of the bodies. floor is the label of the statement that it answers or copies from.
func (k *Known) Label(floor hotline.TLP, bodies ...hotline.Body) hotline.TLP {
	label := hotline.StrictestTLP(hotline.TLPAmber, floor, k.Case.Label(), k.passedBack())
	for _, b := range bodies {
		for _, word := range history.Words(b) {
			label = hotline.StrictestTLP(label, k.labelOf(word))
		}
	}
	return label
}

func (k *Known) labelOf(word string) hotline.TLP {
	if k.labels == nil {
		k.labels = map[string]hotline.TLP{}
		for _, c := range k.cases() {
			for value, label := range c.Labels() {
				// Another case shares sentences by chance, but no addresses.
				if c == k.Case || slices.Contains(k.trail, c) || history.Addr(value).IsValid() {
					k.labels[value] = hotline.StrictestTLP(k.labels[value], label)
				}
			}
		}
	}
	return k.labels[word]
}

// Link adds cases to compare with.
func (k *Known) Link(cases ...*history.Case) { k.Linked, k.labels = append(k.Linked, cases...), nil }

// LinkTrail adds a case that passes on an inquiry of Case, or whose inquiry Case passes on.
func (k *Known) LinkTrail(c *history.Case) {
	k.trail = append(k.trail, c)
	k.Link(c)
}

// Trail returns Case and the cases that LinkTrail has added.
func (k *Known) Trail() []*history.Case { return append([]*history.Case{k.Case}, k.trail...) }

// passedBack returns the strictest label under which further parties have answered the inquiries
// that we passed on, if it is stricter than AMBER. Even an outcome's code tells of such an answer.
func (k *Known) passedBack() (label hotline.TLP) {
	for _, c := range k.trail {
		for _, e := range c.Entries {
			if c.Origin() != nil && k.Case.Find(*c.Origin()) != nil && e.From != c.Self && e.Label() < hotline.TLPAmber &&
				e.Kind != hotline.KindAcknowledgement {
				label = hotline.StrictestTLP(label, e.Label())
			}
		}
	}
	return label
}

// Statement checks one statement, and adds to r what it finds.
func (k *Known) Statement(r *Result, h *hotline.Header, body hotline.Body) {
	readers := slices.Concat(h.To, h.Notify)
	if len(readers) == 0 {
		return
	}
	r.Partial = r.Partial || k.Partial || k.Case.Partial
	r.PassedBack, r.Further = k.passedBack(), k.furtherAnswers(h, body)
	own := cmp.Or(h.TLP, hotline.TLPAmber)
	for _, word := range history.Words(body) {
		if label := k.labelOf(word); label != 0 && label < own && !slices.Contains(r.Stricter, word) {
			r.Stricter, r.Label = append(r.Stricter, word), hotline.StrictestTLP(r.Label, label)
		}
	}
	for _, p := range h.To {
		if e := k.Case.AssessmentFor(p); e != nil && h.Kind == hotline.KindAlert && e.Precedence < h.Precedence &&
			!slices.ContainsFunc(k.Case.Alerts(), func(alert *history.Entry) bool { return slices.Contains(alert.To, p) }) {
			r.Assessed = e.Precedence
		}
	}
	if k.Owners == nil {
		return
	}
	if k.checkAddresses(r, readers, body); k.Blind {
		addresses, _ := history.Mentions(body)
		for _, addr := range addresses {
			if !k.Owners.Only(addr, k.Case.Self) && !slices.Contains(r.Unchecked, addr) {
				r.Unchecked, r.CaseUnread = append(r.Unchecked, addr), k.Case.Partial
			}
		}
	}
}

func (k *Known) checkAddresses(r *Result, readers []hotline.Party, body hotline.Body) {
	addresses, networks := history.Mentions(body)
	rows := view.TrafficOf(body).Rows
	sources := k.Case.Sources()
	for _, row := range rows {
		sources = append(sources, history.Addr(row.Source))
	}
	for _, network := range networks {
		// A network that also holds a source describes the origin of the attack.
		if !slices.ContainsFunc(sources, network.Contains) {
			addresses = append(addresses, slices.DeleteFunc(k.allVictims(), func(addr netip.Addr) bool {
				return !network.Contains(addr)
			})...)
		}
	}
	shared := make([][]netip.Addr, len(readers))
	for _, addr := range addresses {
		victim, owners := k.isVictim(addr, readers), k.Owners.Of(addr)
		// The rows of a statement hold a target only if an officer or the lists gave it to the
		// reader.
		given := !k.Owners.Settled(addr) && slices.Contains(history.Targets(nil, rows), addr)
		if given || k.Owners.Only(addr, k.Case.Self) || !victim && (len(owners) == 0 || history.Overlap(owners, readers)) {
			continue
		}
		for i, p := range readers {
			if shared[i] == nil {
				shared[i] = k.sharedWith(p)
			}
			if k.Owners.Only(addr, p) || slices.Contains(shared[i], addr) {
				continue
			}
			list := &r.Foreign
			if victim {
				list = &r.Victims
			}
			if !slices.ContainsFunc(*list, func(x Address) bool { return x.Addr == addr }) {
				*list = append(*list, Address{addr, owners})
			}
		}
	}
}

// SetOwners sets Owners, and takes victims as those of Case. A caller that has settled the case's
// victims uses it, so that they are not settled again over an officer's decision.
func (k *Known) SetOwners(o *history.Owners, victims []netip.Addr) {
	k.Owners, k.victims = o, [][]netip.Addr{victims}
}

// victimsOf returns the victims of each of cases().
func (k *Known) victimsOf() [][]netip.Addr {
	if len(k.victims) == 0 {
		k.victims = append(k.victims, k.Case.Victims(k.Owners))
	}
	for _, c := range k.cases()[len(k.victims):] {
		k.Owners.Fix() // what the statement's own case has settled, no other case changes
		k.victims = append(k.victims, c.Victims(k.Owners))
	}
	return k.victims
}

func (k *Known) allVictims() []netip.Addr { return slices.Concat(k.victimsOf()...) }

// isVictim reports whether a case names an address as a victim's. A target that no party claims
// counts only where it may be the target of somebody who is not the only reader.
func (k *Known) isVictim(addr netip.Addr, readers []hotline.Party) bool {
	victims := k.victimsOf()
	for i, c := range k.cases() {
		if !slices.Contains(victims[i], addr) || c.IsController(addr) {
			continue
		}
		if len(k.Owners.Of(addr)) > 0 || c.NotifiesOthersThan(readers) || c == k.Case && len(readers) > 1 && c.Detected != 0 {
			return true
		}
	}
	return false
}

// sharedWith returns the addresses that p has or may have already. The result is never nil.
func (k *Known) sharedWith(p hotline.Party) []netip.Addr {
	list := []netip.Addr{}
	for _, c := range k.cases() {
		list = append(list, c.Shared(p)...)
	}
	return list
}
