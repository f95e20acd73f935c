package attention

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// causeLogLost is the cause of the items of a Loss.
const causeLogLost desk.Cause = "log-lost"

// Loss says that the party has begun a new log, which watches none of its earlier warnings. Nobody
// knows to whom those after the backup went, so each peer has to be telephoned.
type Loss struct {
	Generation uint64          `json:"generation"` // of the new log
	At         hotline.Time    `json:"at"`
	Uncalled   []hotline.Party `json:"uncalled"`
}

// Without returns the loss after an officer has telephoned a peer.
func (x Loss) Without(peer hotline.Party) Loss {
	x.Uncalled = slices.DeleteFunc(slices.Clone(x.Uncalled), func(p hotline.Party) bool { return p == peer })
	return x
}

// merge returns the later loss, with the calls that either knows of.
func (x Loss) merge(other Loss) Loss {
	if other.Generation > x.Generation {
		return other
	}
	for _, p := range x.Uncalled {
		if other.Generation == x.Generation && !slices.Contains(other.Uncalled, p) {
			x = x.Without(p)
		}
	}
	return x
}

// unwatchedPeers returns an item for each peer that nobody has telephoned since the loss of the
// log. They don't page: a recovery is made by people, and ends at an authority's desk.
func (l *lister) unwatchedPeers(c *hotline.SignedConvention) (items []Item) {
	for _, p := range l.Shared.Loss.Uncalled {
		if c.May(l.State.Self(), hotline.ActAlert) && c.May(p, hotline.ActAlert) {
			it := newItem(causeLogLost, desk.StepTelephone, desk.DutyView{Peer: p, Status: hotline.Actual,
				Precedence: hotline.Immediate, Opened: l.Shared.Loss.At})
			it.Who, it.AwaitedSince = l.staff.orAnybody(nil), atOnce
			items = append(items, it)
		}
	}
	return items
}

// causeListsLost is the cause of the items of a ListsLost.
const causeListsLost desk.Cause = "lists-lost"

// ListsLost says that a party's new log lacks our contacts and networks.
type ListsLost struct {
	Peer hotline.Party // "" for our own party
	At   hotline.Time
}

// lostLists returns an item for each party that needs our lists again. They don't page, or a peer
// could wake us by announcing a loss.
func (l *lister) lostLists() (items []Item) {
	for _, x := range l.ListsLost {
		it := newItem(causeListsLost, desk.StepLook, desk.DutyView{Peer: x.Peer, Status: hotline.Actual,
			Precedence: hotline.Priority, Opened: x.At})
		it.Who = l.staff.orAnybody(l.staff.withRoles(0, hotline.Liaison, hotline.Authority))
		items = append(items, it)
	}
	return items
}
