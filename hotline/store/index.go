package store

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"example.org/hotline/hotline"
)

// index finds the entries of statements by id, kind, case and sealed body. An assessment embedded
// in an automatic alert is indexed at the alert's entry. The first entry with an id wins, so our
// own assessments are found at their own entries.
//
// The index is derived from the log. Immutable segment files hold its older part, contiguously from
// entry 0, and memory holds the rest. A crash loses only the part in memory. A damaged segment is
// rebuilt.
type index struct {
	dir string
	log *slog.Logger

	// merging and flushing are each held for the whole operation. The lock order is merging,
	// flushing, mu. A flush only appends a segment, so it need not wait for a long merge.
	merging, flushing sync.Mutex

	damage atomic.Pointer[damageError] // index corruption found by a lookup; cleared by a repair

	mu       sync.RWMutex
	segments []*segment
	fresh    []row                   // rows after the segments, in the order of the log
	first    map[hotline.ID]uint64   // index of the first entry for each recently added statement id
	bodies   map[hotline.ID][]uint64 // the entries in fresh, by bodyKey
	next     uint64                  // number of indexed entries, from the first on
}

const (
	// maxFresh limits the rows in memory. With more, Apply waits for a flush.
	maxFresh = 1 << 16
	// flushEntries is the number of entries after which a new segment is written. Up to that many
	// are reindexed after a crash.
	flushEntries = 16384
)

// openIndex opens the index of a log with size entries in a data directory. It removes what does
// not belong to it: leftovers of a crash, segments of another version, and segments beyond the end
// of the log.
func openIndex(data string, size uint64, log *slog.Logger) (*index, error) {
	x := &index{dir: filepath.Join(data, "index"), log: log, first: map[hotline.ID]uint64{},
		bodies: map[hotline.ID][]uint64{}}
	// Remove index.db, the index of earlier releases, which rebuild it if the node is downgraded.
	earlier := filepath.Join(data, "index.db")
	err := errors.Join(ignoreNotExist(os.Remove(earlier+".sha256")), ignoreNotExist(os.Remove(earlier)),
		os.MkdirAll(x.dir, 0o700))
	if err != nil {
		return nil, err
	}
	names, err := os.ReadDir(x.dir)
	var all, unused []*segment
	for _, e := range names {
		if s, bad := openSegment(x.dir, e.Name()); bad == nil {
			all = append(all, s)
		} else {
			err = errors.Join(err, os.RemoveAll(filepath.Join(x.dir, e.Name())))
		}
	}
	// A crash during a merge can leave both the merged segment and its inputs. Sort the merged one
	// first, so that it is the one kept.
	slices.SortFunc(all, func(a, b *segment) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.to, a.to))
	})
	for _, s := range all {
		if s.from == x.next && s.to <= size {
			x.segments, x.next = append(x.segments, s), s.to
		} else {
			unused = append(unused, s)
		}
	}
	if err = errors.Join(err, removeSegments(unused)); err != nil {
		return nil, errors.Join(err, x.close())
	}
	return x, nil
}

// indexedCount returns the number of indexed entries.
func (x *index) indexedCount() uint64 {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.next
}

// flushedEntryCount returns the number of entries in the segments. mu is held.
func (x *index) flushedEntryCount() uint64 {
	if len(x.segments) == 0 {
		return 0
	}
	return x.segments[len(x.segments)-1].to
}

// unflushedCount returns the number of entries that are indexed only in memory.
func (x *index) unflushedCount() uint64 {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.next - x.flushedEntryCount()
}

// kindPrefix is the number of leading zero bytes in the key of a kind. Ids are SHA-256 hashes, so
// none starts that way.
const kindPrefix = keySize - 9

// kindKey returns the key of all statements of a kind, either in a case or outside one.
func kindKey(k hotline.Kind, inCase bool) (key hotline.ID) {
	if inCase {
		key[kindPrefix] = 1
	}
	binary.BigEndian.PutUint64(key[kindPrefix+1:], uint64(k))
	return key
}

// indexKeyForCase returns the key of all statements of a case. It has room for only the beginning
// of the case's id, so two cases may share a key.
func indexKeyForCase(caseID hotline.ID) (key hotline.ID) {
	key[kindPrefix] = 2
	copy(key[kindPrefix+1:], caseID[:])
	return key
}

// bodyTag follows the kindPrefix in a bodyKey.
const bodyTag = 3

// bodyKey returns the key of all statements of one sender that commit to the same sealed body. Like
// that of a case, it may be shared by chance.
func bodyKey(h *hotline.Header) (key hotline.ID) {
	sum := sha256.Sum256(append([]byte(h.From), h.Commitment[:]...))
	key[kindPrefix] = bodyTag
	copy(key[kindPrefix+1:], sum[:])
	return key
}

