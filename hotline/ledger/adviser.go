package ledger

import "example.org/hotline/hotline"

// checkAdmission refuses an admission that does not go to exactly one adviser (SPEC §4.44).
func checkAdmission(c *hotline.Convention, h *hotline.Header) error {
	if h.Kind != hotline.KindAdmission {
		return nil
	}
	advisers := 0
	for _, p := range h.To {
		if c.Advises(p) {
			advisers++
		}
	}
	if advisers != 1 {
		return hotline.Refuse(hotline.CodeNoPart, "an admission goes to exactly one adviser, not to %d", advisers)
	}
	return nil
}

// admitsSelf reports whether h admits this member to a case as an adviser. An adviser knows a case
// from admissions alone, so it takes the sender's word for its part in the case.
func (s *State) admitsSelf(h *hotline.Header) bool {
	return h.Kind == hotline.KindAdmission && h.ConventionVersion <= uint64(len(s.conventions)) &&
		s.conventions[h.ConventionVersion-1].Advises(s.self)
}
