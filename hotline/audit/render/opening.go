package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
)

// opening holds the questions with which a report and a review begin: did a party warn, and did the
// attack end? Many readers see nothing else, so more follows if a party left statements
// unacknowledged, or was outvoted.
type opening struct {
	Warnings     *warningsTable // or nil
	Bars         []bar
	BarNotes     []string
	Silent       []string       // a sentence for each party that missed a deadline to acknowledge
	Outvoted     []outvotedText // the newest
	MoreOutvoted int
}

func (w translator) describeOpening(s *tally.Stops, c *tally.Conduct) *opening {
	o := &opening{Warnings: w.describeWarningCounts(s, c)}
	var unasked []string
	o.Bars, unasked = w.describeBars(s, c)
	if unasked != nil {
		o.BarNotes = []string{w.sayOfStops("unasked", "parties", w.book.List(unasked))}
	}
	o.BarNotes = slices.Concat(o.BarNotes, []string{w.sayOfStops("note")}, w.explainMarks(c))
	o.Silent = w.describeSilent(c)
	o.Outvoted, o.MoreOutvoted = w.describeOutvoted(c)
	return o
}

// describeSilent names each party that missed deadlines to acknowledge, as other parties' logs
// show. Without that, one that answers nothing and gives no export would look like an honest one
// whose export is missing. A party's own log is no source here: it has a section below.
func (w translator) describeSilent(c *tally.Conduct) (list []string) {
	withoutReceipts := tally.PartiesWith(c, tally.NoLog)
	for _, p := range c.Parties {
		var all tally.Finding
		var never uint64
		for _, f := range p.Findings {
			isInOtherLog := f.Source == tally.OthersWord || f.Source == tally.OwnSignature
			if !isInOtherLog || f.Duty != hotline.DutyAcknowledge.String() || f.Status != hotline.Actual.String() {
				continue
			}
			all.Count, all.AfterLeaving = all.Count+f.Count, all.AfterLeaving+f.AfterLeaving
			all.Others, all.Left = unionOf(all.Others, f.Others), unionOf(all.Left, f.Left)
			all.AfterLoss, all.Lost = all.AfterLoss+f.AfterLoss, unionOf(all.Lost, f.Lost)
			if f.Code == tally.NotDone {
				never += f.Count
			}
		}
		if all.Count > 0 && !slices.Contains(withoutReceipts, p.Party) {
			text := w.book.Text("audit.silent-party", "party", printableParty(p.Party), "others", w.partyNames(all.Others),
				"count", formatCount(all.Count), "never", formatCount(never))
			list = append(list, w.joinSentences(text, w.joinSentences(w.describeCircumstances(p.Party, &all)...)))
		}
	}
	return list
}

func unionOf(a, b []hotline.Party) []hotline.Party {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func (w translator) writeOpening(out io.Writer, o *opening) {
	if o == nil {
		return
	}
	writeWarningCounts(out, o.Warnings)
	fmt.Fprintf(out, "\n%s\n", w.book.Text("audit.stops"))
	writeBars(out, o.Bars)
	writeLines(out, o.BarNotes)
	if len(o.Silent) > 0 {
		fmt.Fprintf(out, "\n%s\n  %s\n", w.book.Text("audit.silent"), strings.Join(o.Silent, "\n  "))
	}
	if len(o.Outvoted) > 0 {
		fmt.Fprintf(out, "\n%s\n", w.book.Text("audit.outvoted"))
	}
	for _, x := range o.Outvoted {
		fmt.Fprintf(out, "  %s\n", w.joinSentences(x.Lead, x.Text))
	}
	if o.MoreOutvoted > 0 {
		fmt.Fprintf(out, "  %s\n", w.book.Text("audit.more", "count", fmt.Sprint(o.MoreOutvoted)))
	}
}

// partyLabel is a party at the head of a row, with what its numbers need beside them.
type partyLabel struct {
	Code    hotline.Party
	partial bool // its logs were not given whole
	left    bool
}

// conductOf returns an empty conduct for a party about which there is no finding.
func conductOf(c *tally.Conduct, p hotline.Party) *tally.PartyConduct {
	i, found := slices.BinarySearchFunc(c.Parties, p, func(x tally.PartyConduct, p hotline.Party) int {
		return cmp.Compare(x.Party, p)
	})
	if !found {
		return &tally.PartyConduct{Party: p}
	}
	return &c.Parties[i]
}

func labelOf(c *tally.Conduct, p hotline.Party) partyLabel {
	conduct := conductOf(c, p)
	return partyLabel{Code: p, partial: tally.HasGaps(conduct), left: conduct.LeftIn != 0}
}

// Marks returns the signs that follow the party's code.
func (l partyLabel) Marks() (marks string) {
	if l.partial {
		marks += "*"
	}
	if l.left {
		marks += "°"
	}
	return marks
}

func (l partyLabel) String() string { return printableParty(l.Code) + l.Marks() }

// explainMarks returns a note for each mark that any party has.
func (w translator) explainMarks(c *tally.Conduct) (notes []string) {
	if partiesWhere(c, tally.HasGaps) != nil {
		notes = append(notes, w.book.Text("audit.standing-partial"))
	}
	if partiesWhere(c, func(p *tally.PartyConduct) bool { return p.LeftIn != 0 }) != nil {
		notes = append(notes, w.book.Text("audit.left-mark"))
	}
	return notes
}
