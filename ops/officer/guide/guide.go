// Package guide says what an officer is still to be asked: the questions of a form with their
// choices and defaults, and those of a warning, which is three forms. It is pure. Start at
// [Asker.Guide] for a form, and at [Planner.Next] for a warning.
package guide

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Question is a field of a form with all that an officer needs to answer it.
type Question struct {
	form.Field
	Label   codebook.Key  // the question in words
	Choices []form.Choice // possible answers that fit the other answers; nil means free text
	Usual   []string      // the answers offered as defaults
	// Guessed is set if Usual is no safe default. It counts only once a person has seen it.
	Guessed   bool
	Must      bool     // the statement needs an answer
	Prominent bool     // the answer is optional, but the officer is always asked for it
	Time      bool     // the answer is a time
	Words     int      // word limit; 0 means none
	Asks      []string // the convention's decision questions, for the field "answer"

	isInherited bool // Compose takes Usual from the subject by itself
}

// Guide holds the questions of a form, with choices and defaults, for interactive use.
type Guide struct {
	*form.Form
	Questions []Question
	// Message holds what the new statement inherits from its subject: case, status, precedence and
	// addressees.
	Message *compose.Message
	Subject *hotline.Statement // the statement that the form is about; nil means none
	Body    hotline.Body       // body of the subject; nil if unreadable

	status   hotline.Status // as far as it is known; it narrows the addressees
	onward   form.Answers   // default answers for an inquiry that forwards a received one; otherwise nil
	request  form.Answers   // likewise for a request that follows a third state's report
	passBack form.Answers   // likewise for a reply that passes a further party's result back

	proposesWords bool // the form has words of its own, with their language
}

// Asker works out the questions of forms from the material of its composer.
type Asker struct{ *compose.Composer }

// Guide returns the questions of a form, with defaults taken from its subject. The answers given so
// far narrow the choices of other questions.
func (s *Asker) Guide(f *form.Form, answers form.Answers) (*Guide, error) {
	var chosen hotline.TLP
	_ = form.ParseTLPInto(answers, &chosen) // the form refuses a bad label
	m, subject, err := s.CopyHeaderFromSubject(form.ExplanationFormIfRequested(f, answers), chosen)
	if err != nil {
		return nil, err
	}
	g := &Guide{Form: f, Message: m}
	// The default status and TLP label come from the statement that is being answered.
	if e := s.From.Subject; f.About == "" && e != nil {
		m.Re, m.Case, m.Status = &e.ID, e.Statement.InCase(), e.Status
	}
	if e := s.From.Onward; e != nil {
		m.Re, m.Status, m.Precedence = &e.ID, e.Status, e.Precedence
		g.onward = s.onwardInquiryDefaults(answers.Text(schema.Language))
	} else if m.Re != nil {
		e := cmp.Or(s.From.Find(*m.Re), s.From.Subject)
		g.Subject, g.Body = e.Statement, e.Body
	}
	s.JoinCase(m)
	compose.FollowCase(m)
	if s.From.PassBack != nil && answers.Text(schema.Outcome) == "" { // a command line has its own
		g.passBack = passBackDefaults(s.From.PassBack)
	}
	if s.From.Report != nil {
		g.request = s.requestDefaults(answers.Text(schema.Language))
	}
	g.status = s.statusSoFar(m, answers)
	s.BuildQuestions(g, subject, answers)
	s.fitQuestionsToMember(g, answers)
	if e := s.From.Report; e != nil {
		g.Subject, g.Body = e.Statement, e.Body
		g.Questions = slices.DeleteFunc(g.Questions, func(q Question) bool { return q.Name == schema.Re || q.Name == schema.Case })
	}
	if to := s.unwarnedAddressees(f); to != nil {
		s.fitQuestionsToUnwarned(g, to, answers)
	} else {
		g.fitQuestionsToCase()
	}
	return g, nil
}

// statusSoFar returns the status that a message has by the answers so far, or 0 if our party must
// still choose one.
func (s *Asker) statusSoFar(m *compose.Message, answers form.Answers) hotline.Status {
	status := m.Status
	_ = form.ParseCodeInto(answers, schema.Status, form.StatusWords, &status) // the form refuses a bad one
	if !s.Exchanges(m.Kind, status) {
		return 0
	}
	return status
}

