package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// This file is the third step, after events.go and table.go. From what each side has said last, it
// works out who must act next, and how.

// LastWord is the newest statement with which one side has changed the state of an attack. A free
// text does not count, and neither does a report that only repeats an earlier one.
type LastWord struct {
	*Statement
	Means Meaning
	// Answer is set if the word is an answer, and so passes the turn to the victim.
	Answer Answer
	// OnTrail is set if its author had said before that the trail leads to another state.
	OnTrail bool
}

// Meaning is what a word says.
type Meaning uint8

// The meanings of a word.
const (
	Warns          Meaning = iota + 1 // or reports as a third state
	NamesSource                       // that nobody has named before
	NamesTraffic                      // from a known source
	MarksOngoing                      // after a report marked "contained" or "ended"
	MarksContained                    // in a report
	MarksEnded                        // likewise; or sends a final report that cannot be read
	AsksToStop
	SeesTraffic        // the victim says that it continues
	SeesTrafficAndAsks // it says so, and then asks to stop
	SeesEnd
	Answers // in a reply, or with the phrase that it has stopped the traffic
)

// WordOf returns the last word of one side. Its Statement is nil if that side has not spoken.
func (a *Attack) WordOf(p hotline.Party) LastWord {
	for _, w := range a.LastWords {
		if w.From == p {
			return w
		}
	}
	return LastWord{}
}

// Move is what an attack needs next.
type Move string

// The moves in an attack.
const (
	MoveStop    Move = "stop"    // stop the traffic
	MoveReport  Move = "report"  // the warner goes on reporting; the ledger knows what is due
	MoveConfirm Move = "confirm" // the victim says what it sees
	MoveDecide  Move = "decide"  // the victim chooses what to do about a refusal
	MoveAsk     Move = "ask"     // the victim asks the origin to stop, or says what it sees
	MoveTell    Move = "tell"    // pass on what one state has said to another
)

// takeTurn decides who must act, and the step of each side. The turn is the victim's if the newest
// word is an answer, and otherwise the other state's. While only a third state has reported the
// attack, it is always the addressee's.
//
// Once the victim has said "continues", both sides have a step until it says "ended", whoever has
// the turn. Scripts read these steps to learn that the victim still complains.
func (a *Attack) takeTurn() {
	newest := cmp.Or(a.LastWords...)
	mover, move := a.Other, MoveStop
	switch {
	case a.Report != nil && slices.Contains(a.Origins, a.Victim):
		mover = a.Victim
	case a.Report != nil:
		mover, move = a.Victim, MoveAsk
	case newest.Answer == Declined:
		mover, move = a.Victim, MoveDecide
	case newest.Answer != "":
		mover, move = a.Victim, MoveConfirm
	case a.Traffic != Seen:
		move = MoveReport
	}
	if a.GoesOn() {
		a.Movers, a.Move = []hotline.Party{mover}, move
	}
	if a.Report != nil {
		return
	}

	var complaint *Statement // what the other state has not yet answered, apart from a request
	about := a.About
	switch {
	case a.Says == hotline.TrafficContinues:
		complaint, about = a.Word, a.wordAbout
		a.victimStep = a.stepToConfirm(ConfirmEnd, about, complaint)
	case a.GoesOn() && mover == a.Victim:
		a.victimStep = a.stepToConfirm(Confirm, about, newest.Statement)
	case a.Traffic != Seen && a.unconfirmed != nil:
		a.victimStep = a.stepToConfirm(Confirm, about, a.unconfirmed)
	}
	isRequest := newest.Means == AsksToStop || newest.Means == SeesTrafficAndAsks
	if newest.Statement != nil && newest.From == a.Victim && a.Traffic == Seen && !isRequest {
		complaint = newest.Statement
	}
	if complaint == nil {
		return
	}
	do, q := AwaitEnd, a.file.request(about, a.Other)
	if mover == a.Other && (q == nil || q.Concluded()) && !a.file.hasWritten(a.Other, a.Victim, complaint) {
		do = LookAgain
	}
	a.otherStep = newStep(do, a.Victim, about, complaint)
}

// stepToConfirm returns the victim's step. The ledger takes a confirmation about a request only
// after a reply. Until then the victim must use a phrase, and the step refers to cause instead of
// the request.
func (a *Attack) stepToConfirm(do Action, about, cause *Statement) *Step {
	if q := a.file.request(about, a.Other); q != nil && q.Answers == nil {
		about = cause
	}
	return newStep(do, a.Other, about, cause)
}

// stepOf returns the step of one side, or nil.
func (a *Attack) stepOf(p hotline.Party) *Step {
	if p == a.Victim {
		return a.victimStep
	}
	return a.otherStep
}

// OwesReply reports whether the newest request to stop still awaits its last reply.
func (a *Attack) OwesReply() bool { return a.Stop != nil && !a.Stop.Concluded() }

