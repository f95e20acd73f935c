package cases

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

const (
	// maxAttackCases limits the cases that are read for the list of attacks. A flood has a case for
	// each state, so those that we have opened have a share of their own.
	maxAttackCases  = maxOtherCases + maxRequestCases
	maxOtherCases   = 24
	maxRequestCases = 128
	// maxOwnRequests limits our cases that are read because they may take up a third state's
	// report.
	maxOwnRequests = 8
)

// beginningKinds lists the kinds of statement that can begin an attack.
var beginningKinds = []hotline.Kind{hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindInquiry,
	hotline.KindThirdPartyReport}

// Attacks returns the rows of the attacks that go on, the gravest first, then of those whose end we
// must pass on, and the number of live cases that it did not read. status comes from
// StatusWithAllDuties. An index that has read the log keeps the cases from one call to the next; an
// empty one is not filled.
func (s *Reader) Attacks(ctx context.Context, index *Index, status *desk.StatusView) (list []board.AttackRow, unread int, err error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	if index.statementCount() > 0 {
		if err := index.indexNewStatements(ctx, s.Conn); err != nil {
			return nil, 0, err
		}
	}
	live, unread, err := s.liveCases(ctx, index, status)
	if err != nil {
		return nil, 0, err
	}
	read, rows, err := s.readRows(ctx, index, status, live, unread > 0)
	if err != nil {
		return nil, len(live) + unread, err
	}
	unread = s.stillUnread(unread, live, read)
	return slices.DeleteFunc(rows, func(a board.AttackRow) bool { return !a.First.GoesOn() && a.Movers == nil }), unread, nil
}

// readRows reads some cases with their relatives, and returns the rows of all their attacks, ended
// ones too. crowded says that ids lacks some of the live cases.
func (s *Reader) readRows(ctx context.Context, index *Index, status *desk.StatusView, ids []hotline.CaseID,
	crowded bool) (read []*history.Case, rows []board.AttackRow, err error) {
	read, err = s.readUnlessKept(ctx, index, ids)
	if err != nil {
		return nil, nil, err
	}
	relatives, err := s.relativesOf(ctx, read, crowded)
	if err != nil {
		return nil, nil, err
	}
	ofCards, ofRounds, incomplete, err := s.restOfCards(ctx, read)
	if err != nil {
		return nil, nil, err
	}
	needed := seq.Without(seq.Union(relatives, ofCards), ids...)
	further, err := s.readUnlessKept(ctx, index, slices.Concat(needed, seq.Without(ofRounds, needed...)))
	if err != nil {
		return nil, nil, err
	}
	kept := slices.Concat(read, further)
	read, began := joinRounds(append(read, further[:len(needed)]...), further[len(needed):], s.Party())
	rows = s.rowsOf(read, status)
	addCards(rows, s.Party(), began, incomplete)
	index.mu.Lock()
	defer index.mu.Unlock()
	index.live = kept
	return read, rows, nil
}

// stillUnread corrects the count of the live cases that were not listed. Some of them may have been
// read after all, such as our case with a further state.
func (s *Reader) stillUnread(unlisted int, listed []hotline.CaseID, read []*history.Case) int {
	v := s.Viewpoint()
	goesOn := func(a casefile.Attack) bool { return a.GoesOn() }
	for _, c := range read {
		if !slices.Contains(listed, c.ID) && slices.ContainsFunc(c.File.AttacksFor(v, false), goesOn) {
			unlisted--
		}
	}
	return max(0, unlisted)
}

// rowsOf returns the rows of all attacks in some cases, ended ones too.
func (s *Reader) rowsOf(read []*history.Case, status *desk.StatusView) []board.AttackRow {
	rows := attackRows(read, s.Viewpoint(), s.Territory(), dutiesByCase(status.Duties), status.MoreDuties > 0)
	for n := range rows {
		rows[n].Uncarried = courier.Uncarried(&s.Profile, &rows[n].CaseSummary)
	}
	return rows
}

// liveCases returns the first cases in which an attack may go on, and counts the others.
func (s *Reader) liveCases(ctx context.Context, index *Index, status *desk.StatusView) (ids []hotline.CaseID, more int, err error) {
	if a := status.Attention; a != nil && a.HasLive {
		ids = a.Live[:min(len(a.Live), maxAttackCases)]
		return ids, int(a.MoreLive) + len(a.Live) - len(ids), nil
	}
	all, err := s.guessLiveCases(ctx, index, status)
	if err != nil {
		return nil, 0, err
	}
	var others, ours []hotline.CaseID
	for _, id := range all {
		if id.Party != s.Party() && len(others) < maxOtherCases {
			others = append(others, id)
		} else if id.Party == s.Party() && len(ours) < maxRequestCases {
			ours = append(ours, id)
		}
	}
	return append(others, ours...), len(all) - len(others) - len(ours), nil
}