// fitQuestionsToMember asks a member that is no state for what the ledger demands of it.
func (s *Asker) fitQuestionsToMember(g *Guide, answers form.Answers) {
	for i := range g.Questions {
		switch q := &g.Questions[i]; {
		case q.Name == schema.To && g.To == form.Assessed && len(g.Message.To) > 0:
			if len(s.Reachable(g.Kind, g.status, g.Message.To...)) == 0 { // they have left
				q.Usual, q.Must = nil, true
			}
		case g.Message.Case != nil:
		case q.Name == schema.Status && s.Exchanges(g.Kind, 0) && !s.Exchanges(g.Kind, hotline.Actual):
			// There is no default, so that nobody sends as an exercise what they take for real.
			q.Choices = slices.DeleteFunc(q.Choices, func(c form.Choice) bool { return c.Answer == hotline.Actual.String() })
			q.Usual, q.Must = nil, true
		case q.Name == schema.Case && s.NeedsInvitation(g.Kind):
			q.Must = answers.Text(schema.Re) == ""
		}
	}
}

// ContextOfRows returns what helps to read the rows in the answers to a form of kind k.
func (s *Asker) ContextOfRows(k hotline.Kind, a form.Answers) reading.Context {
	detected, _ := form.ParseTime(a, schema.Detected) // the form refuses a bad time
	return s.ReadingContext(k, detected)
}

// ReadRows returns the rows in the answers, those that could be read in two ways too.
func (s *Asker) ReadRows(k hotline.Kind, a form.Answers) (*reading.Result, error) {
	c := s.ContextOfRows(k, a)
	said, _ := form.ParseEnds(a) // the form refuses a bad address
	read, err := form.ReadObservations(said.Correct(c, form.NonEmptyValues(a, schema.Observation)), c)
	if err == nil {
		said.TurnRead(read)
	}
	return read, err
}

// BuildQuestions sets g.Questions. The defaults for the coded facts come from subject.
func (s *Asker) BuildQuestions(g *Guide, subject hotline.Body, answers form.Answers) {
	usual := s.defaultAnswers(g, subject, answers)
	inherited := form.Answers{}
	if facts := history.FactsOf(subject); facts != nil {
		inherited = form.AnswersFromFacts(facts)
	}
	inherited[schema.To] = hotline.Strings(g.Message.To)
	maps.Copy(usual, g.onward)
	maps.Copy(usual, g.request)
	maps.Copy(usual, g.passBack)
	g.proposesWords = usual.Text(schema.Language) != ""
	if words := wordsIn(answers); words != "" && words != wordsIn(usual) {
		delete(usual, schema.Language) // it is that of the proposed words
	}
	// While a further party may still answer, a last reply would leave no way to report its result.
	awaitsFurther := g.passBack.Text(schema.Disposition) == "interim"
	if word := form.DispositionOf(answers); word != "" && !awaitsFurther {
		usual[schema.Disposition] = []string{word}
	}
	for _, field := range g.Fields() {
		if g.Kind == hotline.KindInquiry && field.Name == schema.Text {
			// An inquiry needs no prompt for "text", because its field "question" takes several
			// values.
			continue
		}
		if schema.ByFlag(field.Name).Suite > s.Convention().Suite {
			continue
		}
		if slices.Contains(form.EndFields, field.Name) && answers.Text(field.Name) == "" && !s.hasRowsToTurn(g.Kind, answers) {
			continue
		}
		q := Question{Field: field, Label: questionLabel(g.Kind, field.Name), Usual: usual[field.Name]}
		if q.Usual == nil && field.Default != "" {
			q.Usual = []string{field.Default}
		}
		if form.IsRequestedActionField(g.Kind, q.Name) {
			s.setRequestedActionChoices(g, &q, answers)
		} else {
			s.setLimits(g, &q, answers)
			s.setChoices(g, &q, answers)
		}
		q.isInherited = len(q.Usual) > 0 && slices.Equal(q.Usual, inherited[q.Name])
		_, isPassedBack := g.passBack[q.Name] // our own part of the traffic may go on
		revives := q.Name == schema.State && !q.isInherited && slices.Contains(q.Usual, "ongoing")
		q.Guessed = isPassedBack || revives
		if q.Must && len(q.Choices) == 1 {
			s.proposeOnlyChoice(g, &q)
		}
		if q.Must || q.Choices == nil || len(q.Choices) > 0 {
			g.Questions = append(g.Questions, q)
		}
	}
}

