package write

import (
	"cmp"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/collate"
	tags "golang.org/x/text/language"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// field is a question with its texts in the reader's language and the present answer. The template
// "field" renders it.
type field struct {
	guide.Question
	Shape     string // segments, chips, folded, select, answers, file, words, lines or line
	Label     string
	Hint      string
	Example   string
	Blank     string // the text of a menu's empty choice; "" if it has none
	Options   []web.Option
	Others    []web.Option // further parties, folded away
	Decisions []asked      // the convention's decision questions
	Value     string       // the text typed into the field
	Counts    string       // text of the word counter, with the placeholder {count}
	// Proposed is set if Value is a proposal that the officer has not touched.
	Proposed bool
	Failure  *fault.Failure // why the answer must change, or nil
	Focus    bool
	Pasted   *pastedTable // what was understood of pasted observations, or nil

	required bool   // the browser refuses the form without a choice
	summary  string // the chosen options with a short label, for a folded group; or ""
}

// asked is one of the convention's yes-or-no questions, with the officer's answer.
type asked struct {
	Name, Text   string
	Options      []web.Option
	Open         bool // the question has no answer yet
	Wrong, Focus bool
}

// optionGroup is the data of the part "options": the choices of one field.
type optionGroup struct {
	Name                  string
	Options               []web.Option
	Many, Required, Focus bool
}

// HasChosen reports whether one of the options is chosen.
func (g optionGroup) HasChosen() bool {
	return slices.ContainsFunc(g.Options, func(o web.Option) bool { return o.Chosen })
}

// ShownOptions returns the choices that are always in view.
func (x *field) ShownOptions() optionGroup {
	return optionGroup{Name: x.Name, Options: x.Options, Many: x.Many, Required: x.required, Focus: x.Focus}
}

// FoldedOptions returns the further parties.
func (x *field) FoldedOptions() optionGroup {
	return optionGroup{Name: x.Name, Options: x.Others, Many: x.Many, Focus: x.Focus}
}

// HoldsAddresses reports whether a text area is for addresses, and not for words.
func (x *field) HoldsAddresses() bool {
	return slices.Contains([]string{schema.Observation, schema.Network, schema.Indicator, schema.Target}, x.Name)
}

// Lines returns the least height of a text area.
func (x *field) Lines() int {
	if slices.Contains([]string{schema.Text, schema.Question, schema.Observation, schema.Note}, x.Name) {
		return 3
	}
	return 2
}

const (
	maxSegments = 4 // a longer list of single choices becomes a menu
	maxParties  = 8 // in a longer list, only the proposed parties are unfolded
)

var (
	// always lists the questions that have a value in every statement, and so no empty choice.
	always = []string{schema.Status, schema.Precedence, schema.TLP}
	// brief lists the free-text fields that get a one-line input box instead of a text area.
	brief = []string{schema.Case, schema.Re, schema.Language, "means", schema.Share, schema.Onward, schema.LeadsTo, schema.Title, schema.Ticket}
)

// newField makes the field of a question.
func (r *request) newField(i *session.Session, q *guide.Question, answer []string) *field {
	x := &field{Question: *q, Label: r.Text(q.Label), Value: strings.Join(answer, "\n")}
	switch {
	case q.Name == schema.Answer:
		x.Shape = "answers"
		answer = slices.Concat(answer, make([]string, len(q.Asks)))
		for n, text := range q.Asks {
			x.Decisions = append(x.Decisions, asked{Name: "answer-" + strconv.Itoa(n),
				Text:    words.TranslateDecisionText(r.Book, &i.Convention().Convention, text),
				Options: r.translatedChoices(i, q, answer[n:n+1]), Open: answer[n] == ""})
		}
	case q.Choices != nil:
		x.Options = r.translatedChoices(i, q, answer)
		x.chooseInputControl()
		if x.Must {
			x.Blank = r.TranslateFormText("pick")
		} else if x.isOptional() {
			x.Blank = r.TranslateFormText("none")
		}
		x.mergeBlankWithNotAssessed()
		x.summary = r.summarizeChoices(x)
	case slices.Contains(fileFields, q.Name):
		x.Shape = "file"
	case q.Time:
		x.Shape, x.Hint, x.Example = "line", r.TranslateFormText("utc"), "2026-01-31 03:31"
	case q.Name == schema.Observation:
		x.Shape, x.Example = "lines", "03:31:07 TCP 198.51.100.77:51877 -> 203.0.113.60:443"
	case q.Many:
		x.Shape, x.Hint = "lines", r.TranslateFormText("lines")
	case slices.Contains(brief, q.Name):
		x.Shape = "line"
	default:
		x.Shape = "words"
		if q.Words != 0 {
			x.Counts = strings.ReplaceAll(r.TranslateFormText("words-of"), "{most}", strconv.Itoa(q.Words))
		}
	}
	return x
}

// chooseInputControl picks the control for a field with choices.
func (x *field) chooseInputControl() {
	switch wordy := x.Name == schema.TLP || x.Name == schema.Category || x.Name == schema.Choice; {
	case x.Many, isOutcome(x.Name), x.Name == prose.AttendanceField:
		x.Shape = "chips"
	case !x.isOptional() && len(x.Options) <= maxSegments && !wordy:
		x.Shape = "segments"
	default:
		x.Shape = "select"
	}
	if x.Many && slices.Contains(partyFields, x.Name) && len(x.Options) > maxParties {
		proposed := func(o web.Option) bool { return slices.Contains(x.Usual, o.Value) }
		x.Others = slices.DeleteFunc(slices.Clone(x.Options), proposed)
		x.Options = slices.DeleteFunc(x.Options, func(o web.Option) bool { return !proposed(o) })
	}
}

// mergeBlankWithNotAssessed lets "not assessed" replace the empty choice of a menu, because both
// mean the same.
func (x *field) mergeBlankWithNotAssessed() {
	n := slices.IndexFunc(x.Options, func(o web.Option) bool { return o.Value == "not-assessed" })
	if n < 0 || x.Shape != "select" || x.Must {
		return
	}
	x.Blank = ""
	if x.ChosenTexts() == nil { // A browser sends the first option, which must not count as an answer.
		blank := web.Option{Text: x.Options[n].Text}
		x.Options = slices.Insert(slices.Delete(x.Options, n, n+1), 0, blank)
	}
}

// summarizeChoices returns the choices of a field, after its short label if it has one.
func (r *request) summarizeChoices(x *field) string {
	chosen := r.List(x.ChosenTexts())
	key := codebook.Key("label." + x.Name)
	if label := r.First(key, key+"s"); label != "" && chosen != "" {
		return codebook.Sentence(label) + ": " + chosen
	}
	return chosen
}

var partyFields = []string{schema.To, schema.Notify, schema.Adviser, flood.FieldIgnore}

// Sole returns the only possible releaser, about whom nobody needs to be asked, or "".
func (x *field) Sole() string { return web.SoleReleaser(&x.Question) }

// isOptional reports whether a statement can do without the answer.
func (x *field) isOptional() bool { return !x.Must && !slices.Contains(always, x.Name) }

// translatedChoices returns the choices of a question in the reader's language.
func (r *request) translatedChoices(i *session.Session, q *guide.Question, answer []string) (list []web.Option) {
	parties := slices.Contains(partyFields, q.Name)
	for _, c := range q.Choices {
		o := web.Option{Value: c.Answer, Text: c.Answer,
			Chosen: slices.ContainsFunc(answer, func(a string) bool { return strings.EqualFold(a, c.Answer) })}
		switch {
		case q.Name == schema.TLP:
			o.Text = c.Answer + ": " + r.Text(c.Text)
		case c.Text != "":
			o.Text = codebook.Sentence(r.Text(c.Text))
		case c.Words != "":
			o.Text = c.Answer + ": " + r.Isolate(prose.Option(r.Book, c.Words))
		case q.Name == schema.Always:
			o.Text = codebook.Sentence(words.TranslateDecisionText(r.Book, &i.Convention().Convention, c.Answer))
		case parties:
			o.Text = r.Formatter().PartyName(hotline.Party(c.Answer))
		}
		list = append(list, o)
	}
	if q.Name == schema.Wrong { // Of a flood, the choices are only a sample.
		for _, other := range web.AnswersBeyondChoices(q, answer) {
			list = append(list, web.Option{Value: other, Text: other, Chosen: true})
		}
	}
	if parties {
		order := collate.New(tags.Make(string(r.Language())))
		named := slices.IndexFunc(list, func(o web.Option) bool { return o.Value == form.Everybody })
		if named < 0 {
			named = len(list)
		}
		slices.SortFunc(list[:named], func(a, b web.Option) int { return order.CompareString(a.Text, b.Text) })
	}
	return list
}

// WordCountText returns the text of the field's word counter.
func (x *field) WordCountText() string {
	return strings.ReplaceAll(x.Counts, "{count}", strconv.Itoa(len(strings.Fields(x.Value))))
}

// FileName returns the name of the chosen file.
func (x *field) FileName() string { return filepath.Base(x.Value) }

// ChosenTexts returns the texts of the chosen options.
func (x *field) ChosenTexts() (list []string) {
	for _, o := range slices.Concat(x.Options, x.Others) {
		if o.Chosen {
			list = append(list, o.Text)
		}
	}
	return list
}

// isUnanswered reports whether a required field has no answer, or an incomplete one.
func (x *field) isUnanswered() bool {
	if x.Shape == "answers" {
		return slices.ContainsFunc(x.Decisions, func(a asked) bool { return a.Open })
	}
	return x.Must && x.Value == "" && x.ChosenTexts() == nil
}

// markInvalidFields marks the field that a failure names and every unanswered one, and gives the
// first of them the focus. It reports whether the fields explain the failure.
func markInvalidFields(fields []*field, failure *fault.Failure) (explained bool) {
	focused := false
	for _, x := range fields {
		x.Failure = nil
		if x.Name == failure.Field {
			x.Failure, explained = failure, true
		}
		if x.isUnanswered() {
			x.Failure = fault.Explain(fault.SayWrong(x.Name, "needed"))
		}
		x.Focus = x.Failure != nil && !focused
		focused = focused || x.Focus
		firstOpen := slices.IndexFunc(x.Decisions, func(a asked) bool { return a.Open })
		for n := range x.Decisions {
			a := &x.Decisions[n]
			a.Wrong, a.Focus = a.Open, x.Focus && n == firstOpen
		}
	}
	return explained
}

// postedAnswers returns the answers of the posted form, with what the officer has chosen in the
// paste box. A pasted text also gets the roles that they gave to the same fields before.
func (r *request) postedAnswers(i *session.Session, fields []form.Field) form.Answers {
	sent := withChosenEnds(withTickedIndicators(r.PostForm))
	a, memory, c := readAnswers(fields, sent), reading.Memory(i.Settings.Home), reading.Context{Now: r.Now().Std()}
	for n, text := range a[schema.Observation] {
		if n == len(a[schema.Observation])-1 {
			for _, correction := range postedCorrections(sent) {
				text = memory.Correct(c, text, correction)
			}
		}
		a[schema.Observation][n] = memory.Complete(c, text)
	}
	return a
}

// readAnswers reads the answers of a posted form. A field that the officer has emptied is an answer
// without values. An untouched proposal is left out, so that it is proposed again to fit the other
// answers.
func readAnswers(fields []form.Field, sent url.Values) form.Answers {
	a := form.Answers{}
	for _, q := range fields {
		list, ok := readAnswer(q, sent)
		proposed, marked := sent["proposed-"+q.Name]
		sorted := func(list []string) []string { return slices.Sorted(slices.Values(list)) }
		if q.Name == schema.Answer {
			// Order matters here: the nth value answers the convention's nth question.
			sorted = slices.Clone
		}
		if ok && (!marked || !slices.Equal(sorted(list), sorted(nonBlankValues(q, proposed)))) {
			a[q.Name] = list
		}
	}
	return a
}

// readAnswer returns the values of one field, and whether the form has the field.
func readAnswer(q form.Field, sent url.Values) (list []string, ok bool) {
	if q.Name != schema.Answer {
		return nonBlankValues(q, sent[q.Name]), sent.Has(q.Name)
	}
	list = sent[schema.Answer]
	for n := 0; sent.Has("answer-" + strconv.Itoa(n)); n++ {
		list = append(list, cmp.Or(sent["answer-"+strconv.Itoa(n)]...))
	}
	return list, list != nil
}

// nonBlankValues returns the non-blank values of a field. A field that takes several values has one
// on each line.
func nonBlankValues(q form.Field, values []string) []string {
	list := []string{}
	for _, value := range values {
		if q.Name == schema.Observation { // a pasted table stays one text
			if text := pastedText(value); text != "" {
				list = append(list, text)
			}
			continue
		}
		lines := []string{value}
		if q.Many {
			lines = strings.Split(value, "\n")
		}
		for _, line := range lines {
			if line = officer.Typed(line); line != "" {
				list = append(list, line)
			}
		}
	}
	return list
}
