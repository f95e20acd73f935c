package node

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/readiness"
)

// noteProposer chooses the form in which the leader proposes a note (SPEC §12.6). The first form
// drops old notes once there are ledger.FirstFormNotes, and a node of 0.13 stops at the second.
//
// So the first form is proposed only while the number of notes is certain: one note at a time, and
// within one term.
type noteProposer struct {
	store   *store.Store
	group   *group.Group
	checker *readiness.Checker
	propose func(context.Context, *ledger.Command) *group.Reply

	lock chan struct{} // held from counting the notes until the first form has been applied
	// inDoubt is set if the last note may still be committed, although its proposal has returned.
	inDoubt bool
}

// proposeNote proposes a note in the oldest form that drops nothing.
func (p *noteProposer) proposeNote(ctx context.Context, c *ledger.Command) *group.Reply {
	n, err := hotline.ParseCaseNote(c.Note)
	if err != nil {
		return group.Refusal(err)
	}
	if c.Voters, err = p.checker.CheckNodesKnowNotes(ctx); err != nil {
		return group.Refusal(err)
	}
	if reply, fits := p.proposeInFirstForm(ctx, c, n); fits {
		return reply
	}
	if err := p.checker.CheckNodesKeepAllNotes(ctx, n.Act); err != nil {
		return group.Refusal(err)
	}
	c.KeepAll = true
	return p.propose(ctx, c)
}

// proposeInFirstForm proposes nothing, and returns false, if the note needs the second form.
func (p *noteProposer) proposeInFirstForm(ctx context.Context, c *ledger.Command,
	n *hotline.SignedCaseNote) (reply *group.Reply, fits bool) {
	ctx, cancel := p.group.WithinTerm(ctx)
	defer cancel()
	select {
	case p.lock <- struct{}{}:
		defer func() { <-p.lock }()
	case <-ctx.Done():
		return group.Refusal(group.RefusalFromReplicaError(replica.ErrNoLeader)), true
	}

	if p.inDoubt {
		// Once a later command has been applied, that note has been applied too, or is lost.
		if _, err := p.group.Propose(ctx, &ledger.Command{Type: ledger.Tick}); err != nil {
			return group.Refusal(group.RefusalFromReplicaError(replica.ErrNoLeader)), true
		}
		p.inDoubt = false
	}
	p.store.View(func(s *ledger.State) { fits = s.FitsFirstForm(n) })
	if !fits {
		return nil, false
	}
	c.KeepAll = false
	reply = p.propose(ctx, c)
	p.inDoubt = reply.Code == hotline.CodeUnknown
	return reply, true
}

// commitNote gives a note to the leader. A leader of 0.13 would drop old notes for it, so this
// node refuses what a leader of its own release would refuse.
func (n *Node) commitNote(ctx context.Context, note *hotline.SignedCaseNote) error {
	var fits bool
	n.store.View(func(s *ledger.State) { fits = s.FitsFirstForm(note) })
	if !fits && n.local.checker.LeaderDropsNotes(ctx) {
		if err := n.local.checker.CheckNodesKeepAllNotes(ctx, note.Act); err != nil {
			return err
		}
	}
	return n.commitViaLeader(ctx, &ledger.Command{Type: ledger.Note, Note: note.Raw})
}
