package assign

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// Role is what a field can be in a row, as a mapping names it.
type Role string

// Roles are those that a person is asked about.
var Roles = []Role{"source", "source-port", "target", "target-port", "time", "protocol"}

var roleNames = map[string]field.Kind{"source": field.Source, "source-port": field.SourcePort, "target": field.Target,
	"target-port": field.TargetPort, "time": field.First, "end": field.Last, "zone": field.Zone, "protocol": field.Protocol,
	"count": field.Count, "direction": field.Direction, "address": field.Address, "port": field.Port, "flags": field.Flags,
	"tcp-flags": field.TCPFlags, "icmp-type": field.ICMPType, "nat-source": field.NATSource, "nat-target": field.NATTarget,
	"nat-source-port": field.NATSourcePort, "nat-target-port": field.NATTargetPort,
	"zeek-state": field.State, "zeek-history": field.History}

// mapping says which field has which role. It is written "source=a,target=b,time=", where the last
// means that no field is the time.
type mapping struct {
	text   string
	keys   map[field.Kind][]string
	layout string   // if set, the mapping is only for records of this layout
	chosen bool     // the mapping came with its layout, from a desk that showed the record
	marks  []string // of a format

	seenKind string // the kind of the line of a log that the person saw, if it had one

	further Assignment // the fields that share an end with the one in keys
}

func parseMapping(text string) (*mapping, *values.Problem) {
	m := &mapping{text: text, keys: map[field.Kind][]string{}, further: Assignment{}}
	for pair := range strings.SplitSeq(text, ",") {
		role, names, ok := strings.Cut(pair, "=")
		role = strings.ToLower(strings.ReplaceAll(strings.TrimSpace(role), "_", "-"))
		if end, is := strings.CutPrefix(role, furtherPrefix); is && ok && slices.Contains(endRoles, Role(end)) &&
			m.further[Role(role)] == "" {
			m.further[Role(role)] = strings.TrimSpace(names)
			continue
		}
		f := roleNames[role]
		if _, twice := m.keys[f]; role == "layout" {
			m.layout, m.chosen = names, true
			continue
		} else if role == "like" {
			m.seenKind = strings.ReplaceAll(names, "+", ",")
			continue
		} else if !ok || twice || f == field.Other {
			return nil, values.NewProblem(values.WrongMapping, cmp.Or(pair, text))
		}
		m.keys[f] = nil
		for name := range strings.FieldsFuncSeq(strings.TrimSpace(names), func(r rune) bool { return r == '|' }) {
			m.keys[f] = append(m.keys[f], split.NewField(name, "", f).Key)
		}
	}
	return m, nil
}

// find returns the index of the field that has a role, or -1. within is the path to the record.
func (m *mapping) find(v *split.Record, within string, f field.Kind) int {
	for _, key := range m.keys[f] {
		if i := v.Index(within + key); i >= 0 && v.Fields[i].Value != "" {
			return i
		}
	}
	return -1
}

// hasEnd reports whether the mapping finds a source or a target.
func (m *mapping) hasEnd(v *split.Record, within string) bool {
	return slices.ContainsFunc([]field.Kind{field.Source, field.Target}, func(f field.Kind) bool {
		i := m.find(v, within, f)
		return i >= 0 && v.Fields[i].Whole
	})
}

// apply gives the fields their roles. For a role that the mapping leaves out, the names still
// count, unless they belong to an end or a time that the mapping has put elsewhere.
func (m *mapping) apply(v *split.Record, within string) {
	chosen, decided := map[int]field.Kind{}, map[field.Kind]bool{field.Address: true, field.Port: true}
	for f, keys := range m.keys {
		i := m.find(v, within, f)
		chosen[i], decided[f] = f, i >= 0 || keys == nil || m.marks == nil
	}
	decided[field.Last] = decided[field.Last] || decided[field.First]
	for _, end := range [][]field.Kind{{field.Source, field.SourcePort, field.NATSource, field.NATSourcePort},
		{field.Target, field.TargetPort, field.NATTarget, field.NATTargetPort}} {
		i := m.find(v, within, end[0])
		for _, f := range end {
			decided[f] = decided[f] || f == end[0] || i >= 0 && v.Fields[i].Kind != end[0] || i < 0 && m.marks == nil
		}
	}
	keepNear(v, m.find(v, within, field.Source), m.find(v, within, field.Target))
	for i := range v.Fields {
		if f, ok := chosen[i]; ok || decided[v.Fields[i].Kind] {
			v.Fields[i].Kind = f
		}
	}
}

// formatOf returns the index of the record's format in namedFormats, or -1, and the path to it.
func formatOf(v *split.Record) (n int, within string) {
	for n, m := range namedMappings() {
		for i := range v.Fields {
			within, ok := strings.CutSuffix(v.Fields[i].Key, m.marks[0])
			if !ok || within != "" && !strings.HasSuffix(within, ".") {
				continue
			}
			if !slices.ContainsFunc(m.marks, func(key string) bool { return v.Index(within+key) < 0 }) &&
				m.hasEnd(v, within) {
				return n, within
			}
			break
		}
	}
	return -1, ""
}

