package words

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// Requests holds the progress of the requests in an inquiry. Each result is a party's own claim.
type Requests struct {
	Inquiry hotline.ID           `json:"inquiry"`
	Parties []history.ReplyState `json:"parties"`
	Next    *Step                `json:"next,omitempty"` // nil if nothing is left for our party to do
	// Absent holds the parties that owe us a last reply, and can no longer give it.
	Absent []casefile.Absence `json:"-"`
}

// Step is what our party should do next about an inquiry.
type Step struct {
	// Do is reply, onward, ask-permission, pass-back, confirm, relay, look-again, take-back,
	// retract-result, correct-onward or wait.
	Do      string        `json:"do"`
	Party   hotline.Party `json:"party"`
	Command string        `json:"command"`
	Form    hotline.Kind  `json:"-"` // the form that takes the step; 0 for waiting
	About   hotline.ID    `json:"-"` // the statement that Form is about
	Told    bool          `json:"-"` // of confirm: we have said that the traffic continues
}

// addRequestCodes adds the requests, outcomes, confirmation and duty of a header.
func (p *Fields) addRequestCodes(h *hotline.Header) {
	var lines []string
	for _, r := range h.Requests {
		lines = append(lines, p.Fact("request", int(r)))
	}
	for _, o := range h.Outcomes {
		lines = append(lines, p.outcomeLine(history.Outcome{Request: o.Request, Result: o.Result}))
	}
	switch {
	case len(h.Requests) > 0:
		p.addLabelledRow("requests", strings.Join(lines, "\n"))
	case len(h.Outcomes) > 0:
		p.addLabelledRow("outcomes", strings.Join(lines, "\n"))
	case h.Confirms != 0:
		p.addLabelledRow("confirms", p.Fact("confirmation", int(h.Confirms)))
	case h.Duty != 0:
		p.addLabelledRow("duty", p.Duty(h.Duty))
	}
}

func (p *Fields) outcomeLine(o history.Outcome) string {
	result := p.Say("no-outcome-yet")
	if o.Result != 0 {
		result = p.Fact("result", int(o.Result))
	}
	return p.Say("outcome", "request", p.Fact("request", int(o.Request)), "result", result)
}

// formatRequestHistory returns a line for each type of request in the party's record that a
// question cites.
func (p *Fields) formatRequestHistory(counts []hotline.RequestCountRow) (lines []string) {
	for _, r := range counts {
		line := decimal(r.Count) + " × " + p.outcomeLine(history.Outcome{Request: r.Request, Result: r.Result})
		if r.Confirms != 0 {
			line += " " + p.Say("asker-states", "text", p.Fact("confirmation", int(r.Confirms)))
		}
		lines = append(lines, line)
	}
	if len(lines) > 0 {
		lines = append(lines, p.Say("claims"))
	}
	return lines
}

// AddRequests adds where the requests of an inquiry stand, and the next step. r may be nil.
func (p *Fields) AddRequests(r *Requests) *Fields {
	if r == nil {
		return p
	}
	for _, x := range r.Parties {
		lines := []string{p.Say("stated-by", "party", string(x.Party))}
		lines = append(lines, seq.Map(x.Outcomes, p.outcomeLine)...)
		if x.Preserved != 0 {
			lines = append(lines, p.Label("preserved")+" "+p.Isolate(p.Clock(x.Preserved)))
		}
		if x.LeadsTo != "" {
			lines = append(lines, p.Label("leads-to")+" "+p.Isolate(string(x.LeadsTo)))
		}
		if x.Ground != "" {
			lines = append(lines, p.Word("ground", x.Ground))
		}
		if to := x.Earlier.LeadsTo; to != "" && x.LeadsTo == "" {
			lines = append(lines, p.Say("led-on", "party", string(x.Party), "to", string(to)))
		}
		if until := x.Earlier.Preserved; until != 0 && x.Preserved == 0 {
			lines = append(lines, p.Say("kept-logs", "party", string(x.Party), "time", p.Clock(until)))
		}
		if x.Traffic != 0 {
			lines = append(lines, p.Say("asker-states", "text", p.Fact("confirmation", int(x.Traffic))))
		}
		p.addLabelledRow("standing", p.Labelled(x.TLP, strings.Join(lines, "\n")))
	}
	for _, a := range r.Absent {
		p.addLabelledRow("next-step", p.Absence(a, true))
	}
	if r.Next != nil {
		p.addLabelledRow("next-step", p.NextActionText(r.Next))
	}
	return p
}

// NextActionText returns the next step as a sentence.
func (p *Formatter) NextActionText(s *Step) string {
	do := s.Do
	if s.Told {
		do = "confirm-end"
	}
	return p.Say("step-"+do, "party", string(s.Party))
}

// Absence says why a party cannot answer, and what works instead. weAsk is set if the request
// is ours.
func (p *Formatter) Absence(a casefile.Absence, weAsk bool) string {
	party := p.PartyName(a.Party)
	switch {
	case a.HasLeft():
		return p.Text("console.attack-left", "party", party)
	case weAsk:
		return p.Text("console.attack-lost", "party", party)
	}
	return p.Text("console.attack-lost-victim", "party", party)
}
