package bridge

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// stampFile is in the target's state directory.
const stampFile = "feed.stamp"

// stamp spares a start from building every event of a feed again. Its file exists only while the
// feed agrees with its records. It holds a hash of all else that the events depend on, and of the
// size and time of each file as the bridge left it. So after a crash, an upgrade, a change of the
// settings, or a change of a file by anybody else, the stamp does not hold.
type stamp struct {
	path       string
	dir, cases string // as in feed
	settings   string
	// files has the files of dir, by name. It is not listed anew before the stamp is written,
	// because that would accept what others have changed meanwhile.
	files   map[string]fileVersion
	written bool // the stamp's file holds
	removed bool // it is known not to exist
}

type fileVersion struct{ size, modified int64 }

func versionOf(info fs.FileInfo) fileVersion {
	return fileVersion{info.Size(), info.ModTime().UnixNano()}
}

func newStamp(f *feed) stamp {
	return stamp{path: filepath.Join(filepath.Dir(f.cases), stampFile), dir: f.dir, cases: f.cases,
		settings: fmt.Sprintln(hotline.ThisBuild(), f.dir, f.ceiling, f.publish, f.list.good.Digest())}
}

// holds lists the feed's files, and reports whether they and the settings are as they were stamped.
func (s *stamp) holds() bool {
	s.files, s.written = map[string]fileVersion{}, false
	entries, _ := os.ReadDir(s.dir) // a file that cannot be listed counts as missing
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			s.files[e.Name()] = versionOf(info)
		}
	}
	stored, err := os.ReadFile(s.path)
	if err != nil {
		return false
	}
	sum, err := s.sum()
	s.written = err == nil && bytes.Equal(stored, sum)
	return s.written
}

func (s *stamp) sum() ([]byte, error) {
	records, err := os.Stat(s.cases) // its time changes with each record that is replaced or removed
	if err != nil {
		return nil, err
	}
	text := fmt.Appendln(nil, s.settings, versionOf(records))
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		text = fmt.Appendln(text, name, s.files[name].size, s.files[name].modified)
	}
	return fmt.Appendf(nil, "%x\n", sha256.Sum256(text)), nil
}

// note takes in a file that the bridge has written.
func (s *stamp) note(name string) error {
	info, err := os.Lstat(filepath.Join(s.dir, name))
	if err == nil {
		s.files[name] = versionOf(info)
	}
	return err
}

// remove must come before any change of the records or the feed.
func (s *stamp) remove() error {
	if s.removed {
		return nil
	}
	err := os.Remove(s.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	case err == nil:
		err = keys.SyncDir(filepath.Dir(s.path))
	}
	s.written, s.removed = false, err == nil
	return err
}

// write does not wait for the disk, because a stamp that is lost or damaged only costs time.
func (s *stamp) write() error {
	if s.written {
		return nil
	}
	sum, err := s.sum()
	if err == nil {
		s.removed = false
		err = keys.ReplaceUnsynced(s.path, sum, 0o600)
	}
	s.written = err == nil
	return err
}
