package exercise

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// scriptReader validates a script file, collecting errors with their line numbers.
type scriptReader struct {
	*strict.File
	in  file
	out *Script
}

// parseDuration parses a duration in a script. An empty text yields defaultValue, or an error if
// that default is negative.
func (r *scriptReader) parseDuration(tomlKey, text string, defaultValue Millis) Millis {
	if text == "" && defaultValue >= 0 {
		return defaultValue
	}
	d, err := strict.Duration(text)
	if err != nil || d < 0 || Millis(d.Milliseconds()) > maxLength {
		r.Fault(tomlKey, "%q is no time like 90s, 15m or 1h30m, at most %s", text, maxLength)
		return 0
	}
	return Millis(d.Milliseconds())
}

func (r *scriptReader) parsePrecedence(tomlKey, text string, defaultValue hotline.Precedence) hotline.Precedence {
	if text == "" {
		return defaultValue
	}
	if p := hotline.PrecedenceByName(strings.ToUpper(strict.Bare(text))); p != 0 {
		return p
	}
	r.Fault(tomlKey, "%q is none of FLASH, IMMEDIATE, PRIORITY, ROUTINE", text)
	return defaultValue
}

func (r *scriptReader) parseHeader() {
	in, out := &r.in, r.out
	out.Name, out.Language, out.Scenario, out.Lead = in.Name, in.Language, in.Scenario,
		hotline.Party(strict.Party(in.Lead))
	if !plainName().MatchString(in.Name) {
		r.Fault("name", "name %q is not 1 to 32 of a-z, 0-9 and -, beginning with a letter", in.Name)
	}
	if n := len(strings.TrimSpace(in.Scenario)); n == 0 || n > maxScenario {
		r.Fault("scenario", "the scenario has 1 to %d bytes", maxScenario)
	}
	if !out.Lead.Valid() {
		r.Fault("lead", "lead %q is no party code", in.Lead)
	}
	for _, text := range in.With {
		p := hotline.Party(strict.Party(text))
		switch {
		case !p.Valid():
			r.Fault("with", "%q is no party code", text)
		case p == out.Lead || slices.Contains(out.With, p):
			r.Fault("with", "%s is named twice", p)
		}
		out.With = append(out.With, p)
	}
	if n := len(in.With); n == 0 || n >= hotline.MaxParties {
		r.Fault("with", "an exercise is with 1 to %d other parties", hotline.MaxParties-1)
	}
	slices.Sort(out.With)
	if out.Lasts = r.parseDuration("lasts", in.Lasts, -1); out.Lasts == 0 {
		r.Fault("lasts", "say how long the exercise lasts: it is announced")
	}
	out.Grace = r.parseDuration("grace", in.Grace, 0)
}

// parseScenarioFacts parses the scenario's coded facts, which are named as in the specification.
func (r *scriptReader) parseScenarioFacts() {
	in, f := &r.in.Facts, &r.out.Facts
	// Start from the codes that mean "not assessed"; the script overrides them.
	*f = hotline.Facts{Nature: 3, Category: 5, Relation: 4, Actor: 1, State: 1, Networks: in.Networks}
	code := func(set, given string) int {
		i := slices.Index(hotline.FactCodes[set], given)
		if i < 0 {
			r.Fault("facts", "%s %q is not one of %s", set, given, strings.Join(hotline.FactCodes[set], ", "))
		}
		return i + 1
	}
	for _, c := range []struct {
		set, given string
		to         *uint8
	}{{"nature", in.Nature, &f.Nature}, {"category", in.Category, &f.Category}, {"relation", in.Relation, &f.Relation},
		{"actor", in.Actor, &f.Actor}, {"state", in.State, &f.State}} {
		if c.given != "" {
			*c.to = uint8(code(c.set, c.given))
		}
	}
	for _, s := range in.Sectors {
		f.Sectors = append(f.Sectors, uint16(code("sector", s)))
	}
	slices.Sort(f.Sectors)
	if r.Sound() {
		if err := f.Validate(); err != nil {
			r.Fault("facts", "%v", err)
		}
	}
}

