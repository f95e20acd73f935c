package view_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

func inEnglish() *view.Formatter { return &view.Formatter{Book: codebook.Open(codebook.English)} }

// Promise: the last word of an attack hides neither a complaint, a refusal nor a risk to life, and
// says whose word an end is.
func TestLastWordOfAnAttack(t *testing.T) {
	const seen, continues = casefile.Seen, hotline.TrafficContinues
	type attack = casefile.Attack
	f := inEnglish()
	victim := func(k codebook.Key) string { return f.Text(k, "party", "XB", "other", "XA") }
	other := func(k codebook.Key) string { return f.Text("console.stands-"+k, "party", "XA", "parties", "XB") }
	reply := func(r hotline.Reply) *casefile.Statement { return &casefile.Statement{Body: &r} }
	plain := reply(hotline.Reply{})
	for _, c := range []struct {
		attack
		want []string
	}{
		{attack{Traffic: casefile.Reported}, []string{other("warned")}},
		{attack{Traffic: casefile.Reported, Report: plain}, []string{other("reported")}},
		{attack{Traffic: casefile.Reported, Resumed: true}, []string{other("resumed")}},
		{attack{Traffic: casefile.ReportedEnded, Last: plain}, []string{other("reported-ended")}},
		{attack{Traffic: casefile.ReportedEnded, Last: &casefile.Statement{Kind: hotline.KindFinal}}, []string{other("final")}},
		{attack{Traffic: casefile.Ended}, []string{victim("attention.ended")}},
		{attack{Traffic: casefile.Unclear, Unread: 1}, []string{victim("attention.word-unknown")}},
		{attack{Traffic: seen, Answer: casefile.Awaited, LifeAtRisk: &casefile.Statement{From: "XB"}},
			[]string{"XB: " + f.Text("phrase.lives"), victim("console.stands-asked")}},
		{attack{Traffic: seen, Answer: casefile.SaidStopped, Reply: plain}, []string{other("stopped")}},
		{attack{Traffic: seen, Answer: casefile.SaidStopped, Reply: plain, Says: continues, Disputed: true},
			[]string{victim("attention.continues")}},
		{attack{Traffic: seen, Answer: casefile.Declined, Reply: plain, Says: continues, Disputed: true},
			[]string{victim("attention.continues"), other("declined")}},
		{attack{Traffic: seen, Answer: casefile.Declined, Reply: reply(hotline.Reply{Ground: 1})},
			[]string{other("declined"), f.Text("audit.ground", "party", "XA", "words", f.Fact("ground", 1))}},
		{attack{Traffic: seen, Answer: casefile.Declined, Reply: plain, Trail: reply(hotline.Reply{LeadsTo: "XC"})},
			[]string{other("declined-on-trail"), f.Text("console.stands-trail", "party", "XC")}},
		{attack{Traffic: seen, Answer: casefile.Declined, Reply: reply(hotline.Reply{Text: f.Text("write.refused-further")})},
			[]string{other("passed-back")}},
	} {
		c.Victim, c.Other = "XB", "XA"
		s := f.Standing(&view.Case{CaseSummary: view.CaseSummary{Attacks: []attack{c.attack}}}, "XA")
		isWord := c.Says == continues || c.Traffic == casefile.Ended
		if want := strings.Join(c.want, " · "); s.Sentence != want || (s.Word != nil) != isWord || s.Who != "" {
			t.Errorf("%+v, want %q", s, want)
		}
	}
}

// Promise: a case says who must act next, and how.
func TestNextMoveIsWorded(t *testing.T) {
	f := inEnglish()
	for want, move := range map[string]view.CaseAction{
		f.Text("console.move-stop"):   {Do: string(casefile.MoveStop)},
		f.KindName(hotline.KindReply): {Form: hotline.KindReply},
		f.KindName(hotline.KindFinal): {Duty: &desk.DutyView{Class: hotline.DutyAwaitFinal}},
	} {
		for self, who := range map[hotline.Party]string{"XA": f.Text("console.move-ours"), "XB": f.Text("console.move-theirs", "parties", "XA")} {
			if s := f.Standing(&view.Case{Movers: []hotline.Party{"XA"}, Move: move}, self); s.Who != who || !strings.EqualFold(s.What, want) {
				t.Errorf("%+v, want %q and %q", s, who, want)
			}
		}
	}
}

