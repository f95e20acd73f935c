package form

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/party/ceremony"
)

// Answers holds the answers to a form by field name. The answer "body" is a whole body as JSON and
// replaces all answers about the body.
type Answers map[string][]string

// Text returns one answer, or "".
func (a Answers) Text(name string) string {
	if len(a[name]) == 0 {
		return ""
	}
	return a[name][0]
}

var (
	StatusWords     = []string{"ACTUAL", "EXERCISE", "TEST"}
	PrecedenceWords = []string{"FLASH", "IMMEDIATE", "PRIORITY", "ROUTINE"}
	SeatWords       = []string{"diplomatic", "technical", "both"}
	VerdictWords    = []string{"notifiable", "below-threshold"}
)

// parseNamedCode returns the 1-based position of answer in codeNames, ignoring case. The error
// blames fieldName.
func parseNamedCode(fieldName, answer string, codeNames []string) (uint8, error) {
	i := slices.IndexFunc(codeNames, func(w string) bool { return strings.EqualFold(w, strict.Plain(answer)) })
	if i < 0 {
		return 0, fault.InvalidChoice(fieldName, answer, codeNames)
	}
	return uint8(i + 1), nil
}

// ParsePrecedence reads the word of a precedence.
func ParsePrecedence(word string) (hotline.Precedence, error) {
	n, err := parseNamedCode(schema.Precedence, word, PrecedenceWords)
	return hotline.Precedence(n), err
}

// ParseCodeInto parses the named answer as one of words and stores its code in to. A missing answer
// changes nothing.
func ParseCodeInto[T ~uint8 | ~uint64](a Answers, name string, codeNames []string, to *T) error {
	given := a.Text(name)
	if given == "" {
		return nil
	}
	n, err := parseNamedCode(name, given, codeNames)
	*to = T(n)
	return err
}

// ParseParties parses the values of a field as party codes.
func ParseParties(a Answers, name string) ([]hotline.Party, error) {
	var list []hotline.Party
	for _, code := range a[name] {
		p := hotline.Party(strings.TrimSpace(code))
		if !p.Valid() && (p != Everybody || name != schema.To && name != schema.Notify) {
			return nil, fault.SayWrong(name, "no-party", "answer", code)
		}
		list = append(list, p)
	}
	return list, nil
}

// ParseTime parses the value of a field as a time.
func ParseTime(a Answers, name string) (hotline.Time, error) {
	t, err := ceremony.ParseTime(a.Text(name))
	if err != nil {
		return 0, fault.SayWrong(name, "no-time", "answer", a.Text(name))
	}
	return t, nil
}

// WhenOf returns on which side of now the time in a form field lies, or 0 if the field is no time.
func WhenOf(name string) schema.When {
	if name == schema.Detected { // the one time that belongs to the header
		return schema.Past
	}
	return schema.ByFlag(name).When
}

// checkTimes refuses a past event dated in the future and a deadline in the past, allowing for a
// little clock skew.
func (a Answers) checkTimes(now hotline.Time) error {
	for _, name := range slices.Sorted(maps.Keys(a)) {
		when := WhenOf(name)
		if a.Text(name) == "" || when != schema.Past && when != schema.Coming {
			continue
		}
		t, err := ParseTime(a, name)
		if err != nil {
			return err
		}
		if when == schema.Coming && t <= now {
			return fault.SayWrong(name, "past", "time", a.Text(name))
		} else if when == schema.Past && t > now+hotline.Time(hotline.SkewMark.Milliseconds()) {
			return fault.SayWrong(name, "future", "time", a.Text(name))
		}
	}
	return nil
}

