// Package card produces the printed quick-reference cards kept by the telephone: a duty card with
// the steps to take after an alarm, and for each other party an outage card for when the line is
// down. It needs no running node.
//
// [Open] loads the data, [Deck.Pick] returns cards as text, and [Deck.WriteSheets] renders them as
// printable HTML in the reader's language.
package card

import (
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// Card is one card as text.
type Card struct {
	Title string   `json:"title"`
	Lines []string `json:"lines"`

	about hotline.Party // the party of an outage card; empty for the duty card
}

// Deck holds the documents and contacts from which cards are made.
type Deck struct {
	Self     hotline.Party
	Docs     *ceremony.Documents
	Contacts []Contact
	Now      hotline.Time
	// Instrument is the short name that the cards and their commands carry, or "".
	Instrument string

	english *codebook.Book // has the names for the cards in plain text; may be nil
}

// Open loads a Deck from an officer's home directory.
func Open(home string, now time.Time) (*Deck, error) {
	settings, docs, err := officer.Load(home)
	if err != nil {
		return nil, err
	}
	d := &Deck{Self: hotline.Party(settings.Party), Docs: docs, Now: hotline.TimeOf(now)}
	if d.english, err = NamedBook(home, codebook.English); err != nil {
		return nil, err
	}
	d.Contacts, err = readOwnAndReceivedContacts(home)
	return d, err
}

// Pick returns the card that args names: "duty" for the duty card, or a party's code for its outage
// card. Without args it returns all cards.
func (d *Deck) Pick(args []string) ([]Card, error) {
	if len(args) == 0 {
		cards := []Card{d.plainTextDutyCard()}
		for _, p := range d.Docs.Parties() {
			if c := d.conventionInForce(); p != d.Self && c.Member(p) != nil && !c.Observes(p) && !c.IsAdviser(p) {
				cards = append(cards, d.plainTextOutageCard(p))
			}
		}
		return cards, nil
	}
	p := hotline.Party(args[0])
	switch {
	case args[0] == "duty":
		return []Card{d.plainTextDutyCard()}, nil
	case p == d.Self || d.Docs.Directory(p) == nil || d.conventionInForce().Member(p) == nil:
		return nil, fault.Refuse(hotline.CodeNotFound, "see hotline documents",
			"%q is neither duty nor another party of the convention", args[0])
	case d.conventionInForce().Observes(p):
		return nil, fault.Refuse(hotline.CodeObserver, "nothing is sent to it",
			"%s only observes: there is nothing to do without a line to it", p)
	}
	return []Card{d.plainTextOutageCard(p)}, nil
}

// named returns a party's code, with its name if it has one.
func (d *Deck) named(p hotline.Party) string {
	if d.english == nil {
		return string(p)
	}
	return d.english.Named(string(p))
}

// conventionInForce returns the version of the convention that is in force when the cards are
// printed.
func (d *Deck) conventionInForce() *hotline.SignedConvention { return d.Docs.ConventionAt(d.Now) }

func (d *Deck) terms() *hotline.Terms { return &d.conventionInForce().Terms }
