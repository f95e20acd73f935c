package transport

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/timing"
)

const (
	// headStart is how long a path is tried alone before the next one is tried too.
	headStart = 300 * time.Millisecond
	// A dial may wait long for a silent path, since the line may be narrow. Meanwhile that path is
	// reported as silent after slowDial, and a path that has failed is tried again at this
	// interval.
	slowDial = 3 * time.Second
	// lateConnect is the earliest time in a race at which TCP repeats a lost SYN.
	lateConnect = headStart + time.Second
)

// errLineReturned ends a race in which TCP has connected first, so that UDP gets a fresh start.
var errLineReturned = errors.New("the node may have become reachable during the dial")

// dialRace tries several paths to a node.
//
// It is decided when the node has proved its key, before we show ours. Only the winner goes on,
// since the node would take a second connection for the replacement of the first. Unless connect is
// set the winner stops there too, which tests a path without disturbing any connection.
type dialRace struct {
	dialer  *Dialer
	target  Target
	connect bool
	report  func(...attempt) // if set, receives failures while the race is still open
	// confirm, if set, is asked before the winner goes on. The winner stops if it returns false.
	confirm func() bool
	// skipHandshake makes a test of TCP or the proxy pass as soon as TCP has connected.
	skipHandshake bool
	// udpAnswers, if set, reports whether the node acknowledges our UDP packets.
	udpAnswers func() bool
	// restart, if not nil, cancels this race with a cause that makes the Route start a new one.
	restart context.CancelCauseFunc

	begun     time.Time
	winner    atomic.Pointer[attempt]
	conn      *quic.Conn
	undecided context.Context // ends when one path has won
	decide    context.CancelFunc
	waiting   context.Context // ends when one path has won, or each has failed once
	udpOpen   atomic.Bool     // whether a handshake over UDP is under way
}

// run starts the paths in order, each after headStart or as soon as the one before has failed. It
// returns the outcomes in that order, ending with the winner's if there is one.
func (r *dialRace) run(ctx context.Context, kinds []Kind) (*quic.Conn, []attempt) {
	r.begun = time.Now()
	r.undecided, r.decide = context.WithCancel(ctx)
	defer r.decide()
	waiting, giveUp := context.WithCancel(r.undecided)
	r.waiting = waiting
	var all, firstTries sync.WaitGroup
	attempts := make([]attempt, 0, len(kinds))
	for i, kind := range kinds {
		attempts = append(attempts, attempt{kind: kind})
		a := &attempts[i]
		first, endFirst := context.WithCancel(r.undecided)
		firstTries.Add(1)
		all.Go(func() {
			r.tryPathAndReportDelay(ctx, a)
			endFirst()
			firstTries.Done()
			for r.connect && timing.Sleep(r.waiting, slowDial) {
				r.tryPath(ctx, r.waiting, a)
			}
		})
		if i < len(kinds)-1 {
			timing.Sleep(first, headStart)
		}
		if r.undecided.Err() != nil {
			break
		}
	}
	firstTries.Wait()
	giveUp()
	all.Wait()
	for i := range attempts {
		if &attempts[i] == r.winner.Load() {
			return r.conn, attempts[:i+1]
		}
	}
	return nil, attempts
}

// tryPathAndReportDelay makes the first attempt on a path, and reports it as silent if that takes
// long.
func (r *dialRace) tryPathAndReportDelay(ctx context.Context, a *attempt) {
	if r.report != nil {
		silent := attempt{a.kind, &Failure{Cause: NoAnswer}}
		defer time.AfterFunc(slowDial, func() { r.report(silent) }).Stop()
	}
	r.tryPath(ctx, r.undecided, a)
}

// tryPath dials over a's path and stores the outcome in a. The dial is abandoned when raceCtx ends,
// unless it has won.
func (r *dialRace) tryPath(ctx, raceCtx context.Context, a *attempt) {
	ctx, abandon := context.WithCancel(ctx)
	defer abandon()
	won := func() bool { return r.winner.Load() == a }
	defer context.AfterFunc(raceCtx, func() {
		if !won() {
			abandon()
		}
	})()
	conn, err := r.dialPath(ctx, a.kind, func() bool {
		r.winner.CompareAndSwap(nil, a)
		r.decide()
		return r.connect && won() && (r.confirm == nil || r.confirm())
	})
	switch {
	case err == nil:
		r.conn, a.failure = conn, nil
	case won() && !r.connect:
	case raceCtx.Err() == nil && ctx.Err() == nil:
		a.failure = r.dialer.failureOf(a.kind, err)
		if r.report != nil {
			r.report(*a)
		}
	case a.failure == nil || won(): // an abandoned retry keeps the earlier cause
		a.failure = r.dialer.failureOf(a.kind, err)
	}
}

// dialPath dials over one path. It calls shouldFinishHandshake once the node has proved its key,
// and abandons the handshake if that returns false.
func (r *dialRace) dialPath(ctx context.Context, kind Kind, shouldFinishHandshake func() bool) (*quic.Conn, error) {
	addr, err := net.ResolveUDPAddr("udp", r.target.Addr)
	if err != nil {
		return nil, err
	}
	if kind == UDP {
		if r.dialer.NoUDP != nil {
			return nil, r.dialer.NoUDP
		}
		r.udpOpen.Store(true)
		defer r.udpOpen.Store(false)
		return r.dialer.udp.Dial(ctx, addr, r.target.clientTLS(shouldFinishHandshake), r.target.QUIC)
	}
	tcp, err := r.dialTCPIfUDPStalls(ctx, kind, addr)
	if err != nil {
		return nil, err
	}
	if r.skipHandshake {
		shouldFinishHandshake()
		return nil, errors.Join(errEnough, tcp.Close())
	}
	return r.dialer.dialQUICOverTCP(ctx, tcp, addr, r.target.clientTLS(shouldFinishHandshake), r.target.QUIC)
}

// dialTCPIfUDPStalls returns a TCP connection once it is clear that UDP makes no progress, because
// a narrow line has no room for two handshakes.
//
// No timeout can tell a blocked path from a narrow one, but the order of packets can: the SYN
// follows the first UDP packets through the same queues, so their acknowledgement arrives before
// TCP has connected. That does not hold if the line was down when they were sent, which looks the
// same. So the first connection restarts the race, unless UDP has just failed for a known reason.
func (r *dialRace) dialTCPIfUDPStalls(ctx context.Context, kind Kind, addr net.Addr) (net.Conn, error) {
	udpProgresses := func() bool { return r.udpAnswers != nil && r.udpOpen.Load() && r.udpAnswers() }
	for repeated := false; ; repeated = true {
		for udpProgresses() {
			if !timing.Sleep(ctx, headStart) {
				return nil, ctx.Err()
			}
		}
		begun := time.Now()
		tcp, err := r.dialer.dialTCPOrProxy(ctx, kind, addr)
		yield := udpProgresses()
		unsure := r.restart != nil && (r.udpOpen.Load() || time.Since(r.begun) > lateConnect)
		if err != nil || !yield && !unsure {
			return tcp, err
		}
		_ = tcp.Close() // nothing was sent
		// During a slow connect QUIC may have sent packets that are still queued. A second
		// connect waits behind them.
		if !yield && (repeated || time.Since(begun) < lateConnect) {
			r.restart(errLineReturned)
			return nil, ctx.Err()
		}
	}
}
