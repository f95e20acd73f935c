package form

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Input is a filled form, parsed. Nothing after [Parse] looks up an answer by its name.
type Input struct {
	Form *Form
	// Header holds what the officer has chosen. A zero field is inherited, or takes its default.
	hotline.Header
	Refers   References
	Releaser string

	// Observations stay text, since only their case can give a time to a row without one. Rows is
	// how many the officer has entered, there or in the body.
	Observations  []string
	Rows          int
	IsLog         bool           // they are lines of a log, and not rows that somebody has typed
	Pasted        []string       // see schema.Pasted
	Targets       []netip.Prefix // what the officer says is the addressee's
	Wrong, Remove []string       // what a follow-up takes out
	// StillSeen holds the addresses that we see although they were taken back. It is nil unless the
	// officer has answered.
	StillSeen []string
	// Marks are a label or a status in the author's words. They change nothing and refuse nothing,
	// because a sentence may speak of another text's label or of an earlier exercise.
	Marks values.Marks

	Allowed []netip.Addr // what the officer lets others read, though it is not ours
	Quoted  hotline.TLP  // the label of the text that the desk proposed, or zero

	PassOn, ReplaceObservations bool
	Details                     hotline.Reply // what the outcomes of a reply require, without words
	Attendance                  uint8         // the chosen one of AttendanceWords, from 1; or 0
	Withhold                    []hotline.BodyPart
	Attached                    string // path of the file that follows evidence
	WholeBody                   bool   // the officer gave the body as JSON

	answers    Answers
	file       *hotline.File
	convention *hotline.SignedConvention
}

// References holds the ids, or prefixes of ids, by which a form names what it builds on.
type References struct {
	Subject, Re, Case, Onward string
	Ends                      EndsSaid // how to take the hit and the rows
}

// ReferencesOf returns the references of a form, which need not be complete.
func ReferencesOf(subjectID string, a Answers) References {
	said, _ := ParseEnds(a) // Parse refuses a bad address
	return References{subjectID, a.Text(schema.Re), a.Text(schema.Case), a.Text(schema.Onward), said}
}

// Parse reads the answers to a form about subjectID, under the convention in force at now.
func Parse(f *Form, subjectID string, a Answers, c *hotline.SignedConvention, now hotline.Time) (*Input, error) {
	a, err := Normalized(a)
	if err != nil {
		return nil, err
	}
	in := &Input{Form: ExplanationFormIfRequested(f, a), Refers: ReferencesOf(subjectID, a), Releaser: a.Text(schema.Releaser),
		Wrong: NonEmptyValues(a, schema.Wrong), Remove: NonEmptyValues(a, schema.Remove), PassOn: a.isYes(schema.PassOn),
		ReplaceObservations: a.isYes(schema.ReplaceObservations), WholeBody: a.Text(schema.WholeBody) != "",
		answers: f.withAnswersFromOutcomes(f.withAttendance(a)), convention: c}
	in.Kind = in.Form.Kind
	in.Pasted = a[schema.Pasted]
	in.IsLog = a.isYes(schema.LogFile) || !slices.ContainsFunc(a[schema.Observation], hasTypedRow)
	if seen, answered := a[schema.StillSeen]; answered {
		in.StillSeen = append([]string{}, seq.Without(seen, "", NoRows)...)
	}
	if err := cmp.Or(in.parseTraffic(a, now), f.checkAnswers(subjectID, a), CheckSuiteAllowsRequests(c, f, a),
		in.Form.fillHeader(&in.Header, in.answers), a.checkTimes(now), in.parseOwnFields(a)); err != nil {
		return nil, err
	}
	for _, text := range slices.Concat(a[schema.Text], a[schema.Note], a[schema.Indicator]) {
		for line := range strings.Lines(text) {
			in.Marks.ReadTitle(strings.TrimSpace(line))
		}
	}
	if in.Kind == hotline.KindHandover {
		in.Marks.Status = "" // A handover lists exercises, and is none.
	}
	for _, text := range NonEmptyValues(a, schema.AllowAddress) {
		addr, err := netip.ParseAddr(text)
		if err != nil {
			return nil, fault.SayWrong(schema.AllowAddress, "target-unread", "text", text)
		}
		in.Allowed = append(in.Allowed, addr)
	}
	if err := ParseTLPInto(Answers{schema.TLP: a[schema.Quoted]}, &in.Quoted); err != nil {
		return nil, err
	}
	body, err := in.Body(nil)
	in.Rows += len(hotline.TrafficOf(body).Rows)
	return in, err
}

