package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// bar is what a report or review shows first of a party that was asked to stop attacks.
type bar struct {
	Party   partyLabel
	Parts   []barPart
	Total   uint64
	Percent uint64 // its length, beside the longest
	Notes   []string
	// Unanswered says that the party owes an overdue reply, and who says so, or that an amendment
	// has spared it a reply.
	Unanswered []findingText
}

type barPart struct {
	tally.BarPart
	Says, Why string
}

// Pattern names the fill pattern of a part of a bar, or is "". It distinguishes parts in which the
// victims have said the same about the traffic.
func (p barPart) Pattern() string {
	switch {
	case p.CannotTell.From != "":
		return "cannot-tell"
	case p.HadAnswered == string(casefile.Declined):
		return "after-refusal"
	case p.PassedOnTo != nil:
		return "passed-on"
	}
	return ""
}

// describeBars returns the bars in the order of the parties, and the parties that have none.
func (w translator) describeBars(s *tally.Stops, conduct *tally.Conduct) (bars []bar, unasked []string) {
	var longest uint64
	for _, p := range s.Parties {
		c := p.Period
		b := bar{Party: labelOf(conduct, p.Party), Total: c.CarriedOver + c.New}
		if b.Total == 0 {
			unasked = append(unasked, b.Party.String())
			continue
		}
		for _, part := range s.Bars[p.Party] {
			says := w.sayOfStops(part.Stands)
			if part.Sealed {
				says = w.sayOfStops("sealed-word")
			}
			b.Parts = append(b.Parts, barPart{part, says, w.explain(printableParty(p.Party), part)})
		}
		b.Unanswered = w.describeUnanswered(conductOf(conduct, p.Party), conduct.Amendments)
		note := func(name, value string) {
			if !isNothing(value) {
				b.Notes = append(b.Notes, w.sayOfStops(name)+": "+value)
			}
		}
		note("time", w.timeToEnd(c))
		if c.NotEnded > 0 {
			note("oldest", string(w.markUncertain(w.renderDuration(c.OldestOpen), c.OldestUncertain)))
		}
		bars, longest = append(bars, b), max(longest, b.Total)
	}
	for i := range bars {
		bars[i].Percent = 100 * bars[i].Total / longest
	}
	return bars, unasked
}

// describeUnanswered tells a party that has let its deadline to reply pass from one that was only
// just asked. Both have given no outcome.
func (w translator) describeUnanswered(p *tally.PartyConduct, amendments []tally.Amendment) (list []findingText) {
	for i := range p.Findings {
		f := &p.Findings[i]
		if f.Status != hotline.Actual.String() {
			continue
		}
		askers := slices.DeleteFunc(slices.Clone(f.Left), func(x hotline.Party) bool { return x == p.Party })
		if f.Code == tally.NoOutcome && len(askers) > 0 {
			list = append(list, w.describeAskersWhoLeft(p.Party, askers, amendments))
		}
		if f.Code != tally.NotDone || f.Duty != hotline.DutyReply.String() {
			continue
		}
		sentences := []string{w.describeLapse(p.Party, f)}
		if f.Source == tally.OthersWord {
			sentences = append(sentences, w.book.Text("audit.conduct-others-word", "others", w.partyNames(f.Others)))
		}
		sentences = append(sentences, w.describeCircumstances(p.Party, f)...)
		list = append(list, findingText{Text: w.joinSentences(sentences...), Grave: isLeftUndone(f)})
	}
	return list
}

// describeAskersWhoLeft says that the deadline of p fell away with its askers. That is grave if p
// has outvoted them, because it has then spared itself the reply.
func (w translator) describeAskersWhoLeft(p hotline.Party, askers []hotline.Party, amendments []tally.Amendment) findingText {
	text := w.sayOfStops("asker-left", "party", printableParty(p), "others", w.partyNames(askers))
	var expelled []hotline.Party
	for _, asker := range askers {
		if slices.ContainsFunc(amendments, func(a tally.Amendment) bool {
			return slices.Contains(a.Signers, p) && slices.Contains(a.Removed, asker) && slices.Contains(a.Unsigned, asker)
		}) {
			expelled = append(expelled, asker)
		}
	}
	if expelled == nil {
		return findingText{Text: text}
	}
	signed := w.sayOfStops("asker-expelled", "party", printableParty(p), "others", w.partyNames(expelled))
	return findingText{Text: w.joinSentences(text, signed), Grave: true}
}

// explain says what a party did about the attacks in one part of its bar.
func (w translator) explain(party string, p tally.BarPart) string {
	if d := p.CannotTell; d.From != "" {
		// Both states get the same words, so that neither looks like the one that hides the attack.
		return w.joinSentences(w.sayOfStops("cannot-tell", "party", string(d.From), "others", string(d.To)),
			w.sayOfStops("said-"+d.Answer, "party", string(d.To)))
	}
	rejected := w.sayOfStops("said-rejected", "party", party, "reason", string(w.renderCode("refusal", p.Rejected)))
	if p.HadAnswered != "" && p.Rejected != "" {
		return rejected
	}
	if p.HadAnswered != "" {
		return w.sayOfStops("had-"+p.HadAnswered, "party", party)
	}
	var list []string
	if p.PassedOnBy != "" {
		list = append(list, w.sayOfStops("passed-by", "party", party, "others", string(p.PassedOnBy)))
	}
	if p.PassedOnTo != nil {
		list = append(list, w.sayOfStops("passed-on", "party", party, "others", w.partyNames(p.PassedOnTo)))
	}
	if p.OwnRefusal {
		list = append(list, w.sayOfStops("said-own-refusal", "party", party))
	} else if p.Rejected != "" {
		list = append(list, rejected)
	} else if p.Answer != "" {
		list = append(list, w.sayOfStops("said-"+p.Answer, "party", party))
	}
	return w.joinSentences(list...)
}

func (w translator) sayOfStops(name string, slots ...string) string {
	return w.book.Text(codebook.Key("audit.stops-"+strings.ReplaceAll(name, "_", "-")), slots...)
}

// barWidth is the length of the longest bar on a terminal.
const barWidth = 40

func writeBars(out io.Writer, bars []bar) {
	signs := map[string]string{"confirmed_ended": "=", "traffic_continues": "#", "no_word": "?", "withdrawn": ".",
		"cannot-tell": "/", "after-refusal": "x", "passed-on": ">"}
	for _, b := range bars {
		var drawn string
		var lines []string
		for _, p := range b.Parts {
			sign := signs[cmp.Or(p.Pattern(), p.Stands)]
			drawn += strings.Repeat(sign, max(1, int(barWidth*b.Percent*p.Count/b.Total/100)))
			lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s %d %s. %s", sign, p.Count, p.Says, p.Why)))
		}
		for _, f := range b.Unanswered {
			lines = append(lines, f.Text)
		}
		fmt.Fprintf(out, "\n  %-3s %s\n      %s\n", b.Party, drawn, strings.Join(append(lines, b.Notes...), "\n      "))
	}
}
