package tlog

import (
	"bufio"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
)

// maxWrite limits the memory of one write to the edge, in bytes. A longer Append makes several
// writes.
const maxWrite = 1 << 20

// maxHeld limits how many bytes of the unfinished bundle are kept in memory. A larger bundle is
// built by rereading the tail file.
const maxHeld = 2 << 20

// maxBundles is the number of recent complete bundles whose offsets are cached. Tenders, receipts
// and post-commit checks reread an entry soon after it is written.
const maxBundles = 64

// ErrClosed is the error of Append, Sync and Truncate after Close. Reads may succeed or fail then.
var ErrClosed = errors.New("log store is closed")

// Store is a log on disk. Full tiles and entry bundles have the paths of C2SP tlog-tiles,
// tile/<L>/<N> and tile/entries/<N>, and never change. The growing bundle is one append-only file,
// edge/<N> (see appendTailFileRecord), so an append is one write. edge/mark holds the durable size.
//
// A Store belongs to one process: Open locks edge/. One goroutine may append, concurrently with any
// number of readers and one Sync. Readers see a consistent tree while it grows. A read during
// Truncate may fail, but never returns wrong data. Memory is limited to the partial tiles (8 KiB
// for each of at most seven levels), the offsets of the edge and of maxBundles bundles (10 KiB
// each), and maxHeld bytes of entries.
//
// After a failed write or sync the state of the files is unknown. Append, Sync and Truncate then
// keep returning that error, and the process must stop. Open truncates the log to its undamaged
// part.
type Store struct {
	dir  string
	lock *os.File
	hook func(op, path string) error // called before each change to the files; for tests of crashes
	view atomic.Pointer[view]

	smu  sync.Mutex // smu is held by Sync, Truncate and Close. It is taken before wmu.
	mark uint64     // log size recorded in the file edge/mark; guarded by smu

	wmu  sync.Mutex // guards the fields below
	next view       // the writer's copy of the state, published to readers after each change
	file *os.File   // file for the entries of the unfinished bundle
	// promised is the number of entries that must survive a crash. It equals mark, except while a
	// Sync is making more entries durable.
	promised uint64
	// held is the content of the growing bundle so far, or nil if only the tail file has all of it.
	held   []byte
	sum    uint32 // checksum of the unfinished bundle
	buf    []byte // buf collects the records of one write: at most maxWrite bytes plus one entry.
	leaves []Hash // leaf hashes of the buffered records
	failed error  // first error that left the files in an unknown state, or ErrClosed
}

// view is a consistent snapshot of the log. The writer only appends beyond the ends of its slices,
// so readers need no lock.
type view struct {
	edge     treeEdge
	frontier Frontier
	offsets  []int64 // start of each record of the tail file, and the end of the last
	// bundles holds the most recent bundles completed since the log was opened or truncated.
	bundles []bundle
	file    *os.File // tail file of the growing bundle; closed when the bundle is complete
}

// bundle holds the leaf hashes of a complete bundle, and the offsets of its records in the tail
// file.
type bundle struct {
	n       uint64
	leaves  []Hash
	offsets []int64
}

// Size returns the number of entries.
func (s *Store) Size() uint64 { return s.view.Load().edge.size }

// Root returns the root of the tree of Size entries, from memory.
func (s *Store) Root() Hash { return s.view.Load().frontier.Root() }

// Frontier returns the right edge of the tree of Size entries, from memory.
func (s *Store) Frontier() Frontier { return s.view.Load().frontier.Clone() }

