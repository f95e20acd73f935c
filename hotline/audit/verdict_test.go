package audit_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// verdictsOf returns the verdicts that want accepts.
func verdictsOf(t testing.TB, r *audit.Report, want func(*audit.Verdict) bool) (list []audit.Verdict) {
	t.Helper()
	for v, err := range r.Verdicts() {
		if err != nil {
			t.Fatal(err)
		}
		if want == nil || want(&v) {
			list = append(list, v)
		}
	}
	return list
}

func words(list []audit.Verdict) (words []string) {
	for i := range list {
		v := &list[i]
		words = append(words, fmt.Sprintf("%s: %s %s %s", v.Party, v.Role, v.Duty, v.Outcome))
	}
	slices.Sort(words)
	return words
}

func wantVerdicts(t testing.TB, list []audit.Verdict, want ...string) {
	t.Helper()
	slices.Sort(want)
	if got := words(list); !slices.Equal(got, want) {
		t.Errorf("verdicts\n%q, want\n%q", got, want)
	}
}

func owed(v *audit.Verdict) bool { return v.Role == audit.Owed }

// Promise: every duty is reported once, under the party that owed it, with its deadline, its end
// and the other side's view. A late duty has its signed reason. An open duty is running or not done
// at the end of the log.
func TestVerdictsOfOneCase(t *testing.T) {
	t.Parallel()
	w := newWorld(t, hotlinetest.Terms("crisis"), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	d := a.submit(a.Detection(w.now))
	w.pass(61 * minute)
	a.tick() // after the deadline of the assessment
	due := w.now
	as := a.submit(a.Assessment(w.now, d, []hotline.Party{"XB"}))
	w.pass(minute)
	alert := a.submit(a.Alert(w.now, as, []hotline.Party{"XB"}))
	a.send(alert, "XB")
	var late ledger.Late
	for _, l := range a.state.Case(hotlinetest.CaseOf(d)).Late {
		late = l
	}
	a.submit(a.By(a.Header(hotline.KindLateReason, w.now, hotlinetest.Precedence(hotline.Immediate), hotlinetest.In(hotlinetest.CaseOf(d)),
		hotlinetest.Re(late.Subject), hotlinetest.Cause(late.Entry+1), hotlinetest.Reason("staff")), &hotline.Words{Text: "words"}, "O1"))
	w.pass(73 * 60 * minute)
	a.tick()
	b.tick()
	r := audited(t, a.export(), b.export())
	list := verdictsOf(t, r, owed)
	wantVerdicts(t, list, "XA: owed assess late", "XA: owed alert in-time", "XA: owed supplement not-done", "XA: owed report-final running",
		"XB: owed acknowledge not-done")
	for _, v := range list {
		switch v.Outcome {
		case audit.DoneLate:
			if v.Reason != "staff" || v.ReasonEntry == 0 || v.Late != due-v.Due || v.Ended != due ||
				v.Said == 0 || v.Statement != d.ID.String() {
				t.Errorf("%+v", v)
			}
		case audit.InTime:
			if v.Entry != a.results[alert.ID].Index || v.Overdue || v.Due != due+60*minute ||
				v.Status != "ACTUAL" || v.Precedence != "IMMEDIATE" {
				t.Errorf("%+v", v)
			}
		case audit.NotDone, audit.Running:
			if v.Ended != 0 || v.Entry != 0 || v.Overdue != (v.Outcome == audit.NotDone) || v.Awaited == nil ||
				v.Awaited.Differs || v.Awaited.Overdue != v.Overdue {
				t.Errorf("%+v: %+v", v, v.Awaited)
			}
		}
	}
	if lone := verdictsOf(t, r, func(v *audit.Verdict) bool { return v.Role == audit.Provisional }); len(lone) != 0 {
		t.Errorf("told twice: %v", words(lone))
	}
	alone := verdictsOf(t, audited(t, b.export()), func(v *audit.Verdict) bool { return v.Role == audit.Provisional })
	wantVerdicts(t, alone, "XA: provisional supplement not-done", "XA: provisional report-final running")
}

// Promise: if two honest logs judge a duty differently, it is reported once, according to the log
// of the party that owed it, with the other view next to it.
func TestVerdictBesideAnotherView(t *testing.T) {
	t.Parallel()
	w := newWorld(t, hotlinetest.Terms("crisis"), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	text := a.submit(a.By(a.Header(hotline.KindText, w.now, hotlinetest.To("XB"), hotlinetest.Precedence(hotline.Immediate)),
		&hotline.Note{Text: "words"}, "O1"))
	a.send(text, "XB")
	ack := b.submit(b.Acknowledgement(w.now, text)) // signed in time, and delivered late
	w.pass(60 * minute)
	a.tick()
	b.tick()
	b.send(ack, "XA")
	r := audited(t, a.export(), b.export())
	list := verdictsOf(t, r, func(v *audit.Verdict) bool { return v.Duty == "acknowledge" })
	wantVerdicts(t, list, "XB: owed acknowledge in-time")
	v := list[0]
	if v.Awaited == nil || !v.Awaited.Differs || v.Awaited.Party != "XA" || v.Awaited.Outcome != audit.DoneLate ||
		!v.Awaited.Overdue || v.Code != "" {
		t.Fatalf("%+v: %+v", v, v.Awaited)
	}
	if v.Provable == nil || v.Provable.AfterBy != "XA" || v.Provable.BeforeBy != "XA" {
		t.Errorf("%+v", v.Provable)
	}
	var out strings.Builder
	if err := render.WriteVerdicts(r, &out, render.TextOptions{}, func(v *audit.Verdict) bool { return v.Concerns("XB") }); err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{"in time", "XA sees it differently (provisional)", "(signed by XA)",
		"clocks of the line, which --all shows", render.Disclaimer} {
		if !strings.Contains(out.String(), part) {
			t.Errorf("%q is not told in\n%s", part, &out)
		}
	}
}

// Promise: a duty has its status, and a retracted duty is neither done nor missed.
func TestVerdictsOfAnExerciseThatIsRetracted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	of := hotlinetest.Status(hotline.Exercise)
	d := a.submit(a.Detection(w.now, of))
	alert := a.submit(a.Alert(w.now, a.submit(a.Assessment(w.now, d, []hotline.Party{"XB"}, of)), []hotline.Party{"XB"}, of))
	a.send(alert, "XB")
	w.pass(minute)
	a.submit(a.By(a.Header(hotline.KindRetract, w.now, of, hotlinetest.In(hotlinetest.CaseOf(d)),
		hotlinetest.Re(alert.ID), hotlinetest.To("XB"),
		hotlinetest.Precedence(alert.Header.Precedence), hotlinetest.Reason("mistaken")), &hotline.Note{Text: "words"}, "O1", "R1"))
	list := verdictsOf(t, audited(t, a.export()), owed)
	wantVerdicts(t, list, "XA: owed assess in-time", "XA: owed alert in-time", "XA: owed supplement withdrawn",
		"XA: owed report-final withdrawn")
	for _, v := range list {
		if v.Status != "EXERCISE" || v.Overdue || v.Text == "" || v.Case == "" || v.Section != "6.3" {
			t.Errorf("%+v", v)
		}
	}
}

// Promise: a duty that a retraction ends after its deadline was overdue, and is never reported as
// done late.
func TestWhatIsRetractedLateIsNotToldAsDone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	alert := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	w.pass(73 * 60 * minute)
	retraction := a.submit(a.By(a.Header(hotline.KindRetract, w.now, hotlinetest.In(hotlinetest.CaseOf(alert)),
		hotlinetest.Re(alert.ID), hotlinetest.To("XB"),
		hotlinetest.Precedence(alert.Header.Precedence), hotlinetest.Reason("unfounded")), &hotline.Words{Text: "words"}, "O1", "R1"))
	r := audited(t, a.export())
	wantFound(t, r, "supplement-overdue@XA")
	if o := r.Observations[0]; o.Done != 0 || strings.Contains(o.Text, "was done") ||
		!strings.Contains(o.Text, "it was withdrawn by entry") {
		t.Errorf("%+v", o)
	}
	wantVerdicts(t, verdictsOf(t, r, func(v *audit.Verdict) bool {
		return v.Duty == "supplement" && v.Entry == a.results[retraction.ID].Index
	}), "XA: owed supplement withdrawn")
	for _, l := range a.state.Case(hotlinetest.CaseOf(alert)).Late {
		if l.Done != 0 {
			t.Errorf("%+v", l)
		}
	}
}

