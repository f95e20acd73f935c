package form

import (
	"crypto/sha256"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/view"
)

// HashLocalFile returns the name, the hash and the size of a file on this machine.
func HashLocalFile(formField, path string) (*hotline.File, error) {
	f, err := OpenRegularFile(path)
	if err != nil {
		return nil, failure.SayWrong(formField, "no-file", "file", path)
	}
	defer f.Close()
	h := sha256.New()
	size, err := io.Copy(h, io.LimitReader(f, hotline.MaxFile+1))
	switch {
	case err != nil:
		return nil, failure.SayWrong(formField, "no-file", "file", path)
	case size == 0 || size > hotline.MaxFile:
		return nil, failure.SayWrong(formField, "file-size", "file", path, "most", view.Bytes(hotline.MaxFile))
	}
	return &hotline.File{Name: sanitizeFileName(path), Hash: hotline.ID(h.Sum(nil)), Size: uint64(size)}, nil
}

// OpenRegularFile opens a file of a disk. A pipe or a device could make the officer wait for ever.
func OpenRegularFile(path string) (*os.File, error) {
	if about, err := os.Stat(path); err != nil {
		return nil, err
	} else if !about.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrInvalid}
	}
	return os.Open(path)
}

// sanitizeFileName returns a file's base name as a statement may hold it: one line of visible
// characters, truncated at the front if it is too long.
func sanitizeFileName(path string) string {
	name := []rune(view.OneLine(filepath.Base(path)))
	for len(string(name)) > hotline.MaxName {
		name = name[1:]
	}
	return string(name)
}
