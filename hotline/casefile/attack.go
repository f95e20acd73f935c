package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Attack is the harmful traffic that two parties write about in a case. One party is the victim.
// The other has been asked by the victim about the traffic, has warned the victim, or has reported
// the traffic to it as a third state.
//
// Statements become events (events.go), and events change this state (table.go). A statement that
// has changed it is called a word, as in "the victim's last word". The newest word says whose turn
// it is (turn.go). Every list, form, page and count reads the result.
//
//	event                                     Traffic becomes     Answer becomes
//	------------------------------------------------------------------------------------------
//	the first warning or report               Reported, unless
//	                                          it is Seen
//	the other state names a new source, or    Reported, unless    none
//	traffic after its answer or the end, or   it is Seen
//	gives a worse mark
//	it changes its mark to "ended", or        ReportedEnded, if
//	gives a final report with that mark       it is Reported
//	it changes its mark to "contained" or                         Marked (*)
//	"ended" after the victim has spoken
//	it signs PhraseStopped                                        SaidStopped (*)
//	a reply, also an interim one, gives an                        that outcome
//	outcome for the newest request to stop
//	the victim asks to stop                   Seen                Awaited
//	the victim says "continues", or adds      Seen                Disputed, if there is one
//	traffic after the last answer and end
//	it adds any traffic after a refusal,                          Disputed
//	"not found" or "not ours"
//	before the end, it adds a new source      Seen                Awaited, if it has asked
//	with older times
//	the victim says "ended"                   Ended               none
//	a correction names a new source                               Awaited, if there is one,
//	                                                              unless Declined or Disputed
//	any other correction                      (only the sources change)
//	any other retraction                      (as if the statement had not been made)
//
//	(*) only while no request to stop awaits its last reply
//
// If a report names a new source or later traffic, the attack goes on, whatever the report's mark
// says. But after a list that cannot be read, no source is known to be new, and the mark "ended"
// holds. A final report that cannot be read counts as marked "ended". When a request is retracted,
// the victim's confirmations about that request no longer count. The victim's phrases still count
// if the other state has ever warned it, even in a warning that was later retracted. They also
// count while another inquiry by the victim stands. If the victim has itself warned the other
// state, that inquiry must be a request to stop.
//
// So nothing that the other state says ends an attack which the victim sees, fresh traffic brings
// any attack back, and somebody must act in each one that goes on.
type Attack struct {
	// Other is the party that has warned Victim, was asked by it, or has reported to it.
	Victim, Other hotline.Party
	// Origins holds the states from which the traffic is said to come. That is Other, unless it has
	// only reported it. It is empty if that report cannot be read.
	Origins []hotline.Party
	// PassedOn is set if Victim only passes on another state's request, and so is no victim itself.
	PassedOn bool
	// Urgency is the highest precedence of the warnings, requests and complaints that stand.
	Urgency hotline.Precedence

	Began  *Statement // the first statement that began the attack, even if it is retracted
	Report *Statement // Other's newest as a third state; nil if anything else has begun the attack
	About  *Statement // the victim's inquiry, if one stands, and otherwise the warning or report
	// Lists holds the warnings, reports, requests to stop and additions that are not retracted, in
	// the order of signing.
	Lists []*Statement
	// Retraction has taken back Other's last warning or report, so that the attack rests on the
	// victim's word alone. It is nil while one stands, and if there was none.
	Retraction *Statement

	// LastWords holds the last word of each side that has spoken, the newer first.
	LastWords []LastWord
	// Natures holds what Other calls the event, and then what Victim does. It is empty unless one
	// of them calls it an accident, or has done so.
	Natures []Nature

	Traffic Traffic
	Last    *Statement // the newest that has changed the traffic or the answer
	Resumed bool       // it was Reported again after an end
	// MayResume is set after an end if a body that was not read could undo it.
	MayResume  bool
	LifeAtRisk *Statement // has said so since the last end; or nil

	// Says is what the victim has last said of the traffic, in Word. It is 0 if the victim has said
	// nothing, or has asked to stop since it reported the end. That report is then FormerEnd.
	Says            hotline.Confirmation
	Word, FormerEnd *Statement
	Unread          int // the victim's newer statements that may hold a phrase, and were not read

	Stop     *Request // the victim's newest request to stop that stands, or nil
	Answer   Answer
	Reply    *Statement // gives Answer; nil while there is none or it is Awaited
	Disputed bool       // the victim has seen the traffic since Reply
	Trail    *Statement // the newest reply which says that the trail leads on, or nil
	// LeadsTo is the state to which the trail was last said to lead, even if that reply answered an
	// earlier request than Stop.
	LeadsTo hotline.Party

	// Movers are the parties that must act next, and Move is what they must do. Both are zero once
	// a party has left the convention, or if the move needs a party that has lost the case. They
	// are also zero after the attack has ended, unless we have still to pass something on.
	Movers []hotline.Party
	Move   Move
	// Absence names the party that can no longer answer, if any. Only [File.AttacksFor] sets it.
	Absence Absence
	// Only [File.AttacksFor] sets these two. Step is what we should do if it is our turn. It is nil
	// if we only have to go on reporting, or if only a third state has reported the attack. Further
	// holds the same attack as it stands with each party to which we have forwarded the request.
	Step    *Step
	Further []Attack

	History // empty if the victim has never asked to stop

	isVictim            bool       // see pairReader.findRole
	maySee              bool       // a body of the victim was not read, and may name traffic
	answerable          []*Request // the newest request to stop, and the corrections since
	outdated            int        // how many of those, from the first, lack a corrected source
	answeredAt, endedAt hotline.Time
	owesReply           bool       // no event so far was the last reply to Stop
	news                *Statement // the other state's newest statement that the attack goes on

	parts []*Attack           // see parts.go
	held  map[*Statement]bool // of a part: its statements

	file                  *File
	inquiries             []*Request // of the victim to the other state
	wordAbout             *Statement // the inquiry or warning that Word is about
	unconfirmed           *Statement // a last reply about which no confirmation is on record
	victimStep, otherStep *Step
}

