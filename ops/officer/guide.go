package officer

import (
	"context"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/sensor"
)

// Question is a field of a form with all that an officer needs to answer it.
type Question struct {
	Field
	Label     codebook.Key // the question in words
	Choices   []Choice     // possible answers that fit the other answers; nil means free text
	Usual     []string     // the answers offered as defaults
	Must      bool         // the statement needs an answer
	Prominent bool         // the answer is optional, but the officer is always asked for it
	Time      bool         // the answer is a time
	Words     int          // word limit; 0 means none
	Asks      []string     // the convention's decision questions, for the field "answer"
}

// Choice is one possible answer of a question.
type Choice struct {
	Answer string
	Text   codebook.Key // label to display; if "", display Answer itself
	Words  string       // another party's text, shown after the answer, or ""
}

// Guide holds the questions of a form, with choices and defaults, for interactive use.
type Guide struct {
	*Form
	Questions []Question
	// Message holds what the new statement inherits from its subject: case, status, precedence and
	// addressees.
	Message *Message
	Subject *hotline.Statement // the statement that the form is about; nil means none
	Body    hotline.Body       // body of the subject; nil if unreadable

	onward   Answers // default answers for an inquiry that forwards a received one; otherwise nil
	passBack Answers // likewise for a reply that passes a further party's result back
}

// Guide returns the questions of a form, with defaults taken from its subject. subjectID names a
// statement, case or hit, or is "". For a form that needs no subject, subjectID names the statement
// to reply to. The answers given so far narrow the choices of other questions.
func (s *Composer) Guide(ctx context.Context, f *Form, subjectID string, answers Answers) (*Guide, error) {
	g := &Guide{Form: f, Message: f.newMessage()}
	subject, err := s.copyHeaderFromSubject(ctx, f.explanationFormIfRequested(answers), g.Message, subjectID)
	if err != nil {
		return nil, err
	}
	if err := s.loadSubject(ctx, g, subjectID); err != nil {
		return nil, err
	}
	if err := s.setOnwardInquiryDefaults(ctx, g, answers); err != nil {
		return nil, err
	}
	// The default status and TLP label come from the statement that is being answered.
	if g.About == "" && g.Subject != nil {
		g.Message.Re, g.Message.Case = &g.Subject.ID, g.Subject.InCase()
	}
	_ = s.resolveReferences(ctx, g.Message, answers) // Fill refuses a wrong id, and names the cause
	if err := s.inheritStrictestTLP(ctx, g.Message); err != nil {
		return nil, err
	}
	g.Message.followCase()
	if g.passBack, err = s.reader.passBackDefaults(ctx, g, answers); err != nil && !isSingleStatementError(err) {
		return nil, err
	}
	s.buildQuestions(g, subject, answers)
	g.fitQuestionsToCase()
	return g, nil
}

// buildQuestions sets g.Questions. The defaults for the coded facts come from subject.
func (s *Composer) buildQuestions(g *Guide, subject hotline.Body, answers Answers) {
	usual := s.defaultAnswers(g, subject, answers)
	maps.Copy(usual, g.onward)
	maps.Copy(usual, g.passBack)
	if list, _ := answers.parseOutcomes(); len(list) > 0 {
		usual["disposition"] = []string{interimOrFinal(list)}
	}
	for _, field := range g.Fields() {
		if g.Kind == hotline.KindInquiry && field.Name == "text" {
			// An inquiry needs no prompt for "text", because its field "question" takes several
			// values.
			continue
		}
		if schema.ByFlag(field.Name).Suite > s.Convention().Suite {
			continue
		}
		q := Question{Field: field, Label: questionLabel(g.Kind, field.Name), Usual: usual[field.Name]}
		if q.Usual == nil && field.Default != "" {
			q.Usual = []string{field.Default}
		}
		if isRequestedActionField(g.Kind, q.Name) {
			s.setRequestedActionChoices(g, &q, answers)
		} else {
			s.setLimits(g, &q, answers)
			s.setChoices(g, &q, answers)
		}
		if q.Must && len(q.Choices) == 1 {
			q.Usual = []string{q.Choices[0].Answer}
		}
		if q.Must || q.Choices == nil || len(q.Choices) > 0 {
			g.Questions = append(g.Questions, q)
		}
	}
}

// questionLabel returns the codebook key of the prompt for a form field, in a statement of kind k.
func questionLabel(k hotline.Kind, name string) codebook.Key {
	switch {
	case k == hotline.KindQuestion && name == "text":
		return "write.ask-one-question"
	case k == hotline.KindHandover && (name == "case" || name == "seat"):
		return codebook.Key("write.ask-passed-" + name)
	}
	return codebook.Key("write.ask-" + name)
}

// loadSubject reads the statement that a form is about.
func (s *Composer) loadSubject(ctx context.Context, g *Guide, subjectID string) (err error) {
	id := ""
	switch {
	case g.Kind == hotline.KindDetection, g.Message.Hit != nil, subjectID == "":
		return nil
	case g.Message.Re != nil:
		id = g.Message.Re.String()
	default:
		id = stripPartyPrefix(subjectID)
	}
	_, g.Subject, g.Body, err = s.reader.Read(ctx, id)
	if g.Subject == nil {
		return err
	}
	return nil // an unreadable subject can still be answered
}

