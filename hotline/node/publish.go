package node

import (
	"context"
	"sync"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/group"
)

// Documents prove themselves, so they travel without sequence and receipt. The leader offers new
// documents to all peers, and sends more to a peer that asks for them.

// intake bounds the rate of documents or envelopes from each peer.
type intake struct {
	pace  rate.Limit
	burst int

	mu sync.Mutex
	by map[hotline.Party]*rate.Limiter // for each party with a line
}

// admit reports whether a peer may send one more (SPEC §9.5).
func (i *intake) admit(p hotline.Party) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.by == nil {
		i.by = map[hotline.Party]*rate.Limiter{}
	}
	if i.by[p] == nil {
		i.by[p] = rate.NewLimiter(i.pace, i.burst)
	}
	return i.by[p].Allow()
}

// Document takes a document from a peer. The document may belong to any party: only its signature
// by the root key counts.
func (n *Node) Document(ctx context.Context, from hotline.Party, raw []byte) *link.Answer {
	if !n.intake.admit(from) {
		// only the metric counts these: a flood must not fill the daemon's log
		n.metrics.refused.WithLabelValues(string(from), string(hotline.CodeBusy)).Inc()
		return &link.Answer{Code: hotline.CodeBusy, Text: "documents come too fast: send this one again later",
			Time: n.now()}
	}
	t := n.group.AskLeader(ctx, &group.Request{Command: &ledger.Command{Type: ledger.Document, Document: raw}})
	if t.Code == hotline.CodeOldNumber {
		return &link.Answer{Time: n.now()} // known: the peer need not send it again
	}
	if t.Code != "" {
		n.metrics.refused.WithLabelValues(string(from), string(t.Code)).Inc()
		n.log.Warn("document refused", "from", from, "code", t.Code, "why", t.Text)
	}
	t = redactForPeer(t)
	a := &link.Answer{Code: t.Code, Text: t.Text, Time: n.now()}
	if t.Code == hotline.CodeNeed {
		a.Need = newestDocuments(n.store, from, t)
	}
	return a
}

// Count counts an event on a peer's line.
func (n *Node) Count(event string, from hotline.Party) {
	n.metrics.events.WithLabelValues(event, string(from)).Inc()
}

// Hello answers a peer's greeting. It refuses a peer with another convention.
func (n *Node) Hello(from hotline.Party, node string, h *link.Hello) *link.Answer {
	return n.heads.Hello(from, node, h)
}

// Greeting returns this node's hello for a new connection.
func (n *Node) Greeting(ctx context.Context, to hotline.Party) *link.Hello {
	return n.heads.Greeting(ctx, to)
}
