package ledger

import (
	"example.org/hotline/hotline"
)

// Left returns the first version of the convention, in force by t, that no longer lists p. It
// returns nil if p is a member at t, or never was one.
func (s *State) Left(p hotline.Party, t hotline.Time) *hotline.SignedConvention {
	return s.conventionWhereConditionEnded(t, func(c *hotline.SignedConvention) bool { return c.Member(p) != nil })
}

// conventionWhereConditionEnded returns the convention version at which the predicate holds last
// turned from true to false, up to t. It returns nil if the predicate is true at t, or never was.
func (s *State) conventionWhereConditionEnded(t hotline.Time,
	holds func(*hotline.SignedConvention) bool) (since *hotline.SignedConvention) {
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
	return c != nil && t >= previousVersionExpiry(c)
}

func previousVersionExpiry(c *hotline.SignedConvention) hotline.Time {
	return c.ValidFrom + hotline.Time(c.Overlap)
}

// StillGives returns an error if the sender has left or become an observer, so that its statement
// must no longer be accepted at t (SPEC §5.1 rule 9, CORE §5.1 rule 11). senderLoggedAt is the time
// of the sender's entry. Apply does not call StillGives, because such a refusal makes no entry and
// existing logs must replay unchanged.
func (s *State) StillGives(h *hotline.Header, senderLoggedAt, t hotline.Time) error {
	c := s.Left(h.From, t)
	if c == nil {
		c = s.conventionWhereConditionEnded(t,
			func(c *hotline.SignedConvention) bool { return c.May(h.From, hotline.ActSpeak) })
		if c != nil && t >= previousVersionExpiry(c) {
			return hotline.Refuse(hotline.CodeObserver,
				"%s only observes since version %d of the convention, and the overlap is over", h.From, c.Version)
		}
		return nil
	}
	switch {
	case t >= previousVersionExpiry(c):
		return hotline.Refuse(hotline.CodeConvention,
			"%s has left with version %d of the convention, and the overlap is over", h.From, c.Version)
	case senderLoggedAt >= c.ValidFrom && h.Kind.Rules().OpensAck:
		return hotline.Refuse(hotline.CodeConvention,
			"%s has left with version %d of the convention: a new %s of %s can no longer be acknowledged",
			h.From, c.Version, h.Kind, h.From)
	}
	return nil
}
