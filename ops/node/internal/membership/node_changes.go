package membership

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// A node talks only to keys that it knows from a directory, and directories come through the
// leader. When machines are replaced this can deadlock: the leader is a new node, or there is no
// quorum without an old one. This file breaks those deadlocks.

const introduceInterval = 5 * time.Second

// nodeChangeTracker is the state of FollowNodeChanges.
type nodeChangeTracker struct {
	*Manager
	// the newest directory that this node would know after a restart without a leader
	saved    *hotline.SignedDirectory
	learned  *hotline.SignedDirectory // a newer directory from another node of the group, or nil
	recalled []hotline.Node           // voters that have left the directory, but are needed
}

// FollowNodeChanges keeps this node in touch with its group while the group's machines change.
func (m *Manager) FollowNodeChanges(ctx context.Context) {
	t := nodeChangeTracker{Manager: m, saved: m.Docs.OwnDirectoryInFolder()}
	for timing.SleepToSecond(ctx) {
		members, _ := m.Group.Members() // Raft answers from memory and cannot fail
		if _, led := m.Group.Leader(); !led {
			t.fetchDirectory(ctx, members)
			t.readmitDepartedVotersForQuorum(ctx, members)
		}
		t.recalled = slices.DeleteFunc(t.recalled, func(x hotline.Node) bool { return !IsVoter(members, x.Name) })
		unlisted := slices.Clone(t.recalled)
		if t.learned != nil && t.learned.Number > m.Docs.NewestOwnDirectory().Number {
			unlisted = append(unlisted, t.learned.Nodes...)
		}
		m.Roster.AdmitUnlistedNodes(unlisted)
		t.snapshotIfNodesChanged(ctx)
	}
}

// IsVoter reports whether the named member has a vote.
func IsVoter(members []replica.Server, name string) bool {
	return slices.ContainsFunc(members, func(member replica.Server) bool { return member.ID == name && member.Voter })
}

// fetchDirectory asks the other nodes for a newer directory. A node that was down during a
// replacement would otherwise refuse a new leader forever.
func (t *nodeChangeTracker) fetchDirectory(ctx context.Context, members []replica.Server) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	known, versions := t.Docs.NewestOwnDirectory(), t.Docs.Conventions()
	if t.learned != nil && t.learned.Number > known.Number {
		known = t.learned
	}
	replies := make([][][]byte, len(members))
	var wg sync.WaitGroup
	for i, member := range members {
		if member.ID != t.Self {
			wg.Go(func() {
				replies[i] = t.Group.AskNode(ctx, member.ID, &group.Request{DirectoryAfter: known.Number}).Entries
			})
		}
	}
	wg.Wait()
	for _, raw := range slices.Concat(replies...) {
		d, err := hotline.ProveDirectory(raw, versions)
		if err != nil {
			t.Log.Warn("a newer directory cannot be verified: copy the party's documents to the documents "+
				"folder, and restart this node", "why", err)
		} else if d.Party == known.Party && d.Generation == known.Generation && d.Number > known.Number {
			t.Log.Info("another node has a newer directory", "number", d.Number)
			known, t.learned = d, d
		}
	}
}

// ServeNewerDirectory replies with our newest directory if its number is higher than the given one.
func (m *Manager) ServeNewerDirectory(number uint64) *group.Reply {
	if d := m.Docs.NewestOwnDirectory(); d.Number > number {
		return &group.Reply{Entries: [][]byte{d.Raw}}
	}
	return &group.Reply{}
}

// readmitDepartedVotersForQuorum readmits voters that have left the directory until the group has
// removed them, but only if the others are no quorum. A stolen machine thus stays locked out of a
// group that can do without it.
func (t *nodeChangeTracker) readmitDepartedVotersForQuorum(ctx context.Context, members []replica.Server) {
	admitted, directories := t.Roster.Get().Nodes, t.Docs.OwnDirectoriesOfGeneration()
	var left []hotline.Node
	for _, member := range members {
		if _, ok := admitted[member.ID]; ok || !member.Voter || member.ID == t.Self {
			continue
		}
		for _, d := range directories {
			if x := d.Node(member.ID); x != nil {
				left = append(left, *x)
				break
			}
		}
	}
	if len(left) == 0 || t.canReachQuorum(ctx, members) {
		return
	}
	for _, x := range left {
		t.Log.Warn("a node that has left the directory is admitted until it is removed: "+
			"the others are no majority", "member", x.Name)
	}
	t.recalled = append(t.recalled, left...)
}

// snapshotIfNodesChanged takes a snapshot after the directory's nodes have changed. A restart
// restores it before the first election, so the roster is then as new as Raft's list of members.
func (t *nodeChangeTracker) snapshotIfNodesChanged(ctx context.Context) {
	d := t.Docs.OwnDirectoryInLedger()
	if d == nil || d.Number <= t.saved.Number || slices.Equal(d.Nodes, t.saved.Nodes) {
		return
	}
	if err := t.Group.Snapshot(ctx); err != nil {
		// Raft refuses a snapshot during a change of members. The next round tries again.
		t.Log.Debug("no snapshot of the new nodes yet", "why", err)
		return
	}
	t.saved = d
}

// OfferDirectoryLoop offers our directory to the peers while a newly added node leads. A peer that
// missed the directory refuses that leader, and can get the directory only from a node that it
// knows.
func (m *Manager) OfferDirectoryLoop(ctx context.Context) {
	told := map[hotline.Party]uint64{} // the directory that each peer has taken from this node
	for timing.Sleep(ctx, introduceInterval) {
		leader, led := m.Group.Leader()
		if !led || leader == m.Self {
			continue
		}
		d := m.Docs.OwnDirectoryInLedger()
		if d == nil || d.Node(leader) == nil {
			continue
		}
		key := d.Node(leader).Key
		if !slices.ContainsFunc(m.Docs.OwnDirectoriesOfGeneration(), func(old *hotline.SignedDirectory) bool {
			return old.Node(leader) == nil || old.Node(leader).Key != key
		}) {
			continue
		}
		connected := func(x link.NodeStatus) bool { return x.State == link.StateUp || x.State == link.StateSilent }
		for _, p := range m.Line.Status() {
			if told[p.Party] < d.Number && slices.ContainsFunc(p.Nodes, connected) &&
				m.offerDirectory(ctx, p.Party, d) {
				told[p.Party] = d.Number
			}
		}
	}
}

// offerDirectory sends our directory to a peer and reports whether the peer accepted it. If the
// peer needs earlier documents first, it sends those, so that the next attempt can succeed.
func (m *Manager) offerDirectory(ctx context.Context, peer hotline.Party, d *hotline.SignedDirectory) bool {
	needs, _ := m.Line.TransferTime(peer, hotline.MaxFrame)
	ctx, cancel := context.WithTimeout(ctx, hotline.LinkExchange+needs)
	defer cancel()
	a, path, err := m.Line.AskAny(ctx, peer, 0, false, &link.Question{Document: d.Raw})
	if err != nil {
		return false // no need to log: the readiness check reports a line that is down
	}
	if a.Need != nil {
		for _, raw := range keyring.EncodedNewerThan(m.Store, a.Need.Convention, a.Need.Directory) {
			if _, path, err = m.Line.AskAny(ctx, peer, path, false, &link.Question{Document: raw}); err != nil {
				break
			}
		}
	}
	return a.Code == ""
}