// TypedLines yields each line of the answers about the body, except its observations, with the name
// of its answer.
func (in *Input) TypedLines() iter.Seq2[string, string] {
	return func(yield func(name, line string) bool) {
		for _, f := range in.Form.Fields() {
			if !f.Body || f.Name == schema.Observation {
				continue
			}
			for line := range strings.Lines(strings.Join(in.answers[f.Name], "\n")) {
				if !yield(f.Name, strings.TrimSpace(line)) {
					return
				}
			}
		}
	}
}

// IsOwn reports whether the officer is known to have typed all of an answer, as on a command line.
func (in *Input) IsOwn(name string) bool { return slices.Contains(in.answers[schema.Own], name) }

// parseOwnFields reads the fields that only one kind has.
func (in *Input) parseOwnFields(a Answers) (err error) {
	switch {
	case in.Kind == hotline.KindDetection && a.Text(schema.Detected) != "":
		in.Detected, err = ParseTime(a, schema.Detected)
	case in.Kind == hotline.KindAssessment:
		err = in.fillDecisionAnswers(in.convention, a)
	case in.Kind == hotline.KindReply:
		err = cmp.Or(in.parseOutcomeDetails(a), in.parseAttendance(a))
	case in.Kind == hotline.KindAdmission:
		in.Withhold, err = ParsePartsToWithhold(NonEmptyValues(WithDefault(a, schema.Withhold, WithholdWords[0]), schema.Withhold))
	case in.Kind != hotline.KindEvidence:
	case a.Text(schema.Attached) != "" && a.Text(schema.Named) != "":
		err = fault.SayWrong(schema.Named, "one-file")
	case a.Text(schema.Attached) != "":
		in.Attached = a.Text(schema.Attached)
		in.file, err = HashLocalFile(schema.Attached, in.Attached)
	case a.Text(schema.Named) != "":
		in.file, err = HashLocalFile(schema.Named, a.Text(schema.Named))
	}
	return err
}

// Body returns a new body with the officer's answers. Facts without an answer are inherited from
// subject, which may be nil.
func (in *Input) Body(subject hotline.Body) (hotline.Body, error) {
	body, err := in.build(in.answers, subject)
	if err != nil {
		return body, err
	}
	return body, in.fillSuite3IncidentFields(body)
}

func (in *Input) build(a Answers, subject hotline.Body) (hotline.Body, error) {
	body, err := BodyFromAnswers(in.Form, a, subject)
	if e, ok := body.(*hotline.Evidence); ok && in.file != nil {
		if e.File != nil && in.Attached == "" {
			return body, fault.SayWrong(schema.Named, "one-file")
		}
		e.File = cmp.Or(e.File, new(*in.file))
	}
	return body, err
}

// Validate checks the finished body that began as Body(subject), and names the answer at fault.
func (in *Input) Validate(body, subject hotline.Body) error {
	if err := body.Validate(); err != nil {
		return in.findInvalidAnswer(subject, err)
	}
	return in.checkEventStateGiven(body, subject)
}

// Without returns the input of a follow-up without the indicators and networks for which drop is
// true. Texts that only repeat the facts that were told are inherited instead.
func (in *Input) Without(told *hotline.Facts, drop func(string) bool) *Input {
	rest, proposed := *in, AnswersFromFacts(told)
	rest.answers = maps.Clone(in.answers)
	for _, name := range []string{schema.Title, schema.Measures, schema.HelpOffered} {
		if in.answers.Text(name) == proposed.Text(name) {
			delete(rest.answers, name)
		}
	}
	for _, name := range []string{schema.Indicator, schema.Network} {
		if list, ok := in.answers[name]; ok {
			rest.answers[name] = slices.DeleteFunc(slices.Clone(list), drop)
		}
	}
	return &rest
}

