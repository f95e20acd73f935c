package guide

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/internal/form"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// An officer can add to an attack or correct it, however the attack began. But only a state that
// has sent a warning can send a follow-up. For any other state the desk uses other statements: it
// adds with one of the kind "information", and corrects by retracting a statement and sending its
// valid parts again.

// unwarnedAddressee returns the party to which a follow-up would go, if we have not warned it.
func (s *Asker) unwarnedAddressee(f *form.Form) hotline.Party {
	if f.Kind != hotline.KindSupplement || s.From.Case == nil {
		return ""
	}
	return history.TurnedTo(s.From.Case, s.From.Subject)
}

// fitQuestionsToUnwarned leaves the questions of a follow-up that every statement in its place has.
func (s *Asker) fitQuestionsToUnwarned(g *Guide, to hotline.Party, answers form.Answers) {
	_, corrects := answers[schema.Wrong]
	g.Message.TLP = s.From.Case.StrictestLabel()
	var list []Question
	for _, q := range g.Questions {
		switch q.Name {
		case schema.Observation:
			q.Label = "write.ask-further-observation"
		case schema.Wrong:
			q.Choices = toldChoices(s.correctable(to))
			if len(q.Choices) == 0 {
				continue
			}
		case schema.Traffic:
			if corrects || !s.isVictimOf(to) {
				continue
			}
			q.Choices = []form.Choice{{Answer: "continues", Text: "console.step-continues"}, {Answer: "ended", Text: "console.step-ended"}}
		case schema.Precedence:
			if corrects {
				continue // a correction keeps the precedence of the statement that it replaces
			}
			q.Usual = []string{s.From.Case.File.Urgency(to).String()}
		case schema.Releaser:
			q.Must = q.Must && corrects
		case schema.TLP:
			q.Usual = tlpAsFormAnswer(g.Message.TLP)
		case schema.Text, schema.Language:
			q.Must = false
		default:
			continue
		}
		list = append(list, q)
	}
	g.Questions = list
}

func (s *Asker) isVictimOf(p hotline.Party) bool {
	return p != "" && s.From.Case.File.Between(s.Party(), p).Began != nil
}

// correctable returns what our statements to a party list.
func (s *Asker) correctable(to hotline.Party) *history.Told {
	t := &history.Told{Traffic: history.SentTo(s.From.Case, to)}
	for _, e := range s.From.Case.Standing() {
		if f := view.IncidentFactsOf(e.Body); f != nil && slices.Contains(e.To, to) {
			_, texts := hotline.SplitTraffic(f.Indicators)
			t.Facts.Indicators, t.Facts.Networks = seq.Union(t.Facts.Indicators, texts), seq.Union(t.Facts.Networks, f.Networks)
		}
	}
	return t
}

// InsteadOf returns the form and the answers that take the place of a follow-up to a party that we
// have not warned. The form is nil if f needs no other.
func (s *Asker) InsteadOf(f *form.Form, given form.Answers) (*form.Form, form.Answers, error) {
	to, about := s.unwarnedAddressee(f), s.From.Subject
	if f.Kind == hotline.KindSupplement && given.Text(schema.Traffic) != "" && (!s.isVictimOf(to) || given.Text(schema.Wrong) != "") {
		return nil, nil, failure.SayWrong(schema.Traffic, "only-victim-adds")
	}
	if to == "" {
		return nil, nil, nil
	}
	kind, usual := hotline.KindInformation, form.Answers{schema.Precedence: {about.Precedence.String()}}
	a := maps.Clone(given)
	maps.DeleteFunc(a, func(name string, _ []string) bool { return given.Text(name) == "" && len(given[name]) < 2 })
	words := codebook.Key("write.adds-traffic")
	if wrong := plan.Values(form.NonEmptyValues(a, schema.Wrong)); len(wrong) > 0 {
		var err error
		if about, usual, err = s.sayAnew(to, wrong); err != nil {
			return nil, nil, err
		}
		kind, words = about.Kind, "write.replaces-ours"
	} else {
		delete(a, schema.Releaser)
	}
	instead := form.Of(kind)
	for _, x := range f.Fields() {
		takes := slices.ContainsFunc(instead.Fields(), func(y form.Field) bool { return y.Name == x.Name })
		if a[x.Name] != nil && !takes && x.Name != schema.Wrong && x.Name != schema.Releaser {
			return nil, nil, failure.SayWrong(x.Name, "only-after-warning")
		}
	}
	if a[schema.Text] == nil && kind != hotline.KindInquiry && len(a[schema.Observation])+len(a[schema.Wrong]) > 0 {
		b := form.CodebookFor(a.Text(schema.Language))
		a[schema.Text], a[schema.Language] = []string{b.Text(words)}, []string{string(b.Language())}
	}
	for _, name := range []string{schema.Indicator, schema.Network} {
		if a[name] != nil {
			a[name] = seq.Union(usual[name], a[name])
		}
	}
	maps.Copy(usual, a)
	var says hotline.Confirmation
	if err := form.ParseCodeInto(usual, schema.Traffic, form.TrafficWords, &says); err != nil {
		return nil, nil, err
	}
	if says == hotline.TrafficContinues && a[schema.Precedence] == nil {
		usual[schema.Precedence] = []string{s.From.Case.File.Urgency(to).String()}
	}
	if says != 0 && s.Convention().Suite < hotline.Suite3 { // which has no confirmations
		usual[schema.Text] = []string{usual.Text(schema.Text) + "\n" + casefile.Phrase(says)}
		delete(usual, schema.Traffic)
	}
	usual[schema.To], usual[schema.Case] = []string{string(to)}, []string{about.ID.String()}
	return instead, usual, nil
}

