package node

import (
	"context"
	"sync"
	"time"
)

// gate holds back requests until this node is ready as leader. A request waits for gateWait,
// because a new leader may be about to open the gate.
type gate struct {
	mu    sync.Mutex
	ready chan struct{} // closed while the gate is open
}

// gateWait bounds the wait of a request for a new leader.
const gateWait = 2 * time.Second

func newGate() *gate { return &gate{ready: make(chan struct{})} }

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	select {
	case <-g.ready:
	default:
		close(g.ready)
	}
}

func (g *gate) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	select {
	case <-g.ready:
		g.ready = make(chan struct{})
	default:
	}
}

// await reports whether the gate is open, or opens within gateWait and ctx.
func (g *gate) await(ctx context.Context) bool {
	g.mu.Lock()
	ready := g.ready
	g.mu.Unlock()
	limit := time.NewTimer(gateWait)
	defer limit.Stop()
	select {
	case <-ready:
		return true
	case <-ctx.Done():
	case <-limit.C:
	}
	return false
}
