package ledger_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// acted runs the lines of a story, separated by semicolons, and returns the member XA. The first
// line holds the words after "world". No command may be refused.
func acted(t *testing.T, script string) (*world, *member) {
	t.Helper()
	s := &story{t: t}
	lines := strings.Split(script, ";")
	s.block([]string{"world " + lines[0]})
	s.w.twins = 1000 // the stories compare restored states
	for _, line := range lines[1:] {
		if out := s.block([]string{line}); strings.Contains(out, " refused: ") || strings.Contains(out, " unverified: ") {
			t.Fatalf("%s: %s", line, out)
		}
	}
	return s.w, s.w.members["XA"]
}

const (
	// threeParties begins a story in which only XA has a ledger.
	threeParties = "parties=XA,XB,XC rogue=XB,XC"
	// hiddenText makes an entry that no export for XB, and none of a case, shows.
	hiddenText = "; XA text to=XC"
	// hiddenAssessment opens a case that XB knows, and assesses it towards XC alone.
	hiddenAssessment = "; XA detect as=d1; XA information in=d1 to=XB prec=routine; XA assess d1 XC as=a1"
	// ackInAnotherCase is rejected with a code that shows that a text outside the case exists.
	ackInAnotherCase = "; XA text to=XB as=t1; XB information to=XA as=d1; XA receive d1; XB ack t1 in=d1 as=k1; XA receive k1"
	// lastRungAfterLeaving makes XB an observer before the only rung of the duty to alert it.
	lastRungAfterLeaving = "; XA ladder bare number=1; XA detect prec=flash as=d1; XA assess d1 XB" +
		"; XA amend observers=XB valid=09:00:10 by=XA,XB,XC; XA learn convention/2"
)

// replayForXB replays the pair export for XB.
func replayForXB(_ *world, a *member) (*ledger.Replay, error) {
	return a.replay(a.shown("XB"), "XA", "XB")
}

// replayOfCase replays the export of the case of the statement d1.
func replayOfCase(w *world, a *member) (*ledger.Replay, error) {
	id := hotlinetest.CaseOf(w.st("d1"))
	return a.project(a.shownOf(id, nil), &ledger.Part{Case: &id})
}

// lastEntry returns the index of the newest entry of a type.
func (m *member) lastEntry(t *testing.T, typ hotline.EntryType) int {
	t.Helper()
	for i, raw := range slices.Backward(m.entries) {
		if e, _, err := hotline.DecodeEntry(raw); err == nil && e.Type == typ {
			return i
		}
	}
	t.Fatalf("no entry has type %d", typ)
	return 0
}

func (m *member) forgeEntry(t *testing.T, typ hotline.EntryType, at hotline.Time, scope hotline.Scope, cause hotline.Cause, content any) {
	t.Helper()
	raw, err := hotline.EncodeEntry(typ, at, [16]byte{1}, scope, cause, content)
	if err != nil {
		t.Fatal(err)
	}
	m.entries = append(m.entries, raw)
}

func (m *member) forgeClock(t *testing.T, at hotline.Time) {
	t.Helper()
	m.forgeEntry(t, hotline.EntryClock, at, hotline.Common(), hotline.Outside,
		&hotline.Clock{Readings: []hotline.Reading{{Node: m.Name("1"), Time: at}}})
}

// wantDifference checks that err is a difference at an entry, and whether it is uncertain.
func wantDifference(t *testing.T, err error, index int, uncertain bool) *ledger.Difference {
	t.Helper()
	d, ok := errors.AsType[*ledger.Difference](err)
	if !ok || d.Index != uint64(index) || d.Uncertain != uncertain {
		t.Fatalf("%#v, want a difference at entry %d with Uncertain %t", err, index, uncertain)
	}
	return d
}

