package filestore

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
)

// clockFile, in the store's directory, holds the time that deletionClock last trusted.
const clockFile = "clock"

const (
	// clockSlack is the largest step of the clock that is followed at once. It covers a restart,
	// since the time is saved only at each sweep. Files are kept that much longer.
	clockSlack = 2 * sweepInterval
	// clockTrial is how long a node must run with a larger step before it deletes by it.
	clockTrial = 72 * time.Hour
)

// deletionClock gives the time by which files are deleted. A node trusts its machine's clock at a
// start, and an only node has no other. So this clock goes on from its last reading at the pace of
// monotonic time, and follows a step ahead only when that has lasted. A long stop looks the same,
// and only delays a deletion.
type deletionClock struct {
	mu           sync.Mutex
	saved        *store.Number // nil before the first reading
	trusted      hotline.Time
	readAt       time.Time
	doubtedSince time.Time // zero unless the machine's clock is ahead of trusted
}

// provenTime returns a time that has certainly come. The node must have caught up with its group.
func (s *Store) provenTime(ctx context.Context) hotline.Time {
	c := &s.clock
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.saved == nil {
		c.saved = store.OpenNumber(filepath.Join(s.Dir, clockFile))
		c.trusted = hotline.Time(c.saved.Load())
		c.readAt = time.Now()
		if c.trusted <= 0 {
			s.Ledger.View(func(st *ledger.State) { c.trusted = st.Time() })
		}
	}

	c.trusted += group.Millis(time.Since(c.readAt))
	c.readAt = time.Now()
	now := s.Now()
	isStep := now > c.trusted+group.Millis(clockSlack)
	switch {
	case isStep && c.doubtedSince.IsZero():
		c.doubtedSince = time.Now()
	case !isStep || time.Since(c.doubtedSince) >= clockTrial && s.othersConfirmClock(ctx):
		c.trusted = now
		c.doubtedSince = time.Time{}
	}

	c.saved.Store(uint64(c.trusted))
	if err := c.saved.Save(); err != nil && !errors.Is(err, fs.ErrNotExist) { // there may be no file yet
		s.Log.Warn("the time by which files age cannot be saved", "why", err)
	}
	return c.trusted - group.Millis(clockSlack)
}

func (s *Store) othersConfirmClock(ctx context.Context) bool {
	confirmed, _ := s.Group.CheckClock(ctx)
	return confirmed && !s.PeersContradictClock()
}

// ages tells how old the files are at one moment.
type ages struct {
	self   hotline.Party
	now    hotline.Time // from provenTime
	limit  time.Duration
	recent map[hotline.ID]uint64 // the sizes of the recent files within their quota, and of drafts
}

// readAges brings both indexes up to the group's log, and returns the ages as of now. Nothing may
// be deleted after an error: a statement that this node has not seen may name any file.
func (s *Store) readAges(ctx context.Context) (*ages, error) {
	timeout, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	if s.Group.CatchUp(timeout) != nil || !s.refreshCatalog(ctx) || !s.refreshFileIndex(ctx) {
		return nil, errLogUnread
	}
	a := &ages{self: s.Party, now: s.provenTime(ctx), limit: s.Limit(),
		recent: map[hotline.ID]uint64{}}
	for _, t := range s.index.filesWithinQuota() {
		a.recent[t.fileHash()] = t.file.Sealed.Size
	}
	return a, nil
}

// isRecent reports whether a file counts against a quota. A peer that names a whole file with
// another size pays for other bytes.
func (a *ages) isRecent(name hotline.ID, size uint64, whole bool) bool {
	stated, ok := a.recent[name]
	return ok && (stated == size || !whole)
}

// since returns the time from which a file's age counts when room is needed: that of its first
// statement, or of our newest. A peer's later statement keeps it only within that peer's quota, or
// the peer could hold all the old files that it knows.
func (a *ages) since(list []mention) hotline.Time {
	at := list[0].At
	for _, m := range list {
		if m.From == a.self {
			at = m.At
		}
	}
	return at
}

// isOld reports whether the least time for which a file is kept has passed.
func (a *ages) isOld(list []mention) bool {
	return len(list) > 0 && a.since(list) < a.now-group.Millis(hotline.FileMemory)
}

// isExpired reports whether the party's limit has passed for each statement of a file.
func (a *ages) isExpired(list []mention) bool {
	return a.limit > 0 && len(list) > 0 && list[len(list)-1].At < a.now-group.Millis(a.limit)
}
