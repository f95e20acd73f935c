package reading

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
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
	r := &record{named: true}
	d.readSensorFormat(r, v)
	roles := &fields{list: slices.Clone(v.list), around: v.around, table: v.table}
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
	known := n >= 0 || r.byFormat != nil
	switch {
	case !r.hasAddress() && (!slices.ContainsFunc(v.list, member.hasAddress) || v.hasEmptyEnds()):
		d.Skipped = append(d.Skipped, d.line)
	case !certain, !known && !r.isOnlyReading(roles), r.lacksTimeIn(roles), r.lacksAny(addressesAround(v.around)),
		!r.has(sourceField) && r.lacksAny(newMember("", v.around, otherField).found):
		d.add(&record{named: true, unassigned: v}, v.text)
		return nil
	default:
		d.add(r, v.text)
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
	v = d.withParts(v)
	m := d.mappingFor(v)
	if m == nil {
		return false, nil
	}
	d.readSensorFormat(new(record), v) // for its status
	m.apply(v, "")
	d.assigned, d.assignedLine = v, d.line
	for _, x := range v.list {
		if x.field.isAddress() && !x.whole || x.field == firstField && m.keys[firstField] != nil && !isTime(x.value) {
			return true, problem(Unreadable, x.name+"="+x.value)
		}
	}
	r := &record{named: true}
	r.readAlert(v, "")
	certain, wrong := d.fill(r, v)
	_, hasTime := m.keys[firstField]
	switch {
	case wrong != nil:
	case !r.hasAddress():
		d.Skipped = append(d.Skipped, d.line)
	case !hasTime && (r.lacksTimeIn(v) || !certain && v.get(headerTime) != ""):
		wrong = problem(WrongMapping, fmt.Sprint("time=? ", newQuestion(v, d.line).For("time")))
	case !certain:
		wrong = problem(WrongMapping, m.text+" ("+newQuestion(v, d.line).Template()+")")
	default:
		d.add(r, v.text)
		if _, decided := m.keys[sourcePortField]; !decided {
			addName(&d.Fields, r.unusedPort(v))
		}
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
		d.add(&record{unassigned: numbered}, v.text)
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
	var unreadTime *Problem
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
			unreadTime = wrong
		}
		if wrong = nil; !used {
			m.field = otherField
		}
	}
	if wrong = r.complete(v); wrong == nil && r.start().month == 0 && r.hasAddress() {
		wrong = unreadTime
	}
	return certain, wrong
}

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
	if !r.has(firstField) {
		r.addStamps(text, stamps)
		return wrong
	}
	if len(stamps) > 0 && stamps[0].agrees(r.start()) { // The header may have the zone.
		r.addStamp(firstField, stamps[0])
	}
	return nil
}

// lacksTimeIn reports whether a record lacks its day or its time, although a field without a role
// has one.
func (r *record) lacksTimeIn(v *fields) bool {
	return !r.has(firstField) && r.last.month == 0 && slices.ContainsFunc(v.list, func(m member) bool {
		// Many identifiers look like seconds since 1970.
		return m.field == otherField && (strings.ContainsAny(m.value, "-/.: ") || isAboutTime(m.key) || isPosition(m.key)) && isTime(m.value)
	})
}

// headerTime names the result of rivalTime in a mapping.
const headerTime = "header"

// rivalTime returns the time before the fields if it contradicts theirs, which has no zone, or "".
func (v *fields) rivalTime() string {
	var r record
	stamps, _, _ := findStamps(v.around)
	for _, m := range v.list {
		if len(stamps) > 0 && (m.field == firstField || m.field == zoneField) {
			_, _ = r.set(m.field, m.value, nil) // fill reports what cannot be read.
		}
	}
	if !r.has(firstField) || r.start().zone.at != nil || stamps[0].month == 0 || stamps[0].agrees(r.start()) {
		return ""
	}
	return v.around[stamps[0].from:stamps[0].to]
}

// lacksAny reports whether one of some addresses is neither end of the record.
func (r *record) lacksAny(found []mention) bool {
	if len(found) == 0 {
		return false
	}
	has := map[netip.Addr]bool{r.natSource.addr: true, r.natTarget.addr: true}
	for _, e := range slices.Concat(r.sources, r.targets, r.plain) {
		has[e.addr] = true
	}
	return slices.ContainsFunc(found, func(m mention) bool { return m.address() != "" && !has[m.addr] })
}

// unusedPort returns the name of a field that may hold a port which the record lacks, or "".
func (r *record) unusedPort(v *fields) string {
	has := func(list []end, port uint16) bool { return port != 0 || len(list) > 0 && list[0].port != 0 }
	i := slices.IndexFunc(v.list, func(m member) bool {
		return m.field == otherField && strings.HasSuffix(m.key, "port") && number(m.value) > 0
	})
	if i < 0 || has(r.sources, r.sourcePort) && has(r.targets, cmp.Or(r.targetPort, r.port)) {
		return ""
	}
	return v.list[i].name
}

// isOnlyReading reports whether the names of the fields leave no doubt: the ends are named as that,
// and no address or port is left over.
func (r *record) isOnlyReading(v *fields) bool {
	both := r.has(sourceField) && r.has(targetField)
	var left []mention
	columns := 0
	for _, m := range v.list {
		if m.field.isAddress() && m.hasAddress() {
			columns++
		}
		switch {
		case m.field == sourceField && m.key == "source" && !both && (!v.table || v.index("message") >= 0):
			return false // Collectors of logs call the sender of the log so.
		case m.field.isAddress() && len(m.found) > 1 && (!v.table || !m.whole):
			return false // It may be a chain of proxies.
		case m.field != otherField:
		case m.whole, m.hasAddress() && !both:
			left = append(left, m.found...)
		}
	}
	// A table with one column of addresses is a list, and one "Port" beside a target is its port.
	return r.hasAddress() && !r.lacksAny(left) && r.unusedPort(v) == "" && v.rivalTime() == "" &&
		(len(r.plain) == 0 || v.table && columns == 1) &&
		(r.port == 0 || v.table && r.has(targetField) && r.targetPort == 0)
}
