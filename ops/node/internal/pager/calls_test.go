package pager

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/page"
)

// Promise: a reminder that a dead channel holds back never names what has ended meanwhile. One that
// has reached somebody is not sent again for that.
func TestHeldReminderNamesWhatStillWaits(t *testing.T) {
	item := func(subject byte) attention.Item {
		d := desk.DutyView{Subject: hotline.ID{subject}, Status: hotline.Actual, Precedence: hotline.Flash}
		return attention.Item{Item: desk.Item{DutyRow: d.Row()}, Pages: attention.Pages{From: hotline.Time(subject), Every: 600_000}}
	}
	for taken, want := range map[bool]byte{false: 2, true: 1} {
		var schedule attention.Schedule
		items, now := []attention.Item{item(1), item(2)}, hotline.Time(1000)
		pg := &Pager{Config: Config{Log: slog.New(slog.DiscardHandler), Channels: new(page.Pager),
			Now:   func() hotline.Time { return now },
			Pages: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "pages"}, []string{"office", "status"})}}
		s := &unloggedPages{Pager: pg, pages: map[uint64]*callState{}, calls: Calls{Open: func() []attention.Call {
			open, _ := schedule.Update(items, now)
			return open
		}}}
		first := s.open(now)[0].Page.Index
		s.record(t.Context(), &hotline.Page{Due: first, Routes: []hotline.PageRoute{{Channels: []string{"phone"}}}})
		if taken {
			s.record(t.Context(), &hotline.Page{Due: first, End: hotline.PageDelivered,
				Attempts: []hotline.PageAttempt{{Channel: "phone", Result: hotline.PageTaken}}})
		}
		items = items[1:]
		for _, p := range s.open(now) {
			if p.Stage != ledger.PageBreak && p.Page.ID != (hotline.ID{want}) {
				t.Errorf("taken %v: the open page names %s", taken, p.Page.ID.Short())
			}
		}
	}
}
