package node_test

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: an ACTUAL admission pages the adviser's authorities once, and stands on their list until
// the finding. An exercise pages nobody, and neither does a party that is only told.
func TestAdmissionPagesTheAdviser(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepareChanged(t, hotlinetest.Terms("crisis"), 1, func(c *hotline.Convention) {
			c.Suite, c.Member("XC").Adviser = hotline.Suite3, true
		}, "XA", "XB", "XC")
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		w.startAll(a)
		told, adviser := w.startPaged(b), w.startPaged(c)
		w.ready()
		admit := func(status hotline.Status) hotlinetest.Option {
			is := hotlinetest.Status(status)
			opening := a.By(a.Header(hotline.KindInformation, now(), hotlinetest.To("XB"), is, routine),
				&hotline.Information{Text: "Seen."}, "O1")
			a.submit(t, 0, opening)
			in := hotlinetest.In(*opening.InCase())
			a.submit(t, 0, a.By(a.Header(hotline.KindAdmission, now(), hotlinetest.To("XB", "XC"), in, is, flash),
				&hotline.Admission{Adviser: "XC", Text: "Advise us."}, "O1", "R1"))
			return in
		}
		admit(hotline.Exercise)
		in := admit(hotline.Actual)
		pages := adviser.during(30*time.Second, "adviser")
		if len(pages) != 1 || pages[0].Event != "admission" || pages[0].Status != "ACTUAL" ||
			!slices.Equal(pages[0].Targets, []string{"XC-A1"}) {
			t.Fatalf("the adviser's pages: %+v", pages)
		}
		if got := told.during(time.Second, "adviser"); got != nil {
			t.Errorf("XB is paged: %+v", got)
		}
		items := c.items(t, "admission")
		if len(items) != 1 || items[0].Duty.Precedence != hotline.Flash || !slices.Equal(items[0].Who, pages[0].Targets) {
			t.Fatalf("the adviser's list: %+v", items)
		}
		c.submit(t, 0, c.By(c.Header(hotline.KindFinding, now(), hotlinetest.To("XA"), in),
			&hotline.Finding{Confidence: 1, Text: "In time."}, "A1"))
		if items := c.items(t, "admission"); len(items) != 0 {
			t.Errorf("after the finding: %+v", items)
		}
	})
}
