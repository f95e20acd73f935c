package audit_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

const oneDay = 24 * 60 * minute

// newTrio returns XA, XB and XC under the newest suite. Two of them can amend the convention.
func newTrio(t *testing.T, terms hotline.Terms) (w *world, a, b, c *peer) {
	w = newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(terms, all...)
		c.Suite, c.Amend.Num, c.Amend.Den = hotline.Suite3, 2, 3
		return hotlinetest.Amend(nil, c, all...)
	}, "XA", "XB", "XC")
	return w, w.at("XA"), w.at("XB"), w.at("XC")
}

// say logs a statement and delivers it.
func (p *peer) say(st *hotline.Statement) *hotline.Statement {
	p.w.t.Helper()
	p.send(p.submit(st), st.Header.To...)
	return st
}

// tickAndTell fires the due timers, and delivers what the group then signs to all but some parties.
func (p *peer) tickAndTell(cutOff ...hotline.Party) (undelivered []*hotline.Statement) {
	p.w.t.Helper()
	p.do(&ledger.Command{Type: ledger.Tick})
	for _, a := range p.state.Asks(p.state.Time()) {
		st := p.submit(p.answer(a))
		switch {
		case len(a.To) == 0:
		case slices.Contains(cutOff, p.Code) || slices.Contains(cutOff, a.To[0]):
			undelivered = append(undelivered, st)
		default:
			p.send(st, a.To...)
		}
	}
	return undelivered
}

// findingsOf lists the findings about a party as code[/source]:count, without the duties in time.
func findingsOf(c *tally.Conduct, party hotline.Party) string {
	var list []string
	for _, p := range c.Parties {
		for _, f := range tally.AllFindings(&p) {
			if p.Party == party && f.Code != tally.InTime {
				list = append(list, fmt.Sprintf("%s:%d", strings.TrimSuffix(string(f.Code)+"/"+string(f.Source), "/"), f.Count))
			}
		}
	}
	return strings.Join(list, " ")
}

