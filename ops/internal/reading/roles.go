package reading

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file makes a record of fields. Their roles come from a person's mapping, from a known
// format, or from their names if those allow only one reading. Otherwise a person is asked.

// readFields adds the record in some fields.
func (d *document) readFields(v *fields) *Problem {
	if done, wrong := d.readMapped(v); done {
		return wrong
	}
	if done, wrong := d.readWrapped(v); done {
		return wrong
	}
	r := &record{named: true, fields: v}
	d.readSensorFormat(r, v)
	roles := &fields{list: slices.Clone(v.list), around: v.around, table: v.table, hasSiblings: v.hasSiblings}
	n, within := formatOf(v)
	if n >= 0 {
		namedMappings()[n].apply(roles, within)
		r.packet.alert = namedFormats[n].eitherWay
	} else {
		roles.keepNear(roles.first(sourceField), roles.first(targetField))
	}
	r.readAlert(v, within)
	certain, wrong := d.fill(r, roles)
	if wrong != nil {
		return wrong
	}
	switch {
	case !r.hasAddress() && (!slices.ContainsFunc(v.list, member.hasAddress) || v.hasEmptyEnds()):
		d.Skipped = append(d.Skipped, d.line)
	case !certain, n < 0 && r.byFormat == nil && (!r.settleEnds(roles) || roles.rivalTime() != ""),
		!r.settleTime(roles, n >= 0), r.hasRivalAround(v.around):
		d.add(&record{named: true, fields: v, unassigned: true}, v.text)
		return nil
	default:
		if n < 0 && r.byFormat == nil {
			r.takeLoosePort(roles)
		}
		d.add(r, v.text)
		if r.addressesOfEnds().lacksAny(addressesAround(v.around)) {
			d.noteUnusedAddresses(v.around)
		}
	}
	for _, m := range roles.list {
		if n < 0 && m.field == otherField && m.value != "" {
			if d.noteUnusedAddresses(m.value); v.table {
				addName(&d.Fields, m.name)
			}
		} else if m.field == otherField && m.whole && !(r.has(sourceField) && r.has(targetField)) {
			d.noteUnusedAddresses(m.value) // It may be the end that the record lacks.
		}
	}
	return nil
}

// readMapped adds a record by a person's mapping, and reports whether there is one for it.
func (d *document) readMapped(v *fields) (done bool, wrong *Problem) {
	if len(d.mappings) == 0 {
		return false, nil
	}
	r := &record{named: true, fields: v, line: v.line}
	v = d.withParts(v)
	m := d.mappingFor(v)
	if m == nil {
		return false, nil
	}
	d.readSensorFormat(new(record), v) // for its status
	m.apply(v, "")
	d.assigned = r
	for _, x := range v.list {
		if x.field.isAddress() && !x.whole || x.field == firstField && m.keys[firstField] != nil && !isTime(x.value) {
			return true, problem(Unreadable, x.name+"="+x.value)
		}
	}
	r.readAlert(v, "")
	certain, wrong := d.fill(r, v)
	_, hasTime := m.keys[firstField]
	switch {
	case wrong != nil:
	case !r.hasAddress():
		d.Skipped = append(d.Skipped, d.line)
	case !hasTime && (r.lacksTime() && v.strayTimes() != nil || !certain && v.get(headerTime) != ""):
		wrong = problem(WrongMapping, fmt.Sprint("time=? ", newQuestion(v).For("time")))
	case !certain:
		wrong = problem(WrongMapping, m.text)
	default:
		if _, decided := m.keys[sourcePortField]; !decided {
			r.takeLoosePort(v)
		}
		if v.words { // as for a line that needs no mapping
			_, rest, _ := findStamps(v.text)
			r.zone = zoneOfLine(rest, r.first.hasClock)
		}
		d.add(r, v.text)
	}
	return true, wrong
}

// readWrapped adds the records of a known format that a field holds as text, and reports whether
// it does. The wrapper's own fields describe the shipper, or repeat the record with less care.
func (d *document) readWrapped(v *fields) (done bool, wrong *Problem) {
	var outer record
	if i := v.first(firstField); i >= 0 {
		_, _ = outer.set(firstField, v.list[i].value, nil) // The wrapped record may have its own.
	}
	before := len(d.records)
	for _, m := range v.list {
		if !m.hasAddress() || d.wrapped || !slices.ContainsFunc(wrappers, func(name string) bool {
			return strings.HasSuffix("."+strings.TrimRight(m.key, "+123456789"), "."+name)
		}) {
			continue
		}
		lines := strings.Split(m.value, "\n")
		if !d.isKnownFormat(lines[0]) || done && !strings.Contains(m.key, "flowtuples") {
			continue
		}
		d.wrapped, done = true, true
		for i := 0; i < len(lines) && wrong == nil; i++ {
			wrong = d.readLine(lines[i])
		}
		d.wrapped = false
	}
	for _, r := range d.records[before:] {
		if r.first.isZero() || r.first.zone.at == nil && outer.first.zone.at != nil && r.first.agrees(outer.first) {
			r.first = outer.first
		}
	}
	return done, wrong
}

func (d *document) isKnownFormat(line string) bool {
	v := d.splitPairs(line)
	if list, _ := d.splitJSON([]string{line}); len(list) > 0 {
		v = list[0]
	}
	if v != nil {
		if n, _ := formatOf(v); n >= 0 {
			return true
		}
	}
	v, _ = splitFormat(line)
	return v != nil
}

