package cases

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

const (
	oneDay = hotline.Time(24 * 3600_000)
	// markSpan is how far before the oldest open duty the status looks for marks.
	markSpan = 30 * oneDay
	// maxMarkStatements and maxMarkedCases keep a flood from delaying the status.
	maxMarkStatements = 3 * hotline.MaxDeskInbox
	maxMarkedCases    = 10
)

func (s *Reader) requestForMarks(status *desk.StatusView) desk.InboxRequest {
	since := s.Time()
	for _, duties := range dutiesByCase(status.Duties) {
		for _, d := range duties {
			since = min(since, d.Opened)
		}
	}
	return desk.InboxRequest{Kinds: history.MarkKinds(), Since: max(1, since-markSpan), Limit: hotline.MaxDeskInbox}
}

// findMarked sets the marked cases that a request finds, and annotates some tasks. A case is live
// while it has a duty, and for a day after its last mark.
func (s *Reader) findMarked(ctx context.Context, o *board.Overview, tasks *board.Agenda, r desk.InboxRequest) error {
	owed := dutiesByCase(o.Status.Duties)
	var seen []desk.InboxItem
	err := s.Conn.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		if it.Time >= r.Since && it.Code == "" && it.Case != nil && slices.Contains(r.Kinds, it.Kind) {
			seen = append(seen, *it)
		}
		return it.Time >= r.Since && len(seen) < maxMarkStatements, nil
	})
	files := history.FilesOf(seen...)
	for id := range owed {
		files[id] = cmp.Or(files[id], new(casefile.File))
	}
	s.annotateTasks(ctx, tasks, files)

	o.Marked = nil
	for id, f := range files {
		marks := history.Marks(s.Party(), f, owed[id])
		if slices.ContainsFunc(marks, func(m history.CaseMark) bool { return owed[id] != nil || m.Time > s.Time()-oneDay }) {
			o.Marked = append(o.Marked, words.MarkedCase{ID: id, Marks: marks})
		}
	}
	slices.SortFunc(o.Marked, func(a, b words.MarkedCase) int {
		x, y := a.Marks[0], b.Marks[0]
		return cmp.Or(cmp.Compare(x.Status, y.Status), cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.Precedence, y.Precedence),
			cmp.Compare(y.Time, x.Time))
	})
	o.MarkedCut = err != nil || len(seen) == maxMarkStatements || len(o.Marked) > maxMarkedCases
	o.Marked = o.Marked[:min(len(o.Marked), maxMarkedCases)]
	s.readMarkedStatements(ctx, o.Marked)
	return err
}

// annotateTasks marks the tasks whose subject is retracted in one of the files, or only corrected,
// and reads the calls for the director.
func (s *Reader) annotateTasks(ctx context.Context, a *board.Agenda, files history.Files) {
	calls, read := 0, history.Files{}
	for _, list := range [][]board.Task{a.Alarms, a.Tasks, a.Waits} {
		for i := range list {
			switch t := &list[i]; {
			case t.ShowsRetraction():
				subject := desk.InboxItem{ID: t.Subject, Case: t.Case, From: t.Peer}
				if t.Header != nil {
					subject.From = t.Header.From
				}
				t.Retracted = files.Retracted(subject)
				if t.Retracted && read[*t.Case] == nil && len(read) < maxMarkedCases {
					// After an error, the task says what the log says.
					if c, err := s.History(ctx, *t.Case); err == nil {
						read[*t.Case] = c.File
					}
				}
				if f := read[*t.Case]; f != nil {
					board.MarkTask(t, f)
				}
			case t.Item.Cause == desk.CauseDirector && t.Case != nil && calls < maxMarkedCases:
				calls++
				s.describeCall(ctx, t)
			}
		}
	}
}

// wordsSince lists the statements that may overtake a victim's word among some alarms, with their
// retractions. It reads nothing unless such a word waits, and at most one page.
func (s *Reader) wordsSince(ctx context.Context, alarms []board.Task) history.Files {
	var times []hotline.Time
	for n := range alarms {
		if t := &alarms[n]; board.WordOf(t) != 0 {
			times = append(times, t.Opened, t.Header.Issued) // a newer word can arrive first
		}
	}
	if times == nil {
		return nil
	}

	r := query.IndexRequest(hotline.MaxDeskInbox, 0)
	r.Kinds = []hotline.Kind{hotline.KindText, hotline.KindInformation, hotline.KindInquiry, hotline.KindRetract}
	r.Since, r.InCases = slices.Min(times), true
	page, err := s.Conn.FetchInboxPage(ctx, r)
	if err != nil {
		return nil // the alarms must ring without it
	}
	return history.FilesOf(page.Items...)
}

// describeCall adds the caller to a call for the director, and a statement that says what the case
// is about: the one that gave the case its id may be the peer's own. After an error, the task still
// says who is called.
func (s *Reader) describeCall(ctx context.Context, t *board.Task) {
	s.Conn.ExpectCase(ctx, *t.Case)
	b, _ := s.Notebook(ctx, *t.Case)
	t.Call = b.Call
	c, err := s.History(ctx, *t.Case)
	if err != nil || len(c.Entries) == 0 {
		return
	}
	if best := c.Find(c.File.Subject().ID); best.Statement != nil {
		t.Subject, t.Header, t.Body = best.ID, &best.Statement.Header, best.Body
	}
}

// readMarkedStatements fetches the statement that each case's first mark is about. A case whose
// statement cannot be read is listed without it.
func (s *Reader) readMarkedStatements(ctx context.Context, list []words.MarkedCase) {
	var n query.Needs
	for _, c := range list {
		n.Statements = append(n.Statements, c.Marks[0].About.String())
	}
	s.Expect(ctx, n)
	for i, id := range n.Statements {
		if _, st, body, err := s.Read(ctx, id); st != nil {
			list[i].Header, list[i].Body = &st.Header, body
		} else if !fault.IsSingleStatementError(err) {
			return
		}
	}
}
