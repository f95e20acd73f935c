package judge

import (
	"slices"

	"example.org/hotline/hotline"
)

// A state that passes a request on opens a case of its own, but is no victim. The attack in that
// case ends when the victim at the beginning of the trail says so.

// Limits on trails. Beyond them, a request that was passed on has no confirmed end.
const (
	maxOrigins    = 1 << 14
	maxTrailSteps = 16
)

// origin is an inquiry that its addressee has passed on.
type origin struct {
	before, request Stand
	asksToStop      bool
	passesOn        addressed // if it is itself a step of a trail
}

// origins holds each inquiry that was passed on. The value is nil if no export shows it.
type origins map[addressed]*origin

func (r *Report) findOrigins() (origins, error) {
	if !r.hasTrails {
		return nil, nil
	}
	found := origins{}
	for key, err := range fromCases(r, caseRows.passesOn) {
		if err != nil {
			return nil, err
		}
		if len(found) < maxOrigins {
			found[key] = nil
		}
	}
	isOrigin := func(x *caseRow) bool { _, ok := found[addressed{x.ID, x.To}]; return ok }
	for rows, err := range fromCases(r, func(rows caseRows) []caseRows { return []caseRows{rows} }) {
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(rows, isOrigin) {
			found.read(rows.inPeriod(r.selection))
		}
	}
	return found, nil
}

// passesOn reports whether a row opens a case with an inquiry about another one.
func (x *caseRow) passesOn() bool {
	return x.ID == x.Key && x.Kind == hotline.KindInquiry && !x.Re.IsZero()
}

// passesOn returns the inquiry that a case passes on, if it does.
func (rows caseRows) passesOn() []addressed {
	for _, x := range rows {
		if x.passesOn() {
			return []addressed{{x.Re, x.From}}
		}
	}
	return nil
}

func (o origins) read(p *periodFile) {
	if p == nil {
		return
	}
	for _, q := range p.file.Requests() {
		key := addressed{q.ID, q.Asked}
		if _, wanted := o[key]; !wanted {
			continue
		}
		o[key] = &origin{before: p.atStart[route{q.From, q.Asked}], request: standOf(q.Attack()),
			asksToStop: q.Attack().Changes != nil, passesOn: addressed{p.file.Origin(q.From), q.From}}
	}
}

// follow replaces the end that a state in the middle has confirmed by the victim's. If the victim
// never asked to stop the traffic, the request is that state's own.
func (o origins) follow(a *Attack, from addressed) {
	first := &origin{before: Stand{Stands: true}, request: Stand{Stands: true}}
	for step := range maxTrailSteps {
		x := o[from]
		if x == nil {
			break
		}
		if !x.asksToStop && step == 0 {
			a.PassedOn = false
			return
		}
		if x.passesOn.id.IsZero() || o[x.passesOn] != nil && !o[x.passesOn].asksToStop {
			first = x
			break
		}
		from = x.passesOn
	}
	a.Before.Stands, a.Before.Ended = a.Before.Stands && first.before.Stands, first.before.Ended
	if a.Says != hotline.TrafficContinues { // a complaint counts, whoever makes it
		a.Request.Stands, a.Request.Ended = a.Request.Stands && first.request.Stands, first.request.Ended
	}
	a.Selected = a.Requested() || a.Says == hotline.TrafficContinues
}
