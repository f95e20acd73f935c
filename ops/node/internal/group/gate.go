package group

import (
	"context"
	"sync"
	"time"
)

// Gate holds requests back until a new leader can handle them. The zero Gate is closed.
type Gate struct {
	mu     sync.Mutex
	open   bool
	opened chan struct{} // made by the first waiter, and closed by Open
}

// GateTimeout limits how long a request waits for a new leader.
const GateTimeout = 2 * time.Second

// Open lets waiting and future requests pass.
func (g *Gate) Open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened != nil {
		close(g.opened)
	}
	g.open, g.opened = true, nil
}

// Close makes future requests wait.
func (g *Gate) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open = false
}

// Await reports whether the gate is open, or opens within GateTimeout and before ctx ends.
func (g *Gate) Await(ctx context.Context) bool {
	g.mu.Lock()
	if g.open {
		g.mu.Unlock()
		return true
	}
	if g.opened == nil {
		g.opened = make(chan struct{})
	}
	opened := g.opened
	g.mu.Unlock()
	select {
	case <-opened:
		return true
	case <-ctx.Done():
	case <-time.After(GateTimeout):
	}
	return false
}
