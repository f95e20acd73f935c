package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

const (
	oneDay = hotline.Time(24 * 3600_000)
	// markSpan is how far before the oldest open duty the status looks for marks.
	markSpan = 30 * oneDay
	// maxMarkStatements and maxMarkedCases keep a flood from delaying the status.
	maxMarkStatements = 3 * hotline.MaxDeskInbox
	maxMarkedCases    = 10
)

// Overview returns the agenda for a status from StatusWithAllDuties, and the live cases that are
// disputed or late. A case is live while it has a duty, and for a day after its last mark.
func (s *Reader) Overview(ctx context.Context, status *desk.StatusView) *view.Overview {
	owed, since := dutiesByCase(status.Duties), s.Time()
	for _, duties := range owed {
		for _, d := range duties {
			since = min(since, d.Opened)
		}
	}
	r := desk.InboxRequest{Kinds: history.MarkKinds(), Since: max(1, since-markSpan), Limit: hotline.MaxDeskInbox}
	s.conn.client.Expect(ctx, &desk.Request{Inbox: new(r)})
	o := &view.Overview{Agenda: *s.Agenda(ctx, status, nil)}
	statements, seen := map[hotline.CaseID][]desk.InboxItem{}, 0
	for id := range owed {
		statements[id] = nil
	}
	err := s.conn.scanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		if it.Time >= r.Since && it.Code == "" && it.Case != nil && slices.Contains(r.Kinds, it.Kind) {
			statements[*it.Case] = append(statements[*it.Case], *it)
			seen++
		}
		return it.Time >= r.Since && seen < maxMarkStatements, nil
	})
	s.warn(err)
	for id, list := range statements {
		slices.Reverse(list)
		marks := history.Marks(s.Party(), list, owed[id])
		if slices.ContainsFunc(marks, func(m view.CaseMark) bool { return owed[id] != nil || m.Time > s.Time()-oneDay }) {
			o.Marked = append(o.Marked, view.MarkedCase{ID: id, Marks: marks})
		}
	}
	slices.SortFunc(o.Marked, func(a, b view.MarkedCase) int {
		x, y := a.Marks[0], b.Marks[0]
		return cmp.Or(cmp.Compare(x.Status, y.Status), cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.Precedence, y.Precedence),
			cmp.Compare(y.Time, x.Time))
	})
	o.MarkedCut = err != nil || seen == maxMarkStatements || len(o.Marked) > maxMarkedCases
	o.Marked = o.Marked[:min(len(o.Marked), maxMarkedCases)]
	s.readMarkedStatements(ctx, o.Marked)
	return o
}

// readMarkedStatements fetches the statement that each case's first mark is about. A case whose
// statement cannot be read is listed without it.
func (s *Reader) readMarkedStatements(ctx context.Context, list []view.MarkedCase) {
	var n Needs
	for _, c := range list {
		n.Statements = append(n.Statements, c.Marks[0].About.String())
	}
	s.Expect(ctx, n)
	for i, id := range n.Statements {
		if _, st, body, err := s.Read(ctx, id); st != nil {
			list[i].Header, list[i].Body = &st.Header, body
		} else if !isSingleStatementError(err) {
			return
		}
	}
}
