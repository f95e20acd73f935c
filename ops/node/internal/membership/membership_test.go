package membership

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

func managerOf(n *nodetest.Node) *Manager {
	return &Manager{Self: n.Name, Docs: n.Docs, Store: n.Store, Group: n.Group, Roster: n.Roster, Line: n.Line,
		Log: nodetest.Log, LacksKeys: func() error { return nil }}
}

// directoryWith returns a directory of XA that lists only its first nodes.
func directoryWith(w *nodetest.World, number uint64, nodes int) []byte {
	d := w.A.Page(number)
	d.Nodes = d.Nodes[:nodes]
	return w.A.SignDirectory(d)
}

// Promise: a voter that has left the directory is removed, but only if the others can go on.
func TestDepartedVoterGoesOnlyIfAQuorumStays(t *testing.T) {
	for name, c := range map[string]struct {
		voters, listed int
		secondIsDown   bool
		want           []string
	}{
		"one of three has left": {3, 2, false, []string{"XA-2"}},
		"another is down":       {3, 2, true, []string{"XA-2", "XA-3"}},
		"two of three":          {3, 1, false, []string{"XA-3"}},
		"one of two":            {2, 1, false, nil},
	} {
		nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
			nodes := w.Group(c.voters)
			if c.secondIsDown {
				nodes[1].Stop()
			}
			m := managerOf(nodes[0])
			members, err := m.Group.Members()
			nodetest.Must(t, err)
			m.removeDepartedMember(t.Context(), members, w.A.Page(2).Nodes[:c.listed])
			if got := m.Group.OtherVoters(); !slices.Equal(got, c.want) {
				t.Errorf("%s: the other voters are %v, want %v", name, got, c.want)
			}
		})
	}
}

// Promise: a leader that has left the directory never removes itself, but hands over to a voter
// that stays.
func TestDepartedLeaderLeavesItsRemovalToASuccessor(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		m := managerOf(nodes[0])
		members, err := m.Group.Members()
		nodetest.Must(t, err)
		m.removeDepartedMember(t.Context(), members, w.A.Page(2).Nodes[1:2])
		time.Sleep(2 * time.Second)
		if got := nodes[1].Group.OtherVoters(); !nodes[1].Group.IsLeader() || len(got) != 1 {
			t.Errorf("the successor leads: %t; its other voters are %v", nodes[1].Group.IsLeader(), got)
		}
	})
}

// Promise: most voters do not go while a node that replaces them has no vote yet.
func TestMostVotersWaitForTheirSuccessors(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		m := managerOf(w.Group(3)[0])
		members, err := m.Group.Members()
		nodetest.Must(t, err)
		m.removeDepartedMember(t.Context(), members, []hotline.Node{{Name: "XA-1"}, {Name: "XA-4"}, {Name: "XA-5"}})
		if got := m.Group.OtherVoters(); len(got) != 2 {
			t.Errorf("the other voters are %v", got)
		}
	})
}

// Promise: a leader that lacks the group's keys hands over, even if there is only one other voter.
func TestUnfitLeaderHandsOver(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		m := managerOf(nodes[0])
		m.LacksKeys = func() error { return fs.ErrNotExist }
		nodetest.Must(t, m.RecordVoters(t.Context()))
		nodetest.Go(t, m.Run)
		time.Sleep(2 * time.Second)
		if !nodes[1].Group.IsLeader() {
			t.Error("the other voter does not lead")
		}
	})
}

// Promise: from another node, a node learns only a newer directory of its own party that the root
// key has signed.
func TestOnlyAProvenNewerDirectoryIsLearned(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		members, err := nodes[0].Group.Members()
		nodetest.Must(t, err)
		forged := directoryWith(w, 2, 1)
		forged[len(forged)-1] ^= 1
		for name, raw := range map[string][]byte{"newer": w.A.Directory(2).Raw, "known": w.A.Directory(1).Raw,
			"a peer's": w.B.Directory(2).Raw, "forged": forged} {
			nodes[1].Answer(func(*group.Request) *group.Reply { return &group.Reply{Entries: [][]byte{raw}} })
			tracker := nodeChangeTracker{Manager: managerOf(nodes[0])}
			tracker.fetchDirectory(t.Context(), members)
			if learned := tracker.learned != nil; learned != (name == "newer") {
				t.Errorf("%s: learned is %v", name, learned)
			}
		}
	})
}

// Promise: a voter that has left the directory stays shut out until there is no quorum without it.
func TestDepartedVoterIsReadmittedOnlyForAQuorum(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		nodes[0].Publish(directoryWith(w, 2, 1))
		nodetest.Go(t, managerOf(nodes[0]).FollowNodeChanges)
		for _, want := range []bool{false, true} {
			time.Sleep(10 * time.Second)
			if _, admitted := nodes[0].Roster.GroupNodeByName("XA-2"); admitted != want {
				t.Errorf("admitted is %v, want %v", admitted, want)
			}
			nodes[1].Stop()
		}
	})
}

// Promise: while a node with a new key leads, a follower brings the peer our directory and the
// earlier ones that it needs, until the peer has taken it.
func TestFollowerIntroducesANewLeader(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		offers := make(chan []byte, 20)
		nodes[1].Connect(func(q *link.Question) *link.Answer {
			offers <- q.Document
			if len(offers) == 1 {
				return &link.Answer{Code: hotline.CodeNeed, Need: &link.Need{Convention: 1}}
			}
			return &link.Answer{}
		})
		d := w.A.Page(2)
		d.Nodes[0].Key = w.A.Key(d.Nodes[0].Key.Algorithm(), "new machine").Public()
		nodes[0].Publish(w.A.SignDirectory(d))
		nodetest.Go(t, managerOf(nodes[1]).OfferDirectoryLoop)
		time.Sleep(22 * time.Second)
		var got []uint64
		for len(offers) > 0 {
			offered, err := hotline.ParseDirectory(<-offers, w.A.Convention)
			nodetest.Must(t, err)
			got = append(got, offered.Number)
		}
		if !slices.Equal(got, []uint64{2, 1, 2, 2}) {
			t.Errorf("the peer got the directories %v", got)
		}
	})
}

// Promise: another node that does not answer at its changed address is an alarm until it does. A
// node that was not listed before is none.
func TestChangedAddressIsDialled(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		var moved atomic.Bool
		c := &AddressCheck{Self: n.Name, Roster: n.Roster, Dial: func(context.Context, string) error {
			if moved.Load() {
				return nil
			}
			return os.ErrDeadlineExceeded
		}}
		nodetest.Go(t, c.Run)
		expect := func(when string, alarms int) {
			t.Helper()
			time.Sleep(6 * time.Second)
			if got := c.Alarms(); len(got) != alarms {
				t.Errorf("%s: %q", when, got)
			}
		}
		expect("at the start", 0)
		d := w.A.Page(2)
		d.Nodes[0].Addr = "192.0.2.1:4870"
		d.Nodes[1].Addr = "192.0.2.2:4870"
		n.Publish(w.A.SignDirectory(d))
		expect("after the change", 1)
		moved.Store(true)
		expect("after the move", 0)
		moved.Store(false)
		alone := w.A.Page(3)
		alone.Nodes = d.Nodes[:1]
		n.Publish(w.A.SignDirectory(alone))
		expect("after the removal", 0)
		n.Publish(directoryWith(w, 4, 3))
		expect("after the return", 0)
	})
}
