package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"example.org/hotline/hotline"
)

// Missing returns the range of entries that the files lack before the backlog, and whether history
// must be fetched.
func (s *Store) Missing() (from, to uint64, behind bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.Size(), s.state.Size() - uint64(len(s.backlog)), s.behind
}

// fallBehind begins a fetch of history. The root of fetched entries can be checked only at the end:
// the file fetching says how many entries were checked before, and a later process cuts off the
// rest. mu is held.
func (s *Store) fallBehind() error {
	if s.behind { // a second snapshot has checked no fetched entry
		return nil
	}
	s.checked.Store(s.Size())
	if err := s.checked.save(true); err != nil {
		return err
	}
	s.behind, s.marked = true, true
	return nil
}

// catchUp notes that the files are whole and checked. mu is held.
func (s *Store) catchUp() error {
	if !s.behind && !s.marked {
		return nil
	}
	if err := missing(os.Remove(s.checked.path)); err != nil {
		return err
	}
	s.behind, s.marked, s.backlog, s.size = false, false, nil, 0
	return nil
}

// Fill appends fetched entries that begin at from. The last part is followed by the backlog and a
// check of the root that the group agreed on. After an error the process must stop. Wrong history
// is cut off first, so that the next start fetches it again.
func (s *Store) Fill(from uint64, entries [][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.behind || s.Size() != from {
		return nil // a snapshot came in between: the entries are obsolete
	}
	if err := s.files.Append(entries...); err != nil {
		return err
	}
	if s.Size()+uint64(len(s.backlog)) < s.state.Size() {
		return nil
	}
	if err := s.files.Append(s.backlog...); err != nil {
		return err
	}
	if size := s.Size(); s.files.Root() != s.state.Root() {
		return errors.Join(fmt.Errorf("fetched history of size %d does not have the root that the group agreed on", size),
			s.files.Truncate(s.checked.Load()))
	}
	if err := s.files.Sync(); err != nil {
		return err
	}
	defer s.wake()
	return s.catchUp()
}

// syncEntries bounds the entries that a start must read again: more are never written between two
// syncs.
const syncEntries = 8192

// Flush syncs the ledger files after each syncEntries entries, and writes the index after each
// flushEntries. One goroutine calls Flush every second, beside Apply. After an error the process
// must stop: the disk fails.
func (s *Store) Flush() error {
	due := s.index.waiting() >= flushEntries
	// A start drops the part of the index that is ahead of the files, so the files come first.
	if size, last := s.Size(), s.synced.Load(); due || size >= last+syncEntries || size < last {
		s.synced.Store(size)
		if err := s.files.Sync(); err != nil {
			return err
		}
	}
	if due {
		if err := s.index.flush(); err != nil {
			return err
		}
	}
	return s.index.maintain()
}

// Index adds the entries to the index that Apply has not indexed: those from before a start, and
// fetched history. Apply waits for one batch at a time. After an error the process must stop.
func (s *Store) Index() error { return s.IndexUntil(context.Background()) }

// IndexUntil is Index, but returns nil early when ctx ends: a long log takes minutes.
func (s *Store) IndexUntil(ctx context.Context) (err error) {
	for more := true; more && err == nil && ctx.Err() == nil; {
		if err = s.index.maintain(); err == nil {
			more, err = s.indexBatch()
		}
	}
	return err
}

func (s *Store) indexBatch() (more bool, err error) {
	s.mu.RLock() // the files must not be cut back meanwhile
	defer s.mu.RUnlock()
	first := s.index.size()
	list, err := s.batch(first, s.Size())
	if err != nil || len(list) == 0 {
		return false, err
	}
	return true, s.index.add(first, uint64(len(list)), rowsIn(first, list))
}

// committed returns the size of the files, and whether they are complete. An id that is not among
// that many entries of complete files is not in the log (SPEC §12 rule 12).
func (s *Store) committed() (size uint64, complete bool) {
	s.mu.RLock() // Apply indexes its entries under the lock
	defer s.mu.RUnlock()
	return s.Size(), !s.behind && s.Size() == s.state.Size()
}

// Find returns the entry of a statement. Without all, files or index are incomplete, and ok = false
// says nothing.
func (s *Store) Find(id hotline.ID) (at uint64, ok, all bool) {
	size, complete := s.committed()
	at, ok, searched := s.index.find(id)
	return at, ok && at < s.Size(), complete && searched >= size
}

// FindPrefix returns the ids that begin with p, at most max from the files of the index and all
// from memory. Without all, files or index are incomplete, and statements may be missing.
func (s *Store) FindPrefix(p []byte, max int) (list []hotline.ID, all bool) {
	size, complete := s.committed() // first: a statement that comes meanwhile may be missed
	list, searched := s.index.prefix(p, max)
	return list, complete && searched >= size
}

// Newest returns the entries below before that hold a statement of one of these kinds, newest
// first; with inCases only statements of cases. One call does a bounded amount of work: it covers
// the entries from rest on, and the next call takes rest as before.
func (s *Store) Newest(kinds []hotline.Kind, inCases bool, before uint64) (list []uint64, rest uint64, err error) {
	keys := map[hotline.ID]bool{}
	for _, k := range kinds {
		keys[kindKey(k, true)] = true
		if !inCases {
			keys[kindKey(k, false)] = true
		}
	}
	size, _ := s.committed()
	if before = min(before, size); before == 0 {
		return nil, 0, nil
	}
	list, rest, ok := s.index.newest(keys, before)
	if ok {
		return list, rest, nil
	}
	rest = (before - 1) / readBatch * readBatch // the log itself answers while the index is built
	entries, err := s.batch(rest, before)
	for _, r := range slices.Backward(rowsIn(rest, entries)) {
		if keys[r.key] {
			list = append(list, r.at)
		}
	}
	return list, rest, err
}
