package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/seq"
)

// This file says which requests of a case are still open.

// RequestAnsweredBy returns the request that a statement answers, or nil.
func RequestAnsweredBy(f *casefile.File, answer *casefile.Statement) *casefile.Request {
	for _, q := range f.RequestsOf(answer.Re, answer.From) {
		if slices.Contains(q.Answers, answer) {
			return q
		}
	}
	return nil
}

// Unsettled returns an outcome without a result for each thing asked that an interim reply leaves
// open. A header has no code for "we are working on it": it only leaves the outcome out.
func Unsettled(f *casefile.File, reply *casefile.Statement) (open []hotline.Outcome) {
	q := RequestAnsweredBy(f, reply)
	if q == nil || reply.Disposition.Concludes() {
		return nil
	}
	settled := slices.Clone(reply.Outcomes)
	for _, earlier := range q.Answers[:slices.Index(q.Answers, reply)] {
		if !f.Retracted(earlier) {
			settled = append(settled, earlier.Outcomes...)
		}
	}
	for _, r := range q.Requests {
		if !slices.ContainsFunc(settled, func(o hotline.Outcome) bool { return o.Request == r }) {
			open = append(open, hotline.Outcome{Request: r})
		}
	}
	return open
}

// IsSuperseded reports whether the asker has since made the same kind of request to the same state,
// and has not taken that back. An answer to the earlier one says nothing about the later one.
func IsSuperseded(f *casefile.File, q *casefile.Request) bool {
	return slices.ContainsFunc(f.Requests(), func(x *casefile.Request) bool {
		isLater := cmp.Or(cmp.Compare(x.Signed(), q.Signed()), cmp.Compare(x.Index, q.Index)) > 0
		return isLater && x.Kind == q.Kind && x.From == q.From && x.Asked == q.Asked && !x.Withdrawn()
	})
}

// OurCalls returns our calls for consultations that stand, the oldest first. Each has a request for
// every state that we have not called again since. c may be nil.
func (c *Case) OurCalls() [][]*casefile.Request {
	if c == nil {
		return nil
	}
	standing := slices.DeleteFunc(slices.Clone(c.File.Requests()), func(q *casefile.Request) bool {
		return q.Kind != hotline.KindConsult || q.From != c.Self || q.Withdrawn() || IsSuperseded(c.File, q)
	})
	return seq.Group(standing, func(q *casefile.Request) hotline.ID { return q.ID })
}

// LeftOutOf returns the states that keep one of [Case.OurCalls], if a further call replaces it for
// the states in to. It returns nil if that call goes to none of its states, and so is another
// meeting.
func LeftOutOf(call []*casefile.Request, to []hotline.Party) []hotline.Party {
	called := seq.Map(call, func(q *casefile.Request) hotline.Party { return q.Asked })
	if !seq.Overlap(called, to) {
		return nil
	}
	return seq.Without(called, to...)
}
