package audit_test

import (
	"bytes"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a receipt committed without a quorum of clocks has the last permitted time, and
// contradicts no other time.
func TestUnprovenTimeOfAReceiptContradictsNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t, hotlinetest.Terms("crisis"), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	text := a.submit(a.By(a.Header(hotline.KindText, w.now, hotlinetest.To("XB")), &hotline.Note{Text: "words"}, "O1"))
	a.mute = true
	w.pass(8 * minute)
	a.send(text, "XB")
	if got := a.state.Time(); got >= w.now-minute {
		t.Fatalf("the time of XA is %d, proven at %d", got, w.now)
	}
	wantFound(t, audited(t, a.export(), b.export()))
}

// Promise: if only the waiting party's log calls a duty overdue, the report gives a difference of
// views and no lapse. There is no difference if the other log also calls the duty overdue, or ends
// before the deadline.
func TestTwoViewsOfOneDuty(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		late, on bool // late: signed after its term; on: XB's log continues beyond the deadline
		want     int
	}{
		"signed in time, long on its way": {false, true, 1},
		"signed late, and admitted":       {true, true, 0},
		"the other log ends too early":    {false, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, hotlinetest.Terms("crisis"), "XA", "XB")
			a, b := w.at("XA"), w.at("XB")
			text := a.submit(a.By(a.Header(hotline.KindText, w.now, hotlinetest.To("XB"), hotlinetest.Precedence(hotline.Immediate)),
				&hotline.Note{Text: "words"}, "O1"))
			a.send(text, "XB")
			if c.late {
				w.pass(60 * minute)
				b.tick()
			}
			ack := b.submit(b.Acknowledgement(w.now, text))
			w.pass(60 * minute)
			a.tick()
			if c.on {
				b.tick()
				b.send(ack, "XA")
			}
			r := audited(t, a.export(), b.export())
			if len(r.Views) != c.want {
				t.Fatalf("%d differences, want %d: %+v", len(r.Views), c.want, r.Views)
			}
			for _, o := range r.Observations {
				if !c.late || o.Code != audit.AcknowledgeOverdue {
					t.Errorf("%+v", o)
				}
			}
			var out bytes.Buffer
			if err := render.WriteReport(r, &out, render.TextOptions{}); err != nil {
				t.Fatal(err)
			}
			if told := strings.Contains(out.String(),
				"XA waited in vain for XB to acknowledge statement "+text.ID.Short()); told != (c.want > 0) {
				t.Errorf("told: %t\n%s", told, &out)
			}
		})
	}
}
