package read

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/words"
)

// reportForm is the short form of a report or retraction. It posts to the full form, which takes
// every other answer from the last report.
type reportForm struct {
	Kind     hotline.Kind
	Action   string // path of the full form
	Back     string // path of the case
	About    hotline.ID
	Subjects []web.Tab // the statements that the form could be about, if there are several
	Subject  string
	Changes  []shortField // the addresses to take out
	Fields   []shortField
	Text     string // what the officer wrote before leaving the form, or else the proposed words
	Language string // the language of Text
	Required bool   // the statement needs a text
	// Rows is the question for further observations, or "". RowsText is the answer so far.
	Rows, RowsText string
	Title          string
	// TLP is the label that will be signed. Chosen is its answer, if the full form has made it
	// stricter than usual.
	TLP    hotline.TLP
	Chosen string
}

// shortField is a group of radio buttons or checkboxes in a form on the case page.
type shortField struct {
	Name, Label string
	Choices     []web.Option
	Sole        string // the only possible answer, which is sent without a question; or ""
	Several     bool   // any number of choices can be chosen, also none
	Values      bool   // the choices are addresses or indicators
	// TakesOthers is set if the choices are only a sample. Others holds the further values that
	// the officer has typed, one on each line.
	TakesOthers bool
	Others      string
}

// maxReportSubjects limits the statements that the short form offers. The full form has them all.
const maxReportSubjects = 12

// newReportForm returns the form to embed in the case page, of the kind that the HTTP parameter
// "write" names, or nil.
func newReportForm(r *web.Request, i *session.Session, c *board.Case) (*reportForm, error) {
	kind, _ := hotline.KindByName(r.FormValue("write"))
	subjects := c.Alerts
	if !casefile.IsReport(kind) { // a report follows an alert
		subjects = c.Retractable
	} else if kind == hotline.KindSupplement {
		subjects = slices.Concat(subjects, c.Beginnings)
	}
	if !slices.Contains(web.ShortForms, kind) || len(subjects) == 0 || !i.MaySignKind(kind) {
		return nil, nil
	}
	chosen := slices.IndexFunc(subjects, func(e *words.Entry) bool { return e.ID.String() == r.FormValue("about") })
	if chosen < 0 && kind == hotline.KindRetract && r.FormValue("about") != "" {
		return nil, nil // an old link must not retract another statement
	}
	chosen = max(0, chosen)
	about := subjects[chosen]
	var change session.Change // Add has no short form.
	if session.ChangeNamed(r.FormValue("change")) == session.CorrectForm {
		change = session.CorrectForm
	}
	f := &reportForm{Kind: kind, Action: "/write/" + i.Name + "/" + kind.String(), About: about.ID,
		Back: i.CaseURL(c.ID), Title: codebook.Sentence(r.KindName(kind))}
	if change != "" {
		f.Action += "?change=" + string(change)
	}
	for n, e := range subjects {
		label := r.Formatter().Headline(&e.Header, nil, i.Party()) + ", " + r.Isolate(web.UTCTime(e.Time(), r.Now()))
		if n == chosen {
			f.Subject = label
		}
		if len(subjects) > 1 && (n < maxReportSubjects || n == chosen) {
			f.Subjects = append(f.Subjects,
				web.Tab{Path: i.CaseURL(c.ID) + "?write=" + kind.String() + "&about=" + e.ID.String() + "&change=" +
					string(change), Label: label, Current: n == chosen})
		}
	}
	asked := form.Answers{schema.Language: {string(r.Language())}}
	if change == session.CorrectForm {
		asked[schema.Wrong] = nil // a victim needs a releaser only to correct
	}
	g, err := i.GuideTo(r.Context(), form.Of(kind), about.ID.String(), asked)
	if err != nil {
		return nil, err
	}
	var stored form.Answers
	if u := r.Site.Unsent.FindSavedVersion(&session.UnsentForm{Instrument: i.Name, Kind: kind.String(),
		About: about.ID.String(), Change: change}); u != nil {
		stored, f.Text = u.Answers, u.TypedText()
	}
	f.TLP = g.Message.TLP
	if label := web.NarrowLabel(stored.Text(schema.TLP)); label < f.TLP {
		f.TLP, f.Chosen = label, stored.Text(schema.TLP)
	}
	if change == session.CorrectForm {
		f.addCorrection(r, g, stored, c)
	}
	for _, name := range []string{schema.State, schema.Precedence, schema.Reason, schema.Releaser} {
		for _, q := range g.Questions {
			if q.Name == name && (q.Must || name == schema.State) {
				f.Fields = append(f.Fields, newShortFormField(r, &q, cmp.Or(stored.Text(name), cmp.Or(q.Usual...))))
			}
		}
	}
	for _, q := range g.Questions {
		if q.Name != schema.Text {
			continue
		}
		f.Required = q.Must
		if kind == hotline.KindFinal && f.Text == "" && q.Usual != nil {
			f.Text, f.Language = q.Usual[0], string(r.Language())
		}
	}
	for _, q := range g.Questions {
		if (q.Name == schema.Advice || q.Name == schema.Taken) && len(q.Usual)+len(stored[q.Name]) > 0 {
			f.Fields = append(f.Fields, newCarriedOverField(r, kind, q, stored))
		}
	}
	return f, nil
}

