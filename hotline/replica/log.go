package replica

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
)

// errCorrupt is the error with which a member stops when its stored log, term or vote is damaged.
var errCorrupt = errors.New("corrupt Raft log")

// diskLog stores entries, term and vote on disk. checksummedLog wraps it.
type diskLog interface {
	raft.LogStore
	raft.StableStore
	raft.MonotonicLogStore
	Close() error
}

func openDiskLog(dir string, cfg *Config) (diskLog, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	disk, err := openWAL(dir, segmentFS{fs.New()}, new(metadb.BoltMetaDB), wal.DefaultSegmentSize,
		newRaftLogger(cfg.Logger, "raft-wal"))
	if err != nil {
		return nil, err
	}
	metadata, err := NoteFile(filepath.Join(dir, metadb.FileName))
	if err != nil {
		return nil, errors.Join(err, disk.Close())
	}
	return inPlaceLog{disk, metadata}, nil
}

// inPlaceLog fails a write if the next start would not find the log's metadata, which holds term,
// vote and the list of segments. A segment checks its own file.
type inPlaceLog struct {
	diskLog
	metadata NotedFile
}

func (l inPlaceLog) StoreLogs(logs []*raft.Log) error {
	if err := l.diskLog.StoreLogs(logs); err != nil {
		return err
	}
	return l.metadata.Check()
}

func (l inPlaceLog) Set(key, val []byte) error {
	if err := l.diskLog.Set(key, val); err != nil {
		return err
	}
	return l.metadata.Check()
}

// These prefixes separate the hashes of entries from other uses of SHA-256, and the hash of a
// bundle from that of a command with the same bytes.
const (
	sealDomain   = "hotline/replica/entry/1\x00"
	bundleDomain = "hotline/replica/bundle/1\x00"
)

// entryChecksum returns the Extensions of an entry: its format byte, and a hash (the seal) over
// format, index, term, type and data. The leader computes the hash once. Followers check it before
// storing the entry, and every member checks it on every read from disk and before Apply.
func entryChecksum(l *raft.Log) []byte {
	h := sha256.New()
	domain, form := sealDomain, []byte(nil)
	if isCommandBundle(l) {
		domain, form = bundleDomain, []byte{bundleForm}
	}
	b := append(make([]byte, 0, len(bundleDomain)+8+8+1+8), domain...)
	b = binary.BigEndian.AppendUint64(b, l.Index)
	b = binary.BigEndian.AppendUint64(b, l.Term)
	b = append(b, byte(l.Type))
	b = binary.BigEndian.AppendUint64(b, uint64(len(l.Data)))
	h.Write(b)
	h.Write(l.Data)
	return h.Sum(form)
}

// isCommandBundle reports whether an entry holds several commands, whether or not it has its
// checksum yet.
func isCommandBundle(l *raft.Log) bool {
	return len(l.Extensions)%sha256.Size == 1 && l.Extensions[0] == bundleForm
}

// lacksChecksum reports whether an entry still lacks the checksum that the leader computes for it.
func lacksChecksum(l *raft.Log) bool {
	return len(l.Extensions) == 0 || len(l.Extensions) == 1 && isCommandBundle(l)
}

// verifyChecksum returns an error unless an entry matches the checksum that the leader computed for
// it.
func verifyChecksum(l *raft.Log) error {
	if !bytes.Equal(l.Extensions, entryChecksum(l)) {
		return fmt.Errorf("%w: entry %d does not match its hash", errCorrupt, l.Index)
	}
	return nil
}

// checksummedLog is Raft's LogStore and StableStore. It adds a hash to every entry and a timeout to
// every write.
//
// A leader replicates a command while its own disk is still writing it: StoreLogs returns before
// the write ends, and the transport holds back the followers' answers until it has (see
// awaitDurable). A commit thus takes one disk write's time instead of two, and still means that a
// quorum, including the leader, has the command on disk. This holds only without pipelining, which
// serialTransport therefore refuses.
type checksummedLog struct {
	disk    diskLog
	tail    *lastIndexFile
	applied *appliedMark
	stopper *memberStopper
	timeout time.Duration // timeout of one write to the Raft log
	votes   atomic.Bool   // term and vote have been initialized, so a missing one means corruption
	cut     atomic.Bool   // the end of the log was truncated, and no entry was written since

	// hasOtherVoter reports whether the group has another voter. A nil function means that it has
	// none.
	hasOtherVoter func() bool
	beginWrite    func() (end func()) // see Config.BeginWrite
	// writing is a lock that the write in progress holds. It is a channel because virtual time
	// stands still while a goroutine waits for a mutex.
	writing chan struct{}
	// pending is the first index of a background write that is in progress or has failed, or 0 if
	// there is none.
	pending atomic.Uint64
	// voteTerm is the encoded term of the vote that is being stored. Only Raft's main loop uses it.
	voteTerm []byte
}

