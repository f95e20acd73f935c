package node

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/documents"
	"example.org/hotline/ops/ceremony"
)

// importBackupDocuments writes the documents of a backup to the node's folder, because a new log
// takes its first documents from there. The backup's state says which ones the group had accepted.
// The backup's folder of documents came from a desk, and may hold refused ones, as may the node's.
func (r *recoverer) importBackupDocuments(dir string) error {
	self, pin, copies := hotline.Party(r.cfg.Party), r.cfg.Pin(), filepath.Join(dir, hotline.BackupDocuments)
	held, err := ceremony.OpenDocuments(r.cfg.Documents, pin)
	if err != nil { // The folder may be empty. Any other fault is reported when it is next read.
		held = new(ceremony.Documents)
	} else {
		pin = held.Convention().ID
	}
	s := peekAtBackupState(dir)
	if s == nil || s.Self() != self || s.Directory(self) == nil || s.ConventionID() != cmp.Or(pin, s.ConventionID()) {
		return r.importDocuments(copies) // verifying the backup reports what is wrong with it
	}
	var accepted [][]byte
	for _, c := range s.Conventions() {
		accepted = append(accepted, c.Raw)
	}
	for _, newest := range documents.NewestDirectoriesInLedger(s) {
		for _, d := range s.Directories(newest.Party) {
			accepted = append(accepted, d.Raw)
		}
	}
	copied, err := ceremony.LoadChain([]string{copies}, s.ConventionID())
	if err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	// Only the directories that the ledger has forgotten are worth taking from the copies.
	copied = copied.WithoutDirectories(self, func(d *hotline.SignedDirectory) error {
		if d.Number >= s.Directories(self)[0].Number {
			return errors.New("the state of the backup decides")
		}
		return nil
	})
	copied, _ = copied.Reconcile(self, accepted)
	_, refused := held.Reconcile(self, accepted)
	err = cmp.Or(os.MkdirAll(r.cfg.Documents, 0o755), ceremony.RemoveDocuments(r.cfg.Documents, refused))
	for _, raw := range append(accepted, copied.Raw()...) {
		if err == nil {
			_, err = ceremony.StoreDocument(r.cfg.Documents, raw)
		}
	}
	if err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	return nil
}

// peekAtBackupState returns the ledger's state in a backup, or nil if it cannot be read. The state
// is not verified, but each document in it has its signatures.
func peekAtBackupState(dir string) *ledger.State {
	raw, err := ceremony.ReadFile(filepath.Join(dir, hotline.BackupState), hotline.MaxBackupState)
	if err == nil {
		raw, err = ledger.OpenBackup(raw, func([]byte) ([]byte, error) { return nil, nil })
	}
	if err != nil {
		return nil
	}
	s, err := ledger.RestoreState(raw)
	if err != nil {
		return nil
	}
	return s
}