// Append adds entries at the end, in order, without a sync. An entry longer than MaxEntry fails the
// call before anything is written. After any other error the process must stop (see Store). Only
// one goroutine may append.
func (s *Store) Append(entries ...[]byte) error {
	for _, e := range entries {
		if len(e) > MaxEntry {
			return fmt.Errorf("append: entry of %d bytes, at most %d are possible", len(e), MaxEntry)
		}
	}
	s.wmu.Lock()
	defer s.wmu.Unlock()
	if s.failed != nil {
		return s.failed
	}
	if s.next.edge.size+uint64(len(entries)) >= MaxSize {
		return fmt.Errorf("append: the log would reach %d entries", uint64(MaxSize))
	}
	for len(entries) > 0 {
		n, err := s.appendEntriesThatFit(entries)
		if err != nil {
			return s.recordFatalError(fmt.Errorf("append to log: %w", err))
		}
		entries = entries[n:]
	}
	return nil
}

// appendEntriesThatFit writes as many entries as fit in one write and in the growing bundle, and
// returns their number.
func (s *Store) appendEntriesThatFit(entries [][]byte) (int, error) {
	buf, leaves := s.buf[:0], s.leaves[:0]
	start := s.next.offsets[len(s.next.offsets)-1]
	offsets := s.next.offsets
	room := tileWidth - partialTileWidth(s.next.edge.size, 0)
	for _, e := range entries {
		if len(leaves) == room || len(leaves) > 0 && len(buf)+len(e) > maxWrite {
			break
		}
		leaf := LeafHash(e)
		buf = appendTailFileRecord(buf, e, leaf)
		leaves = append(leaves, leaf)
		offsets = append(offsets, start+int64(len(buf)))
	}
	s.buf, s.leaves = buf, leaves
	n := fullTileCount(s.next.edge.size, 0)
	if err := s.callFileOpHook("write", tailFilePath(n)); err != nil {
		return 0, err
	}
	if _, err := s.file.WriteAt(buf, start); err != nil {
		return 0, err
	}
	s.next.offsets = offsets
	s.cacheEntries(entries[:len(leaves)])
	for _, leaf := range leaves {
		s.next.frontier.Append(leaf)
		if err := s.next.edge.appendLeaf(leaf, s.writeTile); err != nil {
			return 0, err
		}
	}
	if len(leaves) == room {
		if err := s.createTailFile(n + 1); err != nil {
			return 0, err
		}
	}
	s.publishStateToReaders()
	if len(leaves) == room && n*tileWidth >= s.promised {
		// No entry of the old tail file was ever synced, so it can be removed before its bundle is
		// durable. Readers find the bundle through the new view.
		if err := s.removeFile(tailFilePath(n)); err != nil {
			return 0, err
		}
	}
	return len(leaves), nil
}

// castagnoli is the CRC table for the bundle that is kept in memory. Processors compute this
// polynomial in hardware.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// cacheEntries keeps entries in memory for their bundle, so that the tail file need not be read
// again.
func (s *Store) cacheEntries(entries [][]byte) {
	for _, e := range entries {
		if s.held == nil {
			return
		}
		if len(s.held)+2+len(e) > maxHeld {
			s.held = nil
			return
		}
		start := len(s.held)
		s.held = appendEntry(s.held, e)
		s.sum = crc32.Update(s.sum, castagnoli, s.held[start:])
	}
}

// publishStateToReaders makes the current state visible to readers.
func (s *Store) publishStateToReaders() {
	v := s.next
	v.frontier, v.file = v.frontier.Clone(), s.file
	s.view.Store(&v)
}

// createTailFile creates the empty tail file for bundle n, to which new entries are then appended.
func (s *Store) createTailFile(n uint64) error {
	if err := s.callFileOpHook("create", tailFilePath(n)); err != nil {
		return err
	}
	f, err := os.OpenFile(s.fullPath(tailFilePath(n)), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	if s.file != nil {
		if err := s.file.Close(); err != nil {
			return errors.Join(err, f.Close())
		}
	}
	s.file = f
	// The buffer must be empty but not nil, because nil means that the bundle is not held in
	// memory.
	s.held, s.sum = slices.Grow(s.held[:0], 1), 0
	s.next.offsets = append(make([]int64, 0, tileWidth+1), 0)
	return nil
}

// writeTile writes a full tile. For level 0 it first writes the entry bundle.
func (s *Store) writeTile(level int, n uint64, hashes []Hash) error {
	if level == 0 {
		if err := s.writeBundle(n); err != nil {
			return err
		}
		// Build a new slice, because readers may still hold the old one.
		old := s.next.bundles[max(0, len(s.next.bundles)+1-maxBundles):]
		s.next.bundles = append(slices.Clone(old), bundle{n, hashes, s.next.offsets})
	}
	return s.writeTileFile(level, n, writeBytes(appendHashes(make([]byte, 0, tileBytes), hashes)))
}

// writeTileFile writes a full tile or bundle, without a sync.
func (s *Store) writeTileFile(level int, n uint64, write func(io.Writer) error) error {
	return s.writeFileAtomically(tilePath(level, n, tileWidth), edgeDir+"/tile.tmp", false, write)
}

// writeBytes returns a function that writes b.
func writeBytes(b []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	}
}

