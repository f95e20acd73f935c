package cases

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/agenda"
	"example.org/hotline/ops/officer/internal/group"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/profile"
	"example.org/hotline/ops/officer/view"
)

const (
	// maxAttackCases limits the cases that are read for the list of attacks.
	maxAttackCases = 24
	// maxAttackRows limits the rows of one peer. The last stands for all its further attacks.
	maxAttackRows = 3
)

// Attacks returns the attacks that go on, the gravest first, and the number of live cases that it
// did not read. status comes from StatusWithAllDuties. An index that has read the log keeps the
// cases from one call to the next; an empty one is not filled.
func (s *Reader) Attacks(ctx context.Context, index *Index, status *desk.StatusView) (list []view.Attack, unread int, err error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	if index.statementCount() > 0 {
		if err := index.indexNewStatements(ctx, s.Conn); err != nil {
			return nil, 0, err
		}
	}
	live, err := s.liveCases(ctx, index, status)
	if err != nil {
		return nil, 0, err
	}
	unread = max(0, len(live)-maxAttackCases)
	read, err := s.readLiveCases(ctx, index, live[:len(live)-unread])
	if err != nil {
		return nil, len(live), err
	}
	var files []*casefile.File
	for _, c := range read {
		files = append(files, c.File)
	}
	v, links := profile.Viewpoint(&s.Profile), casefile.Link(files, s.Party())
	owed := agenda.DutiesByCase(status.Duties)
	for _, c := range read {
		v.Linked = links[c.File]
		if !c.File.GoesOn(v) || isToldByItsOrigin(c.File, v, links) {
			continue
		}
		a := view.Attack{CaseSummary: summarize(c.File, v, owed[c.ID]), Count: 1}
		a.Movers, a.Move = nextMove(&a.CaseSummary, v)
		if e := c.Find(a.Subject); e.Statement != nil {
			a.Header, a.Body = &e.Statement.Header, e.Body
		}
		list = append(list, a)
	}
	slices.SortFunc(list, func(a, b view.Attack) int {
		return cmp.Or(compareGravity(&a.CaseSummary, &b.CaseSummary), cmp.Compare(b.Changed, a.Changed),
			cmp.Compare(a.ID.Key(), b.ID.Key()))
	})
	return foldAttacks(list), unread, nil
}

// isToldByItsOrigin reports whether a case only passes on a request whose own case is listed.
func isToldByItsOrigin(f *casefile.File, v casefile.Viewpoint, links map[*casefile.File][]*casefile.File) bool {
	return slices.ContainsFunc(links[f], func(first *casefile.File) bool {
		v.Linked = links[first]
		return first.Find(f.Origin(v.Self)) != nil && first.GoesOn(v)
	})
}

// liveCases returns the cases in which an attack may go on: those with a duty or a next step. The
// peers take turns, so that one cannot push out another's.
func (s *Reader) liveCases(ctx context.Context, index *Index, status *desk.StatusView) ([]desk.DutyView, error) {
	items := slices.Clone(status.Duties)
	for _, it := range view.AttentionFromStatus(status).Items {
		items = append(items, it.Duty)
	}
	if t := &s.Convention().Terms; t.Final == 0 || t.Reply.At(hotline.Routine) == 0 { // so no duty keeps them in sight
		r := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindInquiry},
			Since: max(1, s.Time()-casefile.Silence)}
		seen := 0
		if err := s.Conn.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
			if seen++; slices.Contains(r.Kinds, it.Kind) && it.Code == "" {
				items = append(items, desk.DutyView{Case: it.Case, Peer: it.From, Status: it.Status, Precedence: it.Precedence, Opened: it.Time})
			}
			return it.Time >= r.Since && seen < hotline.MaxDeskInbox, nil
		}); err != nil {
			return nil, err
		}
	}
	byCase, v := map[hotline.CaseID]desk.DutyView{}, profile.Viewpoint(&s.Profile)
	for _, d := range items {
		if d.Case != nil && d.Status != hotline.Test && byCase[*d.Case].Case == nil {
			byCase[*d.Case] = d
		}
	}
	for id, d := range byCase {
		// Bodies can only show that an attack has ended, so the index can rule a case out.
		if file := index.File(id); file.Complete && len(file.Entries) > 0 {
			f := file.Read()
			d.Precedence = summarize(f, v, nil).Precedence
			byCase[id] = d
			if !f.GoesOn(v) {
				delete(byCase, id)
			}
		}
	}
	live := slices.SortedFunc(maps.Values(byCase), func(a, b desk.DutyView) int {
		return cmp.Or(cmp.Compare(a.Precedence, b.Precedence), cmp.Compare(b.Opened, a.Opened), cmp.Compare(a.Case.Key(), b.Case.Key()))
	})
	turns, turn := map[hotline.Party]int{}, map[hotline.CaseID]int{}
	for _, d := range live {
		turn[*d.Case] = turns[d.Peer]
		turns[d.Peer]++
	}
	slices.SortStableFunc(live, func(a, b desk.DutyView) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), turn[*a.Case]-turn[*b.Case])
	})
	return live, nil
}

