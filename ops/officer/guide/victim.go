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
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// An officer can add to an attack or correct it, however the attack began. But only a state that
// has sent a warning can send a follow-up. For any other state the desk uses other statements: it
// adds with one of the kind "information", and corrects by retracting a statement and sending its
// valid parts again.

// unwarnedAddressees returns the party to which a follow-up would go, if we have not warned it.
// After one request to several states it returns them all, and the answer "to" says which is meant.
func (s *Asker) unwarnedAddressees(f *form.Form) []hotline.Party {
	c, e := s.From.Case, s.From.Subject
	if f.Kind != hotline.KindSupplement || c == nil || e == nil {
		return nil
	}
	if to := history.TurnedTo(c, e); to != "" {
		return []hotline.Party{to}
	}
	isSameRequest := func(x *casefile.Statement) bool { return x.From == e.From && slices.Equal(x.To, e.To) }
	if e.From == s.Party() && slices.ContainsFunc(c.File.Beginnings(s.Party()), isSameRequest) {
		return e.To
	}
	return nil
}

// readersOfChange returns who gets an addition or a correction. A value that several states were
// told together is taken back from them all. For anything else the officer says which is meant.
func (s *Asker) readersOfChange(asked []hotline.Party, given form.Answers) ([]hotline.Party, error) {
	wrong := compose.TypedValues(form.NonEmptyValues(given, schema.Wrong))
	if len(asked) == 1 || len(wrong) > 0 && compose.CorrectUnwarned(s.From.Case, asked, wrong).Retract != nil {
		return asked, nil
	}
	if to := hotline.Party(given.Text(schema.To)); slices.Contains(asked, to) {
		return []hotline.Party{to}, nil
	}
	return nil, fault.WithHint(fault.SayWrong(schema.To, "which-state"),
		"hotline send information --case "+s.From.Subject.ID.Short()+" --to "+string(asked[0])+" adds for one of them")
}

// askWhichState returns the question about the addressee of a change after a request to several
// states. A correction needs none while they all were told the same.
func (s *Asker) askWhichState(asked []hotline.Party, corrects bool) []Question {
	isSeparate := func(e *history.Entry) bool { return len(e.To) == 1 && len(casefile.Listed(e.Body)) > 0 }
	if len(asked) == 1 || corrects && !slices.ContainsFunc(s.From.Case.Standing(), isSeparate) {
		return nil
	}
	q := Question{Field: form.Field{Name: schema.To}, Label: "write.ask-which-state", Must: true}
	for _, p := range asked {
		q.Choices = append(q.Choices, form.Choice{Answer: string(p)})
	}
	return []Question{q}
}

