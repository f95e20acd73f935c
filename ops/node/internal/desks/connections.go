package desks

import (
	"context"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Serve answers the requests on an officer's connection until the officer's key expires. If a new
// directory revokes the key, the endpoint closes the connection.
func (d *Dispatcher) Serve(ctx context.Context, conn *quic.Conn, o *hotline.Officer) {
	if t := d.Now(); o == nil || t < o.From || t >= o.Until {
		_ = conn.CloseWithError(desk.CloseDenied, "no officer in force")
		return
	}
	if !d.open.acquire(o.Key.ID()) {
		_ = conn.CloseWithError(desk.CloseBusy, "too many desks")
		return
	}
	defer d.open.release(o.Key.ID())
	leave := d.Visitors.enter(o.Name)
	defer leave()
	ctx, cancel := context.WithTimeout(ctx, time.Duration(min(o.Until-d.Now(), maxDeskTime))*time.Millisecond)
	defer cancel()
	desk.Serve(ctx, conn, desk.Officer{Name: o.Name, Roles: o.Roles, Key: o.Key.ID()}, d)
}

// maxDeskTime caps a connection's lifetime, in milliseconds, because a key that is valid for
// centuries would overflow time.Duration.
const maxDeskTime hotline.Time = 365 * 24 * 3600 * 1000

// maxDesksPerKey limits one officer's connections, so that one key cannot use up all slots.
const maxDesksPerKey = 16

// connLimiter limits officers' open connections, in total and per key.
type connLimiter struct {
	mu   sync.Mutex
	all  int
	byID map[keys.ID]int
}

// acquire takes a connection slot for key, and returns false if none is free.
func (l *connLimiter) acquire(key keys.ID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all >= hotline.MaxDeskConnections || l.byID[key] >= maxDesksPerKey {
		return false
	}
	if l.byID == nil {
		l.byID = map[keys.ID]int{}
	}
	l.all++
	l.byID[key]++
	return true
}

func (l *connLimiter) release(key keys.ID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all--
	if l.byID[key]--; l.byID[key] == 0 {
		delete(l.byID, key)
	}
}
