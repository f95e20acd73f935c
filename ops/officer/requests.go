package officer

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// This file turns answers into the requests of an inquiry, the outcomes of a reply and the
// confirmation of the party that asked (SPEC §6.17).

// outcomePrefix begins the name of the answer for one request, as in "outcome-stop". Prompts and
// the browser use these answers; a command line gives them all as "outcome".
const outcomePrefix = "outcome-"

var (
	requestWords = hotline.FactCodes["request"]
	resultWords  = hotline.FactCodes["result"]
	groundWords  = hotline.FactCodes["ground"]
	trafficWords = hotline.FactCodes["confirmation"]
)

// shortWords holds the short forms that officers may type for a request or a result.
var shortWords = map[string]string{"preserve": "preserve-logs", "inform": "inform-owner", "not-ours": "not-our-network"}

// requestFields returns the form fields of a kind that concern an inquiry's requests, or sending a
// late reason to another party. All need suite 3.
func requestFields(k hotline.Kind) []Field {
	switch k {
	case hotline.KindInquiry:
		return []Field{
			{Name: "request", Many: true, Commas: true,
				Help: "what the party should do, may be given again: " + strings.Join(requestWords, ", ")},
			{Name: "pass-on", Switch: true,
				Help: "the party may pass the addresses of our targets on to a further party"},
			{Name: "onward", Help: "id of a received inquiry whose requests and observations go on to a further party"},
			{Name: "replace-observations", Switch: true,
				Help: "with --onward: send only the observations that you give, instead of adding them"}}
	case hotline.KindReply:
		list := []Field{{Name: "outcome", Many: true, Commas: true,
			Help: "REQUEST=RESULT, once for each request; results: " + strings.Join(resultWords, ", ")}}
		for _, word := range requestWords {
			list = append(list, Field{Name: outcomePrefix + word, Help: "result of the request " + word})
		}
		return append(list,
			Field{Name: "preserved-until", Help: "until when the logs are preserved, as 2026-03-01T12:00:00Z"},
			Field{Name: "leads-to", Help: "state to which the trail leads on"},
			Field{Name: "ground", Help: "why a request is refused: " + strings.Join(groundWords, ", ")})
	case hotline.KindInformation:
		return []Field{{Name: "traffic",
			Help: "what we see after the reply to our inquiry --re: " + strings.Join(trafficWords, " or ")}}
	case hotline.KindLateReason:
		return []Field{{Name: "tell", Switch: true,
			Help: "also send the reason and your words to the party to which the duty was owed"}}
	}
	return nil
}

// isRequestedActionField reports whether a form field is among the requestFields of a kind.
func isRequestedActionField(k hotline.Kind, fieldName string) bool {
	return slices.ContainsFunc(requestFields(k), func(x Field) bool { return x.Name == fieldName })
}

// isYes reports whether a yes-or-no field is answered with yes.
func (a Answers) isYes(name string) bool { return strings.EqualFold(a.Text(name), "yes") }

// withDefault returns a copy of the answers in which the field name is set to value, unless it
// already has one.
func (a Answers) withDefault(name, value string) Answers {
	all := Answers{}
	maps.Copy(all, a)
	if a.Text(name) == "" {
		all[name] = []string{value}
	}
	return all
}

// codeForAbbreviatedWord is parseNamedCode for a word that may be one of shortWords.
func codeForAbbreviatedWord(name, word string, codeNames []string) (uint8, error) {
	return parseNamedCode(name, cmp.Or(shortWords[strings.ToLower(strings.TrimSpace(word))], word), codeNames)
}

// parseRequests returns the requests in the field "request", sorted.
func (a Answers) parseRequests() (list []hotline.Request, err error) {
	for _, word := range a.nonEmptyValues("request") {
		n, err := codeForAbbreviatedWord("request", word, requestWords)
		if err != nil {
			return nil, err
		}
		list = append(list, hotline.Request(n))
	}
	slices.Sort(list)
	return slices.Compact(list), nil
}

