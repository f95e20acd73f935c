package console

import (
	"cmp"
	"html/template"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
)

// formPage is the data of a form's template.
type formPage struct {
	*officer.Guide
	Unsent    *unsent
	Stored    bool // the answers were saved on disk
	About     *statementCard
	Hit       string   // the sensor's hit as a line; "" means none
	First     []*field // the questions that an officer always answers
	More      []*field // the others, which have a usual answer or need none
	Preview   template.HTML
	Languages []language
	PreviewIn codebook.Language
	Failure   *officer.Failure // why the last attempt failed, or nil
}

// field is a question with its texts in the reader's language and the present answer.
type field struct {
	officer.Question
	Shape   string // kind of input: select, boxes, answers, lines, words, time or line
	Label   string
	Hints   []string
	Options []option
	Asks    []asked // the convention's decision questions
	Value   string  // the free text typed into the field
	Counts  string  // text of the word counter, with the placeholder {count}
	Count   int     // number of words in the field's text
	Wrong   bool
}

// option is one choice of a field.
type option struct {
	Value, Text string
	Chosen      bool
}

// asked is a decision question of the convention with its answer.
type asked struct {
	Text    string
	Options []option
}

// renderForm shows a form with its present answers. failure is the refusal of the last attempt, or
// nil.
func (r *request) renderForm(i *conventionDesk, f *officer.Form, u *unsent, failure *officer.Failure) (*response, error) {
	answers := nonEmptyAnswers(u.Answers)
	if _, answered := u.Answers["language"]; !answered {
		answers["language"] = []string{string(r.Language())}
	}
	g, err := i.Composer().Guide(r.Context(), f, u.About, answers)
	if err != nil {
		return nil, err
	}
	d := &formPage{Guide: g, Unsent: u, Stored: u.Answers != nil, Failure: failure,
		PreviewIn: cmp.Or(u.Preview, r.Language())}
	for _, l := range codebook.Languages {
		d.Languages = append(d.Languages, language{l, languageNames[l]})
	}
	if st := g.Subject; st != nil {
		d.About = newStatementCard(st.ID, &st.Header, g.Body, newFields(r.Book).AddStatement(i.Documents, st, g.Body))
	}
	h := g.Message.Hit
	if of, ok := g.Body.(*hotline.Detection); ok {
		h = of.Hit
	}
	if h != nil {
		d.Hit = r.formatter().HitLine(h)
	}
	now := officer.Answers{}
	for _, q := range g.Questions {
		answer, answered := u.Answers[q.Name]
		if !answered {
			answer = q.Usual
		}
		if q.Name == "language" && !answered {
			answer = []string{string(r.Language())}
		}
		if answered || len(answer) > 0 {
			now[q.Name] = answer
		}
		x := r.newField(&q, answer)
		x.Wrong = failure != nil && failure.Field == q.Name
		if q.Must || slices.Contains(prominent, q.Name) {
			d.First = append(d.First, x)
		} else {
			d.More = append(d.More, x)
		}
	}
	slices.SortStableFunc(d.First, func(a, b *field) int { return cmp.Compare(ranks[a.Name], ranks[b.Name]) })
	if m, err := i.Composer().Fill(r.Context(), f, u.About, now); err == nil {
		// on failure there is no preview, and the form says that answers are missing
		d.Preview, _ = r.preview(i, m, d.PreviewIn)
	}
	v := &response{Name: "form", Title: r.Kind(f.Kind), Data: d}
	if failure != nil {
		v.Status = 422
	}
	return v, nil
}

// prominent lists the optional questions that are shown among the required ones.
var prominent = []string{"to", "status", "precedence", "releaser", "text", "note", "question", "state",
	"always", "began", "impact", "outlook", "ended", "cause", "attached", "request", "pass-on", "traffic", "tell",
	"outcome-stop", "outcome-preserve-logs", "outcome-trace", "outcome-inform-owner", "preserved-until", "leads-to",
	"ground", "title"}

// ranks orders the questions: addressee, content (0), then how to send.
var ranks = map[string]int{"to": -1, "status": 1, "precedence": 2, "releaser": 3}

// newField makes the field of a question.
func (r *request) newField(q *officer.Question, answer []string) *field {
	x := &field{Question: *q, Label: r.Text(q.Label), Value: strings.Join(answer, "\n")}
	switch {
	case q.Name == "answer":
		x.Shape = "answers"
		for n, text := range q.Asks {
			value := ""
			if n < len(answer) {
				value = answer[n]
			}
			x.Asks = append(x.Asks, asked{text, r.questionOptions(q, []string{value})})
		}
	case q.Choices != nil && q.Many:
		x.Shape, x.Options = "boxes", r.questionOptions(q, answer)
	case q.Choices != nil:
		x.Shape, x.Options = "select", r.questionOptions(q, answer)
		if q.Name == "precedence" && len(q.Usual) > 0 {
			x.Hints = append(x.Hints, r.formText("proposed", "answer", r.Word("precedence", q.Usual[0])))
		}
	case q.Time:
		x.Shape, x.Value = "time", strings.TrimSuffix(x.Value, "Z")
		x.Hints = append(x.Hints, r.formText("utc"))
	case q.Many:
		x.Shape = "lines"
		x.Hints = append(x.Hints, r.formText("lines"))
	case slices.Contains(brief, q.Name):
		x.Shape = "line"
	default:
		x.Shape, x.Count, x.Counts = "words", len(strings.Fields(x.Value)), r.formText("words")
		if q.Words != 0 {
			x.Counts = strings.ReplaceAll(r.formText("words-of"), "{most}", strconv.Itoa(q.Words))
		}
	}
	return x
}

// Blank returns the text key of a select's empty choice, or "" if the field always has a value.
func (x *field) Blank() string {
	switch {
	case x.Must:
		return "pick"
	case slices.Contains(always, x.Name):
		return ""
	}
	return "none"
}

// always lists the questions that every statement answers.
var always = []string{"status", "precedence", "tlp"}

// brief lists the free-text fields that get a single-line input.
var brief = []string{"case", "re", "language", "means", "share", "attached", "named", "onward", "leads-to",
	"title", "ticket"}

// questionOptions returns the choices of a question in the reader's language.
func (r *request) questionOptions(q *officer.Question, answer []string) (list []option) {
	for _, c := range q.Choices {
		o := option{Value: c.Answer, Text: c.Answer,
			Chosen: slices.ContainsFunc(answer, func(a string) bool { return strings.EqualFold(a, c.Answer) })}
		if c.Text != "" {
			o.Text = r.Text(c.Text)
		}
		if c.Words != "" {
			o.Text = c.Answer + ": " + r.Isolate(c.Words)
		}
		if q.Name == "tlp" {
			o.Text = c.Answer + ": " + o.Text
		}
		list = append(list, o)
	}
	return list
}

// Counted returns the number of words as a text.
func (x *field) Counted() string {
	return strings.ReplaceAll(x.Counts, "{count}", strconv.Itoa(x.Count))
}
