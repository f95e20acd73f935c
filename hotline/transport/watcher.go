package transport

import (
	"context"
	"slices"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/timing"
)

// pathWatcher looks after one connection of a Route. It leaves a path that has stalled, returns to
// a better one, and tests the others, so that a broken fallback is found before it is needed.
type pathWatcher struct {
	route  *Route
	target Target
	conn   *quic.Conn
	kind   Kind
	opened time.Time

	stall       stallDetector
	stalled     bool
	returnPause time.Duration
}

func (w *pathWatcher) run() {
	ctx, cancel := context.WithCancel(w.conn.Context())
	defer cancel()
	defer context.AfterFunc(w.route.dialer.ctx, cancel)()
	others := w.route.pathKindsExcept(w.kind)
	better := w.route.cfg.Kinds[:slices.Index(w.route.cfg.Kinds, w.kind)]
	returnAt, testAt := w.opened.Add(w.returnPause), w.opened.Add(firstTest)
	var tried time.Time // when other paths were last tried
	for timing.Sleep(ctx, pollInterval) {
		now := time.Now()
		stalled := w.checkStall(now)
		switch {
		case stalled && w.route.cfg.Bypassed != nil && w.route.cfg.Bypassed():
			w.leaveStalledPath("")
		case now.Sub(tried) < testPause:
			continue
		case stalled:
			if kind := w.probePaths(ctx, others...); kind != "" && w.checkStall(time.Now()) {
				w.leaveStalledPath(kind)
			}
		case len(better) > 0 && now.After(returnAt) && w.isIdle():
			if !slices.ContainsFunc(better, func(kind Kind) bool { return w.returnToPath(ctx, kind) }) {
				w.returnPause = min(2*w.returnPause, max(maxReturn, w.returnPause))
				returnAt = time.Now().Add(w.returnPause)
			}
		case w.route.takePathTestRequest() || isPathTestDue(now.Sub(testAt), Shaped(w.conn).NarrowLineInUse()):
			if w.kind == Proxy {
				w.testProxyInUse(ctx)
			}
			for _, kind := range others {
				// UDP has no test without a handshake, so a narrow line leaves it to returnToPath.
				mayWork := kind == UDP && w.isNarrow() || w.probePaths(ctx, kind) != ""
				if mayWork && slices.Contains(better, kind) && w.returnPause <= maxReturn {
					returnAt = now
				}
			}
			testAt = now.Add(testInterval)
		default:
			continue
		}
		tried = time.Now()
	}
}

// isPathTestDue reports whether a routine test of the unused paths should begin, overdue after its
// time. It waits while a narrow line is busy: TCP would repeat its SYN for as long as that is
// queued, and take seconds from a FLASH.
func isPathTestDue(overdue time.Duration, lineBusy bool) bool {
	return overdue > 0 && !lineBusy || overdue > maxTestDelay
}

// checkStall reports whether the connection has stalled, and records each change.
func (w *pathWatcher) checkStall(now time.Time) bool {
	stalled := w.stall.detectStall(w.conn.ConnectionStats(), now)
	if answers := w.route.cfg.Answers; stalled && answers != nil && w.isNarrow() {
		// On a narrow line our packets may just be queued behind those of another connection.
		stalled = !answers()
	}
	if stalled != w.stalled {
		a := attempt{kind: w.kind}
		if w.stalled = stalled; stalled {
			a.failure = &Failure{Cause: NoAnswer}
		}
		w.route.recordAttempts(a)
	}
	return stalled
}

func (w *pathWatcher) isNarrow() bool { return Shaped(w.conn).TransmissionTime(1) > 0 }

// handshakeTimeout limits a handshake that is made while the connection is open.
func (w *pathWatcher) handshakeTimeout() time.Duration {
	usual := max(minTestTimeout, 10*w.conn.ConnectionStats().SmoothedRTT)
	return min(usual+Shaped(w.conn).TransmissionTime(handshakeBytes), maxTestTimeout)
}

// probePaths returns the first of the paths that passes a test, or "".
func (w *pathWatcher) probePaths(ctx context.Context, kinds ...Kind) Kind {
	test := &dialRace{dialer: w.route.dialer, target: w.target}
	if w.isNarrow() {
		test.skipHandshake = true // on a narrow line it would hold up a FLASH for seconds
	} else {
		test.target.QUIC = w.target.QUIC.Clone()
		test.target.QUIC.Tracer = nil // a broken path would make the line look lossy
	}
	limited, cancel := context.WithTimeout(ctx, w.handshakeTimeout())
	defer cancel()
	_, attempts := test.run(limited, kinds)
	if ctx.Err() != nil {
		return "" // the test was cut short and shows nothing
	}
	w.route.recordAttempts(attempts...)
	if last := attempts[len(attempts)-1]; last.failure == nil {
		return last.kind
	}
	return ""
}

// testProxyInUse asks the proxy for a new tunnel. The open one outlives a change of the proxy's
// password or rules, which would otherwise be noticed only when the line is lost.
func (w *pathWatcher) testProxyInUse(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, w.handshakeTimeout())
	defer cancel()
	d, a := w.route.dialer, attempt{kind: Proxy}
	if tunnel, err := dialProxy(limited, d.proxy, w.target.Addr); err == nil {
		_ = tunnel.Close() // nothing was sent
	} else if f := d.failureOf(Proxy, err); f.blamesProxy() {
		a.failure = f
	}
	if ctx.Err() == nil {
		w.route.recordAttempts(a)
	}
}

// leaveStalledPath moves a stalled connection to another path, and delays the return to the stalled
// one.
func (w *pathWatcher) leaveStalledPath(to Kind) {
	w.route.updateStalledPathBackoff(time.Since(w.opened))
	w.moveToPath(to, nil)
}

// moveToPath closes the connection, so that its owner dials again and tries the given path first.
func (w *pathWatcher) moveToPath(to Kind, opening <-chan *quic.Conn) {
	w.route.preferForNextDial(to, opening)
	_ = w.conn.CloseWithError(w.route.cfg.Moved, "") // an error means that it is closed already
}

// stallDetector notices that a path has stopped carrying packets, long before the idle timeout.
type stallDetector struct {
	received, sent uint64    // the connection's counts when a packet last arrived
	since          time.Time // when unanswered packets were first seen; zero if there are none
}

// detectStall reports whether packets have gone unanswered for several round trips. One unanswered
// packet means nothing, because an acknowledgement is not acknowledged; QUIC repeats all others.
func (d *stallDetector) detectStall(s quic.ConnectionStats, now time.Time) bool {
	switch {
	case s.PacketsReceived != d.received:
		*d = stallDetector{received: s.PacketsReceived, sent: s.PacketsSent}
	case s.PacketsSent-d.sent < 2:
	case d.since.IsZero():
		d.since = now
	default:
		return now.Sub(d.since) >= max(pollInterval, 4*(s.SmoothedRTT+s.MeanDeviation))
	}
	return false
}
