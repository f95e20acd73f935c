package form

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// This file turns answers into the requests of an inquiry, the outcomes of a reply and the
// confirmation of the party that asked (CORE §6.17 and SPEC §6.17).

// OutcomePrefix begins the name of the answer for one request, as in "outcome-stop". Prompts and
// the browser use these answers; a command line gives them all as "outcome".
const OutcomePrefix = "outcome-"

var (
	RequestWords = hotline.FactCodes["request"]
	resultWords  = hotline.FactCodes["result"]
	GroundWords  = hotline.FactCodes["ground"]
	TrafficWords = hotline.FactCodes["confirmation"]
)

// Working is the answer to a request that has no result yet. It has no code: the reply is interim,
// and says it in a phrase.
const Working = "working"

// shortWords holds the short forms that officers may type for a request or a result.
var shortWords = map[string]string{"preserve": "preserve-logs", "inform": "inform-owner", "not-ours": "not-our-network"}

// requestFields returns the form fields of a kind that concern an inquiry's requests, or sending a
// late reason to another party. All need suite 3.
func requestFields(k hotline.Kind) []Field {
	switch k {
	case hotline.KindInquiry:
		return []Field{
			{Name: schema.Request, Many: true, Commas: true,
				Help: "what the party should do, may be given again: " + strings.Join(RequestWords, ", ")},
			{Name: schema.PassOn, Switch: true,
				Help: "the party may pass the addresses of our targets on to a further party"},
			{Name: schema.Onward, Help: "id of a received inquiry whose requests and observations go on to a further party"},
			{Name: schema.ReplaceObservations, Switch: true,
				Help: "with --onward: send only the observations that you give, instead of adding them"}}
	case hotline.KindReply:
		list := []Field{{Name: schema.Outcome, Many: true, Commas: true,
			Help: "REQUEST=RESULT, once for each request; results: " + strings.Join(resultWords, ", ") + "; or " + Working}}
		for _, word := range RequestWords {
			list = append(list, Field{Name: OutcomePrefix + word, Help: "result of the request " + word})
		}
		return append(list,
			Field{Name: schema.PreservedUntil, Help: "until when the logs are preserved, as 2026-03-01T12:00:00Z"},
			Field{Name: schema.LeadsTo, Help: "state to which the trail leads on"},
			Field{Name: schema.Ground, Help: "why a request is refused: " + strings.Join(GroundWords, ", ")})
	case hotline.KindInformation:
		return []Field{{Name: schema.Traffic,
			Help: "what we see now, in the case --case or after the reply to our inquiry --re: " + strings.Join(TrafficWords, " or ")},
			{Name: schema.Onward, Help: "id of the received inquiry that the case --case forwards: adds the traffic that its author has reported since"}}
	case hotline.KindLateReason:
		return []Field{{Name: schema.Tell, Switch: true,
			Help: "also send the reason and your words to the party to which the duty was owed"}}
	}
	return nil
}

// IsRequestedActionField reports whether a form field is among the requestFields of a kind.
func IsRequestedActionField(k hotline.Kind, fieldName string) bool {
	return slices.ContainsFunc(requestFields(k), func(x Field) bool { return x.Name == fieldName })
}

// isYes reports whether a yes-or-no field is answered with yes.
func (a Answers) isYes(name string) bool { return strings.EqualFold(a.Text(name), "yes") }

// WithDefault returns a copy of the answers in which the field name is set to value, unless it
// already has one.
func WithDefault(a Answers, name, value string) Answers {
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

// ParseRequests returns the requests in the field "request", sorted.
func ParseRequests(a Answers) (list []hotline.Request, err error) {
	for _, word := range NonEmptyValues(a, schema.Request) {
		n, err := codeForAbbreviatedWord(schema.Request, word, RequestWords)
		if err != nil {
			return nil, err
		}
		list = append(list, hotline.Request(n))
	}
	slices.Sort(list)
	return slices.Compact(list), nil
}

// ParseOutcomes returns the result that the officer entered in the form for each action that an
// inquiry requests, sorted by request.
func ParseOutcomes(a Answers) (list []hotline.Outcome, err error) {
	results, err := ParseResults(a)
	for _, r := range slices.Sorted(maps.Keys(results)) {
		if results[r] != 0 {
			list = append(list, hotline.Outcome{Request: r, Result: results[r]})
		}
	}
	return list, err
}

// ParseResults returns the answer to each request that has one. That of [Working] is zero.
func ParseResults(a Answers) (map[hotline.Request]hotline.Result, error) {
	results := map[hotline.Request]hotline.Result{}
	add := func(field, request, result string) error {
		r, err := codeForAbbreviatedWord(field, request, RequestWords)
		if err != nil {
			return err
		}
		var n uint8
		if !strings.EqualFold(strings.TrimSpace(result), Working) {
			n, err = codeForAbbreviatedWord(field, result, resultWords)
		}
		if old, twice := results[hotline.Request(r)]; err == nil && twice && old != hotline.Result(n) {
			return fault.SayWrong(field, "outcome-twice", "request", RequestWords[r-1])
		}
		results[hotline.Request(r)] = hotline.Result(n)
		return err
	}
	for _, pair := range NonEmptyValues(a, schema.Outcome) {
		request, result, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, fault.SayWrong(schema.Outcome, "no-outcome", "answer", pair)
		}
		if err := add(schema.Outcome, request, result); err != nil {
			return nil, err
		}
	}
	for _, request := range RequestWords {
		if name := OutcomePrefix + request; a.Text(name) != "" {
			if err := add(name, request, a.Text(name)); err != nil {
				return nil, err
			}
		}
	}
	return results, nil
}