// Promise: no replay of an honest log, or of a part of it, finds a difference (SPEC §7.4, §7.6).
func TestReplayAccusesNoHonestLog(t *testing.T) {
	const (
		withoutLog = "parties=XA,XC,XD rogue=XC without-log=XD"
		twoToAlert = threeParties + "; XA detect prec=flash as=d1; XA assess d1 XB,XC as=a1"
	)
	for name, x := range map[string]struct {
		script  string
		rejects []hotline.Code
	}{
		"a page and a late reason for a hidden duty": {script: threeParties + hiddenAssessment +
			" prec=flash; 09:15 XA tick; XA intend 12 XA-A1=mail; XA late-reason a1 cause=12"},
		"a statement at the time of a clock that a hidden entry stopped": {script: threeParties + hiddenAssessment +
			" prec=routine; 09:30 XA text to=XB"},
		"a deadline at the time of such a clock": {script: threeParties + hiddenAssessment +
			" prec=routine; 09:20 XA text to=XB prec=immediate; 09:30 XA tick"},
		"a rejected statement opens no case": {threeParties + "; XC information to=XB as=i1" +
			"; XB information in=i1 to=XA dir=2 as=i2; XA receive i2; XB information in=i1 to=XA as=i3; XA receive i3",
			[]hotline.Code{hotline.CodeHeader, hotline.CodeCase}},
		"a statement outside the case is acknowledged meanwhile": {threeParties + ackInAnotherCase +
			"; XB ack t1 as=k2; XA receive k2; +1s XB ack t1 in=d1 as=k3; XA receive k3",
			[]hotline.Code{hotline.CodeCase, hotline.CodeNotOwed}},
		"an envelope in a case that a third party opened": {script: withoutLog +
			"; XC information to=XA,XD as=i1; XA receive i1; XD information in=i1 to=XA kept as=i2; XA bring i2"},
		"statements arrive while time is unproven": {script: withoutLog +
			"; 09:01 XC text to=XA as=t1; XA receive t1 readings=none; XD text to=XA kept as=t2; XA bring t2 readings=none"},
		"a party returns at the deadline, after the alert to the other": {script: twoToAlert +
			"; XA amend observers=XC valid=09:05 by=XA,XB,XC; XA learn convention/2; 09:15 XA alert a1 to=XB" +
			"; XA amend observers= valid=09:15 by=XA,XB,XC; XA learn convention/3; 09:30 XA ladder number=1"},
		"the last party to alert leaves at the time of a rung": {script: twoToAlert + "; XA alert a1 to=XB" +
			"; XA amend observers=XC valid=09:22:30 by=XA,XB,XC; XA learn convention/2; 09:30 XA ladder number=1"},
		"a tick without an entry keeps the duty to alert beyond its last rung": {script: threeParties + lastRungAfterLeaving +
			"; 09:00:20 XA tick; 09:15 XA tick; XA amend observers= valid=09:15 by=XA,XB,XC; XA learn convention/3" +
			"; XA compose automatic-alert as=w1; XA retract w1"},
	} {
		t.Run(name, func(t *testing.T) {
			w, a := acted(t, x.script)
			var rejects []hotline.Code
			for _, raw := range a.entries {
				_, content, _ := hotline.DecodeEntry(raw)
				if r, ok := content.(*hotline.Received); ok && r.Code != "" {
					rejects = append(rejects, r.Code)
				}
			}
			if !slices.Equal(rejects, x.rejects) {
				t.Errorf("rejects %v, want %v", rejects, x.rejects)
			}
			w.check()
		})
	}
}

