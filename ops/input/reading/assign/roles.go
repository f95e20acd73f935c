package assign

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file makes a record of fields. Their roles come from a person's mapping, from a known
// format, or from their names if those allow only one reading. Otherwise a person is asked.

// readFields adds the record in some fields.
func (d *reader) readFields(v *split.Record) *values.Problem {
	d.removeClaims(v)
	if done, wrong := d.readMapped(v, d.line); done {
		return wrong
	}
	if done, wrong := d.readWrapped(v); done {
		return wrong
	}
	r := &Record{Named: true, fields: v}
	d.readSensorFormat(r, v)
	n, within := formatOf(v)
	if n < 0 && !r.ByFormat {
		preferConnected(v)
	}
	hasRivalPort := preferClientPort(v)
	roles := &split.Record{Fields: slices.Clone(v.Fields), Text: v.Text, Around: v.Around, Table: v.Table, HasSiblings: v.HasSiblings}
	if n >= 0 {
		namedMappings()[n].apply(roles, within)
		d.leaveOutNetworks(roles)
		r.Packet.Alert = namedFormats[n].eitherWay
		if i := roles.First(field.First); i >= 0 && namedFormats[n].utcField != "" {
			r.InUTC = roles.Fields[i].Name == namedFormats[n].utcField
		}
	} else {
		keepNear(roles, roles.First(field.Source), roles.First(field.Target))
	}
	asks := false
	if d.choosesForAll() {
		markForwarded(roles)
	} else {
		all := &split.Record{Fields: slices.Clone(roles.Fields)}
		markForwarded(all)
		asks = hasForwarded(all)
	}
	r.readAlert(v, within)
	certain, wrong := d.fill(r, roles)
	if wrong != nil {
		return wrong
	}
	switch {
	case !r.HasAddress() && (!slices.ContainsFunc(v.Fields, split.Field.HasAddress) || hasEmptyEnds(v)):
		d.Skip(d.line)
	case !certain, asks, hasRivalPort, doubtedFormat(v, n, within) != nil, n < 0 && !r.ByFormat && (!r.settleEnds(roles) || rivalTime(roles) != ""),
		!r.settleTime(roles, n >= 0), r.hasRivalAround(v.Around):
		d.add(&Record{Named: true, fields: v, Unassigned: true}, v.Text)
		return nil
	default:
		if n < 0 && !r.ByFormat {
			r.takeLoosePort(roles)
			r.Kind = kindOfFields(r, roles)
		}
		d.add(r, v.Text)
		if r.addressesOfEnds().lacksAny(split.AddressesAround(v.Around)) {
			d.NoteUnusedAddresses(v.Around)
		}
	}
	for _, m := range roles.Fields {
		if n < 0 && m.Kind == field.Other && m.Value != "" {
			if d.NoteUnusedAddresses(m.Value); v.Table {
				values.AddName(&d.Fields, m.Name)
			}
		} else if m.Kind == field.Other && m.Whole && !(r.Has(field.Source) && r.Has(field.Target)) {
			d.NoteUnusedAddresses(m.Value) // It may be the end that the record lacks.
		}
	}
	return nil
}

// leaveOutNetworks lists the networks among the targets of a record that has a source. A row has
// no place for them.
func (d *reader) leaveOutNetworks(v *split.Record) {
	i := v.First(field.Target)
	if i < 0 || v.First(field.Source) < 0 || !strings.Contains(v.Fields[i].Value, "/") {
		return
	}
	var hosts []string
	for target := range strings.FieldsSeq(v.Fields[i].Value) {
		if network, err := netip.ParsePrefix(target); err == nil && !network.IsSingleIP() && network == network.Masked() {
			values.AddName(&d.Unused, target)
		} else {
			hosts = append(hosts, target)
		}
	}
	v.Fields[i].Value = strings.Join(hosts, " ")
}

