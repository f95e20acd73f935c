package officer

import (
	"net/netip"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

// hiddenTarget replaces the address of a target in a text that others than its victim read.
const hiddenTarget = "[target]"

// mentionedVictimAddresses returns every address that the hit, the case or the message names as a
// target.
func (r *victimAddressFilter) mentionedVictimAddresses() []netip.Addr {
	all := slices.Concat(r.traffic.Rows, r.record.traffic.Rows)
	for _, x := range r.record.assessments {
		all = append(all, hotline.TrafficOf(x.body).Rows...)
	}
	return attackedAddresses(r.record.hit, all)
}

// attackedAddresses returns the distinct target addresses of a hit, which may be nil, and of the
// given observations.
func attackedAddresses(h *hotline.Hit, rows []hotline.TrafficRow) (list []netip.Addr) {
	if h != nil {
		for _, text := range h.To {
			list = append(list, parseAddrOrZero(text))
		}
	}
	for _, row := range rows {
		if row.Target != "" {
			list = append(list, parseAddrOrZero(row.Target))
		}
	}
	slices.SortFunc(list, netip.Addr.Compare)
	return slices.Compact(list)
}

// ruleTextsWithoutVictims returns the texts of the sensor rules that matched a hit, with target
// addresses hidden. A rule may quote a target, which only its own party may see.
func ruleTextsWithoutVictims(h *hotline.Hit) []string {
	list := slices.Clone(h.Signatures)
	if h.Nature != hotline.HitInfected {
		// The target of an infected host is its controller, which is no victim and need not be
		// hidden.
		x := &redactor{hide: attackedAddresses(h, h.Traffic().Rows)}
		for i := range list {
			list[i] = x.redactText(list[i])
		}
	}
	return list
}

// redactForeignVictimAddresses removes other parties' target addresses from all fields of a body
// that has no observations yet, and returns the addresses that it found. allowOursAndUnclaimed is
// set if the officer wrote the body for just these readers.
func (r *victimAddressFilter) redactForeignVictimAddresses(b hotline.Body, readers []hotline.Party,
	allowOursAndUnclaimed bool) (removed []string) {
	x := new(redactor)
	for _, row := range slices.Concat(r.traffic.Rows, r.record.traffic.Rows) {
		x.sources = append(x.sources, parseAddrOrZero(row.Source))
	}
	for _, addr := range r.mentionedVictimAddresses() {
		h := r.record.hit
		controller := h != nil && h.Nature == hotline.HitInfected && slices.Contains(h.To, addr.String())
		if !controller && !r.isOnlyClaimant(addr, r.self) &&
			(len(readers) > 1 || !r.maySeeVictimAddress(readers[0], addr, allowOursAndUnclaimed)) {
			x.hide = append(x.hide, addr)
		}
	}
	x.redactValue(reflect.ValueOf(b))
	return x.found
}

// redactor walks all fields of a value, so that a field added later cannot leak.
type redactor struct {
	hide    []netip.Addr // the addresses to hide, sorted
	sources []netip.Addr
	found   []string
}

func (x *redactor) matchAndRecordAddress(addr netip.Addr) bool {
	_, hidden := slices.BinarySearchFunc(x.hide, addr, netip.Addr.Compare)
	if hidden && !slices.Contains(x.found, addr.String()) {
		x.found = append(x.found, addr.String())
	}
	return hidden
}

func (x *redactor) redactText(s string) string {
	return indicators.ReplaceAddresses(s, hiddenTarget, x.matchAndRecordAddress)
}

// revealsVictimAddress reports whether a list entry is a hidden address, or a network that contains
// one. A network that also contains a source describes the attack's origin, and is kept.
func (x *redactor) revealsVictimAddress(addressOrNetwork string) bool {
	if addr, err := netip.ParseAddr(addressOrNetwork); err == nil {
		return x.matchAndRecordAddress(addr)
	}
	network, err := netip.ParsePrefix(addressOrNetwork)
	if err != nil || !network.IsSingleIP() && slices.ContainsFunc(x.sources, network.Contains) {
		return false
	}
	return slices.ContainsFunc(x.hide, func(addr netip.Addr) bool {
		return network.Contains(addr) && x.matchAndRecordAddress(addr)
	})
}

func (x *redactor) redactValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		x.redactValue(v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				x.redactValue(value)
			}
		}
	case reflect.String:
		v.SetString(x.redactText(v.String()))
	case reflect.Slice:
		x.redactSlice(v)
	}
}

// redactSlice redacts a slice. It builds a new one for texts and indicators, because the old one
// may be shared with the body that it was inherited from.
func (x *redactor) redactSlice(v reflect.Value) {
	switch list := v.Addr().Interface().(type) {
	case *[]string:
		var kept []string
		for _, entry := range *list {
			if !x.revealsVictimAddress(entry) {
				kept = append(kept, x.redactText(entry))
			}
		}
		*list = kept
	case *[]hotline.Indicator:
		// Drop a typed indicator entirely, because a placeholder is not a valid value of its type.
		var kept []hotline.Indicator
		for _, entry := range *list {
			if !x.revealsVictimAddress(entry.Value) && x.redactText(entry.Value) == entry.Value {
				kept = append(kept, entry)
			}
		}
		*list = kept
	default:
		for i := range v.Len() {
			x.redactValue(v.Index(i))
		}
	}
}
