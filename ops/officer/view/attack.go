package view

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/internal/prose"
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
	// Further holds the attacks as they stand with the states whose answers we must pass back.
	Further []casefile.Attack
	// Header and Body are those of the statement that names the case, or nil.
	Header *hotline.Header
	Body   hotline.Body
	TLP    hotline.TLP     // the strictest label that the row draws on
	Movers []hotline.Party // as in [Case]; nil after the end, once we have passed that on
	Move   CaseAction
	Steps  []casefile.Step // those without a deadline, and passing an answer back
	Calm   bool            // we have done our part, and the asker has not objected
	Count  int             // always 1; kept for programs written when a row could stand for several attacks
	// Untold holds those of Cases whose state we have still to tell of the end, and
	// Commands the command lines that do so where the node has no task for it.
	Untold   []hotline.CaseID
	Commands []string
	// Listings works out the addresses of the case on demand. It is no function, because desks
	// compare rows to find out whether anything has changed.
	Listings interface{ Addresses() []indicators.Listing } `json:"-"`
}

// Standing says how an attack or a case stands, in the same words on every screen.
type Standing struct {
	Sentence string              // the last word; "" if there is no attack
	Source   *casefile.Statement // the newest statement that Sentence tells, or nil
	Word     *casefile.Attack    // set if Sentence tells a victim's word
	// Who names the parties that must act next, and What their move. Both are "" if nobody must.
	Who, What string
	Ours      bool
	// Advice is for a victim whose request rests on a retracted warning, and otherwise "".
	Advice string
}

// AttackText is the row of an attack in the reader's words.
type AttackText struct {
	Standing
	Title    string
	From, On string       // the states from which the traffic is said to come, and its victims
	Due      hotline.Time // the deadline of What, or 0
	Reported string       // names the third states that told us of the attack, or is ""
	// These hold what the move does not say: our steps, and the first duty of each side.
	StepTexts []string
	Duties    []dueText
}

// dueText names a duty, with its deadline.
type dueText struct {
	Text string
	Due  hotline.Time
}

// AttackText words the row of an attack for a party.
func (p *Formatter) AttackText(a *Attack, self hotline.Party) AttackText {
	t := AttackText{Standing: p.standing(&a.First, a.Victims, self, a.Movers, a.Move), Title: p.Text("console.case-untitled"),
		From: cmp.Or(p.PartyNames(a.First.Origins), "?"), On: p.PartyNames(a.Victims)}
	if a.Header != nil {
		t.Title = p.CaseTitle(a.Header, a.Body, self)
	}
	if a.First.PassedOn || slices.Contains(a.First.Origins, a.First.Victim) {
		t.On = "?" // no statement names the victim
	}
	for _, x := range a.Further {
		if x.Reply != nil {
			t.Sentence += " · " + p.replyTo(&x)
			if x.Reply.Time > t.Source.Time {
				t.Source = x.Reply
			}
		}
	}
	if a.Reporters != nil {
		t.Reported = p.Text("console.attack-reported-by", "parties", p.PartyNames(a.Reporters))
	}
	if t.Advice != "" {
		t.StepTexts = append(t.StepTexts, t.Advice)
	}
	for _, s := range a.Steps {
		if text := p.stepInRow(&a.First, &s); text != "" && !slices.Contains(t.StepTexts, text) {
			t.StepTexts = append(t.StepTexts, text)
		}
	}
	for _, side := range []Side{Ours, Theirs} {
		d := a.firstDuty(side)
		heading := map[Side]codebook.Key{Ours: "console.owed-by-us", Theirs: "console.owed-by-them"}[side]
		if d != nil && (a.Move.Duty == nil || a.Move.Duty.Class != d.Class) {
			t.Duties = append(t.Duties, dueText{p.Text(heading) + ": " + p.OwedName(d), d.Deadline})
		}
	}
	if a.Move.Duty != nil {
		t.Due = a.Move.Duty.Deadline
	}
	return t
}

// stepInRow words a step without what the last word and the move of its row say. It returns "" if
// they say all of it.
func (p *Formatter) stepInRow(a *casefile.Attack, s *casefile.Step) string {
	switch {
	case s.Party == a.Other && (s.Do == casefile.Confirm || s.Do == casefile.ConfirmEnd),
		s.Party == a.Victim && s.Do == casefile.AwaitEnd:
		return ""
	case s.Party == a.Victim && s.Do == casefile.LookAgain:
		return p.Text("console.attack-look-again", "party", p.PartyName(s.Party))
	}
	return p.Trouble(&desk.Item{Cause: desk.Cause(s.Do), DutyRow: desk.DutyRow{Duty: desk.DutyView{Class: s.Duty, Peer: s.Party}}})
}

