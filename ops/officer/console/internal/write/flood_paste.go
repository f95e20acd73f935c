package write

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
)

// This file leads from a pasted flood to the form that a file would open. The form with the paste
// stays saved until the flood is signed, because the console holds a log only for a while.

// floodInForm leads to the choices of a flood if a request or an addition has one. Otherwise it
// returns nil.
func (r *request) floodInForm(i *session.Session, u *session.UnsentForm) (*web.Response, error) {
	switch {
	case u.Change == session.AddForm:
		return r.addFlood(i, u, u.About)
	case u.Kind == hotline.KindInquiry.String():
		return r.beginFlood(i, u)
	}
	return nil, nil
}

// beginFlood is floodInForm for a form from which the officer asks other states to stop.
func (r *request) beginFlood(i *session.Session, from *session.UnsentForm) (*web.Response, error) {
	p, err := flood.ReadPaste(r.Context(), i.Session, from.About, from.Answers)
	if p == nil {
		return nil, err
	}
	return r.holdPaste(i, p, from, ""), nil
}

// addFlood is floodInForm for an addition to the case of a statement. That case has one state, and
// the flood gives each state its news in its own.
func (r *request) addFlood(i *session.Session, from *session.UnsentForm, statement string) (*web.Response, error) {
	isOfHit := from.Kind == session.DoorForm && from.About != ""
	if isOfHit || !i.MaySignKind(hotline.KindInquiry) {
		return nil, nil
	}
	// An addition inherits its other answers from a case, and they are not for all states.
	given := form.Answers{}
	for _, name := range slices.Concat(endFields, []string{schema.Observation, schema.Text, schema.TLP, schema.Releaser}) {
		given[name] = from.Answers[name]
	}
	if from.Kind == session.DoorForm {
		given = from.Answers
	}
	p, err := flood.ReadPaste(r.Context(), i.Session, "", given)
	if p == nil {
		return nil, err
	}

	_, in, err := i.Reader().FindCase(r.Context(), statement)
	if err != nil {
		return nil, err
	}
	f, err := i.Reader().FileOfCase(r.Context(), *in)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(f.Attacks(), func(a casefile.Attack) bool { return a.Victim == i.Party() && !a.PassedOn }) {
		return nil, nil
	}
	return r.holdPaste(i, p, from, in.Key()), nil
}

// holdPaste makes a paste the log that the officer works on. caseKey is as in continueFlood.
func (r *request) holdPaste(i *session.Session, p *flood.Paste, from *session.UnsentForm, caseKey string) *web.Response {
	x := &floodLog{in: i, reading: p.Reading, counts: p.Log, answers: form.Answers{}, pastedIn: from, to: p.Choice.To}
	x.continueFlood(i, caseKey)
	earlierLabel := x.answers[schema.TLP]
	maps.Copy(x.answers, p.Choice.Answers)
	if earlierLabel != nil && web.NarrowLabel(earlierLabel[0]) < web.NarrowLabel(x.answers.Text(schema.TLP)) {
		x.answers[schema.TLP] = earlierLabel
	}
	x.further = slices.DeleteFunc(slices.Sorted(maps.Keys(p.Choice.Answers)), func(name string) bool {
		return slices.Contains(requestAnswers, name)
	})
	if targets := p.Choice.Targets.Chosen; targets != nil {
		x.earlier = nil
		x.proposeTargets(targets, p.Log.BusiestTargets(r.Book))
	}
	return r.holdLog(i, x)
}

// proposeTargets ticks those of some targets that the form offers, and types the others.
func (x *floodLog) proposeTargets(targets []string, offered flood.Grid) {
	var typed []string
	for _, target := range targets {
		if slices.ContainsFunc(offered, func(row []string) bool { return row[0] == target }) {
			x.answers[flood.FieldTargets] = append(x.answers[flood.FieldTargets], target)
		} else {
			typed = append(typed, target)
		}
	}
	x.answers[otherTargetsAnswer] = []string{strings.Join(typed, ", ")}
}
