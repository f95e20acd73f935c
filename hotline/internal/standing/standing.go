// Package standing finds the answers and reports that were retracted with nothing in their place
// (SPEC §6.9). The ledger closed their duties and opens none again, so the audit and the list of
// what needs a person both ask here. The package is pure.
package standing

import (
	"math"

	"example.org/hotline/hotline"
)

// Statement is one statement of a case to one addressee.
type Statement struct {
	ID, Re      hotline.ID
	Kind        hotline.Kind
	From, To    hotline.Party
	Time        hotline.Time
	Precedence  hotline.Precedence
	Disposition hotline.Disposition
}

// Gap is a retracted answer or report that is still owed.
type Gap struct {
	Retracted, Retraction *Statement
	// Subject is the request that it answered, or the first alert that stands.
	Subject *Statement
	// Duties lists what the statement can have done and no other does, the weightiest first.
	Duties []hotline.Duty
}

// key identifies a statement by its author too: nobody retracts that of another party.
type key struct {
	id   hotline.ID
	from hotline.Party
}

type direction struct{ from, to hotline.Party }

type request struct {
	id hotline.ID
	direction
}

// never is the position of the retraction of a statement that stands.
const never = math.MaxInt

// reports is the state of one direction. Positions count from 1, so that 0 is none.
type reports struct {
	alert *Statement // the first that stands
	// Reports up to since belonged to alerts that were all retracted. until is where the last
	// alert so far is retracted.
	since, until int
	newest       map[hotline.Kind]int // of the statements that stand
}

// answers is the state of a request that stands.
type answers struct {
	request   *Statement
	newest    int // of those that stand
	concluded bool
}

// index is what the statements of a case say about each other. A peer can fill a case, so it is
// built in linear time.
type index struct {
	retractions map[key]int
	reports     map[direction]*reports
	answers     map[request]*answers
}

// Gaps returns the gaps among the statements of one case. They are given oldest first, each once
// for each addressee.
func Gaps(list []Statement) (gaps []Gap) {
	in := newIndex(list)
	for i := range list {
		x := &list[i]
		if at := in.retractions[key{x.ID, x.From}]; at != 0 {
			if subject, duties := in.leftUndone(x, i+1); duties != nil {
				gaps = append(gaps, Gap{x, &list[at-1], subject, duties})
			}
		}
	}
	return gaps
}

func newIndex(list []Statement) *index {
	in := &index{map[key]int{}, map[direction]*reports{}, map[request]*answers{}}
	for i := range list {
		if x := &list[i]; x.Kind == hotline.KindRetract && in.retractions[key{x.Re, x.From}] == 0 {
			in.retractions[key{x.Re, x.From}] = i + 1
		}
	}
	for i := range list {
		x := &list[i]
		switch retracted := in.retractions[key{x.ID, x.From}]; {
		case x.Kind == hotline.KindAlert || x.Kind == hotline.KindAutomaticAlert:
			in.addAlert(x, i+1, retracted)
		case answerDuties[x.Kind] != 0 && retracted == 0:
			in.answers[request{x.ID, direction{x.From, x.To}}] = &answers{request: x}
		}
	}
	for i := range list {
		x := &list[i]
		if in.retractions[key{x.ID, x.From}] != 0 {
			continue
		}
		if a := in.answered(x); a != nil {
			a.newest, a.concluded = i+1, a.concluded || x.Disposition.Concludes()
		} else if r := in.reports[direction{x.From, x.To}]; r != nil && i+1 > r.since {
			r.newest[x.Kind] = i + 1
		}
	}
	return in
}

func (in *index) addAlert(x *Statement, at, retracted int) {
	r := in.reports[direction{x.From, x.To}]
	if r == nil {
		r = &reports{newest: map[hotline.Kind]int{}}
		in.reports[direction{x.From, x.To}] = r
	}
	if at > r.until {
		r.since = r.until
	}
	if r.until = max(r.until, retracted); retracted == 0 && r.alert == nil {
		r.alert, r.until = x, never
	}
}

// answerDuties gives the duty to answer each kind of request.
var answerDuties = map[hotline.Kind]hotline.Duty{hotline.KindInquiry: hotline.DutyReply,
	hotline.KindConsult: hotline.DutyConsult, hotline.KindAssistanceRequest: hotline.DutyAssist}

// answered returns the standing request that x answers, or nil.
func (in *index) answered(x *Statement) *answers {
	a := in.answers[request{x.Re, direction{x.To, x.From}}]
	if a == nil || answerDuties[a.request.Kind].FulfilledBy() != x.Kind {
		return nil
	}
	return a
}

// leftUndone returns the duties that the retracted statement at a position leaves undone.
func (in *index) leftUndone(x *Statement, at int) (subject *Statement, duties []hotline.Duty) {
	if a := in.answered(x); a != nil && !a.concluded && a.newest < at {
		return a.request, []hotline.Duty{answerDuties[a.request.Kind]}
	}
	r := in.reports[direction{x.From, x.To}]
	if r == nil || r.alert == nil || at <= r.since || r.newest[hotline.KindFinal] != 0 {
		return nil, nil
	}
	final := x.Kind == hotline.KindFinal
	supplements := final || x.Kind == hotline.KindSupplement
	if final {
		duties = append(duties, hotline.DutyFinal)
	}
	if supplements && r.newest[hotline.KindSupplement] == 0 {
		duties = append(duties, hotline.DutySupplement)
	}
	if (supplements || x.Kind == hotline.KindProgress) &&
		max(r.newest[hotline.KindSupplement], r.newest[hotline.KindProgress]) < at {
		duties = append(duties, hotline.DutyProgress)
	}
	return r.alert, duties
}
