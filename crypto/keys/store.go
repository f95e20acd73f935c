package keys

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Write atomically creates a file that only its owner can read (mode 0600); see Create.
func Write(path string, data []byte) error { return Create(path, data, 0o600) }

// Create atomically creates a file, and returns once it and its directory entry are on disk. It
// never replaces a file: that error satisfies errors.Is(err, fs.ErrExist).
func Create(path string, data []byte, mode fs.FileMode) error {
	if _, err := os.Lstat(path); err == nil {
		return &fs.PathError{Op: "create", Path: path, Err: fs.ErrExist}
	}
	return writeViaTempFile("create", path, mode, thenSync(writeBytes(data)), func(tmp string) error {
		if err := linkOrCopyExclusive(tmp, path, data, mode); err != nil {
			return err
		}
		return syncFolderOf(path)
	})
}

// Replace is like Create, but atomically replaces an existing file.
func Replace(path string, data []byte, mode fs.FileMode) error {
	return ReplaceStream(path, mode, writeBytes(data))
}

// ReplaceStream is like Replace, but write supplies the content. If it fails, the old file stays.
func ReplaceStream(path string, mode fs.FileMode, write func(io.Writer) error) error {
	return writeViaTempFile("replace", path, mode, thenSync(write), func(tmp string) error {
		if err := Rename(tmp, path); err != nil {
			return err
		}
		return syncFolderOf(path)
	})
}

// ReplaceUnsynced is like Replace, but does not wait for the disk. A power cut may leave the old
// file, or an incomplete one.
func ReplaceUnsynced(path string, data []byte, mode fs.FileMode) error {
	write := func(f *os.File) error { return writeBytes(data)(f) }
	return writeViaTempFile("replace", path, mode, write, func(tmp string) error { return Rename(tmp, path) })
}

// ErrFolderNotSynced means that a file is whole and in its place, but a power cut may undo that.
var ErrFolderNotSynced = errors.New("the folder was not synced")

func syncFolderOf(path string) error {
	if err := SyncDir(filepath.Dir(path)); err != nil {
		return fmt.Errorf("%w: %w", ErrFolderNotSynced, err)
	}
	return nil
}

func writeBytes(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

func thenSync(write func(io.Writer) error) func(*os.File) error {
	return func(f *os.File) error {
		if err := write(f); err != nil {
			return err
		}
		return f.Sync()
	}
}

// unfinishedPrefix begins the name of each file that is still being written.
const unfinishedPrefix = ".new-"

// writeViaTempFile has write fill a temporary file next to path, and then calls install to move
// that file into place.
func writeViaTempFile(verb, path string, mode fs.FileMode, write func(*os.File) error,
	install func(tmp string) error) error {
	f, err := createWithMode(tempName(filepath.Dir(path), unfinishedPrefix), mode)
	if err != nil {
		return fmt.Errorf("%s %s: %w", verb, path, err)
	}
	defer os.Remove(f.Name())

	// Undo the umask. A private file needs no chmod, which some sticks and shared folders refuse.
	if mode != 0o600 {
		err = f.Chmod(mode)
	}
	if err = errors.Join(err, write(f), f.Close()); err == nil {
		err = install(f.Name())
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", verb, path, err)
	}
	return nil
}

// RemoveUnfinished removes the temporary files that a killed process has left in dir. Nobody may be
// writing there meanwhile.
func RemoveUnfinished(dir string) error {
	left, err := fs.Glob(os.DirFS(dir), unfinishedPrefix+"*")
	for _, name := range left {
		err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
	}
	return err
}

// linkOrCopyExclusive hard-links a finished temporary file to path, and fails if path exists. On a
// medium without hard links, such as a USB stick, it writes a second copy instead.
func linkOrCopyExclusive(tmp, path string, data []byte, mode fs.FileMode) error {
	err := os.Link(tmp, path)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	f, err := createWithMode(path, mode)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// SyncDir syncs a directory, so that its entries survive a power failure.
func SyncDir(dir string) error { return SyncPath(dir) }

// MkdirAll is like [os.MkdirAll], but a power cut does not lose the folders that it has made.
func MkdirAll(dir string, mode os.FileMode) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) || parent == dir {
		return os.MkdirAll(dir, mode)
	}
	if err := MkdirAll(parent, mode); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, mode); err != nil {
		return err
	}
	err := SyncPath(parent)
	if errors.Is(err, os.ErrPermission) {
		return nil // a folder that we may write but not read cannot be synced
	}
	return err
}

// Load reads and decrypts a signing key. It refuses a file for another purpose with ErrPurpose
// before it tries the passphrase, and a sealing key with ErrKey.
func Load(path, purpose string, passphrase []byte) (*Private, error) {
	key, err := loadKeyFile(path, purpose, passphrase)
	if err != nil {
		return nil, fmt.Errorf("load key %s: %w", path, err)
	}
	if key.Signing == nil {
		return nil, fmt.Errorf("load key %s: %w: it is a sealing key, want a signing key", path, ErrKey)
	}
	return key.Signing, nil
}

// LoadSealing is like Load, but for a sealing key.
func LoadSealing(path, purpose string, passphrase []byte) (*SealingPrivate, error) {
	key, err := loadKeyFile(path, purpose, passphrase)
	if err != nil {
		return nil, fmt.Errorf("load key %s: %w", path, err)
	}
	if key.Sealing == nil {
		return nil, fmt.Errorf("load key %s: %w: it is a signing key, want a sealing key", path, ErrKey)
	}
	return key.Sealing, nil
}

func loadKeyFile(path, purpose string, passphrase []byte) (Key, error) {
	f, err := os.Open(path)
	if err != nil {
		return Key{}, err
	}
	defer f.Close()
	file, err := io.ReadAll(io.LimitReader(f, MaxFile+1))
	if err != nil {
		return Key{}, err
	}
	h, c, err := parseKeyFile(file)
	if err != nil {
		return Key{}, err
	}
	if h.Purpose != purpose {
		return Key{}, fmt.Errorf("%w: this file is for %q, want %q", ErrPurpose, h.Purpose, purpose)
	}
	return h.decryptKey(c, passphrase)
}
