package audit_test

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// about returns the header of a statement about another one, a second after the last.
func (p *peer) about(k hotline.Kind, of *hotline.Statement, to hotline.Party) hotline.Header {
	p.w.pass(second)
	h := p.Header(k, p.w.now, hotlinetest.To(to), hotlinetest.Re(of.ID))
	h.Case = of.InCase()
	return h
}

// tell signs and delivers a statement, and has it acknowledged.
func (p *peer) tell(h hotline.Header, body hotline.Body, posts ...string) *hotline.Statement {
	p.w.t.Helper()
	st := p.say(p.By(h, body, posts...))
	p.w.at(h.To[0]).acknowledge(st)
	return st
}

func (p *peer) requestToStop(to hotline.Party) *hotline.Statement {
	h := p.Header(hotline.KindInquiry, p.w.now, hotlinetest.To(to), hotlinetest.Precedence(hotline.Flash))
	h.Requests = []hotline.Request{hotline.RequestStop}
	return p.By(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
}

func (p *peer) askToStop(to hotline.Party) *hotline.Statement {
	q := p.say(p.requestToStop(to))
	p.w.at(to).acknowledge(q)
	return q
}

// replyWith replies to a request to stop. Without a result the reply is an interim one.
func (p *peer) replyWith(q *hotline.Statement, result hotline.Result) *hotline.Statement {
	h := p.about(hotline.KindReply, q, q.Header.From)
	if h.Disposition = hotline.Interim; result != 0 {
		h.Disposition, h.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
	}
	return p.tell(h, &hotline.Words{Text: "Our reply."}, "O1", "R1")
}

func (p *peer) confirm(q *hotline.Statement, c hotline.Confirmation) *hotline.Statement {
	h := p.about(hotline.KindInformation, q, q.Header.To[0])
	h.Confirms = c
	return p.tell(h, &hotline.Information{Text: "What we see."}, "O1")
}

func (p *peer) takeBack(st *hotline.Statement) *hotline.Statement {
	h := p.about(hotline.KindRetract, st, st.Header.To[0])
	h.Reason = "mistaken"
	return p.tell(h, &hotline.Words{Text: "A mistake."}, "O1", "R1")
}

// beginAnew closes the party's log at its end, tells the others, and returns an export of the next
// generation.
func (p *peer) beginAnew(others ...*peer) string {
	return p.nextGeneration(closingCommand(p, len(p.entries), rootOf(p.entries)), others...).exportSecond()
}

// nextGeneration returns the party with the new log that a directory opens.
func (p *peer) nextGeneration(closing *ledger.Command, others ...*peer) *peer {
	next := &peer{Party: p.Party, w: p.w, state: ledger.New()}
	next.do(&ledger.Command{Type: ledger.Genesis,
		Genesis: &hotline.Genesis{Party: p.Code, Generation: 2, Convention: p.Convention.ID, Rules: 1}})
	next.do(&ledger.Command{Type: ledger.Members, Voters: []string{p.Name("1"), p.Name("2"), p.Name("3")}})
	next.do(&ledger.Command{Type: ledger.Document, Document: p.Convention.Raw})
	for _, q := range append(others, next) {
		q.do(&ledger.Command{Type: ledger.Document, Document: closing.Document})
	}
	return next
}

// exportSecond is export for the second generation of a log.
func (p *peer) exportSecond() string {
	t := p.w.t
	signed, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin(string(p.Code), 2),
		Size: uint64(len(p.entries)), Root: tlog.Hash(rootOf(p.entries))},
		p.Key(keys.Ed25519, "log of the second generation"))
	store, dir := openStore(t, t.TempDir()), filepath.Join(t.TempDir(), "second")
	defer store.Close()
	if err != nil || store.Append(p.entries...) != nil || export.WriteFullExport(dir, store, signed, nil) != nil {
		t.Fatalf("the second generation cannot be exported: %v", err)
	}
	return dir
}

