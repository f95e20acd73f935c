package readiness

import (
	"cmp"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
)

// listBatches limits the index lookups in one search. Lookups are slow while the store rebuilds its
// index, because they then read entries.
const listBatches = 64

// listKinds are the kinds of statement, our lists of contacts and networks, that a party which
// joins later should be sent too.
var listKinds = [...]hotline.Kind{hotline.KindContacts, hotline.KindNetworks}

// contactAndNetworkLists finds each party's newest lists of contacts and networks in our log. After
// a recovery it also finds our report of the loss.
type contactAndNetworkLists struct {
	// A search runs backward from index top to done, and has got as far as rest. The mutex
	// searching guards these three.
	searching       sync.Mutex
	done, rest, top uint64

	mu       sync.Mutex
	newest   map[listOf]sentList
	searched bool // the whole log was searched once, so a list that newest lacks is absent
}

type listOf struct {
	party hotline.Party
	kind  hotline.Kind
}

// sentList says when a list was sent. The zero value means never.
type sentList struct {
	index   uint64
	version uint64 // version of the convention under which the list was sent
	time    hotline.Time
	key     keys.ID // our sealing key that opens it
}

// search reads a limited part of the log that it has not read yet, unless another call is doing so,
// and reports whether it found a list. After an error, the next call tries the same entries again;
// the scrubber reports a damaged log.
func (l *contactAndNetworkLists) search(s *store.Store, self hotline.Party) (found bool) {
	if s.Complete() != nil || !l.searching.TryLock() {
		return false
	}
	defer l.searching.Unlock()
	if l.rest <= l.done {
		l.done, l.top = l.top, s.Size()
		l.rest = l.top
	}
	kinds := listKinds[:]
	s.View(func(state *ledger.State) {
		if l.lacksReportOfLoss(state) {
			kinds = append(kinds, hotline.KindText)
		}
	})
	for n := 0; n < listBatches && l.rest > l.done; n++ {
		indexes, rest, err := s.NewestOfKinds(kinds, false, l.rest)
		if err != nil {
			return found
		}
		for _, i := range indexes {
			if i < l.done {
				break
			}
			st, e, content, err := s.Statement(i)
			if err != nil {
				return found
			}
			if r, ok := content.(*hotline.Received); ok && r.Code != "" {
				continue // rejected
			}
			if st.Header.Kind == hotline.KindText && !mayReportLoss(&st.Header) {
				continue
			}
			l.record(listOf{st.Header.From, st.Header.Kind}, sentList{i, st.Header.ConventionVersion, e.Time, keyOf(self, st)})
			found = true
		}
		l.rest = rest
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.searched = l.searched || l.rest <= l.done
	return found
}

// mayReportLoss reports whether a text has the header that "hotline recover finish" gives its own.
// The log holds no better proof of that step.
func mayReportLoss(h *hotline.Header) bool {
	return h.Status == hotline.Actual && h.Precedence == hotline.Priority
}

// lacksReportOfLoss reports whether we have lost a log, and no text about that was found so far.
func (l *contactAndNetworkLists) lacksReportOfLoss(s *ledger.State) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, sent := l.newest[listOf{s.Self(), hotline.KindText}]
	return !sent && recoveredAt(s, s.Self()) != 0
}

// owesReportOfLoss reports whether other parties have yet to be told that we have lost a log.
func (l *contactAndNetworkLists) owesReportOfLoss(s *ledger.State, now hotline.Time) bool {
	l.mu.Lock()
	searched := l.searched
	l.mu.Unlock()
	return searched && l.lacksReportOfLoss(s) && len(listPartners(s, now, hotline.KindText)) > 0
}

// keyOf returns the key of a party to which a statement is sealed, or zero.
func keyOf(p hotline.Party, st *hotline.Statement) (id keys.ID) {
	readers, _ := seal.Recipients(st.Payload) // a malformed payload needs no key
	for _, r := range readers {
		if r.Party == string(p) {
			id = r.Key
		}
	}
	return id
}

func (l *contactAndNetworkLists) record(of listOf, sent sentList) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.newest == nil {
		l.newest = map[listOf]sentList{}
	}
	if sent.index > l.newest[of].index {
		l.newest[of] = sent
	}
}