// FirstReplyStep returns the step of a party that has not replied at all to a request to stop, or
// nil. After a correction that can be so while the turn is the victim's.
func (a *Attack) FirstReplyStep(self hotline.Party) *Step {
	if a.Other != self || !a.GoesOn() || !a.OwesReply() || a.Further != nil || a.Stop.Answer != nil {
		return nil
	}
	return a.Stop.stepToReply()
}

// IsInsisted reports whether the victim has spoken again after the other state said that it would
// not or could not stop the traffic, and has not asked anew. That state then owes no reply, but can
// send a message.
func (a *Attack) IsInsisted() bool {
	return a.Move == MoveStop && a.otherStep != nil && !a.OwesReply() && a.WordOf(a.Other).Answer.isNegative()
}

// IsCalmFor reports whether a party that was asked to stop has done its part, and the asker has not
// objected since. A party that has written back to a victim who insists has done its part too.
// Otherwise any state could keep urgent tasks on that party's desk just by insisting.
func (a *Attack) IsCalmFor(p hotline.Party) bool {
	if p != a.Other || a.LifeAtRisk != nil {
		return false
	}
	if a.IsInsisted() {
		return a.Step != nil && a.Step.Do.Rests()
	}
	return a.Move == MoveConfirm && (a.Answer == SaidStopped || a.Answer == NotOurs || a.Answer == LeadsOn)
}

// setTurnFor adds what only one party's desk knows: its step, and the trail that leads through it.
func (a *Attack) setTurnFor(v *Viewpoint) {
	if a.Other == v.Self {
		t := v.trailOf(a)
		for _, further := range t.further {
			a.Further = append(a.Further, *further)
		}
		isLive := a.GoesOn() || slices.ContainsFunc(t.further, (*Attack).GoesOn)
		if step := t.nextToPass(); step != nil && isLive {
			a.Movers, a.Move, a.Step = []hotline.Party{v.Self}, MoveTell, step
			return
		}
		if parties := t.awaited(); parties != nil && a.GoesOn() {
			a.Movers, a.Move = parties, MoveStop
			return
		}
	}
	switch {
	case !slices.Contains(a.Movers, v.Self):
	case a.Other == v.Self && a.OwesReply():
		a.Step = a.Stop.stepToReply()
	default:
		a.Step = a.stepOf(v.Self)
	}
}

// hasWritten reports whether officers of one party have written to another after x.
func (f *File) hasWritten(from, to hotline.Party, x *Statement) bool {
	return f.line(from, to).words.position() > x.position()
}

// NewerMessage returns the newest statement between the two sides, if officers wrote it after the
// newest word. Otherwise it returns nil.
func (a *Attack) NewerMessage() *Statement {
	return a.NewerMessageBut(func(*Statement) bool { return false })
}

// NewerMessageBut is like NewerMessage, but skips some statements.
func (a *Attack) NewerMessageBut(skip func(*Statement) bool) *Statement {
	if a.file == nil {
		return nil
	}
	since := 0
	for _, w := range a.LastWords {
		since = max(since, w.at)
	}
	for _, x := range slices.Backward(a.file.Statements[since:]) {
		isBetween := x.From == a.Victim && slices.Contains(x.To, a.Other) || x.From == a.Other && slices.Contains(x.To, a.Victim)
		if isBetween && a.Holds(x) && isMessage(x.Kind) && !a.file.Retracted(x) && !skip(x) {
			return x
		}
	}
	return nil
}

// RetractedAnswer looks for an answer that the other state has retracted, and that is newer than
// what now counts as its last word. It returns the retraction, or nil. If there is one, the state
// may no longer mean that older word. saidStopped reports whether the retracted answer said that
// the traffic had been stopped.
func (a *Attack) RetractedAnswer() (by *Statement, saidStopped bool) {
	if a.file == nil {
		return nil, false
	}
	since := a.WordOf(a.Other).Statement.position()
	for _, x := range slices.Backward(a.file.Statements[since:]) {
		if x.From == a.Other && slices.Contains(x.To, a.Victim) && x.givesOutcomeOfStop() && a.file.Retracted(x) {
			return a.file.Retraction(x.From, x.ID), x.SaysStopped()
		}
	}
	return nil, false
}

// SaysStopped reports whether x says that its author has stopped the traffic, with the outcome of a
// request or with [PhraseStopped].
func (x *Statement) SaysStopped() bool {
	done := hotline.Outcome{Request: hotline.RequestStop, Result: hotline.ResultDone}
	return x.stopped || slices.Contains(x.Outcomes, done)
}

func (x *Statement) givesOutcomeOfStop() bool {
	return x.stopped || slices.ContainsFunc(x.Outcomes, func(o hotline.Outcome) bool { return o.Request == hotline.RequestStop })
}
