package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// readLastSaid returns the entries for [board.ReportCase.Last]. It fetches those that are not on
// the case's page, so that no number of later messages pushes an answer out of a report.
func (s *Reader) readLastSaid(ctx context.Context, r *board.Report, c *board.Case) (list []*words.Entry, err error) {
	for _, x := range lastSaid(c.File, s.Party()) {
		if n := slices.IndexFunc(c.Entries, func(e *words.Entry) bool { return e.ID == x.ID }); n >= 0 {
			list = append(list, c.Entries[n])
			continue
		}
		record, st, body, err := s.Read(ctx, x.ID.String())
		switch {
		case st != nil:
			list = append(list, &words.Entry{Statement: st, Body: body, Record: record, Ours: x.From == s.Party()})
		case fault.IsSingleStatementError(err):
			r.Incomplete = true
		default:
			return nil, err
		}
	}
	return list, nil
}

// lastSaid returns the standing answers and later messages that lists show of a case, in the order
// of the log. A report has more room, and adds a state's newest answer to each other sort of
// request. So an offer of help hides no refusal to meet.
func lastSaid(f *casefile.File, self hotline.Party) []*casefile.Statement {
	type topic struct {
		asker, asked hotline.Party
		request      hotline.Kind
		isStop       bool
	}
	newest := map[topic]*casefile.Statement{}
	for _, q := range f.Requests() {
		t := topic{q.From, q.Asked, q.Kind, slices.Contains(q.Requests, hotline.RequestStop)}
		if q.Answer != nil && (newest[t] == nil || q.Answer.Signed() >= newest[t].Signed()) {
			newest[t] = q.Answer
		}
	}
	isLast := map[*casefile.Statement]bool{}
	for _, x := range newest {
		isLast[x] = true
	}
	for _, last := range history.LastAnswers(f, self) {
		isLast[last.Answer] = true
		isLast[last.Message] = true
	}
	return slices.DeleteFunc(slices.Clone(f.Statements), func(x *casefile.Statement) bool { return !isLast[x] })
}
