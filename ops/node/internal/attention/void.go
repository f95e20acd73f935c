package attention

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// The ledger keeps some duties open that nobody can do any more, and its decisions cannot change.
// So the lists leave them out, and say once what has happened.

// CauseNotOwed is a statement whose sender no acknowledgement can reach.
const CauseNotOwed desk.Cause = "not-owed"

// IsVoid reports whether an open duty can no longer be done, because one of its parties does not
// take part. A peer's loss of its log makes no duty void: see [Shared.IsWaived].
func IsVoid(s *ledger.State, d *ledger.Duty, now hotline.Time) bool {
	switch {
	case d.Class.AwaitsReport():
		return isGone(s, d.Peer, now)
	case !d.Class.Owned() || len(s.Conventions()) < 2:
		return false
	}
	to := addressees(s, d)
	stays := func(p hotline.Party) bool { return !isGone(s, p, now) }
	return len(to) > 0 && !slices.ContainsFunc(to, stays) || IsBarred(s, d.Class, now)
}

// IsBarred reports whether our party can no longer sign what one of its duties asks for, because it
// has left or become an observer. Nobody could end a page for such a duty.
func IsBarred(s *ledger.State, d hotline.Duty, now hotline.Time) bool {
	return !maySend(s, s.Self(), cmp.Or(d.FulfilledBy(), hotline.KindAcknowledgement), now)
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
