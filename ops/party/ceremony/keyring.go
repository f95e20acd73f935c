package ceremony

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/packed"
)

// KeyringDir is the folder, inside a key directory, to which a Keyring adds keys.
const KeyringDir = "keyring"

// maxKeyFiles limits the files of a keyring. It allows for two centuries of yearly key rotation.
const maxKeyFiles = 1024

// Keyring holds the retired, current and next keys of a group: the key files in a directory and in
// its immediate subdirectories. Keys are found by their ID, so file names mean nothing and the
// signed directory alone says which keys are current. A node's keyring holds its TLS keys too.
//
// A file is decrypted at its first use, because each takes a fraction of a second. A key that is
// not found makes the keyring look for new files. It is safe for concurrent use.
type Keyring struct {
	dir        string
	passphrase []byte

	mu        sync.Mutex
	files     []*keyFile
	fault     error // error of the last scan for keys
	destroyed map[keys.ID]bool
}

type keyFile struct {
	path    string
	data    []byte
	purpose string
	id      keys.ID
	open    func() (keys.Key, error)
}

// OpenKeyring lists the keys in dir. An unreadable file is reported only when a lookup fails.
func OpenKeyring(dir string, passphrase []byte) *Keyring {
	r := &Keyring{dir: dir, passphrase: bytes.Clone(passphrase), destroyed: map[keys.ID]bool{}}
	r.scanForNewKeys()
	return r
}

// readKeyFiles returns the group's key files that are on the disk now.
func (r *Keyring) readKeyFiles() (files []*keyFile, err error) {
	paths, err := keyPaths(r.dir, 1)
	if len(paths) > maxKeyFiles {
		paths, err = paths[:maxKeyFiles], fmt.Errorf("%s holds more than %d key files", r.dir, maxKeyFiles)
	}
	for _, path := range paths {
		f, bad := r.readKeyFile(path)
		if bad == nil && (slices.Contains(GroupPurposes, f.purpose) || f.purpose == keys.PurposeTLS) {
			files = append(files, f)
		}
		err = cmp.Or(err, bad)
	}
	return files, err
}

func keyPaths(dir string, depth int) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if !e.IsDir() && strings.HasSuffix(path, KeyExt) && !packed.IsLitter(path) {
			paths = append(paths, path)
		} else if e.IsDir() && depth > 0 {
			below, bad := keyPaths(path, depth-1)
			paths, err = append(paths, below...), cmp.Or(err, bad)
		}
	}
	return paths, err
}

func (r *Keyring) readKeyFile(path string) (*keyFile, error) {
	data, err := chain.ReadFile(path, keys.MaxFile)
	if err != nil {
		return nil, err
	}
	k, err := parsePrivateKeyHeader(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f := &keyFile{path: path, data: data, purpose: k.Purpose}
	if k.Sealing.IsZero() {
		f.id = k.Signing.ID()
	} else {
		f.id = k.Sealing.ID()
	}
	f.open = sync.OnceValues(func() (keys.Key, error) {
		key, err := keys.Decrypt(data, r.passphrase)
		if err != nil {
			return key, fmt.Errorf("%s: %w", path, err)
		}
		return key, nil
	})
	return f, nil
}

// scanForNewKeys looks for new key files. It never drops a key, so a running node keeps one whose
// file was replaced.
func (r *Keyring) scanForNewKeys() {
	r.mu.Lock()
	defer r.mu.Unlock()
	var found []*keyFile
	found, r.fault = r.readKeyFiles()
	for _, f := range found {
		known := func(k *keyFile) bool { return bytes.Equal(k.data, f.data) }
		if len(r.files) < maxKeyFiles && !slices.ContainsFunc(r.files, known) {
			r.files = append(r.files, f)
		}
	}
}

// cachedKeyFiles returns the cached usable files of a key, without reading the disk.
func (r *Keyring) cachedKeyFiles(purpose string, id keys.ID) (files []*keyFile) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.files {
		if f.id == id && f.purpose == purpose && !r.destroyed[id] {
			files = append(files, f)
		}
	}
	return files
}

