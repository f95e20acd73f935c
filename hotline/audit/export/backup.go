package export

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/packed"
)

// WriteExportFromBackup writes a full export of the log in backupDir to the new directory dir. The
// entries must match the root hash of the backup's signedCheckpoint; its signature is verified only
// by an audit.
func WriteExportFromBackup(dir, backupDir string, signedCheckpoint []byte) (c tlog.Checkpoint, err error) {
	if c, err = tlog.ClaimedCheckpoint(signedCheckpoint); err != nil {
		return c, fmt.Errorf("%s: %w", backupDir, err)
	}
	archive, err := tlog.OpenArchive(packed.WithoutLitter(os.DirFS(backupDir)), c.Size)
	if err != nil {
		return c, fmt.Errorf("%s: %w", backupDir, err)
	}
	parent := filepath.Dir(filepath.Clean(dir))
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return c, err
	}
	tmp, err := keys.MkdirPrivateTemp(parent, ".export-")
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	store, err := tlog.Open(tmp)
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	for raw, err := range archive.Entries(0, c.Size) {
		if err == nil {
			err = store.Append(raw)
		}
		if err != nil {
			return c, fmt.Errorf("%s: %w", backupDir, err)
		}
	}
	if store.Root() != c.Root {
		return c, hotline.Refuse(hotline.CodeMalformed,
			"the entries in %s do not have the root of its checkpoint", backupDir)
	}
	return c, WriteFullExport(dir, store, signedCheckpoint, nil)
}
