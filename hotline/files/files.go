// Package files stores sealed (encrypted) attachments in a directory next to the log (SPEC §9.9). A
// file is appended to piece by piece until it is complete, and is named by the SHA-256 of its
// content. The package never decrypts a file and has no retention policy of its own. Start with
// [Folder].
package files

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// File name suffixes. A complete file has none. [Gone] has those of tombstones.
const (
	partial = ".part"
	damaged = ".damaged" // suffix of a file that was corrupted on disk
)

// Folder is a directory of sealed files. It is safe for concurrent use.
type Folder struct {
	// Space returns the free bytes of the folder's disk and its size, or zeros if they are unknown.
	Space func() (free, size uint64)

	dir   string
	mu    sync.Mutex                    // held while a piece is appended
	bytes atomic.Pointer[atomic.Uint64] // size of all files; nil before the first listing
}

// Open returns the folder at dir. The directory is made with the first file.
func Open(dir string) *Folder {
	return &Folder{dir: dir, Space: func() (free, size uint64) { return Space(filepath.Dir(dir)) }}
}

func (f *Folder) filePath(name hotline.ID) string { return filepath.Join(f.dir, name.String()) }

// Held returns the number of bytes stored, and whether the file is complete. A file that an
// operator has removed counts as absent.
func (f *Folder) Held(name hotline.ID) (size uint64, whole bool) {
	for _, ending := range []string{"", partial} {
		if about, err := os.Stat(f.filePath(name) + ending); err == nil {
			return uint64(about.Size()), ending == ""
		}
	}
	return 0, false
}

// Lacks returns how many more bytes must be free before a file of this size can be stored.
// hotline.FileSpare bytes always stay free, so that files never fill the disk that the log is on.
// It returns 0 if the free space is unknown.
func (f *Folder) Lacks(size uint64) uint64 {
	free, disk := f.Space()
	if disk == 0 {
		return 0
	}
	return size + hotline.FileSpare - min(free, size+hotline.FileSpare)
}

// ErrOther means that a completed file's hash does not match its name. The file is deleted.
var ErrOther = hotline.Refuse(hotline.CodeMalformed,
	"the sealed file differs from its hash: it was dropped, and can be sent again")

// Add writes a piece that begins at offset, and returns the number of bytes now stored. It skips
// bytes that are already stored, and ignores a piece that would leave a gap. After the last piece
// it checks the hash, and makes the file durable.
func (f *Folder) Add(name hotline.ID, size, offset uint64, piece []byte) (held uint64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	held, whole := f.Held(name)
	if whole || offset > held || offset+uint64(len(piece)) <= held && held < size {
		return held, nil
	}
	if offset+uint64(len(piece)) > size {
		return held, hotline.Refuse(hotline.CodeTooLarge, "the piece ends behind the end of the file")
	}
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return held, err
	}
	defer func(before uint64) { f.countBytes(before, held) }(held)
	file, err := os.OpenFile(f.filePath(name)+partial, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return held, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if _, err := file.WriteAt(piece[min(held-offset, uint64(len(piece))):], int64(held)); err != nil {
		return held, errors.Join(fmt.Errorf("sealed file %s: %w", name.Short(), err), file.Truncate(int64(held)))
	}
	if held = max(held, offset+uint64(len(piece))); held < size {
		return held, nil
	}
	return f.verifyAndRename(name, held, file)
}

// verifyAndRename renames a completed file to its final name, or deletes it if the hash is wrong.
func (f *Folder) verifyAndRename(name hotline.ID, size uint64, file *os.File) (sizeOnDisk uint64, _ error) {
	if same, err := matchesHash(file, name); err != nil {
		return size, err
	} else if !same {
		return 0, errors.Join(ErrOther, os.Remove(file.Name()))
	}
	if err := file.Sync(); err != nil {
		return size, err
	}
	if err := os.Rename(file.Name(), f.filePath(name)); err != nil {
		return size, err
	}
	// A statement that names the file may be committed next, so a power cut must not take the name
	// away, nor the directory, which was made with the first file.
	return size, errors.Join(f.clearTombstones(name), keys.SyncDir(f.dir), keys.SyncDir(filepath.Dir(f.dir)))
}