// wantConduct checks the exit code and the findings about XA, XB and XC. They must be the same in
// the report, its JSON, the statistics and a review. It returns the conclusion as text.
func wantConduct(t *testing.T, r *audit.Report, exit int, want ...string) string {
	t.Helper()
	var text, asJSON bytes.Buffer
	var decoded struct{ Conduct *tally.Conduct }
	own, err := tally.NewConduct(r)
	stats, err2 := tally.NewStatistics(r)
	review, err3 := tally.NewReview(r, tally.OneArticlePerDuty(), 0, hotline.LastTime)
	for _, err := range []error{err, err2, err3, render.WriteConclusion(r, &text, codebook.English), render.WriteJSON(r, &asJSON),
		json.Unmarshal(asJSON.Bytes(), &decoded)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if r.ExitCode() != exit {
		t.Errorf("exit code %d, want %d: %+v", r.ExitCode(), exit, r.Observations)
	}
	for output, c := range map[string]*tally.Conduct{"report": own, "JSON": decoded.Conduct, "stats": stats.Conduct,
		"review": review.Conduct} {
		for i, p := range []hotline.Party{"XA", "XB", "XC"} {
			if got := findingsOf(c, p); got != want[i] {
				t.Errorf("%s: %s has the findings %q, want %q", output, p, got, want[i])
			}
		}
	}
	page := html.UnescapeString(pageOf(t, r))
	for _, line := range regexp.MustCompile(`(?m)^  (?:-|!!?) (.*)$`).FindAllStringSubmatch(text.String(), -1) {
		wantText(t, page, line[1])
	}
	return text.String()
}

func wantText(t *testing.T, text string, want ...string) {
	t.Helper()
	for _, s := range want {
		if !strings.Contains(text, s) {
			t.Errorf("no %q in:\n%.3000s", s, text)
		}
	}
}

// warn goes from a detection to a FLASH alert, without delivering it.
func (p *peer) warn(to hotline.Party, detected hotline.Time) *hotline.Statement {
	d := p.submit(p.Detection(p.w.now, hotlinetest.Detected(detected)))
	as := p.submit(p.Assessment(p.w.now, d, []hotline.Party{to}))
	return p.Alert(p.w.now, as, []hotline.Party{to}, hotlinetest.Detected(detected))
}

// Promise: a warning long after the first sight that its sender signed withholds the all-clear,
// also by the victim's log alone. It is no lapse, and a day is ordinary.
func TestLateWarningWithholdsTheAllClear(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	w.pass(30 * oneDay)
	b.acknowledge(a.say(a.warn("XB", w.now-oneDay)))
	early := []string{a.export(), b.export(), c.export()}
	wantText(t, wantConduct(t, audited(t, early...), audit.ExitClean, "warned:1", "", ""), "no missed deadline and no broken rule")

	late := c.say(c.warn("XB", w.now-20*oneDay))
	b.acknowledge(late)
	r := audited(t, a.export(), b.export(), c.export())
	wantText(t, wantConduct(t, r, audit.ExitClean, "warned:1", "", "slow-warning:1 warned:1"),
		"A warning came more than seven days after the time that its sender gave as first sight; see that party's section. "+
			"That can be the time of the traffic, and is no lapse.", "to its warning was 20 d.")
	wantText(t, pageOf(t, r), "first seen 2026-01-12 00:00:00")
	wantConduct(t, audited(t, b.export()), audit.ExitClean, "no-export:1 warned:1", "", "slow-warning:1 no-export:1 warned:1")

	for name, x := range map[string]struct {
		audit.Selection
		parties int
		clear   bool
	}{
		"its case":   {audit.Selection{Case: late.InCase().Key()}, 2, false},
		"its day":    {audit.Selection{From: w.now, Until: w.now + 1}, 3, false},
		"the before": {audit.Selection{Until: w.now}, 3, true},
		"the after":  {audit.Selection{From: w.now + 400*oneDay}, 3, false}, // no export reaches it
	} {
		view, err := r.Selected(x.Selection)
		if err != nil {
			t.Fatal(err)
		}
		got, err := tally.NewConduct(view)
		if err != nil || got.AllClear != x.clear || len(got.Parties) != x.parties {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
		// Nothing has ended the attack, so it is carried over into later periods.
		if shown := strings.Contains(pageOf(t, view), late.InCase().ID.Short()); shown == (name == "the before") {
			t.Errorf("%s: the page shows the case: %t", name, shown)
		}
	}
}

// Promise: a lapse that a party signed gives exit code 1 without that party's log, and counts once
// with it. An old export hides nothing, and the waiting party's word alone proves nothing.
func TestSignedLapseNeedsNoLogOfItsParty(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	before := b.export()
	answered, _ := a.say(a.Text(w.now, "XB", "One")), a.say(a.Text(w.now, "XB", "Two"))
	waiting := b.export()
	w.pass(5 * 60 * minute)
	a.tick()
	wantConduct(t, audited(t, a.export(), c.export()), audit.ExitClean, "", "not-done/others-word:2 no-export:1", "")

	b.tickAndTell()
	b.acknowledge(answered)
	const signed = "not-done/own-signature:1 late/own-signature:1 "
	r := audited(t, a.export(), c.export())
	wantText(t, wantConduct(t, r, audit.ExitTerms, "", signed+"no-export:1", ""),
		"XB missed the deadline to acknowledge.", "Its own signature proves it, in the log of XA.")
	wantFound(t, r, "acknowledge-overdue@XB", "acknowledge-overdue@XB")
	for _, old := range []string{before, waiting} {
		r = audited(t, a.export(), old, c.export())
		wantConduct(t, r, audit.ExitTerms, "", signed+"stale-export:1", "")
		review, err := tally.NewReview(r, tally.OneArticlePerDuty(), 0, hotline.LastTime)
		var text strings.Builder
		if err != nil || render.WriteReview(review, &text, render.TextOptions{}) != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(`XB \(log of XA\) +XA +2 +0 \(0.0 %\) +1 +1 `).MatchString(text.String()) {
			t.Errorf("the review does not count both lapses:\n%s", &text)
		}
	}
	r = audited(t, a.export(), b.export(), waiting, c.export())
	wantConduct(t, r, audit.ExitTerms, "", "not-done/own-log:1 late/own-log:1", "")
	wantFound(t, r, "acknowledge-overdue@XB", "acknowledge-overdue@XB")
}

// Promise: a party that holds back its escalation is still late by its own receipt and
// acknowledgement. One that answered in time is not, however long its answer travelled.
func TestReceiptAndAcknowledgementProveALapse(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	toB, toC := a.say(a.Text(w.now, "XB", "One")), a.say(a.Text(w.now, "XC", "Two"))
	term := hotline.Time(a.Convention.Terms.Acknowledge[toB.Header.Precedence-1])
	w.pass(term - 1)
	inTime := c.submit(c.Acknowledgement(w.now, toC))
	w.pass(1)
	b.acknowledge(toB)
	w.pass(minute)
	c.send(inTime, "XA")
	r := audited(t, a.export())
	wantConduct(t, r, audit.ExitTerms, "", "late/own-signature:1 no-export:1", "late/others-word:1 no-export:1")
	wantFound(t, r, "acknowledge-overdue@XB")
}

// lineStory plays hours of line tests among three parties. In the middle, cut tells which are lost.
func lineStory(t *testing.T, cut func(from, to hotline.Party) bool) []string {
	terms := hotlinetest.Terms("crisis")
	terms.LineTest, terms.WatchTest, terms.LineAlarm = int64(20*minute), 0, 0
	w, a, b, c := newTrio(t, terms)
	for round := range 24 {
		w.pass(10 * minute)
		for range 2 { // tests, and then replies
			for _, p := range []*peer{a, b, c} {
				var lost []hotline.Party
				for q := range w.parties {
					if q != p.Code && round >= 8 && round < 16 && (cut(p.Code, q) || cut(q, p.Code)) {
						lost = append(lost, q)
					}
				}
				p.tickAndTell(lost...)
			}
		}
	}
	return []string{a.export(), b.export(), c.export()}
}

// Promise: a party that nobody reaches while the others reach each other is named, and the others
// lose nothing by it. A single dead line is nobody's, and so is a dead network.
func TestUnreachablePartyCostsTheOthersNothing(t *testing.T) {
	t.Parallel()
	r := audited(t, lineStory(t, func(from, _ hotline.Party) bool { return from == "XC" })...)
	wantText(t, wantConduct(t, r, audit.ExitClean, "", "", "unreachable:1"), "XA and XB reached each other while no party reached XC")
	review, err := tally.NewReview(r, []tally.Article{{Name: "line", Duties: []hotline.Duty{hotline.DutyLineReply}}}, 0, hotline.LastTime)
	if err != nil || len(review.Articles[0].Counts) != 6 {
		t.Fatalf("%+v, %v", review, err)
	}
	for _, g := range review.Articles[0].Counts {
		if full := *g.OnTimePermille == 1000; full == (g.Party == "XC") {
			t.Errorf("%s answers %s to %d permille", g.Party, g.Peer, *g.OnTimePermille)
		}
	}
	for _, cut := range []func(from, to hotline.Party) bool{
		func(from, to hotline.Party) bool { return from == "XC" && to == "XA" },
		func(_, _ hotline.Party) bool { return true },
	} {
		wantText(t, wantConduct(t, audited(t, lineStory(t, cut)...), audit.ExitClean, "", "", ""), "that is no party's lapse")
	}
}

// Promise: without line tests, statements of two parties that wait for a third at once are shown
// with their term, but as no proof.
func TestStatementsThatWaitedAreShown(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	flash := hotlinetest.Precedence(hotline.Flash)
	one, two := a.submit(a.Text(w.now, "XC", "One", flash)), b.submit(b.Text(w.now, "XC", "Two", flash))
	w.pass(9 * minute)
	a.send(one, "XC")
	b.send(two, "XC")
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, "", "", "unreached:1 kept-waiting:2"),
		"The longest waited 9 min, against a term of")
}