// BodyFromAnswers builds a statement's body from the answers. Facts without an answer are inherited
// from subject, the body of the statement that the form refers to.
func BodyFromAnswers(f *Form, a Answers, subject hotline.Body) (hotline.Body, error) {
	b := f.Kind.Rules().Body()
	if text := a.Text(schema.WholeBody); text != "" {
		return b, bodyFromJSON([]byte(text), b)
	}
	if f.Kind == hotline.KindPosition {
		var err error
		if a, err = a.replaceOptionWithNumber(subject); err != nil {
			return b, err
		}
	}
	var inherited hotline.Facts
	if of := history.FactsOf(subject); of != nil {
		inherited = *of
	}
	if p, ok := b.(*hotline.Progress); ok {
		p.State = inherited.State
	}
	err := a.fillBody(b, inherited)
	if final, ok := b.(*hotline.Final); ok && final.Ended != 0 && a.Text(schema.State) == "" {
		final.Facts.State = stateEnded
	}
	return b, err
}

// Codes of the state of an event.
const (
	stateOngoing = 1
	stateEnded   = 3
)

// fillBody sets the fields of a body to their answers. Optional facts stay absent unless one of
// them has an answer.
func (a Answers) fillBody(body hotline.Body, inherited hotline.Facts) error {
	if to := FactsField(body); to.IsValid() && (to.Kind() != reflect.Pointer || a.describesIncident()) {
		facts, err := a.fillFacts(inherited)
		if err != nil {
			return err
		}
		if to.Kind() == reflect.Pointer {
			to.Set(reflect.ValueOf(&facts))
		} else {
			to.Set(reflect.ValueOf(facts))
		}
	}
	for _, v := range schema.Values(body) {
		if err := a.setField(&v); err != nil {
			return err
		}
	}
	return nil
}

// describesIncident reports whether any field of hotline.Facts has an answer.
func (a Answers) describesIncident() bool {
	return slices.ContainsFunc(schema.Values(new(hotline.Facts)),
		func(v schema.Value) bool { return v.Asked() && len(NonEmptyValues(a, v.Flag)) > 0 })
}

// fillFacts returns the inherited facts, overridden by the answers. A missing code becomes the
// neutral one, such as "not assessed". The event's state has no neutral code; see
// checkEventStateGiven.
func (a Answers) fillFacts(inherited hotline.Facts) (hotline.Facts, error) {
	f := inherited
	err := a.fillBody(&f, inherited)
	for _, v := range schema.Values(&f) {
		if v.Neutral != "" && v.Empty() {
			v.Value.SetUint(uint64(slices.Index(v.Codes, v.Neutral) + 1))
		}
	}
	f.State = cmp.Or(f.State, stateOngoing)
	return f, err
}

// AnswersFromFacts returns the answers that make a form repeat these facts. It is the inverse of
// fillFacts.
func AnswersFromFacts(f *hotline.Facts) Answers {
	a := Answers{}
	for _, v := range schema.Values(f) {
		if v.Empty() || !v.Asked() {
			continue
		}
		switch x := v.Value.Interface().(type) {
		case string:
			a[v.Flag] = []string{x}
		case []string:
			a[v.Flag] = slices.Clone(x)
		default:
			a[v.Flag] = v.Words()
		}
	}
	derived := indicators.ExtractTyped(f.Indicators)
	for _, i := range f.Typed {
		if !slices.Contains(derived, i) {
			// A program that wrote the body may have set typed indicators that have no text.
			a[schema.Indicator] = append(a[schema.Indicator], i.Value)
		}
	}
	return a
}

// flagsWhere returns the form fields of the table's rows for which keep is true.
func flagsWhere(keep func(*schema.Field) bool) (names []string) {
	for _, f := range schema.Table {
		if f.Asked() && keep(f) {
			names = append(names, f.Flag)
		}
	}
	return names
}

// NonEmptyValues returns the values of a field, without the empty ones.
func NonEmptyValues(a Answers, name string) []string { return seq.Without(a[name], "") }

