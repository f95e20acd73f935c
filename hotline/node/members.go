package node

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/readiness"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/sleep"
)

// The directory, signed by the root key, lists the nodes of a group. The leader changes the group
// step by step until it matches: it adds a new node without a vote, promotes a node that has caught
// up, and removes a node that has left the directory.

// keepMembers follows the directory, records the voters, and passes leadership to a fitter node.
func (n *Node) keepMembers(ctx context.Context) {
	var handed time.Time
	for sleep.Second(ctx) {
		if why := n.unfit(); why != "" && time.Since(handed) >= handOverPause {
			handed = time.Now()
			n.handOver(ctx, why)
		}
		n.reconcile(ctx)
		if err := n.noteMembers(ctx); err != nil && ctx.Err() == nil {
			n.log.Warn("the voters could not be recorded yet", "why", err)
		}
	}
}

// handOverPause stops unfit nodes from passing leadership round without end.
const handOverPause = 30 * time.Second

// unfit returns the reason for which another node should lead, or "": this node could give no
// receipts, or its deadlines would not fire.
func (n *Node) unfit() string {
	if err := n.store.Complete(); err != nil {
		return err.Error()
	}
	if n.group.ClockWrong() {
		return "this node's clock disagrees with the majority's"
	}
	var left bool
	n.store.View(func(s *ledger.State) {
		d := s.Directory(s.Self())
		left = d != nil && d.Node(n.cfg.Node) == nil
	})
	if left {
		return "this node has left the directory, so peers and new nodes turn it away"
	}
	return ""
}

func (n *Node) handOver(ctx context.Context, why string) {
	var voters int
	n.store.View(func(s *ledger.State) { voters = len(s.Voters()) })
	if voters < 2 {
		return // no other node could lead; the status shows the alarm
	}
	n.log.Warn("this node hands over leadership", "why", why)
	if err := n.member.TransferLeadership(ctx); err != nil && ctx.Err() == nil {
		n.log.Warn("this node could not hand over leadership", "why", err)
	}
}

// reconcile takes the next step from the present members of the group to the nodes in the
// directory.
func (n *Node) reconcile(ctx context.Context) {
	members, err := n.member.Members()
	if err != nil {
		return
	}
	var want []hotline.Node
	n.store.View(func(s *ledger.State) {
		if d := s.Directory(s.Self()); d != nil {
			want = slices.Clone(d.Nodes)
		}
	})
	if len(want) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	if !n.admit(ctx, members, want) {
		n.dismiss(ctx, members, want)
	}
}

// admit adds a node that is no member, or gives a vote to a member that has caught up. It returns
// false if neither was possible.
func (n *Node) admit(ctx context.Context, members []replica.Server, want []hotline.Node) bool {
	for _, w := range want {
		i := slices.IndexFunc(members, func(m replica.Server) bool { return m.ID == w.Name })
		switch {
		case i < 0:
			// Raft wants a distinct address for each member, but a new node may have that of the
			// node it replaces. Dialling goes by the roster, so the name will do.
			err := n.member.AddNonvoter(ctx, w.Name, w.Name)
			n.step("added without a vote", w.Name, err)
			return err == nil
		case !members[i].Voter:
			// The replica refuses a node that has not caught up. The next round tries again.
			if err := n.member.Promote(ctx, w.Name); err == nil {
				n.step("given a vote", w.Name, nil)
				return true
			}
		}
	}
	return false
}

// dismiss removes a member that has left the directory, even if a new node does not catch up. But a
// group with only new nodes keeps its old voters until enough new ones vote, and a voter stays
// while the group would have no majority without it.
func (n *Node) dismiss(ctx context.Context, members []replica.Server, want []hotline.Node) {
	inDirectory := func(id string) bool {
		return slices.ContainsFunc(want, func(w hotline.Node) bool { return w.Name == id })
	}
	voters, staying := 0, 0
	for _, m := range members {
		if m.Voter {
			voters++
			if inDirectory(m.ID) {
				staying++
			}
		}
	}
	for _, m := range members {
		if inDirectory(m.ID) {
			continue
		}
		rest := slices.DeleteFunc(slices.Clone(members), func(x replica.Server) bool { return x.ID == m.ID })
		if !m.Voter || 2*staying >= voters && n.majorityAnswers(ctx, rest) {
			n.step("removed", m.ID, n.member.Remove(ctx, m.ID))
			return
		}
	}
}

// majorityAnswers reports whether this node reaches a majority of the voters among members.
func (n *Node) majorityAnswers(ctx context.Context, members []replica.Server) bool {
	ctx, cancel := context.WithTimeout(ctx, readiness.PollTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	voters, answers := 0, make(chan bool, len(members))
	for _, m := range members {
		if m.Voter {
			voters++
			wg.Go(func() { answers <- m.ID == n.cfg.Node || n.member.Answers(ctx, m.ID) == nil })
		}
	}
	reached := 0
	for range voters {
		if <-answers {
			reached++
		}
		if 2*reached > voters {
			return true
		}
	}
	return false
}

// noteMembers records the voters after a change, because receipts state their number.
func (n *Node) noteMembers(ctx context.Context) error {
	list, err := n.member.Members()
	if err != nil {
		return err
	}
	var voters, known []string
	for _, m := range list {
		if m.Voter {
			voters = append(voters, m.ID)
		}
	}
	slices.Sort(voters)
	n.store.View(func(s *ledger.State) { known = s.Voters() })
	if slices.Equal(voters, known) || len(voters) == 0 {
		return nil
	}
	return n.group.Ensure(ctx, &ledger.Command{Type: ledger.Members, Voters: voters})
}

func (n *Node) step(what, name string, err error) {
	if err != nil {
		n.log.Warn("member of the group could not be "+what, "member", name, "why", err)
		return
	}
	n.log.Info("member of the group was "+what, "member", name)
}
