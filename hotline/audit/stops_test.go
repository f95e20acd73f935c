package audit_test

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// stopsOf returns the row of a party in the review of a period.
func stopsOf(t *testing.T, r *audit.Report, from, until hotline.Time, p hotline.Party) tally.PartyStops {
	t.Helper()
	s, err := tally.NewReview(r, nil, from, until)
	if err != nil {
		t.Fatal(err)
	}
	row := s.Stops.Parties[slices.IndexFunc(s.Stops.Parties, func(x tally.PartyStops) bool { return x.Party == p })]
	row.Period.OldestOpen = 0 // see TestReviewTellsTheEvaderFromTheUnlucky
	return row
}

// Promise: an attack that came back after a confirmed end never reads like a false "done".
func TestRelapseIsNoContradiction(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	for _, p := range []*peer{b, c} {
		q := a.askToStop(p.Code)
		p.replyWith(q, hotline.ResultDone)
		if p == b {
			a.confirm(q, hotline.TrafficEnded)
		}
		a.confirm(q, hotline.TrafficContinues)
	}
	r := audited(t, w.exports()...)
	s, err := tally.NewStatistics(r)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"traffic-continues:1 relapse:1", "traffic-continues:1 done-but-continues:1"} {
		if g := s.Requests.Counts[i]; findingsOf(s.Conduct, g.Party) != want || g.Disputed != uint64(i) {
			t.Errorf("%+v has the findings %q, want %q", g, findingsOf(s.Conduct, g.Party), want)
		}
	}
}

// Promise: a state that passes a request on is no victim. Only the victim's end clears the case in
// which it does so.
func TestOnlyTheVictimEndsARequestThatWasPassedOn(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	began, q := w.now, a.askToStop("XB")
	onward := b.say(b.passOn(q, "XC"))
	c.acknowledge(onward)
	c.replyWith(onward, hotline.ResultDone)
	b.confirm(onward, hotline.TrafficEnded)
	inCase, r := audit.Selection{Case: onward.InCase().Key()}, audited(t, w.exports()...)
	view, err := r.Selected(inCase)
	if err != nil {
		t.Fatal(err)
	}
	if text := conclusionOf(t, view); conductIn(t, r, inCase).AllClear || strings.Contains(text, "The victim confirms") {
		t.Errorf("the word of XB counts as the victim's:\n%s", text)
	}
	if got := stopsOf(t, r, began, w.now+1, "XB").Period; got != (tally.StopCount{New: 1, LeadsOn: 1, Interim: 1, NotEnded: 1, AskedUnwarned: 1}) {
		t.Errorf("XB has %+v", got)
	}
	a.confirm(q, hotline.TrafficEnded)
	r = audited(t, w.exports()...)
	if !conductIn(t, r, inCase).AllClear || stopsOf(t, r, began, w.now+1, "XC").Period.Ended != 1 {
		t.Errorf("the victim's end does not reach the further case:\n%s", conclusionOf(t, r))
	}
	if conductIn(t, audited(t, caseOf(t, b.export(), onward), caseOf(t, c.export(), onward)), audit.Selection{}).AllClear {
		t.Error("exports that cannot show the victim give the all-clear")
	}
}

// Promise: a request that is retracted and asked anew counts once, and keeps its earlier answers.
func TestRequestAskedAnewKeepsItsAnswers(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	began, q := w.now, a.askToStop("XB")
	b.replyWith(q, 0)
	b.replyWith(q, hotline.ResultRefused)
	a.takeBack(q)
	h := a.about(hotline.KindInquiry, q, "XB")
	h.Re, h.Requests = nil, q.Header.Requests
	a.tell(h, &hotline.Inquiry{Questions: []string{"And this?"}}, "O1", "R1")
	got := stopsOf(t, audited(t, w.exports()...), began, w.now+1, "XB").Period
	if got != (tally.StopCount{New: 1, Declined: 1, Interim: 1, NotEnded: 1, AnsweredDeclined: 1, AskedUnwarned: 1}) {
		t.Errorf("XB has %+v", got)
	}
}

