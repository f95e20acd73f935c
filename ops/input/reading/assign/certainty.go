package assign

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file decides whether the names in a record of an unknown format allow only one reading.

// settleEnds reports whether each end of a record has at most one candidate. It makes a lone
// address the source.
func (r *Record) settleEnds(v *split.Record) (certain bool) {
	hasSource, hasTarget, known := r.Has(field.Source), r.Has(field.Target), r.addressesOfEnds()
	isBare := hasBareSource(v)
	var rivals []split.Field // the fields with a further address that could be an end
	for _, m := range v.Fields {
		l := field.Neutral
		if m.Whole && m.Kind != field.Source && m.Kind != field.Target {
			l = field.LeanOf(m.Name)
		}
		switch {
		case m.Kind.IsAddress() && len(m.Found) > 1 && (!v.Table || !m.Whole):
			return false // It may be a chain of proxies.
		case m.Kind == field.Address && v.Table && !hasSource && !hasTarget && m.HasAddress():
			rivals = append(rivals, m) // A person who calls a column "host" lists hosts.
		case m.Kind != field.Other && m.Kind != field.Address, !known.lacksAny(m.Found):
		case l == field.Bystander && (hasSource || !hasTarget): // Beside a target alone, "origin" may be the source.
		case hasSource && m.Whole && field.NamesConnected(m.Name) && l != field.FarEnd: // as in socket_ip
			rivals = append(rivals, m)
		case hasSource && hasTarget && l != field.ClaimsSource && l != field.ClaimsTarget:
		case hasSource && !hasTarget && m.Kind == field.Other && (l == field.Neutral || l == field.FarEnd) && !isBare:
		default:
			rivals = append(rivals, m)
		}
	}
	if i := v.First(field.Target); !hasSource && len(r.Targets) == 1 && len(rivals) == 0 && i >= 0 && values.ContainsFold(v.Fields[i].Key, "server") {
		// A server without a client may be the offender, so the networks decide.
		r.Plain, r.Targets, r.TargetPort = []values.End{{Addr: r.Targets[0].Addr, Port: cmp.Or(r.Targets[0].Port, r.TargetPort)}}, nil, 0
		return true
	}
	if hasSource || hasTarget {
		// Collectors of logs call the sender of the log "source".
		if !hasTarget && isBare && v.Table && v.Index("message") >= 0 {
			return false
		}
		r.spare, r.Plain = append(r.spare, r.Plain...), nil
		return len(rivals) == 0
	}
	if len(rivals) == 0 {
		return false
	}
	one := rivals[max(slices.IndexFunc(rivals, func(m split.Field) bool { return m.Kind == field.Address }), 0)]
	for _, m := range one.Found {
		known[m.Addr] = true
	}
	return !slices.ContainsFunc(rivals, func(m split.Field) bool { return known.lacksAny(m.Found) }) &&
		(v.Table && one.Kind == field.Address || !v.HasSiblings && r.takeLone(one))
}

// hasBareSource reports whether the source is in a field that is called nothing but that.
func hasBareSource(v *split.Record) bool {
	i := v.First(field.Source)
	return i >= 0 && v.Fields[i].Key == "source"
}

// takeLone makes the only address of a record its source, unless its name says otherwise.
func (r *Record) takeLone(m split.Field) bool {
	if !m.Whole || len(m.Found) != 1 || m.Found[0].Broken || m.Found[0].Slash != "" || field.LeanOf(m.Name) < field.Neutral ||
		field.NamesForwarded(m.Key) || strings.HasSuffix(m.Key, "value") { // In MISP and STIX, another field says what the value is.
		return false
	}
	lone := m.Found[0].End
	if len(r.Plain) == 1 && r.Plain[0].Port != lone.Port { // Honeypots mean their own by "port".
		r.Port = r.Plain[0].Port
	}
	r.Sources, r.Plain, r.Guessed = []values.End{lone}, nil, r.Guessed|values.GuessedRoles
	return true
}

type addressSet map[netip.Addr]bool

// addressesOfEnds returns the addresses that a record has as source or target, translated or not.
func (r *Record) addressesOfEnds() addressSet {
	set := addressSet{r.NATSource.Addr: true, r.NATTarget.Addr: true}
	for _, e := range slices.Concat(r.Sources, r.Targets) {
		set[e.Addr] = true
	}
	return set
}

