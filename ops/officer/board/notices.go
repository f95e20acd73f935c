package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// announcements words the listed advance notices that match the traffic of an attack on us. The
// officer who reported it was told of them, and the next shift must be too.
func (w *Writer) announcements(s *Situation) []string {
	var a history.Announced
	var rows []hotline.TrafficRow
	for _, l := range s.Lines {
		for _, x := range l.Attack.Lists {
			if l.Attack.Victim == s.list.Self() && labelOf(x.TLP) >= s.Label {
				traffic := history.TrafficOf(x.Body)
				rows, a.IsSample = append(rows, traffic.Rows...), a.IsSample || traffic.Omitted > 0
			}
		}
	}
	for _, t := range s.list.Business {
		if t.Peer == s.list.Self() || !slices.Contains([]hotline.Status{hotline.Actual, s.Status}, t.Status) {
			continue
		}
		e := &history.Entry{InboxItem: desk.InboxItem{ID: t.Subject, From: t.Peer, Time: t.Opened}, Body: t.Body,
			Statement: &hotline.Statement{Header: *t.Header}}
		if n := history.MatchNotice(e, rows, s.list.Now(), nil); n != nil {
			n.IsForeign = false // we have no lists of networks here, and so say nothing of them
			a.Notices = append(a.Notices, *n)
		}
	}
	return seq.Map(words.NoticeRemarks(w.Formatter, &a, s.Label), func(r words.NoticeRemark) string { return r.Text })
}
