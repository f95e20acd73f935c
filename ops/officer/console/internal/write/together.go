package write

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

// handleTogether prepares one review for the states that the officer has ticked on the card of a
// flood. Each posted "state" is a party, a slash, and the id of a statement in its case.
func handleTogether(r *request, i *session.Session) (*web.Response, error) {
	var states []form.Answers
	for _, state := range slices.Compact(slices.Sorted(slices.Values(r.PostForm["state"]))) {
		to, id, _ := strings.Cut(state, "/")
		states = append(states, form.Answers{schema.To: {to}, schema.Case: {id}, schema.Language: {string(r.Language())}})
	}
	if len(states) == 0 {
		return nil, fault.SayWrong("", "choose")
	}
	word := r.PostForm.Get(schema.Traffic)
	if word == "acknowledge" {
		return r.acknowledgeStates(i, states)
	}
	all := &newStatements{isForMany: true, back: "/"}
	for _, a := range states {
		list, err := r.prepareForState(i, word, a)
		if err != nil {
			return nil, err
		}
		all.list = append(all.list, list...)
	}
	return r.storeConfirmationAndRedirect(i, all), nil
}

func (r *request) prepareForState(i *session.Session, word string, a form.Answers) ([]*newStatement, error) {
	switch word {
	case "continues":
		where := copyAnswers(a)
		return r.prepareGoesOn(i, fillVictimsWord(i, a, hotline.TrafficContinues), a, where)
	case "ended":
		return r.prepareWord(i, fillVictimsWord(i, a, hotline.TrafficEnded), a, 0)
	}
	return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
}

// acknowledgeStates leads to the review of all that waits in the cases of some states.
func (r *request) acknowledgeStates(i *session.Session, states []form.Answers) (*web.Response, error) {
	all := &bulkAcknowledgement{back: "/"}
	var refusal error
	for _, a := range states {
		_, in, err := i.Reader().FindCase(r.Context(), a.Text(schema.Case))
		if err != nil {
			return nil, err
		}
		switch s, err := r.newCaseAcknowledgement(i, *in); {
		case err == nil:
			all.list = append(all.list, s)
		case fault.Explain(err).Code == string(hotline.CodeNotOwed):
			refusal = err // Nothing of this state waits.
		default:
			return nil, err
		}
	}
	if len(all.list) == 0 {
		return nil, refusal
	}
	return r.storeConfirmationAndRedirect(i, all), nil
}
