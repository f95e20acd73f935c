package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"example.org/hotline/hotline"
)

// Missing returns the range of entries that the log files lack after a snapshot was restored, and
// whether they must be fetched from another node.
func (s *Store) Missing() (from, to uint64, behind bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.Size(), s.state.Size() - uint64(len(s.backlog)), s.behind
}

// beginHistoryFetch starts fetching history. Fetched entries can be checked against the root only
// at the end, so the file "fetching" records how many entries were already verified. After a crash,
// the next process truncates the rest. mu is held.
func (s *Store) beginHistoryFetch() error {
	if s.behind {
		// a second snapshot arrived mid-fetch; the entries fetched so far are still unverified
		return nil
	}
	s.checked.Store(s.Size())
	if err := s.checked.saveDurably(); err != nil {
		return err
	}
	s.behind, s.marked = true, true
	return nil
}

// endHistoryFetch records that the files are complete and verified. mu is held.
func (s *Store) endHistoryFetch() error {
	if !s.behind && !s.marked {
		return nil
	}
	if err := ignoreNotExist(os.Remove(s.checked.path)); err != nil {
		return err
	}
	s.behind, s.marked, s.backlog, s.size = false, false, nil, 0
	return nil
}

// Fill appends fetched entries, starting at index from. After the last ones it appends the backlog
// and checks the root against the group's. After an error the process must stop; wrong history is
// truncated first, so that the next start fetches it again.
func (s *Store) Fill(from uint64, entries [][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.behind || s.Size() != from {
		return nil // A snapshot arrived during the fetch, so the fetched entries are obsolete.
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
	defer s.wakeGrowthWaiters()
	return s.endHistoryFetch()
}

// syncEntries is the most entries written between two syncs, which limits how many must be reread
// at startup.
const syncEntries = 8192

// Flush syncs the ledger files every syncEntries entries, and writes the index every flushEntries.
// One goroutine calls it every second, concurrently with Apply. An error means that the disk is
// failing or the files are gone, and the process must stop.
func (s *Store) Flush() error {
	if err := s.place.Check(); err != nil {
		return err
	}
	due := s.index.unflushedCount() >= flushEntries
	// Sync the files first: any part of the index that is ahead of them is dropped at startup.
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
	return s.index.repairAndCompact()
}

// Index indexes the entries that Apply has not: those from before startup, and fetched history. It
// blocks Apply for only one batch at a time. After an error the process must stop.
func (s *Store) Index() error { return s.BuildIndex(context.Background()) }

// BuildIndex is like Index, but returns nil early when ctx ends, since indexing a long log takes
// minutes.
func (s *Store) BuildIndex(ctx context.Context) (err error) {
	for more := true; more && err == nil && ctx.Err() == nil; {
		if err = s.index.repairAndCompact(); err == nil {
			more, err = s.indexNextBatch()
		}
	}
	return err
}

func (s *Store) indexNextBatch() (more bool, err error) {
	s.mu.RLock() // the read lock keeps the log files from being truncated
	defer s.mu.RUnlock()
	first := s.index.indexedCount()
	list, err := s.readEntries(first, s.Size())
	if err != nil || len(list) == 0 {
		return false, err
	}
	return true, s.index.add(first, uint64(len(list)), rowsForEntries(first, list))
}

// committedSize returns the number of entries in the log files, and whether the files have caught
// up with the state. If they have, a statement that is not among those entries is not in the log
// (SPEC §12 rule 12).
func (s *Store) committedSize() (size uint64, complete bool) {
	// Apply indexes its entries under this lock, so every entry counted here is also indexed.
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.Size(), !s.behind && s.Size() == s.state.Size()
}

// Find returns the index of a statement's entry. If all is false, the files or the index are
// incomplete, and a statement that was not found may still exist.
func (s *Store) Find(id hotline.ID) (at uint64, ok, all bool) {
	size, complete := s.committedSize()
	at, ok, indexedLogSize := s.index.findStatementEntry(id)
	return at, ok && at < s.Size(), complete && indexedLogSize >= size
}

// FindSameBody returns the logged statements with another id that have the sealed body of st and
// its sender. It reads at most limit entries. If all is false, the files or the index are
// incomplete.
func (s *Store) FindSameBody(st *hotline.Statement, limit int) (others []*hotline.Statement, all bool, err error) {
	sealed := st.SealedPart()
	if sealed == nil {
		return nil, true, nil
	}
	size, complete := s.committedSize()
	list, indexedLogSize := s.index.findBodyEntries(bodyKey(&sealed.Header), limit)
	own, logged, _ := s.index.findStatementEntry(st.ID)
	for _, i := range list {
		if i >= size || logged && i == own {
			continue
		}
		other, _, _, err := s.Statement(i)
		if err != nil {
			return nil, false, err
		}
		x := other.SealedPart()
		if x != nil && x.ID != sealed.ID && x.Header.From == sealed.Header.From && x.Header.Commitment == sealed.Header.Commitment {
			others = append(others, other)
		}
	}
	return others, complete && indexedLogSize >= size, nil
}

// FindPrefix returns the ids that begin with p: at most max from the index files, and all from
// memory. If all is false, the files or the index are incomplete, and statements may be missing.
func (s *Store) FindPrefix(p []byte, max int) (list []hotline.ID, all bool) {
	// read the size first, since the search may miss a statement that arrives during it
	size, complete := s.committedSize()
	list, indexedLogSize := s.index.findIDsWithPrefix(p, max)
	return list, complete && indexedLogSize >= size
}

// NewestOfKinds returns the indexes of the entries that hold a statement of one of these kinds,
// newest first. If onlyInCases is set, the statement must belong to a case. Results are paginated:
// one call covers the indexes in [nextBefore, before), and the next call passes nextBefore as
// before.
func (s *Store) NewestOfKinds(kinds []hotline.Kind, onlyInCases bool,
	before uint64) (list []uint64, nextBefore uint64, err error) {
	keys := map[hotline.ID]bool{}
	for _, k := range kinds {
		keys[kindKey(k, true)] = true
		if !onlyInCases {
			keys[kindKey(k, false)] = true
		}
	}
	return s.findNewestByIndexKeys(keys, before)
}

// NewestInCase is like NewestOfKinds for the statements of one case. The caller must check each
// statement, because the list may also hold those of a case whose id begins alike.
func (s *Store) NewestInCase(caseID hotline.ID, beforeIndex uint64) (entryIndexes []uint64, nextBefore uint64, err error) {
	return s.findNewestByIndexKeys(map[hotline.ID]bool{indexKeyForCase(caseID): true}, beforeIndex)
}

func (s *Store) findNewestByIndexKeys(keys map[hotline.ID]bool,
	before uint64) (list []uint64, nextBefore uint64, err error) {
	size, _ := s.committedSize()
	if before = min(before, size); before == 0 {
		return nil, 0, nil
	}
	list, nextBefore, ok := s.index.findNewestEntriesByKeys(keys, before)
	if ok {
		return list, nextBefore, nil
	}
	// scan the log itself while the index is being built
	nextBefore = (before - 1) / readBatch * readBatch
	entries, err := s.readEntries(nextBefore, before)
	for _, r := range slices.Backward(rowsForEntries(nextBefore, entries)) {
		if keys[r.key] {
			list = append(list, r.at)
		}
	}
	return list, nextBefore, err
}
