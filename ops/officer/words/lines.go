package words

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// LineGroup holds the parties whose lines are in the same state.
type LineGroup struct {
	Link    desk.LinkState
	Parties []hotline.Party
}

// GroupLines groups peers by the state of their lines, the worst first.
func GroupLines(peers []desk.PeerView) []LineGroup {
	groups := []LineGroup{{Link: desk.LinkDown}, {Link: desk.LinkSilent}, {Link: desk.LinkNone}, {Link: desk.LinkUp}}
	for _, p := range peers {
		// A state that only a newer node knows counts as down, so that it is not overlooked.
		i := max(0, slices.IndexFunc(groups, func(g LineGroup) bool { return g.Link == p.Link }))
		groups[i].Parties = append(groups[i].Parties, p.Party)
	}
	return slices.DeleteFunc(groups, func(g LineGroup) bool { return len(g.Parties) == 0 })
}

// SplitPeerLineGroups splits groups of lines into single parties, the worst first, until there are
// maxGroupsShown groups. A drawing can then name each faulty line and bundle the healthy ones.
func SplitPeerLineGroups(groups []LineGroup, maxGroupsShown int) (split []LineGroup) {
	room := maxGroupsShown - len(groups)
	for _, g := range groups {
		if len(g.Parties)-1 > room {
			split = append(split, g)
			continue
		}
		room -= len(g.Parties) - 1
		for i := range g.Parties {
			split = append(split, LineGroup{g.Link, g.Parties[i : i+1]})
		}
	}
	return split
}
