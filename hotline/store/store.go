// Package store is the log on this node's disk: the ledger's state, and the files that are derived
// from it. It decides nothing and sends nothing.
//
// Start at Store. Apply, Snapshot and Restore are called by the group's Raft log (apply.go); a
// state that is ahead of its files fetches history (history.go). The index finds statements by id
// and kind (index.go), and the last commands stay in memory (recent.go).
package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Files reads the ledger files. Its methods take no lock and run beside Apply. While the group's
// log is replayed after a start, the files may be cut back under a reader: Complete reports this
// time.
type Files interface {
	Size() uint64
	RootAt(size uint64) (tlog.Hash, error)
	Inclusion(index, size uint64) ([]tlog.Hash, error)
	Consistency(from, to uint64) ([]tlog.Hash, error)
	HashTile(path string, size uint64) ([]byte, error)
	Scrub(from, to uint64) (read int64, err error)
}

// Store holds the ledger's state and its files. The Raft log is the durability: the files are
// written without a sync, synced before a snapshot names their size, and cut back and written again
// after a start. All methods may be called by any goroutine.
type Store struct {
	Files

	// Fixed by Open.
	files    *tlog.Store
	emit     func([]ledger.Effect)
	restored func()
	before   uint64 // size of the files at the start: the effects of earlier entries were acted on
	index    *index

	// Under mu. Apply holds mu while it writes.
	mu      sync.RWMutex
	grown   chan struct{} // closed and replaced with each change of state or files
	state   *ledger.State
	behind  bool     // the state is ahead of the files: history must be fetched
	backlog [][]byte // entries applied while behind
	size    int      // bytes in backlog
	checked *Number  // entries in the files before a fetch of history; the later ones are unchecked
	marked  bool     // the file of checked exists; a power cut may bring the file back

	// With locks of their own.
	synced    atomic.Uint64 // size of the files at the last sync
	recents   recents
	proposals proposals
	judge     atomic.Pointer[ledger.Judge] // with the documents of the state; nil: outdated
}

// Open opens the log in a data directory. After each change Apply hands the new effects to emit,
// and Restore calls restored: both must return at once.
func Open(dir string, log *slog.Logger, emit func([]ledger.Effect), restored func()) (*Store, error) {
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	if err != nil {
		return nil, fmt.Errorf("ledger files: %w", err)
	}
	s := &Store{Files: files, files: files, emit: emit, restored: restored, before: files.Size(),
		grown: make(chan struct{}), state: ledger.New()}
	if s.checked, s.marked, err = openNumber(filepath.Join(dir, "fetching")); err != nil {
		return nil, errors.Join(fmt.Errorf("mark of fetched history: %w", err), files.Close())
	}
	if s.index, err = openIndex(dir, s.before, log); err != nil {
		return nil, errors.Join(fmt.Errorf("index: %w", err), files.Close())
	}
	if lacks := s.before - s.index.size(); lacks > maxFresh {
		log.Warn("the index of statements is built again: it is new or damaged", "entries", lacks)
	}
	return s, nil
}

// Close syncs and closes all files. The Raft log must be closed before: Apply would fail.
func (s *Store) Close() error {
	return errors.Join(s.files.Sync(), s.files.Close(), s.index.close())
}

// Create writes the ledger files of a new data directory, and checks them against the size and root
// that they must have.
func Create(dir string, entries iter.Seq2[[]byte, error], size uint64, root tlog.Hash) (err error) {
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, files.Close()) }()
	var list [][]byte
	for raw, err := range entries {
		if err != nil {
			return err
		}
		if list = append(list, raw); len(list) < readBatch {
			continue
		}
		if err := files.Append(list...); err != nil {
			return err
		}
		list = list[:0]
	}
	if err := files.Append(list...); err != nil {
		return err
	}
	if files.Size() != size || files.Root() != root {
		return errors.New("the entries changed while they were read")
	}
	return files.Sync()
}

// View calls f with the state under the read lock, which holds up Apply. f must neither change nor
// keep the state.
func (s *Store) View(f func(*ledger.State)) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	f(s.state)
}

// NextDeadline returns the earliest deadline. It takes the write lock, because the state drops
// obsolete clocks on the way.
func (s *Store) NextDeadline() (due hotline.Time, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.NextDeadline()
}

// Complete returns nil if the files hold exactly the entries of the state, and the reason
// otherwise. A node signs nothing before: after a start, the state follows from the Raft log only
// once the group has a leader.
func (s *Store) Complete() error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.behind {
		return fmt.Errorf("history up to entry %d is still being fetched, %d are here", s.state.Size(), s.Size())
	}
	if s.Size() != s.state.Size() {
		return fmt.Errorf("the group's log is still being replayed: %d of at least %d entries",
			s.state.Size(), s.Size())
	}
	return nil
}

// Grown returns a channel that the next change of state or files closes.
func (s *Store) Grown() <-chan struct{} {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.grown
}

// Await waits until both state and files hold size entries. It returns false if ctx ends first.
func (s *Store) Await(ctx context.Context, size uint64) bool {
	for ctx.Err() == nil {
		s.mu.RLock()
		holds, grown := !s.behind && size <= min(s.Size(), s.state.Size()), s.grown
		s.mu.RUnlock()
		if holds {
			return true
		}
		select {
		case <-grown:
		case <-ctx.Done():
		}
	}
	return false
}

// wake ends the waits for a change. mu is held.
func (s *Store) wake() {
	close(s.grown)
	s.grown = make(chan struct{})
}

// Judge returns a judge with the documents of the state. The judge verifies signatures without a
// lock, beside Apply.
func (s *Store) Judge() *ledger.Judge {
	if j := s.judge.Load(); j != nil {
		return j
	}
	s.mu.RLock() // Apply outdates judges: it must wait until this one is stored
	defer s.mu.RUnlock()
	j := s.state.Judge()
	s.judge.Store(j)
	return j
}
