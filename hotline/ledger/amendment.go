package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file ends duties that an amendment made obsolete: either their term was removed (SPEC
// §6.12), or the other party has left or become an observer (SPEC §6.3 rules 12 and 13).

// isParticipant reports whether p exchanges statements by the convention in force at t.
func (s *State) isParticipant(p hotline.Party, t hotline.Time) bool {
	return s.Convention(t).May(p, hotline.ActSpeak)
}

// awaitsPeer reports whether a duty waits for the peer.
func awaitsPeer(d *Duty) bool { return d.Class == hotline.DutyDeliver || d.Class.Provisional() }

// lacksCounterpart reports whether the other side of a duty is gone under the convention in force
// at t: there is no party left to owe it to, or to expect the awaited statement from.
func (s *State) lacksCounterpart(d *Duty, t hotline.Time) bool {
	switch {
	case d.Class == hotline.DutyAlert:
		k := s.caseByID(d.Case)
		return k != nil && len(s.filterParticipants(k.findNotifiableAssessment(d.Subject).Untold, t)) == 0
	case d.Class == hotline.DutyRatify:
		alert := s.caseByID(d.Case).statement(d.Subject)
		return alert != nil && !slices.ContainsFunc(alert.To, func(p hotline.Party) bool { return s.isParticipant(p, t) })
	case d.Class.Provisional() && !s.isParticipant(s.self, t):
		return true
	}
	return d.Peer != "" && !s.isParticipant(d.Peer, t)
}

// isEndedByAmendment reports whether an amendment ended the duty before its next clock, which then
// makes no entry. The answer may depend only on the clock's due time, because a replay knows
// nothing else.
func (s *State) isEndedByAmendment(d *Duty) bool {
	clock := &d.Clocks[d.Next]
	c := s.Convention(clock.Due)
	switch d.Class {
	case hotline.DutyLineTest, hotline.DutyLineReply:
		return false // these duties end when their only clock fires
	case hotline.DutyLineAnswered, hotline.DutyLineHeard:
		return !s.requiresLineTests(c, d.Peer) || c.Terms.LineAlarm == 0
	case hotline.DutyWatchTest:
		return !s.requiresLineTests(c, d.Peer) || c.Terms.WatchTest == 0
	case hotline.DutyContacts:
		return c.Terms.Contacts == 0 || c.Observes(s.self)
	case hotline.DutyAlert:
		return d.Overdue && s.lacksCounterpart(d, clock.Due)
	case hotline.DutyAcknowledge:
		// clocks before the deadline still wake the officers who must read the statement
		return clock.Permille >= hotline.Deadline && s.lacksCounterpart(d, clock.Due)
	}
	if awaitsPeer(d) { // keep waiting until the deadline, so that a missing answer is recorded
		return (d.Overdue || d.Class.Provisional() && !s.isParticipant(s.self, clock.Due)) &&
			s.lacksCounterpart(d, clock.Due)
	}
	return s.lacksCounterpart(d, clock.Due)
}

// replaceAmendedDuty drops a duty that an amendment ended and opens its replacement under the new
// version of the convention. Like isEndedByAmendment, it may depend only on the clock's due time.
func (r *run) replaceAmendedDuty(d *Duty) {
	then := &run{s: r.s, c: r.c, t: d.Clocks[d.Next].Due, res: r.res}
	r.advanceWithoutEntry(then.t)
	r.s.cancelDuty(d)
	switch d.Class {
	case hotline.DutyLineAnswered, hotline.DutyLineHeard:
		then.startLineAlarmTimer(r.s.pairs[d.Peer], d.Class, hotline.ID{})
	case hotline.DutyWatchTest:
		then.scheduleWatchTest(r.s.pairs[d.Peer])
	case hotline.DutyContacts:
		then.scheduleContactCheck()
	}
}

// sameAddressees reports whether to lists the addressees of a local statement, or all of them that
// still take part at t. A party that has left must not block a follow-up to the others (SPEC §4.4,
// §4.21).
func (s *State) sameAddressees(to []hotline.Party, what *Known, t hotline.Time) bool {
	return slices.Equal(to, what.To) || slices.Equal(to, s.filterParticipants(what.To, t))
}

// earlierAddressees returns the addressees of the statement that a local retraction or ratification
// is about. The scope of the new statement names them all (SPEC §7.3).
func (s *State) earlierAddressees(h *hotline.Header) []hotline.Party {
	if h.Kind != hotline.KindRetract && h.Kind != hotline.KindRatification {
		return nil
	}
	if what := s.caseByID(h.Case).statement(*h.Re); what != nil {
		return what.To
	}
	return nil
}

// endObsoleteDuties runs when a new version of the convention comes into force. It ends the duties
// whose other side is gone and whose clocks have all fired. Those with a clock left end when it
// fires.
func (r *run) endObsoleteDuties() {
	s := r.s
	c := s.Convention(r.t)
	if c == nil || c.Version <= s.amendedTo {
		return
	}
	s.amendedTo = c.Version
	r.advanceWithoutEntry(min(r.t, c.ValidFrom))
	for _, d := range s.OpenDuties() {
		if d.Next == len(d.Clocks) && s.lacksCounterpart(d, r.t) {
			s.cancelDuty(d)
		}
	}
}
