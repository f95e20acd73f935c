package write

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/words"
)

var floodTemplate = web.NewTemplate[*floodPage]("flood")

// floodPage asks which lines and which sources of a log count.
type floodPage struct {
	Instrument, Path string
	Failure          *fault.Failure // nil if it is shown at a field
	Description      []string
	Picture          *floodPicture // nil while no line counts
	Questions        []floodQuestion
	HasAnswers       bool // to earlier Questions
	Period, Targets  []*field
	Busiest          *gridChoice // the targets of the log, or nil

	// These are set once the targets are chosen.
	Spread          *flood.Spread
	Sources, Ranges *gridChoice
	Least           *field
	First           []*field
	More            collapsibleSection
}

// floodQuestion asks about a kind of line in doubt.
type floodQuestion struct {
	flood.Question
	Name      string
	TakesText bool
}

// gridChoice is the data of the part "flood-grid": a table whose rows may be the choices of a
// field.
type gridChoice struct {
	Name, Label, Hint string
	Many, HasBars     bool
	Form              string // id of the field's form, if the table stands outside it
	Headings          []string
	Rows              []gridRow
}

type gridRow struct {
	web.Option // the first cell; it has no Value if the row cannot be chosen
	Cells      []web.Link
	Bar        int // its length in percent, if the table has bars
}

func newGrid(g flood.Grid) *gridChoice {
	x := &gridChoice{Headings: g[0]}
	for _, cells := range g[1:] {
		row := gridRow{Option: web.Option{Text: cells[0]}}
		for _, cell := range cells[1:] {
			row.Cells = append(row.Cells, web.Link{Label: cell})
		}
		x.Rows = append(x.Rows, row)
	}
	return x
}

// offer makes a row a choice.
func (row *gridRow) offer(value string, chosen []string) {
	row.Value, row.Chosen = value, slices.Contains(chosen, value)
}

