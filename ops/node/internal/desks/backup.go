package desks

import (
	"context"
	"crypto/sha256"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
)

// A backup lets a party continue after losing every disk. It holds the log entries, the ledger's
// state at exactly that size, and the log key's signature over both, but no keys. The triage queue
// and drafts are encrypted to the group (SPEC §12), so taking a backup needs no right to read them.

// signWait is how long a backup waits for a node that is only briefly unable to sign, as after its
// start.
const signWait = 5 * time.Second

// streamBackup streams a backup while the node runs: the entries, then the state, then the
// signatures.
//
// A node that may not sign gives one too, since its log may hold statements that exist nowhere
// else. Those signatures go only to the party's own technicians and authorities, never to a peer.
// Its replies are marked as stale without a time, so a client of any release looks for a better
// node first, and takes the result for no good backup.
func (ex *Exporter) streamBackup(ctx context.Context, r *desk.BackupRequest, node string, sendReply sendFunc) error {
	b, state, maySign, err := ex.captureBackup(ctx)
	if err != nil {
		return err
	}
	send := func(reply *desk.Reply) error {
		if !maySign {
			reply.Stale = &desk.Stale{Node: node}
		}
		return sendReply(reply)
	}

	manifest, err := hotline.SignBackup(b, ex.Keys.LogKey())
	if err != nil {
		return err
	}
	note, err := tlog.SignCheckpoint(b.Checkpoint(), ex.Keys.LogKey())
	if err != nil {
		return err
	}
	err = ex.sendEntries(min(r.From, b.Size), b.Size, func(from uint64, list [][]byte) error {
		return send(&desk.Reply{Backup: &desk.BackupChunk{From: from, Entries: list, Size: b.Size}})
	})
	if err != nil {
		return err
	}
	for len(state) > 0 {
		part := state[:min(len(state), hotline.ExportChunk)]
		state = state[len(part):]
		if err := send(&desk.Reply{Backup: &desk.BackupChunk{From: b.Size, Size: b.Size, State: part}}); err != nil {
			return err
		}
	}
	return send(&desk.Reply{Backup: &desk.BackupChunk{From: b.Size, Size: b.Size, Manifest: manifest,
		Checkpoint: note}})
}

// captureBackup takes a consistent snapshot of the ledger's state, size and root hash. It checks
// the root against the files on disk, because the caller will sign it.
func (ex *Exporter) captureBackup(ctx context.Context) (b *hotline.Backup, state []byte, maySign bool, err error) {
	maySign = ex.awaitCanSign(ctx)
	if err := ex.Store.Complete(); err != nil {
		return nil, nil, false, hotline.Refuse(hotline.CodeBusy, "%v; if that lasts, keep its data directory", err)
	}
	ex.Store.View(func(s *ledger.State) {
		b = &hotline.Backup{Party: s.Self(), Generation: s.Generation(), Convention: s.ConventionID(),
			Size: s.Size(), Root: s.Root()}
		state, err = s.Backup(func(b []byte) ([]byte, error) {
			return ex.Docs.OwnDirectoryInState(s).Sealing.Seal(ledger.BackupSealingInfo, b)
		})
	})
	if err != nil {
		return nil, nil, false, err
	}
	if b.Size == 0 {
		return nil, nil, false, hotline.Refuse(hotline.CodeNotFound, "the log is empty")
	}
	if err := ex.CheckRoot(b.Size, b.Root); err != nil {
		return nil, nil, false, err
	}
	b.State = sha256.Sum256(state)
	return b, state, maySign, nil
}

// awaitCanSign reports whether the node may sign, after a short wait if it is only busy.
func (ex *Exporter) awaitCanSign(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, signWait)
	defer cancel()
	for {
		err := ex.CanSign()
		if hotline.CodeOf(err) != hotline.CodeBusy || !timing.SleepToSecond(ctx) {
			return err == nil
		}
	}
}