// leastID is the smallest index key that can be a statement id. All other keys sort before it.
var leastID = hotline.ID{kindPrefix - 1: 1}

// rowsForStatement returns the index rows that point to the statement at entryIndex: one for each
// key by which it can be looked up, such as its id, kind and case.
func rowsForStatement(st *hotline.Statement, entryIndex uint64) []row {
	rows := []row{{st.ID, entryIndex}, {kindKey(st.Header.Kind, st.InCase() != nil), entryIndex}}
	if in := st.InCase(); in != nil {
		rows = append(rows, row{indexKeyForCase(in.ID), entryIndex})
	}
	if in := st.Carried(); in != nil {
		rows = append(rows, row{in.ID, entryIndex})
	}
	if sealed := st.SealedPart(); sealed != nil {
		rows = append(rows, row{bodyKey(&sealed.Header), entryIndex})
	}
	return rows
}

// rowsForEntries returns the rows of the statements in entries that begin at first.
func rowsForEntries(first uint64, entries [][]byte) (rows []row) {
	for i, raw := range entries {
		if _, st, err := hotline.StatementIn(raw); err == nil {
			rows = append(rows, rowsForStatement(st, first+uint64(i))...)
		}
	}
	return rows
}

// add indexes entryCount entries, starting at firstEntry, whose rows are given in log order.
// Entries after a gap are skipped; Store.Index adds them later.
func (x *index) add(firstEntry, entryCount uint64, rows []row) error {
	x.mu.Lock()
	if firstEntry <= x.next {
		for _, r := range rows {
			if r.at >= x.next {
				x.addToMemory(r)
			}
		}
		x.next = max(x.next, firstEntry+entryCount)
	}
	full := len(x.fresh) >= maxFresh
	x.mu.Unlock()
	if full {
		return x.flush()
	}
	return nil
}

// addToMemory adds a row to memory. mu is held.
func (x *index) addToMemory(r row) {
	x.fresh = append(x.fresh, r)
	isID := bytes.Compare(r.key[:], leastID[:]) >= 0
	if _, known := x.first[r.key]; !known && isID {
		x.first[r.key] = r.at
	}
	if !isID && r.key[kindPrefix] == bodyTag {
		x.bodies[r.key] = append(x.bodies[r.key], r.at)
	}
}

// clearMemory drops the rows in memory. mu is held.
func (x *index) clearMemory() {
	x.fresh = nil
	clear(x.first)
	clear(x.bodies)
}

// flush moves the rows in memory to a new segment. Other calls can proceed during the write.
func (x *index) flush() error {
	x.flushing.Lock()
	defer x.flushing.Unlock()
	x.mu.RLock()
	batch, from, to := slices.Clone(x.fresh), x.flushedEntryCount(), x.next
	x.mu.RUnlock()
	if from == to {
		return nil
	}
	slices.SortFunc(batch, compareRows)
	s, err := writeSegment(x.dir, from, to, len(batch), func(yield func(row, error) bool) {
		for _, r := range batch {
			if !yield(r, nil) {
				return
			}
		}
	})
	if err != nil {
		return fmt.Errorf("index: %w", err)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	rest := x.fresh[len(batch):]
	x.segments = append(x.segments, s)
	x.clearMemory()
	for _, r := range rest {
		x.addToMemory(r)
	}
	return nil
}

// repairAndCompact drops a damaged segment, and merges the newest segments until each is longer
// than all newer ones together. This keeps their number logarithmic in the size of the log.
func (x *index) repairAndCompact() error {
	x.merging.Lock()
	defer x.merging.Unlock()
	if err := x.repair(); err != nil {
		return fmt.Errorf("index: %w", err)
	}
	x.mu.RLock()
	list, to := slices.Clone(x.segments), x.flushedEntryCount()
	x.mu.RUnlock()
	i := slices.IndexFunc(list, func(s *segment) bool { return s.to-s.from <= to-s.to })
	if i < 0 {
		return nil
	}
	s, err := writeMergedSegment(x.dir, list[i:])
	if x.markIfDamaged(err) {
		return x.repair()
	}
	if err != nil {
		return fmt.Errorf("index: %w", err)
	}
	x.mu.Lock()
	x.segments = slices.Replace(x.segments, i, len(list), s)
	x.mu.Unlock()
	return removeSegments(list[i:])
}

// markIfDamaged reports whether err is about a damaged segment, and if so marks it for repair.
func (x *index) markIfDamaged(err error) bool {
	damage, is := errors.AsType[*damageError](err)
	if is {
		x.damage.Store(damage)
	}
	return is
}

// repair cuts the index back to the start of a damaged segment. The caller holds x.merging.
func (x *index) repair() error {
	damage := x.damage.Swap(nil)
	if damage == nil {
		return nil
	}
	x.log.Warn("the index of statements is damaged and is built again; check the disk", "why", damage)
	x.flushing.Lock()
	defer x.flushing.Unlock()
	x.mu.Lock()
	defer x.mu.Unlock()
	i := slices.Index(x.segments, damage.segment)
	if i < 0 {
		return nil
	}
	err := removeSegments(x.segments[i:])
	x.segments, x.next = x.segments[:i], damage.segment.from
	x.clearMemory()
	return err
}

// findStatementEntry returns the first entry of a statement, and the number of entries that were
// searched.
func (x *index) findStatementEntry(id hotline.ID) (at uint64, ok bool, indexedLogSize uint64) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if bytes.Compare(id[:], leastID[:]) < 0 {
		return 0, false, x.next
	}
	for _, s := range x.segments {
		err := s.walkRows(row{key: id}, 1, func(r row) bool {
			at, ok = r.at, r.key == id
			return false
		})
		if x.markIfDamaged(err) {
			return 0, false, s.from
		}
		if ok {
			return at, true, x.next
		}
	}
	at, ok = x.first[id]
	return at, ok, x.next
}