// doubtedFormat returns the format of a record if another field puts its roles in doubt, or nil.
func doubtedFormat(v *split.Record, n int, within string) *namedFormat {
	if n < 0 || namedFormats[n].unless == nil {
		return nil
	}
	extras := split.Record{Fields: v.Extras}
	if !namedFormats[n].unless(func(name string) string { return cmp.Or(v.Get(within+name), extras.Get(within+name)) }) {
		return nil
	}
	return &namedFormats[n]
}

// isDoubted reports whether a record is of a known format, and has no certain roles all the same.
func isDoubted(v *split.Record) bool {
	n, within := formatOf(v)
	return doubtedFormat(v, n, within) != nil
}

func isPosition(key string) bool {
	return strings.Trim(key[strings.LastIndexByte(key, '.')+1:], "0123456789") == ""
}

func (m *mapping) hasPositions() bool {
	for _, keys := range m.keys {
		if slices.ContainsFunc(keys, isPosition) {
			return true
		}
	}
	return false
}

// layoutOf names the records that one answer of a person serves: those with their addresses in the
// same fields. A position has a meaning only with the word before it.
func layoutOf(v *split.Record) string {
	if v.IsLog {
		return logLayoutOf(v, false)
	}
	var keys []string
	for i, m := range v.Fields {
		if !m.Whole {
			continue
		}
		if keys = append(keys, m.Key); i > 0 && isPosition(m.Key) && !strings.ContainsAny(v.Fields[i-1].Value, "0123456789") {
			keys = append(keys, m.Key+v.Fields[i-1].Value)
		}
	}
	if isDoubted(v) { // The answer must not turn the other records of the format round.
		keys = append(keys, "?")
	}
	slices.Sort(keys)
	return values.Key(strings.Join(keys, ","))
}

// MaxMappings limits the mappings of one text.
const MaxMappings = 64

// readMapping adds a person's mapping.
func (d *reader) readMapping(text string) *values.Problem {
	m, wrong := parseMapping(text)
	if wrong != nil {
		return wrong
	}
	var keys []string
	for _, list := range m.keys {
		keys = append(keys, list...)
	}
	slices.Sort(keys)
	if n := len(keys); len(slices.Compact(keys)) < n || n > len(m.keys) || len(d.mappings) == MaxMappings {
		return values.NewProblem(values.WrongMapping, text)
	}
	for _, key := range keys {
		if _, known := d.Matched[key]; !known && m.layout == "" {
			d.Matched[key] = false
		}
	}
	d.mappings = append(d.mappings, m)
	return nil
}

// mappingFor returns the mapping that a person has given for a record, or nil.
func (d *reader) mappingFor(v *split.Record) *mapping {
	layout := layoutOf(v)
	for _, m := range slices.Backward(d.mappings) {
		if v.IsLog && m.serves(v) || !v.IsLog && m.layout == layout {
			return m
		}
	}
	for _, m := range d.mappings {
		if m.layout != "" || !m.hasEnd(v, "") {
			continue
		}
		for f, keys := range m.keys {
			for _, key := range keys {
				if d.Matched[key] = d.Matched[key] || v.Index(key) >= 0; f.IsAddress() && isPosition(key) {
					m.layout = layout // In another kind of line, the same positions mean other things.
				}
			}
		}
		return m
	}
	return nil
}

// isOverruled reports whether a person's mapping goes before the format or the words of a line.
func (d *reader) isOverruled(line string) bool {
	if d.isStream || !slices.ContainsFunc(d.mappings, func(m *mapping) bool { return m.chosen }) {
		return false
	}
	layout := layoutOf(withParts(split.Positions(line), d.Names))
	return slices.ContainsFunc(d.mappings, func(m *mapping) bool { return m.chosen && m.layout == layout })
}

// withParts returns the fields, and the parts of each text in them that holds an address.
func withParts(v *split.Record, names field.Names) *split.Record {
	all := withHeaderTime(v)
	all.Add(v.Fields...)
	for _, m := range append(slices.Clip(v.Fields), split.NewField("text", v.Around, field.Other)) {
		if m.HasAddress() && (!m.Whole || len(m.Found) > 1 || m.Key == "text") {
			all.Add(partsOf(cmp.Or(split.Pairs(m.Value, names), split.Positions(m.Value)), m.Name+".")...)
		}
	}
	return all
}

// withHeaderTime returns a record like v, whose only field is the result of rivalTime, if any.
func withHeaderTime(v *split.Record) *split.Record {
	all := &split.Record{Text: v.Text, Around: v.Around, Table: v.Table, Words: v.Words, Extras: v.Extras}
	if rival := rivalTime(v); rival != "" {
		all.Add(split.NewField(headerTime, rival, field.First))
	}
	return all
}

// partsOf returns the fields of a text, with a prefix before their names.
func partsOf(text *split.Record, prefix string) (parts []split.Field) {
	for _, m := range text.Fields {
		parts = append(parts, split.NewField(prefix+m.Name, m.Value, m.Kind))
	}
	return parts
}
