package node

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/replica"
)

func (n *Node) answerGroup(ctx context.Context, a *group.Request) *group.Reply {
	if a.Command != nil || a.Deliver != nil {
		if err := n.heads.MaySign(); err != nil {
			return group.Refusal(err)
		}
		if !n.group.LeaderReady.Await(ctx) {
			return group.Refusal(group.Outcome(replica.ErrNoLeader)) // the command was not done
		}
	}
	if a.Command != nil && a.Command.Type == ledger.Document && !a.LockOut {
		if err := n.checker.CheckLockOut(a.Command.Document); err != nil {
			return group.Refusal(err)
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
		return &group.Reply{Nonce: a.Clock, Time: n.now()}
	case a.History != nil:
		return n.group.AnswerHistory(a.History)
	case a.DirectoryAfter != 0:
		return n.members.AnswerDirectoryAfter(a.DirectoryAfter)
	case a.Piece != nil:
		return n.files.ServeMember(a.Piece)
	case a.Keys != nil:
		return n.keys.AnswerHolds(*a.Keys)
	case a.Report:
		return n.reportReply()
	case a.Cosigned:
		return &group.Reply{Cosigned: n.collector.Newest()}
	case a.Size:
		if !n.group.CaughtUp.Await(ctx) {
			return group.Refusal(group.Outcome(replica.ErrNoLeader))
		}
		t := &group.Reply{}
		n.store.View(func(s *ledger.State) { t.Index = s.Size() })
		return t
	}
	return &group.Reply{Code: hotline.CodeMalformed, Text: "an empty request"}
}

// lead proposes a command on the leader, and returns the answer for the asker.
func (n *Node) lead(ctx context.Context, c *ledger.Command) *group.Reply {
	if err := n.rotation.Check(ctx, c); err != nil {
		return group.Refusal(err)
	}
	r, err := n.group.Propose(ctx, c)
	if err != nil {
		return group.Refusal(err)
	}
	t := &group.Reply{Code: r.Code, Text: r.Text, Index: r.Index, Existing: r.Existing, Placed: r.Placed,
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
	return n.docs.Check(c.Document)
}

// addPlace adds time and sequences of an earlier own statement from its entry, so that a repeated
// question gets the same answer.
func (n *Node) addPlace(t *group.Reply) {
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
	if err := n.heads.MaySign(); err != nil {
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
