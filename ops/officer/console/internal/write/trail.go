package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// preparePassing prepares what the button "Pass it on" sends to a party. where names that party,
// and the statement that the step is about. The case is read again, so that an old page passes on
// nothing that is outdated.
func (r *request) preparePassing(i *session.Session, where form.Answers) ([]*newStatement, error) {
	about, in, err := i.Reader().FindCase(r.Context(), where.Text(schema.Case))
	if err != nil {
		return nil, err
	}
	c, err := i.Reader().Case(r.Context(), &i.Cases, *in, 0)
	if err != nil {
		return nil, err
	}
	n := slices.IndexFunc(c.Next, func(a words.CaseAction) bool {
		return a.Step != nil && a.Step.Do.Passes() && a.About == about.ID && string(a.Step.Addressee()) == where.Text(schema.To)
	})
	if n < 0 {
		return nil, fault.Say(hotline.CodeStale, "", "nothing-to-pass")
	}
	step, a := c.Next[n].Step, form.Answers{schema.To: where[schema.To], schema.Case: where[schema.Case]}
	switch {
	case step.Do == casefile.AskPermission:
		return r.prepareWord(i, hotline.KindText, withEnglishText(a, prose.English("write.asks-permission")), 0)
	case step.Do == casefile.PassBack:
		return r.prepareForVictim(i, step, a, leavesSourcesToUs(i, c, step))
	case step.Form == hotline.KindInquiry:
		return r.prepareRequest(i, a)
	}
	s, err := r.prepareForFurtherState(i, step, a)
	if err == nil && step.Untold.Request {
		return r.addRequestUnlessDrafted(i, s, where)
	}
	return s, err
}

// leavesSourcesToUs reports whether the attack of a step has sources that no further state covers.
func leavesSourcesToUs(i *session.Session, c *board.Case, step *casefile.Step) bool {
	return slices.ContainsFunc(c.Attacks, func(a casefile.Attack) bool {
		return a.Victim == step.Addressee() && i.Reader().Territory().LeftBeside(c.File, &a) != nil
	})
}

// prepareForFurtherState prepares the message that tells a further state what the victim has said:
// whether the traffic continues, any new sources, and any risk to life.
func (r *request) prepareForFurtherState(i *session.Session, step *casefile.Step, a form.Answers) ([]*newStatement, error) {
	untold, kind := &step.Untold, hotline.KindText
	if untold.LifeAtRisk {
		withEnglishText(a, casefile.PhraseLives)
	}
	switch {
	case untold.Says != 0:
		kind = fillVictimsWord(i, a, untold.Says)
	case untold.Traffic:
		kind = hotline.KindInformation
		withEnglishText(a, prose.English("write.passes-sources"))
	}
	if a[schema.Language] == nil {
		a[schema.Language] = []string{string(r.Language())}
	}
	if kind == hotline.KindInformation {
		a[schema.Onward] = []string{step.Origin.String()} // copies the victim's new traffic
	}
	return r.prepareWord(i, kind, a, untold.Label)
}

// prepareForVictim prepares a message that tells the victim what a further state has said. It is
// for news that is no outcome of a request, and for outcomes that come after our last reply. New
// traffic is sent as observations, so that the victim's desk drops our earlier answer. Their target
// addresses are in our networks, so we leave them out.
func (r *request) prepareForVictim(i *session.Session, step *casefile.Step, a form.Answers, isPart bool) ([]*newStatement, error) {
	kind, word := hotline.KindText, step.Untold.Word
	isTraffic := word.Means == casefile.NamesSource || word.Means == casefile.NamesTraffic
	if isTraffic && i.MaySignKind(hotline.KindInformation) {
		kind = hotline.KindInformation
		for _, row := range history.TrafficOf(word.Body).WithoutTargets().Rows {
			a[schema.Observation] = append(a[schema.Observation], row.String())
		}
	}
	return r.prepareWord(i, kind, withEnglishText(a, prose.PassedBack(step, isPart)), step.Untold.Label)
}
