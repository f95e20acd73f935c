package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// A case without the rota hides its party's ladders, rungs and pages (SPEC §7.6 rule 12). Every
// ladder has a rung at the deadline, and the convention alone says when that is. So the replay
// gives each duty only that clock, and still finds every deadline that is missed or left out.
//
// Two decisions do depend on the other rungs: when a duty ends whose other side has left, and when
// a case is forgotten in which an answer never came. The replay accuses nobody of those.

// hidesRota reports whether ladders, pages and all rungs but the deadline are hidden.
func (p *Part) hidesRota() bool { return p != nil && p.WithoutRota }

// unknownLadder stands in for a hidden ladder.
var unknownLadder = &hotline.Ladder{Owing: deadlineOnlyLadder("", nil), Receiving: deadlineOnlyLadder("", nil)}

// copyRung copies what only the ladder determines from a logged due entry into the expected one.
func copyRung(wantContent, loggedContent any) (updatedContent any) {
	due, expected := wantContent.(*hotline.Due)
	given, logged := loggedContent.(*hotline.Due)
	if !expected || !logged {
		return wantContent
	}
	same := *due
	same.Clock, same.Office, same.Targets = given.Clock, given.Office, given.Targets
	return &same
}

// doubtHiddenRungs runs before each entry. If a hidden rung may have ended a duty, it makes all
// later differences uncertain. It returns an uncertain difference if even an entry that matches
// could mean something else to the ledger than to the replay.
func (r *Replay) doubtHiddenRungs(index uint64, e *hotline.Entry) error {
	s := r.s
	if !s.part.hidesRota() {
		return nil
	}
	r.incomplete = r.incomplete || s.endedDespiteRungs
	k := s.caseByID(s.part.Case)
	if k == nil {
		return nil
	}

	for _, d := range k.Duties {
		hasLeft := func(at hotline.Time) bool { return s.hasOtherPartyLeft(d, at) }
		firstRung := min(d.Opened, d.Deadline) // a late assessment opens a duty whose deadline is past
		if d.Class.ClimbsLadder() && s.holdsUnderSomeVersion(firstRung, e.Time, hasLeft) {
			r.incomplete = true
		}
	}

	switch {
	case e.Scope.Case == nil || e.Type == hotline.EntryDue:
		return nil
	case r.incomplete && s.hasPartyReturned(k, e.Time):
		return &Difference{Index: index, Uncertain: true,
			Text: "a party has left and returned, and the hidden ladder decides which duties outlasted that"}
	case s.mayBeKeptByHiddenRung(k, e.Time):
		return &Difference{Index: index, Uncertain: true,
			Text: "the hidden ladder decides whether the case was forgotten by then"}
	}
	return nil
}

// holdsUnderSomeVersion asks holds about one time under each version of the convention that was in
// force between two times, and reports whether any answer is true.
func (s *State) holdsUnderSomeVersion(from, to hotline.Time, holds func(at hotline.Time) bool) bool {
	return slices.ContainsFunc(s.conventions, func(c *hotline.SignedConvention) bool {
		return c.ValidFrom <= to && holds(max(c.ValidFrom, from))
	})
}

// hasPartyReturned reports whether a party of the case takes part at t, but did not all the time
// since the case was opened.
func (s *State) hasPartyReturned(k *Case, t hotline.Time) bool {
	return slices.ContainsFunc(slices.Concat(k.Parties, k.Untold, []hotline.Party{s.self}), func(p hotline.Party) bool {
		isAbsent := func(at hotline.Time) bool { return !s.isParticipant(p, at) }
		return !isAbsent(t) && s.holdsUnderSomeVersion(k.Opened, t, isAbsent)
	})
}

// mayBeKeptByHiddenRung reports whether the replay has forgotten a case, or its part with one peer,
// that a rung after the deadline may have kept in memory (SPEC §6.3 rule 11).
func (s *State) mayBeKeptByHiddenRung(k *Case, t hotline.Time) bool {
	return slices.ContainsFunc(k.Duties, func(d *Duty) bool {
		return d.timedOutAwaitingPeer() && (s.isPeerCaseExpired(k, d.Peer, t) || s.isCaseExpired(k, t))
	})
}
