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
	return writeViaTempFile("create", path, data, mode, func(tmp string) error {
		return linkOrCopyExclusive(tmp, path, data, mode)
	})
}

// Replace is like Create, but atomically replaces an existing file.
func Replace(path string, data []byte, mode fs.FileMode) error {
	return writeViaTempFile("replace", path, data, mode, func(tmp string) error { return Rename(tmp, path) })
}

// writeViaTempFile writes data to a temporary file next to path, and then calls install to move
// that file into place.
func writeViaTempFile(verb, path string, data []byte, mode fs.FileMode, install func(tmp string) error) error {
	f, err := createWithMode(tempName(filepath.Dir(path), ".new-"), mode)
	if err != nil {
		return fmt.Errorf("%s %s: %w", verb, path, err)
	}
	defer os.Remove(f.Name())
	_, err = f.Write(data)
	err = errors.Join(err, f.Chmod(mode), f.Sync(), f.Close())
	if err == nil {
		err = install(f.Name())
	}
	if err == nil {
		err = SyncDir(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", verb, path, err)
	}
	return nil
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
