package pager

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// Promise: an address that the service refuses stays a finding until it is reached. Neither a
// restart, nor the daily test, nor a page to another officer clears it.
func TestRefusedAddressOutlastsOtherSuccesses(t *testing.T) {
	var status atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/two" {
			w.WriteHeader(int(status.Load()))
		}
	}))
	defer service.Close()
	dir := t.TempDir()
	settings := []config.Page{{Name: "sms", Kind: "http", Method: "POST", URL: service.URL + "/{address}?text={text}"}}
	officers := []config.Officer{{Name: "XA-O1", Addresses: map[string]string{"sms": "one"}},
		{Name: "XA-O2", Addresses: map[string]string{"sms": "two"}}}
	ended, end := context.WithCancel(t.Context())
	end()
	var pg *Pager
	restart := func() {
		if pg != nil {
			pg.Save(ended)
		}
		channels, err := page.Open(&config.Config{Pages: settings, Officers: officers})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(channels.Close)
		pg = New(Config{DataDir: dir, Channels: channels, Log: slog.New(slog.DiscardHandler),
			Attempts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "attempts"}, []string{"channel", "result"})})
		channels.Try(t.Context(), page.Notice{Event: page.Test, Status: hotline.Test}, "sms")
	}
	send := func(officer string, answer int32) {
		status.Store(answer)
		p := &openPage{notice: page.Notice{Event: page.Due, Status: hotline.Actual, Precedence: hotline.Flash}}
		p.Routes = []hotline.PageRoute{{Targets: []string{officer}, Channels: []string{"sms"}}}
		once, stop := context.WithCancel(t.Context())
		stop()
		pg.deliverPage(&job{ctx: t.Context(), retrying: once}, p)
	}
	expect := func(when, want string) {
		t.Helper()
		if got := fmt.Sprint(pg.FailingChannels(), pg.DeadChannels(), pg.Fails("sms", "XA-O2")); got != want {
			t.Errorf("%s: failing, dead and XA-O2 cut off are %s, want %s", when, got, want)
		}
	}
	restart()
	send("XA-O2", 503)
	restart()
	expect("a server is back", "[] [] false")
	send("XA-O2", 404)
	restart()
	expect("after a restart", "[sms] [sms] true")
	send("XA-O1", 200)
	restart()
	expect("another officer is reached", "[sms] [] true")
	send("XA-O2", 404)
	expect("the retry is refused too", "[sms] [] true")
	send("XA-O2", 200)
	expect("the officer is reached", "[] [] false")
	send("XA-O2", 404)
	pg.RecordTest("sms", "XA-O2", true)
	expect("the technician's test passes", "[] [] false")
	pg.RecordTest("sms", "XA-O2", false)
	restart()
	expect("the technician's test fails", "[sms] [sms] true")
	officers = officers[:1]
	restart()
	expect("the address is removed", "[] [] false")
}
