package tlog

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"

	sumdb "golang.org/x/mod/sumdb/tlog"
)

// Entry reads the entry at index from disk and verifies its hash. Recent entries are checked
// against hashes in memory, older ones against the hash tiles, up to the root in memory. ErrCorrupt
// names the file and index. An index outside the log fails only this request.
func (s *Store) Entry(index uint64) ([]byte, error) {
	v := s.view.Load()
	if leaves, offsets := v.cachedBundle(index / tileWidth); index < v.edge.size && leaves != nil {
		return s.readEntryAtOffsets(v, index, leaves[index%tileWidth], offsets[index%tileWidth:])
	}
	var found []byte
	for entry, err := range s.Entries(index, index+1) {
		if err != nil {
			return nil, err
		}
		found = entry
	}
	return found, nil
}

// cachedBundle returns a bundle's leaf hashes and record offsets, or nil if they are not in memory.
// Memory holds the unfinished bundle and the last maxBundles complete ones.
func (v *view) cachedBundle(n uint64) (leaves []Hash, offsets []int64) {
	if n == fullTileCount(v.edge.size, 0) {
		return v.edge.tiles[0], v.offsets
	}
	for i := range v.bundles {
		if b := &v.bundles[i]; b.n == n {
			return b.leaves, b.offsets
		}
	}
	return nil, nil
}

// readEntryAtOffsets reads the entry whose record spans offsets[0] to offsets[1] of its tail file.
// The entry may since have moved to a bundle, whose records have no trailing hashes.
func (s *Store) readEntryAtOffsets(v *view, index uint64, want Hash, offsets []int64) ([]byte, error) {
	start, end := offsets[0], offsets[1]
	if index/tileWidth == fullTileCount(v.edge.size, 0) {
		b := make([]byte, end-start)
		if _, err := v.file.ReadAt(b, start); err == nil {
			if entry := extractVerifiedEntry(b, want, true); entry != nil {
				return entry, nil
			}
		}
		// The tail file is closed once its bundle is complete, so fall back to the bundle file.
	}
	f, name, isTailFile, err := s.openBundle(v, index/tileWidth)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if !isTailFile {
		start -= int64(index%tileWidth) * sha256.Size
		end -= int64(index%tileWidth+1) * sha256.Size
	}
	b := make([]byte, end-start)
	if _, err := f.ReadAt(b, start); err != nil {
		return nil, wrapReadError(name, index, err)
	}
	entry := extractVerifiedEntry(b, want, isTailFile)
	if entry == nil {
		return nil, corruptionError(name, "entry %d does not have the leaf hash of the tree", index)
	}
	return entry, nil
}

// extractVerifiedEntry returns the entry in record: a length, the entry and, if endsWithHash is
// set, its leaf hash. It returns nil unless the entry has the leaf hash wantLeaf.
func extractVerifiedEntry(record []byte, wantLeaf Hash, endsWithHash bool) []byte {
	entry, leaf := record[2:], wantLeaf
	if endsWithHash {
		entry, leaf = record[2:len(record)-sha256.Size], Hash(record[len(record)-sha256.Size:])
	}
	if int(binary.BigEndian.Uint16(record)) != len(entry) || leaf != wantLeaf || LeafHash(entry) != wantLeaf {
		return nil
	}
	return entry
}

// Entries reads the entries from..to-1 in order, with the checks of Entry. Each entry is a fresh
// slice. It stops after the first error.
func (s *Store) Entries(from, to uint64) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		v := s.view.Load()
		if from > to || to > v.edge.size {
			yield(nil, fmt.Errorf("read entries %d to %d: the log has %d", from, to, v.edge.size))
			return
		}
		for from < to {
			n := from / tileWidth
			end := min(to, (n+1)*tileWidth)
			err := s.forEachVerifiedEntry(v, n, int(from%tileWidth), int(end-n*tileWidth),
				func(entry []byte) error {
					if !yield(entry, nil) {
						return errStop
					}
					return nil
				})
			if err == errStop {
				return
			}
			if err != nil {
				yield(nil, err)
				return
			}
			from = end
		}
	}
}

// errStop is returned by a callback to end a scan early. It is not reported as an error.
var errStop = errors.New("stop")