func (r *Keyring) findKeyFile(purpose string, id keys.ID) (*keyFile, error) {
	var cause error
	for again := range 2 {
		if again > 0 {
			r.scanForNewKeys()
		}
		for _, f := range r.cachedKeyFiles(purpose, id) {
			if _, cause = f.open(); cause == nil {
				return f, nil
			}
		}
	}
	if cause != nil {
		return nil, fmt.Errorf("%s key: %w", purpose, cause)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	missing := fmt.Errorf("the %s key %x is not in %s", purpose, id[:8], r.dir)
	if r.fault != nil && !errors.Is(r.fault, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: %w", missing, r.fault)
	}
	return nil, missing
}

// Key decrypts the key with this purpose and ID.
func (r *Keyring) Key(purpose string, id keys.ID) (keys.Key, error) {
	f, err := r.findKeyFile(purpose, id)
	if err != nil {
		return keys.Key{}, err
	}
	return f.open()
}

// IDs returns the IDs of all keys with a purpose. If rescan is set, it first scans for new key
// files.
func (r *Keyring) IDs(purpose string, rescan bool) (ids []keys.ID) {
	if rescan {
		r.scanForNewKeys()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.files {
		if f.purpose == purpose && !slices.Contains(ids, f.id) {
			ids = append(ids, f.id)
		}
	}
	return ids
}

// sealingKey returns the sealing key with this ID, or nil if no known file holds it.
func (r *Keyring) sealingKey(id keys.ID) (*keys.SealingPrivate, error) {
	if len(r.cachedKeyFiles(keys.PurposeSealing, id)) == 0 {
		return nil, nil
	}
	key, err := r.Key(keys.PurposeSealing, id)
	return key.Sealing, err
}

// OpenSealed is [hotline.Statement.OpenSealed] with whichever key the body is sealed to.
func (r *Keyring) OpenSealed(st *hotline.Statement) (commitmentSalt [32]byte, body []byte, err error) {
	readers, err := seal.Recipients(st.Payload)
	if err != nil {
		return commitmentSalt, nil, hotline.Refuse(hotline.CodeUnreadable, "%v: %v", seal.ErrUnreadable, err)
	}
	failure := hotline.Refuse(hotline.CodeUnreadable, "%v", seal.ErrNotAddressee)
	for again := range 2 {
		if again > 0 {
			r.scanForNewKeys()
		}
		for _, reader := range readers {
			key, err := r.sealingKey(reader.Key)
			if err != nil {
				failure = hotline.Refuse(hotline.CodeUnreadable, "%v", err)
			} else if key != nil {
				return st.OpenSealed(key)
			}
		}
	}
	return commitmentSalt, nil, failure
}

// Unseal calls open with each sealing key, the likely one first, for content that does not name its
// key. It stops at the first result that is not a failure to decrypt. If no key fits, it returns
// the failure of the last.
func (r *Keyring) Unseal(likely keys.ID, open func(*keys.SealingPrivate) error) error {
	failure := error(hotline.Refuse(hotline.CodeUnreadable, "%s holds no sealing key that opens", r.dir))
	fits := func(id keys.ID) bool {
		key, err := r.sealingKey(id)
		if err != nil || key == nil {
			return false
		}
		failure = open(key)
		return !errors.Is(failure, keys.ErrOpen) && hotline.CodeOf(failure) != hotline.CodeUnreadable
	}
	if fits(likely) {
		return failure
	}
	for _, id := range r.IDs(keys.PurposeSealing, true) {
		if fits(id) {
			break
		}
	}
	return failure
}

// Add copies the keys of another keyring that r lacks and that want accepts, and returns the new
// files. It decrypts each first, so that a wrong passphrase shows now and not when the key is
// needed. A node that was set up without witness keys gets none.
func (r *Keyring) Add(from *Keyring, want func(purpose string, id keys.ID) bool) (added []string, err error) {
	if from.fault != nil {
		return nil, from.fault
	}
	noWitness := len(r.IDs(keys.PurposeLog, true)) > 0 && len(r.IDs(keys.PurposeWitness, false)) == 0
	for _, purpose := range GroupPurposes {
		if noWitness && (purpose == keys.PurposeWitness || purpose == keys.PurposeWitnessPQ) {
			continue
		}
		for _, id := range from.IDs(purpose, false) {
			if !want(purpose, id) {
				continue
			}
			path, err := r.copyKeyFrom(from, purpose, id)
			if err != nil {
				return added, err
			}
			if path != "" {
				added = append(added, path)
			}
		}
	}
	return added, nil
}

// AddNodeKeys is like Add for the TLS keys of one node: those beside which its public file lies.
func (r *Keyring) AddNodeKeys(from *Keyring, node string) (added []string, err error) {
	for _, id := range from.IDs(keys.PurposeTLS, false) {
		isOfNode := func(f *keyFile) bool {
			public, err := LoadPublicKey(filepath.Join(filepath.Dir(f.path), node+PublicExt), keys.PurposeTLS)
			return err == nil && public.Signing.ID() == id
		}
		if !slices.ContainsFunc(from.cachedKeyFiles(keys.PurposeTLS, id), isOfNode) {
			continue
		}
		path, err := r.copyKeyFrom(from, keys.PurposeTLS, id)
		if err != nil {
			return added, err
		}
		if path != "" {
			added = append(added, path)
		}
	}
	return added, nil
}

// copyKeyFrom copies one key from another keyring and returns the new file, or "" if r already has
// the key.
func (r *Keyring) copyKeyFrom(from *Keyring, purpose string, id keys.ID) (newKeyPath string, err error) {
	for _, held := range r.cachedKeyFiles(purpose, id) {
		// Skip the slow trial decryption for a file that we already have byte for byte.
		same := func(k *keyFile) bool { return bytes.Equal(k.data, held.data) }
		if slices.ContainsFunc(from.cachedKeyFiles(purpose, id), same) {
			return "", nil
		}
		if _, err := held.open(); err == nil {
			return "", nil
		}
	}
	f, err := from.findKeyFile(purpose, id)
	if err != nil {
		return "", err
	}
	path := filepath.Join(r.dir, KeyringDir, fmt.Sprintf("%s-%x%s", purpose, id[:8], KeyExt))
	if err := keys.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return "", err
	}
	if err := keys.Replace(path, f.data, 0o600); err != nil {
		return "", err
	}
	return path, keys.SyncDir(r.dir)
}

// Destroy removes every file of a sealing key. The keyring never uses the key again, even if a file
// cannot be removed or comes back.
func (r *Keyring) Destroy(id keys.ID) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.destroyed[id] = true
	isKey := func(f *keyFile) bool { return f.id == id && f.purpose == keys.PurposeSealing }
	// Read the files again, because a known path may hold another key by now.
	files, _ := r.readKeyFiles()
	for _, f := range files {
		if !isKey(f) {
			continue
		}
		if err := os.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := keys.SyncDir(filepath.Dir(f.path)); err != nil {
			return err
		}
	}
	r.files = slices.DeleteFunc(r.files, isKey)
	return nil
}
