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
	"example.org/hotline/ops/config"
)

// importBackupDocuments writes the documents of a backup to the node's folder, because a new log
// takes its first documents from there. The backup's state says which ones the group had accepted.
// The backup's folder of documents came from a desk, and may hold refused ones, as may the node's.
func importBackupDocuments(cfg *config.Config, dir string) error {
	self, pin, copies := hotline.Party(cfg.Party), cfg.Pin(), filepath.Join(dir, hotline.BackupDocuments)
	held, err := ceremony.OpenDocuments(cfg.Documents, pin)
	if err != nil { // The folder may be empty. Any other fault is reported when it is next read.
		held = new(ceremony.Documents)
	} else {
		pin = held.Convention().ID
	}
	s := peekAtBackupState(dir)
	if s == nil || s.Self() != self || s.Directory(self) == nil || s.ConventionID() != cmp.Or(pin, s.ConventionID()) {
		return storeDocuments(cfg, copies) // verifying the backup reports what is wrong with it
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
	err = cmp.Or(os.MkdirAll(cfg.Documents, 0o755), ceremony.RemoveDocuments(cfg.Documents, refused))
	for _, raw := range append(accepted, copied.Raw()...) {
		if err == nil {
			_, err = ceremony.StoreDocument(cfg.Documents, raw)
		}
	}
	if err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	return nil
}

// storeDocuments adds the verified documents at these paths to the node's folder.
func storeDocuments(cfg *config.Config, paths ...string) error {
	if err := os.MkdirAll(cfg.Documents, 0o755); err != nil || len(paths) == 0 {
		return err
	}
	all, err := ceremony.LoadChain(append(paths, cfg.Documents), cfg.Pin())
	if err == nil {
		err = all.Store(cfg.Documents)
	}
	if hotline.CodeOf(err) == hotline.CodeOldNumber {
		return fmt.Errorf("documents: %w: if that comes from an old copy of the party's folder, carry %s there, "+
			"and run hotline directory update documents", err, cfg.Documents)
	}
	if err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	return nil
}

// hasNewerDirectory reports whether a backup knows a later directory of a party than docs does.
func hasNewerDirectory(dir string, docs *ceremony.Documents, party hotline.Party) bool {
	s := peekAtBackupState(dir)
	return s != nil && s.Self() == party && s.Directory(party) != nil && s.Directory(party).Number > docs.Newest(party)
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
