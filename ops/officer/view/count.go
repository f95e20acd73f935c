package view

import (
	"strconv"
	"strings"

	"example.org/hotline/hotline"
)

// AddResultAndVotes adds the result of a question, and every position with its proof. now tells
// whether the question is still open.
func (p *Fields) AddResultAndVotes(votes *hotline.Count, now hotline.Time) *Fields {
	p.AddVoteResult(votes, now)
	for i := range votes.Positions {
		p.addRow("count", p.Isolate(string(votes.Positions[i].Party)), p.formatPartyVote(&votes.Positions[i], now < votes.Closes))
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
	} else if votes.Reached && !votes.Partial {
		total += "\n" + p.Say("share-reached")
	} else if !votes.Undecided && !votes.Partial {
		total += "\n" + p.Say("share-missed")
	}
	p.addLabelledRow("count", total)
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
			voteless = append(voteless, p.Isolate(string(x.Party)))
		default:
			voteless = append(voteless, p.Isolate(string(x.Party))+": "+p.formatChoice(x.Position))
		}
	}
	if len(voteless) > 0 {
		p.addLabelledRow("no-vote", strings.Join(voteless, "\n"))
	}
	if len(votes.Silent) > 0 {
		p.addLabelledRow("silent", p.Parties(votes.Silent))
	}
	if len(votes.Unreached) > 0 {
		p.addLabelledRow("unreached", p.Parties(votes.Unreached)+"\n"+p.Say("question-unreached"))
	}
	return p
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
func (p *Fields) formatPartyVote(vote *hotline.Stand, questionOpen bool) string {
	text := ""
	if b := vote.Position; b != nil {
		text = p.formatChoice(b) + "\n"
		if b.Text != "" {
			text += p.Isolate(b.Text) + "\n"
		}
	}
	if vote.First != nil {
		text += p.Say("position-proof", "party", string(vote.First.Party), "time", p.Clock(vote.First.Time))
	}
	if vote.State == hotline.StandLate && questionOpen {
		text += "\n" + p.Say("position-waits")
	} else if why, ok := uncountedTexts[vote.State]; ok {
		text += "\n" + p.Say(why)
	}
	return text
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
