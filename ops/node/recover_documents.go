package node

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// importBackupDocuments writes the documents of a backup to the node's folder, because a new log
// takes its first documents from there.
func importBackupDocuments(cfg *config.Config, dir string) error {
	return importAcceptedDocuments(cfg, peekAtBackupState(dir), filepath.Join(dir, hotline.BackupDocuments))
}

// importAcceptedDocuments writes the documents that a state has accepted to the node's folder, with
// the older ones in some folders of copies. Those came from a desk, and may hold refused documents,
// as may the node's folder. s may be nil.
func importAcceptedDocuments(cfg *config.Config, s *ledger.State, copies ...string) error {
	self, pin := hotline.Party(cfg.Party), cfg.Pin()
	held, err := ceremony.OpenDocuments(cfg.Documents, pin)
	if err != nil { // The folder may be empty. Any other fault is reported when it is next read.
		held = new(ceremony.Documents)
	} else {
		pin = held.Convention().ID
	}
	if s == nil || s.Self() != self || s.Directory(self) == nil || s.ConventionID() != cmp.Or(pin, s.ConventionID()) {
		return storeDocuments(cfg, copies...) // verifying the source reports what is wrong with it
	}
	var accepted [][]byte
	for _, c := range s.Conventions() {
		accepted = append(accepted, c.Raw)
	}
	for _, newest := range keyring.NewestDirectoriesInLedger(s) {
		for _, d := range s.Directories(newest.Party) {
			accepted = append(accepted, d.Raw)
		}
	}
	older, err := forgottenDocuments(s, accepted, copies)
	if err != nil {
		return fmt.Errorf("documents: %w", err)
	}

	_, refused := held.Reconcile(self, accepted)
	err = cmp.Or(os.MkdirAll(cfg.Documents, 0o755), ceremony.RemoveDocuments(cfg.Documents, refused))
	for _, raw := range append(accepted, older...) {
		if err == nil {
			_, err = ceremony.StoreDocument(cfg.Documents, raw)
		}
	}
	if err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	return nil
}

// forgottenDocuments returns the documents in some folders, without those directories of ours about
// which the state decides.
func forgottenDocuments(s *ledger.State, accepted [][]byte, folders []string) ([][]byte, error) {
	if len(folders) == 0 {
		return nil, nil
	}
	copied, err := ceremony.LoadChain(folders, s.ConventionID())
	if err != nil {
		return nil, err
	}
	copied = copied.WithoutDirectories(s.Self(), func(d *hotline.SignedDirectory) error {
		if d.Number >= s.Directories(s.Self())[0].Number {
			return errors.New("the state of the backup decides")
		}
		return nil
	})
	copied, _ = copied.Reconcile(s.Self(), accepted)
	return copied.Raw(), nil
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
	raw, err := chain.ReadFile(filepath.Join(dir, hotline.BackupState), hotline.MaxBackupState)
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
