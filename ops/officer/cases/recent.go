package cases

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
)

const (
	// lately is how long after its last statement a case counts as recent.
	lately = hotline.Time(7 * 24 * time.Hour / time.Millisecond)
	// maxRecentCases limits the recent cases that one call fetches. An officer who wants to warn
	// may wait for them on a thin line.
	maxRecentCases = 32
	// maxKeptCases limits those that several calls gather.
	maxKeptCases = 2 * maxAttackCases
	// maxRecentCandidates limits the newest cases among which they are sought, in the index alone.
	maxRecentCandidates = 4096
)

// Lister lists the cases of our log, as [Index.ChangedSince] does.
type Lister interface {
	ChangedSince(since hotline.Time, limit int) (list []CaseFile, complete bool)
}

// Recent keeps the recent cases that were read last, so that a screen which is drawn again and
// again reads only what has changed. It is safe for concurrent use.
type Recent struct {
	mu   sync.Mutex
	kept []*history.Case
}

// IndexSince returns an index of only the statements since a time, and whether it has them all.
func (s *Reader) IndexSince(ctx context.Context, since hotline.Time) (index *Index, complete bool) {
	index = new(Index)
	listed, err := s.Conn.List(ctx, &query.Filter{Since: since}, maxReportListed, 0)
	if err != nil {
		return index, false
	}
	index.indexStatements(listed.Items)
	return index, !listed.More
}

// EndedAttacks returns the rows of the attacks that have ended recently, outside the cases in which
// one of open goes on. complete is false if some cases were not read.
func (s *Reader) EndedAttacks(ctx context.Context, r *Recent, all Lister, open []board.AttackRow,
	status *desk.StatusView) (rows []board.AttackRow, complete bool) {
	mayBegin := func(e CaseEntry) bool { return slices.Contains(beginningKinds, e.Kind) }
	v := s.Viewpoint()
	read, complete := s.readRecent(ctx, r, all, s.Time()-lately, func(f *CaseFile) bool {
		// The list of open attacks has a limit, so a case that it lacks need not have ended.
		return slices.ContainsFunc(f.Entries, mayBegin) && !goesOnIn(open, f.ID) && f.mayHaveEnded(v)
	})
	return slices.DeleteFunc(s.rowsOf(read, status), func(a board.AttackRow) bool { return a.First.GoesOn() }), complete
}

// WithdrawnAttacks returns the rows of each case in which another state has retracted something
// since a time, or may have reported an end. complete is false if some cases were not read.
func (s *Reader) WithdrawnAttacks(ctx context.Context, r *Recent, all Lister, since hotline.Time, open []board.AttackRow,
	status *desk.StatusView) (byCase [][]board.AttackRow, complete bool) {
	read, complete := s.readRecent(ctx, r, all, since, func(f *CaseFile) bool {
		goesOn := goesOnIn(open, f.ID)
		return slices.ContainsFunc(f.Entries, func(e CaseEntry) bool {
			mayEnd := !goesOn && (casefile.IsReport(e.Kind) || e.Kind == hotline.KindThirdPartyReport)
			return e.Time >= since && e.from != s.Party() && (e.Kind == hotline.KindRetract || mayEnd)
		})
	})
	for _, c := range read {
		if rows := s.rowsOf([]*history.Case{c}, status); rows != nil {
			byCase = append(byCase, rows)
		}
	}
	return byCase, complete
}

// mayHaveEnded reports false if the index alone proves that no attack of the case has ended.
func (f *CaseFile) mayHaveEnded(v casefile.Viewpoint) bool {
	isUnknown := func(e CaseEntry) bool { return casefile.MayHoldPhrase(e.Kind) && !e.opened }
	if !f.Complete || slices.ContainsFunc(f.Entries, isUnknown) {
		return true
	}
	return slices.ContainsFunc(f.Read().AttacksFor(v, true), func(a casefile.Attack) bool { return !a.GoesOn() })
}

func goesOnIn(open []board.AttackRow, id hotline.CaseID) bool {
	return slices.ContainsFunc(open, func(a board.AttackRow) bool { return a.First.GoesOn() && slices.Contains(a.Cases, id) })
}

// readRecent reads the newest of the wanted cases that have changed since a time.
func (s *Reader) readRecent(ctx context.Context, r *Recent, all Lister, since hotline.Time,
	isWanted func(*CaseFile) bool) (read []*history.Case, complete bool) {
	recent, complete := all.ChangedSince(since, maxRecentCandidates)
	index := &Index{files: map[hotline.CaseID]*CaseFile{}}
	var ids []hotline.CaseID
	for _, f := range recent {
		if isWanted(&f) {
			index.files[f.ID] = &f
			ids = append(ids, f.ID)
		}
	}
	r.mu.Lock()
	index.live = r.kept
	r.mu.Unlock()
	var chosen []hotline.CaseID
	fetches := 0
	for _, id := range ids[:min(len(ids), maxKeptCases)] {
		if index.kept(id) == nil {
			if fetches == maxRecentCases {
				continue
			}
			fetches++
		}
		chosen = append(chosen, id)
	}
	read, _ = s.readUnlessKept(ctx, index, chosen)
	// A case that has failed is nil. Keep the others, so that the next call gets further.
	read = slices.DeleteFunc(read, func(c *history.Case) bool { return c == nil })
	r.mu.Lock()
	r.kept = read
	r.mu.Unlock()
	return read, complete && len(read) == len(ids)
}