// matchesHash reports whether a file has the hash of its name.
func matchesHash(file *os.File, name hotline.ID) (bool, error) {
	h := sha256.New()
	_, err := io.Copy(h, io.NewSectionReader(file, 0, math.MaxInt64))
	return hotline.ID(h.Sum(nil)) == name, err
}

// Verify rechecks the hash of a complete file. A damaged file is renamed, so that it can be fetched
// again. The error names the file.
func (f *Folder) Verify(name hotline.ID) error {
	path := f.filePath(name)
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	same, err := matchesHash(file, name)
	if same {
		return nil
	}
	if err == nil {
		err = errors.New("the bytes differ from the hash")
	}
	return errors.Join(fmt.Errorf("sealed file %s: %w", name.Short(), err), os.Rename(path, path+damaged))
}

// Piece returns at most limit bytes of a file, starting at offset, or nil if the folder does not
// have them.
func (f *Folder) Piece(name hotline.ID, offset uint64, limit int) ([]byte, error) {
	held, whole := f.Held(name)
	if offset >= held {
		return nil, nil
	}
	path := f.filePath(name)
	if !whole {
		path += partial
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // the file was just completed or removed
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	piece := make([]byte, min(uint64(limit), held-offset))
	if _, err := file.ReadAt(piece, int64(offset)); err != nil {
		return nil, err
	}
	return piece, nil
}

// Info describes a file of the folder.
type Info struct {
	Name    hotline.ID
	Size    uint64 // number of bytes stored so far
	Changed time.Time

	path, ending string
}

// IsWhole reports whether the file is complete, and not known to be damaged.
func (i *Info) IsWhole() bool { return i.ending == "" }

// List returns the files in the folder, including incomplete ones.
func (f *Folder) List() ([]Info, error) {
	list, _, err := f.Survey()
	return list, err
}

// Survey is like List, but also returns the reasons in the tombstones.
func (f *Folder) Survey() (list []Info, gone map[hotline.ID]Gone, err error) {
	entries, err := os.ReadDir(f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	gone = map[hotline.ID]Gone{}
	total := new(atomic.Uint64)
	for _, e := range entries {
		ending := filepath.Ext(e.Name())
		raw, wrong := hex.DecodeString(strings.TrimSuffix(e.Name(), ending))
		if wrong != nil || len(raw) != len(hotline.ID{}) {
			continue
		}
		name := hotline.ID(raw)
		if why := Gone(strings.TrimPrefix(ending, ".")); why.IsKnown() {
			gone[name] = gone[name].Or(why)
		} else if about, err := e.Info(); err == nil {
			path := filepath.Join(f.dir, e.Name())
			list = append(list, Info{name, uint64(about.Size()), about.ModTime(), path, ending})
			total.Add(uint64(about.Size()))
		}
	}
	f.bytes.Store(total)
	return list, gone, err
}

// Bytes returns the size of all files. Only its first call lists them, so it misses what others
// have changed since the last listing.
func (f *Folder) Bytes() uint64 {
	if f.bytes.Load() == nil {
		_, _ = f.List() // an unreadable directory counts as empty
	}
	return uint64(max(0, int64(f.bytes.Load().Load())))
}

// countBytes records that a file's size has changed.
func (f *Folder) countBytes(before, after uint64) {
	if total := f.bytes.Load(); total != nil {
		total.Add(after - before)
	}
}

// Count holds the numbers of files in a folder and their total size.
type Count struct {
	Whole, Growing, Damaged int
	Bytes                   uint64
}

// Count returns how many of the folder's files are in each state, such as complete or damaged, and
// their total size in bytes.
func (f *Folder) Count() (c Count, err error) {
	list, err := f.List()
	for _, i := range list {
		c.Bytes += i.Size
		switch i.ending {
		case "":
			c.Whole++
		case damaged:
			c.Damaged++
		default:
			c.Growing++
		}
	}
	return c, err
}

// Remove deletes a file.
func (f *Folder) Remove(i *Info) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := os.Remove(i.path); err != nil {
		return err
	}
	f.countBytes(i.Size, 0)
	return nil
}