// Promise: a wrong entry in a part of a log is judged, unless its case has a hidden party or rests
// on what the replay inferred about hidden entries. Before the first hidden entry it always is
// (SPEC §7.4 rule 6).
func TestPartJudgesUnlessItGuessed(t *testing.T) {
	const inform = "; XA information in=d1 to=XB"
	for name, x := range map[string]struct {
		script    string // its last sent entry is falsified
		replay    func(*world, *member) (*ledger.Replay, error)
		uncertain bool
	}{
		"no case":                  {hiddenText + "; XA text to=XB", replayForXB, false},
		"a case of the two":        {hiddenText + "; XA detect as=d1; XA assess d1 XB" + inform, replayForXB, false},
		"nothing is hidden so far": {"; XA detect as=d1; XA assess d1 XB,XC", replayForXB, false},
		"a hidden party to alert":  {hiddenText + "; XA detect as=d1; XA assess d1 XB,XC", replayForXB, true},
		"a clock of a hidden duty": {hiddenAssessment + " prec=flash; 09:08" + inform, replayForXB, true},
		"a clock that was stopped": {hiddenAssessment + " prec=routine; 09:31" + inform, replayForXB, true},
		"an alert without its assessment": {hiddenAssessment + "; XA alert a1 to=XB",
			replayForXB, true},
		"an assessment after a hidden retraction": {" suite-2; XA detect as=d1; XA assess d1 XB; XA assess d1 XC as=a2" +
			"; XA alert a2 as=w1; XA retract w1; +1s XA assess d1 XB", replayForXB, true},
		"a case of a third party": {"; XC information to=XA as=d1; XA receive d1" + inform,
			replayForXB, true},
		"a case that was opened again in another status": {"; XB information to=XA as=d1; XA receive d1; XA ack d1 as=k1" +
			"; XB reject k1 cause=9 as=j1; XA receive j1" + hiddenText +
			"; 31d09:00 XB information in=d1 to=XA status=exercise as=i2; XA receive i2" + inform + " status=exercise", replayForXB, true},
		"a reference to a statement outside the case": {ackInAnotherCase + inform, replayOfCase, true},
		// One unseen command makes one alternative, however many entries follow.
		"many clocks after an amendment": {"; XA text to=XB prec=flash; XA text to=XB prec=immediate; +1s XA text to=XB prec=flash" +
			"; XA text to=XB prec=immediate" + lastRungAfterLeaving + "; 09:20 XA ladder number=2", replayForXB, false},
	} {
		t.Run(name, func(t *testing.T) {
			w, a := acted(t, threeParties+x.script)
			if _, err := x.replay(w, a); err != nil {
				t.Fatal(err)
			}
			last := a.lastEntry(t, hotline.EntrySent)
			a.entries[last] = altered(t, a.entries[last], alterContent)
			_, err := x.replay(w, a)
			wantDifference(t, err, last, x.uncertain)
		})
	}
}

// Promise: in a case with a hidden party, a missing clock is judged if its duty is towards the
// party that is shown, and not if hidden entries can end the duty (SPEC §7.4 rule 6).
func TestPartJudgesMissingClockByItsDuty(t *testing.T) {
	const shared = threeParties + hiddenText + "; XA detect prec=flash as=d1; XA assess d1 XB,XC" +
		"; XA information in=d1 to=XB,XC prec=flash"
	for name, x := range map[string]struct {
		then      string
		omit      hotline.Duty
		uncertain bool
	}{
		"to deliver, before a statement": {"; 09:05 XA information in=d1 to=XB", hotline.DutyDeliver, false},
		"to deliver, before a clock":     {"; 09:08 XA tick", hotline.DutyDeliver, false},
		"to alert":                       {"; 09:08 XA text to=XB", hotline.DutyAlert, true},
	} {
		t.Run(name, func(t *testing.T) {
			_, a := acted(t, shared+x.then)
			shown := a.shown("XB")
			_, err := a.project(func(e *hotline.Entry, content any) bool {
				due, ok := content.(*hotline.Due)
				return shown(&e.Scope) && (!ok || due.Duty != x.omit)
			}, &ledger.Part{Parties: map[hotline.Party]bool{"XA": true, "XB": true}})
			wantDifference(t, err, len(a.entries)-1, x.uncertain)
		})
	}
	t.Run("a clock that is not missing, but too many", func(t *testing.T) {
		w, a := acted(t, shared)
		a.forgeEntry(t, hotline.EntryDue, w.now, hotline.CaseScope(hotlinetest.CaseOf(w.st("d1")), "XA"), hotline.Derived,
			&hotline.Due{Duty: hotline.DutyAssess, Subject: w.st("d1").ID, Due: w.now})
		_, err := replayForXB(w, a)
		wantDifference(t, err, len(a.entries)-1, true)
	})
}

// Promise: a part of a log cannot hold a statement that the ledger refuses. If the log only lacks
// its voters, the difference is one of bookkeeping.
func TestPartFindsRefusedStatement(t *testing.T) {
	w, a := acted(t, threeParties+"; XA text to=XB")
	a.entries = append(a.entries, a.entries[len(a.entries)-1])
	if _, err := replayForXB(w, a); wantDifference(t, err, len(a.entries)-1, false).Bookkeeping {
		t.Error("a statement that stands twice counts as bookkeeping")
	}
	members := a.lastEntry(t, hotline.EntryMembers)
	a.entries = slices.Delete(a.entries, members, members+1)
	if _, err := replayForXB(w, a); !wantDifference(t, err, len(a.entries)-2, false).Bookkeeping {
		t.Error("missing voters do not count as bookkeeping")
	}
}

