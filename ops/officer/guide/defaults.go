package guide

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// defaultAnswers returns the proposed answers of a form, by name.
func (s *Asker) defaultAnswers(g *Guide, subject hotline.Body, answers form.Answers) form.Answers {
	m, a := g.Message, form.Answers{}
	a[schema.Status], a[schema.Precedence] = []string{m.Status.String()}, []string{s.proposedPrecedence(g, answers).String()}
	if m.TLP != 0 {
		a[schema.TLP] = tlpAsFormAnswer(m.TLP)
	}
	if st := g.Subject; st != nil && g.About == "" {
		a[schema.Re], a[schema.Status] = []string{st.ID.String()}, []string{st.Header.Status.String()}
		readers := append([]hotline.Party{st.Header.From}, st.Header.To...)
		a[schema.To] = hotline.Strings(s.Reachable(g.Kind, st.Header.Status, readers...))
		switch g.Kind {
		case hotline.KindText:
			a[schema.To] = a[schema.To][:min(len(a[schema.To]), 1)]
		case hotline.KindAssistanceRequest:
			a[schema.To] = nil // The other party of a case may be the attacker.
		}
	}
	a[schema.To] = append(a[schema.To], hotline.Strings(m.To)...)
	if f := history.FactsOf(subject); f != nil {
		maps.Copy(a, form.AnswersFromFacts(f))
	}
	if form.IsFollowUp(g.Kind) {
		s.adjustProposedMark(g, a, answers)
	}
	if note, ok := subject.(*hotline.Assessment); ok {
		// The assessment's note was written for the parties to notify, so it is the default text.
		setUnlessEmpty(a, schema.Text, note.Note)
	}
	if earlier, ok := g.Body.(*hotline.Admission); ok && g.Kind == hotline.KindAdmission && g.Subject.Header.From == s.Party() {
		question, _ := prose.QuestionIn(earlier)
		a[schema.Adviser], a[schema.Text] = []string{string(earlier.Adviser)}, []string{question}
		a[schema.Withhold] = history.WithheldFromAdviser(s.From.Case.File, s.Party(), earlier.Adviser)
		setUnlessEmpty(a, schema.Language, earlier.Language)
	}
	if d, ok := g.Body.(*hotline.Detection); ok && d.Hit != nil && g.Kind == hotline.KindAssessment {
		AddHitDefaults(a, d.Hit)
		wrong := compose.ValuesTakenBack(s.From.Case)
		a[schema.Indicator], a[schema.Network] = wrong.Without(a[schema.Indicator]), wrong.Without(a[schema.Network])
	}
	if h := m.Hit; h != nil && g.Kind == hotline.KindInquiry {
		AddInquiryDefaults(a, h, answers.Text(schema.Language))
		addClassificationDefaults(a, h)
	}
	if g.Kind == hotline.KindConsult {
		if to := s.addresseesOfFurtherCall(g); len(to) > 0 {
			a[schema.To] = hotline.Strings(to)
		}
	}
	if g.Kind == hotline.KindQuestion {
		a[schema.Option] = prose.UsualOptions(form.CodebookFor(answers.Text(schema.Language)))
	}
	readers := answers[schema.Notify]
	if g.Kind != hotline.KindAssessment {
		readers = answers[schema.To]
	}
	s.dropRestrictedCodes(a, readers)
	return a
}

// adjustProposedMark corrects the state of the attack that a report's form would copy from the
// previous report. The form proposes "ended" only if every victim has confirmed the end, or if the
// officer has entered the time of the end in a final report.
func (s *Asker) adjustProposedMark(g *Guide, a, answers form.Answers) {
	isState := func(r history.Replaced) bool { return r.Field.Flag == schema.State }
	if told := compose.ToldOf(g.Message); told != nil && slices.ContainsFunc(told.Replaced, isState) {
		delete(a, schema.State)
	}
	isFinal := g.Kind == hotline.KindFinal
	if isFinal {
		// In a final report this field means measures against a recurrence, so do not copy it.
		delete(a, schema.Measures)
	}
	isOver := g.Subject != nil && s.From.Case.File.IsConfirmedOver(g.Subject.ID) && !reportsTraffic(answers)
	switch mark := a.Text(schema.State); {
	case isFinal && isOver:
		b := form.CodebookFor(answers.Text(schema.Language))
		a[schema.Text], a[schema.Language] = []string{b.Text("write.final-words")}, []string{string(b.Language())}
		a[schema.State], a[schema.Advice] = []string{"ended"}, nil
	case isFinal && answers.Text(schema.Ended) != "": // the officer has given the time of the end
		a[schema.State] = []string{"ended"}
	case isFinal && mark != "contained":
		delete(a, schema.State)
	case mark != "ended" || isOver:
	case reportsTraffic(answers) || slices.ContainsFunc(g.Message.To, s.awaitsOurAnswer):
		a[schema.State] = []string{"ongoing"}
	default:
		delete(a, schema.State) // "ongoing" would bring the attack back
	}
}