// setField sets one field of a body to its answer. An empty answer clears an inherited value.
func (a Answers) setField(field *schema.Value) (err error) {
	if !field.Asked() {
		return nil
	}
	v, name := field.Value, field.Flag
	given := NonEmptyValues(a, name)
	if name == schema.Question && a.Text(schema.Text) != "" {
		given = append(given, a.Text(schema.Text))
	}
	if len(given) == 0 && name != schema.Activity {
		if _, emptied := a[name]; emptied {
			v.SetZero()
		}
		return nil
	}
	switch to := v.Addr().Interface().(type) {
	case *string:
		*to = given[0]
	case *[]string:
		*to = given
	case *uint8:
		words := field.Codes
		if name == schema.Choice {
			words = optionNumbers
		}
		*to, err = parseNamedCode(name, a.Text(name), words)
	case *[]uint16:
		*to = nil
		for _, word := range given {
			n, err := parseNamedCode(name, word, field.Codes)
			if err != nil {
				return err
			}
			*to = append(*to, uint16(n))
		}
		slices.Sort(*to)
		*to = slices.Compact(*to)
	case *hotline.Time:
		*to, err = ParseTime(a, name)
	case *hotline.Party:
		var list []hotline.Party
		if list, err = ParseParties(a, name); err == nil {
			*to = list[0]
		}
	case *[]hotline.Party:
		*to, err = ParseParties(a, name)
		*to = history.SortedParties(*to)
	case *hotline.Share:
		*to, err = parseFraction(a.Text(name))
	case **hotline.Record:
		*to, err = a.parseDutyRecordStart(name)
	case **hotline.File: // Parse reads the file
	default:
		err = fmt.Errorf("no answer can set %s", v.Type())
	}
	return err
}

// bodyFromJSON decodes a whole body from JSON, in which codes may be given as words.
func bodyFromJSON(text []byte, b hotline.Body) error {
	var loose map[string]any
	if err := json.Unmarshal(text, &loose); err != nil {
		return fault.Refuse(hotline.CodeMalformed, "write the body as one JSON object: hotline show ID --json prints one",
			"%v", err)
	}
	if err := replaceWordsWithCodes(loose); err != nil {
		return fault.Refuse(hotline.CodeMalformed, "correct the word: hotline codebook lists the codes", "%v", err)
	}
	if file, ok := loose["file"].(map[string]any); ok {
		if err := decodePrintedFile(file); err != nil {
			return fault.Refuse(hotline.CodeMalformed, "hotline show ID --json prints a body of this kind", "%v", err)
		}
	}
	strict, err := json.Marshal(loose)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(strict))
	d.DisallowUnknownFields()
	if err := d.Decode(b); err != nil {
		return fault.Refuse(hotline.CodeMalformed, "hotline show ID --json prints a body of this kind", "%v", err)
	}
	return nil
}

// decodePrintedFile replaces the hashes and the label of a file, as show prints them, by their
// values.
func decodePrintedFile(file map[string]any) error {
	sealed, _ := file["sealed"].(map[string]any)
	for _, object := range []map[string]any{file, sealed} {
		if text, ok := object["hash"].(string); ok {
			hash, err := hex.DecodeString(text)
			if err != nil || len(hash) != len(hotline.ID{}) {
				return fmt.Errorf("file.hash: %q is no SHA-256: write its 64 hexadecimal digits", text)
			}
			object["hash"] = hotline.ID(hash)
		}
	}
	if word, ok := file["tlp"].(string); ok {
		var label hotline.TLP
		if err := ParseTLPInto(Answers{schema.TLP: {word}}, &label); err != nil {
			return fmt.Errorf("file.tlp: %q is not one of %s", word, strings.Join(history.TLPWords, ", "))
		}
		file["tlp"] = label
	}
	return nil
}

