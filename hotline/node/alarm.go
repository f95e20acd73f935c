package node

import (
	"cmp"
	"strings"

	"example.org/hotline/hotline/ledger"
)

// Step 8 of a notification: the ladder's rungs wake people. Each desk that watches any node gets a
// page event (watch.go). The leader logs and counts the page, and sends it over the page channels
// (page.go).

func (n *Node) alarm(e *ledger.Effect) {
	n.pages.changed()
	n.metrics.pages.WithLabelValues(e.Office, e.Status.String()).Inc()
	level := n.log.Warn
	if e.Overdue {
		level = n.log.Error
	}
	level("page", "office", e.Office, "targets", strings.Join(e.Targets, ","), "duty", e.Duty, "seat",
		e.Seat.InWords(), "overdue", e.Overdue,
		"statement", e.ID.Short(), "peer", e.Peer, "precedence", e.Precedence, "status", e.Status,
		"due", cmp.Or(e.Deadline, e.Time), "note", e.Text)
}