// Promise: if an alert to one party is retracted, the other named parties are still owed an alert
// until a new assessment. They all see that assessment, and it withdraws the duty before or after
// its deadline. Every export shows an overdue duty.
func TestWhoWasNamedAndNeverToldSeesTheAssessmentAnew(t *testing.T) {
	t.Parallel()
	for wait, lapses := range map[hotline.Time][]string{minute: nil, 61 * minute: {"alert-overdue@XA"}} {
		terms := hotlinetest.Terms("crisis")
		terms.Automatic = false
		w := newWorld(t, terms, "XA", "XB", "XC")
		a := w.at("XA")
		d := a.submit(a.Detection(w.now))
		as := a.submit(a.Assessment(w.now, d, []hotline.Party{"XB", "XC"}))
		alert := a.submit(a.Alert(w.now, as, []hotline.Party{"XB"}))
		a.send(alert, "XB")
		a.submit(a.By(a.Header(hotline.KindRetract, w.now, hotlinetest.In(hotlinetest.CaseOf(d)),
			hotlinetest.Re(alert.ID), hotlinetest.To("XB"),
			hotlinetest.Precedence(alert.Header.Precedence), hotlinetest.Reason("unfounded")), &hotline.Words{Text: "words"}, "O1", "R1"))
		w.pass(wait)
		again := a.submit(a.Assessment(w.now, d, nil))
		w.pass(2 * 60 * minute)
		a.tick()
		for with, dir := range map[hotline.Party]string{"": a.export(), "XC": a.pair("XC")} {
			r := audited(t, dir)
			wantFound(t, r, lapses...)
			list := verdictsOf(t, r, func(v *audit.Verdict) bool { return v.Duty == "alert" })
			wantVerdicts(t, list, "XA: owed alert withdrawn")
			if v := list[0]; v.Entry != a.results[again.ID].Index || v.Overdue != (lapses != nil) {
				t.Errorf("shown to %q: %+v", with, v)
			}
		}
		wantFound(t, audited(t, a.pair("XB")), lapses...) // XB does not see an alert to XC
	}
}