// parseOutcomes returns the result that the officer entered in the form for each action that an
// inquiry requests, sorted by request.
func (a Answers) parseOutcomes() (list []hotline.Outcome, err error) {
	results := map[hotline.Request]hotline.Result{}
	add := func(field, request, result string) error {
		r, err := codeForAbbreviatedWord(field, request, requestWords)
		if err != nil {
			return err
		}
		n, err := codeForAbbreviatedWord(field, result, resultWords)
		if old, twice := results[hotline.Request(r)]; err == nil && twice && old != hotline.Result(n) {
			return SayWrong(field, "outcome-twice", "request", requestWords[r-1])
		}
		results[hotline.Request(r)] = hotline.Result(n)
		return err
	}
	for _, pair := range a.nonEmptyValues("outcome") {
		request, result, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, SayWrong("outcome", "no-outcome", "answer", pair)
		}
		if err := add("outcome", request, result); err != nil {
			return nil, err
		}
	}
	for _, request := range requestWords {
		if name := outcomePrefix + request; a.Text(name) != "" {
			if err := add(name, request, a.Text(name)); err != nil {
				return nil, err
			}
		}
	}
	for _, r := range slices.Sorted(maps.Keys(results)) {
		list = append(list, hotline.Outcome{Request: r, Result: results[r]})
	}
	return list, nil
}

// setRequestedActionCodes copies from the form's answers into m an inquiry's requested actions, a
// reply's outcomes for them, or the asker's confirmation.
func (f *Form) setRequestedActionCodes(m *Message, a Answers) (err error) {
	for _, x := range requestFields(f.Kind) {
		if x.Switch && a.Text(x.Name) != "" {
			if _, err := parseNamedCode(x.Name, a.Text(x.Name), []string{"yes", "no"}); err != nil {
				return err
			}
		}
	}
	switch f.Kind {
	case hotline.KindInquiry:
		m.Requests, err = a.parseRequests()
	case hotline.KindReply:
		m.Outcomes, err = a.parseOutcomes()
	case hotline.KindInformation:
		err = parseCodeInto(a, "traffic", trafficWords, &m.Confirms)
	}
	return err
}

func hasOutcomeWithResult(list []hotline.Outcome, r hotline.Result) bool {
	return slices.ContainsFunc(list, func(o hotline.Outcome) bool { return o.Result == r })
}

func hasLogsPreservedOutcome(list []hotline.Outcome) bool {
	return slices.Contains(list, hotline.Outcome{Request: hotline.RequestPreserve, Result: hotline.ResultDone})
}

// interimOrFinal returns "interim" if an outcome says that the trail leads on to a further
// party, and otherwise "final". An interim reply keeps the inquiry open, so that the further
// party's result can be passed back.
func interimOrFinal(outcomes []hotline.Outcome) (dispositionName string) {
	if hasOutcomeWithResult(outcomes, hotline.ResultLeadsOn) {
		return "interim"
	}
	return "final"
}

// withAnswersFromOutcomes adds the answers that follow from outcomes or a confirmation: the
// disposition, and a text that repeats the codes in words.
func (f *Form) withAnswersFromOutcomes(a Answers) Answers {
	var m Message
	if f.setRequestedActionCodes(&m, a) != nil || len(m.Outcomes) == 0 && m.Confirms == 0 {
		// There is nothing to add, or the answers are invalid, which fillHeader will report.
		return a
	}
	b := codebookFor(a.Text("language"))
	if m.Confirms == 0 {
		a = a.withDefault("disposition", interimOrFinal(m.Outcomes))
	}
	if a.Text("text") != "" || a.Text("body") != "" {
		return a
	}
	a = a.withDefault("text", view.OutcomesAsText(b, m.Outcomes, m.Confirms))
	a["language"] = []string{string(b.Language())}
	return a
}

// checkSuiteAllowsRequests refuses the answers about requests under a suite that cannot carry them.
func (s *Composer) checkSuiteAllowsRequests(f *Form, a Answers) error {
	c := s.Convention()
	for _, x := range requestFields(f.Kind) {
		if c.Suite < hotline.Suite3 && len(a.nonEmptyValues(x.Name)) > 0 && (!x.Switch || a.isYes(x.Name)) {
			return withHint(SayWrong(x.Name, "needs-suite-3", "suite", c.Suite),
				"say it in your own words, or amend the convention to suite 3")
		}
	}
	return nil
}