// fitQuestionsToUnwarned leaves the questions of a follow-up that every statement in its place has.
func (s *Asker) fitQuestionsToUnwarned(g *Guide, asked []hotline.Party, answers form.Answers) {
	_, corrects := answers[schema.Wrong]
	g.Message.TLP = s.From.Case.StrictestLabel()
	list, to := s.askWhichState(asked, corrects), asked[0]
	if chosen := hotline.Party(answers.Text(schema.To)); slices.Contains(asked, chosen) {
		to = chosen
	}
	for _, q := range g.Questions {
		switch q.Name {
		case schema.Observation:
			q.Label = "write.ask-further-observation"
		case schema.Wrong:
			q.Choices = nil
			for _, p := range asked {
				q.Choices = seq.Union(q.Choices, toldChoices(s.correctable(p)))
			}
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
		case schema.Indicator, schema.Incident, schema.Attacker, schema.Victim, schema.Bystander:
			q.Must, q.Usual = false, nil // The earlier ones stand.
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

// correctable returns what our statements to each of some parties list.
func (s *Asker) correctable(to ...hotline.Party) *history.Told {
	t := &history.Told{Traffic: history.SentToAll(s.From.Case, to)}
	for _, e := range s.From.Case.Standing() {
		if f := history.IncidentFactsOf(e.Body); f != nil && seq.Covers(e.To, to) {
			_, texts := hotline.SplitTraffic(f.Indicators)
			t.Facts.Indicators, t.Facts.Networks = seq.Union(t.Facts.Indicators, texts), seq.Union(t.Facts.Networks, f.Networks)
		}
	}
	return t
}

// InsteadOf returns the form and the answers that take the place of a follow-up to a party that we
// have not warned, or of a victim's phrase. The form is nil if f needs no other.
func (s *Asker) InsteadOf(f *form.Form, given form.Answers) (*form.Form, form.Answers, error) {
	if f.Kind == hotline.KindText {
		if a := s.insteadOfText(given); a != nil {
			return form.Of(hotline.KindInformation), a, nil
		}
	}
	var to hotline.Party
	readers, about := s.unwarnedAddressees(f), s.From.Subject
	if readers != nil {
		var err error
		if readers, err = s.readersOfChange(readers, given); err != nil {
			return nil, nil, err
		}
		to = readers[0]
	}
	if f.Kind == hotline.KindSupplement && given.Text(schema.Traffic) != "" && (!s.isVictimOf(to) || given.Text(schema.Wrong) != "") {
		return nil, nil, fault.SayWrong(schema.Traffic, "only-victim-adds")
	}
	if to == "" {
		return nil, nil, nil
	}
	kind, usual := hotline.KindInformation, form.Answers{schema.Precedence: {about.Precedence.String()}}
	a := maps.Clone(given)
	maps.DeleteFunc(a, func(name string, _ []string) bool { return given.Text(name) == "" && len(given[name]) < 2 })
	words := codebook.Key("write.adds-traffic")
	if wrong := compose.TypedValues(form.NonEmptyValues(a, schema.Wrong)); len(wrong) > 0 {
		var err error
		if about, usual, err = s.sayAnew(readers, wrong); err != nil {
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
			return nil, nil, fault.SayWrong(x.Name, "only-after-warning")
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
	usual[schema.To], usual[schema.Case] = hotline.Strings(readers), []string{about.ID.String()}
	return instead, usual, nil
}

// sayAnew returns the first statement that a correction replaces, and the answers that say all of
// them anew without the wrong values. Compose adds the rows.
func (s *Asker) sayAnew(readers []hotline.Party, wrong compose.TypedValues) (*history.Entry, form.Answers, error) {
	c := s.From.Case
	for _, value := range wrong {
		if compose.CorrectUnwarned(c, readers, compose.TypedValues{value}).Retract == nil {
			return nil, nil, fault.WithHint(fault.SayWrong(schema.Wrong, "not-listed", "text", prose.OneLine(value)),
				"hotline show "+s.From.Subject.ID.Short()+" lists the addresses of the case; hotline retract ID takes back a whole statement")
		}
	}
	retracted := compose.CorrectUnwarned(c, readers, wrong).Retract
	first := slices.MinFunc(retracted, func(a, b *history.Entry) int {
		return slices.Index(casefile.SaidAnew, a.Kind) - slices.Index(casefile.SaidAnew, b.Kind)
	})
	rest, urgency := s.correctable(readers...).Facts, first.Precedence
	a := form.Answers{schema.PassOn: {"yes"}} // only if each retracted request has allowed it
	var attack *casefile.Attack               // one that has not ended, if there is any
	for _, p := range readers {
		if attack == nil || attack.Traffic == casefile.Ended {
			attack = c.File.Between(s.Party(), p)
		}
	}
	var questions []string
	for _, old := range slices.DeleteFunc(retracted, func(e *history.Entry) bool { return e.Kind != first.Kind }) {
		urgency = min(urgency, old.Precedence)
		if told := history.IncidentFactsOf(old.Body); told != nil {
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
// another state has disowned. Free text may name that state, so none is copied, unless we ask the
// same state again after its loss. Compose adds the rows.
func (s *Asker) requestDefaults(language string) form.Answers {
	e, b := s.From.Report, form.CodebookFor(language)
	a := form.Answers{schema.Question: {codebook.WithoutIsolates(b.Text("write.stop-question"))},
		schema.Language: {string(b.Language())}}
	for _, x := range s.From.Copied() {
		facts := cmp.Or(history.IncidentFactsOf(x.Body), new(hotline.Facts))
		values := seq.Map(facts.Typed, func(x hotline.Indicator) string { return x.Value })
		a[schema.Network] = seq.Union(a[schema.Network], facts.Networks)
		if s.From.LostBy != "" {
			listed := casefile.Listed(x.Body) // without the remarks among the indicators
			values = slices.DeleteFunc(seq.Unique(append(values, facts.Indicators...)),
				func(v string) bool { return !slices.Contains(listed, v) })
			setUnlessEmpty(a, schema.Title, cmp.Or(a.Text(schema.Title), facts.Title))
		}
		a[schema.Indicator] = seq.Union(a[schema.Indicator], values)
	}
	setUnlessEmpty(a, schema.To, string(s.From.LostBy))
	if s.Convention().Suite >= hotline.Suite3 {
		a[schema.Request] = []string{hotline.RequestStop.String()}
	}
	report, ok := e.Body.(*hotline.ThirdPartyReport)
	if !ok {
		return a // "not our network" names no other state
	}
	// The check before signing cannot trace a code, so none is copied without a label either.
	if e.Label().MayPassOn() {
		codes := form.AnswersFromFacts(&report.Facts)
		a[schema.Incident], a[schema.Severity] = codes[schema.Incident], codes[schema.Severity]
	}
	origins := AttackIn(&s.Profile, s.From.Owners, history.TrafficOf(report).Rows, nil).Addressees(hotline.KindInquiry)
	if len(origins) == 0 {
		origins = s.FilterAddressable(seq.Without(report.Concerned, s.Party(), e.From))
	}
	if len(origins) == 1 {
		a[schema.To] = hotline.Strings(origins)
	}
	return a
}
