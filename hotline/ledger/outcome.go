package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// checkReplyOutcomes compares the outcomes in a reply with the actions that its inquiry requested.
// A final reply needs an outcome for each; an interim reply may leave some open (CORE §6.17).
func checkReplyOutcomes(reply *hotline.Header, inquiry *Known) error {
	answered := reply.Answered()
	for _, r := range answered {
		if !slices.Contains(inquiry.Requests, r) {
			return hotline.Refuse(hotline.CodeAnswers, "statement %s does not request %s: leave that outcome out",
				reply.Re.Short(), r)
		}
	}
	for _, r := range inquiry.Requests {
		if reply.Disposition.Concludes() && !slices.Contains(answered, r) {
			return hotline.Refuse(hotline.CodeAnswers,
				"the final reply has no outcome for the request %s: add one, or send an interim reply", r)
		}
	}
	return nil
}

// checkInquiryConfirmation accepts a confirmation only from the party that sent the inquiry, and
// only after a reply. It then cannot overtake the inquiry, so both ledgers reach the same decision.
// k is nil for an unknown case.
func checkInquiryConfirmation(h *hotline.Header, k *Case) error {
	if h.Confirms == 0 {
		return nil
	}
	asked := h.To[0]
	var x *Known
	if k != nil {
		x = k.findStatement(*h.Re)
	}
	if x == nil || x.Kind != hotline.KindInquiry || x.From != h.From || !x.isAddressedTo(asked) {
		return hotline.Refuse(hotline.CodeReference,
			"statement %s is no inquiry of %s to %s: only the party that asked confirms", h.Re.Short(), h.From, asked)
	}
	if !slices.ContainsFunc(k.Known, func(y Known) bool {
		return y.Kind == hotline.KindReply && y.From == asked && y.Re == x.ID
	}) {
		return hotline.Refuse(hotline.CodeNotOwed, "%s has not replied to inquiry %s: wait for its reply",
			asked, h.Re.Short())
	}
	return nil
}

// handleOverdueExplanation handles our explanation of a missed deadline to the party to which the
// duty was owed. It may repeat an earlier reason, but not contradict it (SPEC §4.43).
func (r *commandRun) handleOverdueExplanation(st *hotline.Statement) (stateUpdateFunc, error) {
	h := &st.Header
	l := r.s.findOverdueDuty(h, r.t)
	switch {
	case l == nil || l.Class != h.Duty || l.Peer != h.To[0]:
		return nil, hotline.Refuse(hotline.CodeNotOwed, "entry %d shows no overdue duty %s towards %s about %s",
			h.Cause-1, h.Duty, h.To[0], h.Re.Short())
	case l.Reason != "" && l.Reason != h.Reason:
		return nil, hotline.Refuse(hotline.CodeDuplicate, "entry %d already has the reason %s: send that one",
			h.Cause-1, l.Reason)
	}
	return func(uint64) {
		// Look the duty up again, because logging this statement may have dropped expired duties
		// towards its addressee.
		if l := r.s.findOverdueDuty(h, r.t); l != nil {
			l.Reason = h.Reason
		}
	}, nil
}
