package words

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// Attack is the row of one attack, which every list shows. [Formatter.AttackText] words it.
type Attack struct {
	CaseSummary // Owed holds only the duties that concern the row
	// First is the attack on the first of Victims. The others stand alike.
	First   casefile.Attack
	Victims []hotline.Party
	// Cases holds ID, the cases in which we pass the request on, and those in which Reporters have
	// told us of the same addresses, or another state has disowned them.
	Cases     []hotline.CaseID
	Reporters []hotline.Party
	// TakenBack holds the values that our request lists, and that one of Reporters has corrected.
	TakenBack []string `json:",omitempty"`
	// Answers holds the newest standing answer of each state in the row, and any later message. It
	// is only shown; the turn follows from First.
	Answers []history.LastAnswer `json:"-"`
	// Header and Body are those of the statement that names the case, or nil.
	Header *hotline.Header
	Body   hotline.Body
	TLP    hotline.TLP     // the strictest label that the row draws on
	Movers []hotline.Party // as in [Case]; nil after the end, once we have passed that on
	Move   CaseAction
	Steps  []casefile.Step // the next steps, as this desk works them out; see holdsStep
	Calm   bool            // we have done our part, and the asker has not objected
	// Untold holds those of Cases in which we have still to tell the other party that the attack
	// has ended.
	Untold   []hotline.CaseID
	Commands []string // the command lines that take our turn, except for a reply
	// Card is set if we have asked other states about the same attack at the same time. The rows in
	// a card have none.
	Card *AttackCard `json:"-"`
	// Listings works out the addresses of the case on demand. It is no function, because desks
	// compare rows to find out whether anything has changed.
	Listings interface{ Addresses() []indicators.Listing } `json:"-"`
}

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

// AttackText is the row of an attack in the reader's words. Package board takes the title, the
// route and the turn from it, and has a table in place of its lines.
type AttackText struct {
	Standing // What is "" unless the turn is ours
	Title    string
	From, On string     // the states from which the traffic is said to come, and its victims
	Route    string     // From and On in words
	Risk     string     // says that life is at risk, or is ""
	Lines    []wordLine // the newer first
	Reported string     // names the third states that told us of the attack, or is ""
	Trail    string     // names the states to which the trail has led, unless a line does
	// StepTexts holds the remarks, such as that a newer message exists.
	StepTexts []string
	AskAgain  string       // the remark that the asked state owes no reply any more or cannot give one, or ""
	Due       hotline.Time // the deadline of What, or 0
	Duties    []dueText    // our first duty, unless What names it
}

// dueText names a duty, with its deadline.
type dueText struct {
	Text string
	Due  hotline.Time
}

// AttackText words the row of an attack for a party.
func (p *Formatter) AttackText(a *Attack, self hotline.Party) AttackText {
	t := AttackText{Standing: p.standing(&a.First, a.Victims, self, a.Movers, a.Move), Title: p.Text("console.case-untitled"),
		From: cmp.Or(p.PartyNames(a.First.Origins), "?"), On: p.PartyNames(a.Victims), Lines: p.rowLines(a)}
	t.Standing = p.sayUncarried(t.Standing, &a.CaseSummary)
	t.Route = p.Text("console.attack-route", "from", t.From, "on", t.On)
	if a.First.IsCalledAccident() {
		t.Route = p.Text("console.attack-route-accident", "from", t.From, "on", t.On)
	}
	if a.Header != nil {
		t.Title = p.CaseTitle(a.Header, a.Body, self)
	}
	if a.First.PassedOn || slices.Contains(a.First.Origins, a.First.Victim) {
		t.On = p.Text("console.victim-unnamed")
		t.Route = p.Text("console.attack-route-unnamed", "from", t.From)
	}
	if history.IsLifeAtRisk(&a.First) {
		t.Risk = p.Text("console.attack-risk")
	}
	t.Trail = p.trailText(&a.First)
	if a.Reporters != nil {
		t.Reported = p.Text("console.attack-reported-by", "parties", p.PartyNames(a.Reporters))
	}
	if t.StepTexts = p.remarksOn(&a.First, t.Lines); t.Advice != "" {
		t.StepTexts = append(t.StepTexts, t.Advice)
	}
	if a.TakenBack != nil {
		t.StepTexts = slices.Concat(t.StepTexts, prose.TakenBack(p.Book, a.TakenBack),
			[]string{p.Text("console.attack-correct-too")})
	}
	if x := &a.First; x.GoesOn() && x.Absence.IsAbsent() {
		t.AskAgain = p.absenceText(x.Absence, x.Victim == self)
		t.StepTexts = append(t.StepTexts, t.AskAgain)
	} else if x.Victim == self && x.Move == casefile.MoveStop && x.Stop != nil && !history.HasReplyDeadline(x) {
		t.AskAgain = p.Text("console.attack-no-deadline", "party", p.PartyName(x.Other))
		t.StepTexts = append(t.StepTexts, t.AskAgain)
	}
	if !t.Ours {
		t.What = ""
	} else if a.Move.Duty != nil {
		t.Due = a.Move.Duty.Deadline
	}
	if d := a.firstDuty(); d != nil && (t.Due == 0 || d.Deadline < t.Due) {
		t.Duties = []dueText{{p.Text("console.owed-by-us") + ": " + p.OwedName(d), d.Deadline}}
	}
	return t
}

