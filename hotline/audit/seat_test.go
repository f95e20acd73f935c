package audit_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: an auditor judges the duty of each seat by itself. One seat acknowledges in time, and
// the other one's lapse stands under its own name, with the sender's view next to it. A statement
// counts as acknowledged when both seats have answered.
func TestEachSeatIsJudged(t *testing.T) {
	t.Parallel()
	w := newSuite2(t, "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	seats := func(s hotline.Seats) hotlinetest.Option { return func(h *hotline.Header) { h.Seats = s } }
	text := a.submit(a.Text(w.now, "XB", "words", hotlinetest.Precedence(hotline.Flash), seats(hotline.BothSeats)))
	a.send(text, "XB")
	w.pass(minute)
	first := b.submit(b.Acknowledgement(w.now, text, seats(hotline.Technical)))
	b.send(first, "XA")
	w.pass(19 * minute)
	a.tick()
	b.tick()
	r := audited(t, a.export(), b.export())
	list := verdictsOf(t, r, func(v *audit.Verdict) bool { return v.Duty == "acknowledge" })
	wantVerdicts(t, list, "XB: owed acknowledge in-time", "XB: owed acknowledge not-done")
	for _, v := range list {
		if late := v.Outcome == audit.NotDone; late != (v.Seat == hotline.Diplomatic) || v.Awaited == nil ||
			v.Awaited.Differs || v.Awaited.Overdue != late {
			t.Errorf("%+v", v)
		}
	}
	for s, err := range r.Statements() {
		if err != nil || s.ID == text.ID.String() && s.Acknowledged != 0 {
			t.Errorf("acknowledged by one seat of two: %+v, %v", s, err)
		}
	}
	var told strings.Builder
	for e, err := range r.Chronology() {
		if err != nil {
			t.Fatal(err)
		}
		told.WriteString(e.Text + "\n")
	}
	for _, want := range []string{"tendered to XB (sequence 1) for both seats", "sequence 1 for both seats",
		"of XA for the technical seat: this person has it", "by the diplomatic seat of XB"} {
		if !strings.Contains(told.String(), want) {
			t.Errorf("the chronology lacks %q:\n%s", want, &told)
		}
	}
	if len(r.Views) > 0 || len(r.Observations) != 1 || !strings.Contains(r.Observations[0].Text, "of the diplomatic seat") {
		t.Errorf("%v, %v", r.Views, r.Observations)
	}
	w.pass(minute)
	b.send(b.submit(b.Acknowledgement(w.now, text, seats(hotline.Diplomatic))), "XA")
	for s, err := range audited(t, a.export(), b.export()).Statements() {
		if err != nil || s.ID == text.ID.String() && s.Acknowledged != w.now {
			t.Errorf("want the time of the last seat: %+v, %v", s, err)
		}
	}
}