// reportsTraffic reports whether a form has observations, or was opened to add some.
func reportsTraffic(answers form.Answers) bool {
	rows, isOpened := answers[schema.Observation]
	return isOpened && rows == nil || answers.Text(schema.Observation) != ""
}

func (s *Asker) awaitsOurAnswer(victim hotline.Party) bool {
	return slices.Contains(s.From.Case.File.Between(victim, s.Party()).Movers, s.Party())
}

// proposedPrecedence makes whatever asks for action or reports traffic as urgent as the attack, and
// an answer or a correction as urgent as what it is about. That the traffic has ended need not wake
// anybody.
func (s *Asker) proposedPrecedence(g *Guide, answers form.Answers) hotline.Precedence {
	usual, text := g.Message.Precedence, answers.Text(schema.Text)
	isAnswer := g.Kind == hotline.KindReply || g.Kind == hotline.KindAssistanceResponse
	if isAnswer && g.Subject != nil {
		return g.Subject.Header.Precedence
	}

	if wrong := form.NonEmptyValues(answers, schema.Wrong); len(wrong) > 0 && form.IsFollowUp(g.Kind) && s.From.Case != nil {
		correction := compose.Correct(s.From.Case, g.Message.To, wrong)
		usual = cmp.Or(correction.UrgencyBeyond(usual), usual)
	}

	says := casefile.PhraseIn(hotline.KindText, &hotline.Note{Text: text})
	_ = form.ParseCodeInto(answers, schema.Traffic, form.TrafficWords, &says) // the form refuses a bad one
	isMessage := g.Kind == hotline.KindText || g.Kind == hotline.KindInformation
	isStep := prose.AsksForAction(text) || answers.Text(schema.OfAttack) != "" ||
		says != hotline.TrafficEnded && (reportsTraffic(answers) || answers.Text(schema.Onward) != "")
	asks := g.Kind == hotline.KindInquiry || g.Kind == hotline.KindAssistanceRequest
	isUrgent := asks || says == hotline.TrafficContinues || isMessage && isStep || form.IsFollowUp(g.Kind) && reportsTraffic(answers)
	c := cmp.Or(s.From.Earlier, s.From.Case)
	if c == nil || !isUrgent {
		return usual
	}

	concerned := s.Party()
	if to := answers[schema.To]; isMessage && len(to) == 1 && s.From.Earlier == nil {
		concerned = hotline.Party(to[0]) // a case may hold attacks on several states
	}
	return min(usual, c.File.Urgency(concerned))
}

// dropRestrictedCodes removes the proposed codes whose source some of the readers may not see.
func (s *Asker) dropRestrictedCodes(a form.Answers, readers []string) {
	parties, _ := form.ParseParties(form.Answers{schema.To: readers}, schema.To) // the form refuses a bad one
	if s.From.Case == nil {
		return
	}
	r := history.Restricted{Codes: s.From.Case.RestrictedCodes(parties)}.Except(s.From.Case.Assessed(parties))
	for _, name := range []string{schema.Incident, schema.Severity} {
		if _, restricted := r.Codes[history.Code(name, a.Text(name))]; restricted {
			delete(a, name)
		}
	}
}

// tlpAsFormAnswer formats a TLP label as the value of the form field "tlp".
func tlpAsFormAnswer(t hotline.TLP) []string { return []string{strings.TrimPrefix(t.String(), "TLP:")} }

// AddHitDefaults adds the answers that a sensor's hit supports. The officer judges the rest.
func AddHitDefaults(a form.Answers, h *hotline.Hit) {
	a[schema.Indicator] = compose.RuleTexts(h)
	if h.Source == sensor.SourceInquiry {
		// The hit holds only the claims of the party that asked, and an assessment would sign
		// them as our findings. The notes on its rows stay, because a warning repeats those rows.
		a[schema.Indicator] = slices.DeleteFunc(a[schema.Indicator], func(text string) bool { return !values.IsRowNote(text) })
		a[schema.Notify] = []string{h.Sensor}
		return
	}
	addClassificationDefaults(a, h)
	if h.Nature == hotline.HitAttack {
		a[schema.Nature] = []string{"attack"}
	}
	if h.Direction != hotline.HitOutbound {
		return
	}
	a[schema.Relation], a[schema.Network] = []string{"origin"}, compose.HostPrefixes(form.OriginsOfHit(h))
	setUnlessEmpty(a, schema.Note, compose.TruncatedAddressListNote(h, ""))
}

