package audit_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/casefile"
)

// Promise: beside a request without an end on record, a report names the victim's sealed messages.
// The request, its correction and a retracted message are none.
func TestSealedEndIsNotToldAsSilence(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	q := a.correctRequest(a.askToStop("XB"))
	sayEnded := func() *hotline.Statement {
		body := &hotline.Information{Text: casefile.Phrase(hotline.TrafficEnded)}
		return a.tell(a.about(hotline.KindInformation, q, "XB"), body, "O1")
	}
	a.takeBack(sayEnded())
	sayEnded()
	b.replyWith(q, hotline.ResultDone)
	wantText(t, conclusionOf(t, audited(t, w.exports()...)), "That is no all-clear.",
		"of XA to XB since the request: 1.", "sealed message may tell of an end")
}

// Promise: the exports of a passed-on case say that they cannot show the victim's word. Only those
// that show a silent victim mark the attack as not ended.
func TestUnseenVictimIsNotToldAsSilent(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	onward := b.say(b.passOn(a.askToStop("XB"), "XC"))
	c.replyWith(onward, hotline.ResultDone)
	wantText(t, conclusionOf(t, audited(t, w.exports()...)), "!! XB asked XC")

	r := audited(t, caseOf(t, b.export(), onward), caseOf(t, c.export(), onward))
	text := conclusionOf(t, r)
	const places = 2 // the headline, and the section of XC
	if strings.Count(text, "cannot show whether the victim") != places || strings.Contains(text, "!!") {
		t.Errorf("the report is:\n%s", text)
	}
	if got := conductIn(t, r, audit.Selection{}); got.AllClear || findingsOf(got, "XC") != "end-unconfirmed:1" {
		t.Errorf("programs read %+v", got)
	}
}

// Promise: a refusal stays in the report and in the bar after the victim has taken its request
// back. The counts still call that request withdrawn.
func TestRefusalOutlastsItsRequest(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	began := w.now
	q := a.askToStop("XB")
	b.answerLater(q, hotline.Conclusive, hotline.ResultRefused)
	a.takeBack(q)
	r := audited(t, w.exports()...)
	groups, err := tally.ListAttacks(r)
	if err != nil || len(groups) != 1 || groups[0].Course != tally.Unconfirmed {
		t.Errorf("%+v, %v", groups, err)
	}
	s := reviewSince(t, r, w, began)
	if got := barsOf(s); got != "map[XB:[{withdrawn 1  [] declined}]]" {
		t.Errorf("the bars are %s", got)
	}
	if row := s.Stops.Parties[1].Period; row.Withdrawn != 1 || row.Declined != 0 || !s.Conduct.AllClear {
		t.Errorf("programs read %+v, and %+v", row, s.Conduct)
	}
}

// Promise: two requests in one inquiry are not told as two events.
func TestRequestsAreNotCountedAsEvents(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	h := a.about(hotline.KindInquiry, b.warns(a), "XB")
	h.Requests = []hotline.Request{hotline.RequestStop, hotline.RequestPreserve}
	a.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	wantText(t, conclusionOf(t, audited(t, w.exports()...)), "requested by XA. Requests concerned: 2.")
}