// forEachVerifiedEntry calls fn with the entries lo..hi-1 of bundle n, after verifying each against
// the tree. If hi is the end of a full bundle, the file must end there.
func (s *Store) forEachVerifiedEntry(v *view, n uint64, lo, hi int, fn func(entry []byte) error) error {
	want, err := s.loadVerifiedTile(v, 0, n)
	if err != nil {
		return err
	}
	if hi > len(want) {
		return fmt.Errorf("read entry %d: not in the log", n*tileWidth+uint64(len(want)))
	}
	f, name, isTailFile, err := s.openBundle(v, n)
	if err != nil {
		return err
	}
	defer f.Close()
	first := 0
	if isTailFile {
		first = lo
		if _, err := f.Seek(v.offsets[lo], io.SeekStart); err != nil {
			return fmt.Errorf("read %s: %w", name, err)
		}
	}
	r := newBundleReader(f, isTailFile)
	for i := first; i < hi; i++ {
		index := n*tileWidth + uint64(i)
		if i < lo {
			if err := r.skipEntry(); err != nil {
				return wrapReadError(name, index, err)
			}
			continue
		}
		entry, leaf, err := r.next()
		if err != nil {
			return wrapReadError(name, index, err)
		}
		if got := LeafHash(entry); got != want[i] || isTailFile && leaf != got {
			return corruptionError(name, "entry %d does not have the leaf hash of the tree", index)
		}
		if err := fn(entry); err != nil {
			return err
		}
	}
	if hi < tileWidth || isTailFile {
		return nil
	}
	return r.expectEnd(name, (n+1)*tileWidth)
}

// openBundle opens the file that holds the entries of bundle n: the tail file if the bundle is
// still unfinished, and otherwise the bundle file.
func (s *Store) openBundle(v *view, n uint64) (f *os.File, name string, isTailFile bool, err error) {
	if n == fullTileCount(v.edge.size, 0) {
		f, err = os.Open(s.fullPath(tailFilePath(n)))
		if !errors.Is(err, os.ErrNotExist) {
			return f, tailFilePath(n), true, err
		}
	}
	name = tilePath(entriesLevel, n, tileWidth)
	f, err = s.openRequiredFile(name)
	return f, name, false, err
}

// openRequiredFile opens a file of the log. If it is missing, the log is corrupt.
func (s *Store) openRequiredFile(name string) (*os.File, error) {
	f, err := os.Open(s.fullPath(name))
	if errors.Is(err, os.ErrNotExist) {
		return nil, corruptionError(name, "missing")
	}
	return f, err
}

// wrapReadError adds the file and index to an error of a bundleReader. A premature end means
// corruption; any other error comes from the disk.
func wrapReadError(name string, index uint64, err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return corruptionError(name, "ends before or within entry %d", index)
	}
	return fmt.Errorf("read entry %d from %s: %w", index, name, err)
}

// loadVerifiedTile returns the hashes of a tile: a partial tile from memory, a full one from disk.
// It verifies a full tile against its parent, starting from the root, so that an error names the
// tile that is really damaged.
func (s *Store) loadVerifiedTile(v *view, level int, n uint64) ([]Hash, error) {
	if n >= fullTileCount(v.edge.size, level) {
		if n > fullTileCount(v.edge.size, level) {
			return nil, nil
		}
		return v.edge.tiles[level], nil
	}
	parent, err := s.loadVerifiedTile(v, level+1, n/tileWidth)
	if err != nil {
		return nil, err
	}
	hashes, err := s.readUnverifiedTile(level, n)
	if err != nil {
		return nil, err
	}
	if subtreeRoot(hashes) != parent[n%tileWidth] {
		return nil, corruptionError(tilePath(level, n, tileWidth), "does not have the hash in its parent tile")
	}
	return hashes, nil
}