// sayAnew returns the first statement that a correction replaces, and the answers that say all of
// them anew without the wrong values. Compose adds the rows.
func (s *Asker) sayAnew(to hotline.Party, wrong plan.Values) (*history.Entry, form.Answers, error) {
	c, readers := s.From.Case, []hotline.Party{to}
	for _, value := range wrong {
		if plan.CorrectUnwarned(c, readers, plan.Values{value}).Retract == nil {
			return nil, nil, failure.WithHint(failure.SayWrong(schema.Wrong, "not-listed", "text", view.OneLine(value)),
				"hotline show "+s.From.Subject.ID.Short()+" lists the addresses of the case; hotline retract ID takes back a whole statement")
		}
	}
	retracted := plan.CorrectUnwarned(c, readers, wrong).Retract
	first := slices.MinFunc(retracted, func(a, b *history.Entry) int {
		return slices.Index(casefile.SaidAnew, a.Kind) - slices.Index(casefile.SaidAnew, b.Kind)
	})
	rest, urgency := s.correctable(to).Facts, first.Precedence
	a := form.Answers{schema.PassOn: {"yes"}} // only if each retracted request has allowed it
	attack := c.File.Between(s.Party(), to)
	var questions []string
	for _, old := range slices.DeleteFunc(retracted, func(e *history.Entry) bool { return e.Kind != first.Kind }) {
		urgency = min(urgency, old.Precedence)
		if told := view.IncidentFactsOf(old.Body); told != nil {
			facts := *told
			facts.Indicators, facts.Networks = rest.Indicators, rest.Networks
			for name, values := range form.AnswersFromFacts(&wrong.TakeBack(history.Told{Facts: facts}).Facts) {
				if cmp.Or(values...) != "" {
					a[name] = values
				}
			}
		}
		switch b := old.Body.(type) {
		case *hotline.Inquiry:
			a[schema.Request] = append(a[schema.Request], seq.Map(old.Statement.Header.Requests, hotline.Request.String)...)
			questions = seq.Union(questions, seq.Map(b.Questions, func(q string) string { return wrong.Mark(q, hotline.MaxText) }))
			setUnlessEmpty(a, schema.Language, b.Language)
			if !b.PassOn {
				delete(a, schema.PassOn)
			}
		case *hotline.Information:
			// At a desk of version 0.8, our last word falls with the addition that has said it.
			if c.File.Current(attack.Last) == c.File.Find(old.ID) && attack.Last.Says() != 0 {
				a[schema.Traffic] = []string{attack.Last.Says().String()}
			}
		case *hotline.ThirdPartyReport:
			a[schema.Concerned] = hotline.Strings(b.Concerned)
		}
	}
	a[schema.Precedence] = []string{urgency.String()}
	if first.Kind == hotline.KindInquiry {
		a[schema.Question] = questionsAnew(questions, attack)
	}
	return first, a, nil
}

// questionsAnew returns the questions of a request that replaces others. They say whether the
// attack has ended, because a desk of version 0.8 takes any other new request for a relapse.
func questionsAnew(questions []string, a *casefile.Attack) []string {
	const most = 14 // an inquiry holds 16, with that phrase and the officer's own words
	ended := casefile.Phrase(hotline.TrafficEnded)
	if len(questions) > 1 {
		questions = seq.Without(questions, ended)
	}
	if len(questions) > most {
		questions = append(questions[:most-1], strings.Join(questions[most-1:], "\n"))
	}
	if a.Traffic == casefile.Ended {
		return append(questions, ended)
	}
	return questions
}

// replacedChoices returns the addresses that the addressee has taken back, of which we may say that
// we still see them.
func (s *Asker) replacedChoices(answers form.Answers) []form.Choice {
	list := []form.Choice{}
	to, _ := form.ParseParties(answers, schema.To) // the form refuses a bad one
	if s.From.Case == nil || len(to) != 1 {
		return list
	}
	for _, l := range history.ReplacedBy(s.From.Case, to[0]) {
		if c := (form.Choice{Answer: l.Row.Source}); !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}

// requestDefaults returns the answers of a request to stop what a third state has reported, or
// another state has disowned. Free text may name that state, so none is copied. Compose adds the
// rows.
func (s *Asker) requestDefaults(language string) form.Answers {
	e, b := s.From.Report, form.CodebookFor(language)
	a := form.Answers{schema.Question: {codebook.WithoutIsolates(b.Text("write.stop-question"))},
		schema.Language: {string(b.Language())}}
	for _, x := range s.From.Copied() {
		facts := cmp.Or(view.IncidentFactsOf(x.Body), new(hotline.Facts))
		values := seq.Map(facts.Typed, func(x hotline.Indicator) string { return x.Value })
		a[schema.Network] = seq.Union(a[schema.Network], facts.Networks)
		a[schema.Indicator] = seq.Union(a[schema.Indicator], values)
	}
	if s.Convention().Suite >= hotline.Suite3 {
		a[schema.Request] = []string{hotline.RequestStop.String()}
	}
	report, ok := e.Body.(*hotline.ThirdPartyReport)
	if !ok {
		return a // "not our network" names no other state
	}
	if e.Label() >= hotline.TLPAmber { // the check before signing cannot trace a code
		codes := form.AnswersFromFacts(&report.Facts)
		a[schema.Incident], a[schema.Severity] = codes[schema.Incident], codes[schema.Severity]
	}
	origins := AttackIn(&s.Profile, s.From.Owners, view.TrafficOf(report).Rows, nil).Addressees(hotline.KindInquiry)
	if len(origins) == 0 {
		origins = s.FilterAddressable(seq.Without(report.Concerned, s.Party(), e.From))
	}
	if len(origins) == 1 {
		a[schema.To] = hotline.Strings(origins)
	}
	return a
}
