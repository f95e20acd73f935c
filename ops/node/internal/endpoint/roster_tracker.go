package endpoint

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/keyring"
)

// RosterTracker holds the roster in force, and replaces it when the documents change.
type RosterTracker struct {
	Docs  *keyring.Documents
	Cache *keyring.DocumentCache
	// Changed is called after each change. It must not block.
	Changed func()

	restored bool
	current  atomic.Pointer[Roster]

	// held during a rebuild, so that an older roster never replaces a newer one
	mu       sync.Mutex
	listed   *Roster        // the current roster without the nodes added by AdmitUnlistedNodes
	unlisted []hotline.Node // nodes of our group that the documents in force do not list
	// While running is set, a party that has left stays on the roster until Run has added it to
	// parted. That keeps its connection open for takeLeave.
	running bool
	parted  []hotline.Party
}

// InstallInitialRoster puts the roster of the documents folder in force.
func (t *RosterTracker) InstallInitialRoster(restoredFromBackup bool) {
	t.restored = restoredFromBackup
	r := newRoster(t.Docs.Party, keyring.NewestDirectoriesInFolder(t.Docs.Folder))
	r.removeSuspendedOfficers(t.Cache.SuspendedKeyIDs(0, nil))
	t.installRoster(r)
}

// Get returns the roster in force.
func (t *RosterTracker) Get() *Roster { return t.current.Load() }

// installRoster puts a roster in force, after adding the nodes that AdmitUnlistedNodes has
// admitted.
func (t *RosterTracker) installRoster(r *Roster) {
	t.listed = r
	if len(t.unlisted) > 0 {
		with := *r
		with.Nodes, with.callers = maps.Clone(r.Nodes), maps.Clone(r.callers)
		with.callers[replica.ALPN] = maps.Clone(r.callers[replica.ALPN])
		with.setOwnNodeAddressesAndKeys(t.unlisted)
		r = &with
	}
	t.current.Store(r)
}

// AdmitUnlistedNodes admits nodes to the group's protocol although the documents in force do not
// list them.
func (t *RosterTracker) AdmitUnlistedNodes(unlisted []hotline.Node) {
	t.mu.Lock()
	same := slices.Equal(unlisted, t.unlisted)
	if !same {
		t.unlisted = unlisted
		t.installRoster(t.listed)
	}
	t.mu.Unlock()
	if !same {
		t.Changed()
	}
}

// RebuildRoster rebuilds the roster after the ledger's documents have changed. It runs inside Apply
// and Restore, so it must not block.
func (t *RosterTracker) RebuildRoster() {
	t.Cache.MarkChanged()
	if t.rebuildFromLedger() {
		t.Changed()
	}
}

// CallerByKey implements admitter.
func (t *RosterTracker) CallerByKey(alpn string, key keys.Public) (Caller, bool) {
	c, ok := t.Get().callers[alpn][key.ID()]
	return c, ok
}

// GroupNodeByName implements admitter.
func (t *RosterTracker) GroupNodeByName(name string) (hotline.Node, bool) {
	n, ok := t.Get().Nodes[name]
	return n, ok
}

// HasNode implements admitter.
func (t *RosterTracker) HasNode(match func(hotline.Node) bool) bool {
	r := t.Get()
	for _, n := range r.Nodes {
		if match(n) {
			return true
		}
	}
	return slices.ContainsFunc(r.Peers, func(p link.Peer) bool { return slices.ContainsFunc(p.Nodes, match) })
}

// partiesClosedByDeparture returns the parties to which we have no line at t (CORE §5.1 rule 11):
// those that have left, or all of them once we have left.
func partiesClosedByDeparture(s *ledger.State, t hotline.Time) (parties []hotline.Party) {
	gone := s.LineClosed(s.Self(), t)
	for _, c := range s.Conventions() {
		for _, m := range c.Parties {
			if m.Party != s.Self() && !slices.Contains(parties, m.Party) && (gone || s.LineClosed(m.Party, t)) {
				parties = append(parties, m.Party)
			}
		}
	}
	return parties
}

// Run updates the roster when the line to a party that has left the convention must close. No
// document announces that moment, so Run polls the clock. Before an open line closes, Run calls
// takeLeave with its party, concurrently for all such lines, and waits.
func (t *RosterTracker) Run(ctx context.Context, takeLeave func(context.Context, hotline.Party)) {
	t.mu.Lock()
	t.running = true
	t.mu.Unlock()
	for ; ctx.Err() == nil; timing.SleepToSecond(ctx) {
		var closed []hotline.Party
		t.Docs.Store.View(func(s *ledger.State) { closed = partiesClosedByDeparture(s, t.Docs.Now()) })
		if slices.Equal(closed, t.Get().closed) {
			continue
		}
		var wg sync.WaitGroup
		for _, p := range closed {
			if t.Get().NodesOf(p) != nil {
				wg.Go(func() { takeLeave(ctx, p) })
			}
		}
		wg.Wait()
		t.mu.Lock()
		t.parted = closed
		t.mu.Unlock()
		t.RebuildRoster()
	}
}

// rebuildFromLedger builds a roster from the ledger. It returns false while the ledger has no
// directory of ours, so that the roster from the folder stays in force.
func (t *RosterTracker) rebuildFromLedger() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	var list []*hotline.SignedDirectory
	var closed []hotline.Party
	var suspended []string
	var number, generation uint64 // both are 0 while the ledger has no directory of ours
	t.Docs.Store.View(func(s *ledger.State) {
		list, generation, closed = keyring.NewestDirectoriesInLedger(s), s.Generation(),
			partiesClosedByDeparture(s, t.Docs.Now())
		if d := s.Directory(s.Self()); d != nil {
			number, suspended = d.Number, t.Cache.SuspendedKeyIDs(d.Number, s.Suspensions())
		}
	})
	if number == 0 {
		return false
	}
	for _, d := range keyring.NewestDirectoriesInFolder(t.Docs.Folder) {
		switch i := slices.IndexFunc(list, func(x *hotline.SignedDirectory) bool { return x.Party == d.Party }); {
		case i < 0: // a party without a directory in the ledger gets the one from the folder
			list = append(list, d)
		case t.restored && d.Party != t.Docs.Party && list[i].Number < d.Number:
			// A restored log accepts nothing until its peers answer, so their new addresses can
			// only come from the folder.
			list[i] = d
		}
	}
	t.parted = slices.DeleteFunc(t.parted, func(p hotline.Party) bool { return !slices.Contains(closed, p) })
	closed = slices.DeleteFunc(closed, func(p hotline.Party) bool {
		return t.running && t.Get().NodesOf(p) != nil && !slices.Contains(t.parted, p)
	})
	list = slices.DeleteFunc(list, func(d *hotline.SignedDirectory) bool { return slices.Contains(closed, d.Party) })
	r := newRoster(t.Docs.Party, list)
	r.closed = closed
	r.removeSuspendedOfficers(suspended)
	// If all nodes of a group have moved, they find each other only at the new addresses. The
	// ledger takes the new directory only after they have a leader.
	if d := t.Docs.OwnDirectoryInFolder(); d.Number > number && d.Generation == generation {
		r.setOwnNodeAddressesAndKeys(d.Nodes)
	}
	t.installRoster(r)
	return true
}
