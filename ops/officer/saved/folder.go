package saved

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
)

// unfinishedPrefix begins the name of the folder in which all is written first. If the program is
// killed, that name stays to say so.
const unfinishedPrefix = "UNFINISHED-"

// Folder takes the files of [FillFolder]. Only this user can read them.
type Folder struct{ unfinished string }

// CheckFree returns an error unless dir is an empty folder, or does not exist.
func CheckFree(dir string) error { return checkEntries(dir, 0) }

func checkEntries(dir string, most int) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if info, statErr := os.Stat(dir); len(entries) > most || statErr == nil && !info.IsDir() {
		return fmt.Errorf("%s is not an empty folder: %w", dir, fs.ErrExist)
	}
	return err
}

// FillFolder puts into a new or empty folder all files that fill adds, or none. It works inside the
// folder, because that may be the top of a removable disk.
func FillFolder(dir string, fill func(*Folder) error) (err error) {
	if err := CheckFree(dir); err != nil {
		return err
	}
	err = os.Mkdir(dir, 0o700)
	isNew := err == nil
	if !isNew && !errors.Is(err, fs.ErrExist) {
		return err
	}
	defer func() {
		if err != nil && isNew {
			_ = os.Remove(dir) // it stays if anything is left in it
		}
	}()

	f := new(Folder)
	if f.unfinished, err = keys.MkdirPrivateTemp(dir, unfinishedPrefix); err != nil {
		return err
	}
	err = checkEntries(dir, 1) // another command may have begun at the same time
	if err == nil {
		err = fill(f)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(f.unfinished))
	}
	return f.moveTo(dir)
}

// Add writes a file to the disk. path has slashes.
func (f *Folder) Add(path string, write func(io.Writer) error) error {
	path = filepath.Join(f.unfinished, filepath.FromSlash(path))
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := keys.CreatePrivate(path)
	if err != nil {
		return err
	}
	defer file.Close()

	buffered := bufio.NewWriter(file)
	if err := write(buffered); err != nil {
		return err
	}
	return errors.Join(buffered.Flush(), file.Sync(), file.Close())
}

// moveTo moves everything up, and the page last: where that is, all else is too.
func (f *Folder) moveTo(dir string) error {
	entries, err := os.ReadDir(f.unfinished)
	if err != nil {
		return err
	}
	if n := slices.IndexFunc(entries, func(e fs.DirEntry) bool { return e.Name() == IndexFile }); n >= 0 {
		entries = slices.Concat(entries[:n], entries[n+1:], entries[n:n+1])
	}

	for _, e := range entries {
		from := filepath.Join(f.unfinished, e.Name())
		if e.IsDir() {
			if err := keys.SyncDir(from); err != nil {
				return err
			}
		}
		if err := keys.Rename(from, filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	if err := os.Remove(f.unfinished); err != nil {
		return err
	}
	return keys.SyncDir(dir)
}
