package hotline_test

import (
	"reflect"
	"slices"
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// assembly is a fixture of five parties, a question from XB to the other four, and the statements
// about it.
type assembly struct {
	parties  map[Party]*hotlinetest.Party
	conv     *SignedConvention
	question *Statement
	asks     *Question
	said     []Said
}

func newAssembly() *assembly {
	a := &assembly{parties: map[Party]*hotlinetest.Party{}}
	var list []*hotlinetest.Party
	for _, code := range []Party{"XA", "XB", "XC", "XD", "XE"} {
		a.parties[code] = hotlinetest.NewParty(code, "count")
		list = append(list, a.parties[code])
	}
	a.conv = hotlinetest.Convention(hotlinetest.Terms("standard"), list...)
	a.asks = &Question{Matter: 2, Text: "Did XA keep its terms?", Options: []string{"No", "Yes"},
		Closes: at + 1000, Share: Share{Num: 1, Den: 2}, Concerned: []Party{"XA"}}
	b := a.parties["XB"]
	a.question = b.By(b.Header(KindQuestion, at, hotlinetest.To("XA", "XC", "XD", "XE")), a.asks, "A1")
	return a
}

// says adds a party's statement, with the time at which another party logged it, or 0 if none did.
func (a *assembly) says(p Party, kind Kind, re ID, index uint64, logged Time, body Body) *Statement {
	by := a.parties[p]
	posts := map[Kind][]string{KindPosition: {"A1"}, KindRetract: {"O1", "R1"}, KindAcknowledgement: {"L1"}}[kind]
	o := []hotlinetest.Option{hotlinetest.In(*a.question.InCase()), hotlinetest.Re(re), hotlinetest.To("XB")}
	if kind == KindRetract {
		o = append(o, hotlinetest.Reason("mistaken"))
	}
	if p == "XB" {
		o[2] = hotlinetest.To("XC")
	}
	st := by.By(by.Header(kind, at, o...), body, posts...)
	x := Said{Statement: st, Body: body, Generation: 1, Index: index}
	if logged != 0 {
		x.Seen = []Sighting{{Party: p, Time: at}, {Party: "XZ", Time: logged + 5}, {Party: "XY", Time: logged}}
	}
	a.said = append(a.said, x)
	return st
}

func (a *assembly) position(p Party, choice uint8, index uint64, logged Time) *Statement {
	return a.says(p, KindPosition, a.question.ID, index, logged, &Position{Choice: choice, Confidence: 2})
}

func (a *assembly) count() *Count {
	return CountPositions(a.question, a.asks, &a.conv.Convention, a.said)
}

// Promise: three votes in favour, a dissent and a silent party are each counted correctly, and the
// required share is computed from all parties.
func TestCountOfPositions(t *testing.T) {
	a := newAssembly()
	for i, p := range []Party{"XC", "XB", "XD"} {
		a.position(p, 1, uint64(i), at+999)
	}
	a.position("XA", 2, 9, at)
	n := a.count()
	if n.Parties != 5 || n.Needed != 3 || n.For != 3 || !n.Reached || !slices.Equal(n.Options[0].Parties, []Party{"XB", "XC", "XD"}) ||
		!slices.Equal(n.Options[1].Parties, []Party{"XA"}) || !slices.Equal(n.Silent, []Party{"XE"}) {
		t.Errorf("%+v", n)
	}
	slices.Reverse(a.said)
	if again := a.count(); !reflect.DeepEqual(n, again) {
		t.Errorf("another order of the statements gives %+v", again)
	}
}

// Promise: a party's vote is its last position that another party logged before the question
// closed. Its other positions are listed with their states.
func TestOnlyTheLastPositionInTimeCounts(t *testing.T) {
	a := newAssembly()
	a.position("XA", 1, 5, at+1)
	a.position("XA", 2, 7, at+2)
	// at the closing time itself
	a.position("XA", 1, 8, at+1000)
	// logged only by its sender
	a.position("XA", 1, 9, 0)
	// of no effect
	a.says("XA", KindPosition, someID("another question"), 10, at, &Position{Choice: 1, Confidence: 1})
	a.says("XC", KindPosition, a.question.ID, 1, at, nil)
	a.position("XD", 3, 1, at)
	back := a.position("XE", 1, 1, at)
	a.says("XE", KindRetract, back.ID, 2, at+3, &Words{Text: "a mistake"})
	n := a.count()
	var states []StandState
	for _, x := range n.Positions {
		states = append(states, x.State)
	}
	want := []StandState{StandChanged, StandCounted, StandLate, StandLate, StandUnread, StandVoid, StandRetracted}
	if !slices.Equal(states, want) || n.For != 0 || n.Reached || !slices.Equal(n.Options[1].Parties, []Party{"XA"}) ||
		!slices.Equal(n.Silent, []Party{"XE"}) {
		t.Errorf("states %v, want %v; %+v", states, want, n)
	}
	if n.Positions[1].First == nil || n.Positions[1].First.Party != "XY" {
		t.Errorf("the proof is %+v, not the earliest one of another party", n.Positions[1].First)
	}
}

// Promise: if a party has two positions at one index of its log, neither counts.
func TestTwoPositionsAtOnePlaceCountForNone(t *testing.T) {
	a := newAssembly()
	a.position("XA", 1, 5, at+1)
	a.position("XA", 2, 5, at+2)
	if n := a.count(); n.Positions[1].State != StandVoid || len(n.Options[0].Parties)+len(n.Options[1].Parties) != 0 {
		t.Errorf("%+v", n)
	}
}

// Promise: a member without a vote is shown with its position, and decides nothing. Four voters
// need three; two of them and XE say yes.
func TestMemberWithoutVoteDecidesNothing(t *testing.T) {
	a := newAssembly()
	c := a.conv.Convention
	c.Parties = slices.Clone(c.Parties)
	c.Member("XE").Acceded = true
	a.asks.Share = Share{Num: 2, Den: 3}
	for _, p := range []Party{"XB", "XC", "XE"} {
		a.position(p, 1, 1, at)
	}
	n := CountPositions(a.question, a.asks, &c, a.said)
	if n.For != 2 || n.Parties != 4 || n.Needed != 3 || n.Reached {
		t.Errorf("%d of %d, %d needed, reached: %t", n.For, n.Parties, n.Needed, n.Reached)
	}
	if x := n.Positions[2]; x.Party != "XE" || x.State != "no-vote" || x.Position == nil || slices.Contains(n.Silent, "XE") {
		t.Errorf("the position of XE is %+v, and %v are silent", x, n.Silent)
	}
}

// Promise: an addressee is silent only if it provably had the question before the question closed.
func TestSilenceNeedsProofOfDelivery(t *testing.T) {
	for name, x := range map[string]struct {
		arrange func(a *assembly, question *Said)
		silent  []Party
	}{
		"never left": {func(*assembly, *Said) {}, nil},
		"receipts": {func(a *assembly, q *Said) {
			q.Seen = []Sighting{{Party: "XA", Time: at + 999}, {Party: "XC", Time: at + 1000}}
		}, []Party{"XA"}},
		"acknowledged": {func(a *assembly, _ *Said) {
			a.says("XA", KindAcknowledgement, a.question.ID, 1, at+1, &Note{})
			a.says("XC", KindAcknowledgement, a.question.ID, 1, at+1000, &Note{})
			a.says("XD", KindAcknowledgement, someID("another statement"), 1, at+1, &Note{})
		}, []Party{"XA"}},
		"retracted": {func(a *assembly, _ *Said) {
			a.says("XD", KindRetract, a.position("XD", 1, 1, at).ID, 2, at+3, &Words{Text: "a mistake"})
		}, []Party{"XD"}},
		"late position": {func(a *assembly, _ *Said) { a.position("XD", 1, 1, at+1000) }, nil},
	} {
		a := newAssembly()
		question := Said{Statement: a.question, Body: a.asks, Generation: 1}
		x.arrange(a, &question)
		a.said = append(a.said, question)
		n := a.count()
		if !slices.Equal(n.Silent, x.silent) {
			t.Errorf("%s: %v are silent, want %v", name, n.Silent, x.silent)
		}
		if all := slices.Sorted(slices.Values(slices.Concat(n.Silent, n.Unreached))); !slices.Equal(all, n.Asked) {
			t.Errorf("%s: %v are silent and %v unreached, of %v", name, n.Silent, n.Unreached, n.Asked)
		}
	}
}

// Promise: a question counts as undecided, not as lost, while the positions that the reader cannot
// open could just carry it.
func TestUnreadPositionsLeaveACountUndecided(t *testing.T) {
	a := newAssembly()
	a.position("XB", 1, 1, at)
	for i, p := range []Party{"XC", "XD"} {
		a.says(p, KindPosition, a.question.ID, 1, at, &Position{Choice: 1, Confidence: 1})
		a.said[len(a.said)-1].Body = nil
		if n := a.count(); n.Needed != 3 || n.Reached || n.Undecided != (i == 1) {
			t.Errorf("one position in favour and %d unread: %+v", i+1, n)
		}
	}
}

// Promise: a position that was signed in time is known to be late only from the log of its
// addressee. The logs of other parties leave it unproven.
func TestOnlyItsAddresseeProvesAPositionLate(t *testing.T) {
	for loggedBy, unproven := range map[Party]bool{"XB": false, "XD": true} {
		a := newAssembly()
		a.position("XC", 1, 1, 0) // addressed to XB
		a.said[0].Seen = []Sighting{{Party: loggedBy, Time: a.asks.Closes}}
		if x := a.count().Positions[0]; x.State != StandLate || x.Unproven() != unproven {
			t.Errorf("logged late by %s: %s, unproven: %v", loggedBy, x.State, x.Unproven())
		}
	}
}
