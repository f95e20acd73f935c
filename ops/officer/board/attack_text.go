package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// Standing says how an attack or a case stands, in the same words on every screen.
type Standing struct {
	Sentence string              // what each side has said last, or how the attack ended; "" without one
	Source   *casefile.Statement // the newest statement that Sentence tells, or nil
	Word     *casefile.Attack    // set if Sentence tells a victim's word
	// Who says whose turn it is, and What their move. Both are "" if nobody must act.
	Who, What string
	Ours      bool
	// Advice is for a victim whose request rests on a retracted warning, and otherwise "".
	Advice string
}

// RowText names the row of an attack, and says how it stands, for a sentence about it. What each
// state has said is told once, in the lines of its [Situation].
type RowText struct {
	Standing // What is "" unless the turn is ours
	Title    string
	From     string // the states from which the traffic is said to come
	Route    string // From and the victims in words
	Trail    string // names the states to which the trail has led, unless a line does
}

// TextOfRow words the row of an attack for a party.
func TextOfRow(p *words.Formatter, a *AttackRow, self hotline.Party) RowText {
	t := RowText{Title: p.Text("console.case-untitled"), From: cmp.Or(p.PartyNames(a.First.Origins), "?"),
		Trail: trailText(p, &a.First)}
	t.Standing = sayUncarried(p, standing(p, &a.First, a.Victims, self, a.Movers, a.Move), &a.CaseSummary)
	if !t.Ours {
		t.What = ""
	}
	if a.Header != nil {
		t.Title = p.CaseTitle(a.Header, a.Body, self)
	}

	switch on := p.PartyNames(a.Victims); {
	case a.First.PassedOn || slices.Contains(a.First.Origins, a.First.Victim):
		t.Route = p.Text("console.attack-route-unnamed", "from", t.From)
	case a.First.IsCalledAccident():
		t.Route = p.Text("console.attack-route-accident", "from", t.From, "on", on)
	default:
		t.Route = p.Text("console.attack-route", "from", t.From, "on", on)
	}
	return t
}

// whyStalled says that the asked state owes no reply any more, or cannot give one. It returns "" if
// an answer can be expected.
func whyStalled(p *words.Formatter, a *casefile.Attack, self hotline.Party) string {
	switch {
	case a.GoesOn() && a.Absence.IsAbsent():
		return p.Absence(a.Absence, a.Victim == self)
	case a.Victim == self && a.Move == casefile.MoveStop && a.Stop != nil && !history.HasReplyDeadline(a):
		return p.Text("console.attack-no-deadline", "party", p.PartyName(a.Other))
	}
	return ""
}

// StandingOf words the last word of a case, which is that of its gravest attack, and its next move.
func StandingOf(p *words.Formatter, c *Case, self hotline.Party) Standing {
	if len(c.Attacks) == 0 {
		return sayUncarried(p, standing(p, nil, nil, self, c.Movers, c.Move), &c.CaseSummary)
	}
	gravest := slices.MaxFunc(c.Attacks, func(a, b casefile.Attack) int {
		return cmp.Or(cmp.Compare(a.Gravity(), b.Gravity()), cmp.Compare(a.Last.Time, b.Last.Time))
	})
	var victims []hotline.Party
	for _, a := range c.Attacks {
		if a.Other == gravest.Other && a.Traffic == gravest.Traffic && a.Answer == gravest.Answer {
			victims = append(victims, a.Victim)
		}
	}
	slices.Sort(victims)
	return sayUncarried(p, standing(p, &gravest, victims, self, c.Movers, c.Move), &c.CaseSummary)
}

func standing(p *words.Formatter, a *casefile.Attack, victims []hotline.Party, self hotline.Party, movers []hotline.Party,
	move words.CaseAction) Standing {
	s := Standing{Ours: slices.Contains(movers, self)}
	if a != nil {
		s.Sentence, s.Source = sentenceOn(p, a, p.PartyNames(victims))
		for _, n := range a.Natures {
			s.Sentence = followedBy(s.Sentence, prose.Nature(p.Book, n))
		}
		if a.Traffic == casefile.Ended || a.GoesOn() && a.Says == hotline.TrafficContinues {
			s.Word = a
		}
	}
	if a != nil && a.GoesOn() && a.Retraction != nil && a.Victim == self && a.Stop != nil && a.Says == 0 {
		s.Advice = p.Text("console.stands-reconsider")
	}
	switch {
	case movers == nil:
		return s
	case s.Ours:
		s.Who = p.Text("console.move-ours")
	default:
		s.Who = p.Text("console.move-theirs", "parties", p.PartyNames(movers))
	}
	s.What = codebook.Sentence(moveText(p, a, &move))
	return s
}

// moveText says what a move is. a is its attack, or nil.
func moveText(p *words.Formatter, a *casefile.Attack, move *words.CaseAction) string {
	step := cmp.Or(move.Step, new(casefile.Step))
	switch party := p.PartyName(step.Addressee()); {
	case move.Duty != nil:
		return p.OwedName(move.Duty)
	case step.Do == casefile.AskPermission:
		return p.Text("console.move-permission", "party", party)
	case step.Do == casefile.RetractResult:
		return p.Text("console.move-retract", "party", party)
	case step.Do == casefile.CorrectOnward:
		return p.Say("step-correct-onward", "party", party)
	case move.Do == string(casefile.MoveTell) && step.Do != casefile.PassBack:
		return p.Text("console.move-relay-end", "party", party)
	case step.Do == casefile.Onward:
		return p.Text("console.move-onward", "party", party)
	case step.Do.Passes():
		return p.Text("console.move-pass", "party", party)
	case a != nil && a.IsInsisted() && step.Do == casefile.LookAgain:
		return p.Text("console.attack-look-again", "party", party)
	case move.Form != 0:
		return p.KindName(move.Form)
	}
	return p.Text(moveTexts[casefile.Move(move.Do)])
}

var moveTexts = map[casefile.Move]codebook.Key{casefile.MoveStop: "console.move-stop", casefile.MoveAsk: "console.move-ask",
	casefile.MoveConfirm: "console.move-confirm", casefile.MoveDecide: "console.move-decide"}

// sayUncarried corrects whose turn it is: nobody waits for a party whose file is still here.
func sayUncarried(p *words.Formatter, s Standing, c *words.CaseSummary) Standing {
	if len(c.Uncarried) > 0 && !s.Ours {
		s.Who, s.What = p.Text("console.carry-waits", "parties", p.PartyNames(c.Uncarried)), ""
	}
	return s
}
