package casefile

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// A response team can report only in a case to which it was invited, so one case holds its reports
// of unrelated attacks. A desk therefore sees a third party's reports in parts, one for each state
// that they concern. An auditor cannot read which that is, and sees the pair as a whole.

// maxParts limits the work that a reporter can cause. Beyond it the pair stays whole, and names all
// its origins.
const maxParts = 32

// IsPart reports whether the same reporter has told the victim of other attacks in the case.
func (a *Attack) IsPart() bool { return a.held != nil }

// Holds reports whether a statement may be about the attack, and not about another part.
func (a *Attack) Holds(x *Statement) bool { return a.held == nil || a.held[x] }

// split sets the parts of an attack that only a third party has reported. States that the same
// reports name share a part. all holds the statements of the pair, in the order of the log.
func (f *File) split(a *Attack, all []*Statement) {
	reportsOn := map[hotline.Party][]*Statement{} // "" stands for the unread ones
	standing := 0
	for _, x := range all {
		if x.Kind != hotline.KindThirdPartyReport || x.From != a.Other {
			continue
		}
		origins := originsIn(x, a.Victim)
		if origins == nil {
			origins = []hotline.Party{""}
		}
		for _, p := range origins {
			reportsOn[p] = append(reportsOn[p], x)
		}
		if f.Stands(x) {
			standing++
		}
	}
	// The victim's word on one report does not end the others, if they concern another state.
	if reportsOn[""] != nil && standing > 1 && a.Traffic == Ended && f.byID[a.Word.Re] != nil {
		a.MayResume = true
	}
	maps.DeleteFunc(reportsOn, func(_ hotline.Party, list []*Statement) bool { return !slices.ContainsFunc(list, f.Stands) })
	states := slices.DeleteFunc(slices.Sorted(maps.Keys(reportsOn)), func(p hotline.Party) bool { return p == "" })
	if len(states) > maxParts {
		a.Origins = states
	}
	if len(states) < 2 || len(states) > maxParts {
		return
	}
	var parts []*Attack
	for _, p := range slices.Sorted(maps.Keys(reportsOn)) {
		n := slices.IndexFunc(parts, func(b *Attack) bool {
			return b.Origins != nil && slices.Equal(reportsOn[b.Origins[0]], reportsOn[p])
		})
		if n >= 0 {
			parts[n].Origins = append(parts[n].Origins, p)
			continue
		}
		held := concerning(reportsOn[p], all)
		part := f.readAttack(a.Victim, a.Other, slices.DeleteFunc(slices.Clone(all), func(x *Statement) bool { return !held[x] }))
		if part.held = held; p != "" {
			part.Origins = []hotline.Party{p}
		}
		parts = append(parts, part)
	}
	if len(parts) > 1 {
		a.parts = parts
	}
}

// concerning returns which statements of a pair concern some of its reports. One that refers to an
// earlier statement goes with that. Otherwise the reporter speaks of its newest report, and the
// victim of all so far.
func concerning(reports, all []*Statement) map[*Statement]bool {
	held, byID := map[*Statement]bool{}, map[hotline.ID]bool{}
	for _, x := range reports {
		held[x] = true
	}
	var newest *Statement
	hasBegun := false
	for _, x := range all {
		ofSubject, hasSubject := byID[x.Re]
		switch isReporter := x.From == reports[0].From; {
		case isReporter && x.Kind == hotline.KindThirdPartyReport:
			newest, hasBegun = x, hasBegun || held[x]
		case newest == nil:
			continue // such as the invitation
		case hasSubject:
			held[x] = ofSubject
		case isReporter:
			held[x] = held[newest]
		default:
			held[x] = hasBegun
		}
		byID[x.ID] = held[x]
	}
	return held
}

// inParts returns the attacks with each that has parts replaced by them.
func inParts(attacks []Attack) (list []Attack) {
	for _, a := range attacks {
		if a.parts == nil {
			list = append(list, a)
		}
		for _, part := range a.parts {
			list = append(list, *part)
		}
	}
	return list
}