// writeBundle writes the full bundle n, from memory or else from the tail file, and then removes
// the tail file. On a quiet log entries stay in memory for days, so it verifies their checksum
// first.
func (s *Store) writeBundle(n uint64) error {
	if s.held != nil && crc32.Checksum(s.held, castagnoli) == s.sum {
		return s.writeTileFile(entriesLevel, n, writeBytes(s.held))
	}
	in, err := os.Open(s.fullPath(tailFilePath(n)))
	if err != nil {
		return err
	}
	defer in.Close()
	return s.writeTileFile(entriesLevel, n, func(w io.Writer) error {
		r := newBundleReader(in, true)
		for i := range tileWidth {
			entry, leaf, err := r.next()
			if err != nil || LeafHash(entry) != leaf {
				return corruptionError(tailFilePath(n), "record %d is damaged", i)
			}
			if _, err := w.Write(appendEntry(nil, entry)); err != nil {
				return err
			}
		}
		return nil
	})
}

// writeFileAtomically writes a file under a temporary name and renames it, so the file is whole or
// missing. With durable it also syncs the file and its directory.
func (s *Store) writeFileAtomically(path, tmp string, durable bool, write func(io.Writer) error) error {
	if err := s.callFileOpHook("write", path); err != nil {
		return err
	}
	f, err := os.OpenFile(s.fullPath(tmp), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(f, 1<<16)
	err = write(w)
	if err == nil {
		err = w.Flush()
	}
	if err == nil && durable {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(s.fullPath(path)), 0o750); err != nil {
		return err
	}
	if err := s.callFileOpHook("rename", path); err != nil {
		return err
	}
	if err := os.Rename(s.fullPath(tmp), s.fullPath(path)); err != nil {
		return err
	}
	if durable {
		return s.syncPath(filepath.Dir(path))
	}
	return nil
}

// removeFile deletes a file, if it exists.
func (s *Store) removeFile(path string) error {
	if err := s.callFileOpHook("remove", path); err != nil {
		return err
	}
	if err := os.Remove(s.fullPath(path)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func (s *Store) callFileOpHook(op, path string) error {
	if s.hook == nil {
		return nil
	}
	return s.hook(op, path)
}

func (s *Store) fullPath(rel string) string { return filepath.Join(s.dir, filepath.FromSlash(rel)) }

// recordFatalError stores the first error that ends the use of this Store. The caller holds wmu.
func (s *Store) recordFatalError(err error) error {
	if s.failed == nil {
		s.failed = fmt.Errorf("%w (stop the process; the log is checked when it is opened again)", err)
	}
	return s.failed
}

// Close releases the files without a sync. Entries since the last Sync survive the end of the
// process, but not a power failure. Stop all readers first.
func (s *Store) Close() error {
	s.smu.Lock()
	defer s.smu.Unlock()
	s.wmu.Lock()
	defer s.wmu.Unlock()
	if errors.Is(s.failed, ErrClosed) {
		return nil
	}
	s.failed = ErrClosed
	var err error
	if s.file != nil {
		err = s.file.Close()
	}
	return errors.Join(err, unlockDir(s.lock))
}