func conductIn(t *testing.T, r *audit.Report, s audit.Selection) *tally.Conduct {
	t.Helper()
	view, err := r.Selected(s)
	if err != nil {
		t.Fatal(err)
	}
	c, err := tally.NewConduct(view)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Promise: a party cannot get rid of a lapse by beginning a new log. The loss is named and withholds
// the all-clear, whatever is given of the old log, but it is no lapse and leaves other periods alone.
func TestLostLogWithholdsTheAllClear(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	w.pass(minute)
	b.submit(b.Detection(w.now))
	backup, backedUp := b.export(), w.now
	w.pass(oneDay)
	anew, recovered := b.beginAnew(a, c), w.now
	w.pass(minute)
	const lost = "The log of XB was begun anew, as after a loss"
	for want, given := range map[string][]string{
		"lost-log:1 partial-export:1": {anew},
		"lost-log:1":                  {backup, anew},
	} {
		r := audited(t, append(given, a.export(), c.export())...)
		wantText(t, wantConduct(t, r, audit.ExitClean, "", want, ""), lost, "A log is missing, old or incomplete.")
		if got := conductIn(t, r, audit.Selection{From: recovered + 1}); !got.Faultless {
			t.Errorf("the time after the loss: %+v", got)
		}
		if got := conductIn(t, r, audit.Selection{Until: backedUp}); got.AllClear != (len(given) == 2) {
			t.Errorf("the time before the backup, with %d exports of XB: %+v", len(given), got)
		}
		review, err := tally.NewReview(r, tally.OneArticlePerDuty(), backedUp, recovered)
		if err != nil || review.Parties[1].Shown == "whole" || review.Parties[1].SoFar {
			t.Errorf("the review calls the log of XB whole: %+v, %v", review.Parties, err)
		}
	}
	wantConduct(t, audited(t, anew), audit.ExitClean, "no-export:1", "lost-log:1 partial-export:1", "no-export:1")
	wantConduct(t, audited(t, a.export()), audit.ExitClean, "", "lost-log:1 no-export:1", "no-export:1")

	// A case that was opened after the loss lacks nothing.
	later := a.submit(a.requestToStop("XB"))
	r := audited(t, a.export(), anew, c.export())
	if got := findingsOf(conductIn(t, r, audit.Selection{Case: later.InCase().Key()}), "XB"); got != "end-unconfirmed:1 unreceived-request:1" {
		t.Errorf("a later case: %q", got)
	}
}

// Promise: a party cannot hide a lapse by handing in a part of its log. A case export is whole for
// its case.
func TestPartOfALogGivesNoAllClear(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	q := a.askToStop("XB")
	b.replyWith(q, hotline.ResultDone)
	a.confirm(q, hotline.TrafficEnded)
	b.submit(b.Detection(w.now))
	w.pass(oneDay)
	b.tick()
	for part, wholeForCase := range map[string]bool{b.pair("XA"): false, caseOf(t, b.export(), q): true} {
		r := audited(t, a.export(), part, c.export())
		text := wantConduct(t, r, audit.ExitClean, "", "partial-export:1", "")
		if conductIn(t, r, audit.Selection{}).AllClear || strings.Count(text, "\nOnly a part of the log of XB was given.\n") != 1 {
			t.Errorf("a part gives the all-clear:\n%s", text)
		}
		if got := conductIn(t, r, audit.Selection{Case: q.InCase().Key()}); got.AllClear != wholeForCase {
			t.Errorf("the case: %+v", got)
		}
	}
}

// Promise: only the party that asked can withdraw its word that traffic continues. A party that
// acts after that word is not said to have been contradicted.
func TestOnlyTheAskerWithdrawsItsWord(t *testing.T) {
	t.Parallel()
	const done, continues = hotline.ResultDone, "traffic-continues:1"
	type story struct {
		a, b                   *peer
		q, reply, confirmation *hotline.Statement
	}
	for name, x := range map[string]struct {
		first    hotline.Result
		then     func(story)
		want     string
		disputed uint64
	}{
		"a final reply": {0, func(s story) { s.b.replyWith(s.q, hotline.ResultNotFound) }, continues + " not-found:1", 0},
		"done since":    {0, func(s story) { s.b.replyWith(s.q, done) }, continues + " done-since:1", 0},
		"a retraction": {0, func(s story) { s.b.takeBack(s.reply) },
			"answer-retracted:1 " + continues + " no-outcome:1 retracted:1", 0},
		"done again": {done, func(s story) {
			s.b.takeBack(s.reply)
			s.b.replyWith(s.q, done)
		}, continues + " done-but-continues:1 retracted:1", 1},
		"it has ended":       {done, func(s story) { s.a.confirm(s.q, hotline.TrafficEnded) }, "", 0},
		"the asker retracts": {done, func(s story) { s.a.takeBack(s.confirmation) }, "end-unconfirmed:1", 0},
	} {
		_, a, b, c := newTrio(t, terms())
		s := story{a: a, b: b, q: a.askToStop("XB")}
		s.reply = b.replyWith(s.q, x.first)
		s.confirmation = a.confirm(s.q, hotline.TrafficContinues)
		x.then(s)
		r := audited(t, a.export(), b.export(), c.export())
		got := conductIn(t, r, audit.Selection{Case: s.q.InCase().Key()})
		if found := findingsOf(got, "XB"); found != x.want || got.AllClear != (x.want == "") {
			t.Errorf("%s: all-clear %t with %q, want %q", name, got.AllClear, found, x.want)
		}
		stats, err := tally.NewStatistics(r)
		if err != nil {
			t.Fatal(err)
		}
		if g := stats.Requests.Counts[0]; g.Disputed != x.disputed || (g.Continues > 0) != strings.Contains(x.want, continues) {
			t.Errorf("%s: %+v", name, g)
		}
	}
}

// Promise: a party is not said to leave a request unanswered that never reached it, and the wait of
// a statement that is still undelivered lasts until the end of its sender's log.
func TestUndeliveredRequestIsNoSilence(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	a.askToStop("XB")
	a.submit(a.requestToStop("XC"))
	b.submit(b.Text(w.now, "XC", "Two", hotlinetest.Precedence(hotline.Flash)))
	w.pass(9 * minute)
	a.tickAndTell("XC")
	b.tickAndTell("XC")
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean,
		"", "end-unconfirmed:1 no-outcome:1", "end-unconfirmed:1 unreached:1 kept-waiting:2 unreceived-request:1"),
		"The longest waited 9 min")
	wantConduct(t, audited(t, a.export()), audit.ExitClean, "", "end-unconfirmed:1 no-export:1 no-outcome:1",
		"end-unconfirmed:1 no-export:1 unreceived-request:1")
}