// readMapped adds a record by a person's mapping, and reports whether there is one for it.
func (d *reader) readMapped(v *split.Record, line int) (done bool, wrong *values.Problem) {
	if len(d.mappings) == 0 {
		return false, nil
	}
	r := &Record{Named: true, fields: v, Line: line, ownText: v.OwnText, formatted: v.OwnText != ""}
	v = d.offered(v)
	m := d.mappingFor(v)
	if m == nil {
		return false, nil
	}
	if d.leavesChainOpen(m, v) {
		return false, nil
	}
	d.readSensorFormat(new(Record), v) // for its status
	d.noteMappedProxy(m, v, r.formatted)
	m.apply(v, "")
	d.Assigned = r
	r.formatted = r.formatted && !m.hasParts() // Otherwise quoted text is a part of the layout.
	r.SourceIsChain = isLogLayout(m.layout) || slices.ContainsFunc(m.keys[field.Source], field.NamesForwarded)
	if i := m.find(v, "", field.Target); v.IsLog && i >= 0 && !v.Fields[i].Whole {
		v.Fields[i].Kind = field.Other // Other lines have a name there.
	}
	for _, x := range v.Fields {
		if x.Kind.IsAddress() && !x.Whole || x.Kind == field.First && m.keys[field.First] != nil && !values.IsTime(x.Value) {
			return true, values.NewProblem(values.Unreadable, x.Name+"="+x.Value)
		}
	}
	r.readAlert(v, "")
	certain, wrong := d.fill(r, v)
	wrong = cmp.Or(wrong, r.addFurther(v, m))
	_, hasTime := m.keys[field.First]
	switch {
	case wrong != nil:
	case !r.HasAddress():
		d.Skip(d.line)
	case !hasTime && (r.lacksTime() && strayTimes(v) != nil || !certain && v.Get(headerTime) != ""):
		wrong = values.NewProblem(values.WrongMapping, fmt.Sprint("time=? ", newQuestion(v).For("time")))
	case !certain:
		wrong = values.NewProblem(values.WrongMapping, m.text)
	default:
		if _, decided := m.keys[field.SourcePort]; !decided {
			r.takeLoosePort(v)
		}
		if v.Words { // as for a line that needs no mapping
			_, rest, _ := values.FindStamps(cmp.Or(v.OwnText, v.Text))
			r.Zone = values.ZoneOfLine(rest, r.First.HasClock)
		}
		if m.seenKind != "" || !d.isStream {
			r.Kind, r.SeenKind = kindOfFields(r, v), m.seenKind
		}
		d.add(r, v.Text)
	}
	return true, wrong
}

// readWrapped adds the records of a known format that a field holds as text, and reports whether
// it does. The wrapper's own fields describe the shipper, or repeat the record with less care.
func (d *reader) readWrapped(v *split.Record) (done bool, wrong *values.Problem) {
	var outer field.Facts
	if i := v.First(field.First); i >= 0 {
		_, _ = outer.Set(field.First, v.Fields[i].Value, nil) // The wrapped record may have its own.
	}
	before := len(d.Records)
	for _, m := range v.Fields {
		if !m.HasAddress() || d.wrapped || !slices.ContainsFunc(wrappers, func(name string) bool {
			return strings.HasSuffix("."+strings.TrimRight(m.Key, "+123456789"), "."+name)
		}) {
			continue
		}
		lines := strings.Split(m.Value, "\n")
		if !d.isKnownFormat(lines[0]) || done && !strings.Contains(m.Key, "flowtuples") {
			continue
		}
		d.wrapped, done = true, true
		for i := 0; i < len(lines) && wrong == nil; i++ {
			wrong = d.readLine(lines[i])
		}
		d.wrapped = false
	}
	for _, r := range d.Records[before:] {
		if r.First.IsZero() || r.First.Zone.At == nil && outer.First.Zone.At != nil && r.First.Agrees(outer.First) {
			r.First = outer.First
		}
	}
	return done, wrong
}

