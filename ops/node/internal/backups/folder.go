// Package backups holds the parts of a node's own backups: the folder that keeps them, the stream
// over which a process without keys fetches one from the running node, and the node's memory of
// the last good one. They are [Folder], [Source] and [Monitor].
//
// A backup holds entries and a snapshot of exactly their size, both signed with the log key.
// replica.Seed turns it into the start of a new group. The mark "restored" keeps the node from
// signing until every peer has answered.
//
// A backup or export takes the full bundles of the previous one as hard links (tlog.ArchiveWriter),
// and fetches the rest. It hashes every entry again, so the one new signature verifies all. The
// result has the usual form: it needs no other backup, and every release reads it.
//
// A chain is the backups of one history: each holds all entries of those before it. A recovery or
// a reverted snapshot begins another chain. Only the hashes tell chains apart, so they are also
// found in a folder into which people have copied several.
//
// "hotlined backup" is a process of its own, without keys. It speaks the desk's messages over the
// control socket, so one client verifies every backup, and the node's unit needs no further path.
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
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/files"
)

// nameLayout has no colons, which FAT and Windows forbid.
const nameLayout = "2006-01-02T150405Z"

// notCurrentFile marks the backup of a node that could not sign, or had no leader. It holds the
// reason, for people. Such a backup can be restored, but never takes the place of a good one.
const notCurrentFile = "not-current"

// Folder is the path of a directory with one backup in each subdirectory.
type Folder string

// Kept is a backup in a folder, with what its checkpoint claims. Nothing is verified.
type Kept struct {
	Dir              string
	Generation, Size uint64 // 0 if the checkpoint cannot be read
	Root             tlog.Hash
	NotCurrent       bool // see MarkNotCurrent
}

// MarkNotCurrent notes in a backup that its node could not vouch for it.
func MarkNotCurrent(dir, why string) error {
	return keys.Replace(filepath.Join(dir, notCurrentFile), []byte(why+"\n"), 0o600)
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
	note, _ := chain.ReadFile(filepath.Join(dir, hotline.BackupCheckpoint), tlog.MaxCheckpoint)
	if c, err := tlog.ClaimedCheckpoint(note); err == nil && isBackup(dir) {
		k.Generation, _ = strconv.ParseUint(c.Origin[strings.LastIndex(c.Origin, "/")+1:], 10, 64)
		k.Size, k.Root = c.Size, c.Root
	}
	_, err := os.Stat(filepath.Join(dir, notCurrentFile))
	k.NotCurrent = err == nil
	return k
}

func isBackup(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, hotline.BackupManifest))
	return err == nil
}

// named returns the time in the backup's name, or the zero time if a person has named it.
func (k Kept) named() time.Time {
	t, _ := time.Parse(nameLayout, filepath.Base(k.Dir))
	return t
}

func (k Kept) hasOurName() bool { return !k.named().IsZero() }

// Newest returns the newest backup in dir if that is a folder of backups, and otherwise dir. Of
// several chains it takes the one that was continued last.
func Newest(dir string) (string, error) {
	list, err := listOrSelf(dir)
	if err != nil {
		return "", err
	}
	return Latest(list).Dir, nil
}

// Tips returns the newest backup of each chain in dir if that is a folder of backups, and otherwise
// dir. The result of Newest is the first. A good backup is listed even if one that is not current
// holds all its entries.
func Tips(dir string) ([]string, error) {
	list, err := listOrSelf(dir)
	if err != nil {
		return nil, err
	}
	good := slices.DeleteFunc(slices.Clone(list), func(k Kept) bool { return k.NotCurrent })
	var dirs []string
	for _, k := range slices.Concat(tips(list), tips(good)) {
		if !slices.Contains(dirs, k.Dir) {
			dirs = append(dirs, k.Dir)
		}
	}
	return dirs, nil
}

// listOrSelf returns the backups in dir, or else dir alone. It refuses a folder of such folders:
// each node has its own, and people choose.
func listOrSelf(dir string) ([]Kept, error) {
	self := []Kept{{Dir: dir}}
	if isBackup(dir) {
		return self, nil
	}
	// Whoever opens dir as a backup reports why it cannot be read.
	if list, _ := Folder(dir).List(); len(list) > 0 {
		return list, nil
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
		return nil, fmt.Errorf("%s has a folder of backups for each node: give %s", dir, strings.Join(options, " or "))
	}
	return self, nil
}

// Scratch returns the path of the directory for unfinished work. What is in it may be removed.
func (f Folder) Scratch() string { return filepath.Join(string(f), ".unfinished") }

// Add moves a tested backup into the folder, and returns its new path. Only their names order
// chains, and the backups of a log that has not grown. So it gets a later name than any backup of
// its generation that it has not outgrown.
func (f Folder) Add(tested string, now time.Time) (string, error) {
	list, err := f.List()
	if err != nil {
		return "", err
	}
	added := readKept(tested)
	for _, k := range list {
		if k.Generation != added.Generation || !k.named().After(now) {
			continue
		}
		if outgrown := k.Size < added.Size && added.Extends(k); !outgrown {
			now = k.named()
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

// Prune leaves keep backups in the chain of the one just added, and moves the older ones to
// Scratch, which must exist, so that no half-deleted one is ever listed. It spares those that a
// person has named, and every other chain: its entries may exist nowhere else.
//
// A backup that is not current removes only others of its kind, and does not count beside good
// ones.
func (f Folder) Prune(added string, keep int) error {
	list, err := f.List()
	if err != nil {
		return err
	}
	newest := readKept(added)
	otherTips := slices.DeleteFunc(tips(list), newest.Extends)

	keep-- // for the one just added
	for _, k := range slices.Backward(list) {
		inChain := newest.Extends(k) || k.Generation == 0
		inOtherChain := !k.NotCurrent && slices.ContainsFunc(otherTips, func(tip Kept) bool { return tip.Extends(k) })
		switch {
		case k.Dir == added || !k.hasOurName() || !inChain || inOtherChain:
		case newest.NotCurrent && !k.NotCurrent:
		case keep <= 0:
			if err := os.Rename(k.Dir, filepath.Join(f.Scratch(), filepath.Base(k.Dir))); err != nil {
				return err
			}
		case k.NotCurrent == newest.NotCurrent:
			keep--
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
