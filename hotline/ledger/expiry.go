package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// recents is a set of ids that expire, which limits its memory (SPEC §6.6). Lookups take the
// caller's time and ignore expired ids that are not evicted yet, so no result depends on when
// eviction runs (SPEC §7.3).
type recents struct {
	at    map[hotline.ID]recentEntry
	queue []recent // remembered ids, in order of expiry
}

type recent struct {
	ID    hotline.ID
	Index uint64
	Until hotline.Time
}

type recentEntry struct {
	index uint64
	until hotline.Time
}

func newExpiringIDSet(list ...recent) recents {
	r := recents{at: map[hotline.ID]recentEntry{}}
	for _, e := range list {
		r.add(e.ID, e.Index, 0, e.Until)
	}
	return r
}

func (r *recents) find(id hotline.ID, now hotline.Time) (entryIndex uint64, ok bool) {
	k, ok := r.at[id]
	return k.index, ok && k.until >= now
}

// add remembers id until the given time. It does nothing if id is still remembered at now.
func (r *recents) add(id hotline.ID, entryIndex uint64, now, until hotline.Time) {
	switch k, ok := r.at[id]; {
	case ok && k.until >= now:
		return
	case ok:
		r.queue = slices.DeleteFunc(r.queue, func(x recent) bool { return x.ID == id })
	}
	r.at[id] = recentEntry{entryIndex, until}
	i := len(r.queue)
	for i > 0 && r.queue[i-1].Until > until {
		i--
	}
	r.queue = slices.Insert(r.queue, i, recent{id, entryIndex, until})
}

func (r *recents) evictExpired(t hotline.Time) {
	n := 0
	for n < len(r.queue) && r.queue[n].Until < t {
		delete(r.at, r.queue[n].ID)
		n++
	}
	// Reslice instead of copying: a busy day has 100,000 ids, and append compacts the queue when it
	// grows.
	r.queue = r.queue[n:]
}

// expiringCase schedules a case to be forgotten, unless it changes before then.
type expiringCase struct {
	Key   string
	Until hotline.Time
}

var settledMemory = hotline.Time(hotline.SettledMemory.Milliseconds())

// markCaseChanged records that a case changed at t, which postpones its expiry.
func (s *State) markCaseChanged(c *Case, t hotline.Time) {
	c.Touched = t
	s.expiring = append(s.expiring, expiringCase{c.ID.Key(), t + settledMemory})
}

// evictExpired evicts expired state. t is the time of the newest entry, not of the command, because
// a refused command makes no entry and must not change the state. Decisions check expiry against
// their own time, which is never earlier, so eviction affects only the limits on memory. A
// projection evicts no case, because it cannot see the duties towards third parties that may keep
// the case alive.
func (s *State) evictExpired(t hotline.Time) {
	s.ownRecent.evictExpired(t)
	for _, p := range s.pairs {
		p.Seen.evictExpired(t)
		p.Done.evictExpired(t)
		p.pruneOverdueDuties(t)
	}
	n := 0
	for ; n < len(s.closedAsks); n++ {
		// Closed asks wait in a queue ordered by expiry. Scanning them all would be slow: a peer
		// can cause thousands, and every command runs this loop.
		if a := s.asks[s.closedAsks[n]]; a != nil && a.Until != 0 {
			if a.Until >= t {
				break
			}
			delete(s.asks, s.closedAsks[n])
		}
	}
	s.closedAsks = s.closedAsks[n:]
	var over []string
	for n = 0; n < len(s.expiring) && s.expiring[n].Until < t; n++ {
		c := s.cases[s.expiring[n].Key]
		if c != nil && s.part == nil && s.isCaseExpired(c, t) {
			over = append(over, s.expiring[n].Key)
		}
	}
	s.dropCases(over...)
	clear(s.expiring[:n])
	s.expiring = s.expiring[n:]
}

