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
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// A reply to requests is one choice for each. Every other field about them belongs to a choice, and
// is there only while that is chosen.

const outcomePrefix = "outcome-"

func isOutcome(name string) bool { return strings.HasPrefix(name, outcomePrefix) }

// ownsField reports whether the answer to a request calls for the named field. The officer is asked
// whether we will answer again only if that depends on a further state: the trail leads on to one,
// or one has given an interim answer (awaitsFurther).
func ownsField(request, answer, name string, awaitsFurther bool) bool {
	switch name {
	case schema.PreservedUntil:
		return request == outcomePrefix+hotline.RequestPreserve.String() && answer == hotline.ResultDone.String()
	case schema.LeadsTo:
		return answer == hotline.ResultLeadsOn.String()
	case schema.Disposition:
		return answer == hotline.ResultLeadsOn.String() || awaitsFurther && isSettled(answer)
	}
	return name == schema.Ground && answer == hotline.ResultRefused.String()
}

// isSettled reports whether the answer to a request is a result that needs no later reply.
func isSettled(answer string) bool {
	return answer != "" && answer != "working" && answer != hotline.ResultLeadsOn.String()
}

// awaitsFurtherState reports whether a form proposes an interim reply although each request has its
// result. It does so only while a further state may answer again.
func awaitsFurtherState(g *guide.Guide, shown form.Answers) bool {
	proposesInterim := false
	for _, q := range g.Questions {
		if isOutcome(q.Name) && !isSettled(shown.Text(q.Name)) {
			return false
		}
		if q.Name == schema.Disposition {
			proposesInterim = slices.Contains(q.Usual, "interim")
		}
	}
	return proposesInterim
}

var fieldsOfChoices = []string{schema.PreservedUntil, schema.LeadsTo, schema.Ground, schema.Disposition}

// dropAnswersOfOtherChoices removes what is left over from a choice that the officer has changed.
func dropAnswersOfOtherChoices(a form.Answers, awaitsFurther bool) {
	chosen, owned := false, map[string]bool{}
	for request := range a {
		for _, name := range fieldsOfChoices {
			chosen = chosen || isOutcome(request)
			owned[name] = owned[name] || isOutcome(request) && ownsField(request, a.Text(request), name, awaitsFurther)
		}
	}
	for _, name := range fieldsOfChoices {
		if chosen && !owned[name] {
			delete(a, name)
		}
	}
}

// dropOutdatedResults removes the results from an unsent reply if a further state has answered
// since it was saved. The form then proposes the new ones, and keeps the officer's words.
func (r *request) dropOutdatedResults(i *session.Session, saved *session.UnsentForm) {
	// If the case cannot be read, the form stays as it is. The review still compares the answers.
	inquiry, in, err := i.Reader().FindCase(r.Context(), saved.About)
	if err != nil {
		return
	}
	c, err := i.Reader().Case(r.Context(), &i.Cases, *in, 0)
	if err != nil {
		return
	}
	savedAt := saved.At + i.CurrentStatus().Drift
	isNewer := func(q *casefile.Request) bool { return q.Answer != nil && q.Answer.Time > savedAt }
	for _, a := range c.Next {
		if a.Step != nil && a.About == inquiry.ID && slices.ContainsFunc(a.Step.Further, isNewer) {
			saved.Outdated = true
			maps.DeleteFunc(saved.Answers, func(name string, _ []string) bool {
				return isOutcome(name) || slices.Contains(fieldsOfChoices, name)
			})
		}
	}
}

// answersOfStopped returns the reply behind the button "We stopped it". It repeats the outcomes of
// the other requests, and is an interim reply while one of those has none.
func (r *request) answersOfStopped(i *session.Session, about string) (form.Answers, error) {
	a := form.Answers{outcomePrefix + hotline.RequestStop.String(): {hotline.ResultDone.String()}}
	st, _, err := i.Reader().FindCase(r.Context(), about)
	if err != nil || !slices.Contains(st.Header.Requests, hotline.RequestStop) {
		return a, err
	}
	progress, err := i.Reader().InquiryRequestProgress(r.Context(), st)
	if err != nil || len(progress.Parties) == 0 {
		return a, err
	}
	ours := &progress.Parties[0]
	for _, o := range ours.Outcomes {
		name := outcomePrefix + o.Request.String()
		switch {
		case o.Request == hotline.RequestStop:
			continue
		case o.Result == 0 || o.Result == hotline.ResultLeadsOn:
			a[name] = []string{"working"}
			continue
		case o.Result == hotline.ResultRefused:
			a[schema.Ground] = []string{ours.Ground}
		case o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone:
			a[schema.PreservedUntil] = []string{prose.Clock(ours.Preserved)}
		}
		a[name] = []string{o.Result.String()}
	}
	// The usual text of an interim reply would say only that we are investigating. It stays beside
	// an answer that may be a further state's, because the composer then says whose that is.
	has := func(answer string) bool {
		return slices.ContainsFunc(ours.Outcomes, func(o history.Outcome) bool { return a.Text(outcomePrefix+o.Request.String()) == answer })
	}
	if has("working") && !has(hotline.ResultRefused.String()) && !has(hotline.ResultNotFound.String()) {
		withEnglishText(a, casefile.PhraseStopped)
	}
	return a, nil
}

// termsOf returns the rows that an officer needs beside the words of a request to answer it, such
// as the time that a call proposes.
func (r *request) termsOf(request hotline.Body) []words.Row {
	switch request.(type) {
	case *hotline.Consult, *hotline.Question, *hotline.AssistanceRequest:
		return web.NewCardFields(r.Book).AddBody(request).Rows
	}
	return nil
}