// Traffic is what is known of the traffic of an attack. It is empty if no attack has begun.
type Traffic string

// An attack goes on with the first three of these.
const (
	Reported Traffic = "reported" // by a warner or a third state
	Seen     Traffic = "seen"     // by the victim
	// Unclear replaces an end beside an unread message of the victim, which may be a complaint.
	Unclear Traffic = "unclear"

	Ended         Traffic = "ended"          // by the victim's word
	ReportedEnded Traffic = "reported-ended" // by the word of whoever reported it
	TakenBack     Traffic = "taken-back"     // the authors have retracted all that began it
	// EndNotConfirmed means that no duty runs, and nobody has written for [Silence].
	EndNotConfirmed Traffic = "not-confirmed"
)

// Answer is what a state has said to a request to stop. It is empty if none is awaited.
type Answer string

// The answers to a request to stop.
const (
	Awaited     Answer = "awaited"
	SaidStopped Answer = "stopped"
	NotFound    Answer = "not-found"
	NotOurs     Answer = "not-ours"
	LeadsOn     Answer = "leads-on"
	Declined    Answer = "declined"
	NoResult    Answer = "answered" // a last reply that gives none
	Marked      Answer = "marked"   // a report calls the attack contained or ended
)

// isNegative reports whether the state has said that it will not or cannot stop the traffic.
func (a Answer) isNegative() bool { return a == Declined || a == NotFound || a == NotOurs }

// GoesOn reports whether the attack belongs on the lists.
func (a *Attack) GoesOn() bool {
	return a.Traffic == Reported || a.Traffic == Seen || a.Traffic == Unclear
}

// Peer returns the other party of the pair.
func (a *Attack) Peer(self hotline.Party) hotline.Party {
	if a.Victim == self {
		return a.Other
	}
	return a.Victim
}