// proposeOnlyChoice sets the default of a question with one choice. That only one party can be
// addressed does not show that it is the right one.
func (s *Asker) proposeOnlyChoice(g *Guide, q *Question) {
	only := q.Choices[0].Answer
	isAddressee := q.Name == schema.To || q.Name == schema.Notify
	isShown := !isAddressee || slices.Contains(q.Usual, only) || s.listsSourceOfHit(g, hotline.Party(only))
	if !isShown && q.Name == schema.To && s.mayMeanAnother(g, hotline.Party(only)) {
		q.Usual = nil
		return
	}
	q.Usual, q.Guessed = []string{only}, !isShown
}

// listsSourceOfHit reports whether a party lists a source of the hit that an inquiry is about.
func (s *Asker) listsSourceOfHit(g *Guide, p hotline.Party) bool {
	h, owners := g.Message.Hit, s.From.Owners
	if h == nil || owners == nil || g.Kind != hotline.KindInquiry {
		return false
	}
	return slices.ContainsFunc(form.OriginsOfHit(h), func(source string) bool { return slices.Contains(owners.Of(history.Addr(source)), p) })
}

// mayMeanAnother reports whether something speaks against the only party that can be addressed: a
// report may name another, that one may have left, or a state of another convention lists the
// sources.
func (s *Asker) mayMeanAnother(g *Guide, only hotline.Party) bool {
	h, owners := g.Message.Hit, s.From.Owners
	if h == nil || g.Kind != hotline.KindInquiry {
		return g.request != nil || s.HasAnyLeft()
	}
	if owners == nil {
		return false
	}
	return s.HasAnyLeft() && owners.HasList(only) ||
		owners.BelongElsewhere([]hotline.Party{only}, seq.Map(form.OriginsOfHit(h), history.Addr)...)
}

// hasRowsToTurn reports whether a statement of kind k has observations of our own that are new to
// its readers.
func (s *Asker) hasRowsToTurn(k hotline.Kind, answers form.Answers) bool {
	c := s.From.Case
	return s.From.Hit != nil || answers.Text(schema.Observation) != "" ||
		k == hotline.KindAssessment && c != nil && c.Adopts() == "" && c.Traffic.HasTargets()
}

// questionLabel returns the codebook key of the prompt for a form field, in a statement of kind k.
func questionLabel(k hotline.Kind, name string) codebook.Key {
	switch {
	case k == hotline.KindQuestion && name == schema.Text:
		return "write.ask-one-question"
	case k == hotline.KindFinal && name == schema.Measures: // one answer fills both fields of this name
		return "write.ask-final-measures"
	case k == hotline.KindHandover && (name == schema.Case || name == schema.Seat):
		return codebook.Key("write.ask-passed-" + name)
	}
	return codebook.Key("write.ask-" + name)
}

// setLimits sets whether a question must be answered, and what form the answer must have.
func (s *Asker) setLimits(g *Guide, q *Question, answers form.Answers) {
	q.Must, q.Time = form.IsFieldRequired(g.Kind, q.Name), form.WhenOf(q.Name) != 0
	switch q.Name {
	case schema.To, schema.Notify:
		q.Must = !form.SaysBelowThreshold(answers) && (q.Name == schema.Notify || g.To == form.Chosen)
	case schema.Releaser:
		q.Must = !s.oneSignerSuffices(g, answers)
	case schema.Disposition:
		q.Must = len(g.requests()) == 0 // or else it follows from the outcomes
	case schema.Answer:
		q.Must = len(s.Convention().Questions) > 0
	case schema.Text:
		q.Must = q.Must && !g.canCodesReplaceText(answers)
		if g.Kind == hotline.KindAlert {
			q.Words = hotline.MaxAlertWords
		}
	default:
		if g.Kind == hotline.KindAssessment && slices.Contains(form.FieldsRequiredIfNotifiable, q.Name) {
			q.Must = !form.SaysBelowThreshold(answers)
		}
		if q.Name == schema.State && form.IsFollowUp(g.Kind) && g.Subject != nil && q.Usual == nil {
			q.Must = true // or the last report's value would be copied unseen
		}
	}
}

