package assign

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file makes a stream fast. Most of the work on a line goes into finding its format and the
// roles of its fields, and lines with the same skeleton have the same. So the stream notes which
// fields the first such line has given to fill, and where they lie. For the later lines it only
// sets their values.
//
// A layout is kept only if it gives the very record that the reader has made of the first line. Any
// line that fill does not take goes the whole way again.

// layout is how to read the lines with one skeleton.
type layout struct {
	// record has all that the lines share. Unless it is unassigned, fill adds the rest.
	record Record
	// fields has those of a line that hold a number or an address, and places says where each lies.
	// A text that the first line had twice has two places, until a line tells them apart. The last
	// places are those of the header with the time, if the line has one.
	fields split.Record
	places [][]split.Place

	hasClock bool
	protocol string     // if no field has it
	flags    field.Bits // likewise
	question *Question  // see Stream.Ask
}

// filling is a call of fill, as it began.
type filling struct {
	record *Record
	facts  field.Facts
	fields split.Record
}

// The limits of a stream's layouts. When there are too many, it begins anew.
const (
	maxLayouts    = 2048
	maxLayoutLine = 4 << 10
)

// readByLayout adds the record of the line at index i, if its layout is known.
func (s *Stream) readByLayout(i int) bool {
	line := s.Lines[i]
	if len(s.layouts) == 0 || len(line) > maxLayoutLine {
		return false
	}
	l := s.findLayout(line)
	if l == nil || !l.record.formatted && split.IsWrapped(line, s.Lines[i+1:]) {
		return false
	}
	r := s.recordBy(l, line)
	if r == nil {
		return false
	}
	s.endForm()
	if s.skeleton.Omitted != 0 { // The other words are those of the layout's first line.
		s.Marks.ReadTitle(line)
	}
	s.Records = append(s.Records, r)
	return true
}

// hidesQuotations reports whether quoted text is no part of a line's layout, if the line is in one
// of lineFormats. That text is a client's, and a flood may have another request in each line. But a
// line that begins with a quotation mark has its own fields in quotes.
func hidesQuotations(line string) bool { return !strings.HasPrefix(line, `"`) }

// recordBy returns the record of the line whose skeleton was just taken, or nil.
func (s *Stream) recordBy(l *layout, line string) *Record {
	r := new(l.record)
	r.Line, r.Text, r.Stamps = s.line, line, &s.stamps
	if r.Unassigned {
		return r
	}
	v := &s.scratch
	v.Fields, v.Table, v.Around = append(v.Fields[:0], l.fields.Fields...), l.fields.Table, ""
	for i, places := range l.places {
		text, ok := s.skeleton.TextAt(places)
		if !ok {
			return nil
		} else if i < len(v.Fields) {
			v.Fields[i].Value = text
		} else {
			v.Around = text
		}
	}
	certain, wrong := s.setValues(r, v)
	if !certain || wrong != nil || !r.HasAddress() || r.First.Unread || r.First.HasClock != l.hasClock {
		return nil
	}
	r.Protocol, r.Packet.Flags = cmp.Or(r.Protocol, l.protocol), cmp.Or(r.Packet.Flags, l.flags)
	return r
}

// learn keeps the layout of a line that has given one record, if that serves other lines too.
func (s *Stream) learn(r *Record, line string, shape split.Shape) {
	isJSON := shape == split.Tree && strings.HasSuffix(line, "}")
	withoutQuotations := r.formatted && hidesQuotations(line)
	if isJSON {
		withoutQuotations = s.splitter.WithoutClientText
	}
	if len(line) > maxLayoutLine || !s.takeSkeleton(r, line, withoutQuotations) {
		return
	}
	var l *layout
	switch {
	case r.Unassigned && r.fields != nil:
		if n, _ := formatOf(r.fields); n >= 0 && !(namedFormats[n].byAddresses && isDoubted(r.fields)) {
			return // Only a value makes a known format uncertain.
		}
		l = &layout{record: *r}
		l.record.layout, r.layout = l, l
	case !r.Unassigned && r == s.filled.record:
		l = s.layoutOfFilling(r, s.layouts[string(s.skeleton.Key)])
		if l == nil || !sameFacts(s.recordBy(l, line), r) {
			return
		}
	default:
		return
	}
	if len(s.layouts) == maxLayouts {
		clear(s.layouts)
	}
	s.layouts[string(s.skeleton.Key)] = l
	s.omissions[s.skeleton.Omitted] = true
}