func (d *reader) isKnownFormat(line string) bool {
	v := split.Pairs(line, d.Names)
	if p, n := d.splitter.JSON([]string{line}); n > 0 {
		d.Marks.Add(p.Marks)
		v = p.Records[0]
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
func (d *reader) readFormatted(v *split.Record, f *lineFormat) *values.Problem {
	r := &Record{ownText: cmp.Or(v.Get("packet"), "-"), formatted: true, Connection: v.Get("connection")}
	r.Packet.Alert, r.InUTC = f.eitherWay, f.inUTC
	asks := false
	if f.mayForward && d.choosesForAll() {
		addForwarded(v)
	} else if f.mayForward && f.name != forwardedRequest {
		all := &split.Record{Text: v.Text, Around: v.Around, Fields: slices.Clone(v.Fields)}
		addForwarded(all)
		if asks = hasForwarded(all); asks {
			v = all
		}
	}
	if certain, wrong := d.fill(r, v); wrong != nil {
		return wrong
	} else if !certain || asks {
		// The groups have the same numbers in each line. Its words do not, since a client adds
		// some.
		numbered := &split.Record{Text: v.Text, OwnText: r.ownText}
		for i, m := range v.Fields {
			numbered.Add(split.NewField(fmt.Sprint(i+1), m.Value, field.Other))
		}
		if done, wrong := d.readMapped(numbered, d.line); done {
			return wrong
		}
		d.add(&Record{fields: numbered, Unassigned: true, formatted: true}, v.Text)
	} else if r.HasAddress() {
		d.add(r, v.Text)
		d.NoteUnusedAddresses(v.Get("aside"))
	} else {
		d.Skip(d.line)
	}
	return nil
}

// hasEmptyEnds reports whether a row of a table has columns for its ends, and nothing in them.
func hasEmptyEnds(v *split.Record) bool {
	return v.Table && slices.ContainsFunc(v.Fields, func(m split.Field) bool { return m.Kind == field.Target && m.Value == "" }) &&
		slices.ContainsFunc(v.Fields, func(m split.Field) bool { return m.Kind == field.Source && m.Value == "" })
}

// keepNear takes the roles from the fields in other objects than those around the ends at these
// indices: "file.time" and "rule.count" are not about the traffic.
func keepNear(v *split.Record, ends ...int) {
	for i := range v.Fields {
		m := &v.Fields[i]
		if m.Object != "" && !m.Kind.IsAddress() && m.Kind != field.Direction && m.Kind != field.Forwarded &&
			!slices.ContainsFunc(ends, func(e int) bool { return e >= 0 && strings.HasPrefix(v.Fields[e].Object, m.Object) }) {
			m.Kind = field.Other
		}
	}
}

// fill gives a record the values of the fields with a role, and takes the role from those that
// were of no use. certain is false if two of them contradict each other.
func (d *reader) fill(r *Record, v *split.Record) (certain bool, wrong *values.Problem) {
	d.readZoneInFields(v)
	if d.isStream {
		*d.filled = filling{r, r.Facts, split.Record{Fields: slices.Clone(v.Fields), Around: v.Around, Table: v.Table}}
	}
	return d.setValues(r, v)
}

// setValues is fill for fields whose kinds are final.
func (d *reader) setValues(r *Record, v *split.Record) (certain bool, wrong *values.Problem) {
	var taken [field.NATTargetPort + 1]string
	var unreadTime string
	certain = true
	for i := range v.Fields {
		m, used := &v.Fields[i], true
		switch f := m.Kind; {
		case f == field.Other, m.Value == "", taken[f] == m.Value && f != field.Port:
		case r.ByFormat && (f.IsAddress() || f.IsPort()):
			used = f.IsPort()
		case f == field.Protocol && !v.Table && !field.IsIPProtocol(m.Value), f.IsAddress() && m.HasAddress() && !m.Whole && !v.Table:
			used = false
		case f == field.Port && i > 0 && v.Fields[i-1].Kind == field.Address && len(r.Plain) > 0:
			var own field.Facts
			used, wrong = own.Set(f, m.Value, nil)
			r.Plain[len(r.Plain)-1].Port = own.Port
		case f != field.Address && r.Has(f):
			var other field.Facts
			used, _ = other.Set(f, m.Value, nil)
			if f == field.First && used && r.Start().Agrees(other.Start()) {
				r.AddStamp(f, other.First)
			} else if used && (f.IsAddress() || f.IsPort() || f == field.First) {
				certain = false
			}
		default:
			used, wrong = r.Set(f, m.Value, &d.Marks)
			taken[f] = m.Value
		}
		// In a flood, a busy source would pass for a visitor if its line counted once.
		if wrong != nil && m.Kind == field.Count && values.IsDigit(m.Value[0]) && (v.Table || d.isStream) {
			return false, values.NewProblem(values.NoCount, m.Value)
		}
		// Programs also use these names for durations and for words.
		if wrong != nil && (v.Table || wrong.Cause != values.Unreadable || m.Kind.IsAddress() || m.Kind.IsPort() && values.IsDigit(m.Value[0])) {
			return false, wrong
		} else if wrong != nil && m.Kind == field.First && len(m.Value) >= len("060102") {
			unreadTime = m.Value
		}
		if wrong = nil; !used {
			if m.Kind == field.Count && strings.ContainsAny(m.Value, "0123456789") || m.Kind == field.Protocol && v.Table {
				values.AddName(&d.Unused, m.Name+"="+m.Value)
			}
			m.Kind = field.Other
		}
	}
	if wrong = r.complete(v); unreadTime != "" && (r.Start().Month == 0 || r.Start().Year == 0 && startsWithYear().MatchString(unreadTime)) {
		r.First.Date = values.Date{Text: unreadTime, Unread: true}
	}
	return certain, wrong
}

var startsWithYear = lazy.Regexp(`^20\d\d[-/]`)

// leadingNumber matches the place in a header at which some devices write seconds since 1970.
var leadingNumber = lazy.Regexp(`^(?:<\d+>\d? )?([\d.]{10,}) `)

// complete takes the day, the time and the protocol from the rest of the record, if no field with
// a role has given them.
func (r *Record) complete(v *split.Record) *values.Problem {
	if r.First.HasClock && r.Start().Month == 0 {
		var days []values.Date
		for _, m := range v.Fields {
			if stamps, _ := values.StampsOfCell(m.Value); len(stamps) == 1 && !stamps[0].HasClock {
				days = append(days, stamps[0].Date)
			}
		}
		if len(slices.Compact(days)) == 1 {
			r.Day = days[0]
		}
	}
	for word := range strings.FieldsSeq(v.Around) {
		if r.Protocol == "" && !r.formatted && values.HasWord("TCP UDP ICMP", strings.ToUpper(word)) {
			r.Protocol = values.Protocol(word)
		}
	}
	if start := r.Start(); start.Year != 0 && start.Zone.At != nil && start.HasClock {
		return nil
	}
	_, text := values.FindAddresses(v.Around)
	stamps, wrong := r.Stamps.In(text)
	if m := leadingNumber().FindStringSubmatch(text); m != nil && stamps == nil && r.First.IsZero() {
		r.First, _ = values.UnixStamp(m[1])
	}
	if !r.Has(field.First) {
		r.AddStamps(text, stamps)
		return wrong
	}
	if len(stamps) > 0 && stamps[0].Agrees(r.Start()) { // The header may have the zone.
		r.AddStamp(field.First, stamps[0])
	}
	return nil
}

// readList adds the records of one value, which starts in a line.
func (d *reader) readList(list []*split.Record, line string) *values.Problem {
	for i, v := range list {
		before := len(d.Records)
		if wrong := d.readFields(v); wrong != nil {
			return wrong
		}
		// A list of other things, such as answers of DNS, repeats the record around it.
		if i > 0 && before > 0 && len(d.Records) == before+1 && !strings.HasPrefix(line, "[") && d.Records[before].repeats(d.Records[before-1]) {
			d.Records = d.Records[:before]
		}
	}
	return nil
}

func (r *Record) repeats(o *Record) bool {
	return r.HasAddress() && slices.Equal(r.Sources, o.Sources) && slices.Equal(r.Targets, o.Targets) && r.Line == o.Line &&
		r.SourcePort == o.SourcePort && r.TargetPort == o.TargetPort && r.Protocol == o.Protocol &&
		r.First.Date == o.First.Date && r.First.Clock == o.First.Clock && r.Count == o.Count
}
