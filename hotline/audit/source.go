package audit

import (
	"errors"
	"fmt"
	"sync"

	"example.org/hotline/crypto/tlog"
)

// source yields the entries of an export, in order and by index.
type source interface {
	// each calls fn with every leaf in order until fn fails. A hidden entry has a leaf hash and no
	// raw bytes.
	each(fn func(leaf leaf) error) error
	// entry reads one shown entry again. It is safe for concurrent use. The caller compares the
	// leaf hash with the first reading.
	entry(index uint64, offset int64) ([]byte, error)
	close()
}

// leaf is one entry as an export shows it: in full, or only its hash.
type leaf struct {
	index  uint64
	offset int64     // in the file of a pair export
	raw    []byte    // nil: hidden
	hash   tlog.Hash // zero: not computed yet; see sum
}

// sum returns the hash of the leaf, and computes the hash only once.
func (l *leaf) sum() tlog.Hash {
	if l.raw != nil && l.hash == (tlog.Hash{}) {
		l.hash = tlog.LeafHash(l.raw)
	}
	return l.hash
}

// watched is a source that calls before ahead of each leaf, and ends with its error.
type watched struct {
	source
	before func() error
}

func (w watched) each(fn func(leaf) error) error {
	return w.source.each(func(l leaf) error {
		if err := w.before(); err != nil {
			return err
		}
		return fn(l)
	})
}

// tiles is the source of a full export.
type tiles struct {
	x    *export
	all  *tlog.Archive
	mu   sync.Mutex
	some *tlog.Archive // reads single entries: an Archive serves one reader at a time
}

func openTiles(x *export) (source, error) {
	t := &tiles{x: x}
	var err error
	if t.all, err = tlog.OpenArchive(x.root.FS(), x.head.Size); err != nil {
		return nil, unusable(x.dir, "", "%v", err)
	}
	if t.some, err = tlog.OpenArchive(x.root.FS(), x.head.Size); err != nil {
		return nil, unusable(x.dir, "", "%v", err)
	}
	return t, nil
}

func (t *tiles) each(fn func(leaf) error) error {
	index := uint64(0)
	for l, err := range t.all.Leaves(0, t.x.head.Size) {
		if err != nil {
			return unusable(t.x.dir, "", "%v", err)
		}
		if err := fn(leaf{index: index, raw: l.Entry, hash: l.Hash}); err != nil {
			return err
		}
		index++
	}
	return nil
}

func (t *tiles) entry(index uint64, _ int64) ([]byte, error) {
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

func (t *tiles) close() {}