// Check refuses answers that could never make a valid statement. It needs neither key nor network.
func (f *Form) Check(subjectID string, a Answers) error {
	a, err := Normalized(a)
	if err != nil {
		return err
	}
	if err := new(Input).parseTraffic(a, 0); err != nil {
		return err
	}
	if path := a.Text(schema.Attached); path != "" && f.Kind == hotline.KindEvidence {
		if _, err := HashLocalFile(schema.Attached, path); err != nil {
			return err
		}
	}
	isInCase := a.Text(schema.Case)+a.Text(schema.Re) != ""
	if f.Kind == hotline.KindConsult && isInCase && a.Text(schema.To) == "" {
		return nil // package guide proposes the addressees, and Parse then checks all answers
	}
	return f.checkAnswers(subjectID, a)
}

func (f *Form) checkAnswers(subjectID string, a Answers) error {
	a = f.withAnswersFromOutcomes(a)
	switch {
	case f.Kind == hotline.KindDetection && subjectID == "" && a.Text(schema.Text) == "" && a.Text(schema.Observation) == "":
		return fault.SayWrong("", "no-observation")
	case f.Kind == hotline.KindInquiry && subjectID+a.Text(schema.Onward) != "" && a.Text(schema.To) == "":
		// Package guide proposes the addressee from the hit or from our reply, so a missing one is
		// no error yet.
		return f.setRequestedActionCodes(new(hotline.Header), a)
	}
	if f.Kind == hotline.KindHandover && (a.Text(schema.Case) == "") != (a.Text(schema.Seat) == "") {
		missing := schema.Case
		if a.Text(schema.Seat) == "" {
			missing = schema.Seat
		}
		return fault.SayWrong(missing, "case-and-seat")
	}
	if err := f.fillHeader(new(hotline.Header), a); err != nil {
		return err
	}
	if f.Kind == hotline.KindAssessment {
		if err := checkAnswersFitVerdict(a); err != nil {
			return err
		}
	}
	body, err := BodyFromAnswers(f, a, nil)
	if err == nil && f.Kind == hotline.KindText && history.TextOf(body) == "" {
		return fault.SayWrong(schema.Text, "no-words")
	}
	return err
}

// checkAnswersFitVerdict refuses a NOTIFIABLE assessment that lacks a required answer, and a
// BELOW-THRESHOLD one that names parties to notify.
func checkAnswersFitVerdict(a Answers) error {
	if SaysBelowThreshold(a) {
		if len(a[schema.Notify]) > 0 {
			return fault.SayWrong(schema.Notify, "notifies-none")
		}
		return nil
	}
	var missing []codebook.Key
	for _, name := range append(FieldsRequiredIfNotifiable, schema.Notify) {
		if a.Text(name) == "" {
			missing = append(missing, codebook.Key("label."+name))
		}
	}
	if len(missing) > 0 {
		return fault.SayWrong("", "notifiable-needs", "list", missing)
	}
	return nil
}

// fillHeader sets the header fields from the answers.
func (f *Form) fillHeader(h *hotline.Header, a Answers) (err error) {
	if err := f.setRequestedActionCodes(h, a); err != nil {
		return err
	}
	rules := f.Kind.Rules()
	if len(a[schema.To]) > 0 || f.To == Chosen {
		if h.To, err = ParseParties(a, schema.To); err != nil {
			return err
		}
		if len(h.To) == 0 {
			return fault.SayWrong(schema.To, "no-addressee")
		}
	}
	if rules.Reason == hotline.Must {
		list := ReasonChoices(f.Kind)
		if h.Reason = hotline.Code(a.Text(schema.Reason)); !slices.Contains(list, string(h.Reason)) {
			return fault.InvalidChoice(schema.Reason, string(h.Reason), list)
		}
	}
	if rules.Dispositions != nil {
		n, err := parseNamedCode(schema.Disposition, a.Text(schema.Disposition), DispositionChoices(rules))
		if err != nil {
			return err
		}
		h.Disposition = rules.Dispositions[n-1]
	}
	if f.Kind == hotline.KindAssessment {
		verdict, err := parseNamedCode(schema.Verdict, a.Text(schema.Verdict), VerdictWords)
		if err != nil {
			return err
		}
		h.Verdict = hotline.Verdict(verdict)
	}
	h.Notify, err = ParseParties(a, schema.Notify)
	return errors.Join(err, ParseCodeInto(a, schema.Status, StatusWords, &h.Status),
		ParseCodeInto(a, schema.Precedence, PrecedenceWords, &h.Precedence), ParseCodeInto(a, schema.Seat, SeatWords, &h.Seats),
		ParseTLPInto(a, &h.TLP))
}

