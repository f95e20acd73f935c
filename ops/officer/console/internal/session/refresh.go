package session

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// refreshLoop keeps the cached status and the case index up to date, until ctx ends or the state
// must be forgotten.
func (i *Session) refreshLoop(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() { i.Connection().Watch(ctx, i.OnEvent, i.onConnectionLost) })
	wg.Go(func() { i.indexCasesLoop(ctx) })
	wg.Go(func() { i.indexBodiesLoop(ctx) })
	wg.Go(func() { i.fetchBackgroundDataLoop(ctx) })
	tick := time.NewTicker(RenewEvery)
	defer tick.Stop()
	newest := i // A separate variable avoids a race with the goroutines that read i.
	for {
		newest = newest.withLatestDocuments(ctx)
		newest.Refresh(ctx)
		newest.changed()
		if newest.accessChanged(ctx) {
			return
		}
		if !timing.Sleep(ctx, renewPause) {
			return
		}
		select {
		case <-i.stale:
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// withLatestDocuments returns a session that has the newest convention and directories.
func (i *Session) withLatestDocuments(ctx context.Context) *Session {
	if i.renewed.Swap(true) {
		return i
	}
	s, err := i.Renewed(ctx)
	if err != nil {
		i.renewed.Store(false) // fetch the documents again next time
		if ctx.Err() == nil && !errors.Is(err, desk.ErrUnreachable) && !errors.Is(err, desk.ErrKeyRefused) {
			// An unreachable group or a refused key needs no warning here: every web page shows it.
			i.Warn(err)
		}
		return i
	}
	next := &Session{s, i.state}
	i.current.Store(next)
	return next
}

// OnEvent records what an event changes, and schedules a refresh.
func (i *Session) OnEvent(e *desk.Event) {
	if e.Type == desk.EventAccepted && e.Kind == hotline.KindAcknowledgement {
		i.mu.Lock()
		i.acks = append(i.acks, e.ID)
		i.acks = i.acks[max(0, len(i.acks)-maxRecentEvents):]
		i.mu.Unlock()
	}
	if e.Type == desk.EventAccepted {
		i.noteLineTest(e.ID, &hotline.Header{Kind: e.Kind, Status: e.Status, To: e.To})
	}
	if e.Type == desk.EventAccepted || e.Type == desk.EventReceived {
		i.addNews(e.ID)
	}
	// Documents may have been published while we were disconnected, even one that renews our key.
	if e.Type == desk.EventPublished || e.Type == desk.EventLost || e.Type == desk.EventBegin {
		i.renewed.Store(false)
	}
	if e.Type == desk.EventLost || e.Type == desk.EventBegin || board.ChangesBusiness(e.Kind) || e.Status == hotline.Exercise {
		i.counted.Store(false)
	}
	if e.Type == desk.EventLost || e.Type == desk.EventBegin || e.Kind == hotline.KindContacts ||
		e.Kind == hotline.KindNetworks {
		i.onCards.Store(false)
	}
	// A note ends no duty. With a page, the officers who can answer a call may have changed.
	if e.Type == desk.EventLost || e.Type == desk.EventBegin || e.Type == desk.EventStop && e.Duty == 0 ||
		e.Text == string(desk.CauseDirector) {
		i.notesRead.Store(false)
	}
	if e.Type == desk.EventPage && slices.Contains(e.Targets, i.Self.Name) {
		i.mu.Lock()
		i.cached.LastPage = new(*e)
		if e.Duty != hotline.DutyAcknowledge {
			i.cached.Calls = append(slices.Clone(i.cached.Calls[max(0, len(i.cached.Calls)+1-maxRecentEvents):]), *e)
		}
		i.mu.Unlock()
	}
	i.ScheduleRefresh()
}

func (i *Session) onConnectionLost(err error) {
	i.mu.Lock()
	i.cached.Lost = err
	i.mu.Unlock()
	i.ScheduleRefresh()
}

// Refresh updates the cached status. After a failure the old one stays, marked with the error.
func (i *Session) Refresh(ctx context.Context) {
	asked := i.Time()
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	i.mu.Lock()
	i.begun++
	number, next, acks := i.begun, i.cached, slices.Clone(i.acks)
	needs := query.Needs{Attention: true, Drafts: true}
	fetched := slices.Concat(acks, i.news)
	for _, id := range fetched {
		needs.Statements = append(needs.Statements, id.String())
	}
	i.mu.Unlock()
	i.Reader().Expect(ctx, needs)
	// The status is asked for after these acknowledgements were logged, so no statement shows as
	// both acknowledged and waiting.
	i.findAcknowledgementSigners(ctx, acks, &next)
	next.Lost = i.fetchStatus(ctx, asked, &next)
	i.mu.Lock()
	defer i.mu.Unlock()
	if number < i.cached.number {
		return
	}
	hasGrown := i.cached.Status != nil && next.Status != nil && next.Status.Size != i.cached.Status.Size
	if hasGrown && i.Profile().Offline() {
		// An archive sends no events, so any new statement may have changed these.
		i.counted.Store(false)
		i.onCards.Store(false)
	}
	// Keep the calls and the background data, which other goroutines may have updated meanwhile.
	next.Calls, next.backgroundData = i.cached.Calls, i.cached.backgroundData
	next.Take(&i.cached.Overview, backgroundParts)
	next.LastPage = i.cached.LastPage
	next.number = number
	i.cached = next
	i.acks = slices.DeleteFunc(i.acks, func(id hotline.ID) bool { return slices.Contains(acks, id) })
	i.news = slices.DeleteFunc(i.news, func(id hotline.ID) bool { return slices.Contains(fetched, id) })
	trySignal(i.refreshed)
}

func (i *Session) fetchStatus(ctx context.Context, asked hotline.Time, next *CachedStatus) error {
	ctx = desk.TrackStale(ctx)
	r := cases.BoardRequest{Parts: board.StatusPart | board.AgendaPart, Asked: asked}
	if err := i.Reader().ReadBoard(ctx, &next.Overview, r); err != nil {
		return err
	}
	if s := desk.StaleAnswer(ctx); s != nil {
		next.At = s.AsOf.Std()
	}
	return query.CheckCurrent(ctx)
}

// findAcknowledgementSigners looks up which officers signed the newest acknowledgements.
func (i *Session) findAcknowledgementSigners(ctx context.Context, acks []hotline.ID, next *CachedStatus) {
	for _, id := range acks {
		v, st, err := i.Connection().Find(ctx, id.String())
		if err != nil || st.Header.Re == nil || len(st.Header.To) == 0 {
			continue
		}
		a := RecentAcknowledgement{i.Profile().AuthorName(st), v.Item.Time, *st.Header.Re, st.Header.To[0]}
		readsAlike := func(old RecentAcknowledgement) bool { return old.By == a.By && old.From == a.From }
		next.Answers = slices.Insert(slices.DeleteFunc(slices.Clone(next.Answers), readsAlike), 0, a)
	}
	next.Answers = next.Answers[:min(len(next.Answers), maxRecentEvents)]
}

// addNews notes a statement that the next refresh will want to read.
func (i *Session) addNews(id hotline.ID) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.news = append(i.news[max(0, len(i.news)+1-maxRecentEvents):], id)
}

// noteLineTest remembers a statement of ours if it tests a line.
func (i *Session) noteLineTest(id hotline.ID, h *hotline.Header) {
	if h.Kind == hotline.KindText && h.Status == hotline.Test && len(h.To) == 1 {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.lineTests[h.To[0]] = LineTest{ID: id, Stage: desk.StageTendered}
	}
}

// NoteSigning makes the next view wait for a newer status, so that it does not still ring for the
// statement that the officer has just answered.
func (i *Session) NoteSigning(sent ...*words.Sent) {
	for _, x := range sent {
		i.addNews(x.Statement.ID) // its event may come after the next view
		i.noteLineTest(x.Statement.ID, &x.Statement.Header)
	}
	i.mu.Lock()
	i.afterSigning = i.begun + 1
	i.mu.Unlock()
	i.ScheduleRefresh()
}

// RefreshIfSigned refreshes the cached status if it may be older than the officer's last signature.
func (i *Session) RefreshIfSigned(ctx context.Context) {
	i.mu.Lock()
	old := i.cached.number < i.afterSigning
	i.mu.Unlock()
	if old {
		i.Refresh(context.WithoutCancel(ctx))
	}
}
