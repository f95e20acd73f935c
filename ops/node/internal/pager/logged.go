package pager

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/page"
)

// RunLadders delivers the ledger's open pages until ctx ends. Call it while this node leads. A node
// without channels starts no new page, but still closes those that a former leader started.
func (pg *Pager) RunLadders(ctx context.Context) {
	s := &loggedPages{Pager: pg}
	s.recordEarlierOutcomes(ctx)
	pg.run(ctx, "pages of the ladders", s, pg.nudge)
}

// recordEarlierOutcomes logs the outcomes that a former leader could no longer commit. Those pages
// would otherwise be sent again.
func (s *loggedPages) recordEarlierOutcomes(ctx context.Context) {
	unfinished := slices.DeleteFunc(s.open(s.Now()), func(p ledger.Paging) bool { return p.Stage != ledger.PageTry })
	if len(unfinished) == 0 {
		return
	}
	s.askWhatWasSent(ctx)
	var wg sync.WaitGroup
	for _, p := range unfinished {
		if earlier, known := s.sent.find(sentRungName(&hotline.Page{Key: p.Key[:], Repeat: p.Repeat})); known {
			wg.Go(func() { s.record(ctx, &earlier.Result) })
		}
	}
	wg.Wait()
}

// NotifyPagesChanged tells RunLadders to read the open pages again. It never blocks.
func (pg *Pager) NotifyPagesChanged() { timing.Wake(pg.nudge) }

// NotifyPageDue logs and counts a page of the ledger that is due, and has it delivered.
func (pg *Pager) NotifyPageDue(e *ledger.Effect) {
	pg.NotifyPagesChanged()
	if !pg.IsWaived(e) {
		pg.logDuePage(e)
	}
}

func (pg *Pager) logDuePage(e *ledger.Effect) {
	pg.Pages.WithLabelValues(e.Office, e.Status.String()).Inc()
	level := pg.Log.Warn
	if e.Overdue {
		level = pg.Log.Error
	}
	level("page", "office", e.Office, "targets", strings.Join(e.Targets, ","), "duty", e.Duty, "seat",
		e.Seat.InWords(), "overdue", e.Overdue,
		"statement", e.ID.Short(), "peer", e.Peer, "precedence", e.Precedence, "status", e.Status,
		"due", cmp.Or(e.Deadline, e.Time), "note", e.Text)
}

// loggedPages is the source of the pages for the rungs of ladders. The ledger keeps their state, so
// that the log shows each intent and outcome.
type loggedPages struct {
	*Pager
	merge MergedPages
}

func (s *loggedPages) open(now hotline.Time) []ledger.Paging { return s.openPages(now) }

func (s *loggedPages) startDue(open []ledger.Paging, now hotline.Time, start func(*ledger.Paging) bool) {
	s.merge.StartDuePages(open, now, start)
}

func (s *loggedPages) describe(p *ledger.Paging) *openPage {
	return s.describeRung(p, s.merge.MergedCount(p))
}

func (s *loggedPages) names(p *ledger.Paging) pageNames {
	return pageNames{own: rungName(p), audience: mergeAudience(p), merged: s.merge.IsMerged(p)}
}

func rungName(p *ledger.Paging) string { return hex.EncodeToString(p.Key[:]) }

// describeRung completes a page of the ledger, which stands for a number of waiting duties if it is
// merged.
func (pg *Pager) describeRung(p *ledger.Paging, waiting int) *openPage {
	x := &openPage{Paging: *p, notice: pg.noticeOf(&p.Page), substitutes: pg.Substitutes(p.Page.Duty, p.Page.Targets)}
	x.officers = pg.Officers()
	if d := pg.openDuty(&p.Page); d != nil {
		x.notice.Rung = attention.RungNumber(d, p.Page.Time)
	}
	x.notice.Key, x.notice.Repeat, x.notice.Waiting = rungName(p), p.Repeat, waiting
	x.alsoPaged = pg.othersToWake(x)
	return x
}

