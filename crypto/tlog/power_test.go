package tlog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/testnet/hazard"
)

// powerSteps reach each way in which a Store syncs. Each begins with a log of 300 synced entries.
var powerSteps = []struct {
	name        string
	act         func(s *Store) error
	least, size int // entries that survive a cut during the step, and entries after it
}{
	{"sync in the same bundle", func(s *Store) error { return appendAndSync(s, 310) }, 300, 310},
	{"sync in a new bundle", func(s *Store) error { return appendAndSync(s, 520) }, 300, 520},
	{"truncate in the same bundle", func(s *Store) error { return s.Truncate(290) }, 290, 290},
	{"truncate into a full bundle", func(s *Store) error { return s.Truncate(200) }, 200, 200},
}

func appendAndSync(s *Store, size int) error {
	var list [][]byte
	for i := int(s.Size()); i < size; i++ {
		list = append(list, testEntry(i))
	}
	return errors.Join(s.Append(list...), s.Sync())
}

// Promise: a power cut before any sync of Sync or Truncate leaves a log that opens with its durable
// entries. Once they have returned, a cut changes nothing.
func TestPowerCutBeforeEachSync(t *testing.T) {
	t.Parallel()
	ref := newReference(t, 520)
	files := snapshot(t, storeOf(t, 300))
	disk := hazard.WatchDisk(t)
	dir := filepath.Join(disk.Dir, "log")
	for _, step := range powerSteps {
		restore(t, dir, files)
		disk.Settle()
		s := openStore(t, dir)
		during := disk.During(func() {
			if err := step.act(s); err != nil {
				t.Fatal(err)
			}
		})
		closeStore(t, s)
		for i, image := range append(during, disk.Cuts()...) {
			disk.Restart(image)
			s := openStore(t, dir)
			size := int(s.Size())
			if size < step.least || i >= len(during) && size != step.size {
				t.Fatalf("%s, cut %d: %d entries are left", step.name, i, size)
			}
			checkPrefix(t, s, ref, size)
			closeStore(t, s)
		}
	}
}

// Promise: a sync that fails is never taken for one that succeeded.
func TestFailedSyncIsReported(t *testing.T) {
	t.Parallel()
	files := snapshot(t, storeOf(t, 300))
	disk := hazard.WatchDisk(t)
	dir := filepath.Join(disk.Dir, "log")
	for _, step := range powerSteps {
		restore(t, dir, files)
		disk.FailEachSync(func() func() error {
			return func() error {
				s, err := Open(dir)
				if err != nil {
					return err
				}
				defer closeStore(t, s)
				return step.act(s)
			}
		})
	}
}

// Promise: the entries that Open finds are durable, also those that a killed process had not
// synced.
func TestOpenMakesItsEntriesDurable(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	dir := filepath.Join(disk.Dir, "log")
	s := openStore(t, dir)
	appendRange(t, s, 0, 300)
	closeStore(t, s)
	closeStore(t, openStore(t, dir))
	disk.Restart(disk.Cut(hazard.Luck{}))
	checkPrefix(t, openStore(t, dir), newReference(t, 300), 300)
}

// Promise: one Sync covers new tiles in several folders. A folder holds 1,000 tiles, so the test
// writes two tiles itself instead of 256,000 entries.
func TestSyncCoversEachFolderOfTiles(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	tiles := []string{tilePath(0, 1999, tileWidth), tilePath(0, 2000, tileWidth)}
	for _, tile := range tiles {
		writeFile(t, filepath.Join(disk.Dir, tile), []byte(tile))
	}
	sync := func() error { return (&Store{dir: disk.Dir}).syncTiles(0, 1999*tileWidth, 2001*tileWidth) }
	if err := sync(); err != nil {
		t.Fatal(err)
	}
	for _, tile := range tiles {
		if string(disk.Cut(hazard.Luck{})[tile]) != tile {
			t.Errorf("a power cut loses %s", tile)
		}
	}
	disk.FailEachSync(func() func() error { return sync })
}

// Promise: after Finish, all of an archive below its folder tile is durable.
func TestFinishedArchiveSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	write := func() error {
		w := NewArchiveWriter(disk.Dir)
		for i := range 300 {
			if err := w.Append(testEntry(i)); err != nil {
				return err
			}
		}
		return w.Finish()
	}
	disk.FailEachSync(func() func() error { return write })
	// The caller syncs the archive's own folder, after it has added the checkpoint.
	disk.Restart(disk.Cut(hazard.Luck{Name: func(path string) bool { return path == tileDir }}))
	root, _, err := readArchive(os.DirFS(disk.Dir), 300)
	if err != nil || root != newReference(t, 300).roots[300] {
		t.Fatalf("the archive has lost entries: %v", err)
	}
}