// Promise: when a party becomes an observer, duties towards it are lifted, and every full or
// partial log gives the reason. A duty of that party stays overdue if its deadline had passed
// before.
func TestVerdictsTowardsOneThatObservesNow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, hotlinetest.Terms("crisis"), "XA", "XB", "XC")
	a, b, c := w.at("XA"), w.at("XB"), w.at("XC")
	as := a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now)), []hotline.Party{"XB", "XC"}))
	alert := a.submit(a.Alert(w.now, as, []hotline.Party{"XB", "XC"}))
	a.send(alert, "XB", "XC")
	b.acknowledge(alert)
	next := a.Convention.Convention
	next.Parties = slices.Clone(next.Parties)
	next.Version, next.Previous, next.ValidFrom = 2, a.Convention.Hash, w.now+10*minute
	next.Parties[2].Observer = true
	raw := hotlinetest.Amend(a.Convention, &next, a.Party, b.Party, c.Party).Raw
	for _, p := range []*peer{a, b, c} {
		p.do(&ledger.Command{Type: ledger.Document, Document: raw})
	}
	w.pass(31 * 24 * 60 * minute)
	for _, p := range []*peer{a, b, c} {
		p.tick()
	}
	// a common entry, so that every export shows the new time
	a.do(&ledger.Command{Type: ledger.Document, Document: a.SignDirectory(a.Page(2))})
	towards := func(v *audit.Verdict) bool { return v.Peer == "XC" && v.Role == audit.Owed }
	for _, dirs := range [][]string{{a.export(), b.export(), c.export()}, {a.export()}, {a.pair("XC")}} {
		list := verdictsOf(t, audited(t, dirs...), towards)
		wantVerdicts(t, list, "XA: owed supplement lifted", "XA: owed report-final lifted")
		for _, v := range list {
			if v.Overdue || v.Awaited != nil && v.Awaited.Differs || !strings.Contains(render.DescribeOutcome(&v), "has no party left") {
				t.Errorf("%s: %+v", render.DescribeOutcome(&v), v)
			}
		}
	}
	waited := verdictsOf(t, audited(t, a.export()), func(v *audit.Verdict) bool { return v.Party == "XC" && v.Role == audit.Provisional })
	wantVerdicts(t, waited, "XC: provisional acknowledge lifted")
	if !waited[0].Overdue || waited[0].Said == 0 {
		t.Errorf("%+v", waited[0])
	}
}