func (s addressSet) lacksAny(found []values.Mention) bool {
	return slices.ContainsFunc(found, func(m values.Mention) bool { return m.Address() != "" && !s[m.Addr] })
}

// hasRivalAround reports whether the text outside the fields has an address that could be an end.
func (r *Record) hasRivalAround(text string) bool {
	known := r.addressesOfEnds()
	switch {
	case len(r.Plain) > 0:
		return len(split.AddressesAround(text)) > 0
	case !r.Has(field.Source):
		return known.lacksAny(split.NewField("", text, field.Other).Found)
	case !known.lacksAny(split.AddressesAround(text)):
		return false
	}
	v := split.Positions(text)
	for i, m := range v.Fields {
		if known.lacksAny(m.Found) && (field.LeanOf(labelOf(v, i)) != field.Bystander || m.Found[0].Port != 0) {
			return true
		}
	}
	return false
}

// takeLoosePort keeps the first port that no name has given a side, if the record lacks one.
func (r *Record) takeLoosePort(v *split.Record) {
	for _, m := range v.Fields {
		port, _ := values.Port(m.Value)
		if m.Kind == field.Other && strings.HasSuffix(m.Key, "port") && port != 0 && r.LoosePort == 0 &&
			field.LeanOf(m.Name) != field.Bystander && !values.HasAnyWord("re sup ex im", field.WordsOfName(m.Name)) {
			r.LoosePort = port
		}
	}
}

// strayTimes returns the fields without a role that hold a time.
func strayTimes(v *split.Record) (list []split.Field) {
	for _, m := range v.Fields {
		// Many identifiers look like seconds since 1970.
		if m.Kind == field.Other && (strings.ContainsAny(m.Value, "-/.: ") || values.IsAboutTime(m.Key) || isPosition(m.Key)) && values.IsTime(m.Value) {
			list = append(list, m)
		}
	}
	return list
}

// lacksTime reports whether a record lacks its day or its time of day.
func (r *Record) lacksTime() bool { return !r.Has(field.First) && r.Last.Month == 0 }

// settleTime reports whether the time of a record has at most one candidate, and takes that. In an
// unknown format, a time within another object may be that of anything.
func (r *Record) settleTime(v *split.Record, isKnown bool) (certain bool) {
	if !r.lacksTime() {
		r.doubtIngestion(v)
		return true
	}
	stray := strayTimes(v)
	if len(stray) == 1 && r.First.IsZero() && (isKnown || !strings.Contains(stray[0].Name, ".")) &&
		(field.NamesEventTime(stray[0].Name) || v.Table && !values.HasAnyWord(field.OtherTimeWords, field.WordsOfName(stray[0].Name))) {
		_, _ = r.Set(field.First, stray[0].Value, nil) // It is a time.
		v.Fields[v.Index(stray[0].Key)].Kind = field.First
		return true
	}
	return len(stray) == 0
}

// doubtIngestion leaves out the time at which a collector got a record, if the event has another.
func (r *Record) doubtIngestion(v *split.Record) {
	const delay = 5 * time.Minute
	if i := v.First(field.First); i < 0 || !values.HasAnyWord(field.IngestionWords, field.WordsOfName(v.Fields[i].Name)) {
		return
	}
	for _, m := range strayTimes(v) {
		var other field.Facts
		_, _ = other.Set(field.First, m.Value, nil) // It is a time.
		if s := other.First; s.HasClock && s.Year != 0 && field.NamesEventTime(m.Name) && !s.Agrees(r.Start()) &&
			r.Start().Moment().Sub(s.Moment()) > delay {
			r.First.Date = values.Date{Text: m.Name + "=" + m.Value, Unread: true}
		}
	}
}

// headerTime names the result of rivalTime in a mapping.
const headerTime = "header"

// rivalTime returns the time before the fields if it contradicts theirs, which has no zone, or "".
func rivalTime(v *split.Record) string {
	var r field.Facts
	stamps, _, _ := values.FindStamps(v.Around)
	for _, m := range v.Fields {
		if len(stamps) > 0 && (m.Kind == field.First || m.Kind == field.Zone) {
			_, _ = r.Set(m.Kind, m.Value, nil) // fill reports what cannot be read.
		}
	}
	if !r.Has(field.First) || r.Start().Zone.At != nil || stamps[0].Month == 0 || stamps[0].Agrees(r.Start()) {
		return ""
	}
	return v.Around[stamps[0].From:stamps[0].To]
}
