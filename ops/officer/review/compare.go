package review

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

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
	// CarriesAnswer is set if the statement repeats that answer.
	PassedBack    hotline.TLP
	CarriesAnswer bool
	// Further holds the answers of further parties that the officer must know of.
	Further []FurtherAnswer
	// Assessed is the precedence of the assessment, if the statement is a less urgent alert.
	Assessed hotline.Precedence
	// PassedOn holds the values of other parties whose label keeps them from some readers.
	PassedOn []compose.Withholding
	// Partial is set if a part of the case could not be compared, and FilePartial if a part of the
	// attached file could not.
	Partial, FilePartial bool
	// Unchecked holds the addresses in a statement of an officer who reads no bodies. CaseUnread is
	// set if its own case may name victims, and not only some other case.
	Unchecked  []netip.Addr
	CaseUnread bool
}

// Compare checks one statement, and adds to r what it finds.
func (r *Result) Compare(k *history.Known, h *hotline.Header, body hotline.Body) {
	readers := slices.Concat(h.To, h.Notify)
	r.Partial = r.Partial || k.Partial
	r.compareValues(k, h, body)
	if file := k.InFile(); file != nil {
		r.FilePartial = k.Attached.Partial
		r.compareValues(k, h, file)
	}
	if len(readers) == 0 {
		return
	}

	r.Partial = r.Partial || k.Case.Partial
	r.PassedBack, r.Further = k.PassedBack(), furtherAnswers(k, h, body)
	r.CarriesAnswer = r.CarriesAnswer || r.PassedBack != 0 && repeatsStrictAnswer(k, h, body)
	for _, p := range h.To {
		if e := k.Case.AssessmentFor(p); e != nil && h.Kind == hotline.KindAlert && e.Precedence < h.Precedence &&
			!slices.ContainsFunc(k.Case.Alerts(), func(alert *history.Entry) bool { return slices.Contains(alert.To, p) }) {
			r.Assessed = e.Precedence
		}
	}
}

// compareValues compares the values in a body with the labels under which we have them, and with
// the parties whose they are.
func (r *Result) compareValues(k *history.Known, h *hotline.Header, body hotline.Body) {
	own := cmp.Or(h.TLP, hotline.TLPAmber)
	for _, word := range history.WordsAndValues(body) {
		if label := k.LabelOf(word); label != 0 && label < own && !slices.Contains(r.Stricter, word) {
			r.Stricter, r.Label = append(r.Stricter, word), hotline.StrictestTLP(r.Label, label)
		}
	}

	readers := slices.Concat(h.To, h.Notify)
	if len(readers) == 0 {
		return
	}
	if found := k.PassedOn(body, readers); found != nil {
		r.PassedOn = append(r.PassedOn, compose.Withholding{Readers: readers, Found: found})
	}

	if k.Owners == nil {
		return
	}
	if r.checkAddresses(k, readers, body); k.Blind {
		addresses, _ := history.Mentions(body)
		for _, addr := range addresses {
			if !k.Owners.Only(addr, k.Case.Self) && !slices.Contains(r.Unchecked, addr) {
				r.Unchecked, r.CaseUnread = append(r.Unchecked, addr), k.Case.Partial
			}
		}
	}
}

func (r *Result) checkAddresses(k *history.Known, readers []hotline.Party, body hotline.Body) {
	addresses, networks := history.Mentions(body)
	rows := history.TrafficOf(body).Rows
	sources := k.Case.Sources(rows...)
	for _, network := range networks {
		// A network that also holds a source describes the origin of the attack.
		if !slices.ContainsFunc(sources, network.Contains) {
			addresses = append(addresses, slices.DeleteFunc(k.AllVictims(), func(addr netip.Addr) bool {
				return !network.Contains(addr)
			})...)
		}
	}
	shared := make([][]netip.Addr, len(readers))
	for _, addr := range addresses {
		victim, owners := k.IsVictim(addr, readers), k.Owners.Of(addr)
		// The rows of a statement hold a target only if an officer or the lists gave it to the
		// reader.
		given := !k.Owners.Settled(addr) && slices.Contains(history.Targets(nil, rows), addr)
		if given || k.Owners.Only(addr, k.Case.Self) || !victim && (len(owners) == 0 || seq.Overlap(owners, readers)) {
			continue
		}
		for i, p := range readers {
			if shared[i] == nil {
				shared[i] = k.SharedWith(p)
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