// setRequestedActionCodes copies from the form's answers into h an inquiry's requested actions, a
// reply's outcomes for them, or the asker's confirmation.
func (f *Form) setRequestedActionCodes(h *hotline.Header, a Answers) (err error) {
	for _, x := range requestFields(f.Kind) {
		if x.Switch && a.Text(x.Name) != "" {
			if _, err := parseNamedCode(x.Name, a.Text(x.Name), []string{"yes", "no"}); err != nil {
				return err
			}
		}
	}
	switch f.Kind {
	case hotline.KindInquiry:
		h.Requests, err = ParseRequests(a)
	case hotline.KindReply:
		h.Outcomes, err = ParseOutcomes(a)
	case hotline.KindInformation:
		err = ParseCodeInto(a, schema.Traffic, TrafficWords, &h.Confirms)
	}
	return err
}

// HasOutcomeWithResult reports whether any request has the result r.
func HasOutcomeWithResult(list []hotline.Outcome, r hotline.Result) bool {
	return slices.ContainsFunc(list, func(o hotline.Outcome) bool { return o.Result == r })
}

// hasResult reports whether the answers give some request the result r.
func (a Answers) hasResult(r hotline.Result) bool {
	results, _ := ParseResults(a)
	return slices.Contains(slices.Collect(maps.Values(results)), r)
}

// DispositionOf returns the disposition that follows from the answers to requests, or "" if there
// are none. An interim reply keeps the inquiry open: for our result, or that of a further party.
func DispositionOf(a Answers) string {
	switch results, _ := ParseResults(a); {
	case len(results) == 0:
		return ""
	case a.hasResult(0) || a.hasResult(hotline.ResultLeadsOn):
		return "interim"
	}
	return "final"
}

// withAnswersFromOutcomes adds the answers that follow from outcomes or a confirmation: the
// disposition, and a text that repeats the codes in words.
func (f *Form) withAnswersFromOutcomes(a Answers) Answers {
	var m hotline.Header
	working := f.Kind == hotline.KindReply && a.hasResult(0)
	if f.setRequestedActionCodes(&m, a) != nil || len(m.Outcomes) == 0 && m.Confirms == 0 && !working {
		// There is nothing to add, or the answers are invalid, which fillHeader will report.
		return a
	}
	b := CodebookFor(a.Text(schema.Language))
	if m.Confirms == 0 {
		a = WithDefault(a, schema.Disposition, DispositionOf(a))
	}
	if a.Text(schema.Text) != "" || a.Text(schema.WholeBody) != "" {
		return a
	}
	text := prose.OutcomesAsText(b, m.Outcomes, m.Confirms)
	if working {
		// The header has the codes. A phrase alone is shown in the reader's language.
		b = codebook.Open(codebook.English)
		text = b.Text("phrase.investigating")
	}
	a = WithDefault(a, schema.Text, text)
	a[schema.Language] = []string{string(b.Language())}
	return a
}

// CheckSuiteAllowsRequests refuses the answers about requests under a suite that cannot carry them.
func CheckSuiteAllowsRequests(c *hotline.SignedConvention, f *Form, a Answers) error {
	for _, x := range requestFields(f.Kind) {
		if c.Suite < hotline.Suite3 && len(NonEmptyValues(a, x.Name)) > 0 && (!x.Switch || a.isYes(x.Name)) {
			return fault.WithHint(fault.SayWrong(x.Name, "needs-suite-3", "suite", c.Suite),
				"say it in your own words, or amend the convention to suite 3")
		}
	}
	return nil
}

