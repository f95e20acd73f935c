package attention

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// A peer that has lost its log cannot answer in its earlier cases, but the ledger goes on timing
// those answers. The loss is the peer's own word, so only an officer's call ends their pages.

// CauseCaseLost is a case that a peer has lost with its log.
const CauseCaseLost desk.Cause = "case-lost"

// Recovery returns the directory with which a party began its present log after a loss, or nil if
// it has lost none.
func Recovery(s *ledger.State, p hotline.Party) *hotline.SignedDirectory {
	return casefile.Recovery(s.Directories(p))
}

// absenceOf asks package casefile about a case as the ledger remembers it.
func absenceOf(s *ledger.State, p hotline.Party, in *hotline.CaseID, about hotline.ID, now hotline.Time) casefile.Absence {
	if in == nil || s.Case(*in) == nil {
		return casefile.Absence{}
	}
	v := casefile.Viewpoint{Self: s.Self(), Now: now, Convention: s.Convention(now), Directories: s.Directories}
	return v.AbsenceOf(p, *in, about, func(yield func(*casefile.Statement) bool) {
		for _, x := range slices.Backward(s.Case(*in).Known) {
			if !yield(&casefile.Statement{ID: x.ID, Re: x.Re, Kind: x.Kind, From: x.From, Time: x.Time}) {
				return
			}
		}
	})
}

// AwaitsLost reports whether a duty awaits a report or an answer in a case that its peer has lost.
func AwaitsLost(s *ledger.State, d *ledger.Duty, now hotline.Time) bool {
	return d.Class.AwaitsReport() && absenceOf(s, d.Peer, d.Case, d.Subject, now).HasLostLog()
}

// HasLost reports whether a party has lost a case with its log.
func HasLost(s *ledger.State, p hotline.Party, in *hotline.CaseID, now hotline.Time) bool {
	return absenceOf(s, p, in, hotline.ID{}, now).HasLostLog()
}

// IsWaived reports whether a duty awaits a lost case, and an officer has telephoned about that
// loss. It then pages nobody, and is not listed.
func (x Shared) IsWaived(s *ledger.State, d *ledger.Duty, now hotline.Time) bool {
	return AwaitsLost(s, d, now) && slices.ContainsFunc(x.LossCalls, func(c LossCall) bool {
		return c.Peer == d.Peer && c.Generation == Recovery(s, d.Peer).Generation
	})
}

// isListed reports whether the lists show a duty. Nobody should wait in a lost case, but a deadline
// that has passed there pages, and so stands on them.
func (x Shared) isListed(s *ledger.State, d *ledger.Duty, now hotline.Time) bool {
	isEarly := !d.Overdue && d.Deadline > now && AwaitsLost(s, d, now)
	return isShown(d) && !IsVoid(s, d, now) && !isEarly && !x.IsWaived(s, d, now)
}

// lostCases returns an item for each case that still went on when a peer lost it. They don't page,
// or a peer could wake us by announcing a loss. A case in which we await something is listed until
// the call, and any other for a day.
func (l *lister) lostCases() (items []Item) {
	type key struct {
		peer hotline.Party
		in   hotline.ID
		step desk.Step
	}
	listed := map[key]bool{}
	add := func(list ...Item) {
		for _, it := range list {
			k := key{it.Duty.Peer, it.Duty.Subject, it.Step}
			if it.Duty.Case != nil {
				k.in = it.Duty.Case.ID
			}
			if !listed[k] {
				listed[k] = true
				items = append(items, it)
			}
		}
	}
	var recent []Setback
	for _, d := range l.State.OpenDuties() {
		x := Setback{Subject: d.Subject, Case: d.Case, Peer: d.Peer, Status: d.Status, Precedence: d.Precedence,
			Time: l.Recoveries[d.Peer]}
		isOwed := d.Class.Owned() && d.Class != hotline.DutyAcknowledge
		switch {
		case AwaitsLost(l.State, d, l.Now) && !l.Shared.IsWaived(l.State, d, l.Now):
			add(l.awaitedLostCase(x))
		case isOwed && HasLost(l.State, d.Peer, d.Case, l.Now):
			recent = append(recent, x)
		}
	}
	for _, x := range l.Setbacks {
		if x.Cause == CauseCaseLost {
			recent = append(recent, x)
		}
	}
	for _, x := range recent {
		if l.Now-x.Time < SetbacksKeptFor {
			add(l.lostCase(&x)...)
		}
	}
	return items
}

func newLostCase(x *Setback) Item {
	return newItem(CauseCaseLost, desk.StepTelephone, desk.DutyView{Subject: x.Subject, Case: x.Case, Peer: x.Peer,
		Status: x.Status, Precedence: max(x.Precedence, hotline.Priority), Opened: x.Time})
}

// awaitedLostCase returns the item of a lost case whose deadlines page until the call.
func (l *lister) awaitedLostCase(x Setback) Item {
	recovery := Recovery(l.State, x.Peer)
	x.Time = cmp.Or(x.Time, recovery.Issued)
	it := newLostCase(&x)
	it.Who, it.AwaitedSince, it.Generation = l.staff.orAnybody(nil), x.Time, recovery.Generation
	return it
}

// lostCase returns the item of a lost case, unless it has ended. Our warning is sent again. About
// anything else an officer telephones, because the peer would reject a statement in its own case.
func (l *lister) lostCase(x *Setback) []Item {
	it := newLostCase(x)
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
