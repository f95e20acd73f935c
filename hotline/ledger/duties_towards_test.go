package ledger_test

import (
	"fmt"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a party with its own program is held to the same duties and deadlines as one that runs
// the ledger, and a statement that the ledger refuses ends none of them.
func TestDutiesTowardsAgreeWithTheLedger(t *testing.T) {
	const day = 24 * 3600 * 1000
	w, a, b := pairWorld(t, nil)
	w.send(a, "detect as=d")
	w.send(a, "assess d XB as=s")
	classes := []hotline.Duty{hotline.DutyAcknowledge, hotline.DutySupplement, hotline.DutyProgress,
		hotline.DutyFinal, hotline.DutyReply}
	describe := func(duties []*ledger.Duty) (lines []string) {
		for _, d := range duties {
			if slices.Contains(classes, d.Class) {
				lines = append(lines, fmt.Sprint(d.Class, " ", w.called(d.Subject), " ", clock(d.Deadline), " ", d.Overdue))
			}
		}
		return slices.Sorted(slices.Values(lines))
	}
	var log []ledger.Logged
	for i, step := range []struct {
		after   hotline.Time
		by      *member
		line    string
		refused bool
	}{
		{by: a, line: "alert s as=alert"},
		{by: b, line: "inquiry to=XA as=first"},
		{by: b, line: "inquiry to=XA as=second"},
		{by: a, line: "ack first"},
		{by: a, line: "reply first final status=exercise", refused: true},
		{by: a, line: "reply first final re=alert", refused: true},
		{by: a, line: "reply first interim"},
		{by: a, line: "supplement alert", after: 2 * day},
		{by: b, line: "retract second"},
		{by: a, line: "reply first final"},
	} {
		w.now += step.after
		var st *hotline.Statement
		if !step.refused {
			st = w.send(step.by, step.line)
		} else if st = w.statement(a, step.line); w.submit(a, st).Code == "" {
			t.Fatalf("%s: the ledger takes it", step.line)
		}
		log = append(log, ledger.Logged{Statement: st, Index: uint64(i), Time: w.now, Conventions: a.state.Conventions()})
		var open []*ledger.Duty
		for _, c := range ledger.DutiesTowards(a.state.Directory("XA"), "XB", a.state.Conventions(), log, w.now) {
			if c.What == ledger.DutyOpened {
				open = append(open, c.Duty)
			} else {
				open = slices.DeleteFunc(open, func(d *ledger.Duty) bool { return d == c.Duty })
			}
		}
		if got, want := describe(open), describe(a.state.OpenDuties()); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("after %s:\ngot  %q\nwant %q", step.line, got, want)
		}
	}
}

// Promise: for a party with its own program, a duty is overdue from its deadline on, unless it was
// done before or the peer has left by then (SPEC §10.9, §6.3 rule 13).
func TestDutiesTowardsPassTheirDeadlines(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := b.Text(w.now, "XA", "words", hotlinetest.Precedence(hotline.Flash))
	ack := a.Acknowledgement(w.now, text)
	deadline := w.now + 10*60_000
	stays := a.state.Conventions()
	without := *w.convention
	without.Version, without.ValidFrom, without.Parties = 2, deadline, without.Parties[:1]
	leaves := append(slices.Clone(stays), &without)
	for name, c := range map[string]struct {
		conventions  []*hotline.SignedConvention
		acked, until hotline.Time
		last         ledger.TurnType
		overdue      bool
	}{
		"still open":           {stays, 0, deadline - 1, ledger.DutyOpened, false},
		"never done":           {stays, 0, deadline, ledger.DutyOpened, true},
		"done in time":         {stays, deadline - 1, deadline, ledger.DutyDischarged, false},
		"done at the deadline": {stays, deadline, deadline, ledger.DutyDischarged, true},
		"the peer has left":    {leaves, 0, deadline, ledger.DutyDropped, false},
	} {
		log := []ledger.Logged{{Statement: text, Index: 1, Time: w.now, Conventions: stays}}
		if c.acked != 0 {
			log = append(log, ledger.Logged{Statement: ack, Index: 2, Time: c.acked, Conventions: stays})
		}
		changes := ledger.DutiesTowards(a.state.Directory("XA"), "XB", c.conventions, log, c.until)
		if last := changes[len(changes)-1]; last.What != c.last || last.Duty.Overdue != c.overdue {
			t.Errorf("%s: the last change is %d, of %+v", name, last.What, last.Duty)
		}
	}
}

// Promise: a party with its own program must ratify an alert that one officer released alone.
func TestDutiesTowardsIncludeRatifying(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	alert := a.FlashAlert(w.now, a.Detection(w.now), []hotline.Party{"XB"})
	log := []ledger.Logged{{Statement: alert, Index: 1, Time: w.now, Conventions: a.state.Conventions()}}
	changes := ledger.DutiesTowards(a.state.Directory("XA"), "XB", a.state.Conventions(), log, w.now)
	if !slices.ContainsFunc(changes, func(c ledger.DutyChange) bool {
		return c.Duty.Class == hotline.DutyRatify && c.Duty.Deadline == w.now+24*3600_000
	}) {
		t.Errorf("no duty to ratify within a day is among %d changes", len(changes))
	}
}
