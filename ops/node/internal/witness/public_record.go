package witness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
)

// PublicRecord serves the newest cosigned checkpoint of our log, and the hash tiles under it, to
// anyone over HTTP (SPEC §7.9). It never serves entries. Close may be called without Start.
//
// A recovery begins a new log, whose tiles have the same paths as those of the old one. So each
// file is also served below the log's origin, as in /hotline/XA/1/tile/0/000, and only those tiles
// may be cached for ever.
//
// The service has its own TCP listener, so strangers take no slot from a peer or an officer.
type PublicRecord struct {
	Store    *store.Store
	Log      *slog.Logger
	Newest   func() *Head // returns the newest cosigned checkpoint; nil until there is one
	Requests *prometheus.CounterVec

	server *http.Server
	done   chan struct{} // closed when the listener's goroutine has ended
	conns  atomic.Int64

	damaged atomic.Bool   // set while reading tiles fails, so that the error is logged once
	limiter *rate.Limiter // one limit for all clients: IP addresses are cheap (SPEC §7.9)
}

// Start listens on addr and serves in the background. An empty addr leaves the service off.
func (r *PublicRecord) Start(addr string) error {
	if addr == "" {
		return nil
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("record: cannot listen on %s: %w", addr, err)
	}
	r.done, r.limiter = make(chan struct{}), rate.NewLimiter(hotline.RecordRate, hotline.RecordBurst)
	r.server = &http.Server{Handler: r, ConnState: r.limitConnections, DisableGeneralOptionsHandler: true,
		MaxHeaderBytes: hotline.MaxRecordHeader,
		ReadTimeout:    hotline.RecordExchange, WriteTimeout: hotline.RecordExchange, IdleTimeout: hotline.RecordIdle,
		ErrorLog: log.New(io.Discard, "", 0)} // clients must not be able to flood our log
	go func() { // Close stops this goroutine
		defer close(r.done)
		_ = r.server.Serve(l)
	}()
	return nil
}

// Close waits briefly for requests in progress, and then closes their connections.
func (r *PublicRecord) Close() {
	if r.server == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	if r.server.Shutdown(ctx) != nil {
		_ = r.server.Close()
	}
	<-r.done
}

// bareTileKept is how long caches keep a tile whose path does not name the log. No recovery is as
// quick.
const bareTileKept = time.Minute

// shutdownTimeout limits how long slow clients can delay the node's shutdown.
const shutdownTimeout = time.Second

// limitConnections closes a new connection, before reading from it, if too many are open.
func (r *PublicRecord) limitConnections(c net.Conn, s http.ConnState) {
	switch s {
	case http.StateNew:
		if r.conns.Add(1) > hotline.MaxRecordConnections {
			_ = c.Close()
		}
	case http.StateClosed:
		r.conns.Add(-1)
	}
}

// ServeHTTP serves /checkpoint and /tile/, and answers anything else with an uncached error.
func (r *PublicRecord) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	status, text := r.serveFile(w, q)
	if status == 0 {
		return
	}
	if status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	w.Header().Set("Cache-Control", "no-store")
	http.Error(w, text, status)
}

// serveFile writes the requested checkpoint or tile and returns 0. Otherwise it returns the HTTP
// error status and message for the caller to send.
func (r *PublicRecord) serveFile(w http.ResponseWriter, q *http.Request) (status int, text string) {
	what := "refused"
	defer func() { r.Requests.WithLabelValues(what).Inc() }()
	if !r.limiter.Allow() {
		what = "limited"
		return http.StatusTooManyRequests, "too many requests; come again later"
	}
	if q.Method != http.MethodGet && q.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		return http.StatusMethodNotAllowed, "GET and HEAD alone"
	}
	// Match the raw URI, so that each file has exactly one URL: no other escaping and no query.
	path, is := strings.CutPrefix(q.RequestURI, "/")
	path, underOrigin := r.cutOrigin(path)
	switch {
	case is && (path == "tile/entries" || strings.HasPrefix(path, "tile/entries/")):
		return http.StatusForbidden, "entries are not served: hash tiles and the checkpoint alone"
	case is && path == "checkpoint":
		what = path
		return r.serveCheckpoint(w)
	case is && strings.HasPrefix(path, "tile/"):
		what = "tile"
		return r.serveTile(w, path, underOrigin)
	}
	return http.StatusNotFound, "not here: /checkpoint and /tile/<L>/<N> alone, also below the origin of the log in force " +
		"(https://c2sp.org/tlog-tiles)"
}

// cutOrigin removes the origin of our log from the beginning of a path, and reports whether it was
// there. The origin of an earlier log stays, so nothing is found below it.
func (r *PublicRecord) cutOrigin(path string) (rest string, found bool) {
	if !strings.HasPrefix(path, "hotline/") {
		return path, false
	}
	h := r.Newest()
	if h == nil {
		return path, false
	}
	return strings.CutPrefix(path, h.Checkpoint.Origin+"/")
}

// cacheFor returns the value of Cache-Control for an answer that stays true for d.
func cacheFor(d time.Duration) string { return "public, max-age=" + strconv.Itoa(int(d/time.Second)) }

func (r *PublicRecord) serveCheckpoint(w http.ResponseWriter) (status int, text string) {
	h := r.Newest()
	if h == nil {
		return http.StatusNotFound, "no witness has cosigned a checkpoint of this log yet"
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", cacheFor(hotline.RecordFresh))
	writeBody(w, h.Note)
	return 0, ""
}

func (r *PublicRecord) serveTile(w http.ResponseWriter, path string, underOrigin bool) (status int, text string) {
	h := r.Newest()
	if h == nil {
		return http.StatusNotFound, "no witness has cosigned a checkpoint of this log yet"
	}
	b, err := r.Store.HashTile(path, h.Checkpoint.Size)
	switch {
	case errors.Is(err, tlog.ErrNoTile):
		return http.StatusNotFound, fmt.Sprintf("no such hash tile of the tree of size %d", h.Checkpoint.Size)
	case err != nil:
		// Fail only this request: an anonymous client must not be able to stop a node. The scrubber
		// or the next signing will find the damage and stop the process.
		if !r.damaged.Swap(true) {
			r.Log.Error("a hash tile cannot be served", "tile", path, "why", err)
		}
		return http.StatusInternalServerError, "this node cannot read its log; ask another"
	}
	r.damaged.Store(false)
	w.Header().Set("Content-Type", "application/octet-stream")
	cache := cacheFor(bareTileKept)
	if underOrigin {
		cache = cacheFor(hotline.RecordKept) + ", immutable"
	}
	w.Header().Set("Cache-Control", cache)
	writeBody(w, b)
	return 0, ""
}

// writeBody sends b with its length. For HEAD requests, net/http omits the body.
func writeBody(w http.ResponseWriter, b []byte) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Content-Length", strconv.Itoa(len(b)))
	_, _ = w.Write(b) // writing fails only if the client has disconnected
}