func (r *scriptReader) parseSteps() {
	usual := r.parsePrecedence("precedence", r.in.Precedence, hotline.Immediate)
	if n := len(r.in.Steps); n == 0 || n > maxSteps {
		r.Fault(fmt.Sprintf("step[%d]", maxSteps), "a script has 1 to %d steps", maxSteps)
		return
	}
	hasInjects := slices.ContainsFunc(r.in.Steps, func(x stepFile) bool { return Action(x.Do) == Inject })
	for i := range r.in.Steps {
		in, path := &r.in.Steps[i], fmt.Sprintf("step[%d]", i)
		x := Step{ID: in.ID, Party: hotline.Party(strict.Party(in.Party)), Do: Action(in.Do), Of: in.Of, Text: in.Text,
			At:         r.parseDuration(path+".at", in.At, -1),
			Precedence: r.parsePrecedence(path+".precedence", in.Precedence, usual)}
		x.Log = in.Log
		x.ByHand = x.Do == Confirm || hasInjects && x.Do.Kind() != 0 && strings.TrimSpace(x.Text) == ""
		for _, p := range in.To {
			x.To = append(x.To, hotline.Party(strict.Party(p)))
		}
		x.To = slices.Compact(slices.Sorted(slices.Values(x.To)))
		r.checkStep(path, i, &x)
		r.out.Steps = append(r.out.Steps, x)
	}
}

// checkStep checks one step against the steps before it.
func (r *scriptReader) checkStep(path string, i int, x *Step) {
	known, ok := actions[x.Do]
	switch {
	case !stepName().MatchString(x.ID):
		r.Fault(path+".id", "id %q is not 1 to 16 of a-z, 0-9 and -, beginning with a letter", x.ID)
	case r.out.Step(x.ID) != nil:
		r.Fault(path+".id", "there is a step %s already", x.ID)
	}
	if !ok {
		r.Fault(path+".do", "%q is nothing that can be done; known are %s", x.Do,
			joinNames(slices.Sorted(maps.Keys(actions))))
		return
	}
	if !slices.Contains(r.out.Parties(), x.Party) {
		r.Fault(path+".party", "%q takes no part", x.Party)
	}
	isDetection := func(earlier Step) bool { return earlier.Do == Detect }
	switch {
	case x.Do == Detect && slices.ContainsFunc(r.out.Steps, isDetection):
		r.Fault(path+".do", "an exercise with a detect has no other")
	case i == 0 && x.At != 0:
		r.Fault(path+".at", "the first step is at 0s: all other times are counted from it")
	case i > 0 && x.At < r.out.Steps[i-1].At:
		r.Fault(path+".at", "write the steps in the order of their times")
	case x.At > r.out.Lasts:
		r.Fault(path+".at", "the exercise is over by then")
	}
	if known.words && !x.ByHand && strings.TrimSpace(x.Text) == "" {
		r.Fault(path, "%s needs a text", x.Do)
	}
	if len(x.Text) > hotline.MaxText/2 || x.Do == Alert && len(strings.Fields(x.Text)) > hotline.MaxAlertWords-2 ||
		x.Do == Inquiry && len(x.Text) > 1900 {
		r.Fault(path+".text", "the text is too long for %s", x.Do)
	}
	switch {
	case x.Log != "" && x.Do != Inject:
		r.Fault(path+".log", "only an inject has a log")
	case len(x.Log) > maxLog:
		r.Fault(path+".log", "a log has at most %d bytes", maxLog)
	}
	r.checkAddressees(path, x)
	r.checkStepReference(path, x)
}

func (r *scriptReader) checkAddressees(path string, x *Step) {
	if x.To != nil && x.Do != Alert && x.Do != Inquiry && x.Do != Text {
		r.Fault(path+".to", "only alert, inquiry and text name their addressees")
	}
	for _, p := range x.To {
		if p == x.Party || !slices.Contains(r.out.Parties(), p) {
			r.Fault(path+".to", "%q is none of the other parties", p)
		}
	}
}

