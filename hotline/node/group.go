package node

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
)

func (n *Node) answerGroup(ctx context.Context, a *groupRequest) *groupReply {
	if a.Command != nil || a.Deliver != nil {
		if err := n.maySign(); err != nil {
			return refusal(err)
		}
		if !n.group.LeaderReady.Await(ctx) {
			return refusal(outcome(replica.ErrNoLeader)) // the command was not done
		}
	}
	if a.Command != nil && a.Command.Type == ledger.Document && !a.LockOut {
		if err := n.checker.CheckLockOut(a.Command.Document); err != nil {
			return refusal(err)
		}
	}
	switch {
	case a.Command != nil && a.Command.Type == ledger.Submit && a.Command.Key != "":
		return n.adopt(ctx, a.Command)
	case a.Command != nil:
		return n.lead(ctx, a.Command)
	case a.Deliver != nil:
		c := a.Parsed
		if c == nil {
			c = receiveCommand(a.Deliver)
		}
		return n.receiver.commit(ctx, a.From, c)
	case len(a.Clock) > 0:
		return &groupReply{Nonce: a.Clock, Time: n.now()}
	case a.History != nil:
		return n.history(a.History)
	case a.DirectoryAfter != 0:
		return n.directoryAfter(a.DirectoryAfter)
	case a.Piece != nil:
		return n.files.ServeMember(a.Piece)
	case a.Keys != nil:
		if err := n.keys.holds(*a.Keys); err != nil {
			return &groupReply{Code: hotline.CodeNotFound, Text: err.Error()}
		}
		return &groupReply{}
	case a.Report:
		return n.reportReply()
	case a.Cosigned:
		return &groupReply{Cosigned: n.collector.Newest()}
	case a.Size:
		if !n.group.CaughtUp.Await(ctx) {
			return refusal(outcome(replica.ErrNoLeader))
		}
		t := &groupReply{}
		n.store.View(func(s *ledger.State) { t.Index = s.Size() })
		return t
	}
	return &groupReply{Code: hotline.CodeMalformed, Text: "an empty request"}
}

// lead proposes a command on the leader, and returns the answer for the asker.
func (n *Node) lead(ctx context.Context, c *ledger.Command) *groupReply {
	if err := n.checkKeyChange(ctx, c); err != nil {
		return refusal(err)
	}
	r, err := n.propose(ctx, c)
	if err != nil {
		return refusal(err)
	}
	t := &groupReply{Code: r.Code, Text: r.Text, Index: r.Index, Existing: r.Existing, Placed: r.Placed,
		NeedDirectory: r.NeedDirectory, NeedConvention: r.NeedConvention, Time: r.Time}
	if sent, ok := r.Content.(*hotline.Sent); ok {
		t.Sequences = sent.Sequences
	}
	if r.Existing {
		n.addPlace(t)
	}
	return t
}

// verify refuses a command with a bad signature or document before it costs the group a commit.
func (n *Node) verify(c *ledger.Command) error {
	if err := n.checkSuspended(c); err != nil {
		return err
	}
	if c.Type != ledger.Document {
		return n.store.Judge().Verify(c, n.store.Own) // takes no lock: Apply goes on meanwhile
	}
	return n.checkDocument(c.Document)
}

// addPlace adds time and sequences of an earlier own statement from its entry, so that a repeated
// question gets the same answer.
func (n *Node) addPlace(t *groupReply) {
	raw, err := n.store.Entry(t.Index)
	if err != nil {
		return // the files of this node are incomplete: the answer holds the index alone
	}
	if e, content, err := hotline.DecodeEntry(raw); err == nil {
		if sent, ok := content.(*hotline.Sent); ok {
			t.Time, t.Sequences = e.Time, sent.Sequences
		}
	}
}

// prepareCommand checks a command before it is proposed, and adds an anchor to a statement.
func (n *Node) prepareCommand(c *ledger.Command) error {
	if err := n.maySign(); err != nil {
		return err
	}
	if err := n.verify(c); err != nil {
		return err
	}
	c.Anchor = nil // only the leader chooses anchors
	if c.Type == ledger.Submit {
		c.Anchor = n.collector.Anchor()
	}
	return nil
}