// readLiveCases returns the histories of some cases, and of those whose requests they pass on.
func (s *Reader) readLiveCases(ctx context.Context, index *Index, live []desk.DutyView) ([]*history.Case, error) {
	var ids, origins []hotline.CaseID
	for _, d := range live {
		ids = append(ids, *d.Case)
	}
	read, err := s.readUnlessKept(ctx, index, ids)
	if err != nil {
		return nil, err
	}
	for _, c := range read {
		origin := c.Origin()
		if origin == nil {
			continue
		}
		// Without its origin, the case is listed by itself.
		if v, _, err := s.Conn.Find(ctx, origin.String()); err == nil && v.Item.Case != nil &&
			!slices.Contains(ids, *v.Item.Case) && !slices.Contains(origins, *v.Item.Case) {
			origins = append(origins, *v.Item.Case)
		}
	}
	first, err := s.readUnlessKept(ctx, index, origins)
	if err != nil {
		return nil, err
	}
	read = append(read, first...)
	index.mu.Lock()
	defer index.mu.Unlock()
	index.live = read
	return read, nil
}

// readUnlessKept fetches the cases that have changed since the index last kept them.
func (s *Reader) readUnlessKept(ctx context.Context, index *Index, ids []hotline.CaseID) ([]*history.Case, error) {
	list := make([]*history.Case, len(ids))
	for n, id := range ids {
		if list[n] = index.kept(id); list[n] == nil {
			s.Conn.ExpectCase(ctx, id)
		}
	}
	g, reading := errgroup.WithContext(ctx)
	g.SetLimit(group.ReadsAtOnce)
	for n, id := range ids {
		if list[n] != nil {
			continue
		}
		g.Go(func() error {
			past, err := s.History(reading, id)
			if err == nil {
				file := index.File(id)
				list[n] = file.withPhrases(past)
			}
			return err
		})
	}
	return list, g.Wait()
}

// kept returns the history of a live case if nothing has been added to it since it was read, or
// nil.
func (c *Index) kept(id hotline.CaseID) *history.Case {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, past := range c.live {
		if n := len(past.Entries); past.ID == id && n > 0 && c.files[id] != nil && past.Entries[n-1].Index >= c.files[id].lastIndex() {
			return past
		}
	}
	return nil
}

// foldAttacks leaves at most maxAttackRows rows for the attacks with one peer.
func foldAttacks(all []view.Attack) (list []view.Attack) {
	type peers struct {
		names  string
		status hotline.Status
	}
	rows := map[peers][]int{}
	for _, a := range all {
		with := peers{view.JoinParties(a.Parties), a.Status}
		if len(rows[with]) == maxAttackRows {
			list[rows[with][maxAttackRows-1]].Count++
			continue
		}
		rows[with] = append(rows[with], len(list))
		list = append(list, a)
	}
	return list
}
