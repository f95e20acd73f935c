package page

import (
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/party/instrument"
)

// formatSentence returns the notice as one sentence for a person. Status and precedence come first,
// so that a shortened message still tells an exercise from a real alert. It holds only codes, role
// names and numbers, none of which a chat service can read as markup.
func (n *Notice) formatSentence(r recipient) string {
	b := codebook.Open(r.language)
	mark := b.Status(n.Status)
	if n.Event != Test {
		mark += " " + b.Precedence(n.Precedence)
	}
	who := string(n.Party)
	if len(r.officers) > 0 {
		who = b.List(r.officers)
	}
	who = n.withInstrument(who)
	what := n.actionText(b)
	if id := n.shortID(); id != "" {
		what = b.Text("page.statement", "what", what, "id", id)
	}
	switch {
	case n.Due.IsZero(), n.LogAhead && !n.Overdue:
	case n.Overdue:
		what = b.Text("page.overdue", "what", what, "time", n.formatDue())
	default:
		what = b.Text("page.due", "what", what, "time", n.formatDue())
	}
	if n.Waiting > 1 {
		what = b.Text("page.waiting", "what", what, "count", strconv.Itoa(n.Waiting))
	}
	what = n.withRemarks(b, what)
	// Simple telephones show the bidirectional isolates as boxes.
	return codebook.WithoutIsolates(b.Text("page.sentence", "mark", mark, "who", who, "what", what))
}

// withRemarks adds to a text why the notice may not be news.
func (n *Notice) withRemarks(b *codebook.Book, text string) string {
	add := func(remark string) {
		if remark != "" && n.Event != Over {
			text = b.Text("page.remark", "what", text, "remark", remark)
		}
	}
	if n.Stale && n.Peer != "" {
		add(b.Text("page.stale-towards", "peer", string(n.Peer)))
	} else if n.Stale {
		add(b.Text("page.stale"))
	}
	if n.CaseLost {
		add(b.Text("page.case-lost", "peer", string(n.Peer)))
	}
	if n.LogAhead {
		add(strings.TrimRight(b.Text("attention.act-now"), ".。"))
	} else {
		add(codebook.Age(b, n.Age))
	}
	return text
}

// shortID returns the statement's id as desks show it, or "". Without it, the page for a second
// statement would read like a repeat of the first.
func (n *Notice) shortID() string {
	return n.Statement[:min(len(n.Statement), len(hotline.ID{}.Short()))]
}

// actionText returns the phrase that tells the reader of the notice what to do.
func (n *Notice) actionText(b *codebook.Book) string {
	name := "duty"
	switch {
	case n.Event != Due:
		name = string(n.Event)
	case n.Duty == hotline.DutyAcknowledge.String() || n.Duty == hotline.DutyDeliver.String():
		name = n.Duty
	case n.Duty == hotline.DutyAwait.String():
		name = string(Telephone)
	case n.Peer != "":
		name = "duty-towards"
	}
	return b.Text(codebook.Key("page."+name), "peer", string(n.Peer), "duty", b.Word("duty", n.Duty),
		"channel", n.Channel, "node", n.Node, "command", n.command())
}

// command returns the command that shows the cause of a notice, if that is no duty.
func (n *Notice) command() string {
	if n.Event == amended {
		return instrument.Command("hotline", n.instrument, "documents")
	}
	return instrument.Command("hotline", n.instrument, "ready")
}

// formatDue returns the deadline in UTC, with its date unless that is the day of the attempt.
func (n *Notice) formatDue() string {
	due := n.Due.UTC()
	if due.Format(time.DateOnly) == n.At.UTC().Format(time.DateOnly) {
		return due.Format("15:04 UTC")
	}
	return due.Format("2006-01-02 15:04 UTC")
}
