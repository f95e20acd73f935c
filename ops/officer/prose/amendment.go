package prose

import (
	"strconv"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// AmendmentWords is what a screen says about a new version of the convention.
type AmendmentWords struct {
	Title   string
	Urgent  string // why an authority must read it now, or ""
	Command string // how to read the changes at a terminal
}

// Amendment words an item about an amendment. validFrom is its time, as the screen writes times.
func Amendment(b *codebook.Book, it *desk.Item, validFrom string) AmendmentWords {
	w := AmendmentWords{
		Title:   b.Text("attention.amendment", "version", strconv.FormatUint(it.Version, 10), "time", validFrom),
		Command: b.Text("attention.amendment-command", "command", "hotline documents"),
	}
	if it.Duty.Urgency().IsUrgent() {
		w.Urgent = b.Text("attention.amendment-urgent")
	}
	return w
}