// findBodyEntries returns the first entries with a bodyKey, at most limit, and the number of
// entries that were searched.
func (x *index) findBodyEntries(key hotline.ID, limit int) (list []uint64, indexedLogSize uint64) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.segments {
		err := s.walkRows(row{key: key}, 1, func(r row) bool {
			more := r.key == key && len(list) < limit
			if more {
				list = append(list, r.at)
			}
			return more
		})
		if x.markIfDamaged(err) {
			return list, s.from
		}
	}
	fresh := x.bodies[key]
	return append(list, fresh[:min(len(fresh), limit-len(list))]...), x.next
}

// findIDsWithPrefix returns the distinct ids that begin with p: about limit from the segments, and
// all from memory. It also returns the number of entries searched.
func (x *index) findIDsWithPrefix(p []byte, limit int) (list []hotline.ID, indexedLogSize uint64) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	var least hotline.ID
	copy(least[:], p)
	if bytes.Compare(least[:], leastID[:]) < 0 {
		least = leastID
	}
	found := map[hotline.ID]bool{}
	indexedLogSize = x.next
	for _, s := range x.segments {
		err := s.walkRows(row{key: least}, 1, func(r row) bool {
			more := len(found) < limit && bytes.HasPrefix(r.key[:], p)
			if more {
				found[r.key] = true
			}
			return more
		})
		if x.markIfDamaged(err) {
			indexedLogSize = min(indexedLogSize, s.from)
		}
	}
	for id := range x.first {
		if bytes.HasPrefix(id[:], p) {
			found[id] = true
		}
	}
	return slices.Collect(maps.Keys(found)), indexedLogSize
}

// listBatch limits the entries that one call of findNewestEntriesByKeys returns.
const listBatch = 128

// findNewestEntriesByKeys returns the indexes in [nextBefore, before) of the entries that have one
// of these keys, newest first. indexUsable is false if that part of the index is not built yet, or
// is damaged.
func (x *index) findNewestEntriesByKeys(keys map[hotline.ID]bool,
	before uint64) (list []uint64, nextBefore uint64, indexUsable bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if before > x.next {
		return nil, 0, false
	}
	if nextBefore = x.flushedEntryCount(); before > nextBefore {
		for _, r := range x.fresh {
			if r.at < before && keys[r.key] {
				list = append(list, r.at)
			}
		}
	} else if i := slices.IndexFunc(x.segments, func(s *segment) bool { return before <= s.to }); i >= 0 {
		s := x.segments[i]
		nextBefore = s.from
		for key := range keys {
			end := len(list) + listBatch
			err := s.walkRows(row{key, before}, -1, func(r row) bool {
				if r.key == key {
					list = append(list, r.at)
				}
				return r.key == key && len(list) < end
			})
			if x.markIfDamaged(err) {
				return nil, 0, false
			}
		}
	}
	slices.Sort(list)
	if len(list) >= listBatch {
		list = list[len(list)-listBatch:]
		nextBefore = list[0]
	}
	slices.Reverse(list)
	return list, nextBefore, true
}

// close flushes the index and closes its files.
func (x *index) close() error {
	err := x.flush()
	for _, s := range x.segments {
		err = errors.Join(err, s.file.Close())
	}
	return err
}
