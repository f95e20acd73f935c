package read

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// nextStep is what a case needs from our party, in words.
type nextStep struct {
	words.CaseAction
	Text   string
	Words  string   // first words of the statement to acknowledge, the requests to answer, or ""
	Button button   // has no path if this officer cannot take the step
	Other  web.Link // a second way to take the step, or zero
	Who    string   // says who must take the step instead
}

// receivedWarning is another party's warning about an attack against which we may still have to
// defend.
type receivedWarning struct {
	Advice []string // the advice of the newest report, as sentences
}

// newReceivedWarning returns nil unless an attack on us goes on, of which we were warned.
func newReceivedWarning(r *web.Request, c *board.Case, self hotline.Party) *receivedWarning {
	for _, a := range c.Attacks {
		for _, x := range slices.Backward(a.Lists) {
			if facts := history.FactsOf(x.Body); facts != nil && casefile.IsReport(x.Kind) && a.Victim == self && a.GoesOn() {
				return &receivedWarning{r.Formatter().TranslateCodes("advice", facts.Advice)}
			}
		}
	}
	return nil
}

// maxNextSteps limits the next steps at the top of a case. Now has the others.
const maxNextSteps = 5

// withOnePassing keeps only the first action that passes news between a victim and a further state,
// so that the officer sees one such button at a time. If a later one would also meet a duty, it is
// listed as that plain duty.
func withOnePassing(actions []words.CaseAction) (kept []words.CaseAction) {
	found := false
	for _, a := range actions {
		passes := a.Step != nil && a.Step.Do.Passes()
		if passes && found {
			if a.Duty == nil {
				continue
			}
			a.Do, a.Party, a.Step = "duty", a.Duty.Peer, nil
		}
		found = found || passes
		kept = append(kept, a)
	}
	return kept
}

// rankAction returns a sort key that puts this officer's actions before those of colleagues.
func rankAction(a *words.CaseAction) int {
	if a.Allowed || a.Do == "release" {
		return 0
	}
	return 1
}

// dutyDeadline returns when the form that a duty asks for is due. It returns 0 for other actions,
// which come first.
func dutyDeadline(a *words.CaseAction) hotline.Time {
	if a.Do != "duty" {
		return 0
	}
	return a.Duty.Deadline
}

// explainSuggestedForm returns a sentence that says why filling in a form is the next step of a
// case.
func explainSuggestedForm(r *web.Request, a *words.CaseAction) string {
	party := r.Formatter().PartyName(a.Party)
	if s := a.Step; s != nil && s.Untold.LifeAtRisk {
		return r.Translate("step-risk", "party", r.Formatter().PartyName(s.Addressee()))
	}
	switch a.Do {
	case "confirm":
		return r.Translate("step-confirm", "party", party)
	case string(casefile.Replace):
		return r.Text("attention.retracted-by-us", "party", party)
	case "duty", "position", "finding":
		return r.TranslateFormText("does-" + a.Form.String())
	}
	return codebook.Sentence(r.Say("step-"+a.Do, "party", party))
}

// labelFormButtons words the buttons of the next steps that only open a form. If there are several,
// each names its form, and those for the same form also name their party and their subject.
func labelFormButtons(r *web.Request, f *casefile.File, next []nextStep) {
	var steps []*nextStep
	forms := map[hotline.Kind]int{}
	for n := range next {
		if x := &next[n]; x.Button.Path != "" && x.Button.Label == "" {
			steps = append(steps, x)
			forms[x.Form]++
		}
	}
	if len(steps) == 1 {
		steps[0].Button.Label = r.Translate("step-write")
		return
	}
	for _, x := range steps {
		x.Button.Label = codebook.Sentence(r.KindName(x.Form))
		if forms[x.Form] > 1 {
			x.nameSubject(r, f.Find(x.About))
		}
	}
}

// nameSubject tells a step from others with the same form. about is nil if it is in another case.
func (x *nextStep) nameSubject(r *web.Request, about *casefile.Statement) {
	if x.Party != "" {
		x.Button.Label += " · " + r.Formatter().PartyName(x.Party)
	}
	if about == nil {
		return
	}
	// With seconds, because a second request often follows within the minute.
	x.Button.Label += " · " + r.Isolate(about.Time.Std().Format("15:04:05 UTC"))
	var requests []string
	for _, request := range about.Requests {
		requests = append(requests, r.Fact("request", int(request)))
	}
	x.Words = strings.Join(requests, " ")
}
