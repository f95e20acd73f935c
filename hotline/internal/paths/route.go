package paths

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"
)

const (
	// pollInterval is how often a connection is checked for packets without an answer.
	pollInterval = 500 * time.Millisecond
	// A connection on a fallback tries the better paths after firstReturn, and then at intervals
	// that double up to maxReturn.
	firstReturn = 2 * time.Second
	maxReturn   = 2 * time.Minute
	// Some firewalls pass a handshake and drop what follows. So if a path fails within maxHold of
	// its first use, the time for which it is avoided doubles, up to maxHold.
	maxHold = 15 * time.Minute
	// Unused paths are tested firstTest after connecting, then every testInterval, and on request
	// but not within testPause of the last test.
	firstTest    = time.Minute
	testInterval = time.Hour
	testPause    = 2 * time.Second
	// The test of a path times out after ten round trips, but within these limits.
	minTestTimeout = 3 * time.Second
	maxTestTimeout = time.Minute
	// maxQuietWait limits how long a move to a better path waits for a pause in the traffic.
	maxQuietWait = 5 * time.Second
)

// RouteConfig describes a Route.
type RouteConfig struct {
	Target Target
	Kinds  []Kind // the paths to use, best first
	// Moved is the code with which a connection is closed so that its owner dials again.
	Moved quic.ApplicationErrorCode
	// Bypassed, if set, reports whether the node has a connection to us over TCP that can take over
	// when ours stalls.
	Bypassed func() bool
	Log      *slog.Logger
}

// Route keeps the connections to one node on the best path that works, and remembers how each path
// has fared. It is safe for concurrent use.
type Route struct {
	cfg    RouteConfig
	dialer *Dialer

	mu       sync.Mutex
	status   map[Kind]Status
	current  *quic.Conn // the newest connection, possibly closed
	inUse    Kind       // the path of the newest connection
	next     Kind       // the path that the next dial tries first; "" for the best
	hold     time.Duration
	testSoon bool
}

// Status is what is known about one path.
type Status struct {
	Kind    Kind
	InUse   bool
	Tested  time.Time // zero if the path has not been tried yet
	Failure *Failure  // nil if the path worked at that time
}

// NewRoute returns a Route that dials with d.
func (d *Dialer) NewRoute(cfg RouteConfig) *Route {
	return &Route{cfg: cfg, dialer: d, status: map[Kind]Status{}, hold: firstReturn}
}

// Dial connects like [Dialer.Dial], and watches the connection until it ends. When another path
// should take over, the connection is closed with the code Moved, and the next Dial uses that path.
func (r *Route) Dial(ctx context.Context, conf *quic.Config) (*quic.Conn, error) {
	r.mu.Lock()
	kinds := r.cfg.Kinds
	if r.next != "" {
		kinds = append([]Kind{r.next}, r.otherKinds(r.next)...)
	}
	r.next = ""
	r.mu.Unlock()
	target := r.cfg.Target
	target.QUIC = conf
	conn, attempts := (&race{dialer: r.dialer, target: target, connect: true, report: r.recordAttempts}).run(ctx, kinds)
	r.recordAttempts(attempts...)
	if conn == nil {
		return nil, dialError(attempts)
	}
	kind := attempts[len(attempts)-1].kind
	r.mu.Lock()
	before, hold := r.inUse, r.hold
	r.current, r.inUse = conn, kind
	r.mu.Unlock()
	if kind != before && (before != "" || kind != UDP) {
		r.cfg.Log.Info("the connection uses another path", "path", kind)
	}
	if len(kinds) > 1 {
		target.QUIC = conf.Clone()
		target.QUIC.Tracer = nil // probes of other paths must not affect the shaper's measurements
		w := &watcher{route: r, target: target, conn: conn, kind: kind, opened: time.Now(), returnPause: hold}
		r.dialer.spawn(w.run)
	}
	return conn, nil
}

// Test asks for the unused paths to be tested soon. While there is no connection it has no effect,
// since every dial then tries all paths.
func (r *Route) Test() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.testSoon = true
}

// Status returns the state of each path, best first.
func (r *Route) Status() (list []Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, kind := range r.cfg.Kinds {
		s := r.status[kind]
		s.Kind = kind
		s.InUse = kind == r.inUse && r.current.Context().Err() == nil && s.Failure == nil
		list = append(list, s)
	}
	return list
}

func (r *Route) recordAttempts(attempts ...attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range attempts {
		r.status[a.kind] = Status{Tested: time.Now(), Failure: a.failure}
	}
}

func (r *Route) otherKinds(except Kind) []Kind {
	return slices.DeleteFunc(slices.Clone(r.cfg.Kinds), func(k Kind) bool { return k == except })
}

// takeTestRequest reports whether [Route.Test] has asked for a test, and clears the request.
func (r *Route) takeTestRequest() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	asked := r.testSoon
	r.testSoon = false
	return asked
}

// preferForNextDial chooses the path that the next dial tries first.
func (r *Route) preferForNextDial(kind Kind) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next = kind
}

// updateReturnDelay doubles the time for which a stalled path is avoided. It resets that time if
// the connection had lasted longer than maxHold.
func (r *Route) updateReturnDelay(lasted time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hold = min(2*r.hold, maxHold)
	if lasted > maxHold {
		r.hold = firstReturn
	}
}
