package assign

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file lets a person give one end of a record to several fields. A mapping writes that as
// "source=a,further-source=b|c".

const furtherPrefix = "further-"

var endRoles = []Role{"source", "target"}

// further returns the fields of an end beyond its first.
func (a Assignment) further(end Role) []string {
	return strings.FieldsFunc(a[furtherPrefix+end], func(r rune) bool { return r == '|' })
}

// setEnd gives an end to the fields with these names. It ignores empty ones.
func (a Assignment) setEnd(end Role, names []string) {
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	a[end], a[furtherPrefix+end], _ = strings.Cut(strings.Join(names, "|"), "|")
}

// dropFurther removes a field from the further ones of both ends.
func (a Assignment) dropFurther(name string) {
	for _, end := range endRoles {
		rest := slices.DeleteFunc(a.further(end), func(x string) bool { return x == name })
		a[furtherPrefix+end] = strings.Join(rest, "|")
	}
}

// furtherChoices offers an address without a role as one more source or target. Only one end can
// have several, or the rows would claim that each source has attacked each target.
func (q *Question) furtherChoices(a Assignment, x Field) (list []Choice) {
	for n, end := range endRoles {
		if x.end.Address() != "" && x.suits(end) && a[end] != "" && len(a.further(endRoles[1-n])) == 0 {
			b := maps.Clone(a)
			b.setEnd(end, slices.Concat([]string{a[end]}, a.further(end), []string{x.Name}))
			list = append(list, Choice{furtherPrefix + end, q.Answer(b)})
		}
	}
	return list
}

// addFurther adds the addresses in the further fields of a mapping to the ends of a record.
func (r *Record) addFurther(v *split.Record, m *mapping) *values.Problem {
	r.Further = m.further
	if len(m.further.further("source")) > 0 && len(r.Sources) == 1 && r.Sources[0].Port == 0 {
		// Targets often share a port, but each source chooses its own.
		r.Sources[0].Port = r.SourcePort
		r.SourcePort = 0
	}
	for _, end := range endRoles {
		kind := roleNames[string(end)]
		for _, name := range m.further.further(end) {
			i := v.Index(split.KeyOf(name))
			if i < 0 || !v.Fields[i].Whole || v.Fields[i].Kind.IsAddress() {
				return values.NewProblem(values.WrongMapping, m.text)
			}
			v.Fields[i].Kind = kind
			if _, wrong := r.Set(kind, v.Fields[i].Value, nil); wrong != nil {
				return wrong
			}
		}
	}
	return nil
}
