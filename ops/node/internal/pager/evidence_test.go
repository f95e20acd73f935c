package pager

import (
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// newTestPager returns a pager whose channels are never used. L1 has an address on the phone.
func newTestPager(t *testing.T, now func() hotline.Time) *Pager {
	channels, err := page.Open(&config.Config{Pages: []config.Page{
		{Name: "phone", Kind: "http", Preset: "ntfy", URL: "http://127.0.0.1:0"},
		{Name: "team", Kind: "alertmanager", URL: "http://127.0.0.1:0"},
		{Name: "log", Kind: "syslog", Server: "127.0.0.1:0", TLS: "none"},
	}, Officers: []config.Officer{{Name: "L1", Addresses: map[string]string{"phone": "l1"}}}})
	if err != nil {
		t.Fatal(err)
	}
	return New(Config{Log: slog.New(slog.DiscardHandler), Channels: channels, Now: now, DataDir: t.TempDir(),
		Pages: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "pages"}, []string{"office", "status"})})
}

type missedCall struct{ error }

func (missedCall) Rang() bool { return true }

type noSecondCall struct{ error }

func (noSecondCall) RangBefore() {}

// Promise: a node reports a page as sent only on evidence, and as under way only while it moves.
func TestWhatANodeReports(t *testing.T) {
	took := func(channel string) page.Attempt { return page.Attempt{Channel: channel, Result: hotline.PageTaken} }
	refused := func(channel string, err error) page.Attempt {
		return page.Attempt{Channel: channel, Result: hotline.PageRefused, Err: err}
	}
	all, silent := []string{"phone", "team", "log"}, refused("phone", noSecondCall{})
	synctest.Test(t, func(t *testing.T) {
		pg := newTestPager(t, nil)
		for name, c := range map[string]struct {
			route    []string // the first is the officer's own
			attempts []page.Attempt
			wait     time.Duration
			want     outcome
		}{
			"begun":                      {all, nil, 4 * time.Minute, underWay},
			"hung":                       {all, nil, 5 * time.Minute, failed},
			"busy":                       {all, []page.Attempt{{Channel: "phone", Result: hotline.PageBusy}}, 0, underWay},
			"taken":                      {all, []page.Attempt{took("phone")}, time.Hour, reached},
			"refused":                    {all, []page.Attempt{refused("phone", nil)}, 0, failed},
			"taken by a spare":           {all, []page.Attempt{refused("phone", nil), took("log")}, 0, spared},
			"a spare has the address":    {[]string{"team", "phone"}, []page.Attempt{refused("team", nil), took("phone")}, 0, spared},
			"taken for the team":         {all[1:], []page.Attempt{took("team")}, 0, shared},
			"rang":                       {all, []page.Attempt{refused("phone", missedCall{})}, 0, reached},
			"rang before":                {all[:1], []page.Attempt{silent}, 0, reached},
			"rang before, next is tried": {all, []page.Attempt{silent}, 0, underWay},
			"rang before, next took it":  {all, []page.Attempt{silent, took("team")}, 0, reached},
			"rang before, next fails":    {all, []page.Attempt{silent, refused("team", nil), silent}, 0, failed},
		} {
			o := &officerProgress{own: c.route[:1], route: c.route, untried: slices.Clone(c.route[:1])}
			x := &progress{pager: pg, officers: map[string]*officerProgress{"L1": o}, running: true, moved: time.Now()}
			for _, a := range c.attempts {
				x.note(&page.Notice{Targets: []string{"L1"}}, &a)
			}
			time.Sleep(c.wait)
			if r, _ := x.report("", 0); r.Officers["L1"] != c.want || r.Running != (c.wait < 5*time.Minute) {
				t.Errorf("%s: %+v, want %s", name, r, c.want)
			}
		}
	})
}

// Promise: a node says that it reports all its pages only if it does.
func TestTruncatedReportSaysSo(t *testing.T) {
	pg := newTestPager(t, func() hotline.Time { return 0 })
	for count, want := range map[int]bool{0: true, maxReported: true, maxReported + 1: false} {
		pg.evidence.set(nil, make([]namedProgress, count))
		if got := slices.ContainsFunc(pg.pageReports(), func(r pageReport) bool { return r.Name == allPages }); got != want {
			t.Errorf("with %d pages: complete is %v", count, got)
		}
	}
}
