package guard

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

const (
	// holdLimit is the longest wait for the peers' hellos. After it we would rather fork than not
	// warn.
	holdLimit = 3 * time.Second
	// lostLinesPause limits the waits for lost lines, because a peer can close its line at will.
	lostLinesPause = time.Minute
	// leastJump is more than a time service steps a running clock.
	leastJump = 10 * time.Second
)

// Hold delays this node's signatures while it may have gone back in time without knowing (SPEC §7.5
// rule 15). A snapshot of a disk comes with a start. A snapshot with the machine's memory comes
// with a jump of the clock, or with the loss of all connections, which the peers have long closed.
//
// Only a signature that leaves makes a fork, so commits do not wait. Set the exported fields, and
// then call Start.
type Hold struct {
	Peers func() []link.Peer
	// Clocks reads the machine's wall clock, with its jumps, and the monotonic one.
	Clocks func() (wall time.Time, uptime time.Duration)
	// Reconnect makes the peers say hello again. It must not block.
	Reconnect func()

	mu        sync.Mutex
	booted    time.Time     // wall time less uptime; it changes when the wall clock jumps
	linesLost time.Time     // when lost lines have last begun a wait
	until     time.Time     // end of the newest wait
	over      chan struct{} // closed when all peers have answered before that
	// awaited holds each peer that has not answered, with its nodes that still might.
	awaited map[hotline.Party][]hotline.Node
}

// Start begins the wait of a node that starts. Call it when the node begins to dial.
func (h *Hold) Start() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.booted = h.readBootTime()
	h.begin()
}

func (h *Hold) readBootTime() time.Time {
	wall, uptime := h.Clocks()
	return wall.Add(-uptime)
}

// isWaiting reports whether signatures are held back. The caller holds h.mu.
func (h *Hold) isWaiting() bool { return len(h.awaited) > 0 && time.Now().Before(h.until) }

// begin forgets all earlier hellos. A wait that is under way keeps its end, so that no signature is
// delayed for longer than holdLimit. The caller holds h.mu.
func (h *Hold) begin() {
	if !h.isWaiting() {
		h.until, h.over = time.Now().Add(holdLimit), make(chan struct{})
	}
	h.awaited = map[hotline.Party][]hotline.Node{}
	for _, p := range h.Peers() {
		if len(p.Nodes) > 0 {
			h.awaited[p.Party] = slices.Clone(p.Nodes)
		}
	}
}

// NoteLostLines begins a wait after the last line has closed, unless that has happened lately.
func (h *Hold) NoteLostLines() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isWaiting() || time.Since(h.linesLost) < lostLinesPause {
		return
	}
	h.linesLost = time.Now()
	h.begin()
}

// CheckClock begins a wait if the wall clock has jumped. Call it regularly, so that the wait is
// over before anybody wants a signature.
func (h *Hold) CheckClock() {
	h.mu.Lock()
	defer h.mu.Unlock()
	before := h.booted
	h.booted = h.readBootTime()
	if h.booted.Sub(before).Abs() > leastJump {
		h.begin()
		h.Reconnect()
	}
}

// NoteHello counts a hello, which [Heads] must have seen before. A party has answered with a
// hello that is sure. So it has if none of its nodes names a head: some programs never do.
func (h *Hold) NoteHello(from hotline.Party, hello *link.Hello) {
	h.mu.Lock()
	defer h.mu.Unlock()
	nodes, isAwaited := h.awaited[from]
	if !isAwaited {
		return
	}

	if hello.Head == nil {
		nodes = slices.DeleteFunc(nodes, func(n hotline.Node) bool { return n.Name == hello.Node })
	}
	if hello.Unsure && len(nodes) > 0 {
		h.awaited[from] = nodes
		return
	}
	delete(h.awaited, from)
	if len(h.awaited) == 0 {
		close(h.over)
	}
}

// Await returns when signatures are no longer held back, after holdLimit at the latest. It fails
// only if ctx ends first. Ask [Heads.MaySign] afterwards whether the node may sign.
func (h *Hold) Await(ctx context.Context) error {
	h.CheckClock()
	h.mu.Lock()
	isWaiting, until, over := h.isWaiting(), h.until, h.over
	h.mu.Unlock()
	if !isWaiting {
		return nil
	}

	select {
	case <-over:
	case <-time.After(time.Until(until)):
	case <-ctx.Done():
		return hotline.Refuse(hotline.CodeBusy, "this node still waits for the other parties: ask again in a moment")
	}
	return nil
}