// Gravity says how much a reader would miss the attack: 0 after its end, then 1, 2 if a state has
// declined to stop it, 3 while its victim says that it continues, and 4 if life is at risk.
func (a *Attack) Gravity() int {
	switch {
	case !a.GoesOn():
		return 0
	case a.LifeAtRisk != nil:
		return 4
	case a.Says == hotline.TrafficContinues:
		return 3
	case a.Answer == Declined:
		return 2
	}
	return 1
}

// Attacks returns all attacks of the case, ended ones too, in the order in which they began. It
// uses only the statements: silence ends none, and other cases play no part.
func (f *File) Attacks() (list []Attack) {
	for _, a := range f.pairs {
		if a.Began != nil && f.Opening().Status != hotline.Test {
			list = append(list, *a)
		}
	}
	return list
}

// AttacksFor returns the attacks of the case as one party's desk has them, ended ones too.
// A third party's reports about different states are attacks of their own there.
// dutyRuns says whether that party's ledger has an open duty in the case.
func (f *File) AttacksFor(v Viewpoint, dutyRuns bool) []Attack {
	list := slices.DeleteFunc(inParts(f.Attacks()), func(a Attack) bool { return a.Victim != v.Self && a.Other != v.Self })
	for n := range list {
		a := &list[n]
		a.Absence = v.absenceIn(a)
		switch {
		case a.GoesOn() && !dutyRuns && f.isSilent(v.Now):
			a.Traffic, a.Movers, a.Move = EndNotConfirmed, nil, ""
		case a.Absence.HasLeft():
			a.Movers, a.Move = nil, ""
		default:
			a.setTurnFor(&v)
		}
		// A victim's loss does not excuse us from stopping the traffic.
		if a.Absence.HasLostLog() && (a.Victim == v.Self || slices.Contains(a.Movers, a.Victim)) {
			a.Movers, a.Move, a.Step = nil, "", nil
		}
	}
	return list
}

func (f *File) isSilent(now hotline.Time) bool {
	return now > f.Statements[len(f.Statements)-1].Time+Silence
}

// Between returns the state between a victim and another party, even if no attack has begun. The
// caller must not change it.
func (f *File) Between(victim, other hotline.Party) *Attack {
	if a := f.pairOf[direction{victim, other}]; a != nil {
		return a
	}
	return &Attack{Victim: victim, Other: other, file: f}
}

// Words returns the state of each pair with self in which a victim's word counts against the other
// party. That needs only a question, but a third state's report is not enough. Those in which the
// traffic continues come first.
func (f *File) Words(self hotline.Party) (list []Attack) {
	for _, a := range f.pairs {
		if (a.Victim == self || a.Other == self) && (a.isVictim || a.Word != nil && a.Report == nil) {
			list = append(list, *a)
		}
	}
	rank := map[hotline.Confirmation]int{hotline.TrafficContinues: -1}
	slices.SortFunc(list, func(a, b Attack) int {
		return cmp.Or(rank[a.Says]-rank[b.Says], cmp.Compare(a.Victim, b.Victim), cmp.Compare(a.Other, b.Other))
	})
	return list
}

// Known reports whether Says can be shown. That the traffic continues stays the last word that was
// read, but an end that may be outdated is no all-clear.
func (a *Attack) Known() bool {
	return a.Says == hotline.TrafficContinues || a.Says == hotline.TrafficEnded && a.Unread == 0
}

// Sealed reports whether the victim says that the traffic continues, and no auditor can see that it
// wants anything.
func (a *Attack) Sealed() bool {
	return a.Says == hotline.TrafficContinues && a.Word.Confirms == 0 && a.Stop == nil
}

// Says returns what a statement says of the traffic as the word of a victim, or 0.
func (f *File) Says(x *Statement) hotline.Confirmation {
	for _, to := range x.To {
		if a := f.Between(x.From, to); a.isVictim && a.Word == x {
			return a.Says
		} else if a.isVictim && !f.correcting[x] {
			return x.Says()
		}
	}
	return x.Confirms
}

