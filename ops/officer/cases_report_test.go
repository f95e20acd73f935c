package officer_test

import (
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/report"
)

// Promise: the report of a period has each attack that goes on, once, even an older one. It counts
// the exercises that are beyond its limit.
func TestPeriodReportKeepsRealAttacks(t *testing.T) {
	d := newMemoryDesk(t)
	d.tell(d.ask("XA", "XB", thirdSource), hotline.TrafficEnded)
	reported := d.receiveReport(trafficFrom(firstSource), withLabel(hotline.TLPRed))
	request := d.ask("XA", "XC", firstSource)
	since := d.now + 1
	for range 25 {
		d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(secondSource), toStop, hotlinetest.Status(hotline.Exercise))
	}
	d.onlyLive(reported, request)
	r, err := d.session.Reader().PeriodReport(t.Context(), since, false)
	d.must(err)
	if len(r.Cases) != 24 || r.MoreCases != 2 || r.MoreAttacks != 2 || r.TLP != hotline.TLPRed {
		t.Fatalf("%d cases under %s, without %d cases and %d attacks", len(r.Cases), r.TLP, r.MoreCases, r.MoreAttacks)
	}
	if rows := r.Cases[0].Rows; len(rows) != 1 || rows[0].ID != *request.InCase() {
		t.Errorf("the first case has the rows %+v", rows)
	}
}

// printed returns the English page of a report, without its markup.
func (d *memoryDesk) printed(r *board.Report, err error) string {
	d.Helper()
	d.must(err)
	var page strings.Builder
	d.must(report.Write(&page, r, inEnglish().Book))
	_, main, _ := strings.Cut(page.String(), "<main>")
	return codebook.WithoutIsolates(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(main, ""))
}

// bothReports returns the page of a case, and that of the whole watch.
func (d *memoryDesk) bothReports(of *hotline.Statement) (ofCase, ofWatch string) {
	d.Helper()
	r := d.session.Reader()
	return d.printed(r.CaseReport(d.Context(), *of.InCase(), false)), d.printed(r.PeriodReport(d.Context(), 1, false))
}

func (d *memoryDesk) wantMatch(text, pattern string) {
	d.Helper()
	if !regexp.MustCompile("(?s)" + pattern).MatchString(text) {
		d.Errorf("no %s in:\n%s", pattern, text)
	}
}

// Promise: when one of two asked states has stopped the traffic, the report says so of that state
// alone, and tells of the other first.
func TestReportTellsEachPairOfStates(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.say("XA", "XB", hotline.KindInquiry, &hotline.Inquiry{Questions: []string{"Can you stop it?"}},
		toStop, hotlinetest.To("XB", "XC"))
	d.answer(request, hotline.ResultDone)
	d.tell(request, hotline.TrafficEnded)
	page, _ := d.bothReports(request)
	_, account, _ := strings.Cut(page, "What happened")
	account, _, _ = strings.Cut(account, "Incidents")
	d.wantMatch(account, `From XC against XA.*traffic from XB has ended`)
	d.wantMatch(page, `said last.*XA to XB`)
	if strings.Contains(account, "the traffic has ended") {
		t.Errorf("all traffic is said to have ended:\n%s", account)
	}
}

// Promise: both reports name the state to which a trail has led, whatever was said since.
func TestReportKeepsTheTrail(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	interim := func(h *hotline.Header) { h.Disposition = hotline.Interim }
	d.say("XB", "XA", hotline.KindReply, &hotline.Reply{Text: "A relay.", LeadsTo: "XC"},
		answering(request, hotline.ResultLeadsOn), interim, withLabel(hotline.TLPRed))
	for _, says := range []hotline.Confirmation{hotline.TrafficContinues, hotline.TrafficEnded} {
		d.say("XB", "XA", hotline.KindReply, &hotline.Reply{Text: "Done."}, answering(request, hotline.ResultDone), interim)
		d.tell(request, says)
		ofCase, ofWatch := d.bothReports(request)
		d.wantMatch(ofCase, `What happened.*trail leads to XC.*said last`)
		d.wantMatch(ofWatch, `They say.*trail leads to XC.*What happened`)
	}
	d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource), toStop, inCaseOf(request))
	if row := d.expectRows("XA<XB: [XB] stop")[0]; row.TLP != hotline.TLPRed {
		t.Errorf("a row that names the trail of a RED reply has the label %s", row.TLP)
	}
}

// Promise: an exercise that goes on follows even a real attack that has ended.
func TestExercisesFollowRealAttacks(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	d.tell(request, hotline.TrafficEnded)
	d.say("XC", "XA", hotline.KindInquiry, inquiryAbout(secondSource), toStop, hotlinetest.Status(hotline.Exercise))
	_, page := d.bothReports(request)
	d.wantMatch(page, `They say.*has ended.*EXERCISE.*Who said what`)
}
