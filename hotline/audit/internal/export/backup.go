package export

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// WriteFromBackup writes a full export of the log in a backup to the new directory dir. note is the
// backup's signed checkpoint. The entries must match the checkpoint's root hash; its signature is
// verified only by an audit.
func WriteFromBackup(dir, backup string, note []byte) (c tlog.Checkpoint, err error) {
	if c, err = tlog.ClaimedCheckpoint(note); err != nil {
		return c, fmt.Errorf("%s: %w", backup, err)
	}
	archive, err := tlog.OpenArchive(os.DirFS(backup), c.Size)
	if err != nil {
		return c, fmt.Errorf("%s: %w", backup, err)
	}
	parent := filepath.Dir(filepath.Clean(dir))
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return c, err
	}
	tmp, err := os.MkdirTemp(parent, ".export-")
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
			return c, fmt.Errorf("%s: %w", backup, err)
		}
	}
	if store.Root() != c.Root {
		return c, hotline.Refuse(hotline.CodeMalformed,
			"the entries in %s do not have the root of its checkpoint", backup)
	}
	return c, WriteFull(dir, store, note, nil)
}
