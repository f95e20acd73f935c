package session

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/words"
)

// readPause is the least time between two requests for old statements.
const readPause = 5 * time.Millisecond

// indexCasesLoop keeps the case index up to date until ctx ends.
func (i *Session) indexCasesLoop(ctx context.Context) {
	for timing.Sleep(ctx, readPause) {
		if done, err := i.Cases.Read(ctx, i.Session.Connection(), i.Session.Time()); !done && err == nil {
			continue
		}
		select {
		case <-i.grown:
		case <-time.After(RenewEvery):
		case <-ctx.Done():
			return
		}
	}
}

// indexBodiesLoop finishes the search index after a search has found it incomplete. A console on
// which nobody searches never reads the old bodies.
func (i *Session) indexBodiesLoop(ctx context.Context) {
	for {
		select {
		case <-i.searched:
		case <-ctx.Done():
			return
		}
		for shown := time.Now(); timing.Sleep(ctx, readPause); {
			// The error can be dropped: the officer's next search meets it too, and shows it.
			if done, err := i.Searcher.IndexOlderStatements(ctx, i.current.Load().Session); done || err != nil {
				break
			}
			if time.Since(shown) > searchProgress {
				shown = time.Now()
				i.changed()
			}
		}
		i.changed()
	}
}

// backgroundFetchPause is the least time between two fetches of the questions, hits, ladder and
// readiness findings.
const backgroundFetchPause = 250 * time.Millisecond

// readinessPause is the least time between two fetches of the readiness report while there is no
// alarm. The report is then needed only for the desks that have never connected.
const readinessPause = 10 * time.Second

// fetchBackgroundDataLoop fetches the data that is slow to get, such as questions and hits, after
// each refresh of the status, until ctx ends.
func (i *Session) fetchBackgroundDataLoop(ctx context.Context) {
	for {
		select {
		case <-i.refreshed:
		case <-ctx.Done():
			return
		}
		i.RefreshBackgroundData(ctx)
		timing.Sleep(ctx, backgroundFetchPause)
	}
}

// backgroundParts are the parts of the overview for which no alarm waits.
const backgroundParts = board.MarksPart | board.SlowParts

// RefreshBackgroundData updates the slow part of the cached status, if a node answers.
// Concurrent calls take turns, or a slow one would overwrite the result of a later one.
func (i *Session) RefreshBackgroundData(ctx context.Context) {
	select {
	case i.fetching <- struct{}{}:
		defer func() { <-i.fetching }()
	case <-ctx.Done():
		return
	}
	p := i.CurrentStatus()
	if p.Status == nil || !p.isReachable() {
		return
	}
	newest := i.current.Load()
	// The error is ignored, because not every role may read the ladder.
	ladder, _ := newest.Connection().Ladder(ctx)
	open := newest.readBackgroundParts(ctx, p.Overview)
	next := newest.fetchBackgroundData(ctx, &p)
	next.Ladder = ladder

	i.mu.Lock()
	if p.number < i.attacksFrom { // RefreshAttacks has overtaken this fetch.
		open.Take(&i.cached.Overview, board.AttacksPart)
	} else {
		i.attacksFrom = p.number
	}
	i.cached.Take(&open, backgroundParts)
	i.cached.backgroundData = next
	i.mu.Unlock()

	mayTurnCalm := len(p.Attacks) == 0 && p.AttacksMayLag()
	if mayTurnCalm || open.Differs(&p.Overview, backgroundParts) || !reflect.DeepEqual(next, p.backgroundData) {
		i.changed()
	}
}

// RefreshAttacks updates only the attacks, for a screen that must not wait for the rest. After a
// failure the old ones stay, and the background loop tells of it.
func (i *Session) RefreshAttacks(ctx context.Context) {
	p := i.CurrentStatus()
	if p.Status == nil || !p.isReachable() {
		return
	}
	i.Reader().ReadBoard(ctx, &p.Overview, cases.BoardRequest{Parts: board.AttacksPart, Index: &i.Cases})
	i.mu.Lock()
	defer i.mu.Unlock()
	if p.IsRead(board.AttacksPart) && p.number >= i.attacksFrom {
		i.attacksFrom = p.number
		i.cached.Take(&p.Overview, board.AttacksPart)
	}
}

