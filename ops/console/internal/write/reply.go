package write

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
)

// A reply to requests is one choice for each. Every other field about them belongs to a choice, and
// is there only while that is chosen.

const outcomePrefix = "outcome-"

func isOutcome(name string) bool { return strings.HasPrefix(name, outcomePrefix) }

// ownsField reports whether the answer to a request calls for a further field. Only a trail that
// leads on leaves it open whether we will answer again.
func ownsField(request, answer, name string) bool {
	switch name {
	case schema.PreservedUntil:
		return request == outcomePrefix+hotline.RequestPreserve.String() && answer == hotline.ResultDone.String()
	case schema.LeadsTo, schema.Disposition:
		return answer == hotline.ResultLeadsOn.String()
	}
	return name == schema.Ground && answer == hotline.ResultRefused.String()
}

var fieldsOfChoices = []string{schema.PreservedUntil, schema.LeadsTo, schema.Ground, schema.Disposition}

// dropAnswersOfOtherChoices removes what is left over from a choice that the officer has changed.
func dropAnswersOfOtherChoices(a officer.Answers) {
	chosen, owned := false, map[string]bool{}
	for request := range a {
		for _, name := range fieldsOfChoices {
			chosen = chosen || isOutcome(request)
			owned[name] = owned[name] || isOutcome(request) && ownsField(request, a.Text(request), name)
		}
	}
	for _, name := range fieldsOfChoices {
		if chosen && !owned[name] {
			delete(a, name)
		}
	}
}