// Promise: outside of its case, a case export shows only rejects (SPEC §7.6 rule 8).
func TestCaseShowsNothingElse(t *testing.T) {
	w, a := acted(t, "parties=XA,XB; XA detect as=d1; XA text to=XB as=t1; XA send t1")
	id := hotlinetest.CaseOf(w.st("d1"))
	for _, also := range []hotline.EntryType{hotline.EntrySent, hotline.EntryReceipted} {
		shown := a.shownOf(id, nil)
		_, err := a.project(func(e *hotline.Entry, content any) bool { return shown(e, content) || e.Type == also }, &ledger.Part{Case: &id})
		wantDifference(t, err, a.lastEntry(t, also), false)
	}
}

// Promise: a reject from outside the case ends the delivery in the case's replay too (SPEC §7.3
// rule 5). Whatever time its entry names, no clock entry after it takes time back
// (SPEC §6.1 rule 2).
func TestCaseAfterRejectFromOutside(t *testing.T) {
	w, a := acted(t, threeParties+"; XA detect as=d1; XA information in=d1 to=XB prec=routine as=i1"+
		"; XB reject i1 in=none cause=9 as=j1; XA receive j1")
	r, err := replayOfCase(w, a)
	settles := func(e ledger.Effect) bool { return e.Type == ledger.Settled && e.ID == w.st("i1").ID }
	if err != nil || !slices.ContainsFunc(r.Effects(), settles) {
		t.Errorf("the reject settles nothing: %v, %v", r.Effects(), err)
	}
	reject := a.lastEntry(t, hotline.EntryReceived)
	a.entries[reject] = altered(t, a.entries[reject], func(e *hotline.Entry, _ any) { e.Time += 3600_000 })
	a.forgeClock(t, w.now+1)
	id := hotlinetest.CaseOf(w.st("d1"))
	_, err = a.project(a.shownOf(id, a.shown("XB")), &ledger.Part{Case: &id, Parties: map[hotline.Party]bool{"XA": true, "XB": true}})
	if d, ok := errors.AsType[*ledger.Difference](err); !ok || d.Uncertain {
		t.Errorf("time goes back: %#v", err)
	}
}

// Promise: the state after a part of a log agrees with the ledger's on what the part implies.
func TestPartComesToTheLedgersState(t *testing.T) {
	w, a := acted(t, threeParties+"; XB text to=XA prec=flash as=t1; XA receive t1; 09:10 XA ack t1"+
		"; 29d09:00 XC information to=XA as=i1; XA receive i1; XA information in=i1 to=XB"+
		hiddenAssessment+"; XA alert a1 to=XB")
	r, err := replayForXB(w, a)
	if err != nil {
		t.Fatal(err)
	}
	if k := r.State().Case(hotlinetest.CaseOf(w.st("i1"))); k.Stage != ledger.Concerned {
		t.Errorf("the case of a third party is %s", k.Stage)
	}
	if slices.ContainsFunc(r.State().OpenDuties(), func(d *ledger.Duty) bool { return d.Class == hotline.DutyAssess }) {
		t.Error("the duty to assess is open after the alert")
	}
	if late := r.State().Pair("XB").Late; len(late) != 1 {
		t.Errorf("overdue within SettledMemory: %v", late)
	}
	w.now += 2 * 24 * 3600_000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	if r, err = replayForXB(w, a); err != nil || len(r.State().Pair("XB").Late) != 0 {
		t.Errorf("overdue after SettledMemory: %v, %v", r.State().Pair("XB").Late, err)
	}
}

// Promise: a whole log cannot end with a clock entry that no command needs (SPEC §6.1 rule 3). One
// in the place of the genesis is more than bookkeeping.
func TestReplayFindsClockEntryWithoutCommand(t *testing.T) {
	w, a := acted(t, threeParties)
	a.forgeClock(t, w.now+60_000)
	last := len(a.entries) - 1
	if !wantDifference(t, replayAll(a.entries), last, false).Bookkeeping {
		t.Error("a needless clock entry does not count as bookkeeping")
	}
	if wantDifference(t, replayAll(a.entries[last:]), 0, false).Bookkeeping {
		t.Error("a missing genesis counts as bookkeeping")
	}
}

