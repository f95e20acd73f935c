package ledger

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Late is an overdue duty of this party. The missed deadline stays on the record, but a signed
// reason may explain it (SPEC §6.3).
type Late struct {
	Class   hotline.Duty
	Subject hotline.ID
	Peer    hotline.Party
	Due     hotline.Time
	Entry   uint64        // index of the entry that recorded the missed deadline
	Done    hotline.Time  // when the duty was done; 0 if it is still open
	Reason  hotline.Code  // reason for the lateness; empty if none was given
	Seat    hotline.Seats `cbor:",omitempty"` // the seat that owed the duty; 0: the whole party
}

// recordOverdueDuty remembers an overdue duty, so that an officer can explain it later.
func (s *State) recordOverdueDuty(d *Duty, due hotline.Time, entry uint64) {
	if !d.Class.Owned() {
		return
	}
	list := s.mutableOverdueList(d.Case, d.Peer)
	if len(*list) >= hotline.MaxLate {
		*list = slices.Delete(*list, 0, 1)
	}
	*list = append(*list, Late{Class: d.Class, Subject: d.Subject, Peer: d.Peer, Due: due, Entry: entry, Seat: d.Seat})
}

// mutableOverdueList returns the list of overdue duties of a case or, without a case, of the line
// to a peer.
func (s *State) mutableOverdueList(c *hotline.CaseID, peer hotline.Party) *[]Late {
	if c != nil {
		return &s.cases[c.Key()].Late
	}
	return &s.pairs[peer].Late
}

// markOverdueDutyDone records the time at which an overdue duty was done.
func (s *State) markOverdueDutyDone(d *Duty, at hotline.Time) {
	if !d.Class.Owned() {
		return
	}
	list := *s.mutableOverdueList(d.Case, d.Peer)
	for i := range list {
		if list[i].Class == d.Class && list[i].Subject == d.Subject && list[i].Peer == d.Peer &&
			list[i].Seat == d.Seat && list[i].Done == 0 {
			list[i].Done = at
		}
	}
}

// findOverdueDuty returns the overdue duty that a late reason or explanation refers to, or nil.
func (s *State) findOverdueDuty(h *hotline.Header, t hotline.Time) *Late {
	find := func(list []Late) *Late {
		for i := range list {
			if list[i].Entry+1 == h.Cause && list[i].Subject == *h.Re {
				return &list[i]
			}
		}
		return nil
	}
	if k := s.caseByID(h.Case); k != nil {
		return find(k.Late)
	}
	for _, p := range slices.Sorted(maps.Keys(s.pairs)) {
		if l := find(s.pairs[p].Late); l != nil && !l.isExpired(t) {
			return l
		}
	}
	return nil
}

// handleLocalLateReason handles an operator's reason for a duty that was overdue.
func (r *commandRun) handleLocalLateReason(st *hotline.Statement) (stateUpdateFunc, error) {
	h := &st.Header
	l := r.s.findOverdueDuty(h, r.t)
	switch {
	case l == nil:
		return nil, hotline.Refuse(hotline.CodeNotOwed, "entry %d shows no overdue duty of this party about %s",
			h.Cause-1, h.Re.Short())
	case l.Reason != "":
		return nil, hotline.Refuse(hotline.CodeDuplicate, "entry %d already has a reason: %s", h.Cause-1, l.Reason)
	}
	return func(uint64) { l.Reason = h.Reason }, nil
}

// pruneOverdueDuties drops a line's old overdue duties. Unlike a case, a line never expires.
func (p *Pair) pruneOverdueDuties(t hotline.Time) {
	p.Late = slices.DeleteFunc(p.Late, func(l Late) bool { return l.isExpired(t) })
}

// isExpired reports whether an overdue duty of a line is too old to be explained at t.
func (l *Late) isExpired(t hotline.Time) bool { return l.Due+settledMemory < t }