// setChoices sets the answers that a question offers.
func (s *Asker) setChoices(g *Guide, q *Question, answers form.Answers) {
	switch q.Name {
	case schema.To, schema.Notify:
		s.setAddresseeChoices(g, q, answers)
	case schema.Status:
		q.Choices = codeChoices("status", form.StatusWords)
		if g.Subject != nil {
			// all statements of a case have the same status
			q.Choices = codeChoices("status", q.Usual)
		}
	case schema.Precedence:
		q.Choices = codeChoices("precedence", form.PrecedenceWords)
	case schema.Case, schema.Seat:
		s.setSeatChoices(g, q, answers)
	case schema.TLP:
		for _, word := range compose.AllowedTLPLabels(g.Message) {
			q.Choices = append(q.Choices,
				form.Choice{Answer: word, Text: codebook.Key("tlp.tlp-" +
					strings.ToLower(strings.ReplaceAll(word, "+", "-")))})
		}
	case schema.Releaser:
		q.Choices = s.ReleaserChoices(g.Kind.Rules())
	case schema.Reason:
		q.Choices = codeChoices("reason", form.ReasonChoices(g.Kind))
	case schema.Disposition:
		q.Choices = codeChoices("disposition", form.DispositionChoices(g.Kind.Rules()))
		if g.Kind == hotline.KindReply {
			q.Choices = []form.Choice{{Answer: "interim", Text: "write.reply-interim"}, {Answer: "final", Text: "write.reply-final"}}
		}
	case schema.Verdict:
		q.Choices = codeChoices("verdict", form.VerdictWords)
		if s.IsNotifiableByAnswers(answers) {
			q.Choices = q.Choices[:1]
		}
	case schema.Answer:
		q.Asks, q.Choices = s.Convention().Questions,
			[]form.Choice{{Answer: "yes", Text: "say.yes"}, {Answer: "no", Text: "say.no"}}
	case schema.Choice:
		if of, ok := g.Body.(*hotline.Question); ok {
			q.Choices = form.QuestionOptions(of)
		}
	case prose.AttendanceField:
		q.Choices = []form.Choice{}
		if g.answersCall() {
			q.Choices, q.Prominent = codeChoices("phrase", form.AttendanceWords), true
		}
	case prose.OtherTimeField:
		mayPropose := answers.Text(prose.AttendanceField) == "" || form.ProposesAnotherTime(answers)
		if g.answersCall() && (mayPropose || answers.Text(q.Name) != "") {
			q.Label, q.Prominent = "write.ask-other-time", true
		} else if g.Kind == hotline.KindReply {
			q.Choices = []form.Choice{}
		}
	case schema.StillSeen:
		q.Choices = s.replacedChoices(answers)
	case schema.Adviser:
		q.Choices = s.AdviserChoices()
	case schema.Withhold:
		if q.Usual == nil {
			q.Usual = form.WithholdWords[:1]
		}
		q.Choices = append(codeChoices("label", form.WithholdWords[:2]),
			form.Choice{Answer: form.WithholdWords[2], Text: "write.nothing"})
	case schema.Always:
		q.Choices = []form.Choice{}
		for _, item := range s.Convention().Always {
			q.Choices = append(q.Choices, form.Choice{Answer: item})
		}
	default:
		if f := schema.ByFlag(q.Name); f.Codes != nil {
			q.Choices = codeChoices(f.Group, choicesConsistentWithAnswers(q.Name, f.Codes, answers))
		}
	}
}

// setAddresseeChoices offers the parties that the statement may go to.
func (s *Asker) setAddresseeChoices(g *Guide, q *Question, answers form.Answers) {
	q.Choices = s.AddresseeChoices(g.Kind, g.status)
	if q.Name == schema.Notify && s.From.Case != nil { // the ledger takes no party twice
		q.Choices = slices.DeleteFunc(q.Choices, func(c form.Choice) bool {
			return slices.Contains(s.From.Case.Notified(), hotline.Party(c.Answer))
		})
	}
	if form.SaysBelowThreshold(answers) {
		q.Choices = []form.Choice{}
	}
	if q.Many && len(q.Choices) > 2 {
		q.Choices = append(q.Choices, form.Choice{Answer: form.Everybody, Text: "write.everybody"})
	}
	if h := g.Message.Hit; h != nil && len(h.SeenFrom()) > 0 {
		from := h.SeenFrom()
		q.Choices = slices.DeleteFunc(q.Choices, func(c form.Choice) bool {
			return !slices.Contains(from, hotline.Party(c.Answer))
		})
	}
}

