package replica

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// This file tells whether an open file can still be found under its name.
//
// Writes and syncs go on succeeding after a file, or a directory above it, has been removed,
// renamed, replaced, unmounted or hidden by a mount. But the next start would not find what was
// written, so it is not durable.

// ErrFileGone means that a name no longer leads to the file that the process has open.
var ErrFileGone = errors.New("was removed or replaced while in use")

// NotedFile is a file or directory, and the name under which it was found.
type NotedFile struct {
	name string
	info fs.FileInfo
}

// NoteFile notes to which file a name leads. The caller must have that file open, or the system
// could give its identity to another.
func NoteFile(name string) (NotedFile, error) {
	info, err := os.Stat(name)
	return NotedFile{name, info}, err
}

// Check returns an error unless the name still leads to the same file.
func (f NotedFile) Check() error {
	now, err := os.Stat(f.name)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !os.SameFile(f.info, now) {
		return fmt.Errorf("%s %w: put the data directory back, or replace this node", f.name, ErrFileGone)
	}
	return err
}
