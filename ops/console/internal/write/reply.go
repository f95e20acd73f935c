package write

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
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

// sourcesToStop names all sources of the attack that a reply to a victim speaks of, under their own
// label. The request lacks those that were added since. It returns "" if there are none.
func (r *request) sourcesToStop(i *session.Session, in *hotline.CaseID, victim hotline.Party) string {
	f, err := i.Reader().FileOfCase(r.Context(), *in)
	if err != nil {
		return r.Translate("seen-cut")
	}
	var sources []string
	label := hotline.TLPClear
	for _, x := range f.Between(victim, i.Party()).Lists {
		label = hotline.StrictestTLP(label, x.TLP)
		known := append(f.WrongIn(x), sources...)
		sources = append(sources, slices.DeleteFunc(casefile.Listed(x.Body), func(v string) bool { return slices.Contains(known, v) })...)
	}
	if len(sources) == 0 {
		return ""
	}
	return r.Translate("seen-sources") + ": " + r.Isolate(view.OneLine(strings.Join(sources, ", "))+" ("+label.String()+")")
}
