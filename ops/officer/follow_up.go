package officer

import (
	"context"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
)

// A report's rows are its sender's whole present list. So a follow-up begins with what its
// addressees were told, and a value leaves that list only if the officer names it.

// isFollowUp reports whether a kind is one of the reports that follow an alert.
func isFollowUp(k hotline.Kind) bool { return casefile.IsReport(k) && !casefile.IsAlert(k) }

// followUpFields returns the form fields that take values out of a report.
func followUpFields(k hotline.Kind) (list []Field) {
	if k == hotline.KindSupplement {
		list = append(list, Field{Name: "wrong", Many: true,
			Help: "address or indicator that was wrong, may be given again: retracts each report that lists it, " +
				"and sends the rest again"})
	}
	if k == hotline.KindSupplement || k == hotline.KindFinal {
		list = append(list, Field{Name: "remove", Many: true,
			Help: "address or indicator that is no longer listed, may be given again; readers keep it, marked so"})
	}
	return list
}

// alertToFollow returns our newest standing alert in a case. It refuses if our alerts went to
// different parties, because each may hold addresses that the others must not get.
func alertToFollow(c *history.Case) (*history.Entry, error) {
	var alerts []*history.Entry
	var choices []string
	for _, e := range slices.Backward(c.Alerts()) {
		if !slices.ContainsFunc(alerts, func(newer *history.Entry) bool { return slices.Equal(newer.To, e.To) }) {
			alerts, choices = append(alerts, e), append(choices, e.ID.Short()+" ("+view.JoinParties(e.To)+")")
		}
	}
	switch len(alerts) {
	case 0:
		return nil, Say(hotline.CodeReference, "hotline inbox --kind alert lists the alerts", "no-alert", "case", &c.ID)
	case 1:
		return alerts[0], nil
	}
	return nil, Say(hotline.CodeReference, "hotline case lists the alerts: give the id of one",
		"several-alerts", "list", strings.Join(choices, ", "))
}

// inheritTold returns a body with the facts and rows that the addressees of a follow-up were last
// told, so that it does not undo a correction. If they were told nothing, it returns fallback.
func (s *Composer) inheritTold(ctx context.Context, m *Message, fallback hotline.Body) (hotline.Body, error) {
	c, err := s.caseOf(ctx, m)
	if err != nil {
		return nil, err
	}
	if m.told = c.Told(m.To, m.chosenTLP); m.told == nil {
		return fallback, nil
	}
	if m.TLP = hotline.StrictestTLP(m.TLP, m.told.TLP); m.told.Withheld {
		m.addRemark("stricter-left-out")
	}
	return m.told.Body(), nil
}

// addToEarlierLists returns the answers of a command line with the indicators and networks that the
// addressees of a follow-up have already. A form shows these for editing, but a flag only adds.
func (s *Composer) addToEarlierLists(ctx context.Context, f *Form, subjectID string, a Answers) (Answers, error) {
	if a.Text("indicator")+a.Text("network") == "" {
		return a, nil
	}
	m := f.newMessage()
	m.chosenTLP = a.chosenTLP()
	if _, err := s.copyHeaderFromSubject(ctx, f, m, subjectID); err != nil || m.told == nil {
		return a, err
	}
	a = maps.Clone(a)
	for name, earlier := range map[string][]string{"indicator": m.told.Facts.Indicators, "network": m.told.Facts.Networks} {
		if given := a.nonEmptyValues(name); len(given) > 0 {
			a[name] = slices.Concat(earlier, slices.DeleteFunc(given, func(text string) bool {
				return slices.Contains(earlier, text)
			}))
		}
	}
	return a, nil
}

// toldChoices returns the addresses and indicators that a follow-up would repeat.
func (m *Message) toldChoices() []Choice {
	list := []Choice{}
	if m.told == nil {
		return list
	}
	var values []string
	for _, row := range m.told.Traffic.Rows {
		values = append(values, row.Source)
	}
	for _, row := range m.told.Traffic.Rows {
		values = append(values, row.Target)
	}
	for _, value := range slices.Concat(values, m.told.Facts.Indicators, m.told.Facts.Networks) {
		if value != "" && !reading.IsRowNote(value) && !slices.Contains(list, Choice{Answer: value}) {
			list = append(list, Choice{Answer: value})
		}
	}
	return list
}

