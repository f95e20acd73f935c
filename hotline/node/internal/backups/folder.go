// Package backups holds the parts of a node's own backups: the folder that keeps them, the stream
// over which a process without keys fetches one from the running node, and the node's memory of
// the last good one.
//
// A backup holds entries and a snapshot of exactly their size, both signed with the log key.
// replica.Seed turns it into the start of a new group. The mark "restored" keeps the node from
// signing until every peer has answered.
//
// A backup or export takes the full bundles of the previous one as hard links (tlog.ArchiveWriter),
// and fetches the rest. It hashes every entry again, so the one new signature verifies all. The
// result has the usual form: no chain of increments can break, and every release reads it.
//
//   - "hotlined backup" is a process of its own, without keys. It speaks the desk's messages over
//     the control socket, so one client verifies every backup, and the node's unit needs no further
//     path.
//   - A node expects backups only after its first good one. An upgrade starts the timer everywhere,
//     and a party that backs up from a desk must not be paged for it.
package backups

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/ops/ceremony"
)

// nameLayout has no colons, which FAT and Windows forbid.
const nameLayout = "2006-01-02T150405Z"

// Folder is the path of a directory with one backup in each subdirectory.
type Folder string

// Kept is a backup in a folder, with what its checkpoint claims. Nothing is verified.
type Kept struct {
	Dir              string
	Generation, Size uint64 // 0 if the checkpoint cannot be read
}

// List returns the backups, oldest first. Age is judged by the log, because a clock that was wrong
// once would make one name the newest for ever.
func (f Folder) List() (list []Kept, err error) {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		k := readKept(filepath.Join(string(f), e.Name()))
		if e.IsDir() && (k.Generation > 0 || k.hasOurName()) {
			list = append(list, k)
		}
	}
	slices.SortStableFunc(list, func(a, b Kept) int {
		return cmp.Or(cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Size, b.Size))
	})
	return list, nil
}

func readKept(dir string) Kept {
	k := Kept{Dir: dir}
	note, _ := ceremony.ReadFile(filepath.Join(dir, hotline.BackupCheckpoint), tlog.MaxCheckpoint)
	if c, err := tlog.ClaimedCheckpoint(note); err == nil && isBackup(dir) {
		k.Generation, _ = strconv.ParseUint(c.Origin[strings.LastIndex(c.Origin, "/")+1:], 10, 64)
		k.Size = c.Size
	}
	return k
}

func isBackup(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, hotline.BackupManifest))
	return err == nil
}

func (k Kept) hasOurName() bool {
	_, err := time.Parse(nameLayout, filepath.Base(k.Dir))
	return err == nil
}

// Newest returns the newest backup in dir if that is a folder of backups, and otherwise dir. It
// refuses a folder of such folders: each node has its own, and people choose.
func Newest(dir string) (string, error) {
	if isBackup(dir) {
		return dir, nil
	}
	// Whoever opens dir as a backup reports why it cannot be read.
	if list, _ := Folder(dir).List(); len(list) > 0 {
		return list[len(list)-1].Dir, nil
	}
	var options []string
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		below := filepath.Join(dir, e.Name())
		if list, _ := Folder(below).List(); len(list) > 0 {
			options = append(options, "--from "+below)
		}
	}
	if len(options) > 0 {
		return "", fmt.Errorf("%s has a folder of backups for each node: give %s", dir, strings.Join(options, " or "))
	}
	return dir, nil
}

// Scratch returns the path of the directory for unfinished work. What is in it may be removed.
func (f Folder) Scratch() string { return filepath.Join(string(f), ".unfinished") }

// Add moves a tested backup into the folder, and returns its new path. Only their names order the
// backups of a log that has not grown, so it gets a later name than any of those.
func (f Folder) Add(tested string, now time.Time) (string, error) {
	list, err := f.List()
	if err != nil {
		return "", err
	}
	added := readKept(tested)
	for _, k := range list {
		named, err := time.Parse(nameLayout, filepath.Base(k.Dir))
		sameLog := k.Generation == added.Generation && k.Size == added.Size
		if err == nil && sameLog && named.After(now) {
			now = named
		}
	}
	for ; ; now = now.Add(time.Second) {
		dir := filepath.Join(string(f), now.UTC().Format(nameLayout))
		if _, err := os.Lstat(dir); err == nil {
			continue
		}
		if err := os.Rename(tested, dir); err != nil {
			return "", err
		}
		return dir, keys.SyncDir(string(f))
	}
}

// Prune moves all but the newest keep backups to Scratch, which must exist, so that no half-deleted
// one is ever listed. It spares those that a person has named, and the last of each generation: a
// closed log exists nowhere else.
func (f Folder) Prune(keep int) error {
	list, err := f.List()
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(k Kept) bool { return !k.hasOurName() })
	for i, k := range list[:max(0, len(list)-keep)] {
		if k.Generation > 0 && list[i+1].Generation != k.Generation {
			continue
		}
		if err := os.Rename(k.Dir, filepath.Join(f.Scratch(), filepath.Base(k.Dir))); err != nil {
			return err
		}
	}
	return nil
}

// CheckRoom refuses a backup that could fill the disk, which the node may share. The backup and the
// test of its restore each need the size of the log in logDir, less what previous already holds.
func (f Folder) CheckRoom(logDir, previous string) error {
	need, err := treeSize(logDir)
	if err != nil {
		return err
	}
	shared, _ := treeSize(previous) // without a readable one, nothing is shared
	free, size := files.Space(string(f))
	if need = 2*need - min(shared, need) + min(size/10, 2<<30); size > 0 && free < need {
		return fmt.Errorf("the disk of %s has %d MiB free, and a backup needs %d MiB: make room, or mount a larger disk there",
			f, free>>20, need>>20)
	}
	return nil
}

func treeSize(dir string) (size uint64, err error) {
	err = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = e.Info()
		}
		if err == nil {
			size += uint64(info.Size())
		} else if errors.Is(err, fs.ErrNotExist) { // the node replaces its partial tiles
			return nil
		}
		return err
	})
	return size, err
}