// hasDutyBlockingExpiry reports whether an open duty keeps the case from expiring. A duty that the
// peer owes does so only until its last rung, so that a peer that never closes its cases cannot
// exhaust our memory.
func (c *Case) hasDutyBlockingExpiry() bool {
	return slices.ContainsFunc(c.Duties, func(d *Duty) bool { return !d.timedOutAwaitingPeer() })
}

// timedOutAwaitingPeer reports whether the peer owes a report or an answer and all the duty's
// clocks have fired.
func (d *Duty) timedOutAwaitingPeer() bool {
	return d.Class.AwaitsReport() && d.Next == len(d.Clocks)
}

// hasStatementInTransit reports whether a statement of the case still waits for its receipt or
// acknowledgement.
func (s *State) hasStatementInTransit(c *Case) bool {
	for _, p := range s.pairs {
		if p.hasStatementInTransit(c) {
			return true
		}
	}
	return false
}

func (p *Pair) hasStatementInTransit(c *Case) bool {
	for _, o := range p.Sent {
		if o.Case != nil && *o.Case == c.ID {
			return true
		}
	}
	return false
}

// isCaseExpired reports whether a case counts as forgotten at t: it is settled and has not changed
// for SettledMemory. In a projection by party, the replayed entry reveals whether hidden statements
// kept the case alive.
func (s *State) isCaseExpired(c *Case, t hotline.Time) bool {
	open := slices.ContainsFunc(c.Duties, func(d *Duty) bool {
		return !d.timedOutAwaitingPeer() && !s.mayBeDoneByHiddenEntry(d, t)
	})
	return !open && c.Touched+settledMemory < t && !s.hasStatementInTransit(c) &&
		(!s.part.filtersByParty() || s.caseGone)
}

// isCaseSettledWithPeer reports whether the part of a case between this party and p is forgotten at
// t: nothing is open, and the last event is older than SettledMemory.
func (s *State) isCaseSettledWithPeer(c *Case, p hotline.Party, t hotline.Time) bool {
	last := hotline.Time(0)
	for i := range c.Known {
		if x := &c.Known[i]; x.From == p || x.isAddressedTo(p) && x.From == s.self {
			last = max(last, x.Time)
		}
	}
	for _, d := range c.Duties {
		switch {
		case d.Peer != p:
		case !d.timedOutAwaitingPeer():
			return false
		case d.Next > 0:
			last = max(last, d.Clocks[d.Next-1].Due)
		}
	}
	return last+settledMemory < t && (s.pairs[p] == nil || !s.pairs[p].hasStatementInTransit(c))
}

// isPeerCaseExpired reports whether, in a case that another party opened, the part between us and p
// has expired. Expiry of the whole case depends on the logs of all its parties, and the opener may
// reopen it afterwards. So each pair's part expires on its own, which both sides can compute.
func (s *State) isPeerCaseExpired(c *Case, p hotline.Party, t hotline.Time) bool {
	return c.ID.Party != s.self && s.isCaseSettledWithPeer(c, p, t)
}

// withoutPeerStatements returns the statements of a case without those exchanged between self and
// peer. One of ours stays in the list for its other addressees, marked as expired for peer.
func withoutPeerStatements(caseStatements []Known, self, peer hotline.Party) []Known {
	left := make([]Known, 0, len(caseStatements))
	for _, x := range caseStatements {
		switch {
		case x.From == peer:
			continue
		case x.From == self && x.isAddressedTo(peer):
			x.Past = append(slices.Clone(x.Past), peer)
		}
		left = append(left, x)
	}
	return left
}

// dropTimedOutDuties drops the reports and answers that p still owes in a case after all their
// timers have fired, and stops their pages. It also forgets our overdue duties towards p.
func (s *State) dropTimedOutDuties(c *Case, p hotline.Party) {
	c.Late = slices.DeleteFunc(c.Late, func(l Late) bool { return l.Peer == p })
	c.Duties = slices.DeleteFunc(c.Duties, func(d *Duty) bool {
		if d.Peer != p || !d.timedOutAwaitingPeer() {
			return false
		}
		d.done = true
		s.stopPaging(d)
		return true
	})
}