func newChecksummedLog(disk diskLog, tail *lastIndexFile, stopper *memberStopper,
	timeout time.Duration) *checksummedLog {
	return &checksummedLog{disk: disk, tail: tail, stopper: stopper, timeout: timeout, writing: make(chan struct{}, 1)}
}

func (s *checksummedLog) lockWrites()   { s.writing <- struct{}{} }
func (s *checksummedLog) unlockWrites() { <-s.writing }

func (s *checksummedLog) isWriting() bool { return len(s.writing) > 0 }

func (s *checksummedLog) FirstIndex() (uint64, error) { return s.disk.FirstIndex() }
func (s *checksummedLog) LastIndex() (uint64, error)  { return s.disk.LastIndex() }
func (s *checksummedLog) IsMonotonic() bool           { return s.disk.IsMonotonic() }

// readVerified reads one entry from disk and verifies its checksum. It returns raft.ErrLogNotFound
// for an entry outside the log, types.ErrClosed after Close, and errCorrupt for every other fault.
func (s *checksummedLog) readVerified(index uint64, l *raft.Log) (err error) {
	defer func() {
		// The log library's decoder panics on a damaged length, so report that as corruption.
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: entry %d cannot be decoded: %v", errCorrupt, index, p)
		}
	}()
	// The newest segment still returns entries that were compacted away. A new member must not get
	// them instead of the snapshot.
	if first, err := s.disk.FirstIndex(); err != nil || index < first || first == 0 {
		if err == nil {
			// Return the error unwrapped, because Raft compares it with ==.
			err = raft.ErrLogNotFound
		}
		return err
	}
	err = s.disk.GetLog(index, l)
	switch {
	case errors.Is(err, types.ErrClosed):
		return err
	case errors.Is(err, raft.ErrLogNotFound):
		return s.missingEntryError(index, err)
	case err != nil:
		if first, gone := s.disk.FirstIndex(); gone == nil && index < first {
			// The entry was compacted away during the read, which closed its file.
			return raft.ErrLogNotFound
		}
		return fmt.Errorf("%w: entry %d cannot be read: %w", errCorrupt, index, err)
	case l.Index != index:
		return fmt.Errorf("%w: entry %d found at index %d", errCorrupt, l.Index, index)
	}
	return verifyChecksum(l)
}

// missingEntryError returns notFound for an entry that was compacted or never written, and
// errCorrupt for one that should exist.
func (s *checksummedLog) missingEntryError(index uint64, notFound error) error {
	first, err := s.disk.FirstIndex()
	if err != nil {
		return notFound
	}
	last, err := s.disk.LastIndex()
	if err != nil || first == 0 || index < first || index > last {
		return notFound
	}
	// A compaction may have moved the first index in the meantime: look again.
	var l raft.Log
	if err := s.disk.GetLog(index, &l); !errors.Is(err, raft.ErrLogNotFound) {
		return notFound
	}
	if again, err := s.disk.FirstIndex(); err != nil || index < again {
		return notFound
	}
	return fmt.Errorf("%w: entry %d is missing between %d and %d", errCorrupt, index, first, last)
}

// GetLog reads an entry, first waiting for any write of it to finish. Compaction empties Raft's
// cache, and Raft would then mistake an entry still being written for a compacted one. A corrupt
// entry is never returned, and stops the process.
func (s *checksummedLog) GetLog(index uint64, l *raft.Log) error {
	if err := s.awaitDurable(index); err != nil {
		return err
	}
	err := s.readVerified(index, l)
	if errors.Is(err, errCorrupt) {
		*l = raft.Log{}
		s.stopper.abort(fmt.Errorf("%w; %s", err, rebuildAdvice))
	}
	return err
}

