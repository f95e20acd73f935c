package page

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/config"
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
