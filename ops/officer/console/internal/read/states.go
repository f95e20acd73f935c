package read

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
)

var statesTemplate = web.NewTemplate[*stateList]("states")

// stateList lists the other parties.
type stateList struct {
	Active  []partyRow // the states with open cases, recent messages or a faulty line
	All     []partyRow // set if the convention is too large for a row per state
	Unknown bool       // some group has not answered yet
}

// maxStateRows limits the states that get a detailed row. With more states, a compact index lists
// them all.
const maxStateRows = 12

// attentionRank returns a sort key: the lower it is, the more a state needs the officer's
// attention.
func (s *partyRow) attentionRank(now hotline.Time) int {
	return slices.Index([]bool{s.Unread, s.LinkCSSClass() == "bad" ||
		s.LinkCSSClass() == "warn" || s.Suspensions != nil, s.hasActiveConversation(now),
		s.OpenCases > 0, true}, true)
}

// quietRank is the rank of a state that needs no attention.
const quietRank = 4

// statesView lists the other parties, first those that need attention.
func statesView(r *web.Request) (*web.Response, error) {
	l, sessions := new(stateList), map[string]*session.Session{}
	var all []partyRow
	for _, i := range r.Sessions() {
		if status := i.CurrentStatus().Status; status != nil {
			all, sessions[i.Name] = append(all, listPartyRows(i, status)...), i
		} else {
			l.Unknown = true
		}
	}
	for n := range all {
		all[n].addSuspensions(r, sessions[all[n].Instrument])
	}
	byName, now := r.CompareByName(), r.Now()
	slices.SortStableFunc(all, func(x, y partyRow) int { return byName(x.Party, y.Party) })
	l.Active = slices.Clone(all)
	slices.SortStableFunc(l.Active, func(x, y partyRow) int {
		return cmp.Compare(x.attentionRank(now), y.attentionRank(now))
	})
	if len(all) > maxStateRows {
		l.All = all
		l.Active = slices.DeleteFunc(l.Active[:maxStateRows],
			func(s partyRow) bool { return s.attentionRank(now) == quietRank })
	}
	for n := range l.Active {
		l.Active[n].addLatestMessagePreview(r, sessions[l.Active[n].Instrument])
	}
	return statesTemplate.Show(r.Translate("nav-states"), l), nil
}
