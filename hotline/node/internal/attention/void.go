package attention

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// The ledger keeps some duties open that nobody can do any more, and its decisions cannot change.
// So the lists leave them out, and say once what has happened.

const (
	// CauseNotOwed is a statement whose sender no acknowledgement can reach.
	CauseNotOwed desk.Cause = "not-owed"
	// CauseCaseLost is a case that a peer has lost with its log.
	CauseCaseLost desk.Cause = "case-lost"
)

// IsVoid reports whether an open duty can no longer be done: one of its parties does not take part,
// or the peer that owes it has lost the case.
func IsVoid(s *ledger.State, d *ledger.Duty, now hotline.Time) bool {
	switch {
	case d.Class.AwaitsReport():
		return isGone(s, d.Peer, now) || hasLost(s, d.Peer, d.Case, now)
	case !d.Class.Owned() || len(s.Conventions()) < 2:
		return false
	}
	to := addressees(s, d)
	stays := func(p hotline.Party) bool { return !isGone(s, p, now) }
	return len(to) > 0 && !slices.ContainsFunc(to, stays) ||
		!maySend(s, s.Self(), cmp.Or(d.Class.FulfilledBy(), hotline.KindAcknowledgement), now)
}

// isGone reports whether no statement can be addressed to a party.
func isGone(s *ledger.State, p hotline.Party, now hotline.Time) bool {
	return s.Convention(now).Member(p) == nil || !maySend(s, p, hotline.KindAcknowledgement, now)
}

func maySend(s *ledger.State, p hotline.Party, k hotline.Kind, now hotline.Time) bool {
	return s.StillGives(&hotline.Header{From: p, Kind: k}, now, now) == nil
}

// addressees returns the parties to which we owe a duty.
func addressees(s *ledger.State, d *ledger.Duty) []hotline.Party {
	switch d.Class {
	case hotline.DutyAssess:
		return nil
	case hotline.DutyAlert:
		k := s.Case(*d.Case)
		if i := slices.IndexFunc(k.Earlier, func(x ledger.Naming) bool { return x.Assessment == d.Subject }); i >= 0 {
			return k.Earlier[i].Untold
		}
		return k.Untold
	case hotline.DutyRatify:
		known := s.Case(*d.Case).Known
		if i := slices.IndexFunc(known, func(x ledger.Known) bool { return x.ID == d.Subject }); i >= 0 {
			return known[i].To
		}
		return nil
	}
	return []hotline.Party{d.Peer}
}

// Unanswerable returns a setback for each statement whose duty to acknowledge is void. As a setback
// it stays on the list when the ledger ends that duty, which may be before anybody is awake.
func Unanswerable(s *ledger.State, now hotline.Time) (list []Setback) {
	if len(s.Conventions()) < 2 {
		return nil
	}
	for _, d := range s.OpenDuties() {
		if d.Class == hotline.DutyAcknowledge && now-d.Opened < SetbacksKeptFor && IsVoid(s, d, now) {
			list = append(list, Setback{Cause: CauseNotOwed, Subject: d.Subject, Case: d.Case, Peer: d.Peer,
				Status: d.Status, Precedence: d.Precedence, Time: d.Opened})
		}
	}
	return list
}

// Recovery returns the directory with which a party began its present log after a loss, or nil if
// it has lost none.
func Recovery(s *ledger.State, p hotline.Party) *hotline.SignedDirectory {
	if newest := s.Directory(p); newest != nil && newest.Generation > 1 {
		for _, d := range s.Directories(p) {
			if d.Generation == newest.Generation {
				return d
			}
		}
	}
	return nil
}

// hasLost reports whether a peer has written in a case before it lost its log, and not since.
func hasLost(s *ledger.State, p hotline.Party, in *hotline.CaseID, now hotline.Time) bool {
	recovery := Recovery(s, p)
	if recovery == nil || recovery.Issued > now || in == nil || s.Case(*in) == nil {
		return false
	}
	for _, x := range slices.Backward(s.Case(*in).Known) {
		if x.From == p && x.Kind != hotline.KindReject {
			return x.Time < recovery.Issued
		}
	}
	return false
}

// lostCases returns an item for each case that still went on when a peer lost it. They don't page,
// or a peer could wake us by announcing a loss.
func (l *lister) lostCases() (items []Item) {
	listed := map[dutyKey]bool{} // by the case's id
	add := func(x *Setback) {
		key := dutyKey{peer: x.Peer, subject: x.Subject}
		if x.Case != nil {
			key.subject = x.Case.ID
		}
		if !listed[key] && l.Now-x.Time < SetbacksKeptFor {
			listed[key] = true
			items = append(items, l.lostCase(x)...)
		}
	}
	if len(l.Recoveries) > 0 {
		for _, d := range l.State.OpenDuties() {
			reports := d.Class.AwaitsReport() || d.Class.Owned() && d.Class != hotline.DutyAcknowledge
			if reports && hasLost(l.State, d.Peer, d.Case, l.Now) {
				add(&Setback{Subject: d.Subject, Case: d.Case, Peer: d.Peer, Status: d.Status,
					Precedence: d.Precedence, Time: l.Recoveries[d.Peer]})
			}
		}
	}
	for i := range l.Setbacks {
		if x := &l.Setbacks[i]; x.Cause == CauseCaseLost {
			add(x)
		}
	}
	return items
}

// lostCase returns the item of a lost case, unless it has ended. Our warning is sent again. About
// anything else an officer telephones, because the peer would reject a statement in its own case.
func (l *lister) lostCase(x *Setback) []Item {
	it := newItem(CauseCaseLost, desk.StepTelephone, desk.DutyView{Subject: x.Subject, Case: x.Case, Peer: x.Peer,
		Status: x.Status, Precedence: max(x.Precedence, hotline.Priority), Opened: x.Time})
	seat := l.seatOfCase(x.Case)
	if alert := l.lastAlertTo(x.Peer, x.Case); alert != nil {
		if alert.Time >= x.Time {
			return nil
		}
		it.Step, it.Duty.Subject = desk.StepWrite, l.State.Case(*x.Case).Assessment
		it.Who = l.staff.senders(seat).wider
		return []Item{it}
	}
	it.Who = l.staff.orAnybody(nil)
	l.applyTake(&it, x.Time, 0)
	if it.TakenBy != "" {
		return nil
	}
	return []Item{it}
}

func (l *lister) lastAlertTo(p hotline.Party, in *hotline.CaseID) *ledger.Known {
	if in == nil || in.Party != l.State.Self() || l.State.Case(*in) == nil {
		return nil
	}
	for _, x := range slices.Backward(l.State.Case(*in).Known) {
		if x.From == in.Party && casefile.IsAlert(x.Kind) && slices.Contains(x.To, p) {
			return &x
		}
	}
	return nil
}