// businessTimeout keeps the first reading of a long log from holding up the attacks. The next
// reading goes on where it has stopped.
const businessTimeout = 15 * time.Second

// readBackgroundParts returns an overview in which backgroundParts are up to date. It reads the
// open business again only after an event that can change it, or when a question has closed.
func (i *Session) readBackgroundParts(ctx context.Context, o board.Overview) board.Overview {
	r := cases.BoardRequest{Parts: board.AttacksPart | board.UnsentPart, Index: &i.Cases, Unsent: flood.UnsentOf(i.Session)}
	// A new mark is an entry of the log, but an old one also ends with time.
	if o.LogSizeAt(board.MarksPart) != o.Status.Size || o.Marked != nil || o.MarkedCut {
		r.Parts |= board.MarksPart
	}
	i.Reader().ReadBoard(ctx, &o, r)

	hasClosed := func(t board.Task) bool { return t.Deadline != 0 && t.Deadline <= i.Time() }
	// Any real acknowledgement may be the consent to an exercise.
	awaitsConsent := func(e *exercise.Exercise) bool { return e.Awaited != nil && !e.IsOver(i.Time()) }
	mayHaveConsent := o.LogSizeAt(board.BusinessPart) != o.Status.Size && slices.ContainsFunc(o.Exercises, awaitsConsent)
	if !i.counted.Swap(true) || !o.IsRead(board.BusinessPart) || mayHaveConsent || slices.ContainsFunc(o.Business, hasClosed) {
		i.Reader().ReadBoard(ctx, &o, cases.BoardRequest{Parts: board.BusinessPart, Timeout: businessTimeout})
	}
	return o
}

// fetchBackgroundData fetches what screens show beside the open items, except the ladder.
func (i *Session) fetchBackgroundData(ctx context.Context, p *CachedStatus) backgroundData {
	b := backgroundData{Notebooks: p.Notebooks, UnseenDesks: p.UnseenDesks}
	var err error
	if b.Numbers, err = i.phones.Numbers(ctx, i.Session, words.PartiesToTelephone(p.Status)); err != nil {
		b.Failed = append(b.Failed, err)
	}
	if b.LineTests, err = i.fetchLineTests(ctx, p.LineTests); err != nil {
		b.Failed = append(b.Failed, err)
	}
	if len(p.Status.Alarms) > 0 || time.Since(i.readinessAt) >= readinessPause {
		if report, err := i.Client.Ready(ctx); err == nil {
			// If the readiness report is unavailable, the views show the status's alarm sentences
			// instead.
			b.Findings, b.UnseenDesks = report.Findings, i.onlyThoseWhoWarn(planner.WithoutDesk(report))
			i.readinessAt = time.Now()
		}
	}
	b.Subjects = i.prefetchCaseTitleSources(ctx, p.Alarms)
	if p.Status.Triage > 0 && i.Profile().MayTriage() {
		hits, _, err := i.Reader().Hits(ctx)
		if err != nil {
			b.Failed = append(b.Failed, err)
		}
		b.Hits = strongestAndNewestHits(hits)
		b.Asked = i.Reader().FindDraftInquiries(ctx, b.Hits)
	}
	if !i.notesRead.Swap(true) {
		if b.Notebooks, err = i.Reader().NewestNotes(ctx); err != nil {
			i.notesRead.Store(false)
			b.Failed = append(b.Failed, err)
		}
	}
	if i.Profile().MayTake() && !i.onCards.Swap(true) {
		if err := i.keepNumbers(ctx); err != nil {
			i.onCards.Store(false)
			b.Failed = append(b.Failed, err)
		}
	}
	return b
}

// keepNumbers stores the numbers that other parties have sent. An outage card is needed when our
// nodes are down, and then it is too late to fetch them. It also stores their networks, for the
// reviews under the officer's other conventions.
func (i *Session) keepNumbers(ctx context.Context) error {
	found, err := i.Reader().ContactsUpTo(ctx, card.Label)
	if err == nil && len(found) > 0 {
		_, err = card.Keep(i.Settings.Home, found)
	}
	if err == nil {
		err = i.Log().KeepNetworks(ctx)
	}
	return err
}

