package words

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// AddResultAndVotes adds the result of a question, and every position with its proof. now tells
// whether the question is still open.
func (p *Fields) AddResultAndVotes(votes *hotline.Count, now hotline.Time) *Fields {
	p.AddVoteResult(votes, now)
	for i := range votes.Positions {
		x := &votes.Positions[i]
		p.addRow("count", p.Isolate(string(x.Party)), p.labelLines(x.TLP, p.formatPartyVote(votes, x)))
		if b := x.Position; b != nil && b.Text != "" { // in a row of its own, or it could pass for the proof
			p.addQuote("text", p.Label("text"), codebook.WithoutIsolates(p.labelLines(x.TLP, b.Text)))
		}
	}
	p.addFixedRemark("positions")
	return p
}

func (p *Fields) labelLines(label hotline.TLP, text string) string {
	return joinLines(strings.Split(text, "\n"), func(line string) string { return p.Labelled(label, line) })
}

// AddVoteResult adds the verdict as its first row. Then it adds the options of a question with
// their parties, the members that answered without a vote, and the parties without a position.
func (p *Fields) AddVoteResult(votes *hotline.Count, now hotline.Time) *Fields {
	p.addLabelledRow("count", p.Labelled(votes.TLP, VoteVerdict(p.Formatter, votes, now)))
	voters := p.Say("voters", "count", strconv.Itoa(votes.Parties))
	p.addRow("count", "", strings.Join(append(voteReservations(p.Formatter, votes, now), voters), "\n"))
	p.addTallies(votes, now)
	if votes.Partial { // A partial count cannot tell which parties have no position.
		return p
	}
	p.addOptions(votes, votes.Options)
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
// many are needed. If a desk made the count, the line begins with the verdict at that time.
func (p *Formatter) VoteSummary(votes *hotline.Count) string {
	now := votes.Basis.Until
	if now == 0 {
		return voteSupport(p, votes)
	}
	return strings.Join(append([]string{VoteVerdict(p, votes, now)}, voteReservations(p, votes, now)...), "; ")
}

// addOptions adds each option of a question, with the parties that chose it according to counts.
func (p *Fields) addOptions(votes *hotline.Count, counts []hotline.OptionCount) {
	for i, o := range counts {
		p.addRow("count", p.Say("option", "choice", strconv.Itoa(i+1)), whoChose(p.Formatter, votes.Options[i].Text, o.Parties))
	}
}

// formatChoice returns the option and the confidence of a position.
func (p *Fields) formatChoice(b *hotline.Position) string {
	confidence := p.Fact("confidence", int(b.Confidence))
	return p.Say("position", "choice", strconv.Itoa(int(b.Choice)), "confidence", confidence)
}

// formatPartyVote returns a position with its proof, and why it does not count.
func (p *Fields) formatPartyVote(votes *hotline.Count, vote *hotline.Stand) string {
	text := ""
	if b := vote.Position; b != nil {
		text = p.formatChoice(b) + "\n"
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
				p.addLabelledRow("count", tallyClaim(p.Formatter, n, &t))
			}
			p.addOptions(n, t.Options)
		}
		if len(t.LeftOut) > 0 {
			p.addLabelledRow("count", p.Say("tally-left-out", "party", asker, "parties", prose.JoinParties(t.LeftOut)))
		}
		if len(t.Unfounded) > 0 {
			p.addLabelledRow("count", p.Say("tally-unfounded", "party", asker, "parties", prose.JoinParties(t.Unfounded)))
		}
	}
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