// rowWithDuties is XA's row of a request to stop, which is statement 1. Statement 2 only asks for
// logs.
func rowWithDuties() view.Attack {
	file := casefile.New(hotline.CaseID{Party: "XB"}, []casefile.Statement{
		{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XB", To: []hotline.Party{"XA"}, Time: 5,
			Requests: []hotline.Request{hotline.RequestStop}},
		{ID: hotline.ID{2}, Kind: hotline.KindInquiry, Requests: []hotline.Request{hotline.RequestPreserve}},
	})
	a := view.Attack{First: file.Attacks()[0], Victims: []hotline.Party{"XB"}, Cases: []hotline.CaseID{file.ID}}
	a.File = file
	a.Owed = []desk.DutyView{
		{Class: hotline.DutyFinal, Deadline: 40},
		{Class: hotline.DutyReply, Subject: hotline.ID{1}, Deadline: 30},
		{Class: hotline.DutyReply, Subject: hotline.ID{2}, Deadline: 1},
		{Class: hotline.DutyAwait, Deadline: 20},
		{Class: hotline.DutyAwait, Subject: hotline.ID{3}, Seat: hotline.Diplomatic, Deadline: 1},
		{Class: hotline.DutyAcknowledge, Deadline: 1},
	}
	for _, do := range []casefile.Action{casefile.LookAgain, casefile.AwaitEnd} {
		a.Steps = append(a.Steps, casefile.Step{Do: do, Party: "XB", About: file.Statements[0]})
	}
	return a
}

// Promise: a row has the first deadline of each side, and says nothing twice. It names no victim
// that no statement names.
func TestRowOfAnAttackSaysEachThingOnce(t *testing.T) {
	f, a := inEnglish(), rowWithDuties()
	if got := f.AttackText(&a, "XA"); len(got.Duties) != 2 || got.Duties[0].Due != 30 || got.Duties[1].Due != 20 ||
		got.On != "XB" || got.Reported != "" || !slices.Equal(got.StepTexts, []string{f.Text("console.attack-look-again", "party", "XB")}) {
		t.Errorf("%+v", got)
	}
	a.Move.Duty = &a.Owed[1]
	a.First.PassedOn = true
	a.Reporters = []hotline.Party{"XD"}
	a.Further = []casefile.Attack{{Other: "XC", Answer: casefile.SaidStopped, Reply: &casefile.Statement{Time: 6}}}
	if got := f.AttackText(&a, "XA"); len(got.Duties) != 1 || got.Due != 30 || got.On != "?" || got.Source.Time != 6 ||
		!strings.Contains(got.Reported, "XD") || !strings.Contains(got.Sentence, "XC") {
		t.Errorf("with a move and a further state: %+v", got)
	}
}

// Promise: a task leaves the other lists only if the rows of attacks hold all that it stands for.
func TestWhichTasksARowTells(t *testing.T) {
	a := rowWithDuties()
	for name, c := range map[string]struct {
		told   bool
		change func(*view.Task)
	}{
		"the reply":            {true, func(*view.Task) {}},
		"the reply about logs": {false, func(x *view.Task) { x.Subject = hotline.ID{2} }},
		"both replies":         {false, func(x *view.Task) { x.Count = 2 }},
		"another case":         {false, func(x *view.Task) { x.Case = new(hotline.CaseID) }},
		"an exercise":          {false, func(x *view.Task) { x.Status = hotline.Exercise }},
		"a draft":              {false, func(x *view.Task) { x.Signer = "XA-R1" }},
		"a telephone call":     {false, func(x *view.Task) { x.Item.Step = desk.StepTelephone }},
	} {
		duty := view.Task{DutyView: a.Owed[1], Item: desk.Item{Cause: desk.CauseDuty}}
		step := view.Task{DutyView: desk.DutyView{Subject: hotline.ID{1}, Peer: "XB"}, Item: desk.Item{Cause: desk.Cause(casefile.LookAgain)}}
		for _, task := range []view.Task{duty, step} {
			task.Case = &a.File.ID
			task.Count = 1
			c.change(&task)
			if got := task.IsToldBy([]view.Attack{a}); got != c.told {
				t.Errorf("%s, as %s: told: %v", name, task.Item.Cause, got)
			}
		}
	}
}
