package transport

import (
	"context"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/timing"
)

// A fallback works, so the return to a better path is never worth an exchange: a connection that is
// never idle stays where it is.

// idleFor returns how long there has been no exchange that a move would disturb. On a narrow line
// the handshake would also hold up those of the node's connections to us.
func (w *pathWatcher) idleFor() time.Duration {
	idle := Shaped(w.conn).IdleFor()
	if inbound := w.route.cfg.InboundIdleFor; inbound != nil && w.isNarrow() {
		return min(idle, inbound())
	}
	return idle
}

// isIdle reports whether the last answer has had time to arrive. A narrow line must pause for
// longer, since statements come in bursts and a handshake cannot be taken back out of a modem.
func (w *pathWatcher) isIdle() bool {
	return w.idleFor() > w.conn.ConnectionStats().SmoothedRTT+Shaped(w.conn).TransmissionTime(2*handshakeBytes)
}

// returnToPath dials a better path while the connection stays in use, and reports whether the node
// proved its key there. The new connection takes over only if no exchange has begun meanwhile. That
// is decided before we show our key, because the node then closes the old connection.
func (w *pathWatcher) returnToPath(ctx context.Context, kind Kind) bool {
	if Shaped(w.conn) == nil {
		w.awaitTrafficPause(ctx)
	}
	if ctx.Err() != nil || !w.isIdle() {
		return false
	}
	begun := time.Now()
	undisturbed := func() bool { return time.Since(begun) <= w.idleFor() }
	// The dial must outlast ctx if we close the old connection ourselves.
	dialling, abandon := context.WithTimeout(w.route.dialer.ctx, w.handshakeTimeout())
	var guard sync.WaitGroup
	defer guard.Wait()
	defer abandon()
	detach := context.AfterFunc(ctx, abandon)
	defer detach()
	if w.isNarrow() {
		guard.Go(func() {
			for undisturbed() && timing.Sleep(dialling, pollInterval/5) {
			}
			abandon()
		})
	}
	opening := make(chan *quic.Conn)
	defer close(opening)
	race := &dialRace{dialer: w.route.dialer, target: w.target, connect: true, confirm: func() bool {
		if !undisturbed() || !detach() {
			return false
		}
		w.moveToPath(kind, opening)
		return true
	}}
	conn, attempts := race.run(dialling, []Kind{kind})
	proved := race.winner.Load() != nil
	switch {
	case proved:
		w.route.recordAttempts(attempt{kind: kind})
	case dialling.Err() != context.Canceled: // an abandoned dial shows nothing
		w.route.recordAttempts(attempts...)
	}
	if conn != nil {
		w.handOver(conn, opening)
	}
	return proved
}

// handOver passes a connection to the owner's next dial, or closes it if none comes.
func (w *pathWatcher) handOver(conn *quic.Conn, opening chan<- *quic.Conn) {
	ctx, cancel := context.WithTimeout(w.route.dialer.ctx, maxHandover)
	defer cancel()
	select {
	case opening <- conn:
	case <-ctx.Done():
		_ = conn.CloseWithError(w.route.cfg.Moved, "") // an error means that it is closed already
	}
}

// awaitTrafficPause waits for a pause in the packets of a connection whose exchanges are not
// counted, such as one within our group.
func (w *pathWatcher) awaitTrafficPause(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maxQuietWait)
	defer cancel()
	for {
		before := w.conn.ConnectionStats()
		if !timing.Sleep(ctx, pollInterval/5+before.SmoothedRTT) ||
			w.conn.ConnectionStats().PacketsSent == before.PacketsSent {
			return
		}
	}
}
