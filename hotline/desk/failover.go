package desk

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
)

// searchPause is how long a client accepts stale answers after it has found no current node.
// Without it, each request of a command would wait for the dead nodes again.
const searchPause = 3 * time.Second

// vainSearch is a search that has found no current node.
type vainSearch struct {
	ended  time.Time
	newest hotline.Time // the latest Stale.AsOf that it has seen
}

// sawNewerThan reports whether the search has seen a better node than one with the mark s. A client
// can be left at a worse one by a refusal, which has no mark, or by a retry at the next node.
func (v vainSearch) sawNewerThan(s *Stale) bool { return s != nil && s.AsOf < v.newest }

// errMoved means that the client has moved to a better node, and the request must be sent again.
var errMoved = errors.New("the node is not current")

// exchange sends a request on conn and calls fn for each reply. It is the one place that keeps a
// stale answer from passing for a current one (SPEC §12.4). If the first reply to a read is
// stale, or says that the node cannot answer yet, and mayMove is set, exchange looks for a better
// node. If it finds one, it returns errMoved without having called fn.
//
// It also looks if the node does not know our key, which may be newer than the node's disk. Only a
// current node is better then: any other may not have heard that the key was removed.
func (c *quicTransport) exchange(ctx context.Context, conn *quic.Conn, req *Request,
	mayMove bool, fn func(*Reply) error) error {
	if req.Changes() {
		noteChange(ctx)
	}
	err := sendAndStreamReplies(ctx, conn, req, func(r *Reply) error {
		unfit := r.Stale != nil || r.Code == hotline.CodeNotLeader || r.Code == hotline.CodeBusy
		if mayMove && unfit && !req.Changes() && c.moveToBetterNode(ctx, conn, r.Stale) {
			return errMoved
		}
		mayMove = false
		if r.Code == "" {
			if err := acceptReply(ctx, req, r); err != nil {
				r = errorReply(err)
			}
		}
		if r.isOnlyMark() {
			return nil
		}
		if err := fn(r); err != nil || r.Event == nil || r.Event.Type != EventWake {
			return err
		}
		// A node wakes its watchers when another node falls silent, so it may be cut off by now.
		if s, err := c.probe(ctx, conn); err == nil && s != nil {
			return fn(errorReply(s.refusal()))
		}
		return nil
	})
	if mayMove && isRejectedInHandshake(err) && c.moveToBetterNode(ctx, conn, nil) {
		return errMoved
	}
	return err
}

// probe returns the mark that the node at conn would put on an answer now; nil means current.
func (c *quicTransport) probe(ctx context.Context, conn *quic.Conn) (s *Stale, err error) {
	ctx, cancel := context.WithTimeout(ctx, attempt)
	defer cancel()
	err = sendAndStreamReplies(ctx, conn, &Request{Build: &BuildRequest{}}, func(r *Reply) error {
		s = r.Stale
		return nil
	})
	return s, err
}

// candidate is another node that has answered a probe.
type candidate struct {
	conn  *quic.Conn
	at    Node
	stale *Stale
}

// moveToBetterNode replaces the connection from, whose node has answered with the mark s, by one to
// a current node, or else to the node with the newest state. It reports whether from was replaced.
// Until then from stays open, so a search in vain disturbs no other request.
func (c *quicTransport) moveToBetterNode(ctx context.Context, from *quic.Conn, s *Stale) bool {
	c.mu.Lock()
	vain := c.searchedInVain
	c.mu.Unlock()
	// While the group is known to have no leader, one request looks for it and the others go on.
	since := time.Since(vain.ended)
	isPaused := since < searchPause || since < hotline.DeskExchange && len(c.searching) > 0
	if isPaused && !vain.sawNewerThan(s) {
		return false
	}
	select {
	case c.searching <- struct{}{}:
		defer func() { <-c.searching }()
	case <-ctx.Done():
		return false
	}
	c.mu.Lock()
	replaced, so := c.conn != from, c.socket
	searched := c.searchedInVain != vain && !c.searchedInVain.sawNewerThan(s)
	others := slices.DeleteFunc(slices.Clone(c.nodes), func(n Node) bool { return n == c.at })
	c.mu.Unlock()
	if replaced || searched {
		return replaced
	}
	best := c.findBestNode(ctx, so, others)
	c.mu.Lock()
	if ctx.Err() == nil && (best == nil || best.stale != nil) {
		c.searchedInVain = vainSearch{ended: time.Now(), newest: newestState(s, best)}
	}
	var unused *quic.Conn
	if best != nil {
		if unused = best.conn; c.conn == from && isNewer(best.stale, s) {
			c.conn, c.at, unused = best.conn, best.at, from
		}
	}
	replaced = c.conn != from
	c.mu.Unlock()
	if unused != nil {
		_ = unused.CloseWithError(CloseEnd, "")
	}
	return replaced
}

// newestState returns the later AsOf of a mark and a stale candidate. Either may be nil.
func newestState(s *Stale, best *candidate) (asOf hotline.Time) {
	if s != nil {
		asOf = s.AsOf
	}
	if best != nil {
		asOf = max(asOf, best.stale.AsOf)
	}
	return asOf
}

// isNewer reports whether a node with the mark a is to be preferred to one with the mark b.
func isNewer(a, b *Stale) bool { return a == nil || b != nil && a.AsOf > b.AsOf }

// findBestNode probes the nodes concurrently. It returns the first that is current, or else the one
// with the newest state, or nil if none answers.
func (c *quicTransport) findBestNode(ctx context.Context, so *socket, nodes []Node) (best *candidate) {
	ctx, cancel := context.WithTimeout(ctx, hotline.DeskHandshake)
	defer cancel()
	var mu sync.Mutex // guards best
	var wg sync.WaitGroup
	for _, at := range nodes {
		wg.Go(func() {
			conn, _, err := c.dialFirstReachable(ctx, so, []Node{at})
			if err != nil {
				return
			}
			loser := &candidate{conn: conn, at: at}
			loser.stale, err = c.probe(ctx, conn)
			mu.Lock()
			if err == nil && (best == nil || isNewer(loser.stale, best.stale)) {
				if best, loser = loser, best; best.stale == nil {
					cancel()
				}
			}
			mu.Unlock()
			if loser != nil {
				_ = loser.conn.CloseWithError(CloseEnd, "")
			}
		})
	}
	wg.Wait()
	return best
}
