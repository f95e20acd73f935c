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
	Entry   uint64        // the due entry of the missed deadline
	Done    hotline.Time  // when the duty was done; 0 if it is still open
	Reason  hotline.Code  // reason for the lateness; empty if none was given
	Seat    hotline.Seats `cbor:",omitempty"` // the seat that owed the duty; 0: the whole party
}

// noteLate records an overdue duty.
func (s *State) noteLate(d *Duty, due hotline.Time, entry uint64) {
	if !d.Class.Owned() {
		return
	}
	list := s.lateDuties(d.Case, d.Peer)
	if len(*list) >= hotline.MaxLate {
		*list = slices.Delete(*list, 0, 1)
	}
	*list = append(*list, Late{Class: d.Class, Subject: d.Subject, Peer: d.Peer, Due: due, Entry: entry, Seat: d.Seat})
}

// lateDuties returns the list of overdue duties of a case or, without a case, of the line to a
// peer.
func (s *State) lateDuties(c *hotline.CaseID, peer hotline.Party) *[]Late {
	if c != nil {
		return &s.cases[c.Key()].Late
	}
	return &s.pairs[peer].Late
}

// markLateDone records the time at which an overdue duty was done.
func (s *State) markLateDone(d *Duty, at hotline.Time) {
	if !d.Class.Owned() {
		return
	}
	list := *s.lateDuties(d.Case, d.Peer)
	for i := range list {
		if list[i].Class == d.Class && list[i].Subject == d.Subject && list[i].Peer == d.Peer &&
			list[i].Seat == d.Seat && list[i].Done == 0 {
			list[i].Done = at
		}
	}
}

// lateDuty returns the overdue duty that a reason explains, or nil.
func (s *State) lateDuty(h *hotline.Header, t hotline.Time) *Late {
	find := func(list []Late) *Late {
		for i := range list {
			if list[i].Entry+1 == h.Cause && list[i].Subject == *h.Re {
				return &list[i]
			}
		}
		return nil
	}
	if k := s.caseOf(h.Case); k != nil {
		return find(k.Late)
	}
	for _, p := range slices.Sorted(maps.Keys(s.pairs)) {
		if l := find(s.pairs[p].Late); l != nil && !l.forgotten(t) {
			return l
		}
	}
	return nil
}

// localLateReason handles an operator's reason for a duty that was overdue.
func (r *run) localLateReason(st *hotline.Statement) (func(uint64), error) {
	h := &st.Header
	l := r.s.lateDuty(h, r.t)
	switch {
	case l == nil:
		return nil, hotline.Refuse(hotline.CodeNotOwed, "entry %d shows no overdue duty of this party about %s",
			h.Cause-1, h.Re.Short())
	case l.Reason != "":
		return nil, hotline.Refuse(hotline.CodeDuplicate, "entry %d already has a reason: %s", h.Cause-1, l.Reason)
	}
	return func(uint64) { l.Reason = h.Reason }, nil
}

// forgetLate drops a line's old overdue duties. Unlike a case, a line never expires.
func (p *Pair) forgetLate(t hotline.Time) {
	p.Late = slices.DeleteFunc(p.Late, func(l Late) bool { return l.forgotten(t) })
}

// forgotten reports whether an overdue duty of a line is too old to be explained at t.
func (l *Late) forgotten(t hotline.Time) bool { return l.Due+settledMemory < t }
