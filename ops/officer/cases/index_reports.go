package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
)

// The index knows only headers, but two kinds of report say in their body whether an attack has
// ended. So the index opens those reports, and keeps that one fact. Until then, a third state's
// report leaves its case open, and a final report counts as the end.

// maxQueuedReports limits the reports that one call of [Index.Read] opens. Such a call usually
// indexes a page of new statements and a page of old ones.
const maxQueuedReports = 2 * hotline.MaxDeskInbox

// queueReport ignores other kinds of statement. The caller holds c.mu.
func (c *Index) queueReport(it *desk.InboxItem) {
	isReport := it.Kind == hotline.KindThirdPartyReport || it.Kind == hotline.KindFinal
	if isReport && len(c.reports) < maxQueuedReports {
		c.reports = append(c.reports, &history.Entry{InboxItem: *it})
	}
}

func (c *Index) openReports(ctx context.Context, conn *query.Connection, now hotline.Time) {
	c.mu.Lock()
	// Skip the final reports of cases that have long been silent. Those cases no longer count as
	// open anyway, and fetching each report would slow every start.
	reports := slices.DeleteFunc(c.reports, func(e *history.Entry) bool {
		entries := c.files[*e.Case].Entries
		return e.Kind == hotline.KindFinal && now > entries[len(entries)-1].Time+casefile.Silence
	})
	c.reports = nil
	c.mu.Unlock()
	err := conn.OpenEntries(ctx, reports)

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range reports {
		if e.Body == nil && err != nil {
			c.queueReport(&e.InboxItem) // for the next call
		} else if mark := unexpectedMark(e.Body); mark != nil {
			f := c.files[*e.Case]
			n := slices.IndexFunc(f.Entries, func(x CaseEntry) bool { return x.Index == e.Index })
			f.Entries[n].mark = mark
			f.stage = ""
		}
	}
}

// unexpectedMark returns a body with only the state of the attack, or nil if that state is what the
// index assumes anyway: ended for a final report, and not ended for a third state's report.
func unexpectedMark(body hotline.Body) hotline.Body {
	switch b := body.(type) {
	case *hotline.ThirdPartyReport:
		if b.Facts.State == board.EndMark {
			return &hotline.ThirdPartyReport{Facts: hotline.Facts{State: board.EndMark}}
		}
	case *hotline.Final:
		if b.Facts.State != board.EndMark {
			return &hotline.Final{Facts: hotline.Facts{State: b.Facts.State}}
		}
	}
	return nil
}
