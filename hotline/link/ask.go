package link

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/transport"
)

// detour has another node of our group put a question to a peer's node. Only that node's answer is
// an answer: whatever else goes wrong is an error.
type detour = func(ctx context.Context, node string, q *Question) (*Answer, error)

// Ask sends one question to the peer's node at index path and returns the answer. If a connection
// is silent, it also tries the other one to that node, Config.Detours, and any connection that
// opens meanwhile. So the question must be idempotent.
//
// Ask waits for a free slot among the exchanges with that node (FLASH has its own slots), and times
// out after hotline.LinkExchange, or later on a narrow line or a detour. A hotline.Refusal means
// that the question is invalid and was not sent. After any other error it is unknown whether the
// peer acted on it.
func (l *Line) Ask(ctx context.Context, to hotline.Party, path int, flash bool, q *Question) (*Answer, error) {
	out := *q
	out.Flash = flash
	if err := out.check(); err != nil {
		return nil, err
	}
	t, err := l.pathByIndex(to, path)
	if err != nil {
		return nil, err
	}
	return t.ask(ctx, &out)
}

// AskAny sends one question to a peer's nodes, starting with the one at index path, and returns the
// first answer and the path that gave it. If a node is slow the next one is asked concurrently, and
// if it fails the next one is asked at once, so the question must be idempotent. The error joins
// the errors of all nodes.
func (l *Line) AskAny(ctx context.Context, to hotline.Party, path int, flash bool, q *Question) (*Answer, int, error) {
	n := l.pathCount(to)
	if n == 0 {
		return nil, path, fmt.Errorf("%w: %s is no peer", ErrDown, to)
	}
	ways := make([]way, n)
	for i := range ways {
		ways[i] = way{patience: func() time.Duration { return SilentFirst << i },
			ask: func(ctx context.Context) (*Answer, error) { return l.Ask(ctx, to, (path+i)%n, flash, q) }}
	}
	a, i, err := firstAnswer(ctx, inOrder(ways))
	return a, (path + i) % n, err
}

// pathCount returns the number of paths to a peer: one for each of its nodes.
func (l *Line) pathCount(to hotline.Party) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.peers[to]; p != nil {
		return len(p.paths)
	}
	return 0
}

// ask tries the ways to the node in turn.
func (t *peerNode) ask(ctx context.Context, q *Question) (*Answer, error) {
	l := t.peer.line
	l.mu.Lock()
	conns := t.readyConns(needsEnvelopes(q))
	l.mu.Unlock()
	if len(conns) == 0 {
		// Nothing is encoded yet: a relay may try hundreds of parties with a large envelope.
		return t.askByDetour(ctx, q, false)
	}
	frame, err := EncodeQuestion(q)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout(conns[0].conn, trafficClassOf(q)))
	defer cancel()
	leave, err := t.acquireQuestionSlot(ctx, q.Flash)
	if err != nil {
		return nil, err
	}
	defer leave()
	if !isAwaited(q) {
		return conns[0].ask(ctx, q, frame)
	}
	ways := &nodeWays{node: t, question: q, frame: frame}
	a, i, err := firstAnswer(ctx, ways.next)
	if i > 0 && ways.tried[i] != nil {
		l.mu.Lock()
		t.overtook = ways.tried[i]
		l.mu.Unlock()
	}
	return a, err
}

func needsEnvelopes(q *Question) bool { return len(q.Envelope) != 0 || q.File != nil }

// nodeWays finds the ways for one question to one node.
type nodeWays struct {
	node     *peerNode
	question *Question
	frame    []byte
	tried    []*peerConn // one for each way so far; nil stands for the detours
}