// defaultAnswers returns the proposed answers of a form, by name.
func (s *Composer) defaultAnswers(g *Guide, subject hotline.Body, answers Answers) Answers {
	m, a := g.Message, Answers{}
	a["status"], a["precedence"] = []string{m.Status.String()}, []string{m.Precedence.String()}
	if m.TLP != 0 {
		a["tlp"] = tlpAsFormAnswer(m.TLP)
	}
	if st := g.Subject; st != nil && g.About == "" {
		a["re"], a["status"] = []string{st.ID.String()}, []string{st.Header.Status.String()}
		for _, p := range append([]hotline.Party{st.Header.From}, st.Header.To...) {
			if p != s.Party() {
				a["to"] = append(a["to"], string(p))
			}
		}
		if g.Kind == hotline.KindText {
			a["to"] = a["to"][:min(len(a["to"]), 1)]
		}
	}
	for _, p := range m.To {
		a["to"] = append(a["to"], string(p))
	}
	if f := view.FactsOf(subject); f != nil {
		maps.Copy(a, answersFromFacts(f))
	}
	if g.Kind == hotline.KindFinal {
		a.adjustFinalReportDefaults(answers)
	}
	if note, ok := subject.(*hotline.Assessment); ok {
		// The assessment's note was written for the parties to notify, so it is the default text.
		a.setUnlessEmpty("text", note.Note)
	}
	if d, ok := g.Body.(*hotline.Detection); ok && d.Hit != nil && g.Kind == hotline.KindAssessment {
		a.addHitDefaults(d.Hit)
		a.addClassificationDefaults(d.Hit)
	}
	if h := m.Hit; h != nil && g.Kind == hotline.KindInquiry {
		a.addInquiryDefaults(h, answers.Text("language"))
		a.addClassificationDefaults(h)
	}
	return a
}

// adjustFinalReportDefaults removes the defaults that would mean something else in a final report:
// the state "ongoing", and the initial measures, which would read as measures against a recurrence.
func (a Answers) adjustFinalReportDefaults(answers Answers) {
	delete(a, "measures")
	if answers.Text("ended") != "" {
		a["state"] = []string{"ended"}
	} else if a.Text("state") == "ongoing" {
		delete(a, "state")
	}
}

// addHitDefaults adds the answers that a sensor's hit supports. The officer judges the rest.
func (a Answers) addHitDefaults(h *hotline.Hit) {
	a["indicator"] = plan.RuleTexts(h)
	if h.Source == sensor.SourceInquiry {
		a["notify"] = []string{h.Sensor} // propose notifying the party that asked
	}
	if h.Nature == hotline.HitAttack {
		a["nature"] = []string{"attack"}
	}
	if h.Direction != hotline.HitOutbound {
		return
	}
	a["relation"], a["network"] = []string{"origin"}, hostPrefixes(h.From)
	a.setUnlessEmpty("note", truncatedAddressListNote(h, ""))
}

// saysBelowThreshold reports whether the answers give the verdict that no one must be told.
func saysBelowThreshold(answers Answers) bool {
	return strings.EqualFold(answers.Text("verdict"), verdictWords[hotline.BelowThreshold-1])
}

// setLimits sets whether a question must be answered, and what form the answer must have.
func (s *Composer) setLimits(g *Guide, q *Question, answers Answers) {
	q.Must, q.Time = isFieldRequired(g.Kind, q.Name), whenOf(q.Name) != 0
	switch q.Name {
	case "to", "notify":
		q.Must = !saysBelowThreshold(answers) && (q.Name == "notify" || g.To == Chosen)
	case "releaser":
		q.Must = !s.oneSignerSuffices(g, answers)
	case "answer":
		q.Must = len(s.Convention().Questions) > 0
	case "text":
		q.Must = q.Must && !g.canCodesReplaceText(answers)
		if g.Kind == hotline.KindAlert {
			q.Words = hotline.MaxAlertWords
		}
	default:
		if g.Kind == hotline.KindAssessment && slices.Contains(fieldsRequiredIfNotifiable, q.Name) {
			q.Must = !saysBelowThreshold(answers)
		}
	}
}