// OutdatedBy returns the first request to stop with which a victim has gone back on x, its word to
// a party that the traffic has ended. It returns nil if there is none, or x says something else.
func (f *File) OutdatedBy(x *Statement, to hotline.Party) *Statement {
	for _, c := range f.Between(x.From, to).Changes {
		if q := c.Statement; c.Kind == ChangeAsked && f.Stands(q) && x.Says() == hotline.TrafficEnded && inIssuedOrder(x, q) < 0 {
			return q
		}
	}
	return nil
}

// Confirmable returns the victim's inquiry about which the ledger takes a confirmation, or nil.
// That needs a reply, even one that was retracted.
func (f *File) Confirmable(victim, to hotline.Party) *Statement {
	if q := f.request(f.Between(victim, to).About, to); q != nil && q.Answers != nil {
		return q.Statement
	}
	return nil
}

// Sources returns the addresses, networks and indicators in Lists, sorted.
func (a *Attack) Sources() (values []string) {
	for _, x := range a.Lists {
		values = append(values, x.listed...)
	}
	return sortedSet(values)
}

// Leads returns the replies in which the other state names the next state on the trail, the newest
// first. It leaves out retracted replies. A later answer or request does not outdate one.
func (a *Attack) Leads() (replies []*Statement) {
	for _, q := range a.inquiries {
		for _, x := range q.Answers {
			if hotline.AsReply(x.Body).LeadsTo != "" && !a.file.Retracted(x) {
				replies = append(replies, x)
			}
		}
	}
	slices.SortFunc(replies, inLogOrder)
	slices.Reverse(replies)
	return replies
}

// IsTakenUpBy reports whether the victim of a third state's report, or of an attack that the other
// state has lost, has asked to stop all its sources, in the other attacks. Those then stand for it.
// One does not count for a source that was reported after its end.
func (a *Attack) IsTakenUpBy(others []Attack) bool {
	isLost := a.Absence.HasLostLog() && a.Absence.Party == a.Other
	if a.Report == nil && !isLost {
		return false
	}
	open := a.lastSeen()
	if len(open) == 0 {
		return false
	}
	for _, b := range others {
		if b.Stop == nil || b.Victim != a.Victim || b.Began.Status != a.Began.Status || isLost && !a.isAskedAnewIn(&b) {
			continue
		}
		for _, s := range b.Sources() {
			if b.GoesOn() || b.Traffic == Ended && b.Last.Time > open[s] {
				delete(open, s)
			}
		}
	}
	return len(open) == 0
}

// lastSeen returns when each source was last said to attack. The victim's complaint, or
// a last word that names no source, speaks of all.
func (a *Attack) lastSeen() map[string]hotline.Time {
	var all hotline.Time
	if a.Says == hotline.TrafficContinues || a.GoesOn() && len(a.Last.listed) == 0 {
		all = a.Last.Time
	}
	seen := map[string]hotline.Time{}
	for _, x := range a.Lists {
		for _, s := range x.listed {
			seen[s] = max(seen[s], x.Time, all)
		}
	}
	return seen
}

// Urgency returns that of the most urgent attack in which a party takes part, or ROUTINE. Ended
// ones count, because a complaint brings them back.
func (f *File) Urgency(p hotline.Party) hotline.Precedence {
	urgency := hotline.Routine
	for _, a := range f.Attacks() {
		if a.Victim == p || a.Other == p {
			urgency = min(urgency, a.Urgency)
		}
	}
	return urgency
}

// IsOver reports whether a statement is a warning or a report on it, and the attack has ended for
// all its addressees.
func (f *File) IsOver(id hotline.ID) bool {
	x := f.byID[id]
	return x != nil && IsReport(x.Kind) &&
		!slices.ContainsFunc(x.To, func(p hotline.Party) bool { return !f.Between(p, x.From).hasEnded() })
}

// IsConfirmedOver is like IsOver, but each addressee must have said so itself.
func (f *File) IsConfirmedOver(id hotline.ID) bool {
	x := f.byID[id]
	return f.IsOver(id) && !slices.ContainsFunc(x.To, func(p hotline.Party) bool { return f.Between(p, x.From).Traffic != Ended })
}
