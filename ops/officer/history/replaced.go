package history

import (
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
)

// Replaced is a fact that a report has changed, which is too strict to be repeated.
type Replaced struct {
	Field    *schema.Field
	stricter reflect.Value
	index    int // among the values of the facts
}

// IsRevealedBy reports whether facts say what only the stricter report has said.
func (r Replaced) IsRevealedBy(f *hotline.Facts) bool {
	v := schema.Values(f)[r.index]
	return !v.Empty() && reflect.DeepEqual(v.Value.Interface(), r.stricter.Interface())
}

// dropReplaced takes out of the facts what newer, stricter ones have changed. Readers take each
// report as our newest word, so the old value would undo the change, and the new one would reveal
// it. The state of the event has no neutral code, and stays.
func (t *Told) dropReplaced(stricter *hotline.Facts) {
	newer := schema.Values(stricter)
	for n, v := range schema.Values(&t.Facts) {
		isListing := v.Flag == schema.Indicator || v.Flag == schema.Network // each value has its own label
		isSame := v.Empty() && newer[n].Empty() || reflect.DeepEqual(v.Value.Interface(), newer[n].Value.Interface())
		if !v.Asked() || isListing || isSame {
			continue
		}
		t.Replaced = append(t.Replaced, Replaced{v.Field, newer[n].Value, n})
		switch {
		case v.Neutral != "":
			v.Value.SetUint(uint64(slices.Index(v.Codes, v.Neutral) + 1))
		case v.Coded() && v.Many():
			isGone := func(code uint16) bool { return !slices.Contains(newer[n].Numbers(), code) }
			v.Value.Set(reflect.ValueOf(slices.DeleteFunc(slices.Clone(v.Numbers()), isGone)))
		case !v.Required:
			v.Value.SetZero()
		}
	}
}
