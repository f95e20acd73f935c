package pager

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// Promise: a page that expires unless refreshed is refreshed even if the log dates its acceptance
// in the future, because our clock was set back or a former leader's was ahead.
func TestPageAcceptedInTheFutureIsRefreshed(t *testing.T) {
	t.Parallel()
	told := make(chan struct{}, 1)
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { told <- struct{}{} }))
	defer s.Close()
	list := []config.Page{{Name: "am", Kind: "alertmanager", URL: s.URL, Timeout: config.Duration{Duration: time.Minute}}}
	channels, err := page.Open(&config.Config{Pages: list})
	if err != nil {
		t.Fatal(err)
	}
	pg := New(Config{Log: slog.New(slog.DiscardHandler), Channels: channels,
		Substitutes: func(hotline.Duty, []string) []string { return nil },
		Officers:    func() []*hotline.Officer { return nil },
		Attempts:    prometheus.NewCounterVec(prometheus.CounterOpts{Name: "attempts"}, []string{"channel", "result"})})
	w := &pageJobs{Pager: pg, source: &loggedPages{Pager: pg}, unresolved: map[uint64]*unresolvedPage{}}
	taken := hotline.PageAttempt{Channel: "am", Tries: 1, Result: hotline.PageTaken,
		Last: hotline.Time(time.Now().Add(time.Hour).UnixMilli())}
	p := &ledger.Paging{Stage: ledger.PageRest, Routes: []hotline.PageRoute{{Targets: []string{"XA-L1"}, Channels: []string{"am"}}},
		Taken: []hotline.PageAttempt{taken}}
	w.refreshUnresolvedPage(context.Background(), p)
	w.wg.Wait()
	select {
	case <-told:
	default:
		t.Error("nothing is told, for an hour")
	}
	w.refreshUnresolvedPage(context.Background(), p)
	w.wg.Wait()
	if len(told) > 0 {
		t.Error("it is told twice at once")
	}
}

// Promise: a channel that accepted a page and then times out on a repeat still counts as holding
// the page, so it keeps getting refreshes.
func TestPageTakenOnceStaysTaken(t *testing.T) {
	for _, c := range []struct{ before, now, want bool }{{false, true, false}, {true, true, true},
		{true, false, false}, {false, false, false}} {
		h := &unresolvedPage{repeat: 1, routes: []unresolvedNotice{{channel: "am", unsure: c.now}}}
		h.mergeEarlierDelivery(&unresolvedPage{routes: []unresolvedNotice{{channel: "am", unsure: c.before}}})
		if len(h.routes) != 1 || h.routes[0].unsure != c.want {
			t.Errorf("unsure %t, then %t: %+v", c.before, c.now, h.routes)
		}
	}
}
