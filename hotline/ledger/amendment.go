package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file ends duties that an amendment made obsolete: their term is gone (SPEC §6.12), or the
// party on the other side has left or only observes now, so that the duty cannot be done and is no
// longer owed (SPEC §6.3 rules 12 and 13).

// takesPart reports whether p exchanges statements by the convention in force at t.
func (s *State) takesPart(p hotline.Party, t hotline.Time) bool {
	return s.Convention(t).May(p, hotline.ActSpeak)
}

// awaitsPeer reports whether a duty waits for the peer.
func awaitsPeer(d *Duty) bool { return d.Class == hotline.DutyDeliver || d.Class.Provisional() }

// lacksCounterpart reports whether a duty has no counterpart by the convention in force at t: no
// party to which it is owed, or from which the awaited statement may still come.
func (s *State) lacksCounterpart(d *Duty, t hotline.Time) bool {
	switch {
	case d.Class == hotline.DutyAlert:
		k := s.caseOf(d.Case)
		return k != nil && len(s.takingPart(k.named(d.Subject).Untold, t)) == 0
	case d.Class == hotline.DutyRatify:
		alert := s.caseOf(d.Case).statement(d.Subject)
		return alert != nil && !slices.ContainsFunc(alert.To, func(p hotline.Party) bool { return s.takesPart(p, t) })
	case d.Class.Provisional() && !s.takesPart(s.self, t):
		return true
	}
	return d.Peer != "" && !s.takesPart(d.Peer, t)
}

// endedByAmendment reports whether an amendment ended the duty before its next clock. Such a clock
// makes no entry. A replay knows only its due time, so nothing else may decide.
func (s *State) endedByAmendment(d *Duty) bool {
	clock := &d.Clocks[d.Next]
	c := s.Convention(clock.Due)
	switch d.Class {
	case hotline.DutyLineTest, hotline.DutyLineReply:
		return false // their only clock ends them
	case hotline.DutyLineAnswered, hotline.DutyLineHeard:
		return !s.testsLine(c, d.Peer) || c.Terms.LineAlarm == 0
	case hotline.DutyWatchTest:
		return !s.testsLine(c, d.Peer) || c.Terms.WatchTest == 0
	case hotline.DutyContacts:
		return c.Terms.Contacts == 0 || c.Observes(s.self)
	case hotline.DutyAlert:
		return d.Overdue && s.lacksCounterpart(d, clock.Due)
	case hotline.DutyAcknowledge:
		// before the deadline it wakes the officers who must read the statement
		return clock.Permille >= hotline.Deadline && s.lacksCounterpart(d, clock.Due)
	}
	if awaitsPeer(d) { // up to the deadline: a missing answer stays on the record
		return (d.Overdue || d.Class.Provisional() && !s.takesPart(s.self, clock.Due)) &&
			s.lacksCounterpart(d, clock.Due)
	}
	return s.lacksCounterpart(d, clock.Due)
}

// replaceEnded drops a duty that an amendment ended and opens its replacement under the later
// version of the convention. Here too, only the due time of the clock may decide.
func (r *run) replaceEnded(d *Duty) {
	then := &run{s: r.s, c: r.c, t: d.Clocks[d.Next].Due, res: r.res}
	r.passWithoutEntry(then.t)
	r.s.cancel(d)
	switch d.Class {
	case hotline.DutyLineAnswered, hotline.DutyLineHeard:
		then.awaitLine(r.s.pairs[d.Peer], d.Class, hotline.ID{})
	case hotline.DutyWatchTest:
		then.scheduleWatchTest(r.s.pairs[d.Peer])
	case hotline.DutyContacts:
		then.confirmContacts()
	}
}

// sameAddressees reports whether a list holds the addressees of an own statement, or all of them
// that take part at t: a party that has left must not keep a statement from the others (SPEC §4.4,
// §4.21).
func (s *State) sameAddressees(to []hotline.Party, what *Known, t hotline.Time) bool {
	return slices.Equal(to, what.To) || slices.Equal(to, s.takingPart(what.To, t))
}

// earlierAddressees returns the addressees of the statement that an own retraction or ratification
// is about. The scope of the new statement names them all (SPEC §7.3).
func (s *State) earlierAddressees(h *hotline.Header) []hotline.Party {
	if h.Kind != hotline.KindRetract && h.Kind != hotline.KindRatification {
		return nil
	}
	if what := s.caseOf(h.Case).statement(*h.Re); what != nil {
		return what.To
	}
	return nil
}

// endObsolete ends duties without a counterpart and without a clock left when another version of
// the convention comes into force. Other such duties end with their next clock.
func (r *run) endObsolete() {
	s := r.s
	c := s.Convention(r.t)
	if c == nil || c.Version <= s.amendedTo {
		return
	}
	s.amendedTo = c.Version
	r.passWithoutEntry(min(r.t, c.ValidFrom))
	for _, d := range s.OpenDuties() {
		if d.Next == len(d.Clocks) && s.lacksCounterpart(d, r.t) {
			s.cancel(d)
		}
	}
}