// fillDecisionAnswers reads the officer's answers to the convention's decision questions,
// and the chosen entry, if any, of its list of events that must always be notified.
func (in *Input) fillDecisionAnswers(c *hotline.SignedConvention, a Answers) error {
	if item := a.Text(schema.Always); item != "" {
		i := slices.Index(c.Always, item)
		if i < 0 {
			return fault.InvalidChoice(schema.Always, item, c.Always)
		}
		in.Always = uint64(i) + 1
	}
	given := a[schema.Answer]
	if len(given) != len(c.Questions) {
		var list strings.Builder
		for i, q := range c.Questions {
			fmt.Fprintf(&list, " (%d) %s", i+1, q)
		}
		return fault.SayWrong(schema.Answer, "answers-needed", "count", len(given), "questions", len(c.Questions),
			"list", strings.TrimSpace(list.String()))
	}
	for _, text := range given {
		n, err := parseNamedCode(schema.Answer, text, []string{"yes", "no"})
		if err != nil {
			return err
		}
		in.Answers = append(in.Answers, n == 1)
	}
	return nil
}

// ParseTLPInto sets label to the one among the answers, if there is one.
func ParseTLPInto(a Answers, label *hotline.TLP) error {
	word := Answers{schema.TLP: {strings.TrimPrefix(strings.ToUpper(a.Text(schema.TLP)), "TLP:")}}
	return ParseCodeInto(word, schema.TLP, history.TLPWords, label)
}

// findInvalidAnswer finds the field responsible for an invalid body: an optional one whose removal
// ends or changes the error, or else a required one that is missing, or else one that is wrong.
func (in *Input) findInvalidAnswer(referencedBody hotline.Body, validationErr error) error {
	f, a, invalid := in.Form, in.answers, fault.InvalidBody(validationErr)
	if a.Text(schema.WholeBody) != "" {
		return invalid
	}
	errorWithout := func(names ...string) string { return in.errorWithout(referencedBody, names) }

	var suspect, chosen, missing string
	for _, field := range f.Fields() {
		// Outside a progress report, a missing "state" (whether the incident is ongoing) is left to
		// checkEventStateGiven.
		inFacts := field.Name == schema.State && f.Kind != hotline.KindProgress
		if a.Text(field.Name) == "" && !inFacts && IsFieldRequired(f.Kind, field.Name) {
			missing = cmp.Or(missing, field.Name)
		}
		if a.Text(field.Name) == "" || !field.Body {
			continue
		}
		rest := errorWithout(field.Name)
		if rest == "" {
			fault.SetInvalidField(invalid, field.Name, a[field.Name])
			return invalid
		}
		if rest == validationErr.Error() {
			continue
		}
		if schema.ByFlag(field.Name).Codes != nil { // It was picked from a list, so it is seldom at fault.
			chosen = cmp.Or(chosen, field.Name)
			continue
		}
		// A right answer changes the error too if it is required, and checked before the wrong one.
		// Its absence then hides that of the other, so the one that is checked last is at fault.
		if suspect == "" || errorWithout(suspect, field.Name) == errorWithout(suspect) {
			suspect = field.Name
		}
	}

	suspect = cmp.Or(suspect, chosen)
	if missing != "" && (suspect == "" || IsFieldRequired(f.Kind, suspect)) {
		fault.SetMissingField(invalid, missing)
	} else if suspect != "" {
		fault.SetInvalidField(invalid, suspect, a[suspect])
	}
	return invalid
}

