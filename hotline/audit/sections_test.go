package audit_test

import (
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: exports that cannot show an outage do not clear the party for which a statement waited.
// So a dossier clears nobody whom the whole logs mark.
func TestPartsOfLogsDoNotClearAPartyThatWasWaitedFor(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	inquiry := b.submit(b.requestToStop("XC"))
	text := a.submit(a.Text(w.now, "XC", "One", hotlinetest.Precedence(hotline.Flash)))
	w.pass(2 * minute)
	b.acknowledge(a.say(a.Text(w.now, "XB", "Two")))
	w.pass(7 * minute)
	b.send(inquiry, "XC")
	a.send(text, "XC")
	dirs := []string{a.export(), b.export(), c.export()}
	out, _ := dossierOf(t, *inquiry.InCase(), dirs)
	raw, err := os.ReadFile(filepath.Join(out, "REPORT.en.html"))
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, html.UnescapeString(string(raw)), "a party was not reached", "The longest waited 9 min")
	one := audit.Selection{Case: inquiry.InCase().Key()}
	if got := findingsOf(conductIn(t, audited(t, dirs[1:]...), one), "XC"); got != "end-unconfirmed:1 unexplained-wait:1 no-outcome:1" {
		t.Errorf("without a third log: %q", got)
	}
	if got := findingsOf(conductIn(t, audited(t, dirs...), one), "XC"); strings.Contains(got, "unexplained") {
		t.Errorf("with all logs: %q", got)
	}
}

// Promise: assistance that is denied or put off is in the section of the party that was asked, and
// a retraction does not erase a denial.
func TestAnswersToRequestsForAssistanceAreInTheSection(t *testing.T) {
	t.Parallel()
	const retract, pending, denied = hotline.Disposition(0), hotline.Pending, hotline.Denied
	for want, answers := range map[string][]hotline.Disposition{
		"pending-assistance:1": {pending, pending, pending},
		"denied-assistance:1":  {pending, denied},
		"refusal-retracted:1 undelivered-assistance:1 retracted:1": {denied, retract, hotline.Approved},
	} {
		w, a, b, c := newTrio(t, terms())
		q := b.tell(b.Header(hotline.KindAssistanceRequest, w.now, hotlinetest.To("XA")),
			&hotline.AssistanceRequest{Forms: []uint16{1}, Text: "Samples"}, "O1")
		var last *hotline.Statement
		for _, d := range answers {
			if d == retract {
				a.takeBack(last)
				continue
			}
			last = a.respond(hotline.KindAssistanceResponse, q, "XB", d)
		}
		r := audited(t, a.export(), b.export(), c.export())
		wantConduct(t, r, audit.ExitClean, want, "", "")
		wantText(t, pageOf(t, r), ">"+codebook.Open(codebook.English).Word("disposition", answers[0].String())+"<")
	}
}

// Promise: a party that declined a request cannot erase that by retracting its reply.
func TestRetractionDoesNotEraseARefusal(t *testing.T) {
	t.Parallel()
	_, a, b, c := newTrio(t, terms())
	q := a.askToStop("XB")
	b.takeBack(b.replyWith(q, hotline.ResultRefused))
	b.replyWith(q, hotline.ResultDone)
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean,
		"", "end-unconfirmed:1 refusal-retracted:1 retracted:1", ""), "XB declined what was requested by XA, and later retracted")
}

// Promise: one word that traffic continues counts once, and withholds the all-clear. The finding
// says whether the party was asked to stop the traffic, and whether it had called it stopped.
func TestContinuingTrafficCountsOnceAnInquiry(t *testing.T) {
	t.Parallel()
	for want, requests := range map[string][]hotline.Request{
		"continues-unasked:1":                      {hotline.RequestPreserve, hotline.RequestInformOwner},
		"traffic-continues:1 done-but-continues:1": {hotline.RequestStop, hotline.RequestInformOwner},
	} {
		w, a, b, c := newTrio(t, terms())
		h := a.Header(hotline.KindInquiry, w.now, hotlinetest.To("XB"))
		h.Requests = requests
		q := a.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
		h = b.about(hotline.KindReply, q, "XA")
		h.Disposition = hotline.Conclusive
		for _, r := range requests {
			h.Outcomes = append(h.Outcomes, hotline.Outcome{Request: r, Result: hotline.ResultDone})
		}
		b.tell(h, &hotline.Words{Text: "Done."}, "O1", "R1")
		a.confirm(q, hotline.TrafficContinues)
		r := audited(t, a.export(), b.export(), c.export())
		wantConduct(t, r, audit.ExitClean, "", want, "")
		if conductIn(t, r, audit.Selection{}).AllClear {
			t.Errorf("%s: the all-clear is given against the victim's word", want)
		}
	}
}