// Promise: a duty that demands or follows an alert has that alert with its provable interval. The
// report has the median width of all alerts' intervals and the number of unbounded ones.
func TestVerdictsWithTheirNotification(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	// the log of XA holds no signature of XB before this alert
	first := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	a.send(first, "XB")
	w.pass(3 * minute)
	second := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	w.pass(4 * minute)
	a.send(second, "XB")
	b.acknowledge(second)
	r := audited(t, a.export(), b.export())
	if want := (audit.Widths{Notifications: 2, Unbounded: 1, Median: 9 * minute}); r.Provable != want {
		t.Errorf("%+v, want %+v", r.Provable, want)
	}
	n := 0
	for _, v := range verdictsOf(t, r, nil) {
		if v.Notification == nil || v.Notification.Entry != a.results[second.ID].Index {
			continue
		}
		n++
		p := v.Notification.Provable
		if p == nil || p.AfterBy != "XB" || p.BeforeBy != "XB" || p.Before-p.After != 9*minute || v.Notification.Party != "XA" {
			t.Errorf("%+v: %+v", v, p)
		}
	}
	if n != 5 { // alert, receipt, acknowledgement, supplement, final report
		t.Errorf("the second alert stands beside %d duties", n)
	}
}

// Promise: a pair export gives the same duties as the full export and names its limits. Together
// with the full export of the same log no duty appears twice.
func TestVerdictsOfPairExports(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	w := threePartyStory(t)
	a := w.at("XA").export()
	key := func(v *audit.Verdict) string {
		return fmt.Sprint(v.Log, v.Class, v.Party, v.Peer, v.Subject, v.Due)
	}
	whole := map[string]audit.Outcome{}
	for _, v := range verdictsOf(t, audited(t, a), owed) {
		whole[fmt.Sprint(v.Class, v.Peer, v.Subject)] = v.Outcome
	}
	hidden := 0
	for _, with := range []hotline.Party{"XB", "XC"} {
		for _, v := range verdictsOf(t, audited(t, pairOf(t, a, with)), owed) {
			full, ok := whole[fmt.Sprint(v.Class, v.Peer, v.Subject)]
			if v.Outcome == audit.Hidden {
				hidden++
			} else if !ok || full != v.Outcome {
				t.Errorf("with %s: %+v; the full log says %q", with, v, full)
			}
		}
	}
	if hidden == 0 {
		t.Error("the story hides no duty")
	}
	seen := map[string]bool{}
	for _, v := range verdictsOf(t, audited(t, a, pairOf(t, a, "XB"), pairOf(t, a, "XC")), nil) {
		if seen[key(&v)] {
			t.Errorf("told twice: %+v", v)
		}
		seen[key(&v)] = true
		if full, ok := whole[fmt.Sprint(v.Class, v.Peer, v.Subject)]; v.Role == audit.Owed && (!ok || v.Outcome != full) {
			t.Errorf("%+v; the full log says %q", v, full)
		}
	}
}

// Promise: after a difference the outcome of a duty is not judged: the report calls it neither done
// nor missed.
func TestVerdictsAfterADifference(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	a.submit(a.Detection(w.now))
	w.pass(minute)
	a.submit(a.Text(w.now, "XB", "words"))
	list := slices.Clone(a.entries)
	list[len(list)-1] = list[len(list)-2] // replaces the text by a second copy of the detection
	r := audited(t, a.exportOf(list))
	if r.ExitCode() != audit.ExitProtocol {
		t.Fatal(observationCodes(r))
	}
	wantVerdicts(t, verdictsOf(t, r, owed), "XA: owed assess not-judged")
}
