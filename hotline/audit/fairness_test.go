package audit_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a party that passes a request on, and the refusal back, is not called the refuser. One
// that only says that the trail leads on gains nothing by it.
func TestRefusalIsFollowedAlongTheTrail(t *testing.T) {
	t.Parallel()
	const declined = "XC declined what was requested by XA."
	for _, x := range []struct {
		further          hotline.Result // of XB; 0 if it is not asked
		xb, xc, sentence string
	}{
		{hotline.ResultRefused, "refused:1", "refusal-on-trail:1 leads-on:1 passed-on:1 refused-further:1",
			"XB declined a request that XC had passed on."},
		{hotline.ResultNotFound, "not-found:1", "refused:1 leads-on:1 passed-on:1", declined},
		{0, "", "refused:1 leads-on:1 not-passed-on:1", declined},
	} {
		_, a, b, c := newTrio(t, terms())
		q := a.askToStop("XC")
		h := c.about(hotline.KindReply, q, "XA")
		h.Disposition = hotline.Interim
		h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultLeadsOn}}
		c.tell(h, &hotline.Reply{Text: "Leased.", LeadsTo: "XB"}, "O1", "R1")
		refuse := func(p *peer, q *hotline.Statement) {
			h := p.about(hotline.KindReply, q, q.Header.From)
			h.Disposition = hotline.Conclusive
			h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultRefused}}
			p.tell(h, &hotline.Reply{Text: "No.", Ground: 1}, "O1", "R1")
		}
		if x.further != 0 {
			h = c.about(hotline.KindInquiry, q, "XB")
			h.Case, h.Requests = nil, q.Header.Requests
			onward := c.tell(h, &hotline.Inquiry{Questions: []string{"Yours?"}}, "O1", "R1")
			if x.further == hotline.ResultRefused {
				refuse(b, onward)
			} else {
				b.replyWith(onward, x.further)
			}
		}
		refuse(c, q)
		a.confirm(q, hotline.TrafficEnded)
		r := audited(t, a.export(), b.export(), c.export())
		text := wantConduct(t, r, audit.ExitClean, "", x.xb, x.xc)
		if wantText(t, text, x.sentence); x.sentence != declined && strings.Contains(text, declined) {
			t.Errorf("XC is called the refuser:\n%s", text)
		}
		if got := findingsOf(conductIn(t, r, audit.Selection{Case: q.InCase().Key()}), "XC"); got != x.xc {
			t.Errorf("the first case alone: %q, want %q", got, x.xc)
		}
		// The exports of the first case cannot show whether the request was passed on.
		r = audited(t, caseOf(t, a.export(), q), caseOf(t, c.export(), q))
		if got := findingsOf(conductIn(t, r, audit.Selection{}), "XC"); got != "refusal-on-trail:1 leads-on:1" {
			t.Errorf("a dossier: %q", got)
		}
		wantText(t, conclusionOf(t, r), "If XC passed the request on, that is another case")
		if x.further == hotline.ResultRefused {
			b.retract(sentOf(t, b, hotline.KindReply))
			if got := findingsOf(conductIn(t, audited(t, a.export(), b.export(), c.export()), audit.Selection{}), "XC"); got != x.xc {
				t.Errorf("after XB has changed its mind: %q, want %q", got, x.xc)
			}
		}
	}
}

// Promise: the exports of one case do not present a refusal as the party's own decision, since they
// cannot show whom it has asked. A whole log leaves no such doubt.
func TestRefusalInADossierMayBePassedBack(t *testing.T) {
	t.Parallel()
	_, a, b, c := newTrio(t, terms())
	q := a.askToStop("XC")
	h := c.about(hotline.KindReply, q, "XA")
	h.Disposition = hotline.Conclusive
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultRefused}}
	c.tell(h, &hotline.Reply{Text: "No.", Ground: 1}, "O1", "R1")
	for r, doubts := range map[*audit.Report]bool{audited(t, a.export(), b.export(), c.export()): false,
		audited(t, caseOf(t, a.export(), q), caseOf(t, c.export(), q)): true} {
		var page strings.Builder
		if err := render.WriteHTMLReport(r, &page, "en"); err != nil || strings.Contains(page.String(), "only reported the refusal") != doubts {
			t.Errorf("in doubt: %v, error: %v\n%s", doubts, err, &page)
		}
	}
}

// Promise: a correction does not read like the withdrawal of a warning. Programs count its
// retractions as they always did.
func TestCorrectionIsNoWithdrawal(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	want := func(findings, corrected string, withdrawn bool) {
		t.Helper()
		text := wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, "", findings, "")
		wantText(t, text, "without withdrawing it. "+corrected)
		if strings.Contains(text, "retracted a warning") != withdrawn {
			t.Errorf("withdrawn: %v\n%s", withdrawn, text)
		}
	}
	restate := func() *hotline.Statement {
		w.pass(second)
		return b.say(b.Alert(w.now, sentOf(t, b, hotline.KindAssessment), []hotline.Party{"XA"}))
	}
	first := b.say(b.warn("XA", w.now))
	supplement := b.respond(hotline.KindSupplement, first, "XA", 0)
	corrected := restate()
	h := b.about(hotline.KindSupplement, corrected, "XA")
	b.tell(h, &hotline.Supplement{Facts: hotlinetest.Facts()}, "O1", "R1")
	for _, wrong := range []*hotline.Statement{first, supplement} {
		h.Kind, h.Re, h.Reason = hotline.KindRetract, &wrong.ID, "mistaken"
		b.tell(h, &hotline.Words{Text: "A mistake."}, "O1", "R1")
	}
	want("retracted-alert:1 retracted:1 warned:1", "See", false)
	replacement := restate()
	b.retract(corrected)
	want("retracted-alert:2 retracted:1 warned:1", "This happened twice.", false)
	b.retract(replacement)
	want("retracted-alert:3 retracted:1 warned:1", "This happened twice.", true)
}

// Promise: an alert that its addressee rejected has warned nobody.
func TestRejectedAlertIsNoWarning(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	alert := b.warn("XA", w.now)
	h := alert.Header
	h.Case = &hotline.CaseID{Party: "XC", ID: h.Case.ID}
	stray := b.By(h, &hotline.Alert{Facts: hotlinetest.Facts()}, "O1", "R1")
	b.sendUnchecked(stray, 1, "XA")
	if receipt, _ := b.deliver(stray, "XA"); receipt != nil {
		t.Fatal("XA accepts an alert in a case of XC that it does not know")
	}
	for _, dirs := range [][]string{{a.export()}, {a.export(), b.export()}} {
		got := findingsOf(conductIn(t, audited(t, dirs...), audit.Selection{}), "XB")
		if !strings.Contains(got, "rejected-warning:1") || strings.Contains(got, "warned") {
			t.Errorf("of %d exports: %q", len(dirs), got)
		}
	}
}