// setSeatChoices sets the choices of a seat. Without seats (before suite 2) a handover can pass
// only the whole desk, not a case.
func (s *Asker) setSeatChoices(g *Guide, q *Question, answers form.Answers) {
	passes := g.Kind == hotline.KindHandover
	switch {
	case s.Convention().Suite < hotline.Suite2 && (passes || q.Name == schema.Seat):
		q.Choices = []form.Choice{}
	case q.Name == schema.Seat:
		q.Choices, q.Must = codeChoices("seat", form.SeatWords), passes && answers.Text(schema.Case) != ""
	}
}

// codeChoices returns a choice for each word, labelled with the word's text in a codebook group.
func codeChoices(group string, codeNames []string) []form.Choice {
	list := []form.Choice{}
	for _, word := range codeNames {
		list = append(list, form.Choice{Answer: word, Text: codebook.Key(group + "." + strings.ToLower(word))})
	}
	return list
}

// choicesConsistentWithAnswers leaves out the codes that contradict the other answers: an accident
// has no actor, and is neither a crime nor terrorism.
func choicesConsistentWithAnswers(fieldName string, choices []string, answers form.Answers) []string {
	if answers.Text(schema.Nature) != "accident" {
		return choices
	}
	switch fieldName {
	case schema.Actor:
		return choices[:1]
	case schema.Category:
		return slices.DeleteFunc(slices.Clone(choices), func(w string) bool {
			return w == "terrorist-use" || w == "cybercrime"
		})
	}
	return choices
}

// IsNotifiableByAnswers reports whether the answers make a case notifiable by the convention, with
// any verdict.
func (s *Asker) IsNotifiableByAnswers(a form.Answers) bool {
	yes := uint64(0)
	for _, answer := range a[schema.Answer] {
		if answer == "yes" {
			yes++
		}
	}
	threshold := s.Convention().Terms.Threshold
	return a.Text(schema.Always) != "" || threshold != 0 && yes >= threshold
}

// oneSignerSuffices reports whether one officer suffices for the statement as answered so far.
func (s *Asker) oneSignerSuffices(formGuide *Guide, answers form.Answers) bool {
	m := *formGuide.Message
	if form.ParseCodeInto(answers, schema.Status, form.StatusWords, &m.Status) != nil ||
		form.ParseCodeInto(answers, schema.Precedence, form.PrecedenceWords, &m.Precedence) != nil {
		return false
	}
	return s.RequireSecondOfficer(&m) == nil
}

// Choices returns the questions of a form, each with the answers that the convention and
// directories allow. Unlike Guide, it needs no material.
func (s *Asker) Choices(f *form.Form, answers form.Answers) []Question {
	g := &Guide{Form: f, Message: compose.NewMessage(f)}
	s.BuildQuestions(g, nil, answers)
	return g.Questions
}

// CheckChoices refuses a given answer that is none of the choices of its question. It needs neither
// key nor network.
func (s *Asker) CheckChoices(f *form.Form, answers form.Answers) error {
	for _, q := range s.Choices(f, answers) {
		if len(q.Choices) == 0 || form.IsRequestedActionField(f.Kind, q.Name) {
			// Fields about an inquiry's requested actions also accept abbreviated values, so
			// Form.Check validates them instead.
			continue
		}
		words := seq.Map(q.Choices, func(c form.Choice) string { return c.Answer })
		if q.Many && (q.Name == schema.To || q.Name == schema.Notify) {
			words = seq.Union(words, []string{form.Everybody}) // a short list does not offer it
		}
		for _, answer := range answers[q.Name] {
			plain := strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(answer)), "TLP:")
			if plain != "" && !slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, plain) }) {
				return fault.InvalidChoice(q.Name, answer, words)
			}
		}
	}
	return nil
}

