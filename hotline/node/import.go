package node

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/desks"
	"example.org/hotline/hotline/node/internal/documents"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/ready"
)

// ErrKnown means that the group has a document already.
var ErrKnown = errors.New("the document is known already")

// Preview says what a document would change. It returns nil for a version of the convention and
// for a directory that is older than the one in force, and an error for a document that the group
// would refuse, or ErrKnown.
func (n *Node) Preview(ctx context.Context, raw []byte) (*ready.Preview, error) {
	_ = n.catchUp(ctx) // without a leader, the local state must do
	if st, err := hotline.Parse(raw); err == nil {
		if n.store.View(func(s *ledger.State) { err = documents.CheckNew(s, st) }); err != nil {
			return nil, ErrKnown
		}
	}
	if err := n.docs.Check(raw); err != nil {
		return nil, err
	}
	return n.local.checker.Preview(raw), nil
}

// catchUp gives this node a moment to apply what the group has committed. Without a leader, its own
// state must do.
func (n *Node) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, desks.ReadTimeout)
	defer cancel()
	return group.Outcome(n.group.CatchUp(ctx))
}

// Import hands a document to the group. The root key's signature is all the authority that it
// needs, so it works when no officer can. With lockOut, the group takes a directory of ours even
// if it leaves no officer able to act.
func (n *Node) Import(ctx context.Context, raw []byte, lockOut bool) error {
	a := &group.Request{Command: &ledger.Command{Type: ledger.Document, Document: raw}}
	if err := n.local.checker.CheckLockOut(raw); err != nil {
		// here too: the leader may be of an older version
		if !lockOut {
			return err
		}
		n.log.Warn("a directory that locks every officer out is handed in on purpose")
		a.LockOut = true
	}
	t := n.group.AskLeader(ctx, a)
	if a.LockOut && t.Code == hotline.CodeMalformed {
		// an older leader has neither check nor override
		a.LockOut = false
		t = n.group.AskLeader(ctx, a)
	}
	return t.Err()
}

// folderLocksOut returns a sentence if the group refuses our newest directory in the documents
// folder because it would lock the party out.
func (n *Node) folderLocksOut() string {
	d, newer := n.docs.OwnInFolder(), false
	n.store.View(func(s *ledger.State) {
		newer = s.Directory(d.Party) != nil && s.Directory(d.Party).Number < d.Number
	})
	if !newer || n.local.checker.CheckLockOut(d.Raw) == nil {
		return ""
	}
	return fmt.Sprintf("directory %d in %s is refused, because it leaves no officer able to act",
		d.Number, n.cfg.Documents)
}
