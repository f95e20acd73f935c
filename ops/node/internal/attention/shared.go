package attention

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Shared is what the nodes of a group tell each other about the list. It travels in their readiness
// reports and not through Raft, because released nodes stop at a command that they do not know.
// Losing a take is safe: the officers are paged again.
type Shared struct {
	// Since is when the first node of the group began to page beyond the ladders.
	Since hotline.Time `json:"since"`
	Takes []Take       `json:"takes,omitempty"` // the newest for each peer, by peer
	Loss  Loss         `json:"loss,omitzero"`
	// AdmissionsSince is when the first node began to page for admissions. An older node leaves it
	// out.
	AdmissionsSince hotline.Time `json:"admissions_since,omitempty"`
	// LossCalls holds the newest for each peer, by peer. An older node leaves them out.
	LossCalls []LossCall `json:"loss_calls,omitempty"`
}

// LossCall says that an officer has telephoned a peer about the cases that it has lost. It outlasts
// its take, because a final report may be due weeks later.
type LossCall struct {
	Take
	Generation uint64 `json:"generation"` // of the peer's new log
}

// Take says that an officer has telephoned a peer about the items that had arisen by Seen.
type Take struct {
	Peer hotline.Party `json:"peer"`
	By   string        `json:"by"`
	Key  string        `json:"key,omitempty"` // id of the officer's key; an older node leaves it out
	At   hotline.Time  `json:"at"`
	Seen hotline.Time  `json:"seen"`
	// OnlyLate is set if the desks asked for the call. They showed only what was late by At, so
	// the call was not about the rest. An older node leaves it out.
	OnlyLate bool `json:"only_late,omitempty"`
}

// isCurrent reports whether a take matters at now. One from the future was made by a wrong clock,
// and must not silence anything. An ended one still dates the pages that follow it.
func (t *Take) isCurrent(now hotline.Time) bool {
	return !t.isAhead(now) && now < t.At+day
}

func (t *Take) isAhead(now hotline.Time) bool {
	return t.At > now+hotline.Time(hotline.SkewMark.Milliseconds())
}

// vouchesFor reports whether the key that made a take is still trusted. A stolen key may have made
// it to keep the watch asleep, and a new key under the same name does not revive it.
func vouchesFor(officers []*hotline.Officer, t *Take) bool {
	return slices.ContainsFunc(officers, func(o *hotline.Officer) bool {
		return o.Name == t.By && (t.Key == "" || t.Key == o.Key.ID().String())
	})
}

// Trusted returns s without the calls about losses whose keys are no longer among the officers'.
func (s Shared) Trusted(officers []*hotline.Officer) Shared {
	s.LossCalls = slices.DeleteFunc(slices.Clone(s.LossCalls), func(c LossCall) bool { return !vouchesFor(officers, &c.Take) })
	return s
}

func (s *Shared) takeOf(p hotline.Party, now hotline.Time) (Take, bool) {
	i, found := slices.BinarySearchFunc(s.Takes, p, func(t Take, p hotline.Party) int { return cmp.Compare(t.Peer, p) })
	if !found || !s.Takes[i].isCurrent(now) {
		return Take{}, false
	}
	return s.Takes[i], true
}

// Merge returns what s and other say together. The order of merges does not matter, so all nodes
// come to agree.
func (s Shared) Merge(other Shared, now hotline.Time) Shared {
	s.Since = earlier(s.Since, other.Since)
	// A time from a clock that was ahead must not silence what comes next.
	s.AdmissionsSince = min(earlier(s.AdmissionsSince, other.AdmissionsSince), now)
	s.Loss = s.Loss.merge(other.Loss)
	// A call from the future would outrank each later one.
	calls := slices.DeleteFunc(slices.Concat(s.LossCalls, other.LossCalls), func(c LossCall) bool { return c.isAhead(now) })
	slices.SortFunc(calls, func(a, b LossCall) int {
		return cmp.Or(cmp.Compare(a.Peer, b.Peer), cmp.Compare(b.Generation, a.Generation), cmp.Compare(b.At, a.At),
			cmp.Compare(a.By, b.By))
	})
	s.LossCalls = slices.CompactFunc(calls, func(a, b LossCall) bool { return a.Peer == b.Peer })
	takes := slices.DeleteFunc(slices.Concat(s.Takes, other.Takes), func(t Take) bool { return !t.isCurrent(now) })
	slices.SortFunc(takes, func(a, b Take) int {
		return cmp.Or(cmp.Compare(a.Peer, b.Peer), cmp.Compare(b.At, a.At), cmp.Compare(b.Seen, a.Seen),
			cmp.Compare(a.By, b.By), cmp.Compare(b.Key, a.Key))
	})
	for i := len(takes) - 1; i > 0; i-- { // a copy that went through an older node has lost the mark
		if a, b := &takes[i-1], takes[i]; a.Peer == b.Peer && a.At == b.At {
			a.OnlyLate = a.OnlyLate || b.OnlyLate
		}
	}
	s.Takes = slices.CompactFunc(takes, func(a, b Take) bool { return a.Peer == b.Peer })
	return s
}

// earlier returns the earlier of two times, each of which is 0 if it is not known.
func earlier(a, b hotline.Time) hotline.Time { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// Equal reports whether both say the same.
func (s Shared) Equal(other Shared) bool {
	return s.Since == other.Since && s.AdmissionsSince == other.AdmissionsSince && slices.Equal(s.Takes, other.Takes) &&
		slices.Equal(s.LossCalls, other.LossCalls) && s.Loss.Generation == other.Loss.Generation && slices.Equal(s.Loss.Uncalled, other.Loss.Uncalled)
}

// TakesNotIn returns the takes that other lacks.
func (s Shared) TakesNotIn(other Shared) []Take {
	return slices.DeleteFunc(slices.Clone(s.Takes), func(t Take) bool { return slices.Contains(other.Takes, t) })
}