// readUnverifiedTile reads a full tile without a check.
func (s *Store) readUnverifiedTile(level int, n uint64) ([]Hash, error) {
	name := tilePath(level, n, tileWidth)
	f, err := s.openRequiredFile(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readHashes(f, name, tileWidth)
}

// readHashes reads a file of n hashes.
func readHashes(f io.Reader, name string, n int) ([]Hash, error) {
	size := n * len(Hash{})
	b, err := io.ReadAll(io.LimitReader(f, int64(size)+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if len(b) != size {
		return nil, corruptionError(name, "is not %d bytes long", size)
	}
	return parseHashes(b), nil
}

// hashReader returns a reader of the tree's nodes for package sumdb/tlog. It reads each tile only
// once.
func (s *Store) hashReader(v *view) sumdb.HashReader {
	type key struct {
		level int
		n     uint64
	}
	seen := make(map[key][]Hash)
	return sumdb.HashReaderFunc(func(indexes []int64) ([]sumdb.Hash, error) {
		out := make([]sumdb.Hash, len(indexes))
		for i, x := range indexes {
			level, n := sumdb.SplitStoredHashIndex(x)
			up := level % tileHeight
			k := key{level / tileHeight, uint64(n) >> (tileHeight - up)}
			hashes, ok := seen[k]
			if !ok {
				var err error
				if hashes, err = s.loadVerifiedTile(v, k.level, k.n); err != nil {
					return nil, err
				}
				seen[k] = hashes
			}
			at := int(uint64(n) << up % tileWidth)
			if at+1<<up > len(hashes) {
				return nil, fmt.Errorf("node %d of level %d is not in the tree", n, level)
			}
			out[i] = sumdb.Hash(subtreeRoot(hashes[at : at+1<<up]))
		}
		return out, nil
	})
}

// RootAt returns the root of the log at an earlier size, computed from the files.
func (s *Store) RootAt(size uint64) (Hash, error) {
	v := s.view.Load()
	if size > v.edge.size {
		return Hash{}, fmt.Errorf("root at size %d: the log has %d entries", size, v.edge.size)
	}
	h, err := sumdb.TreeHash(int64(size), s.hashReader(v))
	return Hash(h), err
}

// Inclusion returns the inclusion path of the entry at index in the tree of this size (RFC 9162
// §2.1.3.1).
func (s *Store) Inclusion(index, size uint64) ([]Hash, error) {
	v := s.view.Load()
	if size > v.edge.size || index >= size {
		return nil, fmt.Errorf("inclusion of entry %d in size %d: the log has %d entries", index, size, v.edge.size)
	}
	p, err := sumdb.ProveRecord(int64(size), int64(index), s.hashReader(v))
	return convertSumdbHashes(p), err
}

// Consistency returns the proof that the tree of newSize extends the tree of oldSize (RFC 9162
// §2.1.4.1). The proof is empty for old size 0 and for equal sizes, as VerifyConsistency expects.
func (s *Store) Consistency(oldSize, newSize uint64) ([]Hash, error) {
	v := s.view.Load()
	if newSize > v.edge.size || oldSize > newSize {
		return nil, fmt.Errorf("consistency from size %d to %d: the log has %d entries", oldSize, newSize, v.edge.size)
	}
	if oldSize == 0 || oldSize == newSize {
		return nil, nil
	}
	p, err := sumdb.ProveTree(int64(newSize), int64(oldSize), s.hashReader(v))
	return convertSumdbHashes(p), err
}

func convertSumdbHashes(p []sumdb.Hash) []Hash {
	if len(p) == 0 {
		return nil
	}
	out := make([]Hash, len(p))
	for i, h := range p {
		out[i] = Hash(h)
	}
	return out
}

// readFrontier rebuilds the tree's Frontier from its hash tiles.
func (s *Store) readFrontier(v *view) (Frontier, error) {
	size := v.edge.size
	if size == 0 {
		return Frontier{}, nil
	}
	var indexes []int64
	for at, level := uint64(0), 50; level >= 0; level-- {
		if (size-1)>>level&1 == 1 {
			indexes = append(indexes, sumdb.StoredHashIndex(level, int64(at>>level)))
			at += 1 << level
		}
	}
	indexes = append(indexes, sumdb.StoredHashIndex(0, int64(size-1)))
	nodes, err := s.hashReader(v).ReadHashes(indexes)
	if err != nil {
		return Frontier{}, err
	}
	return Frontier{Size: size, Nodes: convertSumdbHashes(nodes)}, nil
}

// readPartialTilesAt reads the partial tiles that the tree had at an earlier size.
func (s *Store) readPartialTilesAt(v *view, size uint64) (treeEdge, error) {
	e := treeEdge{size: size}
	for level := range e.tiles {
		w := partialTileWidth(size, level)
		if w == 0 {
			continue
		}
		hashes, err := s.loadVerifiedTile(v, level, fullTileCount(size, level))
		if err != nil {
			return treeEdge{}, err
		}
		e.tiles[level] = append(make([]Hash, 0, tileWidth), hashes[:w]...)
	}
	return e, nil
}

// tailFileRecordSize returns the length of a tail record in bytes.
func tailFileRecordSize(entry []byte) int64 { return int64(2 + len(entry) + sha256.Size) }