// firstDuty returns the duty of one side that is due first among those that a row holds, or nil.
func (a *Attack) firstDuty(side Side) (first *desk.DutyView) {
	for n := range a.Owed {
		d := &a.Owed[n]
		if WhoOwes(d.Class) == side && a.holdsDuty(d) && (first == nil || d.Deadline < first.Deadline) {
			first = d
		}
	}
	return first
}

// holdsDuty reports whether a duty of its case belongs in the row. What we must acknowledge has a
// card instead. A request that we do anything but stop has a row of its own, and so has each seat
// that we wait for.
func (a *Attack) holdsDuty(d *desk.DutyView) bool {
	if d.Class == hotline.DutyAwait && d.Seat != 0 {
		return false
	}
	x := a.File.Find(d.Subject)
	return slices.Contains(casefile.ReportDuties, d.Class) || d.Class == hotline.DutyAwaitReply ||
		d.Class == hotline.DutyReply && x != nil && slices.Contains(x.Requests, hotline.RequestStop) ||
		(d.Class == hotline.DutyAwait || d.Class == hotline.DutyDeliver) && (x == nil || x.Kind != hotline.KindAcknowledgement)
}

// IsToldBy reports whether the rows of some attacks hold all that a task stands for, so that no
// other list needs it. They hold no draft, and nothing about which somebody must telephone.
func (t *Task) IsToldBy(attacks []Attack) bool {
	if t.Case == nil || t.Signer != "" || t.Item.Step == desk.StepTelephone || t.Correction != nil {
		return false
	}
	step := casefile.Action(t.Item.Cause)
	var held uint64
	for n := range attacks {
		a := &attacks[n]
		if a.Status != t.Status || t.Count <= 1 && !slices.Contains(a.Cases, *t.Case) {
			continue
		}
		for _, s := range a.Steps {
			if s.Do == step && s.Party == t.Peer && (t.Count > 1 || s.About.ID == t.Subject) {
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
		return p.standing(nil, nil, self, c.Movers, c.Move)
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
	return p.standing(&gravest, victims, self, c.Movers, c.Move)
}

func (p *Formatter) standing(a *casefile.Attack, victims []hotline.Party, self hotline.Party, movers []hotline.Party,
	move CaseAction) Standing {
	s := Standing{Ours: slices.Contains(movers, self)}
	if a != nil {
		s.Sentence, s.Source = p.lastWord(a, p.PartyNames(victims)), a.Last
		if a.Traffic == casefile.Ended || a.GoesOn() && a.Says == hotline.TrafficContinues {
			s.Word = a
		}
	}
	if a != nil && a.GoesOn() && a.Retraction != nil {
		if a.Retraction.Time > a.Last.Time {
			s.Source = a.Retraction
		}
		if a.Victim == self && a.Stop != nil && a.Says == 0 {
			s.Advice = p.Text("console.stands-reconsider")
		}
	}
	switch {
	case movers == nil:
		return s
	case s.Ours:
		s.Who = p.Text("console.move-ours")
	default:
		s.Who = p.Text("console.move-theirs", "parties", p.PartyNames(movers))
	}
	switch {
	case move.Duty != nil:
		s.What = p.OwedName(move.Duty)
	case move.Form != 0:
		s.What = p.KindName(move.Form)
	default:
		s.What = p.Text(moveTexts[casefile.Move(move.Do)])
	}
	s.What = codebook.Sentence(s.What)
	return s
}

var moveTexts = map[casefile.Move]codebook.Key{casefile.MoveStop: "console.move-stop", casefile.MoveAsk: "console.move-ask",
	casefile.MoveConfirm: "console.move-confirm", casefile.MoveDecide: "console.move-decide",
	casefile.MoveTell: "console.move-relay-end"}

var replyTexts = map[casefile.Answer]codebook.Key{
	casefile.SaidStopped: "console.stands-stopped",
	casefile.NotFound:    "console.stands-not-found",
	casefile.NotOurs:     "console.stands-not-ours",
	casefile.LeadsOn:     "console.stands-leads-on",
	casefile.Declined:    "console.stands-declined",
	casefile.NoResult:    "console.stands-answered",
}

// lastWord says how an attack stands. A later reply does not hide the victim's word that the
// traffic continues, and that word does not hide a refusal.
func (p *Formatter) lastWord(a *casefile.Attack, victims string) string {
	victim, other := p.PartyName(a.Victim), p.PartyName(a.Other)
	switch a.Traffic {
	case casefile.Ended:
		return p.Text("attention.ended", "party", victim)
	case casefile.ReportedEnded:
		if a.Last.Kind == hotline.KindFinal {
			return p.Text("console.stands-final", "party", other, "parties", victims)
		}
		return p.Text("console.stands-reported-ended", "party", other)
	case casefile.TakenBack:
		return p.Text("console.case-retracted")
	case casefile.EndNotConfirmed:
		return p.Text("console.case-unconfirmed")
	}
	var parts []string
	if a.LifeAtRisk != nil {
		parts = append(parts, p.PartyName(a.LifeAtRisk.From)+": "+p.Text("phrase.lives"))
	}
	switch {
	case a.Traffic == casefile.Unclear:
	case a.Says == hotline.TrafficContinues:
		parts = append(parts, p.Text("attention.continues", "party", victim))
	case a.Answer == casefile.Awaited:
		parts = append(parts, p.Text("console.stands-asked", "party", victim, "other", other))
	case a.Reply != nil:
	case a.Resumed:
		parts = append(parts, p.Text("console.stands-resumed", "party", other))
	case a.Report != nil:
		parts = append(parts, p.Text("console.stands-reported", "party", other, "parties", victims))
	default:
		parts = append(parts, p.Text("console.stands-warned", "party", other, "parties", victims))
	}
	if a.Reply != nil && (!a.Disputed || a.Answer == casefile.Declined) {
		parts = append(parts, p.replyTo(a))
	}
	if a.Retraction != nil {
		parts = append(parts, p.Text("console.stands-retracted", "party", other))
	}
	if a.Unread > 0 && !a.Known() {
		parts = append(parts, p.Text("attention.word-unknown", "party", victim))
	}
	return strings.Join(parts, " · ")
}

// replyTo words the reply to the request to stop an attack, with the ground of a refusal.
func (p *Formatter) replyTo(a *casefile.Attack) string {
	party := p.PartyName(a.Other)
	parts := []string{p.Text(replyTexts[a.Answer], "party", party)}
	if a.Answer != casefile.Declined {
		return parts[0]
	}
	// The codes of a refusal always say "we decline", even where a state only passes one back.
	if a.Trail != nil {
		parts[0] = p.Text("console.stands-declined-on-trail", "party", party)
		if to := hotline.AsReply(a.Trail.Body).LeadsTo; to != "" {
			parts = append(parts, p.Text("console.stands-trail", "party", p.PartyName(to)))
		}
	}
	if prose.PassesRefusalBack(hotline.AsReply(a.Reply.Body)) {
		parts[0] = p.Text("console.stands-passed-back", "party", party)
	}
	if ground := prose.Ground(p.Book, a, party); ground != "" {
		parts = append(parts, ground)
	}
	return strings.Join(parts, " · ")
}

// OwedName names the statement that fulfils a duty of either side, such as "Final report".
func (p *Formatter) OwedName(d *desk.DutyView) string {
	return codebook.Sentence(p.owedName(d.Class)) + p.DutySeatSuffix(d.Seat)
}

func (p *Formatter) owedName(d hotline.Duty) string {
	awaited, _ := strings.CutPrefix(d.String(), "await-")
	kind, _ := hotline.KindByName(awaited)
	switch d {
	case hotline.DutyConsult, hotline.DutyAwaitConsult: // answered by a reply too, but it must not pass for an inquiry
		return p.Duty(d)
	case hotline.DutyDeliver:
		return p.Label("receipt")
	case hotline.DutyAcknowledge:
		kind = hotline.KindAcknowledgement
	case hotline.DutyAwaitAssist:
		kind = hotline.KindAssistanceResponse
	}
	if kind = cmp.Or(d.FulfilledBy(), kind); kind == 0 {
		return p.Duty(d)
	}
	return p.KindName(kind)
}
