package console

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// This file shows what was understood of pasted observations, and takes the officer's corrections.
// A correction is a line at the end of the pasted text, so it is stored and sent with that answer.

// zoneOffsets has the offsets from UTC that are in use.
var zoneOffsets = strings.Fields(`-12:00 -11:00 -10:00 -09:30 -09:00 -08:00 -07:00 -06:00 -05:00 -04:00
	-03:30 -03:00 -02:30 -02:00 -01:00 +00:00 +01:00 +02:00 +03:00 +03:30 +04:00 +04:30 +05:00 +05:30 +05:45
	+06:00 +06:30 +07:00 +08:00 +08:45 +09:00 +09:30 +10:00 +10:30 +11:00 +12:00 +12:45 +13:00 +13:45 +14:00`)

// newPastedTable returns the rows in a field of a form of this kind. It returns nil for other
// fields than "observation", and for a text that cannot be read, which the form reports itself.
func (r *request) newPastedTable(i *conventionSession, k hotline.Kind, x *field) *pastedTable {
	if x.Name != schema.Observation {
		return nil
	}
	read, err := i.Composer().ReadObservations(k, officer.Answers{x.Name: {x.Value}})
	if err != nil || len(read.Rows) == 0 && read.Unassigned == nil {
		return nil
	}
	t := &pastedTable{Corrected: read.Corrected}
	if q := cmp.Or(read.Unassigned, read.Assigned); q != nil {
		t.Roles = r.newPastedRoles(q)
	}
	if q := read.Unassigned; q != nil {
		t.Question = r.translateFormText("rows-assign", "line", strconv.Itoa(q.Line))
	}
	if read.Unzoned {
		t.Zones = zoneOffsets
	}
	open := read.FirstOpen()
	for n := range read.Rows {
		// The row that keeps the form from being signed is shown wherever it is.
		if row := &read.Rows[n]; n < hotline.MaxTrafficRows || row == open {
			t.Rows = append(t.Rows, r.newPastedRow(row))
		}
	}
	t.More = len(read.Rows) - len(t.Rows)
	return t
}

func (r *request) newPastedRoles(q *reading.Question) (list []pastedRole) {
	for _, role := range reading.Roles {
		x, chosen := pastedRole{Name: "role-" + string(role)}, q.Proposed(role)
		if r.PostForm.Has(x.Name) { // The form is saved and shown again while the officer chooses.
			chosen = r.PostForm.Get(x.Name)
		}
		for _, f := range q.For(role) {
			x.Options = append(x.Options, option{Value: f.Name, Text: view.OneLine(f.String()), Chosen: f.Name == chosen})
		}
		if x.Options != nil {
			list = append(list, x)
		}
	}
	return list
}

// postedAnswers returns the answers of the posted form. A pasted text gets the roles that the
// officer has just given to its fields, or gave to the same fields before.
func (r *request) postedAnswers(i *conventionSession, fields []officer.Field) officer.Answers {
	a, memory, c := readAnswers(fields, r.PostForm), reading.Memory(i.Settings.Home), reading.Context{Now: time.UnixMilli(int64(r.now()))}
	for n, text := range a[schema.Observation] {
		if r.PostForm.Has("rows-assign") {
			text = memory.Complete(c, text)
			if read, err := reading.Read(c, text); err == nil && cmp.Or(read.Unassigned, read.Assigned) != nil {
				roles := reading.Assignment{}
				for _, role := range reading.Roles {
					roles[role] = r.PostForm.Get("role-" + string(role))
				}
				text = memory.Assign(c, text, cmp.Or(read.Unassigned, read.Assigned), roles)
			}
		}
		a[schema.Observation][n] = memory.Complete(c, text)
	}
	return a
}

func (r *request) newPastedRow(row *reading.Row) pastedRow {
	const (
		ofTime  = reading.GuessedZone | reading.GuessedDay | reading.NoTime
		ofRoles = reading.GuessedRoles | reading.AgainstBorder
	)
	has := func(g reading.Guess) bool { return row.Guessed&g != 0 }
	// No time is today's for a clock at 0, so each keeps its date, which may be the guess.
	cells := view.NewTrafficTable(hotline.Traffic{Rows: []hotline.TrafficRow{row.TrafficRow}}, 1, 0).Rows[0]
	if has(reading.NoTime) {
		cells.Seen = r.translateFormText("row-undated")
	} else if row.Last != 0 {
		cells.Seen += " – " + utcTime(row.Last, row.First)
	}
	x := pastedRow{Key: row.Key, Protocol: cells.Protocol, Count: cells.Count, Open: row.Open != nil,
		Time:   pastedCell{cells.Seen, has(ofTime)},
		Source: pastedCell{cells.Source, has(ofRoles) || has(reading.GuessedPort) && row.SourcePort != 0},
		Target: pastedCell{cells.Target, has(ofRoles) || has(reading.GuessedPort) && row.TargetPort != 0}}
	offer := func(correction, text string) {
		x.Corrections = append(x.Corrections, option{Value: correction, Text: r.translateFormText(text)})
	}
	if row.Open != nil && row.Open.Cause == reading.DayOrMonth {
		offer(reading.DayFirst, "row-day-first")
		offer(reading.MonthFirst, "row-month-first")
	}
	if row.Open != nil && row.Open.Cause == reading.TimeElsewhere {
		x.Time.Guessed = true
		offer(row.Open.UseTime(), "row-use-time")
		offer(row.Open.IgnoreTime(), "row-ignore-time")
	}
	if has(ofRoles) || row.Open != nil && row.Open.Cause == reading.Direction {
		offer(row.Confirm(), "row-confirm")
	}
	offer(row.Swap(), "row-swap")
	offer(row.Drop(), "row-drop")
	return x
}
