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

// Preview returns what importing a document would change. The result is nil for a convention, and
// for a directory older than the one in force. It returns an error if the group would refuse the
// document, and ErrKnown if the group has it already.
func (n *Node) Preview(ctx context.Context, raw []byte) (*ready.Preview, error) {
	_ = n.catchUpWithLeader(ctx) // without a leader, fall back on this node's state
	if st, err := hotline.Parse(raw); err == nil {
		if n.store.View(func(s *ledger.State) { err = documents.RefuseDuplicateDocument(s, st) }); err != nil {
			return nil, ErrKnown
		}
	}
	if err := n.docs.ValidateDocument(raw); err != nil {
		return nil, err
	}
	if err := n.local.checker.CheckNodesSupportSuite(raw); err != nil {
		return nil, err
	}
	return n.local.checker.PreviewDirectory(raw), nil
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
	a := &group.Request{Command: &ledger.Command{Type: ledger.Document, Document: document}}
	if err := n.local.checker.CheckLockOut(document); err != nil {
		// The leader checks for a lock-out too, but not if it runs an older release.
		if !allowLockOut {
			return err
		}
		n.log.Warn("a directory that locks every officer out is handed in on purpose")
		a.LockOut = true
	}
	if err := n.local.checker.CheckNodesSupportSuite(document); err != nil {
		return err // a leader of an older release would refuse without naming the nodes
	}
	t := n.group.AskLeader(ctx, a)
	if a.LockOut && t.Code == hotline.CodeMalformed {
		// A leader of an older release refuses the field LockOut as unknown. It has no lock-out
		// check to override, so ask again without the field.
		a.LockOut = false
		t = n.group.AskLeader(ctx, a)
	}
	return t.Err()
}

// refusedDirectoryAlarm returns an alarm text if our newest directory in the documents folder is
// refused because it would leave no officer able to act.
func (n *Node) refusedDirectoryAlarm() string {
	d := n.docs.OwnDirectoryInFolder()
	if n.docs.OwnDirectory().Number >= d.Number || n.local.checker.CheckLockOut(d.Raw) == nil {
		return ""
	}
	return fmt.Sprintf("directory %d in %s is refused, because it leaves no officer able to act",
		d.Number, n.cfg.Documents)
}
