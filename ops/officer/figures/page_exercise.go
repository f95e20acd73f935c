package figures

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// addExercise makes a page the after-action report.
func (w pageWriter) addExercise(p *Page) {
	f, a := w.figures, w.figures.Exercise
	p.Status = w.Status(hotline.Exercise)
	p.Label = hotline.StrictestTLP(p.Label, a.of.Label)
	parties := w.List(seq.Map(a.Parties, func(p hotline.Party) string { return w.Isolate(w.Named(string(p))) }))
	p.Span = strings.Join([]string{w.Isolate(a.of.Title(w.Book)), parties,
		w.Text("report.period", "from", minuteOf(f.From), "to", minuteOf(f.Until))}, " · ")
	p.Notes = []string{w.say("legend"), w.say("method"), w.say("only-exercise")}
	if !a.IsOver {
		p.Warnings = append(p.Warnings, w.say("running"))
	}
	if a.StoppedBy != "" {
		p.Warnings = append(p.Warnings, w.say("stopped", "party", string(a.StoppedBy), "time", minuteOf(f.Until)))
	}
	if a.of.Script == nil {
		p.Warnings = append(p.Warnings, w.say("no-script"))
	}

	late, missed := a.count(exercise.Late), a.count(exercise.Missing)
	result := w.say("expected-result", "met", strconv.Itoa(a.count(exercise.Met)), "late", strconv.Itoa(late),
		"missed", strconv.Itoa(missed), "open", strconv.Itoa(a.count(exercise.Open)))
	// The convention's deadlines are in the tables. Here they would seem to contradict the
	// script's.
	p.Summary = []Sentence{{result, late+missed > 0}}
	if notDue, elsewhere := a.count(exercise.NotDue), a.count(exercise.Unseen); notDue+elsewhere > 0 {
		rest := w.say("not-judged", "early", strconv.Itoa(notDue), "elsewhere", strconv.Itoa(elsewhere))
		p.Summary = append(p.Summary, Sentence{rest, false})
	}
	p.Tables = slices.Insert(p.Tables, 0, w.injects(a), w.expectations(a))
}

func (w pageWriter) injects(a *AfterAction) *Table {
	t := &Table{ID: "injects", Heading: w.say("injects"),
		Columns: []string{w.say("appeared"), w.say("who"), w.say("took"), w.say("inject")}}
	for _, x := range a.Injects {
		appeared, who, took := Cell{Text: w.say("not-appeared")}, Cell{Text: nothing}, Cell{Text: nothing}
		if x.Appeared != 0 {
			appeared.Text = w.Isolate(x.Appeared.Std().Format(time.TimeOnly))
			who = Cell{w.say("nobody"), a.IsOver}
		}
		if x.IsDone {
			who, took = Cell{Text: w.Isolate(x.By)}, Cell{Text: w.length(x.Took, false)}
		}
		text := prose.OneLine(strings.Join(strings.Fields(a.of.Script.Say(w.Book, x.text)), " "))
		t.Lines = append(t.Lines, Line{Cells: []Cell{appeared, who, took, {Text: w.Isolate(text)}}})
	}
	return t
}

// outcomeCodes gives the codebook's word for each outcome.
var outcomeCodes = map[exercise.Outcome]string{exercise.Met: "in-time", exercise.Late: "late",
	exercise.Missing: "not-done", exercise.Open: "running"}

func (w pageWriter) outcome(x *Expectation) string {
	switch {
	case x.Outcome == exercise.NotDue:
		return w.say("not-due")
	case x.Outcome == exercise.Unseen && x.isDone:
		return w.say("done-there", "party", string(x.Party))
	case x.Outcome == exercise.Unseen:
		return w.say("judged-there", "party", string(x.Party))
	}
	return w.Word("outcome", outcomeCodes[x.Outcome])
}

func (w pageWriter) expectations(a *AfterAction) *Table {
	t := &Table{ID: "expectations", Heading: w.say("expectations"),
		Columns: []string{"", w.say("allowed"), w.say("who"), w.say("took"), w.say("result")}}
	for _, x := range a.Expectations {
		what := w.Kind(x.kind)
		if x.confirmsEnd {
			what = w.Word("confirmation", "ended")
		}
		if x.precedence != 0 {
			what += " (" + w.Precedence(x.precedence) + ")"
		}
		allowed, who, took := nothing, nothing, nothing
		if x.Allowed != 0 {
			allowed = w.length(x.Allowed, false)
		}
		if x.By != "" {
			who = w.Isolate(x.By)
		}
		if x.isDone && x.Outcome != exercise.Unseen {
			took = w.length(x.Took, false)
		}

		result := Cell{w.outcome(&x), x.Outcome == exercise.Late || x.Outcome == exercise.Missing}
		t.Lines = append(t.Lines, Line{Cells: []Cell{{Text: w.say("is-"+string(x.Is), "party", string(x.Party), "what", what)},
			{Text: allowed}, {Text: who}, {Text: took}, result}})
	}
	return t
}