// completeInquiryOrReply adds the parts of a body that belong to requests, and checks the codes
// against the inquiry that they refer to.
func (s *Composer) completeInquiryOrReply(ctx context.Context, m *Message, a Answers) error {
	switch b := m.Body.(type) {
	case *hotline.Inquiry:
		b.PassOn = b.PassOn || a.isYes("pass-on")
		return s.fillOnwardInquiry(ctx, m, b, a)
	case *hotline.Words:
		if m.Kind != hotline.KindReply {
			return nil
		}
		_, inquiry, err := s.conn.Find(ctx, m.Re.String())
		if err != nil {
			return err
		}
		if err := checkOutcomes(m, inquiry.Header.Requests); err != nil {
			return err
		}
		return s.addOutcomeFields(m, b, a)
	}
	if m.Confirms != 0 && m.Re == nil {
		return SayWrong("re", "not-own-inquiry")
	}
	// That the traffic continues is as urgent as the inquiry. Its end need not wake anyone.
	if m.Confirms == hotline.TrafficContinues && a.Text("precedence") == "" {
		if inquiry := m.known.Case.File.Find(*m.Re); inquiry != nil {
			m.Precedence = min(m.Precedence, inquiry.Precedence)
		}
	}
	return nil
}

// checkAnswerIsOwed refuses an answer to a request that is retracted or has its final answer. The
// ledger would do so too, but only after a second officer has been called.
func checkAnswerIsOwed(c *history.Case, m *Message) error {
	if m.Kind != hotline.KindReply && m.Kind != hotline.KindAssistanceResponse || m.Re == nil {
		return nil
	}
	asked := c.File.RequestsOf(*m.Re, c.Self)
	if len(asked) == 0 || asked[0].From == c.Self {
		return nil
	}
	switch request, id := asked[0], m.Re.Short(); {
	case request.Withdrawn():
		return Say(hotline.CodeNotOwed, "hotline send text says it in your words", "request-retracted",
			"party", request.From, "id", id)
	case request.Concluded():
		answer := request.Answer.ID.Short()
		return Say(hotline.CodeNotOwed, "hotline send text --to "+string(request.From)+" --re "+id+" adds to it; "+
			"hotline retract "+answer+" takes it back", "answered", "id", id, "answer", answer)
	}
	return nil
}

// checkOutcomes refuses what the ledger would refuse, but before a second officer is called, and
// names the answer to correct.
func checkOutcomes(m *Message, requests []hotline.Request) error {
	h := m.Header()
	for _, r := range h.Answered() {
		if !slices.Contains(requests, r) {
			return SayWrong("outcome", "not-requested", "request", r.String())
		}
	}
	for _, r := range requests {
		if m.Disposition.Concludes() && !slices.Contains(h.Answered(), r) {
			return withHint(SayWrong(outcomePrefix+r.String(), "outcome-missing", "request", r.String()),
				"add --outcome "+r.String()+"=RESULT, or give --disposition interim")
		}
	}
	return nil
}

// fieldsRequiredByOutcomes maps each detail field of a reply, such as "preserved-until", to whether
// the outcomes require it.
func fieldsRequiredByOutcomes(outcomes []hotline.Outcome) (requiredByFieldName map[string]bool) {
	return map[string]bool{"preserved-until": hasLogsPreservedOutcome(outcomes),
		"leads-to": hasOutcomeWithResult(outcomes, hotline.ResultLeadsOn),
		"ground":   hasOutcomeWithResult(outcomes, hotline.ResultRefused)}
}

// addOutcomeFields adds to a reply's body the details that its outcomes require, such as the ground
// for a refusal. It refuses missing and superfluous details.
func (s *Composer) addOutcomeFields(m *Message, replyText *hotline.Words, a Answers) (err error) {
	needed := fieldsRequiredByOutcomes(m.Outcomes)
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		if given := a.Text(name) != ""; needed[name] && !given {
			return SayWrong(name, "particular-missing")
		} else if given && !needed[name] {
			return SayWrong(name, "particular-unneeded")
		}
	}
	r := hotline.Reply{Language: replyText.Language, Text: replyText.Text}
	if needed["preserved-until"] {
		if r.Preserved, err = a.parseTime("preserved-until"); err != nil {
			return err
		}
	}
	if needed["leads-to"] {
		list, err := a.parseParties("leads-to")
		if err != nil {
			return err
		}
		if r.LeadsTo = list[0]; r.LeadsTo == s.Party() {
			return SayWrong("leads-to", "own-party", "party", s.Party())
		}
	}
	if err := parseCodeInto(a, "ground", groundWords, &r.Ground); err != nil {
		return err
	}
	if r != hotline.AsReply(replyText) {
		m.Body = &r
	}
	return nil
}

