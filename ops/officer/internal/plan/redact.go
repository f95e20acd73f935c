package plan

import (
	"cmp"
	"net/netip"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/sensor"
)

// hiddenTarget replaces the address of a target in a text that others than its victim read.
const hiddenTarget = "[target]"

// RuleTexts returns the texts of the sensor rules that matched a hit, with target addresses hidden.
// A rule may quote a target, which only its own party may see.
func RuleTexts(h *hotline.Hit) []string {
	if h.Nature == hotline.HitInfected {
		// The target of an infected host is its controller, which is no victim and need not be
		// hidden.
		return slices.Clone(h.Signatures)
	}
	x := &redactor{hide: history.Targets(h, h.Traffic().Rows)}
	return seq.Map(h.Signatures, x.redactText)
}

// WithholdAsked removes from a body the indicators of the inquiry that its case adopts, if others
// than the asker would read them, and returns those that it found. The case has the label of the
// inquiry, and one that is stricter than AMBER forbids passing it on.
func WithholdAsked(c *history.Case, b hotline.Body, readers []hotline.Party) (removed []string) {
	h := c.Hit
	if h == nil || h.Source != sensor.SourceInquiry || cmp.Or(c.Label(), hotline.TLPAmber) >= hotline.TLPAmber ||
		seq.Covers([]hotline.Party{hotline.Party(h.Sensor)}, readers) {
		return nil
	}
	x := &redactor{entries: slices.Concat(h.Signatures, RuleTexts(h))}
	for _, typed := range indicators.ExtractTyped(slices.Concat(h.Signatures, strings.Fields(strings.Join(h.Signatures, " ")))) {
		if !history.Addr(typed.Value).IsValid() { // addresses go by their owners
			x.names = append(x.names, typed.Value)
		}
	}
	x.redactValue(reflect.ValueOf(b))
	return seq.Unique(x.found)
}

// redactor walks all fields of a value, so that a field added later cannot leak.
type redactor struct {
	hide    []netip.Addr // the addresses to hide, sorted
	entries []string     // a victim's indicators, which are taken out of lists
	names   Values       // the names in those, which are hidden in texts too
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
	for _, name := range x.names {
		if hidden := (Values{name}).replace(s, hiddenTarget); hidden != s {
			s, x.found = hidden, append(x.found, name)
		}
	}
	return indicators.ReplaceAddresses(s, hiddenTarget, x.matchAndRecordAddress)
}

// revealsVictim reports whether a list entry is hidden, or is a network with a hidden
// address. A network that also contains a source describes the attack's origin, and is kept.
func (x *redactor) revealsVictim(entry string) bool {
	if slices.Contains(x.entries, entry) {
		x.found = append(x.found, entry)
		return true
	}
	if addr, err := netip.ParseAddr(entry); err == nil {
		return x.matchAndRecordAddress(addr)
	}
	network, err := netip.ParsePrefix(entry)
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
			if !x.revealsVictim(entry) {
				kept = append(kept, x.redactText(entry))
			}
		}
		*list = kept
	case *[]hotline.Indicator:
		// Drop a typed indicator entirely, because a placeholder is not a valid value of its type.
		var kept []hotline.Indicator
		for _, entry := range *list {
			if !x.revealsVictim(entry.Value) && x.redactText(entry.Value) == entry.Value {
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