// wrongOnTrail returns the values that we have passed on in a case, and that the victim has taken
// back since.
func wrongOnTrail(c *board.Case) (values []string) {
	for _, a := range c.Next {
		if a.Step != nil && c.File.Find(a.About) != nil {
			values = append(values, a.Step.Wrong...)
		}
	}
	return values
}

// addCorrection adds the questions of the button Correct. What the victim of a trail has taken back
// is ticked.
func (f *reportForm) addCorrection(r *web.Request, g *guide.Guide, stored form.Answers, c *board.Case) {
	f.Title = r.Translate("seen-correct-title")
	for _, q := range g.Questions {
		if q.Name == schema.Observation {
			f.Rows, f.RowsText = r.Text(q.Label), stored.Text(q.Name)
		}
		if q.Name == schema.To {
			f.Fields = append(f.Fields, newShortFormField(r, &q, stored[q.Name]...))
		}
		if q.Name == schema.Wrong || q.Name == schema.Remove {
			chosen := stored[q.Name]
			if q.Name == schema.Wrong {
				chosen = slices.Concat(chosen, wrongOnTrail(c))
			}
			x := newShortFormField(r, &q, chosen...)
			x.Several, x.Values = true, true
			if q.Name == schema.Wrong && len(words.SamplesIn(c.File)) > 0 {
				x.TakesOthers = true
				x.Others = strings.Join(web.AnswersBeyondChoices(&q, stored[q.Name]), "\n")
			}
			f.Changes = append(f.Changes, x)
		}
	}
}

// newCarriedOverField offers the sentences that a report would repeat from the last one, so that
// none is sent unseen. A final report repeats advice only if the officer chooses it.
func newCarriedOverField(r *web.Request, kind hotline.Kind, q guide.Question, stored form.Answers) shortField {
	chosen, answered := stored[q.Name]
	if !answered && (kind != hotline.KindFinal || q.Name != schema.Advice) {
		chosen = q.Usual
	}
	f := newShortFormField(r, &q, chosen...)
	f.Several = true
	f.Choices = slices.DeleteFunc(f.Choices, func(c web.Option) bool {
		return !c.Chosen && !slices.Contains(q.Usual, c.Value)
	})
	return f
}

func newShortFormField(r *web.Request, q *guide.Question, chosen ...string) shortField {
	f := shortField{Name: q.Name, Label: r.Text(q.Label), Sole: web.SoleReleaser(q)}
	for _, c := range q.Choices {
		x := web.Option{Value: c.Answer, Text: c.Answer, Chosen: slices.Contains(chosen, c.Answer)}
		if c.Text != "" {
			x.Text = codebook.Sentence(r.Text(c.Text))
		} else if q.Name == schema.To {
			x.Text = r.Formatter().PartyName(hotline.Party(c.Answer))
		}
		f.Choices = append(f.Choices, x)
	}
	return f
}
