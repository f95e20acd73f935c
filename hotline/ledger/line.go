package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file holds the duties on a line that no statement opens: line tests, watch tests, and the
// alarm after failed tests (SPEC §4.11, §6.12).

// scheduleLineTest opens the duty for the next own line test. Slots are counted from the epoch. The
// party with the lower code takes the even slots, the other the odd ones, as the Direct
// Communications Link does with its hours: both sides test, without agreement on a phase.
func (r *run) scheduleLineTest(pair *Pair) {
	s := r.s
	c, at := r.lineTestVersion(pair.Peer, func(t *hotline.Terms) bool { return t.LineTest != 0 })
	if c == nil || pair.has(hotline.DutyLineTest) {
		return
	}
	s.open(&Duty{Class: hotline.DutyLineTest, Peer: pair.Peer, Status: hotline.Test, Precedence: hotline.Routine,
		Opened: r.t, Deadline: lineSlot(c, s.self < pair.Peer, at, 1)}, oneClock("line", nil))
}

// lineTestVersion returns the version of the convention under which the line to p is tested with a
// term, and its start; nil: none.
func (r *run) lineTestVersion(p hotline.Party,
	has func(*hotline.Terms) bool) (*hotline.SignedConvention, hotline.Time) {
	return r.versionWith(func(c *hotline.SignedConvention) bool { return r.s.testsLine(c, p) && has(&c.Terms) })
}

// versionWith returns the version of the convention that knows a duty, and its start: the version
// in force, or the first later one; nil: none. So an amendment sets its duties when it enters the
// ledger, and they begin when it comes into force.
func (r *run) versionWith(knows func(*hotline.SignedConvention) bool) (*hotline.SignedConvention, hotline.Time) {
	if c := r.s.Convention(r.t); knows(c) {
		return c, r.t
	}
	for _, later := range r.s.conventions {
		if at := later.ValidFrom; at > r.t {
			if c := r.s.Convention(at); knows(c) {
				return c, at
			}
		}
	}
	return nil, 0
}

// knownSince returns the start of the unbroken run of versions that know a duty, up to the one in
// force at t; 0: the beginning of the log.
func (s *State) knownSince(t hotline.Time, knows func(*hotline.SignedConvention) bool) (since hotline.Time) {
	i := int(s.Convention(t).Version) - 1
	for i > 0 && knows(s.conventions[i]) {
		since = s.conventions[i].ValidFrom
		i--
	}
	if knows(s.conventions[i]) {
		return 0
	}
	return since
}

