package tlog

import "fmt"

// Export writes the log of this size as a complete C2SP tlog-tiles directory with partial tiles. It
// calls w once for each file, with a path that uses slashes; data is valid during the call only.
// The caller writes the checkpoint. Export computes the tree again from the entries, and returns
// ErrCorrupt if a tile on disk differs. Memory holds one bundle at a time.
func (s *Store) Export(w func(path string, data []byte) error, size uint64) error {
	v := s.view.Load()
	if size > v.edge.size {
		return fmt.Errorf("export log of size %d: it has %d entries", size, v.edge.size)
	}
	writeTile := func(level int, n uint64, hashes []Hash) error {
		return w(tilePath(level, n, len(hashes)), appendHashes(nil, hashes))
	}
	var e treeEdge
	var buf []byte
	for from := uint64(0); from < size; from += tileWidth {
		n := from / tileWidth
		width := int(min(size-from, tileWidth))
		buf = buf[:0]
		err := s.forEachVerifiedEntry(v, n, 0, width, func(entry []byte) error {
			buf = appendEntry(buf, entry)
			return e.appendLeaf(LeafHash(entry), writeTile)
		})
		if err != nil {
			return err
		}
		if err := w(tilePath(entriesLevel, n, width), buf); err != nil {
			return err
		}
	}
	want, err := s.RootAt(size)
	if err != nil {
		return err
	}
	if e.root() != want {
		return corruptionError(tileDir, "the entries do not lead to the root of size %d", size)
	}
	return e.forEachPartialTile(writeTile)
}

// Scrub rereads the files that hold the entries from..to-1, in whole bundles, and returns the
// number of entry bytes read. It recomputes the hashes up to the root in memory, and checks the
// mark file. ErrCorrupt names the damaged file. Scrub may run concurrently with Append and Sync,
// but not with Truncate. Call it on parts of the log to spread the load.
func (s *Store) Scrub(from, to uint64) (read int64, err error) {
	mark, err := s.readDurableEdge()
	if err != nil {
		return 0, err
	}
	v := s.view.Load()
	if from > to || to > v.edge.size {
		return 0, fmt.Errorf("scrub entries %d to %d: the log has %d", from, to, v.edge.size)
	}
	root, err := s.RootAt(mark.size)
	if err != nil {
		return 0, err
	}
	if root != mark.root() {
		return 0, corruptionError(markPath, "does not have the root of size %d", mark.size)
	}
	if from == to {
		return 0, nil
	}
	for n := from / tileWidth; n <= (to-1)/tileWidth; n++ {
		width := int(min(v.edge.size-n*tileWidth, tileWidth))
		err := s.forEachVerifiedEntry(v, n, 0, width, func(entry []byte) error {
			read += tailFileRecordSize(entry)
			return nil
		})
		if err != nil {
			return read, err
		}
	}
	return read, nil
}
