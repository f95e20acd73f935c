package cases

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

const (
	// recentEnd is how long after the last statement of its case an ended attack counts as recent.
	recentEnd = hotline.Time(7 * 24 * time.Hour / time.Millisecond)
	// maxEndedCases limits the cases that are read for such attacks. An officer who wants to warn
	// waits for them, perhaps on a thin line.
	maxEndedCases = 32
	// maxEndedCandidates limits the newest cases among which they are sought.
	maxEndedCandidates = 2 * maxAttackCases
)

// Lister lists the cases of our log, as [Index.Newest] does.
type Lister interface {
	Newest(skip, limit int) (list []CaseFile, total int)
}

// Ended keeps the cases that [Reader.EndedAttacks] has read, so that a form which asks again at
// each key press reads only what has changed. It is safe for concurrent use.
type Ended struct {
	mu   sync.Mutex
	kept []*history.Case
}

// EndedAttacks returns the rows of the attacks that have ended recently, outside the cases in which
// one of open goes on. complete is false if some cases were not read.
func (s *Reader) EndedAttacks(ctx context.Context, e *Ended, all Lister, open []view.Attack,
	status *desk.StatusView) (rows []view.Attack, complete bool) {
	files, complete := recentlyEnded(all, open, s.Time())
	index := &Index{files: map[hotline.CaseID]*CaseFile{}}
	var ids []hotline.CaseID
	for _, f := range files {
		index.files[f.ID] = &f
		ids = append(ids, f.ID)
	}
	e.mu.Lock()
	index.live = e.kept
	e.mu.Unlock()
	read, err := s.readUnlessKept(ctx, index, ids)
	// Keep what was read before an error too, so that the next call gets further.
	read = slices.DeleteFunc(read, func(c *history.Case) bool { return c == nil })
	e.mu.Lock()
	e.kept = read
	e.mu.Unlock()
	rows = slices.DeleteFunc(s.rowsOf(read, status), func(a view.Attack) bool { return a.First.GoesOn() })
	return rows, complete && err == nil
}

// recentlyEnded returns the newest cases that may hold an ended attack, and whether those are all.
func recentlyEnded(all Lister, open []view.Attack, now hotline.Time) (files []CaseFile, complete bool) {
	newest, total := all.Newest(0, maxEndedCandidates)
	mayBegin := func(e CaseEntry) bool { return slices.Contains(beginningKinds, e.Kind) }
	for _, f := range newest {
		goesOn := func(a view.Attack) bool { return a.First.GoesOn() && slices.Contains(a.Cases, f.ID) }
		switch {
		case f.Entries[len(f.Entries)-1].Time < now-recentEnd:
			return files, true
		case !slices.ContainsFunc(f.Entries, mayBegin), slices.ContainsFunc(open, goesOn):
		case len(files) == maxEndedCases:
			return files, false
		default:
			files = append(files, f)
		}
	}
	return files, len(newest) == total
}
