package node_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/config"
)

// Promise: a flood makes few pages, the log records exactly those, and it is a finding. A third
// party's FLASH is paged and listed first.
func TestFloodHidesNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const flood = 60
		ring := newWebhook(t, nil)
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		b.cfgs[0].Pages = []config.Page{ring.channel(t, "ring")}
		for _, p := range w.parties {
			w.startAll(p)
		}
		w.ready()
		flash := hotlinetest.Precedence(hotline.Flash)
		for range flood {
			a.submit(t, 0, a.Text(now(), "XB", "again", flash))
		}
		b.untilStatus(t, 0, func(v *desk.StatusView) bool { return len(v.Waiting()) == flood })
		c.submit(t, 0, c.Text(now(), "XB", "true", flash))
		sent := 1
		for ring.next(t, "page").Peer != "XC" {
			sent++
		}
		recorded := untilPages(t, b, 0, 2*sent)
		if sent > flood/3 || len(recorded) > 2*flood/3 {
			t.Errorf("%d pages were sent, and the log has %d page entries", sent, len(recorded))
		}
		r, err := b.ask(t, 0, &desk.Request{Duties: &desk.DutiesRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if rows := r.Duties.Rows; rows[0].Duty.Peer != "XC" || rows[1].Count != flood {
			t.Errorf("the rows are %+v", rows)
		}
		isFlood := func(f ready.Finding) bool { return f.Code == ready.Flood && slices.Equal(f.About, []string{"XA"}) }
		if report := b.nodes[0].Ready(); !slices.ContainsFunc(report.Findings, isFlood) {
			t.Errorf("the flood is no finding: %+v", report.Findings)
		}
	})
}
