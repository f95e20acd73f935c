package assign

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file lets one answer serve all lines of a log's format, whatever the clients have sent.
//
// The layout of a log's line lists the fields that hold an address, as in "at:1/9". An answer
// serves each line that has its source and its time, and no address that the person has not seen.
// A pasted text is short enough for the stricter layouts of layoutOf.

// partMark is in the name of a part of a field's text, as in "message.in.3".
const partMark = ".in."

// numbered returns the fields of a line without names.
func (d *Document) numbered(line string) *split.Record {
	if d.isStream {
		return split.Columns(line)
	}
	return split.Positions(line)
}

// offered returns the fields of a record that a person can give a role.
func (d *Document) offered(v *split.Record) *split.Record {
	if !d.isStream {
		return withParts(v, d.Names)
	}
	all := withHeaderTime(v)
	all.IsLog, all.OwnText = true, v.OwnText
	fields := slices.Clone(v.Fields)
	if values.MayBeAddress(v.Around) {
		fields = append(fields, partsOf(split.Columns(v.Around), "text.")...)
	}
	for _, m := range fields {
		if m.HasAddress() && !m.Whole {
			chain := split.NewField(m.Name, strings.ReplaceAll(split.Chain(m.Value), ",+", ", "), m.Kind)
			if len(chain.Found) == len(m.Found) {
				m = chain
			}
		}
		all.Add(m)
	}
	for _, m := range all.Fields {
		if m.HasAddress() && !m.Whole && !m.IsClientText() {
			all.Add(partsOf(cmp.Or(split.Pairs(m.Value, d.Names), split.Positions(m.Value)), m.Name+partMark)...)
		}
	}
	return all
}

// logLayoutOf returns the layout of a log's record. Addresses within a text count only with
// withParts, or if the record has no others.
func logLayoutOf(v *split.Record, withParts bool) string {
	var keys []string
	for i, m := range v.Fields {
		if m.Whole && (withParts || !strings.Contains(m.Key, partMark)) {
			keys = append(keys, m.Key+wordBefore(v, i))
		}
	}
	if keys == nil && !withParts {
		return logLayoutOf(v, true)
	}
	if isDoubted(v) { // The answer must not turn the other records of the format round.
		return "doubted:" + strings.Join(keys, "/")
	}
	return "at:" + strings.Join(keys, "/")
}

// wordBefore returns the word that gives a position its meaning, such as "from", or "". In a web
// request that may be any method or user, so only a word for a role counts.
func wordBefore(v *split.Record, i int) string {
	if i == 0 || !isPosition(v.Fields[i].Key) {
		return ""
	}
	word := v.Fields[i-1].Value
	if values.LengthOfArrow(word) > 0 {
		return "arrow" + values.Key(word)[:2]
	}
	mayBeAnyWord := v.OwnText != "" || !v.Words
	if values.LettersOf(word) != word || mayBeAnyWord && field.LeanOf(word) == field.Neutral {
		return ""
	}
	return word
}

func isLogLayout(layout string) bool { return strings.Contains(layout, ":") }

// Covers reports whether the records of the second layout have addresses only where those of the
// first have some.
func Covers(layout, other string) bool {
	if layout == other || !isLogLayout(layout) {
		return layout == other
	}
	kind, keys, _ := strings.Cut(layout, ":")
	otherKind, otherKeys, _ := strings.Cut(other, ":")
	isNew := func(key string) bool { return !strings.Contains("/"+keys+"/", "/"+key+"/") }
	return kind == otherKind && !slices.ContainsFunc(strings.Split(otherKeys, "/"), isNew)
}

func (m *mapping) hasParts() bool { return strings.Contains(m.layout, partMark) }

// serves reports whether an answer about a log is for a record.
func (m *mapping) serves(v *split.Record) bool {
	source, time := m.find(v, "", field.Source), m.find(v, "", field.First)
	hasSource := m.keys[field.Source] == nil || source >= 0 && v.Fields[source].Whole
	hasTime := m.keys[field.First] == nil || time >= 0 && values.IsTime(v.Fields[time].Value)
	return hasSource && hasTime && Covers(m.layout, logLayoutOf(v, m.hasParts()))
}