// readFormatted adds the record of a line in one of lineFormats.
func (d *document) readFormatted(v *fields, f *lineFormat) *Problem {
	r := &record{ownText: cmp.Or(v.get("packet"), "-"), formatted: true, packet: packet{alert: f.eitherWay}}
	r.connection = v.get("connection")
	if certain, wrong := d.fill(r, v); wrong != nil {
		return wrong
	} else if !certain {
		// The groups have the same numbers in each line. Its words do not, since a client adds
		// some.
		numbered := &fields{text: v.text}
		for i, m := range v.list {
			numbered.add(newMember(fmt.Sprint(i+1), m.value, otherField))
		}
		if done, wrong := d.readMapped(numbered); done {
			return wrong
		}
		d.add(&record{fields: numbered, unassigned: true}, v.text)
	} else if r.hasAddress() {
		d.add(r, v.text)
		d.noteUnusedAddresses(v.get("aside"))
	} else {
		d.Skipped = append(d.Skipped, d.line)
	}
	return nil
}

// first returns the index of the first field with a role and a value, or -1.
func (v *fields) first(f field) int {
	return slices.IndexFunc(v.list, func(m member) bool { return m.field == f && m.value != "" && (m.whole || !f.isAddress()) })
}

// hasEmptyEnds reports whether a row of a table has columns for its ends, and nothing in them.
func (v *fields) hasEmptyEnds() bool {
	return v.table && slices.ContainsFunc(v.list, func(m member) bool { return m.field == targetField && m.value == "" }) &&
		slices.ContainsFunc(v.list, func(m member) bool { return m.field == sourceField && m.value == "" })
}

// keepNear takes the roles from the fields in other objects than those around the ends at these
// indices: "file.time" and "rule.count" are not about the traffic.
func (v *fields) keepNear(ends ...int) {
	for i := range v.list {
		m := &v.list[i]
		if m.object != "" && !m.field.isAddress() && m.field != directionField &&
			!slices.ContainsFunc(ends, func(e int) bool { return e >= 0 && strings.HasPrefix(v.list[e].object, m.object) }) {
			m.field = otherField
		}
	}
}

// fill gives a record the values of the fields with a role, and takes the role from those that
// were of no use. certain is false if two of them contradict each other.
func (d *document) fill(r *record, v *fields) (certain bool, wrong *Problem) {
	var taken [natTargetPortField + 1]string
	var unreadTime string
	certain = true
	for i := range v.list {
		m, used := &v.list[i], true
		switch f := m.field; {
		case f == otherField, m.value == "", taken[f] == m.value && f != portField:
		case r.byFormat != nil && (f.isAddress() || f.isPort()):
			used = f.isPort()
		case f == protocolField && !v.table && !isIPProtocol(m.value), f.isAddress() && m.hasAddress() && !m.whole && !v.table:
			used = false
		case f == portField && i > 0 && v.list[i-1].field == addressField && len(r.plain) > 0:
			var own record
			used, wrong = own.set(f, m.value, nil)
			r.plain[len(r.plain)-1].port = own.port
		case f != addressField && r.has(f):
			var other record
			used, _ = other.set(f, m.value, nil)
			if f == firstField && used && r.start().agrees(other.start()) {
				r.addStamp(f, other.first)
			} else if used && (f.isAddress() || f.isPort() || f == firstField) {
				certain = false
			}
		default:
			used, wrong = r.set(f, m.value, &d.Marks)
			taken[f] = m.value
		}
		// Programs also use these names for durations and for words.
		if wrong != nil && (v.table || wrong.Cause != Unreadable || m.field.isAddress() || m.field.isPort() && isDigit(m.value[0])) {
			return false, wrong
		} else if wrong != nil && m.field == firstField && len(m.value) >= len("060102") {
			unreadTime = m.value
		}
		if wrong = nil; !used {
			if m.field == countField && strings.ContainsAny(m.value, "0123456789") || m.field == protocolField && v.table {
				addName(&d.Unused, m.name+"="+m.value)
			}
			m.field = otherField
		}
	}
	if wrong = r.complete(v); unreadTime != "" && (r.start().month == 0 || r.start().year == 0 && startsWithYear().MatchString(unreadTime)) {
		r.first.date = date{text: unreadTime, unread: true}
	}
	return certain, wrong
}

var startsWithYear = lazy.Regexp(`^20\d\d[-/]`)

// leadingNumber matches the place in a header at which some devices write seconds since 1970.
var leadingNumber = lazy.Regexp(`^(?:<\d+>\d? )?([\d.]{10,}) `)

// complete takes the day, the time and the protocol from the rest of the record, if no field with
// a role has given them.
func (r *record) complete(v *fields) *Problem {
	if r.first.hasClock && r.start().month == 0 {
		var days []date
		for _, m := range v.list {
			if stamps, _ := stampsOfCell(m.value); len(stamps) == 1 && !stamps[0].hasClock {
				days = append(days, stamps[0].date)
			}
		}
		if len(slices.Compact(days)) == 1 {
			r.day = days[0]
		}
	}
	for word := range strings.FieldsSeq(v.around) {
		if r.protocol == "" && !r.formatted && hasWord("TCP UDP ICMP", strings.ToUpper(word)) {
			r.protocol = Protocol(word)
		}
	}
	if start := r.start(); start.year != 0 && start.zone.at != nil && start.hasClock {
		return nil
	}
	_, text := findAddresses(v.around)
	stamps, _, wrong := findStamps(text)
	if m := leadingNumber().FindStringSubmatch(text); m != nil && stamps == nil && r.first.isZero() {
		r.first, _ = unixStamp(m[1])
	}
	if !r.has(firstField) {
		r.addStamps(text, stamps)
		return wrong
	}
	if len(stamps) > 0 && stamps[0].agrees(r.start()) { // The header may have the zone.
		r.addStamp(firstField, stamps[0])
	}
	return nil
}
