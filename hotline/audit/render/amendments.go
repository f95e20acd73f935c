package render

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/lazy"
)

// Limits on what the opening says of outvoted parties. The sections below it have the rest.
const (
	maxOutvoted       = 3 // amendments
	maxOutvotedLapses = 3 // missed or relaxed deadlines, for each amendment
)

// amendmentText says who signed an amendment, and what it changed.
type amendmentText struct {
	Text    string
	Changes []string
}

// outvotedText says who did not sign an amendment, and what that meant for them.
type outvotedText struct{ Lead, Text string }

// termsText is one version of the convention in full.
type termsText struct {
	Heading  string
	Articles []codebook.Article
}

func (w translator) describeAmendment(a *tally.Amendment) amendmentText {
	list := []string{w.book.Text("audit.amendment", "version", formatCount(a.Version),
		"parties", w.partyNames(a.Signers))}
	list = append(list, w.describeBeginning(a), w.sayOfAny("audit.amendment-unsigned", a.Unsigned),
		w.sayOfAny("audit.amendment-removes", a.Removed))
	out := amendmentText{Text: w.joinSentences(list...)}
	for _, change := range tally.ChangesOf(a, w.book) {
		out.Changes = append(out.Changes, printableArticle(change))
	}
	return out
}

// describeBeginning says when an amendment comes into force, or is "" if that is not told.
func (w translator) describeBeginning(a *tally.Amendment) string {
	switch {
	case a.From == "":
		return ""
	case a.Later:
		return w.book.Text("audit.amendment-later", "day", a.From)
	}
	return w.book.Text("audit.amendment-day", "day", a.From)
}

// sayOfAny returns a sentence about parties, or "" if there are none.
func (w translator) sayOfAny(key codebook.Key, parties []hotline.Party) string {
	if len(parties) == 0 {
		return ""
	}
	return w.book.Text(key, "parties", w.partyNames(parties))
}

var betweenIsolates = lazy.Regexp("[^\u2068\u2069]+")

// printableArticle escapes what a drafter could hide in a text. It keeps the direction isolates,
// which are the codebook's, because a convention may hold none.
func printableArticle(text string) string {
	return betweenIsolates().ReplaceAllStringFunc(text, hotline.Printable)
}

// describeOutvoted returns the newest amendments that a party with a say has not signed, and the
// number of older ones.
func (w translator) describeOutvoted(c *tally.Conduct) (list []outvotedText, more int) {
	all := slices.DeleteFunc(slices.Clone(c.Amendments), func(a tally.Amendment) bool { return a.Outvoted == nil })
	more = max(0, len(all)-maxOutvoted)
	for _, a := range all[more:] {
		effects := slices.Concat(w.describeLapsesUnder(c, &a), w.describeRelaxations(&a))
		if omitted := truncateList(&effects, maxOutvotedLapses); omitted > 0 {
			effects = append(effects, w.book.Text("audit.more", "count", formatCount(omitted)))
		}
		if a.Later {
			effects = append(effects, w.describeBeginning(&a))
		}
		list = append(list, outvotedText{
			Lead: w.book.Text("audit.outvoted-party", "version", formatCount(a.Version),
				"parties", w.partyNames(a.Outvoted)),
			Text: w.joinSentences(w.sayOfAny("audit.outvoted-by", a.Signers),
				w.sayOfAny("audit.amendment-removes", a.Removed), w.joinSentences(effects...)),
		})
	}
	return list, more
}

// describeLapsesUnder tells of the deadlines that an amendment shortened, and that the parties
// which it outvoted then missed.
func (w translator) describeLapsesUnder(c *tally.Conduct, a *tally.Amendment) (list []string) {
	for _, p := range a.Outvoted {
		for _, f := range conductOf(c, p).Findings {
			i := slices.IndexFunc(f.Shortened, func(s tally.ShortenedCount) bool { return s.Version == a.Version })
			if i >= 0 && tally.IsProvedLapse(&f) {
				text := w.joinSentences(w.describeLapse(p, &f), w.describeShorterTerm(&f.Shortened[i].Shortening))
				list = append(list, w.underStatus(hotline.StatusByName(f.Status), text))
			}
		}
	}
	return list
}

