package compose

import (
	"cmp"
	"maps"
	"net/netip"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// hiddenTarget replaces the address of a target in a text that others than its victim read.
const hiddenTarget = "[target]"

// rulePrefix begins the name of a rule that would otherwise be read as a value.
const rulePrefix = "sensor rule: "

// RuleTexts returns the texts of the sensor rules that matched a hit, with target addresses hidden.
// A rule may quote a target, which only its own party may see. Placeholders are left out.
func RuleTexts(h *hotline.Hit) []string {
	texts := slices.DeleteFunc(slices.Clone(h.Signatures), sensor.IsPlaceholder)
	// The target of an infected host is its controller, which is no victim and need not be hidden.
	if h.Nature != hotline.HitInfected {
		x := &redactor{hide: history.Targets(h, h.Traffic().Rows)}
		texts = seq.Map(texts, x.redactText)
	}
	if h.Source == sensor.SourceInquiry {
		return texts // They are the indicators of the party that asked.
	}
	// A name such as Backdoor.Agent.ru is no domain, but the victim's tools would block it as one.
	onlyText := indicators.FilterUnrecognised(texts)
	for i, text := range texts {
		if !slices.Contains(onlyText, text) {
			texts[i] = rulePrefix + text
		}
	}
	return texts
}

// withheld replaces another party's restricted value in a text.
const withheld = "[withheld]"

// Withhold takes the restricted values out of a body that has no observations yet, and returns the
// rows of t that may go with it.
func Withhold(b hotline.Body, t hotline.Traffic, r history.Restricted) hotline.Traffic {
	x := &redactor{mark: withheld, dropsEntries: true}
	for _, word := range slices.Sorted(maps.Keys(r.Words)) {
		if addr := history.Addr(word); addr.IsValid() {
			x.hide = append(x.hide, addr)
		} else {
			x.names = append(x.names, word)
		}
	}
	slices.SortFunc(x.hide, netip.Addr.Compare)
	// A whole line goes before a name in it.
	slices.SortStableFunc(x.names, func(a, b string) int { return len(b) - len(a) })
	x.redactValue(reflect.ValueOf(b))
	rows := slices.DeleteFunc(slices.Clone(t.Rows), func(row hotline.TrafficRow) bool { return r.OfRow(row).Party != "" })
	if len(rows) < len(t.Rows) {
		return hotline.Traffic{Rows: rows} // the count of further rows is their owner's too
	}
	return t
}

// withholdCodes takes the restricted codes out of the facts of a body, and returns them.
func withholdCodes(b hotline.Body, r history.Restricted) (found []history.Found) {
	facts := reflect.Indirect(reflect.ValueOf(b).Elem().FieldByName("Facts"))
	if !facts.IsValid() {
		return nil
	}
	for _, v := range schema.Values(facts.Addr().Interface().(*hotline.Facts)) {
		if !v.Coded() || v.Empty() {
			continue
		}
		if source, ok := r.Codes[history.Code(v.Flag, v.Words()[0])]; ok {
			found = append(found, history.Found{Source: source, Field: v.Flag})
			v.Value.SetZero()
		}
	}
	return found
}

// redactor walks all fields of a value, so that a field added later cannot leak.
type redactor struct {
	hide  []netip.Addr // the addresses to hide, sorted
	names TypedValues  // other values to hide
	mark  string       // stands for what is hidden; "" means hiddenTarget
	// dropsEntries is set if an entry of a list goes whole when a part of it is hidden.
	dropsEntries bool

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
	mark := cmp.Or(x.mark, hiddenTarget)
	hidden := ipaddr.Replace(x.names.replace(s, mark), mark, x.matchAndRecordAddress)
	if len(s) <= hotline.MaxName {
		return firstBytes(hidden, hotline.MaxName) // it may be a title
	}
	return hidden
}

// revealsVictim reports whether a list entry is hidden, or is a network with a hidden
// address. A network that also contains a source describes the attack's origin, and is kept.
func (x *redactor) revealsVictim(entry string) bool {
	if x.dropsEntries {
		return x.redactText(entry) != entry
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