// Promise: a victim that retracts only its request has still said that the traffic continues. Every
// output tells of that word and of the "done" that it denied, and none calls it retracted. The
// all-clear waits until the victim retracts the word, or confirms the end.
func TestWordOutlivesItsRequest(t *testing.T) {
	t.Parallel()
	for name, settle := range map[string]func(victim *peer, request, word *hotline.Statement){
		"retracts": func(victim *peer, _, word *hotline.Statement) { victim.takeBack(word) },
		"confirms": func(victim *peer, q, _ *hotline.Statement) { victim.confirm(q, hotline.TrafficEnded) },
	} {
		w, a, b, _ := newTrio(t, terms())
		began, q := w.now, a.askToStop("XB")
		b.replyWith(q, hotline.ResultDone)
		word := a.confirm(q, hotline.TrafficContinues)
		a.takeBack(q)
		r, inCase := audited(t, w.exports()...), audit.Selection{Case: q.InCase().Key()}
		text := wantConduct(t, r, audit.ExitClean, "retracted:1", "continues-withdrawn:1 done-but-continues:1", "")
		if conductIn(t, r, inCase).AllClear || !strings.Contains(text, " 1         0   the asker says: continues") {
			t.Errorf("the word is forgotten:\n%s", text)
		}
		want := tally.StopCount{New: 1, Withdrawn: 1, Continues: 1, Contradictions: 1}
		if got := stopsOf(t, r, began, w.now+1, "XB").Period; got != want {
			t.Errorf("XB has %+v", got)
		}
		if page := pageOf(t, r); strings.Count(page, "later retracted") != 1 || !strings.Contains(page, "its request was") {
			t.Error("the timeline calls more than the request retracted")
		}
		settle(a, q, word)
		if r = audited(t, w.exports()...); !conductIn(t, r, inCase).AllClear {
			t.Errorf("no all-clear after the victim %s:\n%s", name, conclusionOf(t, r))
		}
	}
}