// describeRelaxations tells of the deadlines that an amendment has lengthened or abolished. They
// leave no trace among the missed ones.
func (w translator) describeRelaxations(a *tally.Amendment) (list []string) {
	for _, x := range tally.RelaxedBy(a) {
		list = append(list, w.book.Text("audit.amendment-relaxes", "duty", string(w.renderCode("duty", x.Duty.String())),
			"before", w.describeTerm(x.Before), "term", w.describeTerm(x.After)))
	}
	return list
}

// describeLapse returns the first sentence of a finding about a missed deadline.
func (w translator) describeLapse(p hotline.Party, f *tally.Finding) string {
	return w.book.Text(codebook.Key("audit.conduct-"+f.Code), "party", printableParty(p),
		"duty", string(w.renderCode("duty", f.Duty)))
}

// isLeftUndone reports whether a finding proves that a party never did a duty, and no amendment
// explains that.
func isLeftUndone(f *tally.Finding) bool {
	explained := f.AfterLeaving
	for _, s := range f.Shortened {
		if !s.Signed {
			explained += s.Count
		}
	}
	return f.Code == tally.NotDone && tally.IsProvedLapse(f) && f.Count > explained
}

// describeCircumstances returns what a finding about p must say of amendments and lost logs.
func (w translator) describeCircumstances(p hotline.Party, f *tally.Finding) (list []string) {
	for _, s := range f.Shortened {
		list = append(list, w.describeShortening(p, &s.Shortening))
		if s.Count < f.Count {
			list = append(list, w.book.Text("audit.shortened-count", "count", formatCount(s.Count)))
		}
	}
	if f.AfterLeaving > 0 {
		list = append(list, w.book.Text("audit.after-leaving", "parties", w.partyNames(f.Left),
			"count", formatCount(f.AfterLeaving)))
	}
	if f.AfterLoss > 0 {
		list = append(list, w.book.Text("audit.after-loss", "parties", w.partyNames(f.Lost),
			"count", formatCount(f.AfterLoss)))
	}
	return list
}

// describeShortening says which amendment shortened a deadline of p, and if p did not sign it.
func (w translator) describeShortening(p hotline.Party, s *audit.Shortening) string {
	if s.Signed {
		return w.describeShorterTerm(s)
	}
	return w.joinSentences(w.describeShorterTerm(s), w.book.Text("audit.shortened-unsigned", "party", printableParty(p)))
}

func (w translator) describeShorterTerm(s *audit.Shortening) string {
	return w.book.Text("audit.shortened", "version", formatCount(s.Version), "before", w.describeTerm(s.Before),
		"term", w.describeTerm(s.Term))
}

func (w translator) describeTerm(term hotline.Time) string {
	if term == 0 {
		return w.book.Text("convention.none")
	}
	return string(w.renderDuration(term))
}

func (w translator) writeAmendments(out io.Writer, c *conclusion) {
	if len(c.Amendments) > 0 {
		fmt.Fprintf(out, "\n%s\n", w.book.Text("audit.amendments"))
	}
	for _, a := range c.Amendments {
		fmt.Fprintln(out, a.Text)
		for _, change := range a.Changes {
			fmt.Fprintf(out, "  %s\n", change)
		}
	}
	if c.MoreAmendments > 0 {
		fmt.Fprintln(out, w.book.Text("audit.more", "count", fmt.Sprint(c.MoreAmendments)))
	}
}

func (w translator) describeTerms(versions []*hotline.SignedConvention) (list []termsText) {
	for _, c := range versions {
		t := termsText{codebook.ConventionHeading(w.book, &c.Convention), codebook.Articles(w.book, &c.Convention)}
		for i := range t.Articles {
			t.Articles[i].Text = printableArticle(t.Articles[i].Text)
		}
		list = append(list, t)
	}
	return list
}

// WriteTerms writes the articles of each version of the convention in the selected period.
func WriteTerms(r *audit.Report, out io.Writer, language codebook.Language) error {
	b, w, s := bufio.NewWriter(out), translator{book: codebook.Open(language)}, r.Selection()
	for i, t := range w.describeTerms(r.VersionsInForce(s.From, cmp.Or(s.Until, hotline.LastTime+1))) {
		if i > 0 {
			fmt.Fprintln(b)
		}
		fmt.Fprintln(b, t.Heading)
		for _, x := range t.Articles {
			fmt.Fprintf(b, "  %-6s %s\n", x.Number, x.Text)
		}
	}
	w.writeFooter(b, r)
	return b.Flush()
}
