package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// StatusWithAllDuties returns the group's status with all that needs a person in Attention, and the
// duties among that in Rows. Similar ones share a row, and those of this officer's seat come first.
func (s *Reader) StatusWithAllDuties(ctx context.Context) (*desk.StatusView, error) {
	v, err := s.conn.statusWithAttention(ctx)
	if err != nil {
		return nil, err
	}
	s.OwnSeatFirst(v.Duties)
	slices.SortStableFunc(v.Attention.Items, func(a, b desk.Item) int {
		return cmp.Compare(s.OwnSeatFirstRank(&a.Duty), s.OwnSeatFirstRank(&b.Duty))
	})
	v.Rows = &desk.DutiesView{More: v.Attention.More}
	for _, it := range v.Attention.Items {
		if it.Cause == desk.CauseDuty {
			v.Rows.Rows = append(v.Rows.Rows, it.DutyRow)
		}
	}
	return v, nil
}

// InboxRows orders a page of the inbox for display. Statements that wait for an acknowledgement
// come first; at most maxWaitingAdded of them are added to the page. Many similar ones share a row.
func (s *Reader) InboxRows(ctx context.Context, inboxItems []desk.InboxItem, maxWaitingAdded uint64) ([]view.InboxRow, error) {
	v, err := s.StatusWithAllDuties(ctx)
	if err != nil {
		return nil, err
	}
	rows, _ := view.WaitingRows(v)
	var open []desk.DutyView
	for _, row := range rows {
		open = append(open, row.Duty)
	}
	items, err := s.moveWaitingToFront(ctx, open, inboxItems, maxWaitingAdded)
	if err != nil {
		return nil, err
	}
	var marked []*desk.InboxItem
	for i := range items {
		marked = append(marked, &items[i])
	}
	s.warn(s.MarkRetracted(ctx, marked...))
	s.AddTitles(ctx, marked...)
	var list []view.InboxRow
	for i := range items {
		it := &items[i]
		switch n := slices.IndexFunc(rows, func(row desk.DutyRow) bool { return rowIncludesStatement(&row, it) }); {
		case n < 0:
			list = append(list, view.InboxRow{Item: it})
		case rows[n].Duty.Subject == it.ID:
			list = append(list, view.InboxRow{Item: it, Folded: &rows[n]})
		}
	}
	return list, nil
}

// rowIncludesStatement reports whether a waiting statement belongs to a row that aggregates several
// duties.
func rowIncludesStatement(row *desk.DutyRow, it *desk.InboxItem) bool {
	d := &row.Duty
	return row.Count > 1 && it.Ack != nil && !it.Ack.Acknowledged &&
		it.From == d.Peer && it.Status == d.Status && it.Precedence == d.Precedence &&
		(it.Ack.Seats == d.Seat || it.Ack.Seats&d.Seat != 0) &&
		(row.AllCases || d.Case != nil && isInCase(it, d.Case))
}
