package console

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// missedDeadline is a duty of ours that was or is overdue.
type missedDeadline struct {
	Text    string
	Explain link   // has no path if a reason is on record, or this officer can give none
	Who     string // says who can put a reason on record, if this officer cannot
}

// missedDeadlines returns the missed deadlines of a case. The ledger takes a reason only from an
// operator, so a late liaison explains it to the other party in a message.
func (r *request) missedDeadlines(i *conventionSession, c *view.Case) (list []missedDeadline) {
	if c.Latest == nil {
		return nil
	}
	for _, l := range c.Latest.Late {
		words := []string{r.formatter().OwedName(&desk.DutyView{Class: l.Class, Seat: l.Seat}),
			r.Say("overdue-since", "time", utcTime(l.Due, r.now())+" UTC")}
		if l.Done != 0 {
			words = append(words, r.Say("done", "time", utcTime(l.Done, r.now())+" UTC"))
		}
		var m missedDeadline
		switch {
		case l.Reason != "":
			words = append(words, r.Word(codebook.Reasons, string(l.Reason)))
		case i.maySign(hotline.KindLateReason):
			m.Explain = link{Path: "/write/" + i.Name + "/late-reason?about=" + l.Subject.String(),
				Label: r.translate("late-explain")}
		default:
			m.Who = r.translate("late-operators", "officers", r.List(i.officersWith(hotline.Operator)))
			if i.maySign(hotline.KindText) && slices.Contains(c.Parties, l.Peer) {
				m.Explain = link{Path: i.caseURL(c.ID) + "?write=text&phrase=late&to=" + string(l.Peer) + "&re=" +
					l.Subject.String(), Label: r.translate("late-tell", "party", r.formatter().PartyName(l.Peer))}
			}
		}
		m.Text = r.List(words)
		list = append(list, m)
	}
	return list
}
