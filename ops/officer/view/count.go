package view

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/internal/seq"
)

// AddResultAndVotes adds the result of a question, and every position with its proof. now tells
// whether the question is still open.
func (p *Fields) AddResultAndVotes(votes *hotline.Count, now hotline.Time) *Fields {
	p.AddVoteResult(votes, now)
	for i := range votes.Positions {
		x := &votes.Positions[i]
		vote := strings.Split(p.formatPartyVote(votes, x), "\n")
		vote = seq.Map(vote, func(line string) string { return p.Labelled(x.TLP, line) })
		p.addRow("count", p.Isolate(string(x.Party)), strings.Join(vote, "\n"))
	}
	p.addFixedRemark("positions")
	return p
}

// AddVoteResult adds the options of a question with their parties, the members that answered
// without a vote, and the parties without a position.
func (p *Fields) AddVoteResult(votes *hotline.Count, now hotline.Time) *Fields {
	total := strings.Join(p.countAndVerdict(votes, now), "\n")
	p.addLabelledRow("count", p.Labelled(votes.TLP, total))
	p.addTallies(votes, now)
	if votes.Partial { // A partial count cannot tell which parties have no position.
		return p
	}
	p.addOptions(votes.Options)
	var voteless []string
	for _, x := range votes.Positions {
		switch {
		case x.State != hotline.StandNoVote:
		case x.Position == nil:
			voteless = append(voteless, p.Isolate(p.PartyName(x.Party)))
		default:
			voteless = append(voteless, p.Isolate(p.PartyName(x.Party))+": "+p.formatChoice(x.Position))
		}
	}
	if len(voteless) > 0 {
		p.addLabelledRow("no-vote", strings.Join(voteless, "\n"))
	}
	var unproven []hotline.Party
	for i := range votes.Positions {
		if x := &votes.Positions[i]; x.Unproven() && !slices.Contains(unproven, x.Party) {
			unproven = append(unproven, x.Party)
		}
	}
	if len(unproven) > 0 {
		p.addLabelledRow("unreached", p.Parties(unproven)+"\n"+p.Say("position-unproven"))
	}
	if list := seq.Without(votes.Silent, unproven...); len(list) > 0 {
		p.addLabelledRow("silent", p.Parties(list))
	}
	if list := seq.Without(votes.Unreached, unproven...); len(list) > 0 {
		p.addLabelledRow("unreached", p.Parties(list)+"\n"+p.Say("question-unreached"))
	}
	return p
}

// VoteSummary returns one line that says how many parties chose a question's first option and how
// many are needed. If a desk made the count, the verdict at that time follows.
func (p *Formatter) VoteSummary(votes *hotline.Count) string {
	if votes.Basis.Until == 0 {
		return p.formatCount(votes)
	}
	return strings.Join(p.countAndVerdict(votes, votes.Basis.Until), "; ")
}

// countAndVerdict words the count of a question and its verdict, one phrase at a time.
func (p *Formatter) countAndVerdict(votes *hotline.Count, now hotline.Time) []string {
	v := casefile.VoteOn(votes, now)
	retraction := func(key string) string {
		return p.Say(key, "party", p.PartyName(votes.From), "time", p.Clock(v.Retracted))
	}
	phrases := []string{p.formatCount(votes)}
	switch v.Result {
	case casefile.VoteRetracted: // a count would pass for a result
		return []string{retraction("vote-retracted")}
	case casefile.VoteOpen:
		return append(phrases, p.Say("still-open", "time", p.Clock(votes.Closes)))
	case casefile.VoteReached:
		phrases = append(phrases, p.Say("share-reached"))
	case casefile.VoteMissed:
		phrases = append(phrases, p.Say("share-missed"))
	case casefile.VoteUncertain:
		phrases = append(phrases, p.Say("share-unproven", "parties", p.Parties(v.Deciding)))
	}
	if v.Result != casefile.VoteAwaited && v.Logs != nil {
		phrases = append(phrases, p.Say("vote-basis", "party", p.Parties(v.Logs)))
	}
	if v.Retracted >= votes.Closes {
		phrases = append(phrases, retraction("vote-retracted-late"))
	} else if v.Retracted != 0 {
		phrases = append(phrases, retraction("vote-retracted-unproven"))
	}
	return phrases
}

