package page

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a queued SMS is not delivered, and not submitted again. Another officer's, the next
// repetition and each test are.
func TestQueuedMessageIsSubmittedOnce(t *testing.T) {
	var queued atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		queued.Add(1)
		_, _ = io.WriteString(w, "3: Queued for later delivery")
	}))
	defer s.Close()
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "kannel", URL: s.URL, User: "hotline",
		Password: "file:" + write(t, "password", []byte("word"))}, "+999 555 0101", "+999 555 0102")
	repeated, test := alarmFor("XB-L1"), alarmFor("XB-L1")
	repeated.Repeat++
	test.Event = Test
	for i, step := range []struct {
		notice Notice
		want   int32
	}{{alarmFor("XB-L1"), 1}, {alarmFor("XB-L1"), 0}, {alarmFor("XB-L2"), 1}, {repeated, 1}, {test, 1}, {test, 1}} {
		try(t, p, step.notice, hotline.PageRefused)
		if got := queued.Swap(0); got != step.want {
			t.Errorf("step %d queues %d messages, want %d", i, got, step.want)
		}
	}
}

// Promise: while the gateway's link is down, only the first daily test stays in its queue. No page
// expires there, nor does the test of a gateway that works.
func TestFurtherTestsExpireInTheQueue(t *testing.T) {
	var isUp, expires atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		expires.Store(r.URL.Query().Has("validity"))
		_, _ = io.WriteString(w, map[bool]string{true: "0: Accepted", false: "3: Queued"}[isUp.Load()])
	}))
	defer s.Close()
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "kannel", URL: s.URL, User: "hotline",
		Password: "file:" + write(t, "password", []byte("word"))}, "+999 555 0101", "+999 555 0102")
	test := Notice{Event: Test, Status: hotline.Test, Precedence: hotline.Routine}
	for i, step := range []struct {
		notice        Notice
		isUp, expires bool
	}{{test, false, false}, {test, false, true}, {alarmFor("XB-L1"), false, false}, {test, true, true}, {test, true, false}} {
		isUp.Store(step.isUp)
		p.Try(t.Context(), step.notice, p.Names()[0])
		if expires.Load() != step.expires {
			t.Errorf("step %d: the message expires: %v", i, expires.Load())
		}
	}
}
