package tlog

import (
	"encoding/binary"
	"fmt"
	"io"
	"math"
)

// Bundle is a complete entry bundle in memory, for a reader that needs several of its entries.
// Each entry is verified only when it is asked for, so a Bundle costs little more than one call of
// [Store.Entry].
type Bundle struct {
	n       uint64
	leaves  []Hash
	entries [][]byte // fewer than leaves if the file ends early
}

// maxBundleSize is the size of a bundle whose entries all have the greatest length.
const maxBundleSize = tileWidth * (2 + math.MaxUint16)

// ReadBundle reads the bundle that holds the entry at index. It returns nil if the log does not
// have all entries of that bundle yet.
func (s *Store) ReadBundle(index uint64) (*Bundle, error) {
	v, n := s.view.Load(), index/tileWidth
	if n >= fullTileCount(v.edge.size, 0) {
		return nil, nil
	}
	leaves, err := s.loadVerifiedTile(v, 0, n)
	if err != nil {
		return nil, err
	}
	data, err := s.readBundleFile(tilePath(entriesLevel, n, tileWidth))
	if err != nil {
		return nil, err
	}

	b := &Bundle{n: n, leaves: leaves, entries: make([][]byte, 0, tileWidth)}
	for len(data) >= 2 && len(b.entries) < tileWidth {
		end := 2 + int(binary.BigEndian.Uint16(data))
		if end > len(data) {
			break
		}
		b.entries = append(b.entries, data[2:end:end])
		data = data[end:]
	}
	return b, nil
}

func (s *Store) readBundleFile(name string) ([]byte, error) {
	f, err := s.openRequiredFile(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	data := make([]byte, min(info.Size(), maxBundleSize))
	if _, err := io.ReadFull(f, data); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return data, nil
}

// Holds reports whether the entry at index belongs to the bundle.
func (b *Bundle) Holds(index uint64) bool { return index/tileWidth == b.n }

// Entry returns the entry at index, which the bundle must hold, with the checks of [Store.Entry].
// The caller must not change it.
func (b *Bundle) Entry(index uint64) ([]byte, error) {
	i := int(index % tileWidth)
	if i >= len(b.entries) || LeafHash(b.entries[i]) != b.leaves[i] {
		return nil, corruptionError(tilePath(entriesLevel, b.n, tileWidth),
			"entry %d does not have the leaf hash of the tree", index)
	}
	return b.entries[i], nil
}
