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

// knownTargets returns every address that the hit, the case or the message names as a target.
func (r *routing) knownTargets() []netip.Addr {
	all := slices.Concat(r.traffic.Rows, r.record.traffic.Rows)
	for _, x := range r.record.assessments {
		all = append(all, hotline.TrafficOf(x.body).Rows...)
	}
	return targetsOf(r.record.hit, all)
}

// targetsOf returns the targets of a hit, which may be nil, and of rows, each once.
func targetsOf(h *hotline.Hit, rows []hotline.TrafficRow) (list []netip.Addr) {
	if h != nil {
		for _, text := range h.To {
			list = append(list, addressOf(text))
		}
	}
	for _, row := range rows {
		if row.Target != "" {
			list = append(list, addressOf(row.Target))
		}
	}
	slices.SortFunc(list, netip.Addr.Compare)
	return slices.Compact(list)
}

// ruleTexts returns the signatures of a hit without its targets. A rule or a report may quote them,
// and the rows carry them to the right party anyway.
func ruleTexts(h *hotline.Hit) []string {
	list := slices.Clone(h.Signatures)
	if h.Nature != hotline.HitInfected { // it called its controller, which is no victim
		x := &redactor{hide: targetsOf(h, h.Traffic().Rows)}
		for i := range list {
			list[i] = x.text(list[i])
		}
	}
	return list
}

// redact removes other parties' targets from all fields of a body that has no rows yet, and returns
// the addresses that it found. chosen says that the officer wrote the body for just these readers.
func (r *routing) redact(b hotline.Body, readers []hotline.Party, chosen bool) []string {
	x := new(redactor)
	for _, row := range slices.Concat(r.traffic.Rows, r.record.traffic.Rows) {
		x.sources = append(x.sources, addressOf(row.Source))
	}
	for _, addr := range r.knownTargets() {
		h := r.record.hit
		controller := h != nil && h.Nature == hotline.HitInfected && slices.Contains(h.To, addr.String())
		if !controller && !r.only(addr, r.self) && (len(readers) > 1 || !r.mayRead(readers[0], addr, chosen)) {
			x.hide = append(x.hide, addr)
		}
	}
	x.walk(reflect.ValueOf(b))
	return x.found
}

// redactor walks all fields of a value, so that a field added later cannot leak.
type redactor struct {
	hide    []netip.Addr // sorted
	sources []netip.Addr
	found   []string
}

func (x *redactor) hides(addr netip.Addr) bool {
	_, hidden := slices.BinarySearchFunc(x.hide, addr, netip.Addr.Compare)
	if hidden && !slices.Contains(x.found, addr.String()) {
		x.found = append(x.found, addr.String())
	}
	return hidden
}

func (x *redactor) text(s string) string {
	return indicators.ReplaceAddresses(s, hiddenTarget, x.hides)
}

// revealing reports whether a list entry is a hidden address, or a network around one. A network
// that holds a source is an origin network, and says nothing about the target.
func (x *redactor) revealing(entry string) bool {
	if addr, err := netip.ParseAddr(entry); err == nil {
		return x.hides(addr)
	}
	network, err := netip.ParsePrefix(entry)
	if err != nil || !network.IsSingleIP() && slices.ContainsFunc(x.sources, network.Contains) {
		return false
	}
	return slices.ContainsFunc(x.hide, func(addr netip.Addr) bool { return network.Contains(addr) && x.hides(addr) })
}

func (x *redactor) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			x.walk(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				x.walk(v.Field(i))
			}
		}
	case reflect.String:
		v.SetString(x.text(v.String()))
	case reflect.Slice:
		x.list(v)
	}
}

// list replaces a list, whose elements may be shared with the body that it was inherited from.
func (x *redactor) list(v reflect.Value) {
	switch list := v.Addr().Interface().(type) {
	case *[]string:
		var kept []string
		for _, entry := range *list {
			if !x.revealing(entry) {
				kept = append(kept, x.text(entry))
			}
		}
		*list = kept
	case *[]hotline.Indicator: // a placeholder would not be a value of its type
		var kept []hotline.Indicator
		for _, entry := range *list {
			if !x.revealing(entry.Value) && x.text(entry.Value) == entry.Value {
				kept = append(kept, entry)
			}
		}
		*list = kept
	default:
		for i := range v.Len() {
			x.walk(v.Index(i))
		}
	}
}
