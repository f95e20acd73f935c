package node

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
)

// The methods here join the lines to guard.Heads, so that a node which has gone back in time
// gives nobody a second history of our log, and so that we help a peer to which that has happened.

// awaitMaySign returns nil if this node may sign a head of our log. It first waits for the peers'
// hellos, if they are due.
func (n *Node) awaitMaySign() error { return n.awaitMaySignWithin(n.ctx) }

func (n *Node) awaitMaySignWithin(ctx context.Context) error {
	if err := n.hold.Await(ctx); err != nil {
		return err
	}
	return n.heads.MaySign()
}

// checkMayLeave keeps back a question with a head of our log, if this node would not sign that head
// now. It implements link.Config.MayLeave.
func (n *Node) checkMayLeave(ctx context.Context, q *link.Question) error {
	hasOurHead := q.Deliver != nil || len(q.Checkpoint) > 0
	if len(q.Envelope) > 0 {
		e, err := hotline.ParseEnvelope(q.Envelope)
		hasOurHead = err == nil && e.Head.From == n.docs.Party
	}
	if !hasOurHead {
		return nil
	}
	return n.awaitMaySignWithin(ctx)
}

// helloWithOlderHead implements link.Config.OlderHead. A peer needs both heads only if it has shown
// two histories, to any node of ours: the first node that it hears ends its recovery's wait.
func (n *Node) helloWithOlderHead(to hotline.Party, newest link.Hello) *link.Hello {
	isItsFork := func(f ready.Finding) bool { return f.Code == ready.PeerForked && slices.Contains(f.About, string(to)) }
	reportsIt := func(r ready.Node) bool { return slices.ContainsFunc(r.Faults, isItsFork) }
	if !n.isStarted() || !n.local.witness.HasForked(to) && !slices.ContainsFunc(n.local.poller.Reports(), reportsIt) {
		return nil
	}
	return n.heads.WithOlderHead(to, newest)
}