// checkStepReference checks the reference of a step to another step.
func (r *scriptReader) checkStepReference(path string, x *Step) {
	of := r.out.Step(x.Of)
	if x.Of == "" && actions[x.Do].opens || of != nil && of.Do == Inject {
		r.checkOpeningStep(path, x, of)
		return
	}
	if x.Do == Detect {
		r.Fault(path+".of", "a detection refers to nothing, or to an inject")
		return
	}
	if of == nil {
		r.Fault(path+".of", "of %q is no step before this one", x.Of)
		return
	}
	allowed := actions[x.Do].of
	switch {
	case allowed != nil && !slices.Contains(allowed, of.Do):
		r.Fault(path+".of", "%s refers to %s, and %s is %s", x.Do, joinNames(allowed), of.ID, of.Do)
	case allowed != nil && x.Do != Reply && x.Party != of.Party:
		r.Fault(path+".party", "only %s, which has made %s, can %s", of.Party, of.ID, x.Do)
	case x.Do == Confirm && x.Party == of.Party:
		r.Fault(path+".of", "confirm refers to the other party's statement that reports the end")
	case x.Do == Reply && !slices.Contains(r.out.To(of), x.Party), allowed == nil && of.Party != x.Party &&
		!slices.Contains(r.out.To(of), x.Party):
		r.Fault(path+".of", "%s is not sent to %s", of.ID, x.Party)
	case allowed == nil && of.Do.Kind() != 0 && !of.Do.Kind().Rules().Delivered, of.Do == Silence:
		r.Fault(path+".of", "%s of step %s, which sends nothing to another party", x.Do, of.ID)
	case (x.Do == Acknowledge || x.Do == Silence) && (of.Party == x.Party || !of.Do.mustBeAcknowledged()):
		r.Fault(path+".of", "%s owes no acknowledgement of %s", x.Party, of.ID)
	}
}

// checkOpeningStep checks a step that refers to an inject, or to nothing if inject is nil.
func (r *scriptReader) checkOpeningStep(path string, x, inject *Step) {
	switch {
	case inject != nil && (!actions[x.Do].opens || x.Do == Inject):
		r.Fault(path+".of", "%s refers to a statement, and %s is an inject", x.Do, inject.ID)
	case inject != nil && inject.Party != x.Party:
		r.Fault(path+".of", "the inject %s is for %s", inject.ID, inject.Party)
	case x.Do == Alert && !x.ByHand:
		r.Fault(path+".of", "an alert with a text refers to assess; after an inject, leave the text to the officers")
	}
}

func (r *scriptReader) parseExpectations() {
	for i := range r.in.Expect {
		in, path := &r.in.Expect[i], fmt.Sprintf("expect[%d]", i)
		x := Expectation{Of: in.Of, From: hotline.Party(strict.Party(in.From)), Is: Event(in.Is),
			Within:     r.parseDuration(path+".within", in.Within, 0),
			Precedence: r.parsePrecedence(path+".precedence", in.Precedence, 0)}
		r.checkExpectation(path, &x)
		r.out.Expect = append(r.out.Expect, x)
	}
	if n := len(r.in.Expect); n == 0 || n > maxExpected {
		r.Fault("expect", "a script has 1 to %d expectations: without one there is nothing to evaluate", maxExpected)
	}
}

func (r *scriptReader) checkExpectation(path string, x *Expectation) {
	of := r.out.Step(x.Of)
	switch {
	case of == nil || actions[of.Do].kind == 0:
		r.Fault(path+".of", "of %q is no step with a statement", x.Of)
		return
	case !slices.Contains(events, x.Is):
		r.Fault(path+".is", "%q is none of %s", x.Is, joinNames(events))
		return
	case x.Is == Tendered && x.From != of.Party:
		r.Fault(path+".from", "%s is the statement of %s", of.ID, of.Party)
	case x.Is != Tendered && !slices.Contains(r.out.To(of), x.From):
		r.Fault(path+".from", "%s is not sent to %q", of.ID, x.From)
	case (x.Is == Acknowledged || x.Is == Escalated) && !of.Do.mustBeAcknowledged(), x.Is == Replied && of.Do != Inquiry:
		r.Fault(path+".is", "no party owes that for %s", of.Do)
	case (x.Is == Tendered || x.Is == Escalated) && x.Within == 0:
		r.Fault(path, "say within which time it is to be %s", x.Is)
	}
}

func joinNames[T ~string](of []T) string { return strings.Join(hotline.Strings(of), ", ") }