// formatCount says how many parties chose the first option and how many are needed, or that the
// count is incomplete.
func (p *Formatter) formatCount(votes *hotline.Count) string {
	parties, need := strconv.Itoa(votes.Parties), strconv.Itoa(votes.Needed)
	switch {
	case votes.Partial && len(votes.Tallies) > 0:
		return p.formatAskersTally(votes, &votes.Tallies[0])
	case votes.Partial:
		return p.Say("tally-awaited", "party", string(votes.From), "need", need, "parties", parties)
	case votes.Undecided:
		return p.Say("share-undecided", "parties", parties, "need", need)
	}
	return p.Say("count", "count", strconv.Itoa(votes.For), "parties", parties, "need", need)
}

// addOptions adds each option that a party chose.
func (p *Fields) addOptions(options []hotline.OptionCount) {
	for i, o := range options {
		if len(o.Parties) > 0 {
			p.addRow("count", strconv.Itoa(i+1), p.Isolate(o.Text)+"\n"+p.Parties(o.Parties))
		}
	}
}

// formatChoice returns the option and the confidence of a position.
func (p *Fields) formatChoice(b *hotline.Position) string {
	confidence := p.Fact("confidence", int(b.Confidence))
	return p.Say("position", "choice", strconv.Itoa(int(b.Choice)), "confidence", confidence)
}

// formatPartyVote returns a position with its reasons, its proof, and why it does not count.
func (p *Fields) formatPartyVote(votes *hotline.Count, vote *hotline.Stand) string {
	text := ""
	if b := vote.Position; b != nil {
		text = p.formatChoice(b) + "\n"
		if b.Text != "" {
			text += p.Isolate(b.Text) + "\n"
		}
	}
	if vote.First != nil {
		text += p.Say("position-proof", "party", string(vote.First.Party), "time", p.Clock(vote.First.Time)) + "\n"
	}
	return strings.TrimSuffix(text+prose.Uncounted(p.Book, votes, vote), "\n")
}

// addTallies adds the faults found in each tally, the result that the asking party announced. A
// reader who lacks that party's log also gets the announced result.
func (p *Fields) addTallies(n *hotline.Count, now hotline.Time) {
	asker := string(n.From)
	result := casefile.VoteOn(n, now).Result
	hasResult := result != casefile.VoteOpen && result != casefile.VoteRetracted
	if n.Digest != "" && !n.Partial && len(n.Tallies) == 0 && hasResult {
		p.addLabelledRow("count", p.Say("tally-due", "command", "hotline send tally "+n.Question[:12]))
	}
	for _, t := range n.Tallies {
		if n.Partial {
			if len(n.Tallies) > 1 { // the count above shows only the first
				p.addLabelledRow("count", p.formatAskersTally(n, &t))
			}
			p.addOptions(t.Options)
		}
		if len(t.LeftOut) > 0 {
			p.addLabelledRow("count", p.Say("tally-left-out", "party", asker, "parties", JoinParties(t.LeftOut)))
		}
		if len(t.Unfounded) > 0 {
			p.addLabelledRow("count", p.Say("tally-unfounded", "party", asker, "parties", JoinParties(t.Unfounded)))
		}
	}
}

func (p *Formatter) formatAskersTally(n *hotline.Count, t *hotline.TallyCheck) string {
	return p.Say("tally-claim", "party", string(n.From), "count", strconv.Itoa(t.For),
		"parties", strconv.Itoa(n.Parties), "need", strconv.Itoa(n.Needed))
}

// formatTally returns a line for each option that a party chose.
func (p *Fields) formatTally(rows []hotline.TallyRow) string {
	var lines []string
	for option := 1; option <= hotline.MaxOptions; option++ {
		var parties []hotline.Party
		for _, row := range rows {
			if int(row.Choice) == option {
				parties = append(parties, row.Party)
			}
		}
		if len(parties) > 0 {
			lines = append(lines, strconv.Itoa(option)+": "+p.Parties(parties))
		}
	}
	return strings.Join(lines, "\n")
}
