package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file handles the periodic duties of a line: line tests, watch tests, and the alarm after
// failed tests (CORE §4.11, SPEC §6.12).

// scheduleLineTest opens the duty for our next line test. Time slots are counted from the epoch.
// The party with the lower code takes the even slots and the other the odd ones, like the hours on
// the Direct Communications Link, so the two alternate without coordinating.
func (r *commandRun) scheduleLineTest(pair *Pair) {
	s := r.s
	c, at := r.conventionRequiringLineTests(pair.Peer, func(t *hotline.Terms) bool { return t.LineTest != 0 })
	if c == nil || pair.dutyOfClass(hotline.DutyLineTest) != nil {
		return
	}
	s.openDuty(&Duty{Class: hotline.DutyLineTest, Peer: pair.Peer, Status: hotline.Test, Precedence: hotline.Routine,
		Opened: r.t, Deadline: nthLineTestTime(c, s.self < pair.Peer, at, 1)}, deadlineOnlyLadder("line", nil))
}

// conventionRequiringLineTests returns the current or next convention version that requires tests
// of the line to p and whose terms satisfy termsMatch, and the time from which it applies. It
// returns nil if there is none.
func (r *commandRun) conventionRequiringLineTests(p hotline.Party,
	termsMatch func(*hotline.Terms) bool) (version *hotline.SignedConvention, appliesFrom hotline.Time) {
	return r.currentOrFutureConvention(func(c *hotline.SignedConvention) bool {
		return r.s.requiresLineTests(c, p) && termsMatch(&c.Terms)
	})
}

// currentOrFutureConvention returns the convention version in force if it satisfies the predicate,
// or else the first future version that does, or nil. It also returns the time from which that
// version applies. An amendment's duties can thus be scheduled when it is logged, and start when it
// comes into force.
func (r *commandRun) currentOrFutureConvention(
	matches func(*hotline.SignedConvention) bool) (version *hotline.SignedConvention, appliesFrom hotline.Time) {
	if c := r.s.Convention(r.t); matches(c) {
		return c, r.t
	}
	for _, later := range r.s.conventions {
		if at := later.ValidFrom; at > r.t {
			if c := r.s.Convention(at); matches(c) {
				return c, at
			}
		}
	}
	return nil, 0
}

// conventionMatchesSince returns the time since which every convention version, up to the one in
// force at now, has satisfied the predicate. 0 means since the beginning of the log.
func (s *State) conventionMatchesSince(now hotline.Time,
	matches func(*hotline.SignedConvention) bool) (since hotline.Time) {
	i := int(s.Convention(now).Version) - 1
	for i > 0 && matches(s.conventions[i]) {
		since = s.conventions[i].ValidFrom
		i--
	}
	if matches(s.conventions[i]) {
		return 0
	}
	return since
}

// nthLineTestTime returns the time of a party's n-th line test after at. The two parties of a line
// take alternate slots; first is set for the one with the lower code.
func nthLineTestTime(c *hotline.SignedConvention, first bool, at hotline.Time, n uint64) hotline.Time {
	interval := hotline.Time(c.Terms.LineTest)
	slot, parity := at/interval+1, hotline.Time(1)
	if first {
		parity = 0
	}
	if slot%2 != parity {
		slot++
	}
	return (slot + 2*hotline.Time(n-1)) * interval
}

// dutyOfClass returns the pair's open duty of this class, for classes that allow only one.
func (p *Pair) dutyOfClass(class hotline.Duty) *Duty {
	return findDutyByClass(p.Duties, class, p.Peer)
}

// ensureTestsScheduled opens any missing test duties of a line. The line alarm needs our directory,
// which names whom to page. An active alarm stops if the newest convention no longer has one.
func (r *commandRun) ensureTestsScheduled(pair *Pair) {
	s := r.s
	r.scheduleLineTest(pair)
	r.scheduleWatchTest(pair)
	newest := s.conventions[len(s.conventions)-1]
	for _, class := range []hotline.Duty{hotline.DutyLineAnswered, hotline.DutyLineHeard} {
		d := pair.dutyOfClass(class)
		switch {
		case d == nil && s.Directory(s.self) != nil:
			r.startLineAlarmTimer(pair, class, hotline.ID{})
		case d != nil && d.Overdue && (newest.Terms.LineAlarm == 0 || !s.requiresLineTests(newest, pair.Peer)):
			r.dischargeDuty(d)
		}
	}
}

// markLineAlive records that one direction of the line works. It restarts that direction's timeout
// and ends an active alarm.
func (r *commandRun) markLineAlive(pair *Pair, class hotline.Duty, by hotline.ID) {
	switch d := pair.dutyOfClass(class); {
	case d == nil:
		return
	case d.Overdue:
		r.dischargeDuty(d)
	default:
		r.s.endDuty(d, DutyDropped)
	}
	r.startLineAlarmTimer(pair, class, by)
}