func (s *checksummedLog) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries. It adds a checksum to those that this member proposes, and verifies
// those from the leader; a mismatch fails this request only. A failed write stops the process: the
// content of the disk is then unknown until it is read again.
func (s *checksummedLog) StoreLogs(logs []*raft.Log) error {
	proposed := s.hasOtherVoter != nil && len(logs) > 0
	for _, l := range logs {
		// A membership change may leave this member as the only voter, so it is written
		// synchronously.
		proposed = proposed && lacksChecksum(l) && l.Type == raft.LogCommand
		if lacksChecksum(l) {
			l.Extensions = entryChecksum(l)
		} else if err := verifyChecksum(l); err != nil {
			err = fmt.Errorf("refused entry from the leader: %w", err)
			if s.cut.Load() {
				// Raft has truncated the log for this entry but still remembers the old last index,
				// so the process must stop. After a restart the log is consistent.
				s.stopper.trip(fmt.Errorf("%w; start this node again", err))
			}
			return err
		}
	}
	store := func() error {
		if err := s.disk.StoreLogs(logs); err != nil || len(logs) == 0 {
			return err
		}
		s.cut.Store(false)
		return s.tail.set(logs[len(logs)-1].Index)
	}
	if !proposed || !s.hasOtherVoter() {
		return s.lockAndWrite("storing log entries", store)
	}
	s.lockWrites()
	if !s.pending.CompareAndSwap(0, logs[0].Index) {
		s.unlockWrites()
		return errUnwritten
	}
	go func() { // Close waits for this background write to end.
		defer s.unlockWrites()
		if s.writeWithWatchdogLocked("storing log entries", store) == nil {
			s.pending.Store(0)
		}
	}()
	return nil
}

// awaitDurable waits until this member's disk holds the entry with the given index. It returns an
// error if the write failed.
func (s *checksummedLog) awaitDurable(index uint64) error {
	missing := func() bool { first := s.pending.Load(); return first > 0 && first <= index }
	if !missing() {
		return nil
	}
	s.lockWrites()
	defer s.unlockWrites()
	if missing() {
		return errUnwritten
	}
	return nil
}

var errUnwritten = errors.New("this member's disk did not take the entry")

// DeleteRange removes a prefix of the log (compaction) or a suffix: the uncommitted entries of a
// former leader, or all entries that a snapshot from the leader replaces.
func (s *checksummedLog) DeleteRange(low, high uint64) error {
	// Compaction and a snapshot delete from the first entry on.
	if first, err := s.disk.FirstIndex(); err == nil && low > first && s.applied.covers(low) {
		s.stopper.trip(errCommittedElsewhere)
		return errCommittedElsewhere
	}
	return s.lockAndWrite("deleting log entries", func() error {
		first, err := s.disk.FirstIndex()
		if err != nil {
			return err
		}
		last, err := s.disk.LastIndex()
		if err != nil {
			return err
		}
		if high >= last {
			rest := uint64(0)
			if low > first {
				rest = low - 1
			}
			if err := s.tail.decreaseAndSync(rest); err != nil {
				return err
			}
			// Deleting the whole log does not count as a truncation, because a snapshot replaces
			// it.
			s.cut.Store(low > first)
		}
		return s.disk.DeleteRange(low, high)
	})
}

func (s *checksummedLog) lockAndWrite(operation string, write func() error) error {
	s.lockWrites()
	defer s.unlockWrites()
	if s.pending.Load() > 0 {
		return errUnwritten
	}
	return s.writeWithWatchdogLocked(operation, write)
}

// writeWithWatchdogLocked runs a write to disk under the watchdog, and stops the member if the
// write fails. The caller holds the write lock.
func (s *checksummedLog) writeWithWatchdogLocked(operation string, write func() error) error {
	if s.beginWrite != nil {
		end := s.beginWrite()
		defer end()
	}
	err := s.stopper.stopIfWriteStalls(operation, s.timeout, func() error { return catchPanic(write) })
	if err != nil && !errors.Is(err, types.ErrClosed) {
		err = fmt.Errorf("%s failed, check the disk of this node: %w", operation, err)
		s.stopper.trip(err)
	}
	return err
}

// catchPanic runs f and returns a panic as an error. A flipped bit in the log's metadata can make
// bbolt panic or read beyond its mapped file, and the member should then stop with a reason.
func catchPanic(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the stored log is damaged: %v", p)
		}
	}()
	return f()
}

// stableDomain is the prefix of the hash that protects the stored term and vote. With a flipped bit
// in either, a member could vote twice in one term.
const stableDomain = "hotline/replica/stable/1\x00"

func stableValueChecksum(key, val []byte) []byte {
	b := binary.BigEndian.AppendUint32([]byte(stableDomain), uint32(len(key)))
	sum := sha256.Sum256(append(append(b, key...), val...))
	return sum[:]
}

// Set stores the term or vote. Raft would panic on an error, so Set exits the goroutine instead;
// see memberStopper.abort.
//
// Raft stores a vote as its term and then its candidate. A crash between the two would leave a vote
// in the new term for the previous candidate, which Raft would then grant without comparing logs.
// So the term is written last: the old term with the new candidate is harmless, because the current
// term is already higher.
func (s *checksummedLog) Set(key, val []byte) error {
	if err := s.storeValueWithChecksum(key, val); err != nil || !bytes.Equal(key, keyVoteFor) || s.voteTerm == nil {
		return err
	}
	return s.storeValueWithChecksum(keyVoteTerm, s.voteTerm)
}

