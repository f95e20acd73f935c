package desks

import (
	"crypto/sha256"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// A backup lets a party continue after losing every disk. It holds the log entries, the ledger's
// state at exactly that size, and the log key's signature over both, but no keys. The triage queue
// and drafts are encrypted to the group (SPEC §12), so taking a backup needs no right to read them.

// WaitingInfo is the encryption context for the triage queue and drafts in a backup.
var WaitingInfo = []byte(hotline.DomainBackup + "/waiting")

// streamBackup streams a backup while the node runs: the entries, then the state, then the
// signatures.
func (ex *Exporter) streamBackup(r *desk.BackupRequest, send sendFunc) error {
	b, state, err := ex.captureBackup()
	if err != nil {
		return err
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
func (ex *Exporter) captureBackup() (b *hotline.Backup, state []byte, err error) {
	if err := ex.CanSign(); err != nil {
		return nil, nil, err
	}
	ex.Store.View(func(s *ledger.State) {
		b = &hotline.Backup{Party: s.Self(), Generation: s.Generation(), Convention: s.ConventionID(),
			Size: s.Size(), Root: s.Root()}
		state, err = s.Backup(func(b []byte) ([]byte, error) {
			return ex.Docs.OwnDirectoryInState(s).Sealing.Seal(WaitingInfo, b)
		})
	})
	if err != nil {
		return nil, nil, err
	}
	if b.Size == 0 {
		return nil, nil, hotline.Refuse(hotline.CodeNotFound, "the log is empty")
	}
	if err := ex.CheckRoot(b.Size, b.Root); err != nil {
		return nil, nil, err
	}
	b.State = sha256.Sum256(state)
	return b, state, nil
}