// Promise: a replay that follows several possible states verifies each entry once. One that cannot
// copy its state to follow another judges no later difference.
func TestReplayWithSeveralPossibleStates(t *testing.T) {
	_, a := acted(t, threeParties+lastRungAfterLeaving+"; 09:15 XA ladder number=2")
	last := a.lastEntry(t, hotline.EntrySent)
	a.entries[last] = altered(t, a.entries[last], alterContent)
	for _, copyFails := range []bool{false, true} {
		r := ledger.NewReplay(nil)
		for i, raw := range a.entries[:last] {
			if err := r.Next(uint64(i), raw, nil); err != nil {
				t.Fatal(err)
			}
			if p := r.State().Pair("XB"); p != nil && copyFails {
				p.Here.By = "\xff" // a cheaper way to an unreadable snapshot than 2²⁴ cases
			}
		}
		verified := 0
		err := r.Next(uint64(last), a.entries[last], func(*ledger.Command) error { verified++; return nil })
		wantDifference(t, err, last, copyFails)
		if verified != 1 {
			t.Errorf("the entry is verified %d times", verified)
		}
	}
}

// Promise: a part of a log takes its word for a reject outside the case, and for a clock of a
// hidden duty, but not for their times (SPEC §6.1 rule 2).
func TestPartChecksTheTimeOfWhatItTakesOnTrust(t *testing.T) {
	for name, x := range map[string]struct {
		script string
		typ    hotline.EntryType
		replay func(*world, *member) (*ledger.Replay, error)
	}{
		"a reject": {"; XA detect as=d1; XA information in=d1 to=XB prec=routine as=i1" +
			"; XB reject i1 in=none cause=9 as=j1; XA receive j1", hotline.EntryReceived, replayOfCase},
		"a clock": {"; XA detect prec=flash as=d1; XA information in=d1 to=XB prec=routine; XA assess d1 XC" +
			"; 09:08 XA tick", hotline.EntryDue, replayForXB},
	} {
		for _, shift := range []hotline.Time{-3600_000, 3600_000} {
			w, a := acted(t, threeParties+x.script)
			if _, err := x.replay(w, a); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			i := a.lastEntry(t, x.typ)
			a.entries = append(a.entries[:i], altered(t, a.entries[i], func(e *hotline.Entry, _ any) { e.Time += shift }))
			_, err := x.replay(w, a)
			if d, ok := errors.AsType[*ledger.Difference](err); !ok || d.Index != uint64(i) || d.Uncertain {
				t.Errorf("%s, moved by %d ms: %#v", name, shift, err)
			}
		}
	}
}

// Promise: if the addressee leaves just as the last rung of the duty to alert is due, no unseen
// command can have kept that duty. So no automatic alert is owed when the addressee returns.
func TestAutomaticAlertAfterItsDutyEndedIsFound(t *testing.T) {
	story := func(leaves string) string {
		return threeParties + "; XA ladder bare number=1; XA detect prec=flash as=d1; XA assess d1 XB" +
			"; XA amend observers=XB valid=" + leaves + " by=XA,XB,XC; XA learn convention/2" +
			"; XA amend observers= valid=09:20 by=XA,XB,XC; 09:00:20 XA tick; 09:14:50 XA learn convention/3" +
			"; 09:15 XA tick"
	}
	_, leftAtDeadline := acted(t, story("09:15"))
	w, a := acted(t, story("09:00:10")+"; 09:20 XA compose automatic-alert")
	replays := map[string]func(*world, *member) (*ledger.Replay, error){
		"whole": func(_ *world, a *member) (*ledger.Replay, error) { return a.replay(nil) },
		"pair":  replayForXB,
		"case":  replayOfCase,
	}
	for name, replay := range replays {
		if _, err := replay(w, a); err != nil {
			t.Fatalf("%s: the honest log: %v", name, err)
		}
	}

	for i, raw := range leftAtDeadline.entries {
		if e, _, _ := hotline.DecodeEntry(raw); e.Type == hotline.EntryDocument {
			a.entries[i] = raw
		}
	}
	for name, replay := range replays {
		_, err := replay(w, a)
		if d, ok := errors.AsType[*ledger.Difference](err); !ok || d.Index != uint64(a.lastEntry(t, hotline.EntrySent)) {
			t.Errorf("%s: %#v", name, err)
		}
	}
}
