// Package card makes the cards that hang beside the telephone: the duty card with the steps after
// an alarm, and for each other party the outage card for a dead line. Cards need no node. Open
// reads their facts, Deck.Pick returns cards as lines of text, and Deck.WriteSheets writes them as
// one page to print, in a reader's language.
package card

import (
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
)

// Card is one card as text.
type Card struct {
	Title string   `json:"title"`
	Lines []string `json:"lines"`

	about hotline.Party // of an outage card; "": the duty card
}

// Deck holds the facts for cards.
type Deck struct {
	Self     hotline.Party
	Docs     *ceremony.Documents
	Contacts []Contact
	Now      hotline.Time
}

// Open reads the facts in an officer's home directory.
func Open(home string, now time.Time) (*Deck, error) {
	settings, docs, err := officer.Load(home)
	if err != nil {
		return nil, err
	}
	d := &Deck{Self: hotline.Party(settings.Party), Docs: docs, Now: hotline.Time(now.UnixMilli())}
	d.Contacts, err = allContacts(home)
	return d, err
}

// Pick returns all cards, or the one that is named: duty, or another party.
func (d *Deck) Pick(args []string) ([]Card, error) {
	if len(args) == 0 {
		cards := []Card{d.duty()}
		for _, p := range d.Docs.Parties() {
			if c := d.convention(); p != d.Self && c.Member(p) != nil && !c.Observes(p) {
				cards = append(cards, d.outage(p))
			}
		}
		return cards, nil
	}
	p := hotline.Party(args[0])
	switch {
	case args[0] == "duty":
		return []Card{d.duty()}, nil
	case p == d.Self || d.Docs.Directory(p) == nil || d.convention().Member(p) == nil:
		return nil, officer.Refuse(hotline.CodeNotFound, "see hotline documents",
			"%q is neither duty nor another party of the convention", args[0])
	case d.convention().Observes(p):
		return nil, officer.Refuse(hotline.CodeObserver, "nothing is sent to it",
			"%s only observes: there is nothing to do without a line to it", p)
	}
	return []Card{d.outage(p)}, nil
}

// convention returns the version in force when the cards are printed.
func (d *Deck) convention() *hotline.SignedConvention { return d.Docs.ConventionAt(d.Now) }

// terms returns the terms in force.
func (d *Deck) terms() *hotline.Terms { return &d.convention().Terms }
