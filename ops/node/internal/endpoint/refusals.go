package endpoint

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/timing"
)

// refusalMemory is how long a refusal counts. A node dials the others of its group more often.
const refusalMemory = 30 * time.Second

// watchForRefusal notes if a node of our group ends a connection because it does not know our key.
// In TLS 1.3 that happens after our dial has succeeded, so the node has proven its own key.
func (e *Endpoint) watchForRefusal(conn *quic.Conn, member string) {
	context.AfterFunc(conn.Context(), func() {
		if !wasRefused(conn) {
			return
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		e.refusals[member] = time.Now()
	})
}

func wasRefused(conn *quic.Conn) bool {
	why, ok := errors.AsType[*quic.TransportError](context.Cause(conn.Context()))
	return ok && why.Remote && why.ErrorCode.IsCryptoError()
}

// refusalWait is how long after a dial the other node's refusal may arrive.
const refusalWait = time.Second

var errKeyRefused = errors.New("it refuses this node's key, which its directory does not list")

// Try returns why this node cannot talk to a node of its group, or nil if it can. The other node
// may refuse our key after the dial has succeeded, so Try waits a moment for that. Such a refusal
// is not counted in RefusingNodes.
func (g GroupNetwork) Try(ctx context.Context, member string) error {
	conn, _, err := g.connect(ctx, member)
	if err != nil {
		return err
	}
	timing.Sleep(conn.Context(), refusalWait)
	if wasRefused(conn) {
		return errKeyRefused
	}
	return conn.CloseWithError(0, "") // a normal close
}

// RefusingNodes counts the nodes of our group that have lately refused this node's key.
func (e *Endpoint) RefusingNodes() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.refusals, func(_ string, at time.Time) bool { return time.Since(at) > refusalMemory })
	return len(e.refusals)
}
