package review

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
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

// answersTraffic reports whether a statement is a final report, or a reply that gives the outcome
// of a request to stop.
func answersTraffic(h *hotline.Header) bool {
	return h.Kind == hotline.KindFinal ||
		slices.ContainsFunc(h.Outcomes, func(o hotline.Outcome) bool { return o.Request == hotline.RequestStop })
}

// FreshNews returns a failure if a victim has news for a draft that its review r does not tell.
// check checks the draft again.
func FreshNews(r *Review, check func(*history.Draft) (*Check, error)) error {
	for _, part := range r.parts {
		shown := part.Check
		if shown == nil || shown.draft == nil || !answersTraffic(&part.Header) {
			continue
		}
		now, err := check(shown.draft)
		if err != nil {
			continue // the release runs the same check, and reports its failure
		}
		for _, n := range now.news {
			if !slices.ContainsFunc(shown.news, n.isPartOf) {
				return fault.Say(hotline.CodeStale, "hotline release "+n.draft.Short()+" shows the news",
					"victim-news", "party", n.victim)
			}
		}
	}
	return nil
}

func (n news) isPartOf(other news) bool {
	return n.victim == other.victim && (other.continues || !n.continues) &&
		len(seq.Without(n.sources, other.sources...)) == 0
}

// newsSince returns the news from each addressee of a draft that answers their traffic.
func newsSince(f *casefile.File, d *history.Draft) (list []news) {
	h := &d.Whole().Header
	if !answersTraffic(h) {
		return nil
	}
	written := compose.WrittenAt(d)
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
	c.list = append(c.list, Caution{Code: VictimNews, Text: strings.Join(append(sentences, c.Text("next.victim-news")), " "),
		Next: "hotline withdraw " + n.draft.Short() + " removes the draft"})
	c.doubtIf(true) // only an answer has such news
}

// laterWord is news that may have made a draft untrue, other than a victim's complaint.
type laterWord struct {
	code  Code
	text  codebook.Key
	party hotline.Party
	label hotline.TLP
}

// laterWords returns such news since a draft was written. For a request to stop, that is a
// statement that the traffic has ended or was stopped. For an answer, it is a further state's
// retraction of its own answer.
func laterWords(known *history.Known, d *history.Draft) (list []laterWord) {
	h, written := &d.Whole().Header, compose.WrittenAt(d)
	if slices.Contains(h.Requests, hotline.RequestStop) {
		for _, to := range h.To {
			switch w := cmp.Or(known.Case.File.Between(h.From, to).LastWords...); {
			case w.Statement == nil || w.Time <= written:
			case w.Means == casefile.SeesEnd:
				list = append(list, laterWord{VictimNews, "write.check-news-ended", w.From, w.TLP})
			case w.Answer == casefile.SaidStopped:
				list = append(list, laterWord{VictimNews, "write.check-news-stopped", w.From, w.TLP})
			}
		}
	}
	for _, c := range known.Trail()[1:] {
		if origin := c.Origin(); !answersTraffic(h) || origin == nil || known.Case.Find(*origin) == nil {
			continue
		}
		for _, to := range c.File.Opening().To {
			if by, _ := c.File.Between(h.From, to).RetractedAnswer(); by != nil && by.Time > written {
				list = append(list, laterWord{FurtherAnswers, "write.check-news-retracted", to, by.TLP})
			}
		}
	}
	return list
}

func (c *cautions) addLaterWord(w laterWord) {
	c.drawOn(w.label)
	c.add(w.code, c.Text(w.text, "party", string(w.party))+" "+c.Text("next.victim-news"))
}
