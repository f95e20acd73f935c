package audit_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/hotlinetest"
)

// respond delivers a statement that refers to another one in its case, and has it acknowledged.
func (p *peer) respond(k hotline.Kind, of *hotline.Statement, to hotline.Party, d hotline.Disposition) *hotline.Statement {
	p.w.t.Helper()
	p.w.pass(1000)
	h := p.Header(k, p.w.now, hotlinetest.To(to), hotlinetest.In(hotlinetest.CaseOf(of)), hotlinetest.Re(of.ID))
	body, posts := hotline.Body(&hotline.Words{Text: "Words"}), []string{"O1", "R1"}
	switch h.Disposition = d; k {
	case hotline.KindRetract:
		h.Reason = "mistaken"
	case hotline.KindFinal:
		body = &hotline.Final{Facts: hotlinetest.Facts(), Text: "Over"}
	case hotline.KindSupplement:
		body = &hotline.Supplement{Facts: hotlinetest.Facts()}
	case hotline.KindAssistanceResponse, hotline.KindAssistanceDelivered:
		posts = posts[:1]
	}
	st := p.say(p.By(h, body, posts...))
	p.w.at(to).acknowledge(st)
	return st
}

func (p *peer) retract(st *hotline.Statement) {
	p.w.t.Helper()
	p.respond(hotline.KindRetract, st, st.Header.To[0], 0)
}

// request opens a case with an inquiry or a request for assistance, and has it acknowledged.
func (p *peer) request(k hotline.Kind, to hotline.Party) *hotline.Statement {
	p.w.t.Helper()
	body, posts := hotline.Body(&hotline.Inquiry{Questions: []string{"Words"}}), []string{"O1", "R1"}
	if k == hotline.KindAssistanceRequest {
		body, posts = &hotline.AssistanceRequest{Forms: []uint16{1}, Text: "Samples"}, posts[:1]
	}
	q := p.say(p.By(p.Header(k, p.w.now, hotlinetest.To(to)), body, posts...))
	p.w.at(to).acknowledge(q)
	return q
}

// Promise: a party cannot meet a deadline with an answer or report that it takes back. Until
// another stands in its place there is no all-clear, by the log of either side.
func TestRetractedAnswerDoesNoDuty(t *testing.T) {
	t.Parallel()
	reply, final, supplement := hotline.KindReply, hotline.KindFinal, hotline.KindSupplement
	warn := func(a, b *peer) *hotline.Statement {
		alert := b.say(b.warn("XA", b.w.now))
		a.acknowledge(alert)
		return alert
	}
	for name, c := range map[string]struct {
		play func(a, b *peer)
		want string // the duties that XB has not done
	}{
		"a reply": {func(a, b *peer) {
			b.retract(b.respond(reply, a.request(hotline.KindInquiry, "XB"), "XA", hotline.Conclusive))
		}, "reply"},
		"a reply after an interim one": {func(a, b *peer) {
			q := a.request(hotline.KindInquiry, "XB")
			b.respond(reply, q, "XA", hotline.Interim)
			b.retract(b.respond(reply, q, "XA", hotline.Conclusive))
		}, "reply"},
		"a corrected reply": {func(a, b *peer) {
			q := a.request(hotline.KindInquiry, "XB")
			b.retract(b.respond(reply, q, "XA", hotline.Conclusive))
			b.respond(reply, q, "XA", hotline.Conclusive)
		}, ""},
		"a reply that nobody wants any more": {func(a, b *peer) {
			q := a.request(hotline.KindInquiry, "XB")
			b.retract(b.respond(reply, q, "XA", hotline.Conclusive))
			a.retract(q)
		}, ""},
		"a response": {func(a, b *peer) {
			q := a.request(hotline.KindAssistanceRequest, "XB")
			b.retract(b.respond(hotline.KindAssistanceResponse, q, "XA", hotline.Approved))
		}, "respond"},
		"a final report": {func(a, b *peer) {
			alert := warn(a, b)
			b.respond(supplement, alert, "XA", 0)
			b.retract(b.respond(final, alert, "XA", 0))
		}, "report-final"},
		"a supplement, and then a final report": {func(a, b *peer) {
			alert := warn(a, b)
			b.retract(b.respond(supplement, alert, "XA", 0))
			b.respond(final, alert, "XA", 0)
		}, ""},
		"a report with its warning": {func(a, b *peer) {
			alert := warn(a, b)
			b.retract(b.respond(supplement, alert, "XA", 0))
			b.retract(alert)
		}, ""},
		"a report, where only that of a retracted warning stands": {func(a, b *peer) {
			alert := warn(a, b)
			b.respond(final, alert, "XA", 0)
			b.retract(alert)
			detection := sentOf(t, b, hotline.KindDetection)
			b.w.pass(1000)
			assessment := b.submit(b.Assessment(b.w.now, detection, []hotline.Party{"XA"}))
			alert = b.say(b.Alert(b.w.now, assessment, []hotline.Party{"XA"}))
			a.acknowledge(alert)
			b.retract(b.respond(supplement, alert, "XA", 0))
		}, "supplement"},
	} {
		terms := terms()
		terms.Progress = hotline.Terms{}.Progress
		_, a, b, x := newTrio(t, terms)
		c.play(a, b)
		for _, dirs := range [][]string{{a.export(), b.export(), x.export()}, {a.export()}, {b.export()}} {
			conduct, err := tally.NewConduct(audited(t, dirs...))
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, p := range conduct.Parties {
				for _, f := range p.Findings {
					if f.Code == "answer-retracted" && p.Party == "XB" {
						got = append(got, f.Duty)
					}
				}
			}
			if strings.Join(got, " ") != c.want || len(dirs) == 3 && conduct.AllClear != (c.want == "") {
				t.Errorf("%s, by %d logs: all-clear %t, retracted %q, want %q", name, len(dirs), conduct.AllClear, got, c.want)
			}
		}
	}
}

