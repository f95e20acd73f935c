package ceremony

import (
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// This file sums up a convention for the people who are about to sign it. The articles are too many
// to read at a ceremony, so it gives the powers that a state hands over, and whatever the drafter
// has changed.

// SummaryOfTerms returns the lines to read before a root key signs c: five facts, and then each
// article that differs from the usual draft.
func SummaryOfTerms(b *codebook.Book, c *hotline.Convention) []string {
	lines := []string{b.Text("convention.summary")}
	for i, fact := range factsOfTerms(b, c) {
		lines = append(lines, fmt.Sprintf("  (%d) %s", i+1, fact))
	}
	if voters := c.Voters(); c.Amend.Of(len(voters)) == 1 {
		lines = append(lines, b.Text("convention.fact-alone", "share", amendingShare(c), "parties", listOfParties(b, voters)))
	}
	return append(lines, differencesFromDraft(b, c)...)
}

func factsOfTerms(b *codebook.Book, c *hotline.Convention) []string {
	voters := c.Voters()
	need := c.Amend.Of(len(voters))
	amend := []string{b.Text("convention.fact-amend-some", "count", fmt.Sprint(need), "parties", listOfParties(b, voters))}
	if need == len(voters) {
		amend[0] = b.Text("convention.fact-amend-all", "parties", listOfParties(b, voters))
		if c.Amend.Num < c.Amend.Den {
			amend = append(amend, b.Text("convention.fact-amend-later", "share", amendingShare(c)))
		}
	}
	automatic := []string{b.Text("convention.fact-no-automatic")}
	if c.Terms.Automatic {
		automatic[0] = b.Text("convention.fact-automatic")
		var reserving []hotline.Party
		for _, m := range c.Parties {
			if slices.Contains(m.Reservations, hotline.ReserveAutomaticAlert) {
				reserving = append(reserving, m.Party)
			}
		}
		if reserving != nil {
			automatic = append(automatic, b.Text("convention.fact-reserved", "parties", listOfParties(b, reserving)))
		}
	}
	flash := b.Text("convention.fact-two-officers")
	if c.Terms.OneOfficer {
		flash = b.Text("convention.fact-one-officer")
	}
	return []string{strings.Join(amend, " "), b.Text("convention.fact-at-once"), strings.Join(automatic, " "), flash,
		b.Text("convention.fact-leave")}
}

func amendingShare(c *hotline.Convention) string {
	return fmt.Sprintf("%d/%d", c.Amend.Num, c.Amend.Den)
}

func listOfParties(b *codebook.Book, parties []hotline.Party) string {
	return b.List(hotline.Strings(parties))
}

// differencesFromDraft compares c with the draft that setup would write for the same parties. It
// compares the articles, because they show every signed value.
func differencesFromDraft(b *codebook.Book, c *hotline.Convention) []string {
	p := Proposal{Name: c.Name, Profile: c.Terms.Profile, Suite: c.Suite}
	for _, m := range c.Parties {
		p.Parties = append(p.Parties, PartyRoot{Party: m.Party, Root: m.Root})
	}
	articles := codebook.Articles(b, c)
	// The first article has the name, the suite and the profile, for which no value is the usual
	// one.
	lines := []string{articles[0].Text}
	heading := b.Text("convention.all-articles")
	var usual []codebook.Article
	if draft, err := p.Version(nil); err == nil { // else the profile is unknown
		heading = b.Text("convention.differs")
		usual = codebook.Articles(b, &draft)
	}
	var changed []string
	for _, x := range articles[1:] {
		if !slices.Contains(usual, x) {
			changed = append(changed, "  "+b.Text("convention.says", "number", x.Number, "text", x.Text))
		}
	}
	for _, x := range usual {
		if !slices.ContainsFunc(articles, func(y codebook.Article) bool { return y.Number == x.Number }) {
			changed = append(changed, "  "+b.Text("convention.removed", "number", x.Number, "text", x.Text))
		}
	}
	if changed == nil {
		heading = b.Text("convention.usual")
	}
	return slices.Concat(lines, []string{heading}, changed)
}
