package words

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
)

// Notebook is what our officers keep among themselves about a case. No other party ever gets it.
type Notebook struct {
	Case  hotline.CaseID
	Owner string         // an officer's role name, or ""
	Call  *desk.CallView // nil unless the duty director is being called
	Count int            // of all notes of the case, of which Notes may hold only the newest
	Notes []Note         // oldest first
}

// Note is one entry of a notebook.
type Note struct {
	ID    hotline.ID
	By    string
	At    hotline.Time
	Act   hotline.NoteAct
	Owner string // the new owner if Act is hotline.NoteAssigns; "" for nobody
	Text  string
	// Unread says why the text is missing. Unproven is set if the signature could not be verified.
	Unread   Unread
	Unproven bool
	// Withdraws is set if the note ends a call that its own author has made.
	Withdraws bool
}

// Unread is a reason why the text of a note cannot be shown. The zero value means that it can.
type Unread string

// The reasons.
const (
	KeyDestroyed Unread = "key-destroyed"
	NotOpened    Unread = "not-opened" // the node lacks the key, or the text is damaged
)

// Empty reports whether nobody has written in the notebook.
func (b *Notebook) Empty() bool { return b.Count == 0 }

// MayEndCall reports whether an officer can answer or withdraw the open call.
func (b *Notebook) MayEndCall(officer string) bool {
	c := b.Call
	return c != nil && (c.By == officer || len(c.Able) == 0 || slices.Contains(c.Able, officer))
}

// OwnerLine names the owner of a case.
func (p *Formatter) OwnerLine(owner string) string {
	if owner == "" {
		return p.Text("notes.no-owner")
	}
	return p.Text("notes.owner", "officer", prose.OneLine(owner))
}

// NoteRemarks returns the sentences that stand with a note's text: what the note did, and what is
// wrong with it.
func (p *Formatter) NoteRemarks(n *Note) (list []string) {
	switch {
	case n.Act == hotline.NoteAssigns && n.Owner == "":
		list = append(list, p.Text("notes.unassigned"))
	case n.Act == hotline.NoteAssigns:
		list = append(list, p.Text("notes.assigned", "officer", prose.OneLine(n.Owner)))
	case n.Act == hotline.NoteCalls:
		list = append(list, p.Text("notes.called"))
	case n.Withdraws:
		list = append(list, p.Text("notes.withdrawn"))
	case n.Act == hotline.NoteEndsCall:
		list = append(list, p.Text("notes.answered"))
	}
	if n.Unread != "" {
		list = append(list, p.Text(codebook.Key("notes."+n.Unread)))
	}
	if n.Unproven {
		list = append(list, p.Text("notes.unproven"))
	}
	return list
}

// CallLines says who is being called to a case, and whom no page reaches.
func (p *Formatter) CallLines(c *desk.CallView) []string {
	if len(c.Who) == 0 {
		return []string{p.Text("notes.nobody")}
	}
	list := []string{p.Text("notes.calling", "officer", prose.OneLine(c.By), "time", p.Clock(c.At),
		"officers", prose.OneLine(strings.Join(c.Who, " ")))}
	if len(c.Unpaged) > 0 {
		list = append(list, p.Text("notes.unpaged", "officers", prose.OneLine(strings.Join(c.Unpaged, " "))))
	}
	return list
}