// Promise: stalling shows in a party's section although each reply is in time: interim replies
// only, a refusal, traffic that continues, an inquiry judged below the threshold, a retraction. A
// warning that no officer released has no tiny delay.
func TestStallingIsInThePartysSection(t *testing.T) {
	t.Parallel()
	terms := terms()
	terms.Automatic = true
	w, a, b, c := newTrio(t, terms)
	about := func(p *peer, k hotline.Kind, of *hotline.Statement, to hotline.Party) hotline.Header {
		w.pass(1000)
		return p.Header(k, w.now, hotlinetest.To(to), hotlinetest.In(hotlinetest.CaseOf(of)), hotlinetest.Re(of.ID))
	}
	ask := func(replies hotline.Disposition, outcomes ...hotline.Outcome) *hotline.Statement {
		h := b.Header(hotline.KindInquiry, w.now, hotlinetest.To("XC"))
		h.Requests = []hotline.Request{hotline.RequestStop}
		q := b.say(b.By(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1"))
		c.acknowledge(q)
		for _, d := range []hotline.Disposition{hotline.Interim, replies} {
			h = about(c, hotline.KindReply, q, "XB")
			h.Disposition, h.Outcomes = d, outcomes
			b.acknowledge(c.say(c.By(h, &hotline.Words{Text: "Still looking."}, "O1", "R1")))
		}
		return q
	}
	ask(hotline.Interim)
	h := about(b, hotline.KindInformation, ask(hotline.Conclusive, hotline.Outcome{Request: hotline.RequestStop,
		Result: hotline.ResultRefused}), "XC")
	h.Confirms = hotline.TrafficContinues
	c.acknowledge(b.say(b.By(h, &hotline.Information{Text: "It goes on."}, "O1")))

	body := &hotline.Detection{Hit: &hotline.Hit{Key: strings.Repeat("0", 64), Source: "inquiry", Sensor: "XB",
		First: int64(w.now), Last: int64(w.now), Count: 1, Direction: hotline.HitUnconfirmed, Protocol: "UNKNOWN",
		Evidence: hotline.HitObserved, Nature: hotline.HitAttack, Territory: strings.Repeat("0", 64),
		From: []string{"192.0.2.1"}, FromTotal: 1, To: []string{}, Signatures: []string{"inquiry without indicators"}}}
	adopted := c.submit(c.By(c.Header(hotline.KindDetection, w.now, hotlinetest.Detected(w.now)), body, "O1"))
	c.submit(c.Assessment(w.now, adopted, nil))
	alert := c.say(c.warn("XB", w.now))
	b.acknowledge(alert)
	h = about(c, hotline.KindRetract, alert, "XB")
	h.Reason = "mistaken"
	b.acknowledge(c.say(c.By(h, &hotline.Words{Text: "A mistake."}, "O1", "R1")))

	unreleased := c.warn("XA", w.now)
	w.now = c.state.Duties(unreleased.InCase(), "")[0].Deadline + 4
	c.tickAndTell()
	dirs := []string{a.export(), b.export(), c.export()}
	r := audited(t, dirs...)
	const rest = "traffic-continues:1 end-unconfirmed:1 refused:1 no-outcome:1 only-interim:1 " +
		"%sbelow-threshold:1 retracted-alert:1 warned:2"
	text := wantConduct(t, r, audit.ExitTerms, "", "", "automatic-alert/own-log:1 "+fmt.Sprintf(rest, ""))
	wantText(t, openingOf(t, r), " 1   "+codebook.Open(codebook.English).Text("audit.stops-below-threshold"))
	if all := text + pageOf(t, r); strings.Contains(all, "by less than") || strings.Contains(all, "delay was less than") {
		t.Error("a warning that nobody released is late by less than a second")
	}
	wantConduct(t, audited(t, dirs[0]), audit.ExitTerms, "", "no-export:1", "automatic-alert/own-signature:1 no-export:1 warned:1")

	blind, plain, err := adopted.OpenSealed(c.Sealing)
	file := filepath.Join(t.TempDir(), "detection.json")
	err = errors.Join(err, os.WriteFile(file, export.Disclose(adopted.Raw, blind[:], plain).Encode(), 0o600),
		r.AddDisclosedBodies(dirs, []string{file}))
	if err != nil {
		t.Fatal(err)
	}
	wantConduct(t, r, audit.ExitTerms, "", "", "automatic-alert/own-log:1 "+fmt.Sprintf(rest, "inquiry-"))
}

// Promise: the report names each amendment with its signers, and a root key that its predecessor
// did not confirm. That withholds the all-clear, and is no fault.
func TestRootKeyNamedByOthersIsReported(t *testing.T) {
	t.Parallel()
	for _, confirmed := range []bool{false, true} {
		w, a, b, c := newTrio(t, terms())
		next, other := a.Convention.Convention, hotlinetest.NewParty("XA", "another root")
		next.Version, next.Previous, next.ValidFrom = 2, a.Convention.Hash, w.now
		next.Parties = slices.Clone(next.Parties)
		next.Parties[0].Root = other.Root.Public()
		signers, want := []*hotlinetest.Party{b.Party, c.Party, other}, "root-unconfirmed:1"
		if confirmed {
			signers, want = append(signers, a.Party), "root-changed:1 amended:1"
		}
		raw := hotlinetest.SignConvention(a.Convention, &next, signers...)
		for _, p := range []*peer{a, b, c} {
			p.do(&ledger.Command{Type: ledger.Document, Document: raw})
		}
		text := wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, want, "amended:1", "amended:1")
		if confirmed {
			wantText(t, text, "no missed deadline and no broken rule", "was signed by XA, XB and XC.",
				"XB signed the amendment that made version 2 of the convention.")
		} else {
			wantText(t, text, "named for XA by XB and XC without its former key, as after a loss",
				"Version 2 of the convention was signed by XB and XC.")
		}
	}
}

// Promise: a party's section tells of the outcomes that it claimed, of a warning that was less
// urgent than its case, and of the reason that it signed for being late.
func TestSectionHoldsOutcomesUrgencyAndReasons(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	for _, result := range []hotline.Result{hotline.ResultNotOurs, hotline.ResultNotFound} {
		w.pass(1000)
		h := b.Header(hotline.KindInquiry, w.now, hotlinetest.To("XC"))
		h.Requests = []hotline.Request{hotline.RequestStop}
		q := b.say(b.By(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1"))
		c.acknowledge(q)
		h = c.Header(hotline.KindReply, w.now, hotlinetest.To("XB"), hotlinetest.In(hotlinetest.CaseOf(q)), hotlinetest.Re(q.ID))
		h.Disposition, h.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		b.acknowledge(c.say(c.By(h, &hotline.Words{Text: "No."}, "O1", "R1")))
	}
	to := []hotline.Party{"XB"}
	assessment := a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now, hotlinetest.Precedence(hotline.Flash))), to))
	b.acknowledge(a.say(a.Alert(w.now, assessment, to, hotlinetest.Precedence(hotline.Routine))))
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean,
		"less-urgent:1 warned:1", "", "end-unconfirmed:2 not-our-network:1 not-found:1"),
		"XA warned XB with the precedence ROUTINE, although its own detection or assessment was FLASH")

	late := lateStory(t).at("XA")
	at := audited(t, late.export()).Observations[0].Entry
	r := audited(t, late.exportOf(late.forge(late.entries[:at+1], late.explain(at, "technical"))))
	wantText(t, conclusionOf(t, r), "It signed this reason: technical failure.")
}