// addClassificationDefaults adds the incident type and severity that the hit's source reports, as
// default answers.
func addClassificationDefaults(a form.Answers, h *hotline.Hit) {
	incident, severity := sensor.Classify(h)
	setUnlessEmpty(a, schema.Incident, incident)
	setUnlessEmpty(a, schema.Severity, severity)
}

// AddInquiryDefaults adds the default answers for an inquiry about a sensor hit: the addressee,
// indicators, source networks and question. Compose adds the observations.
func AddInquiryDefaults(a form.Answers, h *hotline.Hit, language string) {
	if from := h.SeenFrom(); len(from) == 1 {
		a[schema.To] = []string{string(from[0])}
	}
	a[schema.Indicator], a[schema.Network] = append(compose.RuleTexts(h), compose.SensorEventsInHit(h).String()), compose.HostPrefixes(form.OriginsOfHit(h))
	b := form.CodebookFor(language)
	traffic := h.Protocol
	if h.Port != 0 {
		traffic += " " + b.Say("hit-port", "port", strconv.Itoa(int(h.Port)))
	}
	question := b.Text("write.seen-question", "first", prose.Clock(hotline.Time(h.First)), "last",
		prose.Clock(hotline.Time(h.Last)),
		"count", strconv.FormatUint(h.Count, 10), "sources", strconv.FormatUint(uint64(h.FromTotal), 10),
		"traffic", traffic)
	a[schema.Question], a[schema.Language] = []string{codebook.WithoutIsolates(question)}, []string{string(b.Language())}
}

// onwardInquiryDefaults returns the default answers for forwarding an inquiry. Free text may name
// the victim, so the original questions are never copied, and the indicators only with the victim's
// permission.
func (s *Asker) onwardInquiryDefaults(language string) form.Answers {
	st, asked := s.From.Onward.Statement, s.From.Onward.Body.(*hotline.Inquiry)
	h, b := &st.Header, form.CodebookFor(language)
	a := form.Answers{schema.Onward: {st.ID.String()},
		schema.Question: {codebook.WithoutIsolates(b.Text("write.onward-question"))}, schema.Language: {string(b.Language())}}
	a[schema.Request] = seq.Map(h.Requests, hotline.Request.String)
	x := s.From.Earlier.File.Between(h.From, s.Party()).LifeAtRisk
	if x != nil && x.From == h.From && x.TLP >= hotline.StrictestTLP(h.TLP, hotline.TLPAmber) {
		a[schema.Question] = append(a[schema.Question], casefile.PhraseLives)
	}
	if asked.PassOn {
		_, a[schema.Indicator] = hotline.SplitTraffic(asked.Indicators)
		a[schema.Network] = asked.Networks
	}
	setUnlessEmpty(a, schema.To, string(s.From.LeadsTo))
	return a
}

// passBackDefaults returns the answers of a reply that passes a further party's result back, as the
// command of that step has them.
func passBackDefaults(r *history.ReplyState) form.Answers {
	a := form.Answers{schema.Disposition: {"final"}}
	if !r.Final {
		a[schema.Disposition] = []string{"interim"}
	}
	for _, o := range r.Outcomes {
		if o.Result != 0 {
			a[form.OutcomePrefix+o.Request.String()] = []string{o.Result.String()}
		} else if !r.Final {
			a[form.OutcomePrefix+o.Request.String()] = []string{form.Working}
		}
		switch {
		case o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone:
			a[schema.PreservedUntil] = []string{prose.Clock(r.Preserved)}
		case o.Result == hotline.ResultLeadsOn:
			a[schema.LeadsTo] = []string{string(r.LeadsTo)}
		case o.Result == hotline.ResultRefused:
			a[schema.Ground] = []string{r.Ground}
		}
	}
	return a
}

// addToEarlierLists returns the answers with the indicators and networks that the addressees of a
// follow-up have already. A form shows these for editing, but an option only adds.
func (s *Asker) addToEarlierLists(f *form.Form, a form.Answers) (form.Answers, error) {
	if !form.IsFollowUp(f.Kind) {
		return a, nil
	}
	var chosen hotline.TLP
	_ = form.ParseTLPInto(a, &chosen) // the form refuses a bad label
	m, _, err := s.CopyHeaderFromSubject(f, chosen)
	told := compose.ToldOf(m)
	if err != nil || told == nil {
		return a, err
	}
	a = maps.Clone(a)
	for name, earlier := range (form.Answers{schema.Indicator: told.Facts.Indicators, schema.Network: told.Facts.Networks}) {
		if given := form.NonEmptyValues(a, name); len(given) > 0 && isOption(a, name) {
			a[name] = seq.Union(earlier, given)
		}
	}
	return a, nil
}

// setUnlessEmpty makes text the only answer of a field, unless it is "".
func setUnlessEmpty(a form.Answers, name, text string) {
	if text != "" {
		a[name] = []string{text}
	}
}
