package setup

import (
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// choice is one answer to a question about the terms of a new convention.
type choice struct {
	answer string
	means  string // what it does, and its price
	apply  func(*ceremony.Proposal)
}

var shareChoices = []choice{
	{"all", "No party can be outvoted or expelled, or have its root key replaced. Price: one party can block " +
		"every change, also another's wish to leave, and one lost root key ends the convention.",
		func(p *ceremony.Proposal) { p.Amend = &hotline.Share{Num: 1, Den: 1} }},
	{"two-thirds", "The others can replace a lost root key. Price: they can also change any term against a " +
		"state's will, expel it, or replace its root key and sign in its name.",
		func(p *ceremony.Proposal) { p.Amend = &hotline.Share{Num: 2, Den: 3} }},
}

var warningChoices = []choice{
	{"keep", "Both terms stay. Price: one officer's words can go abroad unchecked.", setTerms()},
	{"no-automatic", "No warning leaves by itself. Price: if the officers fail, the victim is not warned.",
		setTerms("automatic_alert=false")},
	{"two-officers", "A FLASH warning needs two officers too. Price: it waits until the second is awake.",
		setTerms("one_officer_flash=false")},
	{"strict", "Both changes, at both prices.", setTerms("automatic_alert=false", "one_officer_flash=false")},
}

func setTerms(settings ...string) func(*ceremony.Proposal) {
	return func(p *ceremony.Proposal) { p.Settings = append(p.Settings, settings...) }
}

// askShare asks a drafter at a terminal whether an amendment needs the signatures of all parties or
// of two thirds. It proposes no answer, because each has a high price. With only two parties it
// does not ask, because both would have to sign either way.
func (x *exchange) askShare(p *ceremony.Proposal) error {
	if !x.asksBriefly() || len(p.Parties)-len(p.Advisers) < 3 {
		return nil
	}
	return x.choose(p, Question{Text: "Who must sign an amendment"}, shareChoices,
		"An amendment binds every party. It can need the signatures of all parties, or of two thirds.")
}

// askAboutWarnings has a drafter at a terminal keep or change the terms under which a warning
// leaves without a second officer.
func (x *exchange) askAboutWarnings(p *ceremony.Proposal) error {
	if !x.asksBriefly() {
		return nil
	}
	return x.choose(p, Question{Text: "Keep these two terms, or change them", Usual: "keep"}, warningChoices,
		"Usually the nodes send an operator's assessment by themselves if nobody releases the warning in time. "+
			"And one officer alone can send a FLASH warning.")
}

// choose explains the choices, asks q, and applies the answer to p.
func (x *exchange) choose(p *ceremony.Proposal, q Question, choices []choice, introduction string) error {
	x.People.Tell("\n    %s", introduction)
	var answers []string
	for _, c := range choices {
		x.People.Tell("        %s: %s", c.answer, c.means)
		answers = append(answers, c.answer)
	}
	find := func(answer string) int {
		return slices.Index(answers, strings.Join(strings.Fields(strings.ToLower(answer)), "-"))
	}
	q.Text += " (" + strings.Join(answers, ", ") + ")"
	q.Check = func(answer string) error {
		if find(answer) < 0 {
			return fmt.Errorf("%q is none of the answers: write one of %s", answer, strings.Join(answers, ", "))
		}
		return nil
	}
	answer, err := x.People.Answer(q)
	if err != nil {
		return err
	}
	if err := q.Check(answer); err != nil {
		return err
	}
	choices[find(answer)].apply(p)
	return nil
}