// replaceWordsWithCodes replaces each coded word in a JSON object and its facts by the code's
// number.
func replaceWordsWithCodes(object map[string]any) error {
	number := func(name string, v any) (any, error) {
		word, ok := v.(string)
		set := schema.ByName(name).Codes
		if name == "type" {
			set = hotline.FactCodes["indicator"]
		}
		if !ok || set == nil {
			return v, nil
		}
		if i := slices.Index(set, word); i >= 0 {
			return i + 1, nil
		}
		return nil, fmt.Errorf("%s: %q is not one of %s", name, word, strings.Join(set, ", "))
	}
	for name, value := range object {
		var err error
		switch v := value.(type) {
		case map[string]any:
			if name == "facts" {
				err = replaceWordsWithCodes(v)
			}
		case []any:
			for i := range v {
				if typed, ok := v[i].(map[string]any); ok && name == "typed_indicators" {
					if typed["type"], err = number("type", typed["type"]); err != nil {
						return err
					}
				}
				if v[i], err = number(name, v[i]); err != nil {
					return err
				}
			}
		default:
			object[name], err = number(name, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// WithholdWords are the choices for which part of a body to withhold from an adviser. The first is
// the default.
var WithholdWords = []string{"observations", "text", "nothing"}

// ParsePartsToWithhold reads the names of the parts of a body that are to be withheld, or
// "nothing".
func ParsePartsToWithhold(partNames []string) (parts []hotline.BodyPart, err error) {
	for _, word := range partNames {
		n, err := parseNamedCode(schema.Withhold, word, WithholdWords)
		if err != nil {
			return nil, err
		}
		part := hotline.BodyPartByName(WithholdWords[n-1])
		if part == 0 && len(partNames) > 1 {
			return nil, fault.InvalidChoice(schema.Withhold, strings.Join(partNames, ","), WithholdWords)
		}
		if part != 0 {
			parts = append(parts, part)
		}
	}
	return parts, nil
}

// optionNumbers lists the valid answers when an officer chooses one of a question's options.
var optionNumbers = []string{"1", "2", "3", "4", "5", "6", "7", "8"}

// QuestionOptions returns the options of a question as choices.
func QuestionOptions(q *hotline.Question) (list []Choice) {
	for i, words := range q.Options {
		list = append(list, Choice{Answer: strconv.Itoa(i + 1), Words: words})
	}
	return list
}

// replaceOptionWithNumber replaces the text of a chosen option by its number. If the question is
// unknown, text cannot be checked and is dropped.
func (a Answers) replaceOptionWithNumber(question hotline.Body) (Answers, error) {
	answer := a.Text(schema.Choice)
	if answer == "" || question == nil && slices.Contains(optionNumbers, strict.Plain(answer)) {
		return a, nil
	}
	numbered := maps.Clone(a)
	delete(numbered, schema.Choice)
	of, ok := question.(*hotline.Question)
	if !ok {
		return numbered, nil
	}
	var options []string
	for _, c := range QuestionOptions(of) {
		if strict.Plain(answer) == c.Answer || strings.EqualFold(answer, c.Words) {
			numbered[schema.Choice] = []string{c.Answer}
			return numbered, nil
		}
		options = append(options, c.Answer+" ("+c.Words+")")
	}
	if n := slices.IndexFunc(of.Options, func(option string) bool { return prose.IsSameOption(answer, option) }); n >= 0 {
		numbered[schema.Choice] = []string{optionNumbers[n]}
		return numbered, nil
	}
	return nil, fault.InvalidChoice(schema.Choice, answer, options)
}

// parseDutyRecordStart parses the time from which a question's record of duties begins. Package
// query fetches the record itself.
func (a Answers) parseDutyRecordStart(name string) (*hotline.Record, error) {
	from, err := ParseTime(a, name)
	return &hotline.Record{From: from, Until: from + 1}, err
}

// parseFraction parses a fraction of the parties, such as 2/3.
func parseFraction(text string) (s hotline.Share, err error) {
	num, den, ok := strings.Cut(strings.TrimSpace(text), "/")
	if s.Num, err = strconv.ParseUint(num, 10, 8); err == nil && ok {
		s.Den, err = strconv.ParseUint(den, 10, 8)
	}
	if err != nil || s.Num == 0 || s.Num > s.Den || s.Den > hotline.MaxParties {
		return s, fault.SayWrong(schema.Share, "no-share", "answer", text)
	}
	return s, nil
}

// CodebookFor returns the codebook of a language, or the English one.
func CodebookFor(language string) *codebook.Book {
	if tag, ok := codebook.ParseLanguage(language); ok {
		return codebook.Open(tag)
	}
	return codebook.Open(codebook.English)
}