// Promise: no verdict, review, record or dossier calls a retracted reply done. Its duty runs until
// the deadline, and is then not done.
func TestRetractedReplyIsNotCountedAsDone(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	q := a.request(hotline.KindInquiry, "XB")
	b.retract(b.respond(hotline.KindReply, q, "XA", hotline.Conclusive))
	for _, notDone := range []uint64{0, 1} {
		dirs := []string{a.export(), b.export(), c.export()}
		r := audited(t, dirs...)
		wantText(t, wantConduct(t, r, audit.ExitClean, "", "answer-retracted:1 retracted:1", ""),
			"A final answer or report is still missing.", "See "+q.InCase().String())
		review, err := tally.NewReview(r, []tally.Article{{Duties: []hotline.Duty{hotline.DutyReply}}}, 0, hotline.LastTime)
		if err != nil {
			t.Fatal(err)
		}
		if n := review.Articles[0].Counts[0]; n.Owed != 1 || n.InTime != 0 || n.NotDone != notDone || n.NoReason != 0 {
			t.Errorf("the review counts %+v", n)
		}
		record, err := tally.NewRecord(r, "XB", 1, hotline.LastTime)
		for _, d := range record.Duties {
			if err != nil || d.Duty == hotline.DutyReply && d.Done != 0 {
				t.Errorf("the record has %+v, %v", d, err)
			}
		}
		var verdicts strings.Builder
		if err := render.WriteVerdicts(r, &verdicts, render.TextOptions{}, nil); err != nil {
			t.Fatal(err)
		}
		out, _ := dossierOf(t, *q.InCase(), dirs)
		for _, text := range []string{verdicts.String(), string(mustRead(t, out, "verdicts.txt"))} {
			wantText(t, text, "RETRACTED", "nothing stands in its place")
		}
		w.pass(20 * oneDay)
		a.acknowledge(b.say(b.Text(w.now, "XA", "Words")))
	}
}

