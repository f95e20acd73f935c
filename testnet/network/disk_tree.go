package network

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// SavedFile is a file or directory in memory. Its content lacks the zeros at the end, which are
// nearly all of the 64 MiB of Raft's log.
type SavedFile struct {
	Path    string // relative to the root of the tree
	Info    fs.FileInfo
	content []byte
}

// ReadTree reads dir and everything below it, each directory before its files.
func ReadTree(dir string) (files []SavedFile, err error) {
	err = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		var content []byte
		if err == nil && !info.IsDir() {
			content, err = os.ReadFile(path)
		}
		files = append(files, SavedFile{strings.TrimPrefix(path[len(dir):], "/"), info, bytes.Clone(bytes.TrimRight(content, "\x00"))})
		return err
	})
	return files, err
}

// RestoreTree replaces dir by the files that ReadTree has read.
func RestoreTree(dir string, files []SavedFile) error {
	errs := []error{os.RemoveAll(dir)}
	for _, f := range files {
		if path := filepath.Join(dir, f.Path); f.Info.IsDir() {
			errs = append(errs, os.Mkdir(path, f.Info.Mode().Perm()))
		} else {
			errs = append(errs, os.WriteFile(path, f.content, f.Info.Mode()), os.Truncate(path, f.Info.Size()))
		}
	}
	return errors.Join(errs...)
}
