package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/internal/sources"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/view"
)

// readLastSaid returns the entries for [view.ReportCase.Last]. It fetches those that are not on the
// case's page, so that no number of later messages pushes an answer out of a report.
func (s *Reporter) readLastSaid(ctx context.Context, r *view.Report, c *view.Case) (list []*view.Entry, err error) {
	for _, x := range lastSaid(c.File) {
		if n := slices.IndexFunc(c.Entries, func(e *view.Entry) bool { return e.ID == x.ID }); n >= 0 {
			list = append(list, c.Entries[n])
			continue
		}
		record, st, body, err := s.Read(ctx, x.ID.String())
		switch {
		case st != nil:
			list = append(list, &view.Entry{Statement: st, Body: body, Record: record, Ours: x.From == s.Party()})
		case failure.IsSingleStatementError(err):
			r.Incomplete = true
		default:
			return nil, err
		}
	}
	return list, nil
}

// lastSaid returns what still counts of each party's words in a case, in the order of the log: its
// newest answer to each sort of request, its newest statement, and its newest that is no message.
// So a greeting hides no refusal, and an offer of help hides no refusal to meet.
func lastSaid(f *casefile.File) []*casefile.Statement {
	type topic struct {
		author, asker hotline.Party
		request       hotline.Kind
		isStop        bool
		withMessages  bool
	}
	newest := map[topic]*casefile.Statement{}
	note := func(t topic, x *casefile.Statement) {
		if newest[t] == nil || x.Signed() >= newest[t].Signed() {
			newest[t] = x
		}
	}
	for _, q := range f.Requests() { // an answer outlasts a correction of its request
		if q.Answer != nil {
			isStop := slices.Contains(q.Requests, hotline.RequestStop)
			note(topic{author: q.Asked, asker: q.From, request: q.Kind, isStop: isStop}, q.Answer)
		}
	}
	for _, a := range f.Acts() {
		if !a.Stands || f.Current(a.Statement) != a.Statement || !saysSomething(a.Statement) {
			continue
		}
		note(topic{author: a.From, withMessages: true}, a.Statement)
		if a.Kind != hotline.KindText && a.Kind != hotline.KindAcknowledgement {
			note(topic{author: a.From}, a.Statement)
		}
	}
	counts := map[*casefile.Statement]bool{}
	for _, x := range newest {
		counts[x] = true
	}
	return slices.DeleteFunc(slices.Clone(f.Statements), func(x *casefile.Statement) bool { return !counts[x] })
}

// saysSomething reports whether a statement tells another state something. A flood's list only
// completes its request.
func saysSomething(x *casefile.Statement) bool {
	if e, ok := x.Body.(*hotline.Evidence); ok && e.File != nil && e.File.Name == sources.FileName {
		return false
	}
	if x.Kind == hotline.KindAcknowledgement {
		return view.TextOf(x.Body) != ""
	}
	rules := x.Kind.Rules()
	return rules.Delivered && (rules.Class == hotline.ByOfficers || casefile.IsAlert(x.Kind))
}
