package guide

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// addresseesOfFurtherCall returns whom a call for consultations proposes in a case in which we have
// called before, and otherwise nil. A state that is not called again would keep the earlier time.
func (s *Asker) addresseesOfFurtherCall(g *Guide) []hotline.Party {
	calls := s.From.Case.OurCalls()
	if len(calls) == 0 {
		return nil
	}

	// Most subjects only name the case. A reply, or another state's call, also says whom we mean.
	to := seq.Map(calls[len(calls)-1], func(q *casefile.Request) hotline.Party { return q.Asked })
	if st := g.Subject; st != nil && st.Header.From != s.Party() {
		if h := &st.Header; h.Kind == hotline.KindReply || h.Kind == hotline.KindConsult {
			to = seq.Without(append([]hotline.Party{h.From}, h.To...), s.Party())
		}
	}

	all := slices.Clone(to)
	for _, call := range calls {
		all = append(all, history.LeftOutOf(call, to)...)
	}
	return s.Reachable(g.Kind, g.Message.Status, history.SortedParties(all)...)
}