// next is a wayFinder. It prefers a connection that has not been tried to the detours. It looks at
// the connections anew each time, because our Dialer replaces one that has stalled, and it is often
// this very question that shows it the stall.
func (w *nodeWays) next() (*way, <-chan struct{}) {
	if len(w.tried) == maxWays {
		return nil, nil
	}
	l := w.node.peer.line
	l.mu.Lock()
	conns, opened := w.node.readyConns(needsEnvelopes(w.question)), w.node.opened
	l.mu.Unlock()
	for _, c := range conns {
		if !slices.Contains(w.tried, c) {
			w.tried = append(w.tried, c)
			return &way{patience: patienceWith(c.conn),
				ask: func(ctx context.Context) (*Answer, error) { return c.ask(ctx, w.question, w.frame) }}, nil
		}
	}
	if !slices.Contains(w.tried, nil) {
		w.tried = append(w.tried, nil)
		return &way{ask: w.askByDetour}, nil
	}
	return nil, opened
}

func (w *nodeWays) askByDetour(ctx context.Context) (*Answer, error) {
	a, err := w.node.askByDetour(ctx, w.question, true)
	if errors.Is(err, ErrDown) { // which would tell the caller that no time was spent on the node
		return nil, errors.New("no detour is open")
	}
	return a, err
}

// ask sends a question, encoded as frame, over this connection.
func (c *peerConn) ask(ctx context.Context, q *Question, frame []byte) (*Answer, error) {
	if err := c.path.peer.line.checkMayLeave(ctx, q); err != nil {
		return nil, err
	}
	if isAwaited(q) {
		transport.Shaped(c.conn).BeginExchange()
		defer transport.Shaped(c.conn).EndExchange(true)
	}
	a, err := sendQuestion(ctx, c.conn, frame, trafficClassOf(q))
	if errors.Is(err, ErrAnswer) {
		c.incrementPeerMetric(EventBadAnswer)
	}
	return a, err
}

// checkMayLeave asks Config.MayLeave. It does not wrap the error, because to the caller of Ask a
// hotline.Refusal would mean an invalid question.
func (l *Line) checkMayLeave(ctx context.Context, q *Question) error {
	if l.cfg.MayLeave == nil {
		return nil
	}
	if err := l.cfg.MayLeave(ctx, q); err != nil {
		return fmt.Errorf("the question is kept back: %s", err.Error())
	}
	return nil
}

// patienceWith returns the patience for a question that is about to leave on conn. QUIC
// acknowledges it within a round trip, which tells a slow node from a silent connection: another
// way would only give a slow node more work.
func patienceWith(conn *quic.Conn) func() time.Duration {
	before := conn.ConnectionStats().PacketsReceived
	return func() time.Duration {
		now, line := conn.ConnectionStats(), transport.Shaped(conn)
		if now.PacketsReceived == before {
			return SilentFirst + 3*now.SmoothedRTT + line.TransmissionTime(longestHello)
		}
		return slowAnswer + 3*now.SmoothedRTT + line.TransmissionTime(longestExchange)
	}
}

// askByDetour asks the node through the other nodes of our group. It returns ErrDown if there is
// none to try.
func (t *peerNode) askByDetour(ctx context.Context, q *Question, doubtfulToo bool) (*Answer, error) {
	var ways []way
	if isAwaited(q) {
		for _, through := range t.peer.line.detours(ctx, t.peer.party, doubtfulToo) {
			ways = append(ways, way{patience: func() time.Duration { return nextDetour },
				ask: func(ctx context.Context) (*Answer, error) { return through(ctx, t.node.Name, q) }})
		}
	}
	if len(ways) == 0 {
		return nil, fmt.Errorf("%w: %s", ErrDown, t.node.Name)
	}
	if err := t.peer.line.checkMayLeave(ctx, q); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, detourTimeout)
	defer cancel()
	a, _, err := firstAnswer(ctx, inOrder(ways))
	return a, err
}

// detours returns the detours to a peer. l.mu is not held.
func (l *Line) detours(ctx context.Context, to hotline.Party, doubtfulToo bool) []detour {
	if l.cfg.Detours == nil {
		return nil
	}
	list, doubtful := l.cfg.Detours(ctx, to)
	if doubtfulToo {
		list = append(list, doubtful...)
	}
	return list
}
