package internal_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the report of a period has each attack that goes on, once, even an older one. It counts
// the exercises for which it has no room.
func TestPeriodReportKeepsRealAttacks(t *testing.T) {
	d := newMemoryDesk(t)
	d.tell(d.ask("XA", "XB", thirdSource), hotline.TrafficEnded)
	d.receiveReport(trafficFrom(firstSource), withLabel(hotline.TLPRed))
	request := d.ask("XA", "XC", firstSource)
	since := d.now + 1
	for range 9 {
		d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(secondSource), toStop, hotlinetest.Status(hotline.Exercise))
	}
	r, err := d.session.Reader().PeriodReport(t.Context(), since, false)
	d.must(err)
	if len(r.Cases) != 8 || r.MoreCases != 2 || r.MoreAttacks != 2 || r.TLP != hotline.TLPRed {
		t.Fatalf("%d cases under %s, without %d cases and %d attacks", len(r.Cases), r.TLP, r.MoreCases, r.MoreAttacks)
	}
	if rows := r.Cases[0].Rows; len(rows) != 1 || rows[0].ID != *request.InCase() {
		t.Errorf("the first case has the rows %+v", rows)
	}
}
