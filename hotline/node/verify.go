package node

import (
	"context"
	"fmt"
	"time"

	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/store"
)

// A node verifies its own proposals before the commit. The proposals of other nodes it verifies
// after the commit, beside Apply: each statement, tender and receipt in the log. A slow node reads
// older entries from the files, and a restart goes on at the saved number.

// Work behind the commit gives way to live traffic: it waits for quietPause without a commit, but
// at most for quietLatest. So a burst of statements gets its receipts first.
const (
	quietPause  = 100 * time.Millisecond
	quietLatest = 10 * time.Second
)

// verifiedSave is the time between two saves of the number of verified entries. A restart verifies
// the later ones again.
const verifiedSave = time.Second

// keepVerifying verifies committed entries until ctx ends.
func (n *Node) keepVerifying(ctx context.Context) {
	saved := time.Now()
	for n.store.Await(ctx, n.verified.Load()+1) {
		n.awaitQuiet(ctx)
		if err := n.verifyNext(ctx); err != nil {
			// The process must stop: the log holds a bad signature. Either the leader did not
			// verify it, or one of the two nodes computes wrongly. A person has to find out which.
			n.fatal(fmt.Errorf("check behind the commit: %w; compare this log with the group's other nodes before anything is signed", err))
			return
		}
		if time.Since(saved) >= verifiedSave {
			n.saveNumber(n.verified)
			saved = time.Now()
		}
	}
	n.saveNumber(n.verified)
}

// saveNumber stops the process if the disk fails.
func (n *Node) saveNumber(x *store.Number) {
	if err := x.Save(); err != nil {
		n.fatal(err)
	}
}

// awaitQuiet waits for a moment without commits, or for quietLatest.
func (n *Node) awaitQuiet(ctx context.Context) {
	before := n.store.Size()
	for limit := time.Now().Add(quietLatest); ctx.Err() == nil && time.Now().Before(limit); {
		sleep.For(ctx, quietPause)
		size := n.store.Size()
		if size == before {
			return
		}
		before = size
	}
}

// verifyNext verifies the next entries, from memory if they are there.
func (n *Node) verifyNext(ctx context.Context) error {
	from := n.verified.Load()
	if a := n.store.Recent(from); a != nil && a.Result.First == from {
		return n.verifyRecent(ctx, a)
	}
	return n.verifyFiles(ctx, from)
}

// verifyRecent verifies the commands in memory from a on.
func (n *Node) verifyRecent(ctx context.Context, a *store.Applied) error {
	for ; a != nil && ctx.Err() == nil; a = n.store.Recent(a.End()) {
		// Each command needs a new judge: the last one may have brought a document.
		if !a.Verified && n.store.Judge().Verify(a.Command, n.store.Own) != nil {
			// The entry decides: after many new documents, the state may have forgotten the
			// document of this command.
			return n.verifyFiles(ctx, a.Result.First)
		}
		n.verified.Store(a.End())
	}
	return nil
}

// verifyFiles verifies a batch of entries from the files.
func (n *Node) verifyFiles(ctx context.Context, from uint64) error {
	judge, list, err := n.store.Committed(from)
	if err != nil {
		return fmt.Errorf("entries from %d on cannot be read: %w", from, err)
	}
	for i, raw := range list {
		if ctx.Err() != nil {
			return nil
		}
		at := from + uint64(i)
		judged, err := judge.Entry(raw, n.store.Own)
		if err != nil {
			return fmt.Errorf("entry %d: %w", at, err)
		}
		if !judged {
			n.log.Warn("an entry cannot be verified any more: its directory is forgotten", "entry", at)
		}
		n.verified.Store(at + 1)
	}
	return nil
}
