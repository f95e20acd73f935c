package write

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

// handleTogether prepares one review for the states that the officer has ticked on the card of a
// flood. Each posted "state" is a party, a slash, and the id of a statement in its case.
func handleTogether(r *request, i *session.Session) (*web.Response, error) {
	if err := r.ReadForm(); err != nil {
		return nil, err
	}
	word := r.PostForm.Get(schema.Traffic)
	var first *confirmation
	var refusal error = officer.SayWrong("", "choose")
	last := &first
	for _, state := range slices.Compact(slices.Sorted(slices.Values(r.PostForm["state"]))) {
		to, id, _ := strings.Cut(state, "/")
		s, err := r.prepareForState(i, word, officer.Answers{schema.To: {to}, schema.Case: {id}, schema.Language: {string(r.Language())}})
		if err != nil && word == "acknowledge" && officer.Explain(err).Code == string(hotline.CodeNotOwed) {
			refusal = err // Nothing of this state waits.
			continue
		}
		if err != nil {
			return nil, err
		}
		for *last = s; *last != nil; {
			last = &(*last).then
		}
	}
	if first == nil {
		return nil, refusal
	}
	first.back, first.isForMany = "/", true
	return r.storeConfirmationAndRedirect(first), nil
}

func (r *request) prepareForState(i *session.Session, word string, a officer.Answers) (*confirmation, error) {
	switch word {
	case "continues":
		where := copyAnswers(a)
		return r.prepareGoesOn(i, fillVictimsWord(i, a, hotline.TrafficContinues), a, where)
	case "ended":
		return r.prepareWord(i, fillVictimsWord(i, a, hotline.TrafficEnded), a, 0)
	case "acknowledge":
		_, in, err := i.Reader().FindCase(r.Context(), a.Text(schema.Case))
		if err != nil {
			return nil, err
		}
		return r.newCaseAcknowledgement(i, *in)
	}
	return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
}
