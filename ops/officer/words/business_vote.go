package words

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
)

// QuoteOption returns an option of a question in quotation marks, for use in a sentence of ours.
// A usual one is translated.
func QuoteOption(p *Formatter, option string) string {
	return Quote(p, prose.Option(p.Book, option))
}

// Quote returns a party's words in quotation marks, for use in a sentence of ours. They can neither
// begin a line nor end the quotation.
func Quote(p *Formatter, text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Quotation_Mark, r) {
			return '\''
		}
		return r
	}, prose.OneLine(text))
	if l := p.Language(); l == codebook.English || l == codebook.Chinese {
		return "“" + p.Isolate(text) + "”"
	}
	return "«" + p.Isolate(text) + "»"
}

var verdicts = map[casefile.VoteResult]string{
	casefile.VoteOpen:      "verdict-open",
	casefile.VoteAwaited:   "verdict-awaited",
	casefile.VoteReached:   "verdict-reached",
	casefile.VoteMissed:    "verdict-missed",
	casefile.VoteUncertain: "verdict-uncertain",
}

// VoteVerdict says in one line how a vote stands at the time now.
func VoteVerdict(p *Formatter, votes *hotline.Count, now hotline.Time) string {
	v := casefile.VoteOn(votes, now)
	if v.Result == casefile.VoteRetracted { // a count would pass for a result
		return p.Say("vote-retracted", "party", p.PartyName(votes.From), "time", p.Clock(v.Retracted))
	}
	verdict := verdicts[v.Result]
	rival, lead := strongestRival(votes)
	if v.Result == casefile.VoteReached && rival != "" && lead == 0 {
		verdict = "verdict-tie"
	} else if v.Result == casefile.VoteReached && lead > 0 {
		verdict = "verdict-outvoted"
	}
	return p.Say(verdict, "count", voteSupport(p, votes), "option", QuoteOption(p, rival))
}

// strongestRival returns the option with the most votes among those that have at least as many as
// the proposal, and how many more it has. It returns "" if there is none. A share of a half or less
// can be reached all the same. An abstention is no rival.
func strongestRival(votes *hotline.Count) (option string, lead int) {
	counted := votes.Options
	if votes.Partial && len(votes.Tallies) > 0 {
		counted = votes.Tallies[0].Options
	}
	for n := 1; n < min(len(counted), len(votes.Options)); n++ {
		text, more := votes.Options[n].Text, len(counted[n].Parties)-len(counted[0].Parties)
		if more >= lead && !prose.IsAbstention(text) {
			option, lead = text, more
		}
	}
	return option, lead
}

// voteSupport says how many parties chose the proposal and how many are needed, or why we cannot
// tell.
func voteSupport(p *Formatter, votes *hotline.Count) string {
	proposal, need := QuoteOption(p, votes.Options[0].Text), strconv.Itoa(votes.Needed)
	switch {
	case votes.Partial && len(votes.Tallies) > 0:
		return tallyClaim(p, votes, &votes.Tallies[0])
	case votes.Partial:
		return p.Say("tally-awaited", "party", string(votes.From), "option", proposal, "need", need)
	case votes.Undecided:
		return p.Say("share-undecided", "option", proposal, "need", need)
	}
	return support(p, votes, votes.For)
}

// tallyClaim is voteSupport according to a tally of the asker.
func tallyClaim(p *Formatter, votes *hotline.Count, t *hotline.TallyCheck) string {
	return p.Say("tally-claim", "party", string(votes.From), "count", support(p, votes, t.For))
}

func support(p *Formatter, votes *hotline.Count, count int) string {
	given := votesFor(p, count, votes.Options[0].Text)
	if votes.Needed == 1 {
		return p.Say("count-one", "votes", given)
	}
	return p.Say("count", "votes", given, "need", strconv.Itoa(votes.Needed))
}

func votesFor(p *Formatter, count int, option string) string {
	return p.Say("votes-for", "count", strconv.Itoa(count), "option", QuoteOption(p, option))
}