// setChoices sets the answers that a question offers.
func (s *Composer) setChoices(g *Guide, q *Question, answers Answers) {
	switch q.Name {
	case "to", "notify":
		s.setAddresseeChoices(g, q, answers)
	case "status":
		q.Choices = codeChoices("status", statusWords)
		if g.Subject != nil {
			// all statements of a case have the same status
			q.Choices = codeChoices("status", q.Usual)
		}
	case "precedence":
		q.Choices = codeChoices("precedence", precedenceWords)
	case "case", "seat":
		s.setSeatChoices(g, q, answers)
	case "tlp":
		for _, word := range g.Message.allowedTLPLabels() {
			q.Choices = append(q.Choices,
				Choice{Answer: word, Text: codebook.Key("tlp.tlp-" +
					strings.ToLower(strings.ReplaceAll(word, "+", "-")))})
		}
	case "releaser":
		q.Choices = s.releaserChoices(g.Kind.Rules())
	case "reason":
		q.Choices = codeChoices("reason", reasonChoices(g.Kind))
	case "disposition":
		q.Choices = codeChoices("disposition", dispositionChoices(g.Kind.Rules()))
	case "verdict":
		q.Choices = codeChoices("verdict", verdictWords)
		if s.isNotifiableByAnswers(answers) {
			q.Choices = q.Choices[:1]
		}
	case "answer":
		q.Asks, q.Choices = s.Convention().Questions,
			[]Choice{{Answer: "yes", Text: "say.yes"}, {Answer: "no", Text: "say.no"}}
	case "choice":
		if of, ok := g.Body.(*hotline.Question); ok {
			q.Choices = questionOptions(of)
		}
	case "adviser":
		q.Choices = s.adviserChoices()
	case "withhold":
		q.Usual = withholdWords[:1]
		q.Choices = append(codeChoices("label", withholdWords[:2]),
			Choice{Answer: withholdWords[2], Text: "write.nothing"})
	case "always":
		q.Choices = []Choice{}
		for _, item := range s.Convention().Always {
			q.Choices = append(q.Choices, Choice{Answer: item})
		}
	default:
		if f := schema.ByFlag(q.Name); f.Codes != nil {
			q.Choices = codeChoices(f.Group, choicesConsistentWithAnswers(q.Name, f.Codes, answers))
		}
	}
}

// setAddresseeChoices offers the parties that the statement may go to.
func (s *Composer) setAddresseeChoices(g *Guide, q *Question, answers Answers) {
	q.Choices = s.addresseeChoices(g.Kind)
	if saysBelowThreshold(answers) {
		q.Choices = []Choice{}
	}
	if q.Many && len(q.Choices) > 2 {
		q.Choices = append(q.Choices, Choice{Answer: Everybody, Text: "write.everybody"})
	}
	if h := g.Message.Hit; h != nil && len(h.SeenFrom()) > 0 {
		from := h.SeenFrom()
		q.Choices = slices.DeleteFunc(q.Choices, func(c Choice) bool {
			return !slices.Contains(from, hotline.Party(c.Answer))
		})
	}
}

// setSeatChoices sets the choices of a seat. Without seats (before suite 2) a handover can pass
// only the whole desk, not a case.
func (s *Composer) setSeatChoices(g *Guide, q *Question, answers Answers) {
	passes := g.Kind == hotline.KindHandover
	switch {
	case s.Convention().Suite < hotline.Suite2 && (passes || q.Name == "seat"):
		q.Choices = []Choice{}
	case q.Name == "seat":
		q.Choices, q.Must = codeChoices("seat", seatWords), passes && answers.Text("case") != ""
	}
}

// codeChoices returns a choice for each word, labelled with the word's text in a codebook group.
func codeChoices(group string, codeNames []string) []Choice {
	list := []Choice{}
	for _, word := range codeNames {
		list = append(list, Choice{Answer: word, Text: codebook.Key(group + "." + strings.ToLower(word))})
	}
	return list
}

// choicesConsistentWithAnswers leaves out the codes that contradict the other answers: an accident
// has no actor, and is neither a crime nor terrorism.
func choicesConsistentWithAnswers(fieldName string, choices []string, answers Answers) []string {
	if answers.Text("nature") != "accident" {
		return choices
	}
	switch fieldName {
	case "actor":
		return choices[:1]
	case "category":
		return slices.DeleteFunc(slices.Clone(choices), func(w string) bool {
			return w == "terrorist-use" || w == "cybercrime"
		})
	}
	return choices
}

// isNotifiableByAnswers reports whether the answers make a case notifiable by the convention, with
// any verdict.
func (s *Composer) isNotifiableByAnswers(a Answers) bool {
	yes := uint64(0)
	for _, answer := range a["answer"] {
		if answer == "yes" {
			yes++
		}
	}
	threshold := s.Convention().Terms.Threshold
	return a.Text("always") != "" || threshold != 0 && yes >= threshold
}

// oneSignerSuffices reports whether one officer suffices for the statement as answered so far.
func (s *Composer) oneSignerSuffices(formGuide *Guide, answers Answers) bool {
	m := *formGuide.Message
	if parseCodeInto(answers, "status", statusWords, &m.Status) != nil ||
		parseCodeInto(answers, "precedence", precedenceWords, &m.Precedence) != nil {
		return false
	}
	return s.requireSecondOfficer(&m) == nil
}

// isFieldRequired reports whether a form field is required for a kind of statement.
func isFieldRequired(k hotline.Kind, fieldName string) bool {
	switch fieldName {
	case "reason", "disposition", "verdict":
		return true
	case "text":
		if k == hotline.KindText {
			return true
		}
	case "state":
		if k == hotline.KindFinal || k == hotline.KindThirdPartyReport {
			return true
		}
	}
	return slices.ContainsFunc(schema.Values(k.Rules().Body()),
		func(v schema.Value) bool { return v.Flag == fieldName && v.Required })
}
