package witness

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: the checkpoint is served as it is, and entries are never served.
func TestServesTheCheckpointButNoEntries(t *testing.T) {
	s := &PublicRecord{Newest: func() *Head { return &Head{Note: []byte("a note")} },
		Requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "requests"}, []string{"what"}),
		limiter:  rate.NewLimiter(rate.Inf, 0)}
	for path, want := range map[string]int{"/checkpoint": http.StatusOK, "/checkpoint?x": http.StatusNotFound,
		"/tile/entries/000": http.StatusForbidden} {
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if w.Code != want || (w.Body.String() == "a note") != (want == http.StatusOK) {
			t.Errorf("%s: %d %q, want %d", path, w.Code, w.Body, want)
		}
	}
}

// Promise: no address that a cache keeps for ever gets other bytes from the log after a recovery.
// The addresses without an origin keep working.
func TestOnlyTilesBelowTheOriginAreKeptForEver(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		head := &Head{Note: []byte("a note"), Checkpoint: tlog.Checkpoint{Origin: tlog.Origin("XA", 2), Size: 2}}
		s := &PublicRecord{Store: w.Alone().Store, Newest: func() *Head { return head },
			Requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "requests"}, []string{"what"}),
			limiter:  rate.NewLimiter(rate.Inf, 0)}
		for _, c := range []struct {
			path    string
			status  int
			forEver bool
		}{
			{"/hotline/XA/2/tile/0/000.p/2", http.StatusOK, true},
			{"/hotline/XA/2/checkpoint", http.StatusOK, false},
			{"/hotline/XA/2/tile/entries/000", http.StatusForbidden, false},
			{"/tile/0/000.p/2", http.StatusOK, false},
			{"/hotline/XA/1/tile/0/000.p/2", http.StatusNotFound, false},
			{"/hotline/XA/1/checkpoint", http.StatusNotFound, false},
			{"/hotline/XA/2/hotline/XA/2/checkpoint", http.StatusNotFound, false},
		} {
			got := httptest.NewRecorder()
			s.ServeHTTP(got, httptest.NewRequest(http.MethodGet, c.path, nil))
			if cache := got.Header().Get("Cache-Control"); got.Code != c.status || strings.Contains(cache, "immutable") != c.forEver {
				t.Errorf("%s: %d, %s", c.path, got.Code, cache)
			}
		}
	})
}
