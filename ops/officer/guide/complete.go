package guide

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/seq"
)

// Complete returns the answers with what the form would propose for the others. So the same answers
// make the same statement in a browser, at a terminal and in a script. It refuses if a proposal
// that is only a guess must be answered.
func (s *Asker) Complete(f *form.Form, given form.Answers) (form.Answers, error) {
	g, err := s.Guide(f, given)
	if err != nil {
		return nil, err
	}
	a := form.Answers{}
	maps.Copy(a, given)
	for _, q := range g.Questions {
		_, isAnswered := given[q.Name]
		lacksState := q.Name == schema.State && form.IsFollowUp(f.Kind) && (q.Guessed || len(q.Usual) == 0)
		switch {
		case q.Body && given.Text(schema.WholeBody) != "":
		case isAnswered:
			a[q.Name] = keepLifeAtRisk(&q, given)
		case lacksState && f.Kind != hotline.KindFinal:
			return nil, fault.SayWrong(schema.State, "no-state")
		case lacksState:
			return nil, fault.SayWrong(schema.State, "final-state")
		case q.Name == schema.Status, q.Name == schema.TLP:
			// Compose sets these. An answer would keep it from refusing a pasted exercise, and from
			// raising the label.
		case q.Name == schema.Language && wordsIn(given) != "":
			setUnlessEmpty(a, schema.Language, s.languageOfProposal(f, given))
		case q.Name == schema.Incident && q.isInherited && reportsTraffic(given):
			a[q.Name] = q.Usual // it says whether a called end may be the attacker's server
		case !q.Guessed && !q.isInherited && len(q.Usual) > 0:
			a[q.Name] = q.Usual
		}
	}

	if s.unwarnedAddressees(f) == nil { // or else the form that takes its place does this
		a = s.KeepRoles(f.Kind, a)
	}
	return s.addToEarlierLists(f, a)
}

// languageOfProposal returns the language in which the form proposes the given words. It returns ""
// for an officer's own words, whose language only the officer can say.
func (s *Asker) languageOfProposal(f *form.Form, given form.Answers) string {
	a := maps.Clone(given)
	for _, l := range codebook.Languages {
		a[schema.Language] = []string{string(l)}
		g, err := s.Guide(f, a)
		if err != nil || !g.proposesWords {
			return ""
		}
		n := slices.IndexFunc(g.Questions, func(q Question) bool { return q.Name == schema.Language })
		if n >= 0 && len(g.Questions[n].Usual) > 0 {
			return g.Questions[n].Usual[0]
		}
	}
	return ""
}

// wordsIn returns the free text of some answers, without its layout.
func wordsIn(a form.Answers) string {
	all := strings.Join(slices.Concat(a[schema.Question], a[schema.Text]), " ")
	return strings.Join(strings.Fields(codebook.WithoutIsolates(all)), " ")
}

// keepLifeAtRisk returns the answer to q. A command line replaces a proposal unseen, so it must not
// take out that life is at risk.
func keepLifeAtRisk(q *Question, given form.Answers) []string {
	if isOption(given, q.Name) && slices.Contains(q.Usual, casefile.PhraseLives) {
		return seq.Union(given[q.Name], []string{casefile.PhraseLives})
	}
	return given[q.Name]
}

// isOption reports whether an answer was given without seeing its proposal, as on a command line.
func isOption(a form.Answers, name string) bool { return slices.Contains(a[schema.Own], name) }

// AddressWord returns the answers of a victim's word on the traffic, with its addressee and with the
// statement or case that it is about. about is our inquiry, a warning or another statement of the
// attack, and replier the party whose reply the officer has named in its place, or "".
//
// The ledger takes a confirmation only after a reply. Before that, a supplement goes to the case,
// and a fixed phrase says whether the traffic continues.
func (s *Asker) AddressWord(f *form.Form, a form.Answers, about *hotline.Statement, replier hotline.Party) form.Answers {
	h := &about.Header
	switch {
	case replier != "":
		a = form.WithDefault(a, schema.To, string(replier))
	case h.From != s.Party():
		a = form.WithDefault(a, schema.To, string(h.From))
	case len(h.To) == 1:
		a = form.WithDefault(a, schema.To, string(h.To[0]))
	}

	confirms := h.Kind == hotline.KindInquiry && h.From == s.Party()
	if confirms && f.Kind == hotline.KindSupplement {
		isAnswered := func(x *casefile.Request) bool { return x.Answers != nil }
		confirms = slices.ContainsFunc(s.From.Case.File.RequestsOf(about.ID, s.Party()), isAnswered)
	}
	// The case of a third party's report may hold its reports of other attacks.
	isOfReport := h.Kind == hotline.KindThirdPartyReport && h.From != s.Party() && f.Kind == hotline.KindInformation
	if !confirms && !isOfReport {
		return form.WithDefault(a, schema.Case, about.ID.String())
	}
	return form.WithDefault(a, schema.Re, about.ID.String())
}

// insteadOfText turns a victim's message with a phrase about the traffic into a word that auditors
// can see, if this officer may sign one. It returns nil for any other message.
func (s *Asker) insteadOfText(given form.Answers) form.Answers {
	says := casefile.PhraseIn(hotline.KindText, &hotline.Note{Text: given.Text(schema.Text)})
	if says == 0 || s.Convention().Suite < hotline.Suite3 || !s.MaySign(form.Of(hotline.KindInformation)) {
		return nil
	}
	words := s.From.Case.File.Words(s.Party())
	n := slices.IndexFunc(words, func(w casefile.Attack) bool {
		return w.Victim == s.Party() && string(w.Other) == given.Text(schema.To)
	})
	if n < 0 {
		return nil
	}

	a := maps.Clone(given)
	a[schema.Case], a[schema.Traffic] = []string{words[n].About.ID.String()}, []string{says.String()}
	delete(a, schema.Re)
	delete(a, schema.Text)
	rest := slices.DeleteFunc(strings.Split(given.Text(schema.Text), "\n"), func(line string) bool {
		return strings.TrimSpace(line) == casefile.Phrase(says)
	})
	setUnlessEmpty(a, schema.Text, strings.TrimSpace(strings.Join(rest, "\n")))
	return a
}
