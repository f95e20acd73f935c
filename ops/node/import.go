package node

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/desks"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// ErrKnown means that the group has a document already.
var ErrKnown = errors.New("the document is known already")

// Preview returns what importing a document would change. The result is nil for a convention, and
// for a directory older than the one in force. It returns an error if the group would refuse the
// document, and ErrKnown if the group has it already. A directory that brings back a key has
// both a result and an error.
func (n *Node) Preview(ctx context.Context, raw []byte) (*ready.Preview, error) {
	_ = n.catchUpWithLeader(ctx) // without a leader, fall back on this node's state
	if st, err := hotline.Parse(raw); err == nil {
		if n.store.View(func(s *ledger.State) { err = keyring.RefuseDuplicateDocument(s, st) }); err != nil {
			return nil, ErrKnown
		}
	}
	if err := n.docs.ValidateDocument(raw); err != nil {
		return nil, err
	}
	if err := n.local.checker.CheckNodesSupportSuite(raw); err != nil {
		return nil, err
	}
	p := n.local.checker.PreviewDirectory(raw)
	n.addUnreadableCases(ctx, p, raw)
	return p, n.docs.CheckReturningKeys(raw)
}

// catchUpWithLeader waits briefly until this node has applied everything that the group has
// committed.
func (n *Node) catchUpWithLeader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, desks.ReadTimeout)
	defer cancel()
	return group.RefusalFromReplicaError(n.group.CatchUp(ctx))
}

// Import publishes a convention or directory in the group's log. The root key's signature on it is
// the only authority needed, so this works even when no officer can sign. With allowLockOut, our
// own directory is accepted even if it leaves no officer able to act.
func (n *Node) Import(ctx context.Context, document []byte, allowLockOut bool) error {
	return n.Publish(ctx, desk.PublishRequest{Document: document, LockOut: allowLockOut})
}

// Publish is like Import, with all that a request can allow.
func (n *Node) Publish(ctx context.Context, r desk.PublishRequest) error {
	// The leader makes these checks too. Here they also log what was overridden.
	a := &group.Request{Command: &ledger.Command{Type: ledger.Document, Document: r.Document}}
	if err := n.local.checker.CheckLockOut(r.Document); err != nil {
		if !r.LockOut {
			return err
		}
		n.log.Warn("a directory that locks every officer out is handed in on purpose")
		a.LockOut = true
	}
	if err := n.docs.CheckReturningKeys(r.Document); err != nil {
		if !r.Reinstate {
			return err
		}
		n.log.Warn("a directory that brings back a key is handed in on purpose")
	}
	a.Reinstate = r.Reinstate // this node may lag, and not know yet that the key was removed
	if err := n.local.checker.CheckNodesSupportSuite(r.Document); err != nil {
		return err
	}
	return n.group.AskLeader(ctx, a).Err()
}

// refusedDirectoryAlarm returns an alarm text if our newest directory in the documents folder is
// refused because it would leave no officer able to act, or bring back a key.
func (n *Node) refusedDirectoryAlarm() string {
	d := n.docs.OwnDirectoryInFolder()
	if n.docs.OwnDirectory().Number >= d.Number {
		return ""
	}
	if err := n.docs.CheckReturningKeys(d.Raw); err != nil {
		return fmt.Sprintf("remove a refused file from %s: %v", n.cfg.Documents, err)
	}
	if n.local.checker.CheckLockOut(d.Raw) == nil {
		return ""
	}
	return fmt.Sprintf("directory %d in %s is refused, because it leaves no officer able to act",
		d.Number, n.cfg.Documents)
}
