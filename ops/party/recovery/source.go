package recovery

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
)

// Source describes a copy of the log that a recovery has read: a backup, or a data directory.
type Source struct {
	Path       string       `json:"path"`
	Generation uint64       `json:"generation,omitempty"`
	Size       uint64       `json:"size,omitempty"`
	Time       hotline.Time `json:"time,omitempty"`  // the log's time
	Saved      string       `json:"saved,omitempty"` // the backup that was made of a data directory
	Fault      string       `json:"fault,omitempty"` // why the log there cannot be read
}

// Unsent is a statement of our officers for which no source has a receipt. It has no word of the
// body, because technicians read it.
type Unsent struct {
	ID         string             `json:"id"`
	Kind       hotline.Kind       `json:"kind"`
	Status     hotline.Status     `json:"status"`
	Precedence hotline.Precedence `json:"precedence"`
	To         hotline.Party      `json:"to"`
	Time       hotline.Time       `json:"time"`
	// Index is the statement's place in its log, or 0 for a draft that waited for its release.
	Index       uint64 `json:"index,omitempty"`
	RetractedBy string `json:"retracted_by,omitempty"`
}

func (u Unsent) String() string {
	text := fmt.Sprintf("%.12s  %s  %s %s %s to %s", u.ID, FormatTime(u.Time), u.Status, u.Precedence, u.Kind, u.To)
	switch {
	case u.RetractedBy != "":
		text += fmt.Sprintf(", RETRACTED by %.12s: do not send it again", u.RetractedBy)
	case u.Index == 0:
		text += ", a draft"
	}
	return hotline.Printable(text)
}

// DescribeUnsent lists what officers must send again in a new generation, or returns "".
func (r *Record) DescribeUnsent() string {
	if len(r.Unsent) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("No copy has a receipt for these, and the new log will not send them. Tell the officers now:\n")
	for _, u := range r.Unsent {
		fmt.Fprintf(&b, "    %v\n", u)
	}
	if r.MoreUnsent > 0 {
		fmt.Fprintf(&b, "    and %d less urgent ones\n", r.MoreUnsent)
	}
	return b.String()
}

// FormatTime formats a time of the log for technicians.
func FormatTime(t hotline.Time) string { return t.Std().UTC().Format("2006-01-02 15:04 UTC") }
