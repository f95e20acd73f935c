package export

import (
	"errors"
	"fmt"
	"sync"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline/packed"
)

// LeafReader yields the entries of an export, in order and by index.
type LeafReader interface {
	// Each calls fn with every leaf in order until fn fails. A hidden entry has a leaf hash and no
	// raw bytes.
	Each(fn func(leaf Leaf) error) error
	// Entry rereads one shown entry, and is safe for concurrent use. The caller must check that the
	// leaf hash is the same as in the first scan.
	Entry(index uint64, offset int64) ([]byte, error)
	close()
}

// Leaf is one entry as an export shows it: in full, or only its hash.
type Leaf struct {
	Index  uint64
	Offset int64     // position in the bundle file of a partial export
	Raw    []byte    // the encoded entry; nil if the export hides it
	Hash   tlog.Hash // the leaf hash; zero until Sum computes it
}

// Sum returns the hash of the leaf, and computes the hash only once.
func (l *Leaf) Sum() tlog.Hash {
	if l.Raw != nil && l.Hash == (tlog.Hash{}) {
		l.Hash = tlog.LeafHash(l.Raw)
	}
	return l.Hash
}

// hookedReader calls a hook before each leaf, and stops if the hook fails.
type hookedReader struct {
	LeafReader
	before func() error
}

func (w hookedReader) Each(fn func(Leaf) error) error {
	return w.LeafReader.Each(func(l Leaf) error {
		if err := w.before(); err != nil {
			return err
		}
		return fn(l)
	})
}

// tileReader is the LeafReader of a full export.
type tileReader struct {
	x   *Dir
	all *tlog.Archive // the archive that sequential scans read
	mu  sync.Mutex
	// some is a second Archive for reading single entries, because an Archive serves only one
	// reader at a time.
	some *tlog.Archive
}

func openTiles(x *Dir) (LeafReader, error) {
	t := &tileReader{x: x}
	var err error
	if t.all, err = tlog.OpenArchive(packed.WithoutLitter(x.Root.FS()), x.Head.Size); err != nil {
		return nil, UnusableErrorf(x.Path, "", "%v", err)
	}
	if t.some, err = tlog.OpenArchive(packed.WithoutLitter(x.Root.FS()), x.Head.Size); err != nil {
		return nil, UnusableErrorf(x.Path, "", "%v", err)
	}
	return t, nil
}

func (t *tileReader) Each(fn func(Leaf) error) error {
	index := uint64(0)
	for l, err := range t.all.Leaves(0, t.x.Head.Size) {
		if err != nil {
			return UnusableErrorf(t.x.Path, "", "%v", err)
		}
		if err := fn(Leaf{Index: index, Raw: l.Entry, Hash: l.Hash}); err != nil {
			return err
		}
		index++
	}
	return nil
}

func (t *tileReader) Entry(index uint64, _ int64) ([]byte, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var found []byte
	for raw, err := range t.some.Entries(index, index+1) {
		if err != nil {
			return nil, err
		}
		found = raw
	}
	if found == nil {
		return nil, fmt.Errorf("entry %d: %w", index, errors.ErrUnsupported)
	}
	return found, nil
}

func (t *tileReader) close() {}

// BeforeEachLeaf makes every later scan call hook before each leaf, and stop if it fails.
func (x *Dir) BeforeEachLeaf(hook func() error) { x.Reader = hookedReader{x.Reader, hook} }
