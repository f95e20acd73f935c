package desk

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/elapsed"
)

// This file makes up for a desk or a node that speaks only ALPN, and so knows no Reply.Stale.

// marksStale reports whether both ends of a connection know Reply.Stale.
func marksStale(conn *quic.Conn) bool { return conn.ConnectionState().TLS.NegotiatedProtocol == ALPN2 }

func (c *quicTransport) isAtOlderNode() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.conn != nil && !marksStale(c.conn)
}

// olderNodeTrust is how long a status that names a leader vouches for an older node's other
// answers.
const olderNodeTrust = time.Second

// leaderSeen says when the older node at a connection last named a leader.
type leaderSeen struct {
	conn *quic.Conn
	at   time.Time
}

// sendAndMarkReplies is sendAndStreamReplies, but sets Reply.Stale for an older node that has no
// leader or is still joining. Only its status tells that, so the status is requested concurrently
// with any other read.
func (c *quicTransport) sendAndMarkReplies(ctx context.Context, conn *quic.Conn, req *Request,
	fn func(*Reply) error) error {
	seen := c.leaderSeen.Load()
	switch {
	case marksStale(conn) || req.Changes():
		return sendAndStreamReplies(ctx, conn, req, fn)
	case req.Status != nil:
		return sendAndStreamReplies(ctx, conn, req, func(r *Reply) error {
			if v := r.Status; v != nil && (v.Leader == "" || !slices.Contains(v.Voters, v.Node)) {
				r.Stale = NewStale(v.Node, v.Time, v.Clock)
				c.leaderSeen.Store(nil)
			} else {
				c.leaderSeen.Store(&leaderSeen{conn, time.Now()})
			}
			return fn(r)
		})
	case seen != nil && seen.conn == conn && elapsed.Since(seen.at) < olderNodeTrust:
		return sendAndStreamReplies(ctx, conn, req, fn)
	}
	var stale *Stale
	var probeErr error
	var probing sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	defer probing.Wait()
	defer cancel()
	probing.Go(func() { stale, probeErr = c.probe(ctx, conn) })
	empty := true
	mark := func(r *Reply) error {
		if probing.Wait(); probeErr != nil {
			return probeErr
		}
		r.Stale, empty = stale, false
		return fn(r)
	}
	if err := sendAndStreamReplies(ctx, conn, req, mark); err != nil || !empty {
		return err
	}
	if probing.Wait(); stale == nil {
		return probeErr
	}
	return mark(new(Reply))
}

// olderDesk is what a node knows about a desk that would take a stale answer for a current one.
// Such a desk goes to the next node if a stream ends without a reply, so the node turns it away.
// But it must get a status when no node has a leader, so the next node answers. That node can tell:
// a session begins with a request for documents, and a desk that fails over with any other.
type olderDesk struct {
	first      sync.Once
	failedOver atomic.Bool // until this node gives a current answer
}

func (d *olderDesk) noteRequest(req *Request) {
	d.first.Do(func() { d.failedOver.Store(req.Documents == nil) })
}

// adapt returns the reply in a form that the desk can read, or nil if there is nothing to send, or
// the error to end the request with.
func (d *olderDesk) adapt(req *Request, r *Reply) (*Reply, error) {
	switch {
	case r.Stale == nil:
		if r.Code == "" {
			d.failedOver.Store(false)
		}
		return r, nil
	case req.Documents == nil && !d.failedOver.Load():
		return nil, errCut
	case req.copiesLog():
		return nil, hotline.Refuse(hotline.CodeNotLeader,
			"node %s is not up to date with a leader; only a newer hotline can copy what it holds", r.Stale.Node)
	case r.isOnlyMark():
		return nil, nil
	}
	plain := *r
	plain.Stale = nil
	return &plain, nil
}
