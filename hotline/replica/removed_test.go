package replica

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft-wal/metadb"
)

// Promise: a member commits nothing to files that its next start would not find, and stops.
func TestNothingIsCommittedToRemovedFiles(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(dir string) error{
		"removed": os.RemoveAll,
		"renamed": func(dir string) error { return os.Rename(dir, dir+".old") },
		"replaced by a copy": func(dir string) error {
			return errors.Join(os.Rename(dir, dir+".old"), os.CopyFS(dir, os.DirFS(dir+".old")))
		},
		"segment removed": func(dir string) error {
			segments, err := filepath.Glob(filepath.Join(dir, logFolder, "*.wal"))
			if err != nil {
				return err
			}
			return os.Remove(segments[0])
		},
		"metadata removed": func(dir string) error { return os.Remove(filepath.Join(dir, logFolder, metadb.FileName)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, ctx := startGroup(t, 1), within(t)
			n := g.leader(ctx)
			n.mustPropose(t, ctx, "before")
			if err := change(n.cfg.Dir); err != nil {
				t.Fatal(err)
			}
			if _, err := n.Propose(ctx, []byte("after")); err == nil {
				t.Fatal("a command was committed")
			}
			select {
			case err := <-n.failed:
				if !errors.Is(err, ErrFileGone) {
					t.Errorf("the member stopped with %v", err)
				}
			case <-ctx.Done():
				t.Error("the member goes on")
			}
		})
	}
}

// Promise: a member gives no vote that its next start would have forgotten.
func TestNoVoteIsStoredInRemovedFiles(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), logFolder)
	disk, err := openDiskLog(dir, &Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := disk.Set(keyVoteFor, []byte("XA-N2")); !errors.Is(err, ErrFileGone) {
		t.Errorf("storing a vote: %v", err)
	}
}
