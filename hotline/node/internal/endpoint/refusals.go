package endpoint

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/quic-go/quic-go"
)

// refusalMemory is how long a refusal counts. A node dials the others of its group more often.
const refusalMemory = 30 * time.Second

// watchForRefusal notes if a node of our group ends a connection because it does not know our key.
// In TLS 1.3 that happens after our dial has succeeded, so the node has proven its own key.
func (e *Endpoint) watchForRefusal(conn *quic.Conn, member string) {
	context.AfterFunc(conn.Context(), func() {
		why, ok := errors.AsType[*quic.TransportError](context.Cause(conn.Context()))
		if !ok || !why.Remote || !why.ErrorCode.IsCryptoError() {
			return
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		e.refusals[member] = time.Now()
	})
}

// RefusingNodes counts the nodes of our group that have lately refused this node's key.
func (e *Endpoint) RefusingNodes() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.refusals, func(_ string, at time.Time) bool { return time.Since(at) > refusalMemory })
	return len(e.refusals)
}
