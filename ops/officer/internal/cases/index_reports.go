package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/group"
	"example.org/hotline/ops/officer/internal/history"
)

// Only the body of a third state's report says that its attack has ended. So the index opens those
// reports, and keeps that one fact. The case of a report that was not opened stays open.

// maxQueuedReports limits the reports that one call of [Index.Read] opens.
const maxQueuedReports = 64

// reportOfEnd replaces the body of each report which says that its attack has ended.
var reportOfEnd = &hotline.ThirdPartyReport{
	Facts: hotline.Facts{State: uint8(slices.Index(hotline.FactCodes["state"], "ended") + 1)},
}

// queueReport ignores other kinds of statement. The caller holds c.mu.
func (c *Index) queueReport(it *desk.InboxItem) {
	if it.Kind == hotline.KindThirdPartyReport && len(c.reports) < maxQueuedReports {
		c.reports = append(c.reports, &history.Entry{InboxItem: *it})
	}
}

func (c *Index) openReports(ctx context.Context, conn *group.Connection) {
	c.mu.Lock()
	reports := c.reports
	c.reports = nil
	c.mu.Unlock()
	err := conn.OpenEntries(ctx, reports)

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range reports {
		switch report, ok := e.Body.(*hotline.ThirdPartyReport); {
		case !ok && err != nil:
			c.queueReport(&e.InboxItem) // for the next call
		case ok && report.Facts.State == reportOfEnd.Facts.State:
			f := c.files[*e.Case]
			n := slices.IndexFunc(f.Entries, func(x CaseEntry) bool { return x.Index == e.Index })
			f.Entries[n].reportsEnd = true
			f.stage = ""
		}
	}
}
