package record

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"example.org/hotline/hotline/node/internal/witness"
)

// Promise: the checkpoint is served as it is, and entries are never served.
func TestServesTheCheckpointButNoEntries(t *testing.T) {
	s := &Server{Newest: func() *witness.Head { return &witness.Head{Note: []byte("a note")} },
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
