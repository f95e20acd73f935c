package ceremony

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
)

// newFile is one of a set of files that are either all written or not at all.
type newFile struct {
	path string
	data []byte
	mode os.FileMode
}

// unfinishedExt is added to the name of a set's public file until the set is whole.
const unfinishedExt = ".unfinished"

// writeAllOrNone writes a set of new key files, and makes their directories. The set begins with a
// private file and its public one, or with the public file of a key in a token. On the first error,
// such as an existing file, it removes the written ones.
//
// Jobs take that public file as proof that the whole set exists. So it is written first, under a
// provisional name, and gets its real name last. If the process is killed in between, the next call
// finds the provisional file and starts again.
func writeAllOrNone(files []newFile) error { return writeKeySet(files, keys.Create) }

// writeKeySet is writeAllOrNone with a function that creates one file.
func writeKeySet(files []newFile, create func(path string, data []byte, mode fs.FileMode) error) error {
	at := slices.IndexFunc(files, func(f newFile) bool { return filepath.Ext(f.path) == PublicExt })
	public := files[at]
	provisional := newFile{public.path + unfinishedExt, public.data, public.mode}
	inOrder := slices.Concat([]newFile{provisional}, files[:at], files[at+1:])
	if isThere(provisional) && !isThere(public) {
		if err := removeFiles(leftByInterruption(inOrder, at > 0)); err != nil {
			return err
		}
	}
	if i := slices.IndexFunc(files, isThere); i >= 0 {
		return &os.PathError{Op: "create", Path: files[i].path, Err: os.ErrExist}
	}
	for i, f := range inOrder {
		err := keys.MkdirAll(filepath.Dir(f.path), 0o700)
		if err == nil {
			err = create(f.path, f.data, f.mode)
		}
		if err != nil {
			return errors.Join(err, removeFiles(inOrder[:i]))
		}
	}
	if err := keys.Rename(provisional.path, public.path); err != nil {
		return errors.Join(err, removeFiles(inOrder))
	}
	return keys.SyncDir(filepath.Dir(public.path))
}

func isThere(f newFile) bool {
	_, err := os.Lstat(f.path)
	return err == nil
}

// leftByInterruption returns the files that an interrupted run may have written, in that order.
// inOrder begins with the provisional public file. If the set has a private key, that comes next,
// and must be the same key: otherwise a person has put the files there, and they are kept.
func leftByInterruption(inOrder []newFile, hasPrivate bool) []newFile {
	left := slices.Concat(inOrder[:1], temporaryFilesBeside(inOrder))
	if hasPrivate && !holdSameKey(inOrder[0].path, inOrder[1].path) {
		return left
	}
	return append(left, inOrder[1:]...)
}

func holdSameKey(publicPath, privatePath string) bool {
	public, _, err := InspectKey(publicPath)
	if err != nil {
		return false
	}
	private, _, err := InspectKey(privatePath)
	return err == nil && private.Signing == public.Signing
}

// temporaryFilesBeside returns what an interrupted keys.Create has left in the files' directories.
// It may be a copy of a sealing key, which would outlive the key's destruction.
func temporaryFilesBeside(files []newFile) (list []newFile) {
	for _, f := range files {
		dir := filepath.Dir(f.path)
		entries, _ := os.ReadDir(dir) // the run may not have come as far as this directory
		for _, e := range entries {
			if strings.HasPrefix(e.Name(), ".new-") {
				list = append(list, newFile{path: filepath.Join(dir, e.Name())})
			}
		}
	}
	return list
}

// removeFiles removes those of the files that exist. It goes from the last to the first, so that
// what an interruption leaves is again the beginning of a set.
func removeFiles(files []newFile) error {
	for _, f := range slices.Backward(files) {
		if err := os.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
