package flood

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
)

// Promise: a later round asks a state again unless a deadline still runs for its reply. A last
// reply ends that deadline even if it is retracted, and only an interim reply starts another.
func TestLaterRoundLeavesNoStateWithoutADeadline(t *testing.T) {
	c := history.OfHit("XB", nil)
	add := func(from, to hotline.Party, h hotline.Header, body hotline.Body) *history.Entry {
		n := len(c.Entries) + 1
		h.From, h.To, h.Status, h.Issued = from, []hotline.Party{to}, hotline.Actual, hotline.Time(n*1000)
		if n > 1 {
			h.Case = new(c.ID)
		}
		c = c.With(&hotline.Statement{ID: hotline.ID{byte(n)}, Header: h}, body)
		return c.Entries[n-1]
	}
	request := add("XB", "XA", hotline.Header{Kind: hotline.KindInquiry, Requests: []hotline.Request{hotline.RequestStop}},
		&hotline.Inquiry{})
	want := func(when string, step Step) {
		t.Helper()
		if got := newEarlierCase(c, request, hotline.Suite3).stepFor(make([]hotline.TrafficRow, 1)); got != step {
			t.Errorf("%s: %s, want %s", when, got, step)
		}
	}
	reply := func(d hotline.Disposition) *history.Entry {
		return add("XA", "XB", hotline.Header{Kind: hotline.KindReply, Re: &request.ID, Disposition: d}, &hotline.Words{})
	}
	retract := func(e *history.Entry) {
		add("XA", "XB", hotline.Header{Kind: hotline.KindRetract, Re: &e.ID, Reason: "mistaken"}, &hotline.Words{})
	}
	want("before any reply", GoesOn)
	retract(reply(hotline.Interim))
	want("after a retracted interim reply", GoesOn)
	last := reply(hotline.Conclusive)
	want("after the last reply", AskAgain)
	retract(last)
	want("after its retraction", AskAgain)
	reply(hotline.Interim)
	want("after a new interim reply", GoesOn)
}
