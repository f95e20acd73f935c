package flood

import (
	"context"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/seq"
)

// Paste is a pasted text that is read as the log of a flood.
type Paste struct {
	Reading Reading
	Log     *Log
	// Choice holds what the officer has answered so far. As for a file, it has no least count.
	Choice Choice
}

// ReadPaste reads the text among the answers to a form as [Read] reads a file, if one request
// cannot hold it: it has sources of several states, or more than fit. Otherwise it returns nil, and
// so it does for a text that only a single request can carry, such as one without times.
//
// subjectID is the hit of the form, or "".
func ReadPaste(ctx context.Context, s *officer.Session, subjectID string, given form.Answers) (*Paste, error) {
	isBound := func(name string) bool { return given.Text(name) != "" }
	if subjectID != "" || slices.ContainsFunc([]string{schema.Onward, schema.Re, schema.Case, schema.WholeBody}, isBound) {
		return nil, nil
	}
	a, err := s.Composer().ReadAttack(ctx, hotline.KindInquiry, "", given)
	if err != nil || a.FloodFrom == nil || a.Asks() {
		return nil, err
	}
	p := &Paste{Choice: choiceFrom(a, given)}
	if !seq.Covers(a.FloodFrom, p.Choice.To) {
		return nil, nil // The officer asks a state that a flood would leave out.
	}

	for _, text := range a.AsLogs(given) {
		// A last line without its end would pass for one that is cut off.
		open := func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text + "\n")), nil }
		p.Reading = Reading{Open: open, marks: a.Marks()}
		if p.Log, err = Read(ctx, s, p.Reading); err != nil {
			return nil, err
		}
		if p.Log.Counted+p.Log.Held > 0 {
			return p, nil
		}
	}
	return nil, nil
}

// choiceFrom keeps those answers to another form that a request to each state can have.
func choiceFrom(a *guide.Attack, given form.Answers) Choice {
	c := Choice{Answers: form.Answers{}}
	if a.OnUs {
		c.Targets.Chosen = a.Targets.Addresses
	}
	for _, code := range seq.Without(form.NonEmptyValues(given, schema.To), form.Everybody) {
		for party := range strings.SplitSeq(code, ",") {
			c.To = append(c.To, hotline.Party(strings.ToUpper(strings.TrimSpace(party))))
		}
	}

	for _, x := range form.Of(hotline.KindInquiry).Fields() {
		if list := form.NonEmptyValues(given, x.Name); len(list) > 0 && !slices.Contains(setByState, x.Name) {
			c.Answers[x.Name] = list
		}
	}
	if words := form.NonEmptyValues(given, schema.Text); len(words) > 0 {
		c.Answers[schema.Question] = slices.Concat(c.Answers[schema.Question], words)
	}
	// The indicators go to each state, so they must not repeat a source.
	if list := c.Answers[schema.Indicator]; list != nil {
		c.Answers[schema.Indicator] = seq.Without(strings.Split(strings.Join(list, "\n"), "\n"), a.Sources.Addresses...)
	}
	return c
}
