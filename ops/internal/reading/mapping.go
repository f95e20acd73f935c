package reading

import (
	"cmp"
	"slices"
	"strings"
)

// Role is what a field can be in a row, as a mapping names it.
type Role string

// Roles are those that a person is asked about.
var Roles = []Role{"source", "source-port", "target", "target-port", "time", "protocol"}

var roleNames = map[string]field{"source": sourceField, "source-port": sourcePortField, "target": targetField,
	"target-port": targetPortField, "time": firstField, "end": lastField, "zone": zoneField, "protocol": protocolField,
	"count": countField, "direction": directionField, "address": addressField, "port": portField, "flags": flagsField,
	"tcp-flags": tcpFlagsField, "icmp-type": icmpTypeField, "nat-source": natSourceField, "nat-target": natTargetField,
	"nat-source-port": natSourcePortField, "nat-target-port": natTargetPortField,
	"zeek-state": stateField, "zeek-history": historyField}

// mapping says which field has which role. It is written "source=a,target=b,time=", where the last
// means that no field is the time.
type mapping struct {
	text   string
	keys   map[field][]string
	layout string   // if set, the mapping is only for records of this layout
	chosen bool     // the mapping came with its layout, from a desk that showed the record
	marks  []string // of a format
}

const mapPrefix = correctionPrefix + " map "

func parseMapping(text string) (*mapping, *Problem) {
	m := &mapping{text: text, keys: map[field][]string{}}
	for pair := range strings.SplitSeq(text, ",") {
		role, names, ok := strings.Cut(pair, "=")
		role = strings.ToLower(strings.ReplaceAll(strings.TrimSpace(role), "_", "-"))
		f := roleNames[role]
		if _, twice := m.keys[f]; role == "layout" {
			m.layout, m.chosen = names, true
			continue
		} else if !ok || twice || f == otherField {
			return nil, problem(WrongMapping, cmp.Or(pair, text))
		}
		m.keys[f] = nil
		for name := range strings.FieldsFuncSeq(strings.TrimSpace(names), func(r rune) bool { return r == '|' }) {
			m.keys[f] = append(m.keys[f], newMember(name, "", f).key)
		}
	}
	return m, nil
}

// find returns the index of the field that has a role, or -1. within is the path to the record.
func (m *mapping) find(v *fields, within string, f field) int {
	for _, key := range m.keys[f] {
		if i := v.index(within + key); i >= 0 && v.list[i].value != "" {
			return i
		}
	}
	return -1
}

// hasEnd reports whether the mapping finds a source or a target.
func (m *mapping) hasEnd(v *fields, within string) bool {
	return slices.ContainsFunc([]field{sourceField, targetField}, func(f field) bool {
		i := m.find(v, within, f)
		return i >= 0 && v.list[i].whole
	})
}

// apply gives the fields their roles. For a role that the mapping leaves out, the names still
// count, unless they belong to an end or a time that the mapping has put elsewhere.
func (m *mapping) apply(v *fields, within string) {
	chosen, decided := map[int]field{}, map[field]bool{addressField: true, portField: true}
	for f, keys := range m.keys {
		i := m.find(v, within, f)
		chosen[i], decided[f] = f, i >= 0 || keys == nil || m.marks == nil
	}
	decided[lastField] = decided[lastField] || decided[firstField]
	for _, end := range [][]field{{sourceField, sourcePortField, natSourceField, natSourcePortField},
		{targetField, targetPortField, natTargetField, natTargetPortField}} {
		i := m.find(v, within, end[0])
		for _, f := range end {
			decided[f] = decided[f] || f == end[0] || i >= 0 && v.list[i].field != end[0] || i < 0 && m.marks == nil
		}
	}
	v.keepNear(m.find(v, within, sourceField), m.find(v, within, targetField))
	for i := range v.list {
		if f, ok := chosen[i]; ok || decided[v.list[i].field] {
			v.list[i].field = f
		}
	}
}

// formatOf returns the index of the record's format in namedFormats, or -1, and the path to it.
func formatOf(v *fields) (n int, within string) {
	for n, m := range namedMappings() {
		for i := range v.list {
			within, ok := strings.CutSuffix(v.list[i].key, m.marks[0])
			if !ok || within != "" && !strings.HasSuffix(within, ".") {
				continue
			}
			if !slices.ContainsFunc(m.marks, func(key string) bool { return v.index(within+key) < 0 }) &&
				m.hasEnd(v, within) {
				return n, within
			}
			break
		}
	}
	return -1, ""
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

// layout names the records that one answer of a person serves: those with their addresses in the
// same fields. A position has a meaning only with the word before it.
func (v *fields) layout() string {
	var keys []string
	for i, m := range v.list {
		if !m.whole {
			continue
		}
		if keys = append(keys, m.key); i > 0 && isPosition(m.key) && !strings.ContainsAny(v.list[i-1].value, "0123456789") {
			keys = append(keys, m.key+v.list[i-1].value)
		}
	}
	slices.Sort(keys)
	return rowKey(strings.Join(keys, ","))
}

// maxMappings limits the mappings of one text.
const maxMappings = 64

// readMapping adds a person's mapping.
func (d *document) readMapping(text string) *Problem {
	m, wrong := parseMapping(text)
	if wrong != nil {
		return wrong
	}
	var keys []string
	for _, list := range m.keys {
		keys = append(keys, list...)
	}
	slices.Sort(keys)
	if n := len(keys); len(slices.Compact(keys)) < n || n > len(m.keys) || len(d.mappings) == maxMappings {
		return problem(WrongMapping, text)
	}
	for _, key := range keys {
		if _, known := d.matched[key]; !known && m.layout == "" {
			d.matched[key] = false
		}
	}
	d.mappings = append(d.mappings, m)
	return nil
}

// mappingFor returns the mapping that a person has given for a record, or nil.
func (d *document) mappingFor(v *fields) *mapping {
	layout := v.layout()
	for _, m := range slices.Backward(d.mappings) {
		if m.layout == layout {
			return m
		}
	}
	for _, m := range d.mappings {
		if m.layout != "" || !m.hasEnd(v, "") {
			continue
		}
		for f, keys := range m.keys {
			for _, key := range keys {
				if d.matched[key] = d.matched[key] || v.index(key) >= 0; f.isAddress() && isPosition(key) {
					m.layout = layout // In another kind of line, the same positions mean other things.
				}
			}
		}
		return m
	}
	return nil
}

// isOverruled reports whether a person's mapping goes before the format or the words of a line.
func (d *document) isOverruled(line string) bool {
	if d.mappingsFirst || !slices.ContainsFunc(d.mappings, func(m *mapping) bool { return m.chosen }) {
		return d.mappingsFirst
	}
	layout := d.withParts(splitPositions(line)).layout()
	return slices.ContainsFunc(d.mappings, func(m *mapping) bool { return m.chosen && m.layout == layout })
}
