package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
)

// MarkKinds returns the kinds of statement that Marks reads.
func MarkKinds() []hotline.Kind {
	return casefile.KindsFor(hotline.KindDispute, hotline.KindEscalation, hotline.KindAutomaticAlert)
}

// Marks returns what is disputed or late in a case: the disputes first, then the missed deadlines
// by precedence. It needs only the headers of the accepted statements, and the open duties, so it
// also serves lists, and cases that the ledger has forgotten.
func Marks(self hotline.Party, f *casefile.File, owed []desk.DutyView) (marks []CaseMark) {
	type key struct {
		kind  MarkKind
		party hotline.Party
		about hotline.ID
	}
	seen := map[key]bool{} // each rung of a ladder may escalate
	add := func(m CaseMark) {
		if k := (key{m.Kind, m.Party, m.About}); !seen[k] {
			seen[k], marks = true, append(marks, m)
		}
	}
	for _, it := range f.Statements {
		switch {
		case it.Kind == hotline.KindDispute && !f.Retracted(it):
			add(CaseMark{Kind: Disputed, Party: it.From, About: it.Re, Status: it.Status, Time: it.Time})
		case it.Kind == hotline.KindEscalation:
			add(CaseMark{Kind: Missed, Party: it.From, About: it.Re, Precedence: it.Precedence,
				Status: it.Status, Time: it.Time})
		case it.Kind == hotline.KindAutomaticAlert:
			add(CaseMark{Kind: Missed, Party: it.From, About: it.ID, Precedence: it.Precedence,
				Status: it.Status, Time: it.Time})
		}
	}
	for _, d := range owed {
		// A statement that does not arrive is nobody's lapse.
		if !d.Overdue || d.Class == hotline.DutyDeliver || WhoOwes(d.Class) == OnTheLine {
			continue
		}
		m := CaseMark{Kind: Missed, Party: self, About: d.Subject, Precedence: d.Precedence,
			Status: d.Status, Time: d.Deadline}
		if WhoOwes(d.Class) == OwedByThem {
			m.Party = d.Peer
		}
		add(m)
	}
	slices.SortStableFunc(marks, func(a, b CaseMark) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.Time, b.Time))
	})
	return marks
}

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

// Side is the party that must act on a duty.
type Side uint8

// These values say who must act on a duty: we, the other party, or nobody.
const (
	OwedByUs   Side = iota // an officer of our party must act
	OwedByThem             // the other party must act, and we wait
	OnTheLine              // nobody must act: the groups test the line automatically
)

// WhoOwes returns the side that owes a duty.
func WhoOwes(d hotline.Duty) Side {
	switch {
	case d == hotline.DutyDeliver, d == hotline.DutyAwait, d.AwaitsReport():
		return OwedByThem
	case d == hotline.DutyLineTest, d == hotline.DutyLineReply, d == hotline.DutyLineAnswered,
		d == hotline.DutyLineHeard, d == hotline.DutyWatchTest:
		return OnTheLine
	}
	return OwedByUs
}