// errorWithout returns why the body is invalid without some answers, or "" if it is valid.
func (in *Input) errorWithout(subject hotline.Body, names []string) string {
	rest := maps.Clone(in.answers)
	for _, name := range names {
		delete(rest, name)
	}
	b, err := in.build(rest, subject)
	if err == nil {
		err = b.Validate()
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

// checkEventStateGiven refuses a message that would report a state of the event, such as "ongoing",
// that no officer entered. A final report closes the case, so it never inherits "ongoing".
func (in *Input) checkEventStateGiven(body, subject hotline.Body) error {
	a, facts := in.answers, history.FactsOf(body)
	if facts == nil || !in.Kind.Rules().Delivered || a.Text(schema.WholeBody) != "" {
		return nil
	}
	_, answered := a[schema.State]
	final := in.Kind == hotline.KindFinal
	switch {
	case final && facts.State == stateOngoing && a.Text(schema.Ended) != "":
		return fault.SayWrong(schema.State, "ongoing-ended")
	case a.Text(schema.State) != "", final && a.Text(schema.Ended) != "":
		return nil
	case final && facts.State == stateOngoing:
		return fault.SayWrong(schema.State, "final-state")
	case answered || history.FactsOf(subject) == nil:
		return fault.SayWrong(schema.State, "no-state")
	}
	return nil
}

// fillSuite3IncidentFields fills in the facts that suite 3 added: it normalizes the title and
// ticket number, and derives typed indicators from the indicator texts, which stay unchanged. Under
// an older suite it refuses answers to these fields.
func (in *Input) fillSuite3IncidentFields(body hotline.Body) error {
	a, c := in.answers, in.convention
	if history.IncidentFactsOf(body) == nil || a.Text(schema.WholeBody) != "" {
		return nil
	}
	for _, name := range flagsWhere(func(f *schema.Field) bool { return f.Suite > c.Suite }) {
		if len(NonEmptyValues(a, name)) > 0 {
			return fault.SayWrong(name, "fact-needs-suite", "version", c.Version)
		}
	}
	if c.Suite < hotline.Suite3 {
		return nil
	}
	_, replaced := a[schema.Indicator]
	complete := func(title, ticket *string, texts []string, typed *[]hotline.Indicator) {
		*title, *ticket = strings.Join(strings.Fields(*title), " "), strings.Join(strings.Fields(*ticket), " ")
		if replaced || len(*typed) == 0 {
			*typed = indicators.ExtractTyped(texts)
		}
	}
	if q, ok := body.(*hotline.Inquiry); ok {
		complete(&q.Title, &q.Ticket, q.Indicators, &q.Typed)
		return nil
	}
	f := reflect.Indirect(FactsField(body)).Addr().Interface().(*hotline.Facts)
	complete(&f.Title, &f.Ticket, f.Indicators, &f.Typed)
	return nil
}

// SaysBelowThreshold reports whether the answers give the verdict that no one must be told.
func SaysBelowThreshold(answers Answers) bool {
	return strings.EqualFold(answers.Text(schema.Verdict), VerdictWords[hotline.BelowThreshold-1])
}

// HashLocalFile returns the name, the hash and the size of a file on this machine.
func HashLocalFile(formField, path string) (*hotline.File, error) {
	f, err := OpenRegularFile(path)
	if err != nil {
		return nil, fault.SayWrong(formField, "no-file", "file", path)
	}
	defer f.Close()
	h := sha256.New()
	size, err := io.Copy(h, io.LimitReader(f, hotline.MaxFile+1))
	switch {
	case err != nil:
		return nil, fault.SayWrong(formField, "no-file", "file", path)
	case size == 0 || size > hotline.MaxFile:
		return nil, fault.SayWrong(formField, "file-size", "file", path, "most", prose.Bytes(hotline.MaxFile))
	}
	return &hotline.File{Name: sanitizeFileName(path), Hash: hotline.ID(h.Sum(nil)), Size: uint64(size)}, nil
}

// OpenRegularFile opens a file of a disk. A pipe or a device could make the officer wait for ever.
func OpenRegularFile(path string) (*os.File, error) {
	if about, err := os.Stat(path); err != nil {
		return nil, err
	} else if !about.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrInvalid}
	}
	return os.Open(path)
}

// sanitizeFileName returns a file's base name as a statement may hold it: one line of visible
// characters, truncated at the front if it is too long.
func sanitizeFileName(path string) string {
	name := []rune(prose.OneLine(filepath.Base(path)))
	for len(string(name)) > hotline.MaxName {
		name = name[1:]
	}
	return string(name)
}
