package transport

import (
	"context"
	"errors"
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
	// maxTestDelay limits how long a routine test waits for a pause on a narrow line.
	maxTestDelay = 15 * time.Minute
	// The test of a path times out after ten round trips, but within these limits.
	minTestTimeout = 3 * time.Second
	maxTestTimeout = time.Minute
	// handshakeBytes is about what a handshake sends in both directions, with a retransmission.
	handshakeBytes = 8 << 10
	// maxQuietWait limits how long a move to a better path waits for a pause in the packets of a
	// connection whose exchanges are not counted.
	maxQuietWait = 5 * time.Second
	// maxHandover is how long a connection over a better path waits for its owner to dial again.
	maxHandover = 5 * time.Second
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
	// Answers, if set, reports whether the node has acknowledged a packet lately. While it does so
	// during a handshake over UDP, the other paths wait.
	Answers func() bool
	// InboundIdleFor, if set, returns how long the node's connections to us have had no exchange.
	InboundIdleFor func() time.Duration
	Log            *slog.Logger
}

// Route keeps the connections to one node on the best path that works, and remembers how each path
// has fared. It is safe for concurrent use.
type Route struct {
	cfg    RouteConfig
	dialer *Dialer

	mu      sync.Mutex
	status  map[Kind]Status
	current *quic.Conn // the newest connection, possibly closed
	inUse   Kind       // the path of the newest connection
	next    Kind       // the path that the next dial tries first; "" for the best
	// opening, if set, brings the next dial a connection over next, or is closed without one.
	opening  <-chan *quic.Conn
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
		kinds = append([]Kind{r.next}, r.pathKindsExcept(r.next)...)
	}
	opening := r.opening
	r.next, r.opening = "", nil
	r.mu.Unlock()
	target := r.cfg.Target
	target.QUIC = conf
	if opening != nil {
		select {
		case conn, ok := <-opening:
			if ok {
				r.useConn(conn, kinds[0], target)
				return conn, nil
			}
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	conn, attempts, err := r.runRace(ctx, target, kinds, r.cfg.Answers != nil && kinds[0] == UDP)
	if errors.Is(err, errLineReturned) {
		conn, attempts, _ = r.runRace(ctx, target, kinds, false)
	}
	r.recordAttempts(attempts...)
	if conn == nil {
		return nil, dialError(attempts)
	}
	r.useConn(conn, attempts[len(attempts)-1].kind, target)
	return conn, nil
}

// useConn makes conn the current connection, and starts to watch it.
func (r *Route) useConn(conn *quic.Conn, kind Kind, target Target) {
	r.mu.Lock()
	before, hold := r.inUse, r.hold
	r.current, r.inUse = conn, kind
	for _, worse := range r.cfg.Kinds[slices.Index(r.cfg.Kinds, kind)+1:] {
		if f := r.status[worse].Failure; f != nil && f.Cause == NoAnswer {
			delete(r.status, worse) // it may only have waited for the winner
		}
	}
	r.mu.Unlock()
	if kind != before && (before != "" || kind != UDP) {
		r.cfg.Log.Info("the connection uses another path", "path", kind)
	}
	if len(r.cfg.Kinds) > 1 {
		w := &pathWatcher{route: r, target: target, conn: conn, kind: kind, opened: time.Now(), returnPause: hold}
		r.dialer.startGoroutine(w.run)
	}
}

// runRace races the paths once, for as long as QUIC allows a handshake. If there is no connection,
// the error says why the race was cut short, if it was.
func (r *Route) runRace(ctx context.Context, target Target, kinds []Kind,
	allowRaceRestart bool) (*quic.Conn, []attempt, error) {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	if idle := target.QUIC.HandshakeIdleTimeout; idle > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 2*idle)
		defer cancel()
	}
	race := &dialRace{dialer: r.dialer, target: target, connect: true, report: r.recordAttempts,
		udpAnswers: r.cfg.Answers}
	if allowRaceRestart {
		race.restart = end
	}
	conn, attempts := race.run(ctx, kinds)
	if conn != nil {
		return conn, attempts, nil
	}
	return nil, attempts, context.Cause(ctx)
}

// RequestPathTest asks for the unused paths, and a proxy in use, to be tested soon. While there is
// no connection it has no effect, since every dial then tries all paths.
func (r *Route) RequestPathTest() {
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

// ProxyFault returns the failure of the path through the proxy, or nil if it works or the node may
// be to blame.
func (r *Route) ProxyFault() *Failure {
	r.mu.Lock()
	defer r.mu.Unlock()
	f, direct := r.status[Proxy].Failure, r.status[TCP]
	tcpWorks := !direct.Tested.IsZero() && direct.Failure == nil
	// A node that hangs up on us does so without the proxy too.
	if f != nil && (tcpWorks || f.blamesProxy() || f.Cause == ProxyCut && !direct.Failure.brokeStream()) {
		return f
	}
	return nil
}

func (r *Route) recordAttempts(attempts ...attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range attempts {
		r.status[a.kind] = Status{Tested: time.Now(), Failure: a.failure}
	}
}

func (r *Route) pathKindsExcept(except Kind) []Kind {
	return slices.DeleteFunc(slices.Clone(r.cfg.Kinds), func(k Kind) bool { return k == except })
}

// takePathTestRequest reports whether [Route.RequestPathTest] has asked for a test, and clears the
// request.
func (r *Route) takePathTestRequest() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	asked := r.testSoon
	r.testSoon = false
	return asked
}

// preferForNextDial chooses the path that the next dial tries first. If opening is not nil, that
// path is being dialled already.
func (r *Route) preferForNextDial(kind Kind, opening <-chan *quic.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next, r.opening = kind, opening
}

// updateStalledPathBackoff doubles the time for which a stalled path is avoided. It resets that
// time if the connection had lasted longer than maxHold.
func (r *Route) updateStalledPathBackoff(lasted time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hold = min(2*r.hold, maxHold)
	if lasted > maxHold {
		r.hold = firstReturn
	}
}
