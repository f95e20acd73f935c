package setup

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// founded holds the first result of setUp. Founding costs more than most tests that begin with it.
var founded snapshot

// snapshot is a folder in memory, for tests that run one after another.
type snapshot struct {
	files    []savedFile // each folder before its files
	lastUser *testing.T
}

type savedFile struct {
	name string
	mode fs.FileMode
	data []byte
}

func (s *snapshot) keep(t *testing.T, dir string) {
	if s.files != nil {
		return
	}
	s.lastUser = t
	fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		f := savedFile{name: name, mode: must(must(e, err).Info()).Mode()}
		if !e.IsDir() {
			f.data = must(os.ReadFile(filepath.Join(dir, name)))
		}
		s.files = append(s.files, f)
		return nil
	})
}

// copyTo reports whether it has filled dir. A test that asks twice wants other keys, so it gets
// only one copy.
func (s *snapshot) copyTo(t *testing.T, dir string) bool {
	if s.files == nil || s.lastUser == t {
		return false
	}
	s.lastUser = t
	for _, f := range s.files {
		var err error
		if path := filepath.Join(dir, f.name); f.mode.IsDir() {
			err = os.MkdirAll(path, f.mode)
		} else {
			err = os.WriteFile(path, f.data, f.mode)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return true
}
