package ledger

import (
	"example.org/hotline/hotline"
)

// Left returns the version of the convention with which a party has left by t: the first version in
// force without the party. nil: the party belongs to the convention at t, or never did.
func (s *State) Left(p hotline.Party, t hotline.Time) *hotline.SignedConvention {
	return s.ended(t, func(c *hotline.SignedConvention) bool { return c.Member(p) != nil })
}

// ended returns the version in force at t or earlier that ended a condition, if the condition held
// before and does not hold again; else nil.
func (s *State) ended(t hotline.Time, holds func(*hotline.SignedConvention) bool) (since *hotline.SignedConvention) {
	held := false
	for _, c := range s.conventions {
		switch {
		case c.ValidFrom > t:
			return since
		case holds(c):
			held, since = true, nil
		case held && since == nil:
			since = c
		}
	}
	return since
}

// LineClosed reports whether the line to a party is closed at t: the party has left, and the
// overlap is over.
func (s *State) LineClosed(p hotline.Party, t hotline.Time) bool {
	c := s.Left(p, t)
	return c != nil && t >= overlapEnd(c)
}

func overlapEnd(c *hotline.SignedConvention) hotline.Time {
	return c.ValidFrom + hotline.Time(c.Overlap)
}

// StillGives returns the reason not to take a statement at t from a party that has left or only
// observes now, or nil (SPEC §5.1 rules 9 and 11). logged is the time of the sender's entry. Apply
// does not call it: such a refusal is no entry, and logs keep their verdicts.
func (s *State) StillGives(h *hotline.Header, logged, t hotline.Time) error {
	c := s.Left(h.From, t)
	if c == nil {
		c = s.ended(t, func(c *hotline.SignedConvention) bool { return c.May(h.From, hotline.ActSpeak) })
		if c != nil && t >= overlapEnd(c) {
			return hotline.Refuse(hotline.CodeObserver,
				"%s only observes since version %d of the convention, and the overlap is over", h.From, c.Version)
		}
		return nil
	}
	switch {
	case t >= overlapEnd(c):
		return hotline.Refuse(hotline.CodeConvention,
			"%s has left with version %d of the convention, and the overlap is over", h.From, c.Version)
	case logged >= c.ValidFrom && h.Kind.Rules().OpensAck:
		return hotline.Refuse(hotline.CodeConvention,
			"%s has left with version %d of the convention: a new %s of %s can no longer be acknowledged",
			h.From, c.Version, h.Kind, h.From)
	}
	return nil
}
