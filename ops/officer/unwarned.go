package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/words"
)

// UnwarnedNotice says what happens at the deadline of one assessment.
//
// It applies if nobody warns the parties that the assessment names. An officer who withdraws a
// warning's draft must learn that the group may still send the assessment, as an automatic alert.
type UnwarnedNotice struct {
	Text string
	// Leaves is what the group then sends by itself. It is empty if nothing is sent, or if this
	// officer cannot read the assessment.
	Leaves []words.Row
}

// UnwarnedNotices returns a notice for each assessment in c whose parties have neither a warning
// nor a draft.
func UnwarnedNotices(ctx context.Context, r *cases.Reader, f *words.Formatter, c *board.Case) (list []UnwarnedNotice) {
	var told []hotline.ID
	for _, duty := range c.Unwarned {
		if slices.Contains(told, duty.Subject) {
			continue
		}
		told = append(told, duty.Subject)
		var parties []hotline.Party
		for _, d := range c.Unwarned {
			if d.Subject == duty.Subject {
				parties = append(parties, d.Peer)
			}
		}
		args := []string{"parties", f.PartyNames(parties), "time", f.Clock(duty.Deadline)}
		if !r.SendsAutomaticAlerts() {
			list = append(list, UnwarnedNotice{Text: f.Text("console.unwarned-due", args...)})
			continue
		}
		n := UnwarnedNotice{Text: f.Text("write.readers-automatic", args...)}
		if _, st, body, err := r.Read(ctx, duty.Subject.String()); err == nil && body != nil {
			n.Leaves = f.Fields().AddSaid(&st.Header, body).Rows
		}
		list = append(list, n)
	}
	return list
}