// Promise: a dossier keeps the proof that an export is old, though that proof lies outside its
// case. Its check, its page and an audit of its exports all withhold the all-clear.
func TestDossierKeepsTheProofThatAnExportIsOld(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	q := a.request(hotline.KindInquiry, "XB")
	b.respond(hotline.KindReply, q, "XA", hotline.Conclusive)
	oldA, oldB, oldC := a.export(), b.export(), c.export()
	w.pass(10 * minute)
	c.acknowledge(b.say(b.Text(w.now, "XC", "Words")))
	c.witness("XA", a.checkpoint(a.entries))
	for name, newer := range map[string][]string{"a peer's log": {c.export()}, "its own part": {oldC, b.pair("XC")}} {
		out, sum := dossierOf(t, *q.InCase(), append(newer, oldA, oldB))
		exports, _, err := export.ExpandDossiers([]string{out})
		if err != nil {
			t.Fatal(err)
		}
		page := string(mustRead(t, out, sum.Page))
		for _, text := range []string{page, conclusionOf(t, audited(t, exports...))} {
			if !strings.Contains(text, "The export of XB ends before") || strings.Contains(text, "no broken rule") {
				t.Errorf("%s: the dossier hides that the export of XB is old", name)
			}
		}
		_, heading, _ := strings.Cut(page, `<p class="period">`)
		if heading, _, _ = strings.Cut(heading, "</p>"); !strings.Contains(heading, "00:00:01") {
			t.Errorf("%s: the heading is %s", name, heading)
		}
		opt := audit.Options{TempDir: t.TempDir()}
		sum.LeftOut = "" // only the maker knows that
		if checked, err := dossier.Check(t.Context(), out, opt); err != nil || *checked != *sum {
			t.Fatalf("%s: %+v, %v; want %+v", name, checked, err, sum)
		}
		// Nobody can make an export look old without the signature of its party.
		proof := mustRead(t, out, "longer/XB-1.head")
		proof[len(proof)-9] ^= 1
		if err := os.WriteFile(filepath.Join(out, "longer/XB-1.head"), proof, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := audit.Replay(t.Context(), exports, opt); !errors.Is(err, export.ErrUnusable) {
			t.Errorf("%s: with a changed proof: %v", name, err)
		}
	}
	out, sum := dossierOf(t, *q.InCase(), []string{oldA, oldB, b.export(), c.export()})
	wantText(t, string(mustRead(t, out, sum.Page)), "no broken rule")
}

// Promise: a "done" that the asker has contradicted stays counted when its author retracts it.
func TestContradictedDoneOutlastsItsRetraction(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	words := &hotline.Words{Text: "Words"}
	h := a.Header(hotline.KindInquiry, w.now, hotlinetest.To("XB"))
	h.Requests = []hotline.Request{hotline.RequestStop}
	q := a.say(a.By(h, &hotline.Inquiry{Questions: []string{"Words"}}, "O1", "R1"))
	h = b.about(hotline.KindReply, q, "XA")
	h.Disposition, h.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	done := b.say(b.By(h, words, "O1", "R1"))
	w.pass(minute)
	h = a.about(hotline.KindInformation, q, "XB")
	h.Confirms = hotline.TrafficContinues
	a.say(a.By(h, &hotline.Information{Text: "Words"}, "O1"))
	b.retract(done)
	if s, err := tally.NewStatistics(audited(t, a.export())); err != nil || s.Requests.Counts[0].Disputed != 1 {
		t.Errorf("%+v, %v", s.Requests, err)
	}
}

// Promise: approved assistance is reported until its delivery is. No deadline runs for that, so
// the all-clear stays.
func TestApprovedAssistanceIsReportedUntilDelivered(t *testing.T) {
	t.Parallel()
	_, a, b, c := newTrio(t, terms())
	q := a.request(hotline.KindAssistanceRequest, "XB")
	b.respond(hotline.KindAssistanceResponse, q, "XA", hotline.Approved)
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, "", "undelivered-assistance:1", ""),
		"no broken rule", "XB approved assistance to XA")
	b.respond(hotline.KindAssistanceDelivered, q, "XA", 0)
	wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, "", "", "")
}

// Promise: a missed acknowledgement names the sender, and outside a case the statement. A review
// names no statement.
func TestMissedAcknowledgementCanBeFound(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	text := a.say(a.Text(w.now, "XB", "Words", hotlinetest.Status(hotline.Exercise)))
	w.pass(20 * oneDay)
	b.tick()
	r := audited(t, b.export())
	wantText(t, conclusionOf(t, r), "The statement came from XA.", "Outside any case, see "+text.ID.Short())
	if _, err := export.FindCase([]string{b.export()}, text.ID.Short()); err == nil ||
		!strings.Contains(err.Error(), "belongs to no case") {
		t.Errorf("a statement outside any case: %v", err)
	}
	var b2 strings.Builder
	review, err := tally.NewReview(r, tally.OneArticlePerDuty(), 0, hotline.LastTime)
	if err != nil || render.WriteCountsJSON(review, &b2) != nil || strings.Contains(b2.String(), text.ID.Short()) {
		t.Errorf("%v: %s", err, &b2)
	}
}

// Promise: logs that are "preserved" for seconds draw a remark, once the reply is disclosed.
func TestShortPreservationDrawsARemark(t *testing.T) {
	t.Parallel()
	for span, want := range map[hotline.Time]string{5000: "short-preservation:1", 30 * oneDay: ""} {
		w, a, b, c := newTrio(t, terms())
		h := a.Header(hotline.KindInquiry, w.now, hotlinetest.To("XB"))
		h.Requests = []hotline.Request{hotline.RequestPreserve}
		q := a.say(a.By(h, &hotline.Inquiry{Questions: []string{"Words"}}, "O1", "R1"))
		h = b.about(hotline.KindReply, q, "XA")
		h.Disposition = hotline.Conclusive
		h.Outcomes = []hotline.Outcome{{Request: hotline.RequestPreserve, Result: hotline.ResultDone}}
		reply := b.say(b.By(h, &hotline.Reply{Text: "Words", Preserved: w.now + span}, "O1", "R1"))
		dirs := []string{a.export(), b.export(), c.export()}
		r := audited(t, dirs...)
		if err := r.AddDisclosedBodies(dirs, []string{a.disclosureOf(reply)}); err != nil {
			t.Fatal(err)
		}
		if got := findingsOf(conductIn(t, r, audit.Selection{}), "XB"); got != want {
			t.Errorf("for %d ms: %q, want %q", span, got, want)
		}
	}
}
