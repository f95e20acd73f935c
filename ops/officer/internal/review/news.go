package review

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// news is what a victim has said since a draft was written. The draft would be logged after it, and
// so be read as the answer to something that its author never saw.
type news struct {
	draft     hotline.ID
	victim    hotline.Party
	sources   []string
	continues bool
	label     hotline.TLP // the strictest of the statements that say so
}

// newsSince returns the news from each addressee of a final report, or of a reply that gives the
// outcome of a request to stop.
func newsSince(f *casefile.File, d *view.Draft) (list []news) {
	h := &d.Whole().Header
	if h.Kind != hotline.KindFinal &&
		!slices.ContainsFunc(h.Outcomes, func(o hotline.Outcome) bool { return o.Request == hotline.RequestStop }) {
		return nil
	}
	written := min(h.Issued, cmp.Or(d.Since, h.Issued)) // the author's clock may be ahead
	for _, victim := range h.To {
		a, n := f.Between(victim, h.From), news{draft: d.Statement.ID, victim: victim}
		if a.Traffic != casefile.Seen {
			continue
		}
		isNew := func(x *casefile.Statement) bool { return x != nil && x.From == victim && x.Time > written }
		var known []string
		for _, x := range f.Statements { // Lists lacks what a correction has said anew
			if x.Time <= written && slices.Contains(a.Lists, f.Current(x)) {
				known = append(known, casefile.Listed(x.Body)...)
			}
		}
		for _, x := range a.Lists {
			if added := seq.Without(casefile.Listed(x.Body), known...); isNew(x) && len(added) > 0 {
				n.sources, n.label = seq.Union(n.sources, added), hotline.StrictestTLP(n.label, x.TLP)
			}
		}
		// A new request to stop says as much as the word "continues". A corrected one does not.
		for _, x := range []*casefile.Statement{a.Word, a.Last} {
			asks := func(c casefile.Change) bool { return c.Kind == casefile.ChangeAsked && c.Statement == x }
			if isNew(x) && (x == a.Word && a.Says == hotline.TrafficContinues || slices.ContainsFunc(a.Changes, asks)) {
				n.continues, n.label = true, hotline.StrictestTLP(n.label, x.TLP)
			}
		}
		if n.continues || len(n.sources) > 0 {
			list = append(list, n)
		}
	}
	return list
}

func (c *cautions) addNews(n news) {
	var sentences []string
	if len(n.sources) > 0 {
		// The label may be stricter than that of the draft, which marks the screen.
		list := quoteSome(n.sources) + " (" + cmp.Or(n.label, hotline.TLPAmber).String() + ")"
		sentences = append(sentences, c.Text("write.check-news-sources", "party", string(n.victim), "list", list))
	}
	if n.continues {
		sentences = append(sentences, c.Text("write.check-news-continues", "party", string(n.victim)))
	}
	c.drawOn(n.label)
	c.list = append(c.list, Caution{VictimNews, strings.Join(append(sentences, c.Text("write.check-news-advice")), " "),
		"hotline withdraw " + n.draft.Short() + " removes the draft"})
}
