package node

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/readiness"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/sleep"
)

// A node talks only to keys that it knows from a directory, and directories come through the
// leader. When machines are replaced this can be circular: the leader is a new node, or there is no
// majority without an old one. The code here breaks those circles.

// turnover is the state of keepTurnover.
type turnover struct {
	n        *Node
	saved    *hotline.SignedDirectory // the newest one that a restart finds without a leader
	learned  *hotline.SignedDirectory // from another node of the group, or nil
	recalled []hotline.Node           // voters that have left the directory, but are needed
}

// keepTurnover keeps this node in touch with its group while the group's machines change.
func (n *Node) keepTurnover(ctx context.Context) {
	t := turnover{n: n, saved: n.docs.Directory(hotline.Party(n.cfg.Party))}
	for sleep.Second(ctx) {
		members, _ := n.member.Members() // Raft answers from memory, without an error
		if _, led := n.member.Leader(); !led {
			t.learn(ctx, members)
			t.recall(ctx, members)
		}
		t.recalled = slices.DeleteFunc(t.recalled, func(x hotline.Node) bool { return !votes(members, x.Name) })
		guests := slices.Clone(t.recalled)
		if t.learned != nil && t.learned.Number > n.newestOwn().Number {
			guests = append(guests, t.learned.Nodes...)
		}
		if n.roster.invite(guests) {
			n.follow()
		}
		t.save(ctx)
	}
}

func votes(members []replica.Server, name string) bool {
	return slices.ContainsFunc(members, func(m replica.Server) bool { return m.ID == name && m.Voter })
}

// ownDirectories returns this generation's directories from the ledger and the documents folder,
// newest first. The list is never empty.
func (n *Node) ownDirectories() []*hotline.SignedDirectory {
	party := hotline.Party(n.cfg.Party)
	list, generation := slices.Clone(n.docs.Of(party)), n.docs.Directory(party).Generation
	n.store.View(func(s *ledger.State) {
		if s.Directory(party) != nil {
			list, generation = append(list, s.Directories(party)...), s.Generation()
		}
	})
	list = slices.DeleteFunc(list, func(d *hotline.SignedDirectory) bool { return d.Generation != generation })
	slices.SortFunc(list, func(a, b *hotline.SignedDirectory) int { return cmp.Compare(b.Number, a.Number) })
	return list
}

func (n *Node) newestOwn() *hotline.SignedDirectory { return n.ownDirectories()[0] }

// learn asks the other nodes for a newer directory. A node that was down during a replacement
// would otherwise turn a new leader away for good.
func (t *turnover) learn(ctx context.Context, members []replica.Server) {
	n := t.n
	ctx, cancel := context.WithTimeout(ctx, readiness.PollTimeout)
	defer cancel()
	known, versions := n.newestOwn(), n.docs.Conventions
	if t.learned != nil && t.learned.Number > known.Number {
		known = t.learned
	}
	n.store.View(func(s *ledger.State) {
		if list := s.Conventions(); len(list) > len(versions) {
			versions = list
		}
	})
	replies := make([][][]byte, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		if m.ID != n.cfg.Node {
			wg.Go(func() { replies[i] = n.askNode(ctx, m.ID, &groupRequest{DirectoryAfter: known.Number}).Entries })
		}
	}
	wg.Wait()
	for _, raw := range slices.Concat(replies...) {
		d, err := hotline.ProveDirectory(raw, versions)
		if err != nil {
			n.log.Warn("a newer directory cannot be verified: copy the party's documents to the documents "+
				"folder, and restart this node", "why", err)
		} else if d.Party == known.Party && d.Generation == known.Generation && d.Number > known.Number {
			n.log.Info("another node has a newer directory", "number", d.Number)
			known, t.learned = d, d
		}
	}
}

// directoryAfter is the other end of learn.
func (n *Node) directoryAfter(number uint64) *groupReply {
	if d := n.newestOwn(); d.Number > number {
		return &groupReply{Entries: [][]byte{d.Raw}}
	}
	return &groupReply{}
}

// recall admits voters that have left the directory until the group has removed them, but only if
// the others are no majority. A stolen machine thus stays shut out of a group that can do without.
func (t *turnover) recall(ctx context.Context, members []replica.Server) {
	admitted, directories := t.n.roster.get().nodes, t.n.ownDirectories()
	var left []hotline.Node
	for _, m := range members {
		if _, ok := admitted[m.ID]; ok || !m.Voter || m.ID == t.n.cfg.Node {
			continue
		}
		for _, d := range directories {
			if x := d.Node(m.ID); x != nil {
				left = append(left, *x)
				break
			}
		}
	}
	if len(left) == 0 || t.n.majorityAnswers(ctx, members) {
		return
	}
	for _, x := range left {
		t.n.log.Warn("a node that has left the directory is admitted until it is removed: "+
			"the others are no majority", "member", x.Name)
	}
	t.recalled = append(t.recalled, left...)
}

// save takes a snapshot after the directory's nodes have changed. A restart restores it before the
// first election, so the roster is then as new as Raft's list of members.
func (t *turnover) save(ctx context.Context) {
	var d *hotline.SignedDirectory
	t.n.store.View(func(s *ledger.State) { d = s.Directory(s.Self()) })
	if d == nil || d.Number <= t.saved.Number || slices.Equal(d.Nodes, t.saved.Nodes) {
		return
	}
	if err := t.n.member.Snapshot(ctx); err != nil {
		// Raft refuses during a change of members
		t.n.log.Debug("no snapshot of the new nodes yet", "why", err)
		return
	}
	t.saved = d
}

// keepIntroducing offers our directory to the peers while a new node leads. A peer that missed the
// directory turns that leader away, and can get the directory only from a node that it knows.
func (n *Node) keepIntroducing(ctx context.Context) {
	told := map[hotline.Party]uint64{} // the directory that each peer has taken from this node
	for sleep.For(ctx, readiness.PollInterval) {
		leader, led := n.member.Leader()
		if !led || leader == n.cfg.Node {
			continue
		}
		var d *hotline.SignedDirectory
		n.store.View(func(s *ledger.State) { d = s.Directory(s.Self()) })
		if d == nil || d.Node(leader) == nil {
			continue
		}
		key := d.Node(leader).Key
		if !slices.ContainsFunc(n.ownDirectories(), func(old *hotline.SignedDirectory) bool {
			return old.Node(leader) == nil || old.Node(leader).Key != key
		}) {
			continue
		}
		for _, p := range n.line.Status() {
			if told[p.Party] < d.Number && bestPath(p) != desk.LinkDown && n.introduce(ctx, p.Party, d) {
				told[p.Party] = d.Number
			}
		}
	}
}

// introduce reports whether a peer has taken our directory. A peer that needs earlier documents
// gets them for the next try.
func (n *Node) introduce(ctx context.Context, peer hotline.Party, d *hotline.SignedDirectory) bool {
	ctx, cancel := context.WithTimeout(ctx, hotline.LinkExchange)
	defer cancel()
	a, path, err := n.line.AskAny(ctx, peer, 0, false, &link.Question{Document: d.Raw})
	if err != nil {
		return false // readiness reports the line
	}
	if a.Need != nil {
		for _, raw := range documentsAfter(n.store, a.Need.Convention, a.Need.Directory) {
			if _, path, err = n.line.AskAny(ctx, peer, path, false, &link.Question{Document: raw}); err != nil {
				break
			}
		}
	}
	return a.Code == ""
}