// addOutcomeConfirmationDefaults adds the inquiry and the asked party to the answers of a
// confirmation. inquiryOrReplyID names our inquiry, or a reply to it.
func (s *Composer) addOutcomeConfirmationDefaults(ctx context.Context, inquiryOrReplyID string, a Answers) (Answers, error) {
	_, st, err := s.conn.Find(ctx, stripPartyPrefix(inquiryOrReplyID))
	if err != nil {
		return nil, err
	}
	if h := &st.Header; h.Kind == hotline.KindReply {
		a = a.withDefault("to", string(h.From))
		if _, st, err = s.conn.Find(ctx, h.Re.String()); err != nil {
			return nil, err
		}
	}
	h := &st.Header
	if !s.isOwnInquiry(st) {
		return nil, withHint(SayWrong("", "not-own-inquiry"), "hotline inbox --kind inquiry lists the inquiries")
	}
	if len(h.To) == 1 {
		a = a.withDefault("to", string(h.To[0]))
	}
	return a.withDefault("re", st.ID.String()), nil
}

func (s *Profile) isOwnInquiry(st *hotline.Statement) bool {
	return st != nil && st.Header.Kind == hotline.KindInquiry && st.Header.From == s.Party()
}

// setRequestedActionChoices sets the choices of a question of requestFields. A question that does
// not apply gets an empty list of choices, which removes it.
func (s *Composer) setRequestedActionChoices(g *Guide, prompt *Question, answers Answers) {
	var requests []hotline.Request
	if g.Subject != nil {
		requests = g.Subject.Header.Requests
	}
	outcomes, _ := answers.parseOutcomes()
	request, forOne := strings.CutPrefix(prompt.Name, outcomePrefix)
	applies := true
	prompt.Time = whenOf(prompt.Name) != 0
	switch {
	case prompt.Switch:
		prompt.Choices = []Choice{{Answer: "no", Text: "say.no"}, {Answer: "yes", Text: "say.yes"}}
		applies = prompt.Name != "replace-observations" || g.onward != nil
	case prompt.Name == "request":
		prompt.Choices = codeChoices("request", requestWords)
	case prompt.Name == "onward":
		applies = g.onward != nil
	case prompt.Name == "traffic":
		prompt.Choices, applies = codeChoices("confirmation", trafficWords), s.isOwnInquiry(g.Subject)
	case prompt.Name == "outcome":
		applies = false
	case forOne:
		listed, _ := Answers{"outcome": answers["outcome"]}.parseOutcomes()
		prompt.Choices = codeChoices("result", resultWords)
		applies = slices.ContainsFunc(requests, func(r hotline.Request) bool { return r.String() == request }) &&
			!slices.ContainsFunc(listed, func(o hotline.Outcome) bool { return o.Request.String() == request })
	default: // A detail of a reply, which only some outcomes require.
		prompt.Must, applies = fieldsRequiredByOutcomes(outcomes)[prompt.Name], len(requests) > 0
		if prompt.Name == "ground" {
			prompt.Choices = codeChoices("ground", groundWords)
		}
	}
	if !applies || s.Convention().Suite < hotline.Suite3 {
		prompt.Choices, prompt.Must = []Choice{}, false
	}
}

// canCodesReplaceText reports whether the codes of a statement can replace its text; see
// withAnswersFromOutcomes.
func (g *Guide) canCodesReplaceText(answers Answers) bool {
	outcomes, _ := answers.parseOutcomes()
	return g.Kind == hotline.KindReply && len(outcomes) > 0 || answers.Text("traffic") != ""
}

// explanationForm replaces the late-reason form if the officer wants to tell the other party. An
// explanation also counts as the late reason, so one statement does both.
var explanationForm = Form{Kind: hotline.KindExplanation, About: "STATEMENT", To: OwnLog}

// explanationFormIfRequested returns explanationForm for a late reason that the officer wants to
// tell the other party, and otherwise f.
func (f *Form) explanationFormIfRequested(a Answers) *Form {
	if f.Kind == hotline.KindLateReason && a.isYes("tell") {
		return &explanationForm
	}
	return f
}