// fetchLineTests returns the newest test of each line, with how far it has come.
func (i *Session) fetchLineTests(ctx context.Context,
	known map[hotline.Party]LineTest) (map[hotline.Party]LineTest, error) {
	i.mu.Lock()
	tests := maps.Clone(i.lineTests)
	i.mu.Unlock()
	for party, t := range tests {
		if old := known[party]; old.ID == t.ID {
			t = old
		}
		if t.Stage == desk.StageTendered || t.Stage == desk.StageUndelivered {
			v, _, err := i.Connection().Find(ctx, t.ID.String())
			if err != nil {
				return known, err
			}
			for _, a := range v.Item.Addressees { // a text has one
				t.At, t.Stage = v.Item.Time, a.Stage
			}
		}
		tests[party] = t
	}
	return tests, nil
}

// prefetchCaseTitleSources prefetches the statements that give the cases of the first alarms their
// titles, because the view Now sends no request to a node. It returns nil if there are none.
func (i *Session) prefetchCaseTitleSources(ctx context.Context,
	tasks []board.Task) (m map[hotline.ID]*DecryptedStatement) {
	var alarms []Alarm
	for _, t := range tasks {
		alarms = append(alarms, Alarm{Task: t})
	}
	for _, t := range SortByDeadline(alarms)[:min(len(alarms), MaxAlarmCards)] {
		if o := i.ReadCaseTitleSource(ctx, t.Header); o != nil && o.ID != t.Subject {
			if m == nil {
				m = map[hotline.ID]*DecryptedStatement{}
			}
			m[t.Subject] = o
		}
	}
	return m
}

// strongestAndNewestHits returns the few hits that Now shows: the strongest ones, and always the
// newest.
func strongestAndNewestHits(hits []hotline.Hit) []hotline.Hit {
	if len(hits) == 0 {
		return nil
	}
	hits = slices.SortedStableFunc(slices.Values(hits), func(a, b hotline.Hit) int {
		return cmp.Or(slices.Compare(hitPriorityKey(&b), hitPriorityKey(&a)), cmp.Compare(b.Last, a.Last))
	})
	newest := slices.MaxFunc(hits, func(a, b hotline.Hit) int { return cmp.Compare(a.Last, b.Last) })
	shown := slices.Clone(hits[:min(len(hits), maxHits)])
	if !slices.ContainsFunc(shown, func(h hotline.Hit) bool { return h.Key == newest.Key }) {
		shown[maxHits-1] = newest
	}
	return shown
}

// hitPriorityKey returns a sort key with a 1 for each reason to act on a hit, the weightiest first.
func hitPriorityKey(h *hotline.Hit) (key []int) {
	for _, reason := range []bool{h.Direction == hotline.HitOutbound, len(h.SeenFrom()) > 0,
		h.Evidence == hotline.HitObserved, h.Nature <= hotline.HitAttack, h.RolesConfirmed, h.DestinationKnown,
		h.Count > 1} {
		if key = append(key, 0); reason {
			key[len(key)-1] = 1
		}
	}
	return key
}

// searchProgress is how often an incomplete result is renewed while old statements are read.
const searchProgress = 2 * time.Second

// ForgetNotes makes the next fetch of the background data read the notebooks again.
func (i *Session) ForgetNotes() { i.notesRead.Store(false) }

// ForgetBusiness has the open business and the exercises read again soon.
func (i *Session) ForgetBusiness() {
	i.counted.Store(false)
	i.ScheduleRefresh()
}

// ContinueIndexing reads older statements in the background, after a search has found the index
// incomplete.
func (i *Session) ContinueIndexing() { trySignal(i.searched) }

// onlyThoseWhoWarn keeps the officers who can send, release or acknowledge a warning. An auditor
// may never need a desk, and should not keep ours from saying "Ready".
func (i *Session) onlyThoseWhoWarn(officers []string) []string {
	directory := i.Profile().Directory()
	return slices.DeleteFunc(officers, func(name string) bool {
		// Our directory may be older than that of the nodes, and then lacks a new officer.
		o := directory.OfficerByName(name)
		return o != nil && !o.Has(hotline.Operator, hotline.Releaser, hotline.Liaison)
	})
}
