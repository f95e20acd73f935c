package reading

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// This file decides whether the names in a record of an unknown format allow only one reading.

// settleEnds reports whether each end of a record has at most one candidate. It makes a lone
// address the source.
func (r *record) settleEnds(v *fields) (certain bool) {
	hasSource, hasTarget, known := r.has(sourceField), r.has(targetField), r.addressesOfEnds()
	var rivals []member // the fields with a further address that could be an end
	for _, m := range v.list {
		l := neutral
		if m.whole && m.field != sourceField && m.field != targetField {
			l = leanOf(m.name)
		}
		switch {
		case m.field.isAddress() && len(m.found) > 1 && (!v.table || !m.whole):
			return false // It may be a chain of proxies.
		case m.field == addressField && v.table && !hasSource && !hasTarget && m.hasAddress():
			rivals = append(rivals, m) // A person who calls a column "host" lists hosts.
		case m.field != otherField && m.field != addressField, !known.lacksAny(m.found):
		case l == bystander && (hasSource || !hasTarget): // Beside a target alone, "origin" may be the source.
		case hasSource && hasTarget && l != claimsSource && l != claimsTarget:
		case hasSource && !hasTarget && m.field == otherField && (l == neutral || l == farEnd) && !v.hasBareSource():
		default:
			rivals = append(rivals, m)
		}
	}
	if i := v.first(targetField); !hasSource && len(r.targets) == 1 && len(rivals) == 0 && i >= 0 && containsFold(v.list[i].key, "server") {
		// A server without a client may be the offender, so the networks decide.
		r.plain, r.targets, r.targetPort = []end{{r.targets[0].addr, cmp.Or(r.targets[0].port, r.targetPort)}}, nil, 0
		return true
	}
	if hasSource || hasTarget {
		// Collectors of logs call the sender of the log "source".
		if !hasTarget && v.hasBareSource() && v.table && v.index("message") >= 0 {
			return false
		}
		r.spare, r.plain = append(r.spare, r.plain...), nil
		return len(rivals) == 0
	}
	if len(rivals) == 0 {
		return false
	}
	one := rivals[max(slices.IndexFunc(rivals, func(m member) bool { return m.field == addressField }), 0)]
	for _, m := range one.found {
		known[m.addr] = true
	}
	return !slices.ContainsFunc(rivals, func(m member) bool { return known.lacksAny(m.found) }) &&
		(v.table && one.field == addressField || !v.hasSiblings && r.takeLone(one))
}

// hasBareSource reports whether the source is in a field that is called nothing but that.
func (v *fields) hasBareSource() bool {
	i := v.first(sourceField)
	return i >= 0 && v.list[i].key == "source"
}

// takeLone makes the only address of a record its source, unless its name says otherwise.
func (r *record) takeLone(m member) bool {
	if !m.whole || len(m.found) != 1 || m.found[0].broken || m.found[0].slash != "" || leanOf(m.name) < neutral ||
		strings.HasSuffix(m.key, "value") { // In MISP and STIX, another field says what the value is.
		return false
	}
	lone := m.found[0].end
	if len(r.plain) == 1 && r.plain[0].port != lone.port { // Honeypots mean their own by "port".
		r.port = r.plain[0].port
	}
	r.sources, r.plain, r.guessed = []end{lone}, nil, r.guessed|GuessedRoles
	return true
}

type addressSet map[netip.Addr]bool

// addressesOfEnds returns the addresses that a record has as source or target, translated or not.
func (r *record) addressesOfEnds() addressSet {
	set := addressSet{r.natSource.addr: true, r.natTarget.addr: true}
	for _, e := range slices.Concat(r.sources, r.targets) {
		set[e.addr] = true
	}
	return set
}

func (s addressSet) lacksAny(found []mention) bool {
	return slices.ContainsFunc(found, func(m mention) bool { return m.address() != "" && !s[m.addr] })
}

// hasRivalAround reports whether the text outside the fields has an address that could be an end.
func (r *record) hasRivalAround(text string) bool {
	known := r.addressesOfEnds()
	switch {
	case len(r.plain) > 0:
		return len(addressesAround(text)) > 0
	case !r.has(sourceField):
		return known.lacksAny(newMember("", text, otherField).found)
	case !known.lacksAny(addressesAround(text)):
		return false
	}
	v := splitPositions(text)
	for i, m := range v.list {
		if known.lacksAny(m.found) && (leanOf(v.label(i)) != bystander || m.found[0].port != 0) {
			return true
		}
	}
	return false
}

// takeLoosePort keeps the first port that no name has given a side, if the record lacks one.
func (r *record) takeLoosePort(v *fields) {
	for _, m := range v.list {
		port, _ := Port(m.value)
		if m.field == otherField && strings.HasSuffix(m.key, "port") && port != 0 && r.loosePort == 0 &&
			leanOf(m.name) != bystander && !hasAnyWord("re sup ex im", wordsOfName(m.name)) {
			r.loosePort = port
		}
	}
}

// strayTimes returns the fields without a role that hold a time.
func (v *fields) strayTimes() (list []member) {
	for _, m := range v.list {
		// Many identifiers look like seconds since 1970.
		if m.field == otherField && (strings.ContainsAny(m.value, "-/.: ") || isAboutTime(m.key) || isPosition(m.key)) && isTime(m.value) {
			list = append(list, m)
		}
	}
	return list
}

// lacksTime reports whether a record lacks its day or its time of day.
func (r *record) lacksTime() bool { return !r.has(firstField) && r.last.month == 0 }

// settleTime reports whether the time of a record has at most one candidate, and takes that. In an
// unknown format, a time within another object may be that of anything.
func (r *record) settleTime(v *fields, isKnown bool) (certain bool) {
	if !r.lacksTime() {
		r.doubtIngestion(v)
		return true
	}
	stray := v.strayTimes()
	if len(stray) == 1 && r.first.isZero() && (isKnown || !strings.Contains(stray[0].name, ".")) &&
		(namesEventTime(stray[0].name) || v.table && !hasAnyWord(otherTimeWords, wordsOfName(stray[0].name))) {
		_, _ = r.set(firstField, stray[0].value, nil) // It is a time.
		v.list[v.index(stray[0].key)].field = firstField
		return true
	}
	return len(stray) == 0
}

// doubtIngestion leaves out the time at which a collector got a record, if the event has another.
func (r *record) doubtIngestion(v *fields) {
	const delay = 5 * time.Minute
	if i := v.first(firstField); i < 0 || !hasAnyWord(ingestionWords, wordsOfName(v.list[i].name)) {
		return
	}
	for _, m := range v.strayTimes() {
		var other record
		_, _ = other.set(firstField, m.value, nil) // It is a time.
		if s := other.first; s.hasClock && s.year != 0 && namesEventTime(m.name) && !s.agrees(r.start()) &&
			r.start().moment().Sub(s.moment()) > delay {
			r.first.date = date{text: m.name + "=" + m.value, unread: true}
		}
	}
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
