package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file ends duties that an amendment made obsolete: either the convention no longer has their
// deadline (SPEC §6.12), or the other party has left or become an observer (SPEC §6.3 rules 12 and
// 13).

// isParticipant reports whether p exchanges statements by the convention in force at t.
func (s *State) isParticipant(p hotline.Party, t hotline.Time) bool {
	return s.Convention(t).May(p, hotline.ActSpeak)
}

// isOwedByPeer reports whether a duty only times something that the peer must do.
func isOwedByPeer(d *Duty) bool { return d.Class == hotline.DutyDeliver || d.Class.Provisional() }

// hasOtherPartyLeft reports whether the other side of a duty is gone under the convention in force
// at t: there is no party left to owe it to, or to expect the awaited statement from.
func (s *State) hasOtherPartyLeft(d *Duty, t hotline.Time) bool {
	switch {
	case d.Class == hotline.DutyAlert:
		k := s.caseByID(d.Case)
		return k != nil && len(s.filterParticipatingParties(k.findNotifiableAssessment(d.Subject).Untold, t)) == 0
	case d.Class == hotline.DutyRatify:
		alert := s.caseByID(d.Case).findStatement(d.Subject)
		return alert != nil &&
			!slices.ContainsFunc(alert.To, func(p hotline.Party) bool { return s.isParticipant(p, t) })
	case d.Class.Provisional() && !s.isParticipant(s.self, t):
		return true
	}
	return d.Peer != "" && !s.isParticipant(d.Peer, t)
}

// isEndedByAmendment reports whether an amendment of the convention ended the duty before its next
// timer, which then makes no entry. The answer may depend only on the timer's due time, because a
// replay does not know when the timer fired.
func (s *State) isEndedByAmendment(d *Duty) bool {
	clock := &d.Clocks[d.Next]
	c := s.Convention(clock.Due)
	switch d.Class {
	case hotline.DutyLineTest, hotline.DutyLineReply:
		return false // line tests and their replies end anyway when their only timer fires
	case hotline.DutyLineAnswered, hotline.DutyLineHeard:
		return !s.requiresLineTests(c, d.Peer) || c.Terms.LineAlarm == 0
	case hotline.DutyWatchTest:
		return !s.requiresLineTests(c, d.Peer) || c.Terms.WatchTest == 0
	case hotline.DutyContacts:
		return c.Terms.Contacts == 0 || c.Observes(s.self)
	case hotline.DutyAlert:
		return d.Overdue && s.hasOtherPartyLeft(d, clock.Due)
	case hotline.DutyAcknowledge:
		// Rungs before the deadline still fire, to wake the officers who must read the statement.
		return clock.Permille >= hotline.Deadline && s.hasOtherPartyLeft(d, clock.Due)
	}
	if isOwedByPeer(d) { // keep waiting until the deadline, so that a missing answer is recorded
		return (d.Overdue || d.Class.Provisional() && !s.isParticipant(s.self, clock.Due)) &&
			s.hasOtherPartyLeft(d, clock.Due)
	}
	return s.hasOtherPartyLeft(d, clock.Due)
}

// reopenDutyAfterAmendment drops a duty that an amendment ended and opens its replacement under the
// new version of the convention. Like isEndedByAmendment, it may depend only on the clock's due
// time.
func (r *commandRun) reopenDutyAfterAmendment(d *Duty) {
	then := &commandRun{s: r.s, c: r.c, t: d.Clocks[d.Next].Due, res: r.res}
	r.advanceTimeWithoutEntry(then.t)
	r.s.cancelObsoleteDuty(d)
	switch d.Class {
	case hotline.DutyLineAnswered, hotline.DutyLineHeard:
		then.startLineAlarmTimer(r.s.pairs[d.Peer], d.Class, hotline.ID{})
	case hotline.DutyWatchTest:
		then.scheduleWatchTest(r.s.pairs[d.Peer])
	case hotline.DutyContacts:
		then.openContactTestDuty()
	}
}

// hasSameAddressees reports whether to lists the addressees of our earlier statement, with or
// without those that no longer take part. A party that has left must not block a follow-up to the
// others (CORE §4.4, §4.21).
func (s *State) hasSameAddressees(to []hotline.Party, earlierStatement *Known, now hotline.Time) bool {
	return slices.Equal(to, earlierStatement.To) ||
		slices.Equal(to, s.filterParticipatingParties(earlierStatement.To, now))
}

// referencedStatementAddressees returns the addressees of the statement that a local retraction or
// ratification is about. The scope of the new statement names them all (SPEC §7.3).
func (s *State) referencedStatementAddressees(h *hotline.Header) []hotline.Party {
	if h.Kind != hotline.KindRetract && h.Kind != hotline.KindRatification {
		return nil
	}
	if what := s.caseByID(h.Case).findStatement(*h.Re); what != nil {
		return what.To
	}
	return nil
}

// endObsoleteDuties runs when a new version of the convention comes into force. It ends the duties
// whose other side is gone and whose clocks have all fired. Those with a clock left end when it
// fires.
func (r *commandRun) endObsoleteDuties() {
	s := r.s
	c := s.Convention(r.t)
	if c == nil || c.Version <= s.amendedTo {
		return
	}
	s.amendedTo = c.Version
	r.advanceTimeWithoutEntry(min(r.t, c.ValidFrom))
	for _, d := range s.OpenDuties() {
		if d.Next == len(d.Clocks) && s.hasOtherPartyLeft(d, r.t) {
			s.cancelObsoleteDuty(d)
		}
	}
}