// dependsOnValues reports whether other numbers could make the reader treat a record otherwise, in
// a step after fill or beside it.
func (f *filling) dependsOnValues(inText field.Packet) bool {
	r, v := f.record, &f.fields
	if n, _ := formatOf(v); n >= 0 && namedFormats[n].unless != nil && !namedFormats[n].byAddresses {
		return true
	}
	if i := v.First(field.First); i >= 0 && values.HasAnyWord(field.IngestionWords, field.WordsOfName(v.Fields[i].Name)) {
		return true // see doubtIngestion
	}
	port := v.First(field.Port)
	portStandsApart := port > 0 && v.First(field.Address) >= 0 && v.Fields[port-1].Kind != field.Address
	lacksDay := r.First.HasClock && r.Start().Month == 0
	// Zeek has the type in place of the port. A layout fixes the name of a protocol, not its
	// number.
	protocol := v.First(field.Protocol)
	mayBeICMP := protocol < 0 || !values.HasWord("tcp udp", v.Fields[protocol].Value)
	hasICMPType := f.facts.Packet.ICMPType != "" && mayBeICMP || inText.ICMPType != ""
	return r.ByFormat || r.Connection != "" || r.LoosePort != 0 || portStandsApart || lacksDay || hasICMPType
}

// layoutOfFilling returns the layout of a record that fill has just read, or nil if it has values
// from elsewhere. earlier is nil, or the layout that could not tell two places apart.
func (s *Stream) layoutOfFilling(r *Record, earlier *layout) *layout {
	v := &s.filled.fields
	var inText field.Packet
	inText.ReadText(cmp.Or(r.ownText, r.Text))
	if s.filled.dependsOnValues(inText) {
		return nil
	}
	l := &layout{record: *r, fields: split.Record{Table: v.Table}, hasClock: r.First.HasClock, flags: inText.Flags}
	l.record.Facts, l.record.fields = s.filled.facts, nil
	l.record.Way, l.record.Packet.Alert, l.record.Packet.Answer = r.Way, r.Packet.Alert, r.Packet.Answer
	if v.First(field.Protocol) < 0 {
		l.protocol = r.Protocol
	}
	var texts []string
	for _, m := range v.Fields {
		switch {
		case m.Kind == field.Other || m.Value == "" || m.Kind.IsAddress() && m.HasAddress() && !m.Whole && !v.Table:
		case m.HasAddress() || strings.ContainsAny(m.Value, "0123456789:"):
			l.fields.Fields = append(l.fields.Fields, split.Field{Name: m.Name, Kind: m.Kind, Value: m.Value})
			texts = append(texts, m.Value)
		case m.Kind != field.Protocol || v.Table || field.IsIPProtocol(m.Value):
			_, _ = l.record.Set(m.Kind, m.Value, &s.Marks) // fill has taken it, or found it of no use.
		}
	}
	_, around := values.FindAddresses(v.Around)
	if stamps, _, _ := values.FindStamps(around); len(stamps) > 0 {
		texts = append(texts, v.Around[:stamps[len(stamps)-1].To])
	}
	for i, text := range texts {
		places := s.skeleton.Find(text)
		if earlier != nil && len(earlier.places) == len(texts) {
			places = slices.DeleteFunc(places, func(p split.Place) bool { return !slices.Contains(earlier.places[i], p) })
		}
		if len(places) == 0 {
			return nil
		}
		l.places = append(l.places, places)
	}
	return l
}

// sameFacts reports whether a layout has given the record that the reader has.
func sameFacts(got, want *Record) bool {
	if got == nil {
		return false
	}
	got.Stamps = want.Stamps
	return reflect.DeepEqual(got.Facts, want.Facts)
}

// Ask is [Document.Ask]. Records of one layout share the question about the first of them.
func (s *Stream) Ask(r *Record, t Territory) *Question {
	if r.layout == nil {
		return s.Document.Ask(r, t)
	}
	if r.layout.question == nil {
		r.layout.question = s.Document.Ask(r, t)
	}
	return r.layout.question
}