// absenceText says why a party cannot answer, and what works instead. weAsk is set if the request
// is ours.
func (p *Formatter) absenceText(a casefile.Absence, weAsk bool) string {
	party := p.PartyName(a.Party)
	switch {
	case a.HasLeft():
		return p.Text("console.attack-left", "party", party)
	case weAsk:
		return p.Text("console.attack-lost", "party", party)
	}
	return p.Text("console.attack-lost-victim", "party", party)
}

// firstDuty returns the duty of ours that is due first among those that a row holds, or nil.
func (a *Attack) firstDuty() (first *desk.DutyView) {
	for n := range a.Owed {
		d := &a.Owed[n]
		if history.WhoOwes(d.Class) == history.OwedByUs && a.holdsDuty(d) && (first == nil || d.Deadline < first.Deadline) {
			first = d
		}
	}
	return first
}

// holdsDuty reports whether the attack's row covers a duty, so that the duty is not listed
// separately. It covers reports, and the reply to a request to stop. The row does not name the
// other state's duties, so those are listed separately once they are overdue.
func (a *Attack) holdsDuty(d *desk.DutyView) bool {
	if d.Class != hotline.DutyReply {
		isHeld := slices.Contains(casefile.ReportDuties, d.Class) || d.Class == hotline.DutyAwaitReply
		return isHeld && (history.WhoOwes(d.Class) == history.OwedByUs || !d.Overdue)
	}
	x := a.File.Find(d.Subject)
	// After an interim reply, the duty's subject is that reply instead of the request.
	if x != nil && x.Kind == hotline.KindReply {
		x = a.File.Find(x.Re)
	}
	return x != nil && slices.Contains(x.Requests, hotline.RequestStop)
}

// holdsStep reports whether the attack's row covers a step that a node lists in one of its cases,
// so that the step is not shown separately. A node reads fewer bodies than a desk, and may be of
// another version, so the desk's own result counts where the two differ.
func (a *Attack) holdsStep(t *Task) bool {
	do := casefile.Action(t.Item.Cause)
	if do == casefile.CorrectOnward { // the node lists it for any correction
		return !slices.ContainsFunc(a.Steps, func(s casefile.Step) bool { return s.Do == do })
	}
	isAbout := func(s casefile.Step) bool { return s.Party == t.Peer }
	isFurther := func(x casefile.Attack) bool { return x.Other == t.Peer }
	return do.IsOfTurn() && (t.Peer == a.First.Other || slices.Contains(a.Victims, t.Peer) ||
		slices.ContainsFunc(a.Steps, isAbout) || slices.ContainsFunc(a.First.Further, isFurther))
}

// IsToldBy reports whether the rows of some attacks hold all that a task stands for, so that no
// other list needs it. They hold no draft, no file to carry, and nothing about which somebody must
// telephone.
func (t *Task) IsToldBy(attacks []Attack) bool {
	if t.Case == nil || t.Signer != "" || t.Item.Step == desk.StepTelephone || t.Correction != nil || t.ToCarry {
		return false
	}
	step := casefile.Action(t.Item.Cause)
	var held uint64
	for n := range attacks {
		a := &attacks[n]
		if a.Status != t.Status || t.Count <= 1 && !slices.Contains(a.Cases, *t.Case) {
			continue
		}
		if t.Count <= 1 && a.holdsStep(t) {
			return true
		}
		for _, s := range a.Steps {
			if t.Count > 1 && step.IsOfTurn() && s.Do == step && s.Party == t.Peer {
				held++
			}
		}
		for _, d := range a.Owed {
			if t.Item.Cause == desk.CauseDuty && d.Class == t.Class && d.Peer == t.Peer && d.Precedence == t.Precedence &&
				(t.Count > 1 || d.Subject == t.Subject) && a.holdsDuty(&d) {
				held++
			}
		}
	}
	return held >= max(1, t.Count)
}

// Standing words the last word of a case, which is that of its gravest attack, and its next move.
func (p *Formatter) Standing(c *Case, self hotline.Party) Standing {
	if len(c.Attacks) == 0 {
		return p.sayUncarried(p.standing(nil, nil, self, c.Movers, c.Move), &c.CaseSummary)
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
	return p.sayUncarried(p.standing(&gravest, victims, self, c.Movers, c.Move), &c.CaseSummary)
}

func (p *Formatter) standing(a *casefile.Attack, victims []hotline.Party, self hotline.Party, movers []hotline.Party,
	move CaseAction) Standing {
	s := Standing{Ours: slices.Contains(movers, self)}
	if a != nil {
		s.Sentence, s.Source = p.sentenceOn(a, p.PartyNames(victims))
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
	s.What = codebook.Sentence(p.moveText(a, &move))
	return s
}

// moveText says what a move is. a is its attack, or nil.
func (p *Formatter) moveText(a *casefile.Attack, move *CaseAction) string {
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

// OwedName names the statement that fulfils a duty of either side, such as "Final report".
func (p *Formatter) OwedName(d *desk.DutyView) string {
	return codebook.Sentence(p.owedName(d.Class)) + p.DutySeatSuffix(d.Seat)
}

func (p *Formatter) owedName(d hotline.Duty) string {
	kind := d.Awaits().FulfilledBy()
	switch d {
	case hotline.DutyConsult, hotline.DutyAwaitConsult: // answered by a reply too, but it must not pass for an inquiry
		return p.Duty(d)
	case hotline.DutyDeliver:
		return p.Label("receipt")
	case hotline.DutyAcknowledge, hotline.DutyAwait:
		kind = hotline.KindAcknowledgement
	}
	if kind = cmp.Or(d.FulfilledBy(), kind); kind == 0 {
		return p.Duty(d)
	}
	return p.KindName(kind)
}
