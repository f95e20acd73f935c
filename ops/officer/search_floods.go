package officer

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

const (
	// listsWait is how long one search begins to read further lists. The next goes on from there.
	listsWait = 10 * time.Second
	// maxRoundCases limits the cases that a search reads to see which rounds are of one flood.
	maxRoundCases = 2 * hotline.MaxParties
)

// readLists adds to the index the lists of floods that our group holds and gives to this officer. A
// search goes on without the others, and counts them.
func (x *Searcher) readLists(ctx context.Context, s *Session) {
	unread := x.index.UnreadLists()
	if len(unread) == 0 {
		return
	}
	files, _ := s.Connection().Files(ctx)
	isWhole := map[string]bool{}
	for _, f := range files {
		isWhole[f.Sealed.String()] = f.Whole
	}

	// A list that has begun is read to its end, or a slow line would never bring one.
	budget, cancel := context.WithTimeout(ctx, listsWait)
	defer cancel()
	settled := 0
	for _, r := range unread {
		if budget.Err() != nil {
			break
		}
		whole, isRecent := isWhole[r.List.File]
		isOld := !isRecent && r.Time < s.Time()-hotline.Time(hotline.FileMemory.Milliseconds())
		if !whole && !isOld {
			continue
		}
		sources, ok, err := s.Courier().ListSources(ctx, r.ID)
		if err != nil && !(isOld && query.IsNotOnOurNodes(err)) { // an old list will not come
			continue
		}
		if settled++; !ok {
			r.List.LeaveOut()
			continue
		}
		r.List.SetSources(sources)
		x.index.DropListsOverLimit()
	}
	if settled > 0 {
		x.capAndSaveIndex(s, settled, 1)
	}
}

// joinRounds finds out which matches are rounds of one flood, and reports whether there are any.
// If it cannot tell, they stay apart.
func (x *Searcher) joinRounds(ctx context.Context, s *Session, matches []words.Match) bool {
	ids := x.index.CasesOfLikeFloods(matches)
	if len(ids) > maxRoundCases {
		return false
	}
	opened := make([]history.OpenedCase, len(ids))
	var reads errgroup.Group
	reads.SetLimit(query.ReadsAtOnce)
	for n, id := range ids {
		reads.Go(func() error {
			c, err := s.Log().History(ctx, id)
			if err == nil && c.File.Opening() != nil {
				body := c.File.Opening().Body
				opened[n] = history.OpenedCase{File: c.File, Body: body, Title: history.TitleOf(body)}
			}
			return err
		})
	}
	if reads.Wait() != nil || slices.ContainsFunc(opened, func(c history.OpenedCase) bool { return c.File == nil }) {
		return false
	}

	began := history.Floods(opened, s.Party())
	if x.index.Began == nil {
		x.index.Began = map[string]hotline.Time{}
	}
	for id, first := range began {
		x.index.Began[id.Key()] = first
	}
	return len(began) > 0
}
