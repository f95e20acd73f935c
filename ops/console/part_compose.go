package console

import (
	"cmp"
	"crypto/rand"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer"
)

// composeBox is the box in which an officer writes a text. It shows all that will be signed, so it
// needs no confirmation page.
type composeBox struct {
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
	Phrases    []phrase
	Focus      bool
	Failure    *officer.Failure
}

// phrase is a crisis phrase as it is signed, and in the officer's language.
type phrase struct{ English, Meaning string }

func (r *request) phrases() (list []phrase) {
	for _, k := range prose.Phrases {
		list = append(list, phrase{prose.English(k), r.Text(k)})
	}
	return list
}

// Precedences returns the choices of urgency.
func (*composeBox) Precedences() []hotline.Precedence {
	return []hotline.Precedence{hotline.Routine, hotline.Priority, hotline.Immediate, hotline.Flash}
}

// newComposeBox returns the compose box below a thread, or nil if this officer cannot write to any
// of the parties.
func (r *request) newComposeBox(i *conventionSession, t *thread, parties []hotline.Party) *composeBox {
	parties = slices.DeleteFunc(slices.Clone(parties), func(p hotline.Party) bool {
		return i.Convention().Member(p) == nil ||
			i.Convention().Excludes(p, &hotline.Header{Kind: hotline.KindText}) != ""
	})
	mayWrite := len(parties) > 0 && i.maySign(hotline.KindText)
	for _, m := range t.Messages {
		m.Reply = m.Reply && mayWrite && slices.Contains(parties, m.Header.From)
	}
	if !mayWrite {
		return nil
	}
	c := &composeBox{Instrument: i.Name, Path: t.Path, Form: rand.Text(), Parties: parties, Status: hotline.Actual,
		TLP: hotline.TLPAmber, Precedence: hotline.Priority.String(), Focus: r.FormValue("write") == "text"}
	if c.Phrases = r.phrases(); len(parties) == 1 {
		c.To = parties[0]
	} else if to := hotline.Party(r.FormValue("to")); slices.Contains(parties, to) {
		c.To = to
	}
	if k := codebook.Key("phrase." + r.FormValue("phrase")); slices.Contains(prose.Phrases, k) {
		c.Text = prose.English(k)
	}
	for _, e := range t.Entries {
		if h := &e.Header; e.ID.String() == r.FormValue("re") && slices.Contains(parties, h.From) {
			c.Re, c.To, c.Status, c.Focus = e.ID.String(), h.From, h.Status, true
			c.Quote = cmp.Or(r.formatter().FirstWords(e.Body), r.formatter().Headline(h, nil, i.Party()))
			c.TLP = hotline.StrictestTLP(c.TLP, e.Label())
		}
	}
	return c
}

// setCase makes the text a part of the case of a statement. c may be nil.
func (c *composeBox) setCase(statementInCase hotline.ID, status hotline.Status, label hotline.TLP) {
	if c != nil {
		c.Case, c.Status, c.TLP = statementInCase.String(), status, label
	}
}

// narrowLabels are the labels that a message or a handover can have at the desk.
var narrowLabels = []hotline.TLP{hotline.TLPRed, hotline.TLPAmberStrict, hotline.TLPAmber}

// tlpFromForm returns the label in a posted field, which is never wider than AMBER.
func (r *request) tlpFromForm(field string) hotline.TLP {
	for _, label := range narrowLabels {
		if label.String() == r.PostFormValue(field) {
			return label
		}
	}
	return hotline.TLPAmber
}
