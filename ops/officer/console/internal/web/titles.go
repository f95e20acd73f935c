package web

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/prose"
)

// CaseTitle returns the title of the case whose subject is o, which is nil if it could not be read.
func (r *Request) CaseTitle(i *session.Session, o *session.DecryptedStatement) string {
	if o == nil {
		return r.Translate("case-untitled")
	}
	return r.Formatter().CaseTitle(&o.Header, o.Body, i.Party())
}

// Quotation is the data of the part "quotation": words from another statement than the one that a
// screen is about.
type Quotation struct {
	Words string
	Path  string      // where they are from
	TLP   hotline.TLP // 0 if the label of the screen covers them
}

// IfStricter returns a label if it is stricter than that of a heading, and otherwise 0. A heading
// of 0 covers nothing.
func IfStricter(label, heading hotline.TLP) hotline.TLP {
	if heading != 0 && label >= heading {
		return 0
	}
	return label
}

// LinkToCase returns the title of the case of h, which titleSource gives. It returns nil if
// titleSource is nil.
func (r *Request) LinkToCase(i *session.Session, h *hotline.Header, titleSource *session.DecryptedStatement) *Quotation {
	if titleSource == nil || h.Case == nil {
		return nil
	}
	return &Quotation{r.CaseTitle(i, titleSource), i.CaseURL(*h.Case), IfStricter(titleSource.Label(), h.TLP)}
}

// DescribeCorrection returns the heading of a correction, and what was wrong and still holds.
func (r *Request) DescribeCorrection(i *session.Session, c *casefile.Correction) (heading string, lines []string) {
	heading = prose.CorrectionFrom(r.Book, r.Formatter().PartyName(c.Main.From))
	if c.Main.From == i.Party() {
		heading = prose.OurCorrection(r.Book, r.Formatter().PartyNames(c.Main.To))
	}
	return heading, prose.Correction(r.Book, c)
}

// SharedAttack is the data of the template "shared-attack": an attack, and the addresses that
// it has in common with what the page shows.
type SharedAttack struct {
	Path, Title, Values string
	Status              hotline.Status
	TLP                 hotline.TLP // of the attack, which may be stricter than that of the page
	// Ending says who has reported the end, at EndedAt. It is "" while the attack goes on.
	Ending  string
	EndedAt hotline.Time
}

// NewSharedAttack lays out an attack with its first values.
func (r *Request) NewSharedAttack(i *session.Session, a cases.OtherAttack) SharedAttack {
	const shown = 5
	x := SharedAttack{Path: i.CaseURL(a.ID), Title: r.Translate("case-untitled"), Status: a.Status, TLP: a.TLP,
		Values: prose.OneLine(strings.Join(a.Values[:min(len(a.Values), shown)], ", "))}
	if len(a.Values) > shown {
		x.Values += " …"
	}
	if a.Header != nil {
		x.Title = r.Formatter().CaseTitle(a.Header, a.Body, i.Party())
	}
	if !a.First.GoesOn() {
		x.Ending = board.TextOfRow(r.Formatter(), a.AttackRow, i.Party()).Sentence
		x.EndedAt = a.First.Last.Time
	}
	return x
}