// Promise: a request without an outcome is called not yet due only until its deadline, also if the
// asked party gives an old export. The review's CSV flags that export.
func TestFreshRequestIsNotYetDue(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	began := w.now
	a.askToStop("XB")
	old := b.export()
	wantText(t, conclusionOf(t, audited(t, w.exports()...)), "requested by XA. Not yet due: 1.")
	w.pass(40 * oneDay)
	a.acknowledge(b.say(b.Text(w.now, "XA", "Words")))
	r := audited(t, a.export(), old, c.export())
	if text := conclusionOf(t, r); strings.Contains(text, "Not yet due") {
		t.Errorf("an old export excuses the missing reply:\n%s", text)
	}
	s, err := tally.NewReview(r, nil, began, w.now+1)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := render.WriteReviewCSV(s, &out); err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(out.String(), "\ufeff"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines[1:] {
		if (line[3] == "XB") != (line[slices.Index(lines[0], "export")] == "stale") {
			t.Errorf("the export in %q", line)
		}
	}
}

// Promise: the table of a review tells an evader that is never late from an honest state that is,
// and from their victim. It carries open requests over, and has the period before beside it.
func TestReviewTellsTheEvaderFromTheUnlucky(t *testing.T) {
	t.Parallel()
	w, victim, evader, unlucky := newTrio(t, terms())
	from := (w.now/oneDay + 1) * oneDay
	w.pass(from - w.now - 50*minute)
	unlucky.stops(victim)
	stalled := victim.askToStop(evader.Code)
	evader.replyWith(stalled, 0)
	w.pass(from - w.now + minute)
	evader.replyWith(stalled, 0)
	victim.confirm(stalled, hotline.TrafficContinues)
	q := victim.askToStop(evader.Code)
	evader.answerLater(q, hotline.Conclusive, hotline.ResultDone)
	victim.confirm(q, hotline.TrafficContinues)
	evader.replyWith(stalled, 0)
	unlucky.warns(victim)
	q = victim.say(victim.requestToStop(unlucky.Code))
	unlucky.acknowledgeLate(q, 15*minute)
	unlucky.answerLater(q, hotline.Conclusive, hotline.ResultDone)
	victim.confirm(q, hotline.TrafficEnded)
	evader.replyWith(stalled, 0)
	s, err := tally.NewReview(audited(t, w.exports()...), nil, from, from+oneDay)
	if err != nil {
		t.Fatal(err)
	}
	slow, fast := 32*minute+2*second, 7*minute+2*second
	want := []tally.PartyStops{
		{Party: "XA", Period: tally.StopCount{Asked: 3}, Before: tally.StopCount{Asked: 2}},
		{Party: "XB", Period: tally.StopCount{CarriedOver: 1, New: 1, Open: 2, Continues: 2, Contradictions: 1, Interim: 3,
			NotEnded: 2, OldestOpen: w.now - stalled.Header.Issued, AskedUnwarned: 1},
			Before: tally.StopCount{New: 1, Open: 1, Interim: 1, NotEnded: 1, OldestOpen: from - stalled.Header.Issued, AskedUnwarned: 1}},
		{Party: "XC", Period: tally.StopCount{New: 1, Ended: 1, MedianToEnd: slow, LongestToEnd: slow, Warnings: 1, WarnedNoWord: 1, AskedUnwarned: 1},
			Before: tally.StopCount{New: 1, Ended: 1, MedianToEnd: fast, LongestToEnd: fast, AskedUnwarned: 1}}}
	if !slices.Equal(s.Stops.Parties, want) {
		t.Errorf("got  %+v\nwant %+v", s.Stops.Parties, want)
	}
	var text bytes.Buffer
	if err := render.WriteReview(s, &text, render.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if above, _, _ := strings.Cut(text.String(), "missed the deadline"); !strings.Contains(above, " 3 (1)\n") {
		t.Errorf("the table is not above the deadlines:\n%s", &text)
	}
	for _, l := range codebook.Languages {
		var page bytes.Buffer
		if err := render.WriteHTMLReview(s, &page, l); err != nil {
			t.Fatal(err)
		}
		checkPage(t, l, page.String())
	}
}

// Promise: a headline does not call the state in the middle of a trail a victim.
func TestHeadlineSaysWhoseComplaintItIs(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	onward := b.say(b.passOn(a.askToStop("XB"), "XC"))
	c.replyWith(onward, hotline.ResultDone)
	b.confirm(onward, hotline.TrafficContinues)
	book, text := codebook.Open(codebook.English), conclusionOf(t, audited(t, w.exports()...))
	if strings.Contains(text, book.Text("audit.note-continues")) || !strings.Contains(text, book.Text("audit.note-continues-relayed")) {
		t.Errorf("the report is:\n%s", text)
	}
}

// Promise: the account of an attack keeps a "done" that its author has retracted.
func TestAccountKeepsARetractedDone(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	b.takeBack(b.replyWith(a.askToStop("XB"), hotline.ResultDone))
	wantText(t, conclusionOf(t, audited(t, w.exports()...)), "XB answered “done” to XA, and later retracted")
}

// Promise: the account, the headline, the table and the bar of an attack give the same answer, also
// if that was given to an earlier request than the one that stands.
func TestOutputsGiveOneAnswer(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]func(victim, origin *peer, q *hotline.Statement){
		"asked anew": func(victim, origin *peer, q *hotline.Statement) {
			origin.replyWith(q, hotline.ResultDone)
			victim.takeBack(q)
			victim.askAgain(q)
		},
		"crossed": func(victim, origin *peer, q *hotline.Statement) {
			victim.askAgain(q)
			origin.replyWith(q, hotline.ResultDone)
		},
	} {
		w, a, b, _ := newTrio(t, terms())
		began := w.now
		play(a, b, a.askToStop("XB"))
		r, book := audited(t, w.exports()...), codebook.Open(codebook.English)
		text, s := strings.Join(strings.Fields(conclusionOf(t, r)), " "), reviewSince(t, r, w, began)
		_, newest, _ := strings.Cut(text, "again to stop")
		wantText(t, newest, book.Word("result", "done"), "0 1 0 it answered: done", "0 0 0 no outcome yet")
		if strings.Contains(text, book.Text("audit.answered-not", "party", "XB")) ||
			strings.Contains(text, book.Text("audit.note-unanswered")) || s.Stops.Bars["XB"][0].Answer != "stopped" {
			t.Errorf("%s: the bar is %v, and the report:\n%s", name, s.Stops.Bars, text)
		}
	}
}