// openDuty returns a copy of the duty that a page is for, or nil if that is not open.
func (pg *Pager) openDuty(e *ledger.Effect) (found *ledger.Duty) {
	if e.Duty == 0 {
		return nil
	}
	pg.Store.View(func(st *ledger.State) {
		for _, d := range st.Duties(e.Case, e.Peer) {
			if d.Class == e.Duty && d.Subject == e.ID && d.Peer == e.Peer && d.Seat == e.Seat {
				found = new(*d)
				found.Clocks = slices.Clone(d.Clocks)
				return
			}
		}
	})
	return found
}

// noticeOf returns the message for a page, without key and targets.
func (pg *Pager) noticeOf(e *ledger.Effect) page.Notice {
	x := page.Notice{Event: page.Due, Party: pg.Party, Node: pg.Node,
		Status: e.Status, Precedence: e.Precedence, Duty: e.Duty.String(), Seat: e.Seat, Peer: e.Peer,
		Office: e.Office, Since: e.Time.Std(), Overdue: e.Overdue}
	if e.Deadline != 0 {
		x.Due = e.Deadline.Std()
		pg.Store.View(func(st *ledger.State) {
			x.LogAhead = st.Time()-pg.Now() > hotline.Time(hotline.SkewMark.Milliseconds())
			x.CaseLost = attention.AwaitsLost(st, dutyOf(e), pg.Now())
		})
	}
	if !e.ID.IsZero() {
		x.Statement = e.ID.String()
	}
	if e.Case != nil {
		x.Case = e.Case.String()
	}
	if e.Duty == hotline.DutyAcknowledge {
		x.Age = pg.ageOnArrival(e.ID)
	}
	return x
}

// ageOnArrival returns the age of a received statement, or 0 if it cannot be read: no page waits
// for that.
func (pg *Pager) ageOnArrival(id hotline.ID) time.Duration {
	if index, found, _ := pg.Store.Find(id); found {
		if st, e, _, err := pg.Store.Statement(index); err == nil {
			return e.Time.Std().Sub(st.Header.Issued.Std())
		}
	}
	return 0
}

// record commits a page entry, and reports whether the log holds it.
func (s *loggedPages) record(ctx context.Context, x *hotline.Page) bool {
	s.sent.add(sentPage{Name: sentRungName(x), Result: *x, began: s.Now()})
	isLogged := s.commit(ctx, x)
	if isLogged {
		s.sent.forget(sentRungName(x))
	}
	return isLogged
}

func (s *loggedPages) commit(ctx context.Context, x *hotline.Page) bool {
	err := s.Commit(ctx, &ledger.Command{Type: ledger.Paged, Page: x})
	switch hotline.CodeOf(err) {
	case "":
		return true
	case hotline.CodeNotOwed, hotline.CodeDuplicate:
		// Either the duty is already done, or an earlier commit of this entry seemed to fail but
		// succeeded.
		return !x.Intent() || s.isIntentLogged(x)
	}
	if ctx.Err() == nil {
		s.Log.Error("the progress of a page cannot be recorded", "entry", x.Due, "why", err)
		timing.Sleep(ctx, group.RetryPause)
	}
	return false
}

// isIntentLogged reports whether the log holds exactly this intent to page, and no outcome for it
// yet.
func (s *loggedPages) isIntentLogged(x *hotline.Page) bool {
	return slices.ContainsFunc(s.open(s.Now()), func(p ledger.Paging) bool {
		return p.Page.Index == x.Due && p.Stage == ledger.PageTry && p.Repeat == x.Repeat &&
			slices.EqualFunc(p.Routes, x.Routes, func(a, b hotline.PageRoute) bool {
				return slices.Equal(a.Targets, b.Targets) && slices.Equal(a.Channels, b.Channels)
			})
	})
}
