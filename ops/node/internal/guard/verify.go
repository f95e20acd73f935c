package guard

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
)

// Verifier checks the signature of every committed statement, tender and receipt. A node verifies
// its own proposals before the commit; this catches what another leader proposed, without slowing
// Apply.
//
// It uses the keys in the node's own ledger (ledger.Judge), and so notices a faulty leader. A slow
// node catches up later, and resumes after a restart. The ledger remembers only 64 directories, so
// an entry that was signed under a forgotten one is skipped with a warning.
//
// Verification and the opening of received bodies yield to live traffic: both wait for a tenth of a
// second without a commit, but ten seconds at most. So a burst of statements gets its receipts
// first.
type Verifier struct {
	Store    *store.Store
	Log      *slog.Logger
	Fatal    func(error)
	Progress *store.Number // entries verified so far; a restart resumes there
}

// Background checks yield to live traffic, so that a burst of statements gets its receipts first.
// They wait until nothing has been committed for quietPause, but no longer than quietTimeout.
const (
	quietPause   = 100 * time.Millisecond
	quietTimeout = 10 * time.Second
)

// saveInterval is the time between two saves of the number of verified entries. A restart verifies
// the later ones again.
const saveInterval = time.Second

// Run verifies committed entries until ctx ends.
func (v *Verifier) Run(ctx context.Context) {
	saved := time.Now()
	for v.Store.Await(ctx, v.Progress.Load()+1) {
		WaitUntilLogIdle(ctx, v.Store)
		if err := v.verifyNextEntries(ctx); err != nil {
			// Stop the process: the log holds a bad signature. Either the leader did not verify it,
			// or one of the two nodes computes wrongly. A person has to find out which.
			v.Fatal(fmt.Errorf("check behind the commit: %w; "+
				"compare this log with the group's other nodes before anything is signed", err))
			return
		}
		if time.Since(saved) >= saveInterval {
			v.saveProgress()
			saved = time.Now()
		}
	}
	v.saveProgress()
}

// saveProgress writes the number of verified entries to disk, and stops the process if that fails.
func (v *Verifier) saveProgress() {
	if err := v.Progress.Save(); err != nil {
		v.Fatal(err)
	}
}

// WaitUntilLogIdle blocks until the log stops growing for a moment, but no longer than
// quietTimeout.
func WaitUntilLogIdle(ctx context.Context, s *store.Store) {
	before := s.Size()
	for limit := time.Now().Add(quietTimeout); ctx.Err() == nil && time.Now().Before(limit); {
		timing.Sleep(ctx, quietPause)
		size := s.Size()
		if size == before {
			return
		}
		before = size
	}
}

// verifyNextEntries verifies the next unverified entries: from memory if they are recent, else from
// disk.
func (v *Verifier) verifyNextEntries(ctx context.Context) error {
	from := v.Progress.Load()
	if a := v.Store.Recent(from); a != nil && a.Result.First == from {
		return v.VerifyRecent(ctx, a)
	}
	return v.verifyEntriesOnDisk(ctx, from)
}

// VerifyRecent verifies the signatures of an applied command, and of all later ones that are still
// in memory.
func (v *Verifier) VerifyRecent(ctx context.Context, a *store.Applied) error {
	for ; a != nil && ctx.Err() == nil; a = v.Store.Recent(a.End()) {
		// Get a new Judge for each command: the previous one may have published new keys.
		if !a.Verified && v.Store.Judge().Verify(a.Command, v.Store.Own) != nil {
			// Verify the entry from disk before failing: after many new directories, the ledger may
			// have forgotten the directory that this command was signed under.
			return v.verifyEntriesOnDisk(ctx, a.Result.First)
		}
		v.Progress.Store(a.End())
	}
	return nil
}

// verifyEntriesOnDisk reads a batch of entries from disk, starting at index from, and verifies
// them.
func (v *Verifier) verifyEntriesOnDisk(ctx context.Context, from uint64) error {
	judge, list, err := v.Store.Committed(from)
	if err != nil {
		return fmt.Errorf("entries from %d on cannot be read: %w", from, err)
	}
	for i, raw := range list {
		if ctx.Err() != nil {
			return nil
		}
		at := from + uint64(i)
		judged, err := judge.Entry(raw, v.Store.Own)
		if err != nil {
			return fmt.Errorf("entry %d: %w", at, err)
		}
		if !judged {
			v.Log.Warn("an entry cannot be verified any more: its directory is forgotten", "entry", at)
		}
		v.Progress.Store(at + 1)
	}
	return nil
}