// lineSlot returns the time of the n-th slot after at, for the party with the lower code (first) or
// the other.
func lineSlot(c *hotline.SignedConvention, first bool, at hotline.Time, n uint64) hotline.Time {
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

func (p *Pair) has(class hotline.Duty) bool { return p.duty(class) != nil }

// duty returns the open duty of a class that a pair has at most once.
func (p *Pair) duty(class hotline.Duty) *Duty {
	i := slices.IndexFunc(p.Duties, func(d *Duty) bool { return d.Class == class })
	if i < 0 {
		return nil
	}
	return p.Duties[i]
}

// scheduleLine opens the missing test duties of a line. The alarm needs the own directory, which
// names its targets. A ringing alarm stops if the newest convention has none.
func (r *run) scheduleLine(pair *Pair) {
	s := r.s
	r.scheduleLineTest(pair)
	r.scheduleWatchTest(pair)
	newest := s.conventions[len(s.conventions)-1]
	for _, class := range []hotline.Duty{hotline.DutyLineAnswered, hotline.DutyLineHeard} {
		d := pair.duty(class)
		switch {
		case d == nil && s.Directory(s.self) != nil:
			r.awaitLine(pair, class, hotline.ID{})
		case d != nil && d.Overdue && (newest.Terms.LineAlarm == 0 || !s.testsLine(newest, pair.Peer)):
			r.dischargeDuty(d)
		}
	}
}

// lineAlive notes that one direction of the line works: its wait starts anew, and a ringing alarm
// ends.
func (r *run) lineAlive(pair *Pair, class hotline.Duty, by hotline.ID) {
	switch d := pair.duty(class); {
	case d == nil:
		return
	case d.Overdue:
		r.dischargeDuty(d)
	default:
		r.s.drop(d)
	}
	r.awaitLine(pair, class, by)
}

// awaitLine opens the wait that ends in an alarm after LineAlarm failed tests in a row in one
// direction. Both sides know the hours of the tests, so the alarm also rings on the side that
// received none.
func (r *run) awaitLine(pair *Pair, class hotline.Duty, since hotline.ID) {
	s := r.s
	c, at := r.lineTestVersion(pair.Peer, func(t *hotline.Terms) bool { return t.LineAlarm != 0 })
	if c == nil {
		return
	}
	// By the clock here, a peer's test may come a little early. It must not count for the slot
	// before.
	first, reply := s.self < pair.Peer, hotline.Time(c.Terms.LineReply)
	if class == hotline.DutyLineHeard {
		first, at = !first, at+reply
	}
	deadline := lineSlot(c, first, at, c.Terms.LineAlarm) + reply
	s.open(&Duty{Class: class, Subject: since, Peer: pair.Peer, Status: hotline.Actual,
		Precedence: hotline.Priority, Opened: r.t, Deadline: deadline},
		[]hotline.Rung{{Permille: hotline.Deadline, Office: "line", Targets: s.deskTargets(), Repeat: lineRepeat}})
}

// lineRepeat is the pause between repeated alarms about a dead line, in permille of the time to the
// first. With the terms of the profiles this is about an hour.
const lineRepeat = 200

// deskTargets returns the first rung of the receiving ladder: the desk.
func (s *State) deskTargets() []string {
	if l := s.Ladder(); len(l.Receiving) > 0 {
		return l.Receiving[0].Targets
	}
	return nil
}

// scheduleWatchTest opens the duty for the next watch test. In each interval a party has at most
// one partner, by round-robin over the places in the convention, and each of the two tests the
// other. So a desk with twenty peers answers as often as one with two. The party with the higher
// code tests half an interval later.
func (r *run) scheduleWatchTest(pair *Pair) {
	s := r.s
	c, at := r.lineTestVersion(pair.Peer, func(t *hotline.Terms) bool { return t.WatchTest != 0 })
	if c == nil || pair.has(hotline.DutyWatchTest) {
		return
	}
	interval := hotline.Time(c.Terms.WatchTest)
	offset := hotline.Time(0)
	if s.self > pair.Peer {
		offset = interval / 2
	}
	slot := meeting(c, s.self, pair.Peer, (at-offset)/interval+1)
	s.open(&Duty{Class: hotline.DutyWatchTest, Peer: pair.Peer, Status: hotline.Test, Precedence: hotline.Immediate,
		Opened: r.t, Deadline: slot*interval + offset}, oneClock("line", nil))
}

// meeting returns the first slot, at or after a given one, in which two parties test each other's
// watch. Of n parties, each two meet in one of n slots, or of n-1 if n is even.
func meeting(c *hotline.SignedConvention, a, b hotline.Party, from hotline.Time) hotline.Time {
	list := c.Speakers()
	i, j, rounds := slices.Index(list, min(a, b)), slices.Index(list, max(a, b)), len(list)
	if rounds%2 == 0 {
		rounds--
		if j == rounds {
			j = i // the last party meets the one that would meet itself
		}
	}
	n := hotline.Time(rounds)
	return from + (hotline.Time(i+j)%n-from%n+n)%n
}

// manned notes that an officer of a party acknowledged a TEST.
func (m *Manned) manned(d *hotline.SignedDirectory, st *hotline.Statement, t hotline.Time) {
	if o := d.Officer(st.Header.Authors[0]); o != nil {
		m.At, m.By = t, o.Name
	}
}

// testsLine reports whether a version of the convention has the line to p tested. A party that has
// left or only observes has no tests, nor has one with a reservation or without a log.
func (s *State) testsLine(c *hotline.SignedConvention, p hotline.Party) bool {
	return c.May(s.self, hotline.ActSpeak) && c.May(p, hotline.ActSpeak) && s.KeepsLog(p) && c.Terms.LineTest != 0 &&
		!c.Reserves(s.self, hotline.ReserveLineTest) && !c.Reserves(p, hotline.ReserveLineTest)
}

func (r *run) peerLineReply(st *hotline.Statement) (func(uint64), error) {
	s, h := r.s, &st.Header
	pair := s.pairs[h.From]
	if pair == nil || find(pair.Duties, hotline.DutyLineReply, *h.Re, h.From) == nil {
		return nil, hotline.Refuse(hotline.CodeNotOwed, "no line test with this id waits for a reply")
	}
	return func(uint64) {
		d := find(pair.Duties, hotline.DutyLineReply, *h.Re, h.From)
		pair.Missed, pair.Tested, pair.RoundTrip = 0, r.t, r.t-d.Opened
		r.lineAlive(pair, hotline.DutyLineAnswered, st.ID)
		r.discharge(hotline.DutyLineReply, pair.Duties, *h.Re, h.From)
	}, nil
}
