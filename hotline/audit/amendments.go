package audit

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// This file says how amendments bear on a duty: one may have shortened its term, or removed one of
// its parties.

// Shortening says that an amendment had shortened the term of a duty, or first set one.
type Shortening struct {
	Version uint64 `json:"version"`
	// Before is the term under the version before, or 0 if there was none. Term is the one that
	// applied. Both are in milliseconds.
	Before hotline.Time `json:"before"`
	Term   hotline.Time `json:"term"`
	Signed bool         `json:"signed"` // the party that owed the duty signed that version
}

// Relaxation says that an amendment has lengthened the term of a duty. After is 0 if it has
// abolished the term.
type Relaxation struct {
	Duty          hotline.Duty
	Before, After hotline.Time
}

// Relaxations returns, for each duty, the change at the highest precedence whose term is relaxed.
func Relaxations(previous, next *hotline.Terms) (list []Relaxation) {
	for duty := hotline.DutyAssess; duty <= hotline.DutyConsult; duty++ {
		for p := hotline.Flash; p <= hotline.Routine; p++ {
			before, after := previous.Term(duty, p), next.Term(duty, p)
			if before != 0 && (after == 0 || after > before) {
				list = append(list, Relaxation{duty, before, after})
				break
			}
		}
	}
	return list
}

// shorteningOf returns the amendment that had shortened the term of a duty, or nil. It is nil too
// if the export hides when the duty began.
func (r *Report) shorteningOf(v *Verdict) *Shortening {
	precedence := hotline.PrecedenceByName(v.Precedence)
	if v.Opened == 0 || precedence == 0 {
		return nil
	}
	termIn := func(i int) hotline.Time {
		return r.conventions[i].Terms.Term(OwedDutyClass(v), precedence)
	}
	// A version can reach a log after its date. Until then, that log gives the older, longer term.
	applied := r.versionAt(v.Opened)
	for applied > 0 && termIn(applied) < v.Due-v.Opened {
		applied--
	}
	// A later amendment that gives back only a part of the time must not hide the earlier one.
	for i := applied; i > 0; i-- {
		before := termIn(i - 1)
		if before == 0 || before > termIn(applied) {
			return &Shortening{Version: r.conventions[i].Version, Before: before, Term: termIn(applied),
				Signed: slices.Contains(r.Signers(i), v.Party)}
		}
	}
	return nil
}

// versionAt returns the index in ConventionVersions of the version that is in force at t.
func (r *Report) versionAt(t hotline.Time) int {
	i := len(r.conventions) - 1
	for i > 0 && r.conventions[i].ValidFrom > t {
		i--
	}
	return i
}

// VersionsInForce returns the versions of the convention that were in force at some time in
// [from, until).
func (r *Report) VersionsInForce(from, until hotline.Time) []*hotline.SignedConvention {
	if len(r.conventions) == 0 {
		return nil
	}
	return r.conventions[r.versionAt(from) : r.versionAt(max(from, until-1))+1]
}

// LeftBy returns the version that ended a party's part in the convention, by removing it or making
// it an observer. It returns nil if the party takes part at t, or has not yet done so.
func (r *Report) LeftBy(p hotline.Party, t hotline.Time) *hotline.SignedConvention {
	for i := r.versionAt(t); i > 0 && !r.conventions[i].May(p, hotline.ActSpeak); i-- {
		if r.conventions[i-1].May(p, hotline.ActSpeak) {
			return r.conventions[i]
		}
	}
	return nil
}

// applyAmendments adds to a verdict what amendments have done to its duty.
func (r *Report) applyAmendments(v *Verdict) {
	if len(r.conventions) < 2 || owedAwaitedOrTimed(v.Class) == Clock {
		return
	}
	if v.Overdue {
		v.Shortened = r.shorteningOf(v)
	}
	if v.Outcome != Running {
		return
	}
	// The ledger drops a duty towards a party that has left only when the duty's next timer fires,
	// so a log can end before that.
	left := r.LeftBy(v.Peer, v.Due)
	if left != nil && left.ValidFrom <= r.endOfLog(v.Log) {
		v.Outcome, v.Ended = Lifted, max(left.ValidFrom, v.Opened)
	}
}

// endOfLog returns the time of the last entry that any export of a party shows.
func (r *Report) endOfLog(p hotline.Party) (end hotline.Time) {
	for i := range r.Logs {
		if l := &r.Logs[i]; l.Party == p {
			end = max(end, l.Last)
		}
	}
	return end
}

// Signers returns the parties that signed the version with index i in ConventionVersions, sorted.
// A new root key of a known party signs too, but only its former key counts as that party.
func (r *Report) Signers(i int) []hotline.Party { return r.signers[i] }

// signersOf returns the result of Signers for each version.
func signersOf(versions []*hotline.SignedConvention) [][]hotline.Party {
	all := make([][]hotline.Party, len(versions))
	roots := map[hotline.Party]keys.ID{} // also of parties that have left, since they may return
	for i, c := range versions {
		st, err := hotline.Parse(c.Raw)
		if err != nil {
			continue // a verified version parses
		}
		signing := maps.Clone(roots)
		for _, m := range c.Parties {
			roots[m.Party] = m.Root.ID()
			signing[m.Party] = cmp.Or(signing[m.Party], roots[m.Party])
		}
		for p, key := range signing {
			if slices.Contains(st.Header.Authors, key) {
				all[i] = append(all[i], p)
			}
		}
		slices.Sort(all[i])
	}
	return all
}
