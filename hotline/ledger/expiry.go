package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// recents remembers ids until a time, so that memory stays bounded (SPEC §6.6). A caller passes its
// own time: an id past its time is unknown, even if it is not dropped yet. So no answer depends on
// the moment of the drop (SPEC §7.3).
type recents struct {
	at    map[hotline.ID]place
	queue []recent // by expiry
}

type recent struct {
	ID    hotline.ID
	Index uint64
	Until hotline.Time
}

type place struct {
	index uint64
	until hotline.Time
}

func newRecents() recents { return recents{at: map[hotline.ID]place{}} }

func (r *recents) find(id hotline.ID, t hotline.Time) (uint64, bool) {
	k, ok := r.at[id]
	return k.index, ok && k.until >= t
}

// add remembers an id that is unknown at t.
func (r *recents) add(id hotline.ID, index uint64, t, until hotline.Time) {
	switch k, ok := r.at[id]; {
	case ok && k.until >= t:
		return
	case ok:
		r.queue = slices.DeleteFunc(r.queue, func(x recent) bool { return x.ID == id })
	}
	r.at[id] = place{index, until}
	i := len(r.queue)
	for i > 0 && r.queue[i-1].Until > until {
		i--
	}
	r.queue = slices.Insert(r.queue, i, recent{id, index, until})
}

func (r *recents) forget(t hotline.Time) {
	n := 0
	for n < len(r.queue) && r.queue[n].Until < t {
		delete(r.at, r.queue[n].ID)
		n++
	}
	// append moves the rest when it needs room; moving with each entry would cost too much: a busy
	// day has 100,000 ids
	r.queue = r.queue[n:]
}

// expiringCase is a case that may be forgotten at a time, if it has not changed until then.
type expiringCase struct {
	Key   string
	Until hotline.Time
}

var settledMemory = hotline.Time(hotline.SettledMemory.Milliseconds())

// touch notes a change of a case at t.
func (s *State) touch(c *Case, t hotline.Time) {
	c.Touched = t
	s.expiring = append(s.expiring, expiringCase{c.ID.Key(), t + settledMemory})
}

// forget drops expired memory; t is the time of the newest entry. The time of the command would be
// wrong: a refused command makes no entry and must not cause a loss. Decisions use their own time,
// which is never earlier, so a drop changes none of them; only the bounds on memory notice. A
// projection drops no case: it does not see the duties towards third parties that keep the case.
func (s *State) forget(t hotline.Time) {
	s.ownRecent.forget(t)
	for _, p := range s.pairs {
		p.Seen.forget(t)
		p.Done.forget(t)
		p.forgetLate(t)
	}
	n := 0
	for ; n < len(s.closedAsks); n++ {
		// a queue, because a peer can cause thousands of asks and every command runs this loop
		if a := s.asks[s.closedAsks[n]]; a != nil && a.Until != 0 {
			if a.Until >= t {
				break
			}
			delete(s.asks, s.closedAsks[n])
		}
	}
	s.closedAsks = s.closedAsks[n:] // as in recents
	var over []string
	for n = 0; n < len(s.expiring) && s.expiring[n].Until < t; n++ {
		c := s.cases[s.expiring[n].Key]
		if c != nil && s.part == nil && s.caseExpired(c, t) {
			over = append(over, s.expiring[n].Key)
		}
	}
	s.dropCases(over...)
	clear(s.expiring[:n])
	s.expiring = s.expiring[n:] // as in recents
}

// keptByDuty reports whether a duty keeps the case in memory. A wait for the peer does so up to its
// last rung: a peer that never ends a case must not fill the memory.
func (c *Case) keptByDuty() bool {
	return slices.ContainsFunc(c.Duties, func(d *Duty) bool { return !d.waitsInVain() })
}

// waitsInVain reports whether the duty waits for a report or an answer of the peer and has no clock
// left.
func (d *Duty) waitsInVain() bool {
	return d.Class.AwaitsReport() && d.Next == len(d.Clocks)
}

// inTransit reports whether a statement of the case still waits for its receipt or acknowledgement.
func (s *State) inTransit(c *Case) bool {
	for _, p := range s.pairs {
		if p.inTransit(c) {
			return true
		}
	}
	return false
}

func (p *Pair) inTransit(c *Case) bool {
	for _, o := range p.Sent {
		if o.Case != nil && *o.Case == c.ID {
			return true
		}
	}
	return false
}

// caseExpired reports whether a case is forgotten at t: it is settled and has not changed for
// SettledMemory. In a projection between parties, the replayed entry shows whether hidden
// statements kept the case.
func (s *State) caseExpired(c *Case, t hotline.Time) bool {
	open := slices.ContainsFunc(c.Duties, func(d *Duty) bool { return !d.waitsInVain() && !s.mayBeDone(d, t) })
	return !open && c.Touched+settledMemory < t && !s.inTransit(c) && (!s.part.ofParties() || s.caseGone)
}

// pairSettled reports whether the part of a case between this party and p is forgotten at t:
// nothing is open, and the last event is older than SettledMemory.
func (s *State) pairSettled(c *Case, p hotline.Party, t hotline.Time) bool {
	last := hotline.Time(0)
	for i := range c.Known {
		if x := &c.Known[i]; x.From == p || x.isTo(p) && x.From == s.self {
			last = max(last, x.Time)
		}
	}
	for _, d := range c.Duties {
		switch {
		case d.Peer != p:
		case !d.waitsInVain():
			return false
		case d.Next > 0:
			last = max(last, d.Clocks[d.Next-1].Due)
		}
	}
	return last+settledMemory < t && (s.pairs[p] == nil || !s.pairs[p].inTransit(c))
}

// pairExpired is pairSettled for a case that another party opened. That party may open a forgotten
// case anew, and only the records of all its parties would show whether it was forgotten. So the
// part between two parties expires regardless of the others, with the same result.
func (s *State) pairExpired(c *Case, p hotline.Party, t hotline.Time) bool {
	return c.ID.Party != s.self && s.pairSettled(c, p, t)
}

// withoutPair returns the statements of a case without those between self and p. A statement that
// also went to others stays, for them.
func withoutPair(known []Known, self, p hotline.Party) []Known {
	left := make([]Known, 0, len(known))
	for _, x := range known {
		switch {
		case x.From == p:
			continue
		case x.From == self && x.isTo(p):
			x.Past = append(slices.Clone(x.Past), p)
		}
		left = append(left, x)
	}
	return left
}

// dropPairDuties drops the duties between this party and p that waited in vain, with their pages,
// and the overdue ones.
func (s *State) dropPairDuties(c *Case, p hotline.Party) {
	c.Late = slices.DeleteFunc(c.Late, func(l Late) bool { return l.Peer == p })
	c.Duties = slices.DeleteFunc(c.Duties, func(d *Duty) bool {
		if d.Peer != p || !d.waitsInVain() {
			return false
		}
		d.done = true
		s.endPages(d)
		return true
	})
}
