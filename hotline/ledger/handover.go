package ledger

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// This file handles statements that affect no deadline: handovers, disputes and suspensions.

// Post records which officer is on duty in a role.
type Post struct {
	Role    hotline.Role
	Officer keys.ID
	Since   hotline.Time
	Entry   uint64 // index of the handover's log entry
}

// Posts returns the officer on duty in each role for which a handover was recorded.
func (s *State) Posts() []Post { return slices.Clone(s.posts) }

// handleLocalShiftHandover puts the second author on duty in each role that both authors have.
func (r *commandRun) handleLocalShiftHandover(st *hotline.Statement) stateUpdateFunc {
	s, h := r.s, &st.Header
	d := s.Directory(s.self)
	return func(index uint64) {
		for _, role := range h.Kind.Rules().Authors[0] {
			if !d.Officer(h.Authors[0]).Has(role) || !d.Officer(h.Authors[1]).Has(role) {
				continue
			}
			post := Post{Role: role, Officer: h.Authors[1], Since: r.t, Entry: index}
			if i := slices.IndexFunc(s.posts, func(p Post) bool { return p.Role == role }); i >= 0 {
				s.posts[i] = post
			} else {
				s.posts = append(s.posts, post)
			}
		}
	}
}

// checkLocalDispute checks that our dispute has one addressee, and that this party sent the
// disputed statement.
func checkLocalDispute(h *hotline.Header, k *Case) error {
	if len(h.To) != 1 {
		return hotline.Refuse(hotline.CodeWrongAddressee,
			"a dispute needs one addressee, the sender of the disputed statement")
	}
	if x := k.findStatement(*h.Re); x == nil || x.From != h.To[0] {
		return hotline.Refuse(hotline.CodeReference, "statement %s was not sent by %s in this case",
			h.Re.Short(), h.To[0])
	}
	return nil
}

// checkPeerDispute checks that a peer objects to a local statement that was sent to it.
func (r *commandRun) checkPeerDispute(h *hotline.Header, k *Case) error {
	if k != nil {
		if x := k.findStatement(*h.Re); x != nil && x.From == r.s.self && x.isAddressedTo(h.From) {
			return nil
		}
	}
	return hotline.Refuse(hotline.CodeReference, "statement %s was not sent by %s in this case", h.Re.Short(), r.s.self)
}

// handleSuspension suspends or resumes a party's participation in a case or on a line. Our
// statement must change the state. A peer's may repeat the current state, because two of them can
// arrive out of order.
func (r *commandRun) handleSuspension(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	suspends := h.Disposition == hotline.Suspended
	if h.From == s.self {
		for _, p := range h.To {
			pair := s.pairs[p]
			now := k == nil && pair != nil && pair.SuspendedHere
			if x := k.lastSuspension(s.self, p); x != nil {
				if s.isPeerCaseExpired(k, p, r.t) {
					continue // the earlier suspension has expired with the case's part for p
				}
				now = x.Disposition == hotline.Suspended
			}
			if s.isPartyVisible(p) && now == suspends {
				return nil, hotline.Refuse(hotline.CodeNotOwed,
					"the suspension towards %s would change nothing: it is so already", p)
			}
		}
	}
	if k != nil || h.Case != nil {
		return nil, nil // the statement itself is kept in the case; no other state is needed
	}
	return func(uint64) {
		if h.From == s.self {
			s.getOrCreatePair(h.To[0]).SuspendedHere = suspends
		} else {
			s.getOrCreatePair(h.From).SuspendedThere = suspends
		}
	}, nil
}

// lastSuspension returns the newest suspension or resumption of a party towards another in the
// case, or nil.
func (c *Case) lastSuspension(by, towards hotline.Party) *Known {
	if c == nil {
		return nil
	}
	return c.newestStatement(by, towards, hotline.KindSuspension)
}
