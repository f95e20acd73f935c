package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
)

// missedDeadline is a duty of ours that was or is overdue.
type missedDeadline struct {
	Text    string
	Explain web.Link // has no path if a reason is on record, or this officer can give none
	Who     string   // says who can put a reason on record, if this officer cannot
}

// missedDeadlines returns the missed deadlines of a case. The ledger takes a reason only from an
// operator, so a late liaison explains it to the other party in a message.
func missedDeadlines(r *web.Request, i *session.Session, c *board.Case) (list []missedDeadline) {
	if c.Latest == nil {
		return nil
	}
	for _, l := range c.Latest.Late {
		words := []string{r.Formatter().OwedName(&desk.DutyView{Class: l.Class, Seat: l.Seat}),
			r.Say("overdue-since", "time", web.UTCTime(l.Due, r.Now())+" UTC")}
		if l.Done != 0 {
			words = append(words, r.Say("done", "time", web.UTCTime(l.Done, r.Now())+" UTC"))
		}
		var m missedDeadline
		switch {
		case l.Reason != "":
			words = append(words, r.Word(codebook.Reasons, string(l.Reason)))
		case i.MaySignKind(hotline.KindLateReason):
			m.Explain = web.Link{Path: "/write/" + i.Name + "/late-reason?about=" + l.Subject.String(),
				Label: r.Translate("late-explain")}
		default:
			m.Who = r.Translate("late-operators", "officers", r.List(i.OfficersWith(hotline.Operator)))
			if i.MaySend(hotline.KindText, c.Status, l.Peer) && slices.Contains(c.Parties, l.Peer) {
				m.Explain = web.Link{Path: i.CaseURL(c.ID) + "?write=text&phrase=late&to=" + string(l.Peer) + "&re=" +
					l.Subject.String(), Label: r.Translate("late-tell", "party", r.Formatter().PartyName(l.Peer))}
			}
		}
		m.Text = r.List(words)
		list = append(list, m)
	}
	return list
}
