package view

import (
	"strconv"
	"strings"

	"example.org/hotline/hotline"
)

// AddCount adds the result of a question, and every position with its proof. now tells whether
// the question is still open.
func (p *Fields) AddCount(n *hotline.Count, now hotline.Time) *Fields {
	p.AddResult(n, now)
	for i := range n.Positions {
		p.addRow("count", p.Isolate(string(n.Positions[i].Party)), p.formatPosition(&n.Positions[i], now < n.Closes))
	}
	p.addRemark("positions")
	return p
}

// AddResult adds the options of a question with their parties, the members that answered
// without a vote, and the parties without a position.
func (p *Fields) AddResult(n *hotline.Count, now hotline.Time) *Fields {
	total := p.Total(n)
	if now < n.Closes {
		total += "\n" + p.Say("still-open", "time", p.Clock(n.Closes))
	} else if n.Reached && !n.Partial {
		total += "\n" + p.Say("share-reached")
	} else if !n.Undecided && !n.Partial {
		total += "\n" + p.Say("share-missed")
	}
	p.addLabelledRow("count", total)
	p.addTallies(n, now)
	if n.Partial { // A partial count cannot tell which parties have no position.
		return p
	}
	p.addOptions(n.Options)
	var voteless []string
	for _, x := range n.Positions {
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
	if len(n.Silent) > 0 {
		p.addLabelledRow("silent", p.Parties(n.Silent))
	}
	if len(n.Unreached) > 0 {
		p.addLabelledRow("unreached", p.Parties(n.Unreached)+"\n"+p.Say("question-unreached"))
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

// formatPosition returns a position with its reasons, its proof, and why it does not count.
func (p *Fields) formatPosition(x *hotline.Stand, questionOpen bool) string {
	text := ""
	if b := x.Position; b != nil {
		text = p.formatChoice(b) + "\n"
		if b.Text != "" {
			text += p.Isolate(b.Text) + "\n"
		}
	}
	if x.First != nil {
		text += p.Say("position-proof", "party", string(x.First.Party), "time", p.Clock(x.First.Time))
	}
	if x.State == hotline.StandLate && questionOpen {
		text += "\n" + p.Say("position-waits")
	} else if why, ok := uncountedTexts[x.State]; ok {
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
