package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// MarkKinds returns the kinds of statement that Marks reads.
func MarkKinds() []hotline.Kind {
	return casefile.KindsFor(hotline.KindDispute, hotline.KindEscalation, hotline.KindAutomaticAlert)
}

// Marks returns what is disputed or late in a case: the disputes first, then the missed deadlines
// by precedence. It needs only the headers of the accepted statements, and the open duties, so it
// also serves lists, and cases that the ledger has forgotten.
func Marks(self hotline.Party, f *casefile.File, owed []desk.DutyView) (marks []view.CaseMark) {
	type key struct {
		kind  view.MarkKind
		party hotline.Party
		about hotline.ID
	}
	seen := map[key]bool{} // each rung of a ladder may escalate
	add := func(m view.CaseMark) {
		if k := (key{m.Kind, m.Party, m.About}); !seen[k] {
			seen[k], marks = true, append(marks, m)
		}
	}
	for _, it := range f.Statements {
		switch {
		case it.Kind == hotline.KindDispute && !f.Retracted(it):
			add(view.CaseMark{Kind: view.Disputed, Party: it.From, About: it.Re, Status: it.Status, Time: it.Time})
		case it.Kind == hotline.KindEscalation:
			add(view.CaseMark{Kind: view.Missed, Party: it.From, About: it.Re, Precedence: it.Precedence,
				Status: it.Status, Time: it.Time})
		case it.Kind == hotline.KindAutomaticAlert:
			add(view.CaseMark{Kind: view.Missed, Party: it.From, About: it.ID, Precedence: it.Precedence,
				Status: it.Status, Time: it.Time})
		}
	}
	for _, d := range owed {
		// A statement that does not arrive is nobody's lapse.
		if !d.Overdue || d.Class == hotline.DutyDeliver || view.WhoOwes(d.Class) == view.Line {
			continue
		}
		m := view.CaseMark{Kind: view.Missed, Party: self, About: d.Subject, Precedence: d.Precedence,
			Status: d.Status, Time: d.Deadline}
		if view.WhoOwes(d.Class) == view.Theirs {
			m.Party = d.Peer
		}
		add(m)
	}
	slices.SortStableFunc(marks, func(a, b view.CaseMark) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(a.Time, b.Time))
	})
	return marks
}
