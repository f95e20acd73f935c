package node

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

// ErrKnown means that the group has a document already.
var ErrKnown = errors.New("the document is known already")

// Preview says what a document would change. It returns nil for a version of the convention and
// for a directory that is older than the one in force, and an error for a document that the group
// would refuse, or ErrKnown.
func (n *Node) Preview(ctx context.Context, raw []byte) (*ready.Preview, error) {
	n.catchUp(ctx)
	if st, err := hotline.Parse(raw); err == nil {
		if n.store.View(func(s *ledger.State) { err = knownDocument(s, st) }); err != nil {
			return nil, ErrKnown
		}
	}
	if err := n.checkDocument(raw); err != nil {
		return nil, err
	}
	return n.preview(raw), nil
}

// catchUp gives this node a moment to apply what the group has committed. Without a leader, its own
// state must do.
func (n *Node) catchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, ownReadWait)
	defer cancel()
	_ = n.member.CatchUp(ctx)
}

func (n *Node) preview(raw []byte) *ready.Preview {
	f := &ready.Facts{Now: n.now()}
	var versions []*hotline.SignedConvention
	n.store.View(func(s *ledger.State) { versions = s.Conventions() })
	next, err := hotline.ProveDirectory(raw, versions)
	if err != nil {
		return nil // checkDocument gives the reason, or this is no directory
	}
	f.Convention = &hotline.NewestNaming(next.Party, versions).Convention
	n.store.View(func(s *ledger.State) {
		if d := s.Directory(next.Party); d != nil {
			f.Directory = &d.Directory
		}
		if next.Party == s.Self() {
			f.Ladders, f.Suspended = s.Ladders(), suspensionFacts(s)
		}
	})
	if f.Directory != nil && next.Number <= f.Directory.Number {
		return nil
	}
	p := f.Preview(&next.Directory)
	if string(next.Party) != n.cfg.Party { // their staffing is not ours to fix, or to refuse
		p.Findings, p.LocksOut = []ready.Finding{}, false
	}
	return &p
}

// Import hands a document to the group. The root key's signature is all the authority that it
// needs, so it works when no officer can. With lockOut, the group takes a directory of ours even
// if it leaves no officer able to act.
func (n *Node) Import(ctx context.Context, raw []byte, lockOut bool) error {
	a := &groupRequest{Command: &ledger.Command{Type: ledger.Document, Document: raw}}
	if err := n.checkLockOut(raw); err != nil { // here too: the leader may be of an older version
		if !lockOut {
			return err
		}
		n.log.Warn("a directory that locks every officer out is handed in on purpose")
		a.LockOut = true
	}
	t := n.askLeader(ctx, a)
	if a.LockOut && t.Code == hotline.CodeMalformed {
		// an older leader has neither check nor override
		a.LockOut = false
		t = n.askLeader(ctx, a)
	}
	return t.Err()
}

// checkLockOut refuses a directory of ours that leaves no officer able to act. It is no rule of
// the ledger: logs that hold such a directory must replay, and peers must take it (SPEC §5.3).
func (n *Node) checkLockOut(raw []byte) error {
	if st, err := hotline.Parse(raw); err != nil || string(st.Header.From) != n.cfg.Party {
		return nil
	}
	if p := n.preview(raw); p != nil {
		return p.Err()
	}
	return nil
}

// folderLocksOut returns a sentence if the group refuses our newest directory in the documents
// folder because it would lock the party out.
func (n *Node) folderLocksOut() string {
	d, newer := n.docs.Directory(hotline.Party(n.cfg.Party)), false
	n.store.View(func(s *ledger.State) {
		newer = s.Directory(d.Party) != nil && s.Directory(d.Party).Number < d.Number
	})
	if !newer || n.checkLockOut(d.Raw) == nil {
		return ""
	}
	return fmt.Sprintf("directory %d in %s is refused, because it leaves no officer able to act",
		d.Number, n.cfg.Documents)
}
