package ledger

import "example.org/hotline/hotline"

// checkAdviserAdmission refuses an admission that does not go to exactly one adviser (SPEC §4.44).
func checkAdviserAdmission(c *hotline.Convention, h *hotline.Header) error {
	if h.Kind != hotline.KindAdmission {
		return nil
	}
	advisers := 0
	for _, p := range h.To {
		if c.IsAdviser(p) {
			advisers++
		}
	}
	if advisers != 1 {
		return hotline.Refuse(hotline.CodeNoPart, "an admission goes to exactly one adviser, not to %d", advisers)
	}
	return nil
}

// admitsUsAsAdviser reports whether h admits us to a case as an adviser. An adviser learns of a
// case only from admissions, so it must trust that the sender takes part in the case.
func (s *State) admitsUsAsAdviser(h *hotline.Header) bool {
	return h.Kind == hotline.KindAdmission && h.ConventionVersion <= uint64(len(s.conventions)) &&
		s.conventions[h.ConventionVersion-1].IsAdviser(s.self)
}