// floodView shows the choices as the officer has left them.
func floodView(r *request, i *session.Session) (*web.Response, error) {
	x := r.signing.floods.find(i)
	if x == nil {
		return web.Redirect("/report/" + i.Name), nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	return r.renderFlood(i, x, x.failure)
}

// renderFlood shows the choices for a log, whose lock the caller holds. failure may be nil.
func (r *request) renderFlood(i *session.Session, x *floodLog, failure *fault.Failure) (*web.Response, error) {
	exact := r.FormatterWith(words.ExactTimes)
	d := &floodPage{Instrument: i.Name, Path: floodPath(i), Description: x.counts.Describe(exact),
		HasAnswers: x.reading.Answers != nil, Spread: x.spread, Picture: newFloodPicture(x.counts.Picture(exact, mostBars)),
		More: collapsibleSection{ID: "more", Heading: r.TranslateFormText("more")}}
	for n, q := range x.counts.Questions(r.Formatter()) {
		d.Questions = append(d.Questions, floodQuestion{q, questionName(n), q.Typed != nil})
	}
	line := func(name string, label codebook.Key) *field {
		return &field{Question: guide.Question{Field: form.Field{Name: name}}, Shape: "line", Label: r.Text(label),
			Value: strings.Join(x.answers[name], ", ")}
	}
	d.Period = []*field{line(fromAnswer, "write.flood-ask-from"), line(untilAnswer, "write.flood-ask-until")}
	for n, t := range []hotline.Time{x.counts.First, x.counts.Last} {
		end := d.Period[n]
		end.Time, end.Hint = true, r.TranslateFormText("flood-clock")
		if t != 0 {
			end.Example = t.Std().Format(time.DateTime)
		}
	}
	if targets := x.counts.BusiestTargets(r.Book); targets != nil {
		d.Busiest = newGrid(targets)
		d.Busiest.Name, d.Busiest.Label, d.Busiest.Many = flood.FieldTargets, r.TranslateFormText("flood-ask-targets"), true
		for n, row := range d.Busiest.Rows {
			d.Busiest.Rows[n].offer(row.Text, x.answers[flood.FieldTargets])
		}
		d.Targets = append(d.Targets, line(otherTargetsAnswer, "write.flood-other-targets"))
	}
	server, askPublic := line(flood.FieldServer, "write.flood-ask-server"), x.counts.AskPublic(r.Book, x.targetsLocked())
	if askPublic != "" || x.counts.Untargeted > 0 || server.Value != "" {
		server.Label = cmp.Or(askPublic, server.Label)
		d.Targets = append(d.Targets, server)
	}
	d.Least = line(otherLeastAnswer, "write.flood-other-least")
	if x.spread != nil {
		d.Sources, d.Ranges = newGrid(x.spread.Busiest), newGrid(x.spread.Ranges)
		d.Ranges.Name, d.Ranges.Label, d.Ranges.Hint = flood.FieldLeast, r.TranslateFormText("flood-ask-least"), x.spread.Advice
		for n, least := range x.spread.Least {
			d.Ranges.Rows[n].offer(strconv.FormatUint(least, 10), x.answers[flood.FieldLeast])
			d.Ranges.Rows[n].Bar = x.spread.Shares[n]
		}
		d.Ranges.HasBars = true
		if err := d.addRequestFields(r, i, x); err != nil {
			return nil, err
		}
	}
	d.showFailure(failure)
	v := floodTemplate.Show(r.TranslateFormText("flood-title"), d)
	v.Refused = failure != nil && r.Method == http.MethodPost
	return v, nil
}

// addRequestFields adds the questions of an inquiry that hold for all states, and those about the
// division.
func (d *floodPage) addRequestFields(r *request, i *session.Session, x *floodLog) error {
	g, err := i.GuideTo(r.Context(), form.Of(hotline.KindInquiry), "", form.Answers{schema.Status: x.answers[schema.Status]})
	if err != nil {
		return err
	}
	x.proposeUrgencyLocked(i.Party(), i.CurrentStatus().Attacks)
	usual := form.Answers{schema.Precedence: {x.urgency.String()}, schema.Request: {hotline.RequestStop.String()}}
	if x.counts.Marks.Status != "" {
		usual[schema.Status] = []string{} // The log names a status, so the officer must choose one.
	}
	ask := func(q guide.Question) *field {
		answer, answered := x.answers[q.Name]
		if proposal, isOurs := usual[q.Name]; isOurs && !answered {
			answer = proposal
		} else if !answered {
			answer = q.Usual
		}
		f := r.newField(i, &q, answer)
		// Untouched, these follow the log's label, or the earlier request.
		f.Proposed = !answered && (q.Name == schema.TLP || q.Name == schema.Precedence)
		return f
	}
	question := func(name string) int {
		return slices.IndexFunc(g.Questions, func(q guide.Question) bool { return q.Name == name })
	}
	for _, name := range x.asked() {
		n := question(name)
		if n < 0 {
			continue
		}
		q := g.Questions[n]
		q.Must = q.Must && name != schema.Question // There is a usual text.
		if slices.Contains(prominent, name) && name != schema.Request && name != schema.PassOn {
			d.First = append(d.First, ask(q))
		} else {
			d.More.Fields = append(d.More.Fields, ask(q))
		}
	}
	ignore := guide.Question{Field: form.Field{Name: flood.FieldIgnore, Many: true}, Label: "write.flood-ask-ignore"}
	for _, c := range g.Questions[question(schema.To)].Choices {
		if c.Answer != form.Everybody {
			ignore.Choices = append(ignore.Choices, c)
		}
	}
	newCases := guide.Question{Field: form.Field{Name: newCasesAnswer, Many: true}, Label: "write.flood-ask-new",
		Choices: []form.Choice{{Answer: "yes", Text: "say.yes"}}}
	d.More.Fields = append(d.More.Fields, ask(ignore), ask(newCases))
	return nil
}

// showFailure shows a failure, which may be nil, at its field if the page has one.
func (d *floodPage) showFailure(failure *fault.Failure) {
	if failure == nil {
		return
	}
	fields := slices.Concat(d.Period, d.First, d.More.Fields)
	if d.Questions == nil {
		fields = append(fields, d.Targets...)
	}
	names := []string{failure.Field}
	switch {
	case failure.Field == flood.FieldTargets:
		names = []string{otherTargetsAnswer, flood.FieldServer}
	case failure.Field == flood.FieldLeast && d.Spread != nil:
		fields, names = append(fields, d.Least), []string{otherLeastAnswer}
	}
	if n := slices.IndexFunc(fields, func(f *field) bool { return slices.Contains(names, f.Name) }); n >= 0 {
		fields[n].Failure, fields[n].Focus = failure, true
	} else {
		d.Failure = failure
	}
}

// submitFlood takes the choices, and goes on to the review if the officer asks for it.
func submitFlood(r *request, i *session.Session) (*web.Response, error) {
	x := r.signing.floods.find(i)
	if x == nil && r.PostForm.Get("do") != "clear" && r.PostedWords() != nil { // the log is gone
		return nil, fault.Say(hotline.CodeStale, "", "sheet-gone")
	}
	if x == nil || r.PostForm.Get("do") == "clear" {
		r.signing.floods.drop(x)
		return web.Redirect("/report/" + i.Name), nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	hadSpread := x.spread != nil
	x.takeLocked(r, i)
	// Without a script, the officer sees the counts only after this button.
	if r.PostForm.Get("do") != "review" || x.failure != nil || x.spread != nil && !hadSpread {
		return web.Redirect(floodPath(i)), nil
	}
	choice, err := x.choiceLocked()
	var review *web.Response
	if err == nil {
		review, err = r.planFlood(i, &plannedFlood{log: x, counts: x.counts, choice: choice})
	}
	if err != nil {
		return r.renderFlood(i, x, fault.Explain(err))
	}
	return review, nil
}

// plannedFlood is an act with many states that waits for its drafter or its releaser. It is its own
// only part, and the mutex of its confirmation guards it.
type plannedFlood struct {
	usualAct
	progress
	*flood.Table
	plan    *flood.Plan    // nil for the releaser
	release *flood.Release // nil for the drafter
	draft   string         // id of one of the drafts of release
	again   string         // path at which the act can be repeated

	// These allow a new plan with other ticks. log is nil unless the plan was made from one.
	log    *floodLog
	counts *flood.Log
	choice flood.Choice
}

// planFlood plans an act for the choice of p, and leads to its review.
func (r *request) planFlood(i *session.Session, p *plannedFlood) (*web.Response, error) {
	plan, err := flood.Prepare(r.Context(), i.Session, r.reviewFormatter(), p.counts, p.choice)
	if err != nil {
		return nil, err
	}
	next := &plannedFlood{Table: &plan.Table, plan: plan, log: p.log, counts: p.counts, choice: p.choice, again: floodPath(i)}
	return r.storeConfirmationAndRedirect(i, next), nil
}

// unsentFloodView leads to the review of what an earlier act has left unsent.
func unsentFloodView(r *request, i *session.Session) (*web.Response, error) {
	plan, err := flood.Resume(r.Context(), i.Session, r.reviewFormatter(), r.PathValue("name"))
	if err != nil {
		return nil, err
	}
	p := &plannedFlood{Table: &plan.Table, plan: plan, again: r.URL.Path}
	return r.storeConfirmationAndRedirect(i, p), nil
}

func discardUnsentFlood(r *request, i *session.Session) (*web.Response, error) {
	defer i.NoteSigning()
	return web.Redirect("/"), flood.Discard(i.Session, r.PathValue("name"))
}
