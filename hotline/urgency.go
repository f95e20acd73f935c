package hotline

import "cmp"

// Urgency is the sort key of anything that waits for an officer.
type Urgency struct {
	Status     Status
	Precedence Precedence // 0 means no precedence, and sorts after ROUTINE
	Since      Time       // when the item began to wait
}

// Compare sorts the more urgent first: ACTUAL before the rest, then the higher precedence, then the
// newest. Every list shown to officers uses this order.
func (u Urgency) Compare(v Urgency) int {
	return cmp.Or(cmp.Compare(u.sortKey(), v.sortKey()), cmp.Compare(v.Since, u.Since))
}

// IsUrgent reports whether the item is an ACTUAL FLASH or IMMEDIATE, which pages until a person
// ends it.
func (u Urgency) IsUrgent() bool { return u.sortKey() <= int(Immediate) }

// sortKey is 1 for ACTUAL FLASH and increases as urgency decreases.
func (u Urgency) sortKey() int {
	p := int(u.Precedence)
	if p == 0 {
		p = int(Routine) + 1
	}
	if u.Status != Actual {
		p += int(Routine) + 1
	}
	return p
}

// UsualPrecedence returns the default precedence for a statement of kind k that refers to one of
// precedence ofReferenced. Follow-ups to an alert need not wake anyone. A retraction is as urgent
// as the statement it retracts, because people may be acting on that statement.
func UsualPrecedence(k Kind, ofReferenced Precedence) Precedence {
	switch k {
	case KindSupplement, KindReply, KindAssistanceResponse, KindDispute:
		// Cap the urgency at PRIORITY. A lower number is more urgent, hence max.
		return max(Priority, ofReferenced)
	case KindProgress, KindFinal, KindAssistanceDelivered, KindExplanation, KindAdmission, KindFinding:
		return Routine
	}
	return ofReferenced
}
