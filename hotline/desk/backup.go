package desk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// Backup fetches a backup and writes it to the new directory dir, complete and synced, or not at
// all. The party's log key must have signed it. documents are further files to write, by name.
func (c *Client) Backup(ctx context.Context, dir string, log keys.Public,
	documents map[string][]byte) (*hotline.Backup, error) {
	return c.IncrementalBackup(ctx, dir, log, documents, func(*tlog.ArchiveWriter) error { return nil })
}

// IncrementalBackup is like Backup, but lets reuseEarlierBackup supply the oldest entries from an
// earlier backup and fetches only the rest. The log key's signature verifies both parts.
func (c *Client) IncrementalBackup(ctx context.Context, dir string, logKey keys.Public,
	documents map[string][]byte, reuseEarlierBackup func(*tlog.ArchiveWriter) error,
) (b *hotline.Backup, err error) {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); err == nil {
		return nil, &os.PathError{Op: "create", Path: dir, Err: os.ErrExist}
	}
	if err := keys.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return nil, err
	}
	tmp, err := keys.MkdirPrivateTemp(filepath.Dir(dir), "."+filepath.Base(dir)+"-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	f := &backupFiles{dir: filepath.Join(tmp, "whole"), made: map[string]bool{}}
	f.tiles = tlog.NewArchiveWriter(f.dir)
	if err := reuseEarlierBackup(f.tiles); err != nil {
		return nil, err
	}
	if err := f.download(ctx, c); err != nil {
		return nil, err
	}
	if b, err = f.verifyAgainstManifest(logKey); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
	}
	build, err := c.Build(ctx)
	if err != nil {
		return nil, err
	}
	if err := f.finishAndWriteMetadata(build, documents); err != nil {
		return nil, err
	}
	if err := keys.Rename(f.dir, dir); err != nil {
		return nil, err
	}
	return b, keys.SyncPath(filepath.Dir(dir))
}

// Build returns the version of the program of the node that answers.
func (c *Client) Build(ctx context.Context) (*hotline.Build, error) {
	r, err := c.Do(ctx, &Request{Build: &BuildRequest{}})
	if err != nil {
		return nil, err
	}
	return r.Build, nil
}

// backupFiles collects the parts of a backup while they are downloaded.
type backupFiles struct {
	tiles                       *tlog.ArchiveWriter
	state, manifest, checkpoint []byte
	dir                         string
	made                        map[string]bool // directories to sync
}

// download downloads the backup, without the entries that it already has.
func (f *backupFiles) download(ctx context.Context, c *Client) error {
	nextEntryIndex := f.tiles.Size()
	err := c.Stream(ctx, &Request{Backup: &BackupRequest{From: nextEntryIndex}}, func(r *Reply) error {
		p := r.Backup
		if p != nil && (len(p.Manifest) > 0 || p.Size < f.tiles.Size()) {
			if err := f.tiles.CheckExtendsReusedArchive(p.Size); err != nil {
				return err
			}
		}
		switch {
		case p == nil || f.manifest != nil || p.From != nextEntryIndex ||
			p.From+uint64(len(p.Entries)) > p.Size:
			return fmt.Errorf("%w: a part of the backup is out of order", ErrAnswer)
		case len(p.State) > 0 && p.From != p.Size || len(f.state)+len(p.State) > hotline.MaxBackupState:
			return fmt.Errorf("%w: the state comes before the entries or is too long", ErrAnswer)
		}
		f.state = append(f.state, p.State...)
		if len(p.Manifest) > 0 {
			f.manifest, f.checkpoint = p.Manifest, p.Checkpoint
		}
		nextEntryIndex += uint64(len(p.Entries))
		return f.tiles.Append(p.Entries...)
	})
	if err == nil && f.manifest == nil {
		err = fmt.Errorf("%w: the backup ends before its manifest", ErrAnswer)
	}
	return err
}

// verifyAgainstManifest compares the received files with the manifest signed by the log key.
func (f *backupFiles) verifyAgainstManifest(log keys.Public) (*hotline.Backup, error) {
	b, err := hotline.OpenBackup(f.manifest, log)
	if err != nil {
		return nil, err
	}
	c, err := tlog.ParseCheckpoint(f.checkpoint, b.Checkpoint().Origin, log)
	switch {
	case err != nil:
		return nil, err
	case c != b.Checkpoint() || f.tiles.Size() != b.Size || f.tiles.Root() != b.Root:
		return nil, fmt.Errorf("%d entries are not the tree of size %d that the log key signed", f.tiles.Size(), b.Size)
	case !b.Holds(f.state):
		return nil, errors.New("the state is not the one that the log key signed")
	}
	return b, nil
}

func (f *backupFiles) finishAndWriteMetadata(build *hotline.Build, documents map[string][]byte) error {
	if err := f.tiles.Finish(); err != nil {
		return err
	}
	files := map[string][]byte{hotline.BackupState: f.state, hotline.BackupCheckpoint: f.checkpoint,
		hotline.BackupManifest: f.manifest}
	if build != nil {
		files[hotline.BackupBuild] = []byte("hotlined " + build.String() + "\n")
	}
	for name, raw := range documents {
		files[hotline.BackupDocuments+"/"+name] = raw
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := f.writeFile(name, files[name]); err != nil {
			return err
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(f.made)) {
		if err := keys.SyncPath(dir); err != nil {
			return err
		}
	}
	return nil
}

// writeFile writes and syncs one file. Its directories are synced at the end of the backup.
func (f *backupFiles) writeFile(name string, data []byte) error {
	path := filepath.Join(f.dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	for dir := filepath.Dir(path); !f.made[dir] && dir != filepath.Dir(f.dir); dir = filepath.Dir(dir) {
		f.made[dir] = true
	}
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = out.Write(data)
	return errors.Join(err, out.Sync(), out.Close())
}
