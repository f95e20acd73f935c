package hotline_test

import (
	"slices"
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// newPlenary is an assembly whose question goes to all: so far to XA and XC.
func newPlenary() *assembly {
	a := newAssembly()
	a.asks.Salt = &ID{1}
	a.question = a.part(a.asks, nil, "XA", "XC")
	return a
}

func (a *assembly) part(asks *Question, in *CaseID, to ...Party) *Statement {
	b := a.parties["XB"]
	h := b.Header(KindQuestion, at, hotlinetest.To(to...))
	h.Case, h.Digest = in, new(asks.Digest())
	x := Said{Statement: b.By(h, asks, "A1"), Generation: 1, AtSender: true}
	for _, p := range to {
		x.Seen = append(x.Seen, Sighting{Party: p, Time: at})
	}
	a.said = append(a.said, x)
	return x.Statement
}

// answers adds a quiet position that a party logged in time.
func (a *assembly) answers(p Party, part *Statement, choice uint8, loggedBy Party) {
	by, body := a.parties[p], &Position{Choice: choice, Confidence: 2}
	h := by.Header(KindQuietPosition, at, hotlinetest.In(*part.InCase()), hotlinetest.Re(part.ID), hotlinetest.To(loggedBy))
	a.said = append(a.said, Said{Statement: by.By(h, body, "A1"), Body: body, Generation: 1,
		Seen: []Sighting{{Party: loggedBy, Time: at}}})
}

func (a *assembly) tallies(rows ...TallyRow) {
	b, body := a.parties["XB"], &Tally{Rows: rows}
	for _, p := range []Party{"XA", "XD"} {
		h := b.Header(KindTally, at, hotlinetest.In(*a.question.InCase()), hotlinetest.To(p))
		h.Digest = a.question.Header.Digest
		a.said = append(a.said, Said{Statement: b.By(h, body, "A1"), Body: body, Generation: 1})
	}
}

// Promise: positions on all parts are counted together, and never one on another text, or one that
// the asker did not get.
func TestCountOfAQuestionToAll(t *testing.T) {
	a := newPlenary()
	second := a.part(a.asks, a.question.InCase(), "XD")
	other := *a.asks
	other.Text = "Did XA break its terms?"
	a.answers("XE", a.part(&other, a.question.InCase(), "XE"), 1, "XB")
	a.answers("XA", a.question, 1, "XB")
	a.answers("XB", a.question, 1, "XA")
	a.answers("XC", a.question, 1, "XA")
	a.answers("XD", second, 1, "XB")
	for _, a.question = range []*Statement{a.question, second} {
		n := a.count()
		if !slices.Equal(n.Options[0].Parties, []Party{"XA", "XB", "XD"}) || !n.Reached || n.Partial || len(n.Asked) != 4 ||
			!slices.Equal(n.Silent, []Party{"XC"}) || !slices.Equal(n.Unreached, []Party{"XE"}) {
			t.Errorf("%+v", n)
		}
	}
}

// Promise: a tally that leaves a position out, changes one or invents one is shown, and a party
// with only its own position and its receipt sees that it was left out.
func TestFalseTallyIsShown(t *testing.T) {
	a := newPlenary()
	a.answers("XA", a.question, 2, "XB")
	a.answers("XC", a.question, 2, "XB")
	a.tallies(a.count().Tally().Rows...)
	if got := a.count().Tallies; len(got) != 1 || got[0].LeftOut != nil || got[0].Unfounded != nil {
		t.Fatalf("true tally: %+v", got)
	}
	a.said = a.said[:3]
	a.tallies(TallyRow{Party: "XC", Choice: 1}, TallyRow{Party: "XD", Choice: 1}, TallyRow{Party: "XE", Choice: 1},
		TallyRow{Party: "XZ", Choice: 1})
	n := a.count()
	if got := n.Tallies[0]; n.Reached || n.Undecided || got.For != 3 || !got.Reached ||
		!slices.Equal(got.LeftOut, []Party{"XA", "XC"}) || !slices.Equal(got.Unfounded, []Party{"XD", "XE", "XZ"}) {
		t.Errorf("with the asker's log: %+v", n)
	}
	a.said[0].AtSender, a.said = false, slices.Delete(a.said, 2, 3)
	n = a.count()
	if got := n.Tallies[0]; !n.Partial || !n.Undecided || !slices.Equal(got.LeftOut, []Party{"XA"}) ||
		!slices.Equal(got.Unfounded, []Party{"XZ"}) {
		t.Errorf("with the log of XA: %+v", n)
	}
}
