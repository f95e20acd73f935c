package page

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a daily test passes only if the service both opens its incident and ends it.
func TestDailyTestNeedsBothRequests(t *testing.T) {
	for _, refused := range []string{"/open/daily", "/end/daily"} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == refused {
				w.WriteHeader(http.StatusNotFound)
			}
		}))
		t.Cleanup(s.Close)
		p := openForOfficers(t, config.Page{Kind: "http", URL: s.URL + "/open/{key}", Body: "{text}",
			Headers: map[string]string{"Content-Type": "text/plain"}, OverURL: s.URL + "/end/{key}"})
		try(t, p, Notice{Key: "daily", Event: Test}, hotline.PageRefused)
	}
}

// Promise: a test that times out is reported, since it may have left an incident open. One that the
// node's stop cuts short has no result, and a node without channels tests nothing.
func TestUnfinishedTestHasNoResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := fakes(&fake{send: func(ctx context.Context, _ *Notice) error {
			<-ctx.Done()
			return ctx.Err()
		}})
		defer p.Close()
		reported := 0
		tests := Tests{Last: func(string) time.Time { return time.Time{} },
			Notice:   func(e Event, _ string) Notice { return Notice{Key: "daily", Event: e} },
			Tested:   func(a Attempt) { t.Errorf("a result: %+v", a) },
			Reported: func(Notice, Attempt) { reported++ }}
		ctx, cancel := context.WithTimeout(t.Context(), 11*time.Second)
		defer cancel()
		fakes().KeepTesting(ctx, tests)
		p.KeepTesting(ctx, tests)
		if reported != 1 {
			t.Errorf("%d reports", reported)
		}
	})
}

// silentService answers no request.
type silentService struct{}

func (silentService) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

// Promise: a daily test holds up the node's stop for its grace, and no longer.
func TestGraceOfADailyTestEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const url = "http://127.0.0.1:1/{key}" // never dialled
		p := openForOfficers(t, config.Page{Kind: "http", URL: url, Body: "{text}",
			Headers: map[string]string{"Content-Type": "text/plain"}, OverURL: url + "/end"})
		p.channels[0].channel.(*httpChannel).client.Transport = silentService{}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		p.Try(ctx, Notice{Key: "daily", Event: Test}, "one")
		p.Close()
		if took := time.Since(began); took != time.Second+testGrace {
			t.Errorf("the test ends after %s", took)
		}
	})
}
