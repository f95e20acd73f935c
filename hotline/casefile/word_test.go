package casefile

import (
	"cmp"
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: life at risk outranks a complaint, and that a refusal. Nothing is grave after the end.
func TestOrderOfGravity(t *testing.T) {
	for want, a := range []Attack{
		{Traffic: Ended, LifeAtRisk: new(Statement)},
		{Traffic: Seen},
		{Traffic: Seen, Answer: Declined},
		{Traffic: Seen, Answer: Declined, Says: hotline.TrafficContinues},
		{Traffic: Seen, Says: hotline.TrafficContinues, LifeAtRisk: new(Statement)},
	} {
		if got := a.Gravity(); got != want {
			t.Errorf("gravity %d, want %d", got, want)
		}
	}
}

// Promise: a victim's statement keeps its meaning after a later one. An end is outdated only by a
// later request, and the other state's phrase is no word at all.
func TestWhatEachStatementSays(t *testing.T) {
	warners := said(6, "XA", hotline.KindText, 0, 6)
	warners.Phrase = hotline.TrafficEnded
	f := fileOf(requestToStop(1, "a"), victimSays(2, hotline.TrafficEnded), requestToStop(3, "a"),
		victimSays(4, hotline.TrafficEnded), victimAdds(5, "a", 5), warners)
	for n, want := range map[byte]struct {
		says       hotline.Confirmation
		outdatedBy byte
	}{1: {}, 2: {hotline.TrafficEnded, 3}, 4: {hotline.TrafficEnded, 0}, 5: {hotline.TrafficContinues, 0}, 6: {}} {
		x := f.Find(hotline.ID{n})
		if by := numberOf(f.OutdatedBy(x, x.To[0])); f.Says(x) != want.says || by != want.outdatedBy {
			t.Errorf("statement %d says %v, and is outdated by %d; want %+v", n, f.Says(x), by, want)
		}
	}
}

// Promise: a victim is asked for its word after the last answer to a request, and only then. Its
// complaint is hidden from auditors only while it has asked for nothing.
func TestWhenAVictimConfirms(t *testing.T) {
	stop, reply := requestToStop(1), replyToStop(2, 1, hotline.Conclusive, 0)
	complaint := victimSays(3, hotline.TrafficContinues)
	for name, c := range map[string]struct {
		file                *File
		step                Action
		confirmable, sealed bool
	}{
		"no reply":        {fileOf(stop), Wait, false, false},
		"a reply":         {fileOf(stop, reply), Confirm, true, false},
		"a mere question": {fileOf(victimAsks(1), reply), "", true, false},
		"a sealed end":    {fileOf(stop, reply, victimSays(3, hotline.TrafficEnded)), Confirm, true, false},
		"continues":       {fileOf(stop, reply, complaint), ConfirmEnd, true, false},
		"only warned":     {fileOf(warningOf(1), complaint), "", false, true},
	} {
		step := cmp.Or(c.file.Next(viewpointOf("XB"), stop.ID), new(Step)).Do
		confirmable, sealed := c.file.Confirmable("XB", "XA") != nil, c.file.Between("XB", "XA").Sealed()
		if step != c.step || confirmable != c.confirmable || sealed != c.sealed {
			t.Errorf("%s: step %q, confirmable: %v, sealed: %v", name, step, confirmable, sealed)
		}
	}
}

// Promise: each victim of one warning has an attack of its own, and the warning is over with the
// last of them.
func TestWarningWithTwoVictims(t *testing.T) {
	warning := warningOf(1)
	warning.To = []hotline.Party{"XB", "XC"}
	warning.Precedence = hotline.Flash
	first, second := victimSays(2, hotline.TrafficEnded), victimSays(3, hotline.TrafficEnded)
	second.From = "XC"
	f := fileOf(warning, first)
	if f.IsOver(warning.ID) || !fileOf(warning, first, second).IsOver(warning.ID) {
		t.Error("the warning is not over exactly when both victims have said so")
	}
	if f.Urgency("XB") != hotline.Flash || f.Urgency("XD") != hotline.Routine {
		t.Errorf("urgency %v for a victim, and %v for an outsider", f.Urgency("XB"), f.Urgency("XD"))
	}
	if len(f.Beginnings("XB")) != 1 || f.Beginnings("XA") != nil {
		t.Error("only a victim adds to this attack without a warning")
	}
	for now, want := range map[hotline.Time]Traffic{first.Time + Silence: Reported, first.Time + Silence + 1: EndNotConfirmed} {
		if got := f.AttacksFor(Viewpoint{Self: "XC", Now: now}, false)[0].Traffic; got != want {
			t.Errorf("after %d ms: %s, want %s", now-first.Time, got, want)
		}
	}
}

// Promise: an ended request stands for a third state's report only if it ended after the last word
// of that traffic.
func TestEndedRequestTakesUpOnlyOlderReports(t *testing.T) {
	request := fileOf(requestToStop(2, "a"), victimSays(5, hotline.TrafficEnded)).Attacks()
	for name, c := range map[string]struct {
		report *File
		want   bool
	}{
		"before the end": {fileOf(thirdReport(4, stateOngoing, "a")), true},
		"at the end":     {fileOf(thirdReport(5, stateOngoing, "a")), false},
		"seen since":     {fileOf(thirdReport(4, stateOngoing, "a"), victimSays(6, hotline.TrafficContinues)), false},
	} {
		if got := c.report.Attacks()[0].IsTakenUpBy(request); got != c.want {
			t.Errorf("%s: taken up: %v", name, got)
		}
	}
}

// Promise: a case stays open while a retracted answer has not been replaced.
func TestRetractedAnswerKeepsTheCaseOpen(t *testing.T) {
	reply := replyToStop(2, 1, hotline.Conclusive, 0)
	if got := fileOf(victimAsks(1), reply, retractionOf(3, reply)).Stage(viewpointOf("XA"), nil); got != Open {
		t.Errorf("stage %s", got)
	}
}

// Promise: once we have passed a request on, the further state must stop the traffic. A question
// without requests waits for no further state.
func TestFurtherStateMustMove(t *testing.T) {
	onward := said(2, "XA", hotline.KindInquiry, 1, 2)
	onward.To = []hotline.Party{"XC"}
	further := fileOf(onward)
	if got := fileOf(requestToStop(1)).AttacksFor(viewpointOf("XA", further), true)[0].Movers; !slices.Equal(got, onward.To) {
		t.Errorf("%v must move", got)
	}
	question := fileOf(victimAsks(1))
	if s := question.Next(viewpointOf("XA", further), hotline.ID{1}); s.Do != Reply {
		t.Errorf("the step about a question is %s", s.Do)
	}
}

// Promise: a victim that told of the end only in sealed words is asked to put it on record, once.
// The attack stays ended meanwhile.
func TestSealedEndIsPutOnRecord(t *testing.T) {
	for when, told := range map[string][]Statement{
		"before": {requestToStop(1), victimSays(2, hotline.TrafficEnded), replyToStop(3, 1, hotline.Conclusive, 0)},
		"after":  {requestToStop(1), replyToStop(2, 1, hotline.Conclusive, 0), victimSays(3, hotline.TrafficEnded)},
	} {
		f := fileOf(told...)
		if steps := f.Steps(viewpointOf("XB")); len(steps) != 1 || steps[0].Do != Confirm || f.Attacks()[0].GoesOn() {
			t.Errorf("told %s the reply: steps %+v, traffic %s", when, steps, f.Attacks()[0].Traffic)
		}
		confirmation := said(4, "XB", hotline.KindInformation, 1, 4)
		confirmation.Confirms = hotline.TrafficEnded
		for _, next := range []Statement{confirmation, victimSays(5, hotline.TrafficEnded)} {
			told = append(told, next)
			if steps := fileOf(told...).Steps(viewpointOf("XB")); len(steps) != 0 {
				t.Errorf("told %s the reply, and confirmed: steps %+v after %d statements", when, steps, len(told))
			}
		}
	}
}
