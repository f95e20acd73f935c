package figures

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
)

// AfterAction says what an exercise asked of the officers, and what they did.
type AfterAction struct {
	ID      hotline.ID      `json:"id"`             // of the announcement
	Name    string          `json:"name,omitempty"` // of the script; absent if this desk lacks it
	Parties []hotline.Party `json:"parties"`
	IsOver  bool            `json:"over"`
	// StoppedBy is the party that has stopped or ended it before its time, if any.
	StoppedBy hotline.Party `json:"stopped_by,omitempty"`
	// Injects holds those of our party. Our log cannot show when another party saw its own.
	Injects      []Inject      `json:"injects"`
	Expectations []Expectation `json:"expectations"`

	of *exercise.Exercise
}

// Inject says how our officers reacted to an inject.
type Inject struct {
	Step     string       `json:"step"`
	Appeared hotline.Time `json:"appeared,omitempty"` // absent if it has not
	IsDone   bool         `json:"done"`               // we have sent what the script has after it
	By       string       `json:"by,omitempty"`
	Took     hotline.Time `json:"took_ms,omitempty"`

	text string
}

// Expectation is the result of [exercise.Evaluate] for one expectation.
type Expectation struct {
	Step    string           `json:"step"`
	Party   hotline.Party    `json:"party"` // which had to act
	Is      exercise.Event   `json:"is"`
	Outcome exercise.Outcome `json:"outcome"`
	By      string           `json:"by,omitempty"`
	Took    hotline.Time     `json:"took_ms,omitempty"`
	Allowed hotline.Time     `json:"allowed_ms,omitempty"`

	isDone      bool
	confirmsEnd bool               // the statement is the victim's word that the traffic has ended
	kind        hotline.Kind       // of the statement that it is about
	precedence  hotline.Precedence // which that must have, or 0
}

// ReadExercise returns the figures of the exercise whose announcement has an id. given are scripts
// that this desk may not have kept.
func ReadExercise(ctx context.Context, log *cases.Reader, id string, given ...*exercise.Script) (*Figures, error) {
	r, err := newReader(ctx, log, hotline.Exercise)
	if err != nil {
		return nil, err
	}
	e, err := log.Exercise(ctx, form.StripPartyPrefix(form.PlainID(id)), given...)
	if err != nil {
		return nil, err
	}
	f, record := r.figures, &e.Record
	f.Period = Period{e.From, max(e.From+1, cmp.Or(record.Closed, e.Until))}
	f.IsPartial = record.IsPartial
	f.Exercise = newAfterAction(e, &log.Documents.ConventionAt(record.Now).Terms)

	if err := r.completeCases(ctx, record.Cases); err != nil {
		return nil, err
	}
	for _, st := range record.Statements {
		if err := r.addStatement(ctx, st.ID); err != nil {
			return nil, err
		}
	}
	for _, st := range record.Statements {
		if st.IsAfterEnd {
			delete(r.entries, st.ID)
		}
	}
	r.until = record.Played().Now
	waits, err := r.findWaits(ctx, func(d history.Draft) bool {
		isInWindow := d.Since >= f.From && d.Since < f.Until
		return isInWindow || slices.Contains(record.Cases, *cmp.Or(d.Statement.InCase(), new(hotline.CaseID)))
	})
	if err != nil {
		return nil, err
	}
	f.count(waits, r.getsOfficers())
	return f, nil
}

func newAfterAction(e *exercise.Exercise, terms *hotline.Terms) *AfterAction {
	a := &AfterAction{ID: e.ID, Parties: e.Parties(), IsOver: e.IsOver(e.Record.Now), of: e,
		Injects: []Inject{}, Expectations: []Expectation{}}
	if e.Record.IsStopped {
		a.StoppedBy = e.Stopped.Party
	}
	if e.Script != nil {
		a.Name = e.Script.Name
		a.addInjects()
	}
	for _, r := range exercise.Evaluate(e.Script, &e.Record, terms).Results {
		x := Expectation{Step: r.Of, Party: r.From, Is: r.Is, Outcome: r.Outcome, By: r.By, Took: r.Took(),
			isDone: r.At != 0, kind: a.kindOf(&r), precedence: r.Precedence}
		x.confirmsEnd = e.Script != nil && e.Script.Step(r.Of).Do == exercise.Confirm
		if r.Outcome == exercise.Unseen && !r.Statement.IsZero() {
			x.isDone, x.By = true, a.statement(r.Statement).By
		}
		if r.Since != 0 && r.Due != 0 {
			x.Allowed = r.Due - r.Since
		}
		x.Allowed = cmp.Or(x.Allowed, hotline.Time(r.Within))
		a.Expectations = append(a.Expectations, x)
	}
	return a
}

func (a *AfterAction) addInjects() {
	shown := a.of.Injects(a.of.Record.Now)
	for _, step := range a.of.Script.Steps {
		if step.Do != exercise.Inject || step.Party != a.of.Record.Party {
			continue
		}
		x := Inject{Step: step.ID, text: step.Text}
		if n := slices.IndexFunc(shown, func(s exercise.ShownInject) bool { return s.ID == step.ID }); n >= 0 {
			x.Appeared, x.IsDone = shown[n].Appeared, shown[n].IsDone
			if done := shown[n].DoneWith; x.IsDone {
				x.By, x.Took = done.By, max(0, done.At-x.Appeared)
			}
		}
		a.Injects = append(a.Injects, x)
	}
}

func (a *AfterAction) kindOf(r *exercise.Result) hotline.Kind {
	if script := a.of.Script; script != nil {
		return script.Step(r.Of).Do.Kind()
	}
	return a.statement(r.Statement).Kind
}

// statement returns one that a result names.
func (a *AfterAction) statement(id hotline.ID) *exercise.Statement {
	list := a.of.Record.Statements
	return &list[slices.IndexFunc(list, func(st exercise.Statement) bool { return st.ID == id })]
}

// count returns how many expectations have an outcome.
func (a *AfterAction) count(o exercise.Outcome) (n int) {
	for _, x := range a.Expectations {
		if x.Outcome == o {
			n++
		}
	}
	return n
}
