package readiness

import (
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// listBatches limits the index lookups for one kind of statement in one refresh. Lookups are slow
// while the store rebuilds its index, because they then read entries.
const listBatches = 64

// listKinds are the kinds of statement, our lists of contacts and networks, that a party which
// joins later should be sent too.
var listKinds = [...]hotline.Kind{hotline.KindContacts, hotline.KindNetworks}

// contactAndNetworkLists finds when we last sent our lists of contacts and networks. It searches
// the log incrementally.
type contactAndNetworkLists struct {
	searches [len(listKinds)]backwardLogSearch // only searchForNewestLists uses them

	mu     sync.Mutex
	newest [len(listKinds)]sentList
}

// sentList says when we last sent our list of contacts or networks. The zero value means never.
type sentList struct {
	version uint64 // version of the convention under which the list was sent
	time    hotline.Time
}

// backwardLogSearch is the position of a backward search through the log. The search runs from
// index top down to done, and has got as far as rest.
type backwardLogSearch struct{ done, rest, top uint64 }

// searchForNewestLists continues the search of the log for our newest lists of contacts and
// networks. Calls must not overlap.
func (l *contactAndNetworkLists) searchForNewestLists(s *store.Store) {
	if s.Complete() != nil {
		return
	}
	for i, kind := range listKinds {
		if found, ok := l.searches[i].findNewlySentList(s, kind); ok {
			l.mu.Lock()
			l.newest[i] = found
			l.mu.Unlock()
		}
	}
}

// findNewlySentList searches a limited part of the log for a list of contacts or networks that we
// sent since the last finished search. After an error, the next call tries the same entries again;
// the scrubber reports a damaged log.
func (x *backwardLogSearch) findNewlySentList(s *store.Store, listKind hotline.Kind) (found sentList, ok bool) {
	if x.rest <= x.done {
		x.done, x.top = x.top, s.Size()
		x.rest = x.top
	}
	for n := 0; n < listBatches && x.rest > x.done; n++ {
		indexes, rest, err := s.NewestOfKinds([]hotline.Kind{listKind}, false, x.rest)
		if err != nil {
			return found, false
		}
		for _, i := range indexes {
			if i < x.done {
				break
			}
			st, e, content, err := s.Statement(i)
			if err != nil {
				return found, false
			}
			if _, ours := content.(*hotline.Sent); ours {
				x.rest = 0
				return sentList{st.Header.ConventionVersion, e.Time}, true
			}
		}
		x.rest = rest
	}
	return found, false
}

// newPartiesLackingOurLists returns the parties that could not be addressed when we last sent our
// contacts or networks, and can be now. A party that we left out on purpose is not among them.
func (l *contactAndNetworkLists) newPartiesLackingOurLists(s *ledger.State, now hotline.Time) (late []hotline.Party) {
	l.mu.Lock()
	newest := l.newest
	l.mu.Unlock()
	c, versions := s.Convention(now), s.Conventions()
	for i, sent := range newest {
		h := &hotline.Header{Kind: listKinds[i], Status: hotline.Actual, To: []hotline.Party{s.Self()}}
		takes := func(c *hotline.SignedConvention, p hotline.Party) bool {
			return c.Member(p) != nil && c.Excludes(p, h) == ""
		}
		if c == nil || sent.version == 0 || sent.version > uint64(len(versions)) || !takes(c, s.Self()) {
			continue
		}
		for _, m := range c.Parties {
			p := m.Party
			if p == s.Self() || !takes(c, p) || s.Directory(p) == nil || slices.Contains(late, p) {
				continue
			}
			first := s.DirectoryNumber(p, 1)
			if !takes(versions[sent.version-1], p) || first != nil && first.Issued > sent.time {
				late = append(late, p)
			}
		}
	}
	slices.Sort(late)
	return late
}