// Promise: every finding has a sentence, which names its party, and a row in SPEC §10.8.
func TestEveryFindingIsExplained(t *testing.T) {
	spec, err := os.ReadFile("../SPEC.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range tally.FindingCodes {
		for _, l := range codebook.Languages {
			if code != tally.InTime { // it has a column
				wantText(t, codebook.Open(l).Text(codebook.Key("audit.conduct-"+code)), "{party}")
			}
		}
		if !bytes.Contains(spec, []byte("`"+code+"`")) {
			t.Errorf("SPEC lacks the finding %s", code)
		}
	}
}

// Promise: each sentence about warnings is true when quoted alone. The count and the longest time
// include slow warnings, a list of cases says that it is cut, and two parties did not warn jointly.
func TestSentencesAboutWarningsCanBeQuoted(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	w.pass(40 * oneDay)
	for _, days := range []hotline.Time{1, 2, 30} {
		b.acknowledge(a.say(a.warn("XB", w.now-days*oneDay)))
	}
	text := conclusionOf(t, audited(t, a.export(), b.export(), c.export()))
	wantText(t, text, "XA warned XB. This happened 3 times. The longest time from the first sight that it gave to its warning was 30 d.")
	if strings.Contains(text, "among others") {
		t.Errorf("a whole list of cases is called cut:\n%s", text)
	}
	b.acknowledge(a.say(a.warn("XB", w.now)))
	b.acknowledge(c.say(c.warn("XB", w.now-8*oneDay)))
	wantText(t, conclusionOf(t, audited(t, a.export(), b.export(), c.export())), ", among others.",
		"XA warned XB more than seven days after", "XC warned XB more than seven days after")
}

// Promise: disclosed traffic from long before the first sight that a party gave is a fact in its
// section, and leaves the all-clear.
func TestTrafficBeforeFirstSightIsPointedOut(t *testing.T) {
	t.Parallel()
	for age, want := range map[hotline.Time]string{minute: "warned:1", 40 * oneDay: "earlier-traffic:1 warned:1"} {
		w, a, b, c := newTrio(t, terms())
		body := hotlinetest.AlertBody()
		body.Traffic = &hotline.Traffic{Rows: []hotline.TrafficRow{{First: w.now - age, Source: "198.51.100.9"}}}
		alert := a.say(a.By(a.warn("XB", w.now).Header, body, "O1", "R1"))
		b.acknowledge(alert)
		dirs := []string{a.export(), b.export(), c.export()}
		r := audited(t, dirs...)
		if err := r.AddDisclosedBodies(dirs, []string{b.disclosureOf(alert)}); err != nil {
			t.Fatal(err)
		}
		text := wantConduct(t, r, audit.ExitClean, want, "", "")
		wantText(t, text, "no missed deadline and no broken rule")
		if age > oneDay {
			wantText(t, text, "- Disclosed statements of XA list traffic", "The longest gap was 40 d.")
		}
	}
}