// startLineAlarmTimer starts the timeout that raises an alarm after LineAlarm consecutive tests in
// one direction have failed. Both sides know the test schedule, so the side that received no tests
// raises the alarm too.
func (r *commandRun) startLineAlarmTimer(pair *Pair, class hotline.Duty, since hotline.ID) {
	s := r.s
	c, at := r.conventionRequiringLineTests(pair.Peer, func(t *hotline.Terms) bool { return t.LineAlarm != 0 })
	if c == nil {
		return
	}
	// Clock skew can make a peer's test arrive just before its slot, so add a margin to keep it
	// from counting for the previous slot.
	first, reply := s.self < pair.Peer, hotline.Time(c.Terms.LineReply)
	if class == hotline.DutyLineHeard {
		first, at = !first, at+reply
	}
	deadline := nthLineTestTime(c, first, at, c.Terms.LineAlarm) + reply
	s.openDuty(&Duty{Class: class, Subject: since, Peer: pair.Peer, Status: hotline.Actual,
		Precedence: hotline.Priority, Opened: r.t, Deadline: deadline},
		[]hotline.Rung{{Permille: hotline.Deadline, Office: "line", Targets: s.firstReceivingRungTargets(),
			Repeat: lineRepeat}})
}

// lineRepeat is the interval between repeated alarms about a dead line, in thousandths of the time
// until the first alarm: about an hour with the built-in profiles.
const lineRepeat = 200

// firstReceivingRungTargets returns the targets of the first rung of the receiving ladder, which is
// the desk.
func (s *State) firstReceivingRungTargets() []string {
	if l := s.Ladder(); len(l.Receiving) > 0 {
		return l.Receiving[0].Targets
	}
	return nil
}

// scheduleWatchTest opens the duty for the next watch test. Parties are paired round-robin by their
// order in the convention, so that each has at most one partner per interval, and a desk with
// twenty peers is tested no more often than one with two. Partners test each other; the one with
// the higher code goes half an interval later.
func (r *commandRun) scheduleWatchTest(pair *Pair) {
	s := r.s
	c, at := r.conventionRequiringLineTests(pair.Peer, func(t *hotline.Terms) bool { return t.WatchTest != 0 })
	if c == nil || pair.dutyOfClass(hotline.DutyWatchTest) != nil {
		return
	}
	interval := hotline.Time(c.Terms.WatchTest)
	offset := hotline.Time(0)
	if s.self > pair.Peer {
		offset = interval / 2
	}
	slot := nextWatchTestSlot(c, s.self, pair.Peer, (at-offset)/interval+1)
	s.openDuty(&Duty{Class: hotline.DutyWatchTest, Peer: pair.Peer, Status: hotline.Test, Precedence: hotline.Immediate,
		Opened: r.t, Deadline: slot*interval + offset}, deadlineOnlyLadder("line", nil))
}

// nextWatchTestSlot returns the first time slot, at or after from, in which a and b test each
// other's watch. With n parties, each pair meets once every n slots, or every n-1 if n is even.
func nextWatchTestSlot(c *hotline.SignedConvention, a, b hotline.Party, from hotline.Time) hotline.Time {
	list := c.Speakers()
	i, j, rounds := slices.Index(list, min(a, b)), slices.Index(list, max(a, b)), len(list)
	if rounds%2 == 0 {
		rounds--
		if j == rounds {
			// in a round-robin, the last party is paired with the one that would otherwise sit out
			j = i
		}
	}
	n := hotline.Time(rounds)
	return from + (hotline.Time(i+j)%n-from%n+n)%n
}

// recordTestAcknowledgement notes which officer acknowledged a TEST, and when.
func (m *Manned) recordTestAcknowledgement(d *hotline.SignedDirectory, st *hotline.Statement, t hotline.Time) {
	if o := d.Officer(st.Header.Authors[0]); o != nil {
		m.At, m.By = t, o.Name
	}
}

// requiresLineTests reports whether version c of the convention requires tests of the line to p. It
// does not for a party that has left, is an observer or adviser, has made a reservation, or has no
// log.
func (s *State) requiresLineTests(c *hotline.SignedConvention, p hotline.Party) bool {
	if c.IsAdviser(s.self) || c.IsAdviser(p) {
		return false
	}
	return c.May(s.self, hotline.ActSpeak) && c.May(p, hotline.ActSpeak) && s.KeepsLog(p) && c.Terms.LineTest != 0 &&
		!c.Reserves(s.self, hotline.ReserveLineTest) && !c.Reserves(p, hotline.ReserveLineTest)
}

func (r *commandRun) handlePeerLineReply(st *hotline.Statement) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	d := findDuty(s.Duties(nil, h.From), hotline.DutyLineReply, *h.Re, h.From)
	if d == nil {
		return nil, hotline.Refuse(hotline.CodeNotOwed, "no line test with this id waits for a reply")
	}
	return func(uint64) {
		pair := s.pairs[h.From]
		pair.Missed, pair.Tested, pair.RoundTrip = 0, r.t, r.t-d.Opened
		r.markLineAlive(pair, hotline.DutyLineAnswered, st.ID)
		r.dischargeDuty(d)
	}, nil
}
