package desk

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
)

// Stale marks the answer of a node that cannot confirm that it holds all that its group has
// committed. The node is cut off, removed or still catching up, has an old disk, or the group has
// no leader.
type Stale struct {
	Node string `cbor:"1,keyasint" json:"node"`
	// AsOf is the latest time at which the node is known to have been current, or 0 if it holds
	// nothing yet, or lacks entries that another party has seen.
	AsOf hotline.Time `cbor:"2,keyasint" json:"as_of"`
	// Age is the time since AsOf in milliseconds, by the node's clock.
	Age uint64 `cbor:"3,keyasint" json:"age_ms"`
}

// NewStale returns the mark of a node that was last current at asOf, and whose clock shows now.
func NewStale(node string, asOf, now hotline.Time) *Stale {
	s := &Stale{Node: node, AsOf: asOf}
	if asOf > 0 && now > asOf {
		s.Age = uint64(now - asOf)
	}
	return s
}

// refusal is the error of a request for which a stale answer is of no use.
func (s *Stale) refusal() error {
	holds := "nothing yet, or lacks part of the log"
	if s.AsOf > 0 {
		holds = fmt.Sprintf("the state of %v ago", (time.Duration(s.Age) * time.Millisecond).Round(time.Second))
	}
	return hotline.Refuse(hotline.CodeNotLeader,
		"no node within reach is up to date with a leader; node %s holds %s", s.Node, holds)
}

// staleRecord holds the oldest stale answer to the requests of one context.
type staleRecord struct {
	mu     sync.Mutex
	oldest *Stale

	parent  *staleRecord // of the enclosing context, or nil
	changed atomic.Bool
}

type staleRecordKey struct{}

// TrackStale returns a context that records the stale answers to the requests made with it, for
// [StaleAnswer]. Use one for all the requests behind one result, such as a command's output. Its
// stale answers do not reach a parent context.
func TrackStale(ctx context.Context) context.Context {
	parent, _ := ctx.Value(staleRecordKey{}).(*staleRecord)
	return context.WithValue(ctx, staleRecordKey{}, &staleRecord{parent: parent})
}

// MayHaveChanged reports whether a request that changes the group was sent with ctx, or with a
// context made from it. ctx must come from [TrackStale].
func MayHaveChanged(ctx context.Context) bool {
	r, tracked := ctx.Value(staleRecordKey{}).(*staleRecord)
	return tracked && r.changed.Load()
}

// noteChange records for [MayHaveChanged] that a change is about to be sent.
func noteChange(ctx context.Context) {
	for r, _ := ctx.Value(staleRecordKey{}).(*staleRecord); r != nil; r = r.parent {
		r.changed.Store(true)
	}
}

// StaleAnswer returns the mark of the oldest stale answer that ctx has recorded since the group
// last confirmed a change made with it, or nil.
func StaleAnswer(ctx context.Context) *Stale {
	r, ok := ctx.Value(staleRecordKey{}).(*staleRecord)
	if !ok {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.oldest
}

// acceptReply records a reply that is about to reach the caller. It refuses a stale watch, on which
// no alarm would arrive, and a stale copy of the log unless the caller tracks stale answers.
func acceptReply(ctx context.Context, req *Request, reply *Reply) error {
	r, tracked := ctx.Value(staleRecordKey{}).(*staleRecord)
	s := reply.Stale
	if s != nil && (req.Watch != nil || req.copiesLog() && !tracked) {
		return s.refusal()
	}
	if !tracked {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if req.Changes() || s != nil && (r.oldest == nil || s.AsOf <= r.oldest.AsOf) {
		r.oldest = s
	}
	return nil
}

// isOnlyMark reports whether the reply holds nothing but Stale. It stands for an empty stream.
func (r *Reply) isOnlyMark() bool {
	return r.Stale != nil && *r == Reply{Version: r.Version, Stale: r.Stale}
}

// copiesLog reports whether the answer is kept as a complete copy of the log.
func (r *Request) copiesLog() bool { return r.Backup != nil || r.Export != nil }
