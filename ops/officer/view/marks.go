package view

import (
	"slices"

	"example.org/hotline/hotline"
)

// MarkKind says what is wrong in a case.
type MarkKind uint8

// The kinds of mark.
const (
	Disputed MarkKind = iota + 1 // a party objects to a statement, and has not retracted that
	Missed                       // a party has missed a deadline; acting later does not end the mark
)

// CaseMark is something in a case that the next shift and the director must know of.
type CaseMark struct {
	Kind       MarkKind
	Party      hotline.Party // who objects, or who was late
	About      hotline.ID    // the statement that is disputed, or that set the deadline
	Status     hotline.Status
	Precedence hotline.Precedence // of the missed deadline
	Time       hotline.Time       // of the objection, or when the deadline was recorded as missed
}

// Mark names a mark, such as "DISPUTED by XB".
func (p *Formatter) Mark(m CaseMark) string {
	if m.Kind == Disputed {
		return p.Say("disputed-by", "party", p.PartyName(m.Party))
	}
	return p.Say("missed-by", "precedence", p.Precedence(m.Precedence), "party", p.PartyName(m.Party))
}

// Marks names the marks of a case for a list or a handover: each party's objections once, and its
// most urgent missed deadline.
func (p *Formatter) Marks(marks []CaseMark) (list []string) {
	for i, m := range marks {
		if !slices.ContainsFunc(marks[:i], func(x CaseMark) bool { return x.Kind == m.Kind && x.Party == m.Party }) {
			list = append(list, p.Mark(m))
		}
	}
	return list
}

// MarkedCase is a case with marks, as the status lists it.
type MarkedCase struct {
	ID    hotline.CaseID
	Marks []CaseMark
	// Header and Body are those of the statement that the first mark is about, or nil.
	Header *hotline.Header
	Body   hotline.Body
}
