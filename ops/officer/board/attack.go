package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// AttackRow is what one case tells of an attack. Screens show it only as part of a [Situation].
type AttackRow struct {
	words.CaseSummary // Owed holds only the duties that concern the row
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
	Move   words.CaseAction
	Steps  []casefile.Step // the next steps, as this desk works them out; see holdsStep
	Calm   bool            // we have done our part, and the asker has not objected
	// Untold holds those of Cases in which we have still to tell the other party that the attack
	// has ended.
	Untold   []hotline.CaseID
	Commands []string // the command lines that take our turn, except for a reply
	// Flood is set if we have asked other states about the same attack at the same time. The rows
	// in a flood have none.
	Flood *Flood `json:"-"`
	// Listings works out the addresses of the case on demand. It is no function, because desks
	// compare rows to find out whether anything has changed.
	Listings interface{ Addresses() []indicators.Listing } `json:"-"`

	// isUncertain is set if the row lacks a statement that decides how the attack stands; see
	// [Situation.Redacted].
	isUncertain bool
}

// holdsDuty reports whether the attack's row covers a duty, so that the duty is not listed
// separately. It covers reports, and the reply to a request to stop. The row does not name the
// other state's duties, so those are listed separately once they are overdue.
func (a *AttackRow) holdsDuty(d *desk.DutyView) bool {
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
func (a *AttackRow) holdsStep(t *Task) bool {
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
func (t *Task) IsToldBy(attacks []AttackRow) bool {
	if t.Case == nil || t.Kind == DraftTask || t.Item.Step == desk.StepTelephone || t.Correction != nil || t.Kind == CarryTask {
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