// withChecksum returns a term or a vote as it is stored.
func withChecksum(key, val []byte) []byte {
	return append(bytes.Clone(val), stableValueChecksum(key, val)...)
}

func (s *checksummedLog) storeValueWithChecksum(key, val []byte) error {
	sealed := withChecksum(key, val)
	err := s.lockAndWrite("storing term or vote", func() error { return s.disk.Set(key, sealed) })
	if err != nil && !errors.Is(err, types.ErrClosed) {
		s.stopper.abort(err)
	}
	return err
}

// SetUint64 stores the current term. The term of a vote is stored only with its candidate; see Set.
func (s *checksummedLog) SetUint64(key []byte, val uint64) error {
	term := binary.BigEndian.AppendUint64(nil, val)
	if bytes.Equal(key, keyVoteTerm) {
		s.voteTerm = term
		return nil
	}
	return s.Set(key, term)
}

// Raft's keys for term and vote, and keyVotes, which records that all of them have been set. A
// flipped bit in a key makes its value disappear; without keyVotes the member would appear never to
// have voted.
var (
	keyTerm     = []byte("CurrentTerm")
	keyVoteTerm = []byte("LastVoteTerm")
	keyVoteFor  = []byte("LastVoteCand")
	keyVotes    = []byte("hotline/votes")
)

// initTermAndVoteKeys writes any missing term and vote keys before Raft starts. An empty vote in
// term 0 means no vote.
func (s *checksummedLog) initTermAndVoteKeys() error {
	said, err := s.Get(keyVotes)
	if err != nil {
		return err
	}
	s.votes.Store(said != nil)
	for _, key := range [][]byte{keyTerm, keyVoteTerm, keyVoteFor} {
		val, err := s.Get(key)
		if err != nil {
			return err
		}
		if val != nil {
			continue
		}
		if !bytes.Equal(key, keyVoteFor) {
			val = make([]byte, 8)
		}
		if err := s.Set(key, val); err != nil {
			return err
		}
	}
	if said == nil {
		err = s.Set(keyVotes, []byte{1})
	}
	s.votes.Store(err == nil)
	return err
}

// Get returns the value of a key, nil for a key that was never set.
func (s *checksummedLog) Get(key []byte) ([]byte, error) {
	var sealed []byte
	err := catchPanic(func() (err error) {
		sealed, err = s.disk.Get(key)
		return err
	})
	switch {
	case errors.Is(err, types.ErrClosed):
		return nil, err
	case err != nil:
		err = fmt.Errorf("reading term or vote failed, check the disk of this node: %w", err)
		s.stopper.trip(err)
		return nil, err
	case len(sealed) == 0 && s.votes.Load():
		err := fmt.Errorf("%w: %s is not there any more; %s", errCorrupt, key, rebuildAdvice)
		s.stopper.trip(err)
		return nil, err
	case len(sealed) == 0:
		return nil, nil
	}
	at := len(sealed) - sha256.Size
	if at < 0 || !bytes.Equal(sealed[at:], stableValueChecksum(key, sealed[:at])) {
		err := fmt.Errorf("%w: %s does not match its hash; %s", errCorrupt, key, rebuildAdvice)
		s.stopper.trip(err)
		return nil, err
	}
	return sealed[:at], nil
}

// GetUint64 returns the value of a key, 0 for a key that was never set.
func (s *checksummedLog) GetUint64(key []byte) (uint64, error) {
	val, err := s.Get(key)
	if err != nil || len(val) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(val), nil
}

// verifyAll reads and checks the whole log once, before this member may vote.
func (s *checksummedLog) verifyAll() error {
	first, err := s.disk.FirstIndex()
	if err != nil {
		return err
	}
	last, err := s.disk.LastIndex()
	if err != nil {
		return err
	}
	if err := s.tail.checkLogReaches(last); err != nil {
		return fmt.Errorf("%w; %s", err, rebuildAdvice)
	}
	if first == 0 {
		return nil
	}
	var l raft.Log
	for i := first; i <= last; i++ {
		if err := s.readVerified(i, &l); err != nil {
			return fmt.Errorf("%w; %s", err, rebuildAdvice)
		}
	}
	return nil
}

// rebuildAdvice is the hint added to errors about a damaged disk.
const rebuildAdvice = "remove this member from the group and add it again with an empty directory and a new id as a non-voter; " +
	"a group of one restores from backup"
