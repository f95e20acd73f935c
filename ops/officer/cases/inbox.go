package cases

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// StatusWithAllDuties returns the group's status with all that needs a person in Attention, and the
// duties among that in Rows. Similar ones share a row, and those of this officer's seat come first.
func (s *Reader) StatusWithAllDuties(ctx context.Context) (*desk.StatusView, error) {
	v, err := s.Conn.StatusWithAttention(ctx)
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
func (s *Reader) InboxRows(ctx context.Context, inboxItems []desk.InboxItem, maxWaitingAdded uint64) ([]words.InboxRow, error) {
	v, err := s.StatusWithAllDuties(ctx)
	if err != nil {
		return nil, err
	}
	rows, _ := words.WaitingRows(v)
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
	s.Warn(s.MarkRetracted(ctx, marked...))
	s.AddTitles(ctx, marked...)
	var list []words.InboxRow
	for i := range items {
		it := &items[i]
		switch n := slices.IndexFunc(rows, func(row desk.DutyRow) bool { return rowIncludesStatement(&row, it) }); {
		case n < 0:
			list = append(list, words.InboxRow{Item: it})
		case rows[n].Duty.Subject == it.ID:
			list = append(list, words.InboxRow{Item: it, Folded: &rows[n]})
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
		(row.AllCases || d.Case != nil && it.Code == "" && it.Case != nil && *it.Case == *d.Case)
}

// Waiting returns the received statements that wait for an acknowledgement, in the order of
// WaitingIn.
func (s *Reader) Waiting(ctx context.Context) ([]desk.DutyView, error) {
	v, err := s.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	return s.WaitingIn(v), nil
}

// UrgentFirst reorders statements so that those awaiting acknowledgement come first, by urgency. It
// also adds at most limit waiting statements that list lacks.
func (s *Reader) UrgentFirst(ctx context.Context, list []desk.InboxItem, limit uint64) ([]desk.InboxItem, error) {
	open, err := s.Waiting(ctx)
	if err != nil {
		return nil, err
	}
	return s.moveWaitingToFront(ctx, open, list, limit)
}

// moveWaitingToFront moves the statements of open duties to the front of list, and fetches at most
// limit that it lacks.
func (s *Reader) moveWaitingToFront(ctx context.Context, open []desk.DutyView, list []desk.InboxItem,
	limit uint64) ([]desk.InboxItem, error) {
	var waiting query.Needs
	for i := range open[:min(uint64(len(open)), limit)] {
		waiting.Statements = append(waiting.Statements, open[i].Subject.String())
	}
	s.Expect(ctx, waiting)
	for i := range list {
		s.ExpectListed(ctx, []*desk.InboxItem{&list[i]})
	}
	var first []desk.InboxItem
	rest := slices.Clone(list)
	for i := range open {
		if n := slices.IndexFunc(rest, func(it desk.InboxItem) bool { return it.ID == open[i].Subject }); n >= 0 {
			first = append(first, rest[n])
			rest = slices.Delete(rest, n, n+1)
			continue
		}
		if limit == 0 {
			continue
		}
		limit--
		v, _, err := s.Conn.Find(ctx, open[i].Subject.String())
		switch {
		case err == nil:
			first = append(first, v.Item)
		case fault.IsSingleStatementError(err):
			first = append(first, inboxItemFromDuty(&open[i]))
		default:
			return nil, err
		}
	}
	return append(first, rest...), nil
}

// inboxItemFromDuty builds an inbox item from a duty to acknowledge, for a statement that cannot be
// fetched.
func inboxItemFromDuty(d *desk.DutyView) desk.InboxItem {
	return desk.InboxItem{Time: d.Opened, ID: d.Subject, From: d.Peer, Case: d.Case, Precedence: d.Precedence,
		Status: d.Status, Direction: desk.Received,
		Ack: &desk.AckView{Deadline: d.Deadline, Overdue: d.Overdue, Seats: d.Seat}}
}

// AddTitles sets the title of each item whose body has one that this officer may read. If the
// lookup fails, it warns and leaves the remaining items without a title.
func (s *Reader) AddTitles(ctx context.Context, items ...*desk.InboxItem) {
	if s.Convention().Suite < hotline.Suite3 {
		return
	}
	s.ExpectListed(ctx, items)
	wanted := func(it *desk.InboxItem) bool { return it.Code == "" && query.MayHaveTitle(it.Kind) }
	s.setTitles(ctx, items, wanted, history.TitleOf)
}

// setTitles reads the body of each wanted item, and gives the item its title and label.
func (s *Reader) setTitles(ctx context.Context, items []*desk.InboxItem, wanted func(*desk.InboxItem) bool,
	title func(hotline.Body) string) {
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	for _, it := range items {
		if !wanted(it) {
			continue
		}
		_, st, body, err := s.Read(ctx, it.ID.String())
		if err == nil {
			it.Title, it.TLP = title(body), st.Label()
		} else if !fault.IsSingleStatementError(err) {
			s.Warn(err)
			return
		}
	}
}

// AddFirstWords gives each row without a title the first words of its statement, for people to
// read. If the lookup fails, it warns and leaves the remaining rows as they are.
func (s *Reader) AddFirstWords(ctx context.Context, p *words.Formatter, rows []words.InboxRow) {
	items := seq.Map(rows, func(r words.InboxRow) *desk.InboxItem { return r.Item })
	wanted := func(it *desk.InboxItem) bool { return it.Title == "" && mayHaveWords(it) }
	s.setTitles(ctx, items, wanted, func(body hotline.Body) string {
		return cmp.Or(history.TitleOf(body), codebook.WithoutIsolates(p.FirstWords(body)))
	})
}

func mayHaveWords(it *desk.InboxItem) bool {
	return it.Code == "" && it.Kind != hotline.KindAcknowledgement && (form.Of(it.Kind) != nil || query.MayHaveTitle(it.Kind))
}

// NeedsOfFirstWords returns what [Reader.AddFirstWords] reads for a page of the inbox.
func NeedsOfFirstWords(items []desk.InboxItem) (n query.Needs) {
	for i := range items {
		if mayHaveWords(&items[i]) {
			n.Statements = append(n.Statements, items[i].ID.String())
		}
	}
	return n
}