// voteReservations returns what limits a verdict: that positions can still come or may be missing,
// and a retraction that has not voided the question.
func voteReservations(p *Formatter, votes *hotline.Count, now hotline.Time) (phrases []string) {
	v := casefile.VoteOn(votes, now)
	switch v.Result {
	case casefile.VoteRetracted:
		return nil
	case casefile.VoteOpen:
		return []string{p.Say("still-open", "time", p.Clock(votes.Closes))}
	case casefile.VoteUncertain:
		phrases = append(phrases, p.Say("share-unproven", "parties", p.Parties(v.Deciding)))
	}
	if v.Result != casefile.VoteAwaited && v.Logs != nil {
		phrases = append(phrases, p.Say("vote-basis", "party", p.Parties(v.Logs)))
	}
	asker, retracted := p.PartyName(votes.From), p.Clock(v.Retracted)
	if v.Retracted >= votes.Closes {
		phrases = append(phrases, p.Say("vote-retracted-late", "party", asker, "time", retracted))
	} else if v.Retracted != 0 {
		phrases = append(phrases, p.Say("vote-retracted-unproven", "party", asker, "time", retracted))
	}
	return phrases
}

// whoChose counts and names the parties that chose an option.
func whoChose(p *Formatter, option string, parties []hotline.Party) string {
	if len(parties) == 0 {
		return votesFor(p, 0, option)
	}
	return p.Say("votes-of", "count", strconv.Itoa(len(parties)), "option", QuoteOption(p, option), "list", voters(p, parties))
}

// maxNamed is how many parties a line gives by name. A longer line has only their codes.
const maxNamed = 8

func voters(p *Formatter, parties []hotline.Party) string {
	if len(parties) > maxNamed {
		return strings.Join(hotline.Strings(parties), ", ")
	}
	var names []string
	for _, party := range parties {
		names = append(names, p.PartyName(party))
	}
	return p.Isolate(p.List(names))
}

// voteLines returns the verdict, who chose what, who has not voted, and the reservations.
func (r *BusinessRow) voteLines(p *Formatter) []BusinessLine {
	votes, now := r.Count, r.Count.Basis.Until
	lines := []BusinessLine{{Text: VoteVerdict(p, votes, now)}}
	options := votes.Options
	if votes.Partial { // only the asker has the positions
		options = nil
		if len(votes.Tallies) == 1 {
			options = votes.Tallies[0].Options
		}
	}
	for i, o := range options {
		if len(o.Parties) > 0 {
			lines = append(lines, BusinessLine{Text: whoChose(p, votes.Options[i].Text, o.Parties)})
		}
	}
	add := func(text string, parties []hotline.Party) {
		if len(parties) > 0 && !votes.Partial {
			lines = append(lines, BusinessLine{Text: p.Say(text, "count", strconv.Itoa(len(parties)), "list", voters(p, parties))})
		}
	}
	uncounted, silent := withoutVote(votes)
	add("votes-uncounted", uncounted)
	add("votes-missing", silent)
	if unasked := votes.Parties - (1 + len(votes.Asked) - len(votes.Basis.Voteless)); unasked > 0 && !votes.Partial {
		lines = append(lines, BusinessLine{Text: p.Say("votes-unasked", "count", strconv.Itoa(unasked))})
	}
	for _, phrase := range voteReservations(p, votes, now) {
		lines = append(lines, BusinessLine{Text: codebook.Sentence(phrase), IsDeadline: now < votes.Closes})
	}
	return lines
}

// withoutVote returns the voters whose positions do not count here, and those without a position.
func withoutVote(votes *hotline.Count) (uncounted, silent []hotline.Party) {
	hasPosition, isCounted := map[hotline.Party]bool{}, map[hotline.Party]bool{}
	for _, x := range votes.Positions {
		hasPosition[x.Party] = true
		isCounted[x.Party] = isCounted[x.Party] || x.State == hotline.StandCounted
	}
	for _, party := range append([]hotline.Party{votes.From}, votes.Asked...) {
		switch {
		case isCounted[party] || slices.Contains(votes.Basis.Voteless, party):
		case hasPosition[party]:
			uncounted = append(uncounted, party)
		default:
			silent = append(silent, party)
		}
	}
	return uncounted, silent
}
