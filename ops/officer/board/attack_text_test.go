package board_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

func inEnglish() *words.Formatter { return &words.Formatter{Book: codebook.Open(codebook.English)} }

// Promise: the line of a state says whose refusal it gives, as far as that is known, and keeps the
// ground. An end says whose word it is.
func TestLastWordOfAnAttack(t *testing.T) {
	type attack = casefile.Attack
	f := inEnglish()
	word := func(k codebook.Key, args ...string) string { return "XA: " + f.Text("console.word-"+k, args...) }
	declines := func(r hotline.Reply, onTrail bool, leadsTo hotline.Party) attack {
		return attack{Traffic: casefile.Seen, LeadsTo: leadsTo, LastWords: []casefile.LastWord{{Means: casefile.Answers,
			Statement: &casefile.Statement{From: "XA", Body: &r}, Answer: casefile.Declined, OnTrail: onTrail}}}
	}
	findsNothing := func(text string) attack {
		a := declines(hotline.Reply{Text: text}, true, "XC")
		a.LastWords[0].Answer = casefile.NotFound
		return a
	}
	passedBack := hotline.Reply{Text: f.Text("write.refused-further")}
	for want, a := range map[string]attack{
		word("declined") + " " + f.Text("console.word-ground", "words", f.Fact("ground", 1)): declines(hotline.Reply{Ground: 1}, false, ""),

		word("declined-on-trail"):             declines(hotline.Reply{}, true, "XC"),
		word("passes-back"):                   declines(passedBack, false, ""),
		word("passes-back-of", "party", "XC"): declines(passedBack, true, "XC"),

		word("not-found"):        findsNothing("We have looked."),
		word("passes-not-found"): findsNothing(f.Text("write.not-found-further")),

		f.Text("attention.ended", "party", "XB"):               {Traffic: casefile.Ended},
		f.Text("console.stands-reported-ended", "party", "XA"): {Traffic: casefile.ReportedEnded, Last: new(casefile.Statement)},
	} {
		a.Victim, a.Other = "XB", "XA"
		s := board.StandingOf(f, &board.Case{CaseSummary: words.CaseSummary{Attacks: []attack{a}}}, "XA")
		if s.Sentence != want || s.Who != "" {
			t.Errorf("%+v, want %q", s, want)
		}
	}
}

// Promise: a case says who must act next, and how.
func TestNextMoveIsWorded(t *testing.T) {
	f := inEnglish()
	for want, move := range map[string]words.CaseAction{
		f.Text("console.move-stop"):   {Do: string(casefile.MoveStop)},
		f.KindName(hotline.KindReply): {Form: hotline.KindReply},
		f.KindName(hotline.KindFinal): {Duty: &desk.DutyView{Class: hotline.DutyAwaitFinal}},
	} {
		for self, who := range map[hotline.Party]string{"XA": f.Text("console.move-ours"), "XB": f.Text("console.move-theirs", "parties", "XA")} {
			if s := board.StandingOf(f, &board.Case{Movers: []hotline.Party{"XA"}, Move: move}, self); s.Who != who || !strings.EqualFold(s.What, want) {
				t.Errorf("%+v, want %q and %q", s, who, want)
			}
		}
	}
}

// rowWithDuties is XA's row of a request to stop, which is statement 1. Statement 2 only asks for
// logs.
func rowWithDuties() board.AttackRow {
	file := casefile.New(hotline.CaseID{Party: "XB"}, []casefile.Statement{
		{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XB", To: []hotline.Party{"XA"}, Time: 5,
			Requests: []hotline.Request{hotline.RequestStop}},
		{ID: hotline.ID{2}, Kind: hotline.KindInquiry, Requests: []hotline.Request{hotline.RequestPreserve}},
	})
	a := board.AttackRow{First: file.Attacks()[0], Victims: []hotline.Party{"XB"}, Cases: []hotline.CaseID{file.ID}}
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

// Promise: a row has none of the other state's tasks. On a trail it tells what the further state
// has said. It names no victim that no statement names.
func TestRowOfAnAttackSaysEachThingOnce(t *testing.T) {
	f, a := inEnglish(), rowWithDuties()
	a.Movers, a.Move.Do = []hotline.Party{"XB"}, string(casefile.MoveConfirm)
	if got := board.TextOfRow(f, &a, "XA"); got.What != "" || !strings.Contains(got.Route, "XB") {
		t.Errorf("%+v", got)
	}
	a.Movers, a.Move.Duty = []hotline.Party{"XA"}, &a.Owed[1]
	a.First.PassedOn = true
	a.First.Further = []casefile.Attack{{Other: "XC", LastWords: []casefile.LastWord{{Means: casefile.Answers,
		Statement: &casefile.Statement{From: "XC", Index: 1, Time: 6}, Answer: casefile.SaidStopped}}}}
	if got := board.TextOfRow(f, &a, "XA"); got.Route != f.Text("console.attack-route-unnamed", "from", got.From) || got.Source.Time != 6 ||
		!strings.HasPrefix(got.Sentence, "XC") {
		t.Errorf("with a move and a further state: %+v", got)
	}
}

// Promise: a task leaves the other lists only if the rows of attacks hold all that it stands for.
func TestWhichTasksARowTells(t *testing.T) {
	a := rowWithDuties()
	for name, c := range map[string]struct {
		told   bool
		change func(*board.Task)
	}{
		"the reply":            {true, func(*board.Task) {}},
		"the reply about logs": {false, func(x *board.Task) { x.Subject, x.Peer = hotline.ID{2}, "XC" }},
		"a retraction":         {false, func(x *board.Task) { x.Item.Cause = desk.Cause(casefile.TakeBack) }},
		"both replies":         {false, func(x *board.Task) { x.Count = 2 }},
		"another case":         {false, func(x *board.Task) { x.Case = new(hotline.CaseID) }},
		"an exercise":          {false, func(x *board.Task) { x.Status = hotline.Exercise }},
		"a draft":              {false, func(x *board.Task) { x.Kind = board.DraftTask }},
		"a telephone call":     {false, func(x *board.Task) { x.Item.Step = desk.StepTelephone }},
	} {
		duty := board.Task{DutyView: a.Owed[1], Item: desk.Item{Cause: desk.CauseDuty}}
		step := board.Task{DutyView: desk.DutyView{Subject: hotline.ID{1}, Peer: "XB"}, Item: desk.Item{Cause: desk.Cause(casefile.LookAgain)}}
		for _, task := range []board.Task{duty, step} {
			task.Case = &a.File.ID
			task.Count = 1
			c.change(&task)
			if got := task.IsToldBy([]board.AttackRow{a}); got != c.told {
				t.Errorf("%s, as %s: told: %v", name, task.Item.Cause, got)
			}
		}
	}
}

// plainRow returns all that the situation of one row tells a party.
func plainRow(row board.AttackRow, self hotline.Party) (text string) {
	l := board.Overview{Status: &desk.StatusView{Party: self}, Attacks: []board.AttackRow{row}}.List(1)
	w := &board.Writer{Formatter: inEnglish()}
	for _, line := range w.Plain(w.Write(board.New(l).Situations[0]), w.Clock) {
		text += line.Text + "\n"
	}
	return text
}