// exchanges reports whether a convention lets a party send and get a kind of list.
func exchanges(c *hotline.SignedConvention, p hotline.Party, kind hotline.Kind) bool {
	h := &hotline.Header{Kind: kind, Status: hotline.Actual, To: []hotline.Party{p}}
	return c != nil && c.Suite >= kind.Rules().Suite && c.Member(p) != nil && c.Excludes(p, h) == ""
}

// listPartners returns the other parties with which we can exchange a kind of list.
func listPartners(s *ledger.State, now hotline.Time, kind hotline.Kind) []hotline.Party {
	c := s.Convention(now)
	if !exchanges(c, s.Self(), kind) {
		return nil
	}
	return slices.DeleteFunc(c.Speakers(), func(p hotline.Party) bool {
		return p == s.Self() || !exchanges(c, p, kind) || s.Directory(p) == nil
	})
}

// partiesWithout returns the parties, ours too, whose list of this kind our log lacks, or holds
// under a key that is ordered destroyed.
func (l *contactAndNetworkLists) partiesWithout(s *ledger.State, now hotline.Time, kind hotline.Kind) []hotline.Party {
	l.mu.Lock()
	defer l.mu.Unlock()
	partners := listPartners(s, now, kind)
	own := s.Directory(s.Self())
	if !l.searched || len(partners) == 0 || own == nil {
		return nil
	}
	return slices.DeleteFunc(append(partners, s.Self()), func(p hotline.Party) bool {
		list, sent := l.newest[listOf{p, kind}]
		return sent && !own.Destroys(list.key)
	})
}

// newPartiesLackingOurLists returns the parties that could not be addressed when we last sent our
// contacts or networks, and can be now. A party that we left out on purpose is not among them.
func (l *contactAndNetworkLists) newPartiesLackingOurLists(s *ledger.State, now hotline.Time) (late []hotline.Party) {
	l.mu.Lock()
	defer l.mu.Unlock()
	versions := s.Conventions()
	for _, kind := range listKinds {
		sent := l.newest[listOf{s.Self(), kind}]
		if sent.version == 0 || sent.version > uint64(len(versions)) {
			continue
		}
		for _, p := range listPartners(s, now, kind) {
			first := s.DirectoryNumber(p, 1)
			if !exchanges(versions[sent.version-1], p, kind) || first != nil && first.Issued > sent.time {
				late = append(late, p)
			}
		}
	}
	slices.Sort(late)
	return slices.Compact(late)
}

// partiesThatLostOurLists returns the parties that have begun a new log since we last sent our
// contacts or networks. Ours is among them while our new log lacks a list that it should have.
func (l *contactAndNetworkLists) partiesThatLostOurLists(s *ledger.State, now hotline.Time,
	mustSend []string) (lost []attention.ListsLost) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.searched {
		return nil
	}
	_, sentNumbers := l.newest[listOf{s.Self(), hotline.KindContacts}]
	_, sentNetworks := l.newest[listOf{s.Self(), hotline.KindNetworks}]
	for _, kind := range listKinds {
		partners := listPartners(s, now, kind)
		sent, ok := l.newest[listOf{s.Self(), kind}]
		if ok {
			for _, p := range partners {
				// A date in the future would keep the item, whatever we send.
				if at := recoveredAt(s, p); sent.time < at && at <= now {
					lost = append(lost, attention.ListsLost{Peer: p, At: at})
				}
			}
		} else if at := recoveredAt(s, s.Self()); at != 0 && len(partners) > 0 &&
			(slices.Contains(mustSend, kind.String()) || !sentNumbers && !sentNetworks) {
			lost = append(lost, attention.ListsLost{At: at})
		}
	}
	slices.SortFunc(lost, func(a, b attention.ListsLost) int { return cmp.Compare(a.Peer, b.Peer) })
	return slices.Compact(lost)
}

// recoveredAt returns the date of the directory with which a party began its present log after a
// loss, or 0 if it has lost none.
func recoveredAt(s *ledger.State, p hotline.Party) hotline.Time {
	if d := attention.Recovery(s, p); d != nil {
		return d.Issued
	}
	return 0
}
