package assign

import (
	"cmp"
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// form collects lines such as "Source: 198.51.100.77" into one record.
type form struct {
	record *Record         // nil between forms
	wrong  *values.Problem // why a mapping could not read one
	others []split.Field   // its first lines that have no place in a row
	isXARF bool
}

// maxOthers limits form.others.
const maxOthers = 64

// readPair adds a line to the form, and reports whether it belongs to one.
func (d *reader) readPair(p *split.Pair) (used bool, wrong *values.Problem) {
	x := p.Field
	f, value := x.Kind, x.Value
	d.form.isXARF = d.form.isXARF || x.Key == "sourcetype"
	if f == field.Other && x.Whole && p.Colon {
		d.addToForm(x) // as in "Gateway: 198.51.100.1"
		return true, nil
	} else if f == field.Other || value == "" || f.IsAddress() && !x.Whole {
		if len(d.form.others) < maxOthers {
			d.form.others = append(d.form.others, x)
		}
		return false, nil
	}
	if x.HasAddress() && (f == field.Label || f == field.Flags || f == field.TCPFlags) {
		return false, nil // A row follows, as in "TLP:RED 198.51.100.77 -> 203.0.113.60".
	}
	var probe field.Facts
	if used, wrong = probe.Set(f, value, &d.Marks); !used {
		if wrong != nil && wrong.Cause == values.Unreadable && x.HasAddress() != f.IsAddress() {
			wrong = nil // The line goes on, or is a sentence.
		}
		return false, wrong
	}
	if f == field.Zone {
		d.addZone(probe.Zone)
	}
	above := d.addToForm(x)
	r := d.form.record
	switch {
	case f == field.Port && (above == field.Target || d.form.isXARF): // In X-ARF 0.2 it is always the attacked one.
		f = field.TargetPort
	case f == field.Port && above == field.Source && probe.Port >= values.FirstClientPort:
		f, r.Guessed = field.SourcePort, r.Guessed|values.GuessedPort
	case f == field.First, f == field.Last:
		r.Zone = cmp.Or(r.Zone, values.ZoneInText(p.Title))
		d.readZoneInName(p.Title)
	case f.IsAddress() && r.Has(f) && r.fields.Count(x.Key) == 1: // two names for one role
		r.Unassigned = true
	}
	return r.Set(f, value, &d.Marks)
}

// addToForm adds a line to the form, and returns the role of the line above it. A field that comes
// again begins the next form, except in a list of addresses.
func (d *reader) addToForm(x split.Field) (above field.Kind) {
	if r := d.form.record; r != nil {
		v := r.fields
		above = v.Fields[len(v.Fields)-1].Kind
		if x.Whole && v.Count(x.Key) > 0 && (above != x.Kind || above == field.Other) || !x.Whole && r.Has(x.Kind) ||
			r.Way != 0 && x.Kind == field.Direction {
			d.endForm()
		}
	}
	if d.form.record == nil {
		d.form.record, above = &Record{Line: d.line, Named: true, fields: &split.Record{Table: true}}, field.Other
	}
	d.form.record.fields.Add(x)
	return above
}

// endForm adds the record of the form, if one is open.
func (d *reader) endForm() {
	r := d.form.record
	if r == nil {
		return
	}
	d.form.record = nil
	v := r.fields
	v.Extras, d.form.others = d.form.others, nil
	var lines []string
	var found []values.Mention
	for _, m := range v.Fields {
		lines, found = append(lines, m.Name+": "+m.Value), append(found, m.Found...)
	}
	v.Text = strings.Join(lines, ", ")
	switch mapped, wrong := d.readMapped(v, r.Line); {
	case mapped:
		d.form.wrong = cmp.Or(d.form.wrong, wrong)
	case len(found) > 0:
		isList := len(r.Sources)+len(r.Targets) == 0 && len(r.Plain) == len(found)
		// Beside records, "Host: 203.0.113.60" is a header of a request or names who reports.
		r.Text, r.Prose = v.Text, !r.First.HasClock && (!r.HasAddress() || isList && len(found) == 1 && v.Get("host") != "")
		r.Unassigned = r.Unassigned || isDoubted(v) || !isList && !r.settleEnds(v)
		d.keep(r)
		for _, m := range v.Fields {
			if m.Kind == field.Other && !r.Unassigned {
				d.NoteUnusedAddresses(m.Value)
			}
		}
	default:
		d.keepStamps(&r.Facts, r.Line)
		d.Prose.Way |= r.Way
		if r.Protocol != "" || r.SourcePort|r.TargetPort|r.Port != 0 || r.Count != 0 {
			values.AddName(&d.Unused, v.Text)
		}
	}
}
