package hotline

import "cmp"

// Urgency holds the three facts that say how soon something needs a person.
type Urgency struct {
	Status     Status
	Precedence Precedence // 0: none, after ROUTINE
	Since      Time       // when it began to wait
}

// Compare sorts the more urgent first: ACTUAL before the rest, then the higher precedence, then the
// newest. Every list that waits for a person has this order.
func (u Urgency) Compare(v Urgency) int {
	return cmp.Or(cmp.Compare(u.place(), v.place()), cmp.Compare(v.Since, u.Since))
}

// place is 1 for ACTUAL FLASH and higher for the less urgent.
func (u Urgency) place() int {
	p := int(u.Precedence)
	if p == 0 {
		p = int(Routine) + 1
	}
	if u.Status != Actual {
		p += int(Routine) + 1
	}
	return p
}

// UsualPrecedence returns the precedence of a statement about another one if its author names none.
// An alert wakes people; its follow-ups can wait until they have time. A retraction is as urgent as
// the statement that it takes back, because people act on that statement.
func UsualPrecedence(k Kind, named Precedence) Precedence {
	switch k {
	case KindSupplement, KindReply, KindAssistanceResponse, KindDispute:
		return max(Priority, named) // FLASH is the lowest number
	case KindProgress, KindFinal, KindAssistanceDelivered, KindExplanation:
		return Routine
	}
	return named
}