// FieldsRequiredByOutcomes maps each detail field of a reply, such as "preserved-until", to whether
// the outcomes require it.
func FieldsRequiredByOutcomes(outcomes []hotline.Outcome) (requiredByFieldName map[string]bool) {
	preserved := hotline.Outcome{Request: hotline.RequestPreserve, Result: hotline.ResultDone}
	return map[string]bool{schema.PreservedUntil: slices.Contains(outcomes, preserved),
		schema.LeadsTo: HasOutcomeWithResult(outcomes, hotline.ResultLeadsOn),
		schema.Ground:  HasOutcomeWithResult(outcomes, hotline.ResultRefused)}
}

// parseOutcomeDetails reads the details that the outcomes of a reply require, such as the ground
// for a refusal. It refuses missing and superfluous details.
func (in *Input) parseOutcomeDetails(a Answers) (err error) {
	needed := FieldsRequiredByOutcomes(in.Outcomes)
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		if given := a.Text(name) != ""; needed[name] && !given {
			return fault.SayWrong(name, "particular-missing")
		} else if given && !needed[name] {
			return fault.SayWrong(name, "particular-unneeded")
		}
	}
	r := &in.Details
	if needed[schema.PreservedUntil] {
		if r.Preserved, err = ParseTime(a, schema.PreservedUntil); err != nil {
			return err
		}
	}
	if needed[schema.LeadsTo] {
		list, err := ParseParties(a, schema.LeadsTo)
		if err != nil {
			return err
		}
		r.LeadsTo = list[0]
	}
	return ParseCodeInto(a, schema.Ground, GroundWords, &r.Ground)
}

// explanationForm replaces the late-reason form if the officer wants to tell the other party. An
// explanation also counts as the late reason, so one statement does both.
var explanationForm = Form{Kind: hotline.KindExplanation, About: "STATEMENT", To: OwnLog}

// ExplanationFormIfRequested returns explanationForm for a late reason that the officer wants to
// tell the other party, and otherwise f.
func ExplanationFormIfRequested(f *Form, a Answers) *Form {
	if f.Kind == hotline.KindLateReason && a.isYes(schema.Tell) {
		return &explanationForm
	}
	return f
}

// AttendanceWords are the answers that choose a phrase of [prose.Attendances].
var AttendanceWords = seq.Map(prose.Attendances, func(k codebook.Key) string {
	return strings.TrimPrefix(string(k), "phrase.")
})

// withAttendance puts the chosen phrase about consultations before the officer's own words, with
// any time that it proposes.
func (f *Form) withAttendance(a Answers) Answers {
	n, err := parseNamedCode(prose.AttendanceField, a.Text(prose.AttendanceField), AttendanceWords)
	if f.Kind != hotline.KindReply || err != nil {
		return a // parseOwnFields refuses a bad word
	}
	phrase, words := prose.Attendances[n-1], a.Text(schema.Text)
	var lines []string
	if typed, _ := prose.AttendanceIn(&hotline.Words{Text: words}); typed != phrase {
		lines = append(lines, prose.English(phrase))
	}
	if at, err := ParseTime(a, prose.OtherTimeField); err == nil { // checkTimes refuses a bad one
		lines = append(lines, prose.OtherTimeLine(at))
	}
	if lines == nil {
		return a
	}

	a = maps.Clone(a)
	a[schema.Text] = []string{strings.TrimSpace(strings.Join(append(lines, words), "\n"))}
	if words == "" {
		a[schema.Language] = []string{string(codebook.English)}
	}
	return a
}

// parseAttendance reads the chosen phrase about consultations. Only one of them takes a time.
func (in *Input) parseAttendance(a Answers) error {
	if err := ParseCodeInto(a, prose.AttendanceField, AttendanceWords, &in.Attendance); err != nil {
		return err
	}
	if a.Text(prose.OtherTimeField) != "" && !ProposesAnotherTime(a) {
		return fault.SayWrong(prose.OtherTimeField, "no-other-time")
	}
	return nil
}

// ProposesAnotherTime reports whether the answers to a reply choose that phrase.
func ProposesAnotherTime(a Answers) bool {
	n, err := parseNamedCode(prose.AttendanceField, a.Text(prose.AttendanceField), AttendanceWords)
	return err == nil && prose.Attendances[n-1] == prose.AnotherTime
}