// guessLiveCases stands in for the node's list, which an older node lacks, and which an officer who
// may not read everything does not get. It returns the cases with a duty or a next step, where the
// peers take turns, and then those of the newest statements that can begin an attack.
func (s *Reader) guessLiveCases(ctx context.Context, index *Index, status *desk.StatusView) (ids []hotline.CaseID, err error) {
	v, seen := s.Viewpoint(), map[hotline.CaseID]bool{}
	add := func(id *hotline.CaseID, of hotline.Status) {
		if id == nil || of == hotline.Test || seen[*id] {
			return
		}
		seen[*id] = true
		if file := index.File(*id); !file.isOver(v) {
			ids = append(ids, *id)
		}
	}
	for _, it := range words.AttentionFromStatus(status).Items {
		add(it.Duty.Case, it.Duty.Status)
	}
	for _, d := range status.Duties {
		add(d.Case, d.Status)
	}
	r := desk.InboxRequest{Since: max(1, s.Time()-casefile.Silence), Kinds: beginningKinds}
	listed := 0
	err = s.Conn.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		listed++
		if slices.Contains(r.Kinds, it.Kind) && it.Code == "" {
			add(it.Case, it.Status)
		}
		return it.Time >= r.Since && listed < hotline.MaxDeskInbox, nil
	})
	return ids, err
}

// isOver reports whether the index alone proves that no attack goes on in the case. It cannot if it
// does not know what an inquiry requests.
func (f *CaseFile) isOver(v casefile.Viewpoint) bool {
	unknown := func(e CaseEntry) bool { return e.Kind == hotline.KindInquiry && !e.opened }
	return f.Complete && len(f.Entries) > 0 && !slices.ContainsFunc(f.Entries, unknown) &&
		!slices.ContainsFunc(f.Read().AttacksFor(v, true), func(a casefile.Attack) bool { return a.GoesOn() || a.MayResume })
}

// relativesOf returns the cases that forwarded requests link to some that were read. It adds our
// later requests that may concern the same attack, after a third state's report or the answer "not
// our network".
func (s *Reader) relativesOf(ctx context.Context, read []*history.Case, crowded bool) ([]hotline.CaseID, error) {
	relatives, err := s.requestsSinceReports(ctx, read)
	if err != nil {
		return nil, err
	}
	// If we have forwarded a request, its row also needs the case in which we did so. The node's
	// list of live cases may omit that case, either because the list is full, or because we
	// reported an end there before the attack came back.
	mayLackFurther := func(a casefile.Attack) bool {
		return a.Other == s.Party() && a.GoesOn() && (crowded || hasEndedBefore(a))
	}
	onward, err := query.FurtherCases(ctx, s.Log, slices.DeleteFunc(slices.Clone(read), func(c *history.Case) bool {
		return !slices.ContainsFunc(c.File.Attacks(), mayLackFurther)
	})...)
	if err != nil {
		return nil, err
	}
	onward = seq.Without(onward, seq.Map(read, func(c *history.Case) hotline.CaseID { return c.ID })...)
	relatives = seq.Union(relatives, onward[:min(len(onward), maxOtherCases)])
	for _, c := range read {
		origin := c.Origin()
		if origin == nil {
			continue
		}
		// Without its origin, the case is listed by itself.
		if v, _, err := s.Conn.Find(ctx, origin.String()); err == nil && v.Item.Case != nil && !slices.Contains(relatives, *v.Item.Case) {
			relatives = append(relatives, *v.Item.Case)
		}
	}
	return relatives, nil
}

// hasEndedBefore reports whether the victim has ever confirmed the end of an attack.
func hasEndedBefore(a casefile.Attack) bool {
	return slices.ContainsFunc(a.Changes, func(c casefile.Change) bool { return c.Kind == casefile.ChangeEnded })
}

// requestsSinceReports returns the first cases that we have opened with an inquiry since a third
// state reported an attack on us, or an asked state disowned or lost one. Such a case is no longer
// live once we have confirmed the end.
func (s *Reader) requestsSinceReports(ctx context.Context, read []*history.Case) (ids []hotline.CaseID, err error) {
	var reported []hotline.Time
	for _, c := range read {
		for _, x := range c.File.Standing(hotline.KindThirdPartyReport) {
			if x.From != s.Party() {
				reported = append(reported, x.Time)
			}
		}
		for _, a := range c.File.Attacks() {
			if a.Victim == s.Party() && a.Answer == casefile.NotOurs && !a.PassedOn {
				reported = append(reported, a.Reply.Time)
			}
		}
		for _, a := range c.File.AttacksFor(s.Viewpoint(), true) {
			if a.MustAskAnew(s.Party()) {
				reported = append(reported, a.Began.Time)
			}
		}
	}
	if reported == nil {
		return nil, nil
	}
	since, listed := slices.Min(reported), 0
	err = s.Conn.ScanLog(ctx, *query.OnwardInquiriesSince(since), func(it *desk.InboxItem) (bool, error) {
		listed++
		if s.opensWithRequest(it) {
			ids = append(ids, *it.Case)
		}
		return it.Time >= since && listed < hotline.MaxDeskInbox, nil
	})
	return ids[max(0, len(ids)-maxOwnRequests):], err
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
	g.SetLimit(query.ReadsAtOnce)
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
	return c.keptLocked(id)
}

func (c *Index) keptLocked(id hotline.CaseID) *history.Case {
	for _, past := range c.live {
		if n := len(past.Entries); past.ID == id && n > 0 && c.files[id] != nil && past.Entries[n-1].Index >= c.files[id].lastIndex() {
			return past
		}
	}
	return nil
}
