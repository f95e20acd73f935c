package report

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// forwarded returns the statements of a case that admissions have passed on to us as an adviser.
// They are not in our log, so each has the time that its author gave it.
func (p *page) forwarded(c *board.ReportCase) exchange {
	byID := map[hotline.ID]*words.Entry{}
	for _, e := range entriesOf(c) {
		a, ok := e.Body.(*hotline.Admission)
		if !ok || a.Adviser != p.report.Party {
			continue
		}
		for _, x := range a.Excerpts {
			// A later admission repeats a statement only to show more of it.
			if st, body, err := x.Open(); err == nil {
				record := &desk.ShowView{Item: desk.InboxItem{Time: st.Header.Issued}}
				byID[st.ID] = &words.Entry{Statement: st, Body: body, Record: record}
			}
		}
	}
	entries := slices.SortedFunc(maps.Values(byID), func(a, b *words.Entry) int {
		return cmp.Or(cmp.Compare(a.Time(), b.Time()), slices.Compare(a.ID[:], b.ID[:]))
	})
	var acts []act
	for _, e := range entries {
		acts = append(acts, act{Entry: e})
		about := byID[*cmp.Or(e.Header.Re, new(hotline.ID))]
		if about != nil && e.Header.Kind == hotline.KindAcknowledgement {
			about.ReadBy = append(about.ReadBy, e)
		}
	}
	return exchange{Lead: p.Text("report.forwarded") + " " + p.Say("selection"), Sayings: p.sayings(acts)}
}
