package web

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// ComposeBox is the box in which an officer writes a text. It shows all that will be signed, so it
// needs no confirmation page.
type ComposeBox struct {
	Instrument string
	Path       string // path of the page with the conversation
	// a random token that distinguishes a double submit from the same text written twice
	Form       string
	Parties    []hotline.Party
	To         hotline.Party
	Case       string // id of a statement in the case, or ""
	Re         string // id of the statement that the text replies to, or ""
	Quote      string // first words of the statement that the text replies to
	Status     hotline.Status
	TLP        hotline.TLP
	Precedence string
	Text       string
	Phrases    []Phrase
	Focus      bool
	Failure    *fault.Failure
}

// Phrase is a crisis phrase as it is signed, and in the officer's language.
type Phrase struct{ English, Meaning string }

// Phrases returns the crisis phrases that a compose box offers.
func (r *Request) Phrases() (list []Phrase) {
	for _, k := range prose.Phrases {
		list = append(list, Phrase{prose.English(k), r.Text(k)})
	}
	return list
}

// HasOneAddressee reports whether the addressee is given, so that the officer need not choose one.
func (c *ComposeBox) HasOneAddressee() bool { return c.To != "" && (c.Re != "" || len(c.Parties) == 1) }

// Typed returns the text that the box holds.
func (c *ComposeBox) Typed() Words { return Words{Text: c.Text} }

// Precedences returns the choices of urgency.
func (*ComposeBox) Precedences() []hotline.Precedence {
	return []hotline.Precedence{hotline.Routine, hotline.Priority, hotline.Immediate, hotline.Flash}
}

// NarrowLabels are the labels that a message or a handover can have at the desk.
var NarrowLabels = []hotline.TLP{hotline.TLPRed, hotline.TLPAmberStrict, hotline.TLPAmber}

// TLPFromForm returns the label in a posted field, which is never wider than AMBER.
func (r *Request) TLPFromForm(field string) hotline.TLP { return NarrowLabel(r.PostFormValue(field)) }

// NarrowLabel returns the label in an answer, with or without "TLP:", or AMBER if it has no
// stricter one.
func NarrowLabel(answer string) hotline.TLP {
	for _, label := range NarrowLabels {
		if label.String() == answer || label.String() == "TLP:"+answer {
			return label
		}
	}
	return hotline.TLPAmber
}
