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
	"example.org/hotline/hotline/replica"
)

// Files reads the ledger files. Its methods take no lock and run concurrently with Apply. While the
// Raft log is replayed after a restart, the files may be truncated under a reader; Store.Complete
// returns an error during that time.
type Files interface {
	Size() uint64
	RootAt(size uint64) (tlog.Hash, error)
	Inclusion(index, size uint64) ([]tlog.Hash, error)
	Consistency(from, to uint64) ([]tlog.Hash, error)
	HashTile(path string, size uint64) ([]byte, error)
	Scrub(from, to uint64) (read int64, err error)
}

// Store holds the ledger's state and its files. Durability comes from the Raft log: the files are
// written without a sync, synced before each snapshot, and truncated and rewritten after a restart.
// It is safe for concurrent use.
type Store struct {
	Files

	// These fields do not change after Open.
	files    *tlog.Store
	place    replica.NotedFile // the directory of files
	emit     func([]ledger.Effect)
	restored func()
	// before is the number of entries in the files at startup. Their effects were carried out by an
	// earlier process.
	before  uint64
	index   *index
	suspect chan struct{}

	// Guarded by mu, which Apply holds while it writes.
	mu      sync.RWMutex
	grown   chan struct{} // closed and replaced with each change of state or files
	state   *ledger.State
	behind  bool     // the state is ahead of the files: history must be fetched
	backlog [][]byte // entries applied while the log files lag behind the state
	size    int      // total size of the backlog, in bytes
	// checked is the number of entries in the files before history was fetched. Later entries are
	// not verified yet.
	checked *Number
	// marked is set if the file "fetching", which records the number of verified entries, exists or
	// may reappear after a power cut.
	marked bool

	// These fields need no lock.
	synced    atomic.Uint64 // size of the files at the last sync
	recents   recentCommands
	proposals proposalCache
	// verifier built from the state's documents; nil when outdated
	judge atomic.Pointer[ledger.Judge]
}

// Open opens the log in a data directory. Apply calls emit with the new effects after each change,
// and Restore calls restored. Neither may block.
func Open(dir string, log *slog.Logger, emit func([]ledger.Effect), restored func()) (*Store, error) {
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	if err != nil {
		return nil, fmt.Errorf("ledger files: %w", err)
	}
	s := &Store{Files: files, files: files, emit: emit, restored: restored, before: files.Size(),
		suspect: make(chan struct{}, 1), grown: make(chan struct{}), state: ledger.New()}
	s.place, err = replica.NoteFile(filepath.Join(dir, "ledger"))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("ledger files: %w", err), files.Close())
	}
	if s.checked, s.marked, err = openProgressCounter(filepath.Join(dir, "fetching")); err != nil {
		return nil, errors.Join(fmt.Errorf("mark of fetched history: %w", err), files.Close())
	}
	if s.index, err = openIndex(dir, s.before, log); err != nil {
		return nil, errors.Join(fmt.Errorf("index: %w", err), files.Close())
	}
	if lacks := s.before - s.index.indexedCount(); lacks > maxFresh {
		log.Warn("the index of statements is built again: it is new or damaged", "entries", lacks)
	}
	return s, nil
}

// Close syncs and closes all files. Close the Raft member first, or Apply would fail.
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

// View calls f with the state under the read lock, which blocks Apply. f must not modify or retain
// the state.
func (s *Store) View(f func(*ledger.State)) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	f(s.state)
}

// NextDeadline returns the earliest deadline. It takes the write lock, because looking it up
// discards stale timers.
func (s *Store) NextDeadline() (due hotline.Time, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.NextDeadline()
}

// Complete returns an error unless the files are in their place and hold exactly the entries of the
// state. Until they do, the node must sign nothing. After a restart, the state catches up from the
// Raft log only once the group has a leader.
func (s *Store) Complete() error {
	if err := s.place.Check(); err != nil {
		return err
	}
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

// Grown returns a channel that is closed when the ledger's state or its log files next change.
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

// wakeGrowthWaiters wakes the goroutines that wait on Grown. mu is held.
func (s *Store) wakeGrowthWaiters() {
	close(s.grown)
	s.grown = make(chan struct{})
}

// Judge returns a judge with the state's current documents. It verifies signatures without a lock,
// concurrently with Apply.
func (s *Store) Judge() *ledger.Judge {
	if j := s.judge.Load(); j != nil {
		return j
	}
	s.mu.RLock() // The lock keeps Apply from invalidating the new judge before it is stored.
	defer s.mu.RUnlock()
	j := s.state.Judge()
	s.judge.Store(j)
	return j
}