// takeOutValues removes the values under "wrong" and "remove" from what a follow-up inherits and
// from the lists among its answers, and plans the retractions that clear the wrong ones.
func (m *Message) takeOutValues(a Answers, inherited hotline.Body) (Answers, hotline.Body, error) {
	wrong := plan.Values(slices.Compact(slices.Sorted(slices.Values(a.nonEmptyValues("wrong")))))
	all := slices.Concat(wrong, a.nonEmptyValues("remove"))
	if len(all) == 0 {
		return a, inherited, nil
	}
	for _, name := range []string{"wrong", "remove"} {
		for _, value := range a.nonEmptyValues(name) {
			if m.told == nil || !slices.ContainsFunc(plan.Correct(m.known.Case, m.To, plan.Values{value}).Retract,
				func(e *history.Entry) bool { // what stands only in words can be wrong, but is on no list
					return name == "wrong" || len(plan.Values{value}.ListedIn(e.Statement, e.Body)) > 0
				}) {
				return nil, nil, withHint(SayWrong(name, "not-listed", "text", view.OneLine(value)),
					"hotline show "+m.Re.Short()+" lists the addresses of the case")
			}
		}
	}
	if a.Text("body") != "" {
		return nil, nil, SayWrong("", "no-body-to-correct")
	}
	rest := all.RemoveFrom(*m.told)
	wrong.MarkFacts(&rest.Facts)
	a = maps.Clone(a)
	proposed := answersFromFacts(&m.told.Facts)
	for _, name := range []string{"title", "measures", "help-offered"} {
		if a.Text(name) == proposed.Text(name) {
			delete(a, name) // the form has only repeated it, so it is inherited
		}
	}
	for _, name := range []string{"indicator", "network"} {
		if list, ok := a[name]; ok {
			a[name] = slices.DeleteFunc(slices.Clone(list), func(text string) bool {
				return all.Match(&indicators.Listing{Indicator: text})
			})
		}
	}
	if len(wrong) == 0 && len(rest.Traffic.Rows) == 0 && len(m.told.Traffic.Rows) > 0 && a.Text("observation") == "" {
		m.addRemark("rows-all-removed")
	}
	if i := slices.IndexFunc(m.known.Case.Alerts(), func(e *history.Entry) bool {
		return history.Overlap(e.To, m.To) && e.Label() > m.TLP
	}); i >= 0 && len(all) > len(wrong) {
		m.addRemark("removal-unseen", "tlp", m.known.Case.Alerts()[i].Label().String())
	}
	m.correction = correction{plan.Correct(m.known.Case, m.To, wrong), wrong}
	return a, rest.Body(), nil
}

// fitQuestionsToCase offers a follow-up's own values for taking out, and asks of an inquiry that is
// passed on for the address to which the trail leads.
func (g *Guide) fitQuestionsToCase() {
	for i := range g.Questions {
		switch q := &g.Questions[i]; {
		case q.Name == "wrong" || q.Name == "remove":
			q.Choices = g.Message.toldChoices()
		case q.Name == "observation" && g.onward != nil:
			q.Label, q.Prominent = "write.ask-onward-observation", true
		case q.Name == "observation" && isFollowUp(g.Kind):
			q.Label = "write.ask-further-observation"
		}
	}
	g.Questions = slices.DeleteFunc(g.Questions, func(q Question) bool {
		return (q.Name == "wrong" || q.Name == "remove") && len(q.Choices) == 0
	})
}

// waitingReports returns the drafted follow-ups that wait in the case of a new one, for some of its
// addressees.
func (s *Composer) waitingReports(ctx context.Context, m *Message) (ids []hotline.ID) {
	if !isFollowUp(m.Kind) || m.Case == nil {
		return nil
	}
	drafts, _ := s.reader.Drafts(ctx) // only a caution: the release checks the list
	for _, d := range drafts {
		if h := &d.Statement.Header; isFollowUp(h.Kind) && h.Case != nil && *h.Case == *m.Case &&
			history.Overlap(h.To, m.To) && !isRestatement(d.Body) {
			ids = append(ids, d.Statement.ID)
		}
	}
	return ids
}
