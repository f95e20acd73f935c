package view

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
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
	total := p.VoteSummary(votes)
	if now < votes.Closes {
		total += "\n" + p.Say("still-open", "time", p.Clock(votes.Closes))
	} else if !votes.Partial && dependsOnUnproven(votes) {
		total += "\n" + p.Say("share-unproven")
	} else if votes.Reached && !votes.Partial {
		total += "\n" + p.Say("share-reached")
	} else if !votes.Undecided && !votes.Partial {
		total += "\n" + p.Say("share-missed")
	}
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

// dependsOnUnproven reports whether the result could be the opposite if the unproven positions were
// logged in time.
func dependsOnUnproven(votes *hotline.Count) bool {
	gained, lost := map[hotline.Party]bool{}, map[hotline.Party]bool{}
	for i := range votes.Positions {
		x := &votes.Positions[i]
		switch counted := slices.Contains(votes.Options[0].Parties, x.Party); {
		case !x.Unproven():
		case counted && (x.Position == nil || x.Position.Choice != 1):
			lost[x.Party] = true
		case !counted && (x.Position == nil || x.Position.Choice == 1):
			gained[x.Party] = true
		}
	}
	return votes.For-len(lost) < votes.Needed && votes.For+len(gained) >= votes.Needed
}

// isTallied reports whether a tally of the asker lists a position.
func isTallied(votes *hotline.Count, x *hotline.Stand) bool {
	return x.Position != nil && slices.ContainsFunc(votes.Tallies, func(t hotline.TallyCheck) bool {
		option := int(x.Position.Choice) - 1
		return option < len(t.Options) && slices.Contains(t.Options[option].Parties, x.Party)
	})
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
	switch why := uncountedTexts[vote.State]; {
	case vote.Unproven() && isTallied(votes, vote):
		text += p.Say("position-tallied", "party", string(votes.From))
	case vote.Unproven():
		text += p.Say("position-unproven")
	case why != "":
		text += p.Say(why)
	}
	return strings.TrimSuffix(text, "\n")
}

// uncountedTexts names the sentence that says why a position in each state does not count.
var uncountedTexts = map[hotline.StandState]string{
	hotline.StandLate:      "position-late",
	hotline.StandChanged:   "position-changed",
	hotline.StandRetracted: "position-retracted",
	hotline.StandUnread:    "position-sealed",
	hotline.StandVoid:      "position-void",
	hotline.StandNoVote:    "position-no-vote",
}

// addTallies adds the faults found in each tally, the result that the asking party announced. A
// reader who lacks that party's log also gets the announced result.
func (p *Fields) addTallies(n *hotline.Count, now hotline.Time) {
	asker := string(n.From)
	if n.Digest != "" && !n.Partial && len(n.Tallies) == 0 && now >= n.Closes {
		p.addLabelledRow("count", p.Say("tally-due", "command", "hotline send tally "+n.Question[:12]))
	}
	for _, t := range n.Tallies {
		if n.Partial {
			result := p.Say("share-missed")
			if t.Reached {
				result = p.Say("share-reached")
			}
			if len(n.Tallies) > 1 {
				// If the asker has published several counts of the votes, name each one's claim
				// here: Formatter.VoteSummary shows only the first.
				result = p.formatAskersTally(n, &t) + "\n" + result
			}
			p.addLabelledRow("count", result)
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

// formatCountFromAsker is like VoteSummary, for a party that sees only its own position and the
// asking party's tally.
func (p *Formatter) formatCountFromAsker(n *hotline.Count) string {
	if len(n.Tallies) == 0 {
		return p.Say("tally-awaited", "party", string(n.From), "need", strconv.Itoa(n.Needed),
			"parties", strconv.Itoa(n.Parties))
	}
	return p.formatAskersTally(n, &n.Tallies[0])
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
