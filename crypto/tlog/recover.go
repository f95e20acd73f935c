package tlog

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
)

// Open opens the log in dir. It creates an empty log if dir is missing or empty.
//
// Open checks the edge of the log below the mark: the tiles under the partial tiles, and the
// entries of the growing bundle. Damage there is ErrCorrupt and names the file. Entries above the
// mark may be damaged after a crash: Open checks all of them, and cuts the log back to the first
// damage. Use Scrub to check the rest of the log. Afterwards the whole log is durable.
func Open(dir string) (*Store, error) { return openWithFileOpHook(dir, nil) }

// errLocked means that another process has the log open.
var errLocked = errors.New("another process uses this log, stop it first")

func openWithFileOpHook(dir string, hook func(op, path string) error) (_ *Store, err error) {
	s := &Store{dir: dir, hook: hook}
	for _, d := range []string{edgeDir, tileDir} {
		if err := os.MkdirAll(s.fullPath(d), 0o750); err != nil {
			return nil, fmt.Errorf("open log: %w", err)
		}
	}
	if s.lock, err = lockDir(s.fullPath(edgeDir)); err != nil {
		return nil, fmt.Errorf("open log in %s: %w", dir, err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("open log in %s: %w", dir, err), s.Close())
		}
	}()
	mark, err := s.readDurableEdge()
	if err != nil {
		return nil, err
	}
	if err := s.verifyDurableEdge(mark); err != nil {
		return nil, err
	}
	s.mark, s.promised = mark.size, mark.size
	if err := s.rebuildFromDurableEdge(mark); err != nil {
		return nil, err
	}
	return s, s.finishRecovery()
}

// finishRecovery completes recovery: it removes files beyond the end of the log, publishes the
// view, and syncs.
func (s *Store) finishRecovery() error {
	if err := s.removeFilesBeyondEnd(s.next.edge.size); err != nil {
		return err
	}
	f, err := s.readFrontier(&s.next)
	if err != nil {
		return err
	}
	if f.Root() != s.next.edge.root() {
		return corruptionError(tileDir, "the tiles do not lead to one root")
	}
	s.next.frontier = f
	s.publishStateToReaders()
	if err := s.Sync(); err != nil {
		return err
	}
	// An earlier process may have ended before it could sync its changes: new directories, a
	// shorter tail file, removed tail files.
	for _, p := range []string{tailFilePath(fullTileCount(s.next.edge.size, 0)), edgeDir, ".", ".."} {
		if err := s.syncPath(p); err != nil {
			return err
		}
	}
	return s.removeTailFiles(func(n uint64) bool { return n < fullTileCount(s.mark, 0) })
}

// readDurableEdge reads the mark file, which records the durable size. For a new log it creates
// one.
func (s *Store) readDurableEdge() (*treeEdge, error) {
	f, err := os.Open(s.fullPath(markPath))
	if errors.Is(err, os.ErrNotExist) {
		return s.initDurableEdge()
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, int64(maxMark)+1))
	if err != nil {
		return nil, err
	}
	return parseDurableEdge(b)
}

func (s *Store) initDurableEdge() (*treeEdge, error) {
	for _, d := range []string{edgeDir, tileDir} {
		list, err := os.ReadDir(s.fullPath(d))
		if err != nil {
			return nil, err
		}
		for _, e := range list {
			if !strings.HasSuffix(e.Name(), ".tmp") {
				return nil, corruptionError(markPath, "missing, but there is %s", path.Join(d, e.Name()))
			}
		}
	}
	e := &treeEdge{}
	return e, s.writeDurableEdge(e)
}

func (s *Store) writeDurableEdge(e *treeEdge) error {
	return s.writeFileAtomically(markPath, edgeDir+"/mark.tmp", true, writeBytes(encodeDurableEdge(e)))
}

// verifyDurableEdge verifies each hash in the mark file's partial tiles against the full tile one
// level below.
func (s *Store) verifyDurableEdge(mark *treeEdge) error {
	for level := 1; level < maxLevels; level++ {
		first := fullTileCount(mark.size, level) * tileWidth
		for i, want := range mark.tiles[level] {
			hashes, err := s.readUnverifiedTile(level-1, first+uint64(i))
			if err != nil {
				return err
			}
			if subtreeRoot(hashes) != want {
				return corruptionError(tilePath(level-1, first+uint64(i), tileWidth),
					"does not have the hash in its parent tile")
			}
		}
	}
	return nil
}

// rebuildFromDurableEdge rebuilds the tree at startup. It starts with the full bundles that the
// mark file guarantees, and adds each further bundle and the tail file up to the first damaged
// entry.
func (s *Store) rebuildFromDurableEdge(mark *treeEdge) error {
	durableLeaves := mark.tiles[0]
	s.next.edge = *mark
	s.next.edge.size -= uint64(len(durableLeaves))
	s.next.edge.tiles[0] = nil
	for {
		n := fullTileCount(s.next.edge.size, 0)
		leaves, whole := s.readFullBundle(n, durableLeaves)
		if whole != nil && !errors.Is(whole, ErrCorrupt) {
			return whole // The disk failed, which is not damage that recovery can cut off.
		}
		if whole != nil {
			done, err := s.replayTailFile(n, durableLeaves, whole)
			if done || err != nil {
				return err
			}
		} else if err := s.appendRecoveredLeaves(leaves, true); err != nil {
			return err
		}
		durableLeaves = nil
	}
}

