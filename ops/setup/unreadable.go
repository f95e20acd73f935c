package setup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// tellUnreadableCases says how many cases lose texts with a key. The root key's machine has no
// log, so only a backup can tell. Without one, the result is nil.
func (j *keyJobs) tellUnreadableCases(k retiredKey) (*ready.Unreadable, error) {
	if j.Given.Backup == "" {
		j.People.Tell("Cases that lose texts, files or notes: unknown, because this machine has no log. To count " +
			"them before you sign, give --backup FOLDER. Otherwise the dry run of the import counts them.")
		return nil, nil
	}
	cases := ledger.NewSealedCases(k.id)
	state, err := j.findSealedCases(cases)
	if err != nil {
		return nil, fault.Refuse(hotline.CodeDocument,
			"name the folder of one backup of "+string(j.party)+", which holds a file "+hotline.BackupManifest,
			"the cases in %s cannot be counted: %v", strict.Shell(j.Given.Backup), err)
	}
	if d := state.Directory(j.party); d == nil || d.Number <= k.last {
		return nil, fault.Refuse(hotline.CodeDocument, "take a new backup",
			"the backup was taken before that key was replaced, so it may lack cases")
	}
	u := &ready.Unreadable{Cases: cases.Count()}
	j.People.Tell("In the backup of %s, %s.", formatTime(state.Time()), u)
	return u, nil
}

// findSealedCases adds the notes and statements of the backup to cases, and returns its state.
func (j *keyJobs) findSealedCases(cases *ledger.SealedCases) (*ledger.State, error) {
	manifest, err := j.openBackupManifest()
	if err != nil {
		return nil, err
	}
	state, err := j.openBackupState(manifest)
	if err != nil {
		return nil, err
	}
	for b := range state.Notebooks(nil) {
		cases.AddNotebook(b)
	}

	archive, err := tlog.OpenArchive(packed.WithoutLitter(os.DirFS(j.Given.Backup)), manifest.Size)
	if err != nil {
		return nil, err
	}
	var tree tlog.Frontier
	for raw, err := range archive.Entries(0, manifest.Size) {
		if err != nil {
			return nil, err
		}
		tree.Append(tlog.LeafHash(raw))
		_, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			return nil, err
		}
		cases.AddEntry(content)
	}
	if tree.Root() != manifest.Root {
		return nil, errors.New("its entries do not have the root of its manifest")
	}
	return state, nil
}

// openBackupManifest returns the backup's manifest, if a log key of our party has signed it.
func (j *keyJobs) openBackupManifest() (manifest *hotline.Backup, err error) {
	raw, err := chain.ReadFile(filepath.Join(j.Given.Backup, hotline.BackupManifest), hotline.MaxBackupManifest)
	if err != nil {
		return nil, err
	}
	for _, d := range slices.Backward(j.docs.Of(j.party)) {
		if manifest, err = hotline.OpenBackup(raw, d.Log); err == nil {
			break
		}
	}
	return manifest, err
}

// openBackupState returns the backup's state with its notes, which are sealed to the group.
func (j *keyJobs) openBackupState(manifest *hotline.Backup) (*ledger.State, error) {
	raw, err := chain.ReadFile(filepath.Join(j.Given.Backup, hotline.BackupState), hotline.MaxBackupState)
	if err != nil {
		return nil, err
	}
	if !manifest.Holds(raw) {
		return nil, errors.New("its state does not have the digest in its manifest")
	}
	pass, err := j.readGroupPassphrase(j.pathInFolder(ceremony.GroupDir, passphraseFile))
	if err != nil {
		return nil, err
	}
	ring := ceremony.OpenKeyring(j.pathInFolder(ceremony.GroupDir), pass)
	raw, err = ledger.OpenBackup(raw, func(sealed []byte) (opened []byte, err error) {
		err = ring.Unseal(j.ourDirectory().Sealing.ID(), func(key *keys.SealingPrivate) (err error) {
			opened, err = key.Open(ledger.BackupSealingInfo, sealed)
			return err
		})
		return opened, err
	})
	if err != nil {
		return nil, err
	}
	return ledger.RestoreState(raw)
}