// setRequestedActionChoices sets the choices of a question about requests. A question that does
// not apply gets an empty list of choices, which removes it.
func (s *Asker) setRequestedActionChoices(g *Guide, prompt *Question, answers form.Answers) {
	chosen := form.Answers{}
	maps.Copy(chosen, g.passBack)
	maps.Copy(chosen, answers)
	outcomes, _ := form.ParseOutcomes(chosen)
	request, forOne := strings.CutPrefix(prompt.Name, form.OutcomePrefix)
	applies := true
	prompt.Time = form.WhenOf(prompt.Name) != 0
	switch {
	case prompt.Switch:
		prompt.Choices = []form.Choice{{Answer: "no", Text: "say.no"}, {Answer: "yes", Text: "say.yes"}}
		applies = prompt.Name != schema.ReplaceObservations || g.onward != nil
	case prompt.Name == schema.Request:
		prompt.Choices = codeChoices("request", form.RequestWords)
	case prompt.Name == schema.Onward:
		applies = g.onward != nil
	case prompt.Name == schema.Traffic:
		prompt.Choices, applies = codeChoices("confirmation", form.TrafficWords), s.IsOwnInquiry(g.Subject)
	case prompt.Name == schema.Outcome:
		applies = false
	case forOne:
		listed, _ := form.ParseResults(form.Answers{schema.Outcome: answers[schema.Outcome]})
		prompt.Choices, prompt.Must = replyChoices(request), answers.Text(schema.Disposition) != "interim"
		applies = slices.ContainsFunc(g.requests(), func(r hotline.Request) bool {
			_, answered := listed[r]
			return r.String() == request && !answered
		})
	default: // A detail of a reply, which only some outcomes have.
		applies = form.FieldsRequiredByOutcomes(outcomes)[prompt.Name]
		prompt.Must = applies
		if prompt.Name == schema.Ground {
			prompt.Choices = codeChoices("ground", form.GroundWords)
		}
	}
	if !applies || s.Convention().Suite < hotline.Suite3 {
		prompt.Choices, prompt.Must = []form.Choice{}, false
	}
}

// answersCall reports whether the form is that of a reply to a call for consultations.
func (g *Guide) answersCall() bool {
	return g.Kind == hotline.KindReply && g.Subject != nil && g.Subject.Header.Kind == hotline.KindConsult
}

// requests returns what the inquiry that a reply answers asks us to do.
func (g *Guide) requests() []hotline.Request {
	if g.Kind != hotline.KindReply || g.Subject == nil {
		return nil
	}
	return g.Subject.Header.Requests
}

// replyChoices returns the answers to one request, in plain words.
func replyChoices(request string) []form.Choice {
	list := []form.Choice{{Answer: hotline.ResultDone.String(), Text: codebook.Key("write.reply-done-" + request)}}
	for _, word := range []string{form.Working, "leads-on", "not-our-network", "not-found", "refused"} {
		list = append(list, form.Choice{Answer: word, Text: codebook.Key("write.reply-" + word)})
	}
	return list
}

// canCodesReplaceText reports whether the codes of a statement can replace its text, which
// [form.Parse] then writes.
func (g *Guide) canCodesReplaceText(answers form.Answers) bool {
	if g.Kind != hotline.KindReply {
		return answers.Text(schema.Traffic) != ""
	}
	if answers.Text(prose.AttendanceField) != "" {
		return true
	}
	return form.DispositionOf(answers) != "" || len(g.requests()) > 0 && answers.Text(schema.Disposition) == ""
}

// fitQuestionsToCase offers a follow-up's own values for taking out, and asks of an inquiry that is
// passed on for the address to which the trail leads.
func (g *Guide) fitQuestionsToCase() {
	for i := range g.Questions {
		switch q := &g.Questions[i]; {
		case q.Name == schema.Wrong || q.Name == schema.Remove:
			q.Choices = toldChoices(compose.ToldOf(g.Message))
		case q.Name == schema.Observation && g.onward != nil:
			q.Label, q.Prominent = "write.ask-onward-observation", true
		case q.Name == schema.Observation && form.IsFollowUp(g.Kind):
			q.Label = "write.ask-further-observation"
		}
	}
	g.Questions = slices.DeleteFunc(g.Questions, func(q Question) bool {
		return (q.Name == schema.Wrong || q.Name == schema.Remove || q.Name == schema.Traffic) && len(q.Choices) == 0
	})
}

// toldChoices returns the addresses and indicators that a follow-up would repeat.
func toldChoices(told *history.Told) []form.Choice {
	list := []form.Choice{}
	if told == nil {
		return list
	}
	var given []string
	for _, row := range told.Traffic.Rows {
		given = append(given, row.Source)
	}
	for _, row := range told.Traffic.Rows {
		given = append(given, row.Target)
	}
	for _, value := range slices.Concat(given, told.Facts.Indicators, told.Facts.Networks) {
		if value != "" && !values.IsRowNote(value) && !slices.Contains(list, form.Choice{Answer: value}) {
			list = append(list, form.Choice{Answer: value})
		}
	}
	return list
}