// Promise: an objection is in the sections of both parties until it is retracted.
func TestObjectionIsInBothSections(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	alert := a.say(a.warn("XB", w.now))
	b.acknowledge(alert)
	objection := b.tell(b.about(hotline.KindDispute, alert, "XA"), &hotline.Words{Text: "We object."}, "A1")
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean,
		"objection-received:1 warned:1", "objection-sent:1", ""), "XB objected formally to a statement of XA")
	b.takeBack(objection)
	wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, "warned:1", "retracted:1", "")
}

// Promise: a dossier quotes statements in the order of time, each with its time and id, and never a
// retracted one without saying so. Its table says what a retraction takes back.
func TestDossierMarksRetractedStatements(t *testing.T) {
	t.Parallel()
	_, a, b, _ := newTrio(t, terms())
	q := a.askToStop("XB")
	reply := b.replyWith(q, hotline.ResultDone)
	said := []*hotline.Statement{q, reply, a.confirm(q, hotline.TrafficContinues), b.takeBack(reply),
		b.replyWith(q, hotline.ResultNotFound)}
	var files []string
	for _, st := range said {
		files = append(files, a.w.at(st.Header.To[0]).disclosureOf(st))
	}
	out := filepath.Join(t.TempDir(), "dossier")
	if _, err := dossier.Write(t.Context(), out, *q.InCase(), []string{a.export()}, files, audit.Options{}); err != nil {
		t.Fatal(err)
	}
	read := func(name string) string {
		b, err := os.ReadFile(filepath.Join(out, name))
		if err != nil {
			t.Fatal(err)
		}
		return html.UnescapeString(string(b))
	}
	page := read("REPORT.en.html")
	captions := regexp.MustCompile(`<caption id="said-\w+">(.*)</caption>`).FindAllStringSubmatch(page, -1)
	if len(captions) != len(said) {
		t.Fatalf("%d quotations", len(captions))
	}
	for i, st := range said {
		wantText(t, captions[i][1], st.ID.Short(), "00:00:0"+string(rune('0'+i)))
		if marked := strings.Contains(captions[i][1], "RETRACTED"); marked != (st == reply) {
			t.Errorf("quotation %d: %s", i, captions[i][1])
		}
	}
	wantText(t, page, "takes back: reply, 2026-01-02 00:00:01 <code>"+reply.ID.Short(),
		"<div>RETRACTED by its sender, 2026-01-02 00:00:03</div>")
	wantText(t, read("bodies.txt"), reply.ID.String()+".txt; RETRACTED by "+said[3].ID.Short())
}

// Promise: a review of a period that has not ended tells a party that had no duty so far from one
// whose log is missing.
func TestReviewKnowsThatNothingWasDueSoFar(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	review, err := tally.NewReview(audited(t, a.export(), b.export()), []tally.Article{{Name: "assess",
		Duties: []hotline.Duty{hotline.DutyAssess}}}, w.now, w.now+oneDay)
	var text, page strings.Builder
	if err != nil || render.WriteReview(review, &text, render.TextOptions{}) != nil || render.WriteHTMLReview(review, &page, "en") != nil {
		t.Fatal(err)
	}
	wantText(t, text.String(), "nothing was due until the export: XA, XB; not shown, or not fully: XC\n")
	wantText(t, page.String(), "Nothing was due until the export: XA, XB. Not shown, or not fully: XC.</p>")
}
