package officer_test

import (
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/report"
)

// upToAmber returns the markup of the report up to AMBER, after its heading.
func (d *memoryDesk) upToAmber() string {
	d.Helper()
	r, err := d.session.Reader().PeriodReport(d.Context(), 1, false)
	d.must(err)
	var page strings.Builder
	d.must(report.WriteUpTo(&page, r, hotline.TLPAmber, inEnglish().Book))
	_, rest, _ := strings.Cut(page.String(), "</header>")
	return rest
}

// Promise: an attack stays in a report up to a label when its newest word is stricter. The page is
// the same whatever that word says, and concludes nothing.
func TestStricterWordKeepsItsAttackInThePart(t *testing.T) {
	red, f := withLabel(hotline.TLPRed), inEnglish()
	pages := map[string]bool{}
	for _, then := range []func(*memoryDesk, *hotline.Statement){
		func(d *memoryDesk, q *hotline.Statement) { d.tell(q, hotline.TrafficEnded, red) },
		func(d *memoryDesk, q *hotline.Statement) { d.tell(q, hotline.TrafficContinues, red) },
		func(d *memoryDesk, q *hotline.Statement) { d.addSource(q, secondSource, red) },
		func(d *memoryDesk, q *hotline.Statement) {
			d.say("XB", "XA", hotline.KindReply, &hotline.Words{Text: "Secret"}, answering(q, hotline.ResultDone), red)
		},
	} {
		d := newMemoryDesk(t)
		request := d.ask("XA", "XB", firstSource)
		d.answer(request, hotline.ResultNotFound)
		d.say("XB", "XA", hotline.KindInquiry, &hotline.Inquiry{Questions: []string{"Secret"}}, toStop, red)
		then(d, request)

		page := d.upToAmber()
		pages[page] = true
		d.wantAll("the part", page, f.Text("situation.said-asks"), f.Text("situation.said-not-found"), f.Text("situation.turn-withheld"))
		if regexp.MustCompile(`Secret|situation (live|ended)`).MatchString(page) || strings.Count(page, "<table") != 1 {
			t.Errorf("the part tells too much:\n%s", page)
		}
	}
	if len(pages) != 1 {
		t.Errorf("the stricter words can be told apart: %v", pages)
	}
}

// onlyLine returns the line of the one attack in a case.
func (d *memoryDesk) onlyLine(of *hotline.Statement) *board.Line {
	d.Helper()
	r, err := d.session.Reader().CaseReport(d.Context(), *of.InCase(), false)
	d.must(err)
	_, b := board.OfReport(r)
	return b.Attacks()[0].Lines[0]
}

// Promise: an address that its state has taken back is no source, although our request repeats it.
func TestRetractedAddressIsNoSource(t *testing.T) {
	d := newMemoryDesk(t)
	reported := d.receiveReport(trafficFrom(firstSource, secondSource))
	d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource, secondSource), toStop, inCaseOf(reported))
	d.correctReport(reported, firstSource, hotline.TLPAmber)
	if got := d.onlyLine(reported).Sources; got.Count != 1 || got.First != 0 {
		t.Errorf("%+v", got)
	}
}

// Promise: an answer that stands below a newer word of its state is marked as the earlier one.
func TestEarlierAnswerIsMarked(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	d.answer(request, hotline.ResultNotFound)
	d.greet("XB", request, casefile.PhraseStopped)
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantMatch(brief, "Stopped.*Earlier: A reply")
}

// Promise: one final report is one next step, with the earlier deadline of the duties that it
// meets.
func TestFinalReportIsOneStep(t *testing.T) {
	d := newMemoryDesk(t)
	alert := d.say("XA", "XB", hotline.KindAlert, &hotline.Alert{Facts: hotlinetest.Facts()},
		hotlinetest.In(hotline.CaseID{Party: "XA", ID: hotline.ID{1}}))
	later := d.say("XA", "XB", hotline.KindSupplement, &hotline.Supplement{Facts: hotlinetest.Facts()},
		inCaseOf(alert), hotlinetest.Re(alert.ID))
	d.say("XB", "XA", hotline.KindText, &hotline.Note{Text: casefile.Phrase(hotline.TrafficEnded)}, inCaseOf(alert))
	d.status.Duties = []desk.DutyView{
		{Class: hotline.DutyFinal, Subject: alert.ID, Case: alert.InCase(), Deadline: d.now + 2000},
		{Class: hotline.DutyProgress, Subject: later.ID, Case: alert.InCase(), Deadline: d.now + 1000},
	}
	c, err := d.session.Reader().Case(t.Context(), new(cases.Index), *alert.InCase(), 0)
	d.must(err)

	var due []hotline.Time
	for _, a := range c.Next {
		if a.Form == hotline.KindFinal {
			due = append(due, a.Duty.Deadline)
		}
	}
	if len(due) != 1 || due[0] != d.now+1000 {
		t.Errorf("final reports are due at %v", due)
	}
}

// Promise: what was corrected keeps its place in a report, so that no answer precedes its request.
func TestCorrectedStatementsStayInTheRecord(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource, secondSource)
	d.answer(request, hotline.ResultNotFound)
	addition := d.addSource(request, secondSource)
	again := d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource), toStop, inCaseOf(request))
	for _, wrong := range []*hotline.Statement{request, addition} {
		d.say("XA", "XB", hotline.KindRetract, &hotline.Words{Text: "Wrong."}, inCaseOf(request), hotlinetest.Re(wrong.ID),
			func(h *hotline.Header) { h.Issued, h.Reason = again.Header.Issued, "mistaken" })
	}

	corrected, correction := inEnglish().Text("report.corrected"), inEnglish().Text("timeline.correction")
	inOrder := "(?is)" + corrected + ".*Our answer.*" + corrected + ".*" + correction
	_, record := d.parts(d.session.Reader().CaseReport(t.Context(), *request.InCase(), false))
	d.wantMatch(record, inOrder)
	_, record = d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantMatch(record, inOrder)

	reported := d.receiveReport(trafficFrom(firstSource, secondSource))
	d.correctReport(reported, firstSource, hotline.TLPAmber)
	_, record = d.parts(d.session.Reader().CaseReport(t.Context(), *reported.InCase(), false))
	d.wantMatch(record, "(?i)"+corrected+".*"+correction)
}