// readFullBundle reads a bundle and its hash tile. It fails if the bundle is damaged, or does not
// start with the leaves that the mark file guarantees.
func (s *Store) readFullBundle(bundleIndex uint64, durableLeaves []Hash) (allLeaves []Hash, _ error) {
	tile, err := s.readUnverifiedTile(0, bundleIndex)
	if err != nil {
		return nil, err
	}
	name := tilePath(entriesLevel, bundleIndex, tileWidth)
	f, err := s.openRequiredFile(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r := newBundleReader(f, false)
	for i := range tileWidth {
		entry, _, err := r.next()
		if err != nil {
			return nil, wrapReadError(name, bundleIndex*tileWidth+uint64(i), err)
		}
		if LeafHash(entry) != tile[i] || i < len(durableLeaves) && durableLeaves[i] != tile[i] {
			return nil, corruptionError(name, "entry %d does not have the leaf hash of the tree",
				bundleIndex*tileWidth+uint64(i))
		}
	}
	if end, err := r.atEnd(); err != nil || !end {
		return nil, errors.Join(err, corruptionError(name, "bytes after the last entry of the bundle"))
	}
	return tile, nil
}

// appendRecoveredLeaves adds leaves to the tree and writes the tiles that become full. If
// bundleOnDisk is set, the entry bundle and its level 0 tile are already on disk.
func (s *Store) appendRecoveredLeaves(leaves []Hash, bundleOnDisk bool) error {
	for _, leaf := range leaves {
		err := s.next.edge.appendLeaf(leaf, func(level int, n uint64, hashes []Hash) error {
			if level == 0 && bundleOnDisk {
				return nil
			}
			return s.writeTile(level, n, hashes)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// replayTailFile adds the entries of an unfinished bundle, which are in its tail file, to the tree.
// They must begin with durableLeaves. It returns true if the log ends there, and false if the file
// was full and has become a bundle. bundleReadErr says why the finished bundle could not be read,
// and only goes into an error message.
func (s *Store) replayTailFile(bundleIndex uint64, durableLeaves []Hash,
	bundleReadErr error) (isLastBundle bool, err error) {
	f, err := os.OpenFile(s.fullPath(tailFilePath(bundleIndex)), os.O_RDWR, 0)
	if errors.Is(err, os.ErrNotExist) {
		if len(durableLeaves) > 0 {
			return true, corruptionError(tailFilePath(bundleIndex),
				"missing, with %d entries that were made durable (%v)",
				len(durableLeaves), bundleReadErr)
		}
		return true, s.createTailFile(bundleIndex)
	}
	if err != nil {
		return true, err
	}
	s.file, s.held = f, nil
	leaves, offsets, err := scanTailFile(f)
	if err != nil {
		return true, fmt.Errorf("read %s: %w", tailFilePath(bundleIndex), err)
	}
	for i, want := range durableLeaves {
		if i >= len(leaves) || leaves[i] != want {
			return true, corruptionError(tailFilePath(bundleIndex), "entry %d, which was made durable, is damaged",
				bundleIndex*tileWidth+uint64(i))
		}
	}
	s.next.offsets = offsets
	if err := s.truncateTailFile(bundleIndex, offsets[len(offsets)-1]); err != nil {
		return true, err
	}
	if err := s.appendRecoveredLeaves(leaves, false); err != nil || len(leaves) < tileWidth {
		return true, err
	}
	s.file = nil
	return false, f.Close()
}

// truncateTailFile shortens the growing tail file to size bytes, and syncs it. Without the sync an
// old record could return after a new one when the power fails.
func (s *Store) truncateTailFile(bundleIndex uint64, size int64) error {
	info, err := s.file.Stat()
	if err != nil || info.Size() == size {
		return err
	}
	if err := s.callFileOpHook("truncate", tailFilePath(bundleIndex)); err != nil {
		return err
	}
	if err := s.file.Truncate(size); err != nil {
		return err
	}
	return s.file.Sync()
}

// scanTailFile reads the whole records of a tail file, at most one bundle. It stops without an
// error at the first torn or damaged record.
func scanTailFile(r io.Reader) (leaves []Hash, offsets []int64, err error) {
	offsets = append(make([]int64, 0, tileWidth+1), 0)
	b := newBundleReader(r, true)
	for len(leaves) < tileWidth {
		entry, leaf, err := b.next()
		if err == io.EOF || err == io.ErrUnexpectedEOF || err == nil && LeafHash(entry) != leaf {
			break
		}
		if err != nil {
			return nil, nil, err
		}
		leaves = append(leaves, leaf)
		offsets = append(offsets, offsets[len(offsets)-1]+tailFileRecordSize(entry))
	}
	return leaves, offsets, nil
}

// removeFilesBeyondEnd durably removes every tile, bundle and tail file beyond a log of this size.
// Otherwise a stale file could become part of the log when it grows again. A tail file with synced
// entries stays until their bundle is durable.
func (s *Store) removeFilesBeyondEnd(size uint64) error {
	err := fs.WalkDir(os.DirFS(s.dir), tileDir, func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		level, n, width, ok := parseTilePath(p)
		if !ok || width != tileWidth || n < fullTileCount(size, max(level, 0)) {
			return nil
		}
		if err := s.removeFile(p); err != nil {
			return err
		}
		return s.syncPath(path.Dir(p))
	})
	if err != nil {
		return err
	}
	return s.removeTailFiles(func(n uint64) bool { return n > fullTileCount(size, 0) })
}
