package link

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/transport"
)

// peerConn is one QUIC connection to one node of a peer. Once each side has sent a hello, both may
// send questions on it.
type peerConn struct {
	path    *peerNode
	conn    *quic.Conn
	inbound bool
	// ctx ends when the node is removed, the connection closes, or a newer connection replaces it.
	ctx  context.Context
	stop context.CancelCauseFunc
	work sync.WaitGroup // counts the streams being answered

	firstHello chan struct{} // closed when we have accepted the peer's first hello
	greetNow   chan struct{} // ends the pause between two of our hellos

	// Guarded by line.mu.
	ready    bool      // whether each side has accepted the other's hello
	answered time.Time // when the peer last answered our hello message
	heard    time.Time // when the peer last sent a valid hello message
	process  [16]byte  // the Nonce of that message
	declined bool      // the last answer said that the node is not accepting statements
}

var errDeclined = errors.New("the node answers, but its group takes no statements")

// shortPause replaces HelloInterval while the peer's node is not accepting statements, or ours is
// unsure of its head, so that the end of either is noticed quickly.
const shortPause = 3 * time.Second

func newPeerConn(t *peerNode, conn *quic.Conn, inbound bool) *peerConn {
	c := &peerConn{path: t, conn: conn, inbound: inbound,
		firstHello: make(chan struct{}), greetNow: make(chan struct{}, 1)}
	c.ctx, c.stop = context.WithCancelCause(t.ctx)
	return c
}

// supportsEnvelopes reports whether both sides support envelopes and files.
func (c *peerConn) supportsEnvelopes() bool {
	return c.conn.ConnectionState().TLS.NegotiatedProtocol == ALPN2
}

// run serves the connection until it ends. It waits for all its goroutines and returns the
// cause.
func (c *peerConn) run() error {
	gone := context.AfterFunc(c.conn.Context(), func() { c.stop(nil) })
	defer gone()
	c.path.attachConn(c)
	c.work.Go(c.serveStreams)
	err := c.helloLoop()
	if ended := context.Cause(c.conn.Context()); ended != nil {
		err = errorFromCloseCode(ended)
	}
	c.stop(&closeCause{CloseRefused})
	closeWithCode(c.conn, closeCodeFor(context.Cause(c.ctx)))
	c.work.Wait()
	c.path.setConnReady(c, false)
	return err
}

// helloLoop sends a hello at once and then every HelloInterval until the connection ends. The peer
// must accept the first hello. An unanswered later hello only changes the state to StateSilent; a
// refused one ends the connection.
func (c *peerConn) helloLoop() error {
	for first := true; c.ctx.Err() == nil; first = false {
		pause, err := c.greet(first)
		if err != nil {
			return err
		}
		select {
		case <-time.After(c.helloInterval(pause)):
		case <-c.greetNow:
		case <-c.ctx.Done():
		}
	}
	return context.Cause(c.ctx)
}

// greet sends the hellos that are due, and returns the pause before the next. An error ends the
// connection.
func (c *peerConn) greet(first bool) (pause time.Duration, _ error) {
	l, party := c.path.peer.line, c.path.peer.party
	hellos := c.nextHellos(first)
	if hellos == nil {
		return 0, hotline.Refuse(hotline.CodeInternal, "nothing to greet %s with", party)
	}

	for i, h := range hellos {
		opens := first && i == 0
		a, roundTrip, err := c.sendHello(h)
		_, refused := errors.AsType[*hotline.Refusal](err)
		switch {
		case err != nil && (opens || refused):
			return 0, err
		case errors.Is(err, errDeclined): // the peer has read the hello all the same
			pause = shortPause
			continue
		case err != nil:
			return HelloInterval, nil
		case opens && c.path.hasBeenLost():
			// A node that returns may be in a recovery, and only a second hello can show that. The
			// connections at our own start are spared it, because they all open at once.
			pause = 0
		case h.Unsure:
			pause = shortPause
		default:
			pause = HelloInterval
		}

		// The peer's hello may prove that we have lost entries, so nothing of ours leaves before
		// it.
		select {
		case <-c.firstHello:
		case <-c.ctx.Done():
			return 0, context.Cause(c.ctx)
		}
		c.path.setConnReady(c, true)
		if l.cfg.Greeted != nil {
			l.cfg.Greeted(party, c.path.node.Name, a, roundTrip)
		}
	}
	return pause, nil
}

// nextHellos returns the host's hello, or nil if it has none. With a second head to show, it
// returns several. Only the last of them may be sure, so that a peer who recovers hears both heads.
// A connection still opens with the newest head, because the peer may use it after one hello.
func (c *peerConn) nextHellos(first bool) []Hello {
	cfg, party := &c.path.peer.line.cfg, c.path.peer.party
	newest := cfg.Host.Greeting(c.ctx, party)
	if newest == nil {
		return nil
	}
	var older *Hello
	if cfg.OlderHead != nil {
		older = cfg.OlderHead(party, *newest)
	}
	if older == nil {
		return []Hello{*newest}
	}

	list := []Hello{*newest, *older, *newest}
	list[0].Unsure, list[1].Unsure = true, true
	if first {
		return list
	}
	return list[1:]
}

// helloInterval returns the pause between two hellos: minimum, or longer on a line so narrow that
// hellos would take much of it.
func (c *peerConn) helloInterval(minimum time.Duration) time.Duration {
	return max(minimum, transport.Shaped(c.conn).TransmissionTime(bytesBetweenHellos))
}

// sendHello sends one hello and returns the answer and the round-trip time. A Refusal means that
// the peer, or our node, refuses the connection. After any other error the peer's decision is
// unknown.
func (c *peerConn) sendHello(own Hello) (a *Answer, roundTrip time.Duration, err error) {
	p := c.path.peer
	l := p.line
	own.Party, own.Node = l.cfg.Party, l.cfg.Node
	frame, err := EncodeQuestion(&Question{Hello: &own})
	if err != nil {
		return nil, 0, err
	}
	begun := time.Now()
	a, err = sendQuestion(c.ctx, c.conn, frame, transport.HelloClass)
	switch {
	case errors.Is(err, ErrAnswer):
		l.cfg.Host.Count(EventBadAnswer, p.party)
		fallthrough
	case err != nil:
		return nil, 0, fmt.Errorf("hello to %s: %w", c.path.node.Name, err)
	case a.Code == hotline.CodeNotLeader:
		l.mu.Lock()
		c.declined = true
		l.mu.Unlock()
		return nil, 0, fmt.Errorf("hello to %s: %w", c.path.node.Name, errDeclined)
	case OutcomeOf(a, nil) == Busy:
		return nil, 0, fmt.Errorf("hello to %s: put off with %s", c.path.node.Name, a.Code)
	case a.Code != "":
		return nil, 0, fmt.Errorf("hello to %s: %w", c.path.node.Name, hotline.Refuse(a.Code, "%s", a.Text))
	}
	now := time.Now()
	l.mu.Lock()
	c.answered, c.declined = now, false
	l.mu.Unlock()
	return a, now.Sub(begun), nil
}

// serveStreams answers the peer's streams until the connection ends. It stops accepting streams
// while the peer has too many in progress or has exceeded its rate limit, so that QUIC flow control
// slows down only this peer.
func (c *peerConn) serveStreams() {
	p := c.path.peer
	if !c.awaitHello() {
		return
	}
	for {
		p.awaitRateLimitToken(c.ctx)
		select {
		case p.reading <- struct{}{}:
		case <-c.ctx.Done():
			return
		}
		s, err := c.conn.AcceptStream(c.ctx)
		if err != nil {
			<-p.reading
			return
		}
		p.countIncomingQuestion()
		c.work.Go(func() {
			defer func() { <-p.reading }()
			c.serveStream(s)
		})
	}
}

// awaitHello reads streams one after another until one is an accepted hello. Any other question, or
// silence for a hello's timeout, closes the connection.
func (c *peerConn) awaitHello() bool {
	until := time.Now().Add(exchangeTimeout(c.conn, transport.HelloClass))
	ctx, cancel := context.WithDeadline(c.ctx, until)
	defer cancel()
	for {
		s, err := c.conn.AcceptStream(ctx)
		if err != nil {
			if c.ctx.Err() == nil {
				c.rejectConnection(CloseNoHello)
			}
			return false
		}
		c.path.peer.countIncomingQuestion()
		q, err := c.readQuestion(s, until)
		charged := c.path.peer.takeRateLimitToken(true)
		switch {
		case hotline.CodeOf(err) == hotline.CodeVersion:
			c.rejectConnection(CloseVersion)
			return false
		case err != nil || q.Hello == nil:
			c.rejectConnection(CloseNoHello)
			return false
		case !charged:
			c.incrementPeerMetric(EventFlooded)
			c.rejectConnection(CloseNoHello)
			return false
		}
		a := c.answerHello(q.Hello)
		c.sendAnswer(s, transport.HelloClass, a)
		if a.Code == "" {
			c.closeDialledIfRestarted()
			close(c.firstHello)
			return true
		}
	}
}

// closeDialledIfRestarted closes the connection that we dialled if c, which the node has just
// dialled, comes from another process. Without a stateless reset the old one would take our
// questions until its idle timeout. The reverse case needs nothing, since questions prefer the
// dialled connection, and would let two connections close each other for ever if a peer chose a
// nonce for each.
func (c *peerConn) closeDialledIfRestarted() {
	l := c.path.peer.line
	l.mu.Lock()
	old := c.path.dialled
	restarted := c.inbound && old != nil && !old.heard.IsZero() && old.process != c.process
	l.mu.Unlock()
	if restarted {
		old.stop(&closeCause{CloseSuperseded})
	}
}

func (c *peerConn) rejectConnection(code quic.ApplicationErrorCode) {
	c.incrementPeerMetric(EventNoHello)
	c.stop(&closeCause{code})
}

func (c *peerConn) incrementPeerMetric(event string) {
	c.path.peer.line.cfg.Host.Count(event, c.path.peer.party)
}

// serveStream answers one stream from the peer. An error affects only this stream.
func (c *peerConn) serveStream(s *quic.Stream) {
	traffic := transport.Shaped(c.conn)
	traffic.BeginExchange()
	q, err := c.readQuestion(s, time.Now().Add(exchangeTimeout(c.conn, transport.OrdinaryClass)))
	if isAwaited(q) {
		defer traffic.EndExchange(true)
	} else {
		traffic.EndExchange(false)
	}
	class := trafficClassOf(q)
	// Hellos may use the capacity reserved for FLASH, so that a backlog does not look like silence.
	charged := c.path.peer.takeRateLimitToken(class <= transport.HelloClass)
	var a *Answer
	switch {
	case errors.Is(err, errUnread):
		s.CancelWrite(StreamAborted)
		return
	case !charged:
		c.incrementPeerMetric(EventFlooded)
		a = &Answer{Code: hotline.CodeBusy, Text: "rate of this link exceeded"}
	case err != nil:
		a = errorAnswer(err)
	default:
		a = c.passQuestionToHost(s.Context(), q)
	}
	c.sendAnswer(s, class, a)
}

// readQuestion reads and decodes one request frame from the peer, and counts failures in the
// metrics.
func (c *peerConn) readQuestion(s *quic.Stream, until time.Time) (*Question, error) {
	// An error means that the connection is gone, and the read below fails too.
	_ = s.SetDeadline(until)
	frame, err := readFrame(s, usualQuestion)
	var q *Question
	if err == nil {
		q, err = DecodeQuestion(frame)
	}
	switch {
	case err == nil:
	case errors.Is(err, errUnread):
		c.incrementPeerMetric(EventUnread)
	case hotline.CodeOf(err) == hotline.CodeTooLarge:
		c.incrementPeerMetric(EventTooLarge)
	case hotline.CodeOf(err) == hotline.CodeVersion:
		c.incrementPeerMetric(EventVersion)
	default:
		c.incrementPeerMetric(EventMalformed)
	}
	return q, err
}

// passQuestionToHost passes a question to the host and returns the answer. asking is cancelled when
// the peer stops waiting.
func (c *peerConn) passQuestionToHost(asking context.Context, q *Question) *Answer {
	if q.Hello != nil {
		// The first hello of a connection does not pass through here. It is accepted even if we
		// take no statements, so that a recovering group can receive heads and documents.
		a := c.answerHello(q.Hello)
		if taking := c.path.peer.line.cfg.Taking; a.Code == "" && taking != nil && !taking() {
			return &Answer{Code: hotline.CodeNotLeader, Text: "this node takes no statements now"}
		}
		return a
	}
	p := c.path.peer
	if !p.acquireDeliverySlot(q.Flash) {
		c.incrementPeerMetric(EventCrowded)
		return &Answer{Code: hotline.CodeBusy, Text: "too many deliveries of this link at work"}
	}
	defer p.releaseDeliverySlot(q.Flash)
	ctx, cancel := context.WithTimeout(c.ctx, hotline.LinkExchange)
	defer cancel()
	defer context.AfterFunc(asking, cancel)()
	cfg := &p.line.cfg
	switch {
	case q.Deliver != nil:
		return cfg.Host.Deliver(ctx, p.party, c.path.node.Name, q.Deliver)
	case len(q.Document) != 0:
		return cfg.Host.Document(ctx, p.party, q.Document)
	case len(q.Envelope) != 0:
		if cfg.Carrier == nil || !c.supportsEnvelopes() {
			return &Answer{Code: hotline.CodeDenied, Text: "this connection carries no envelopes"}
		}
		return cfg.Carrier.Carry(ctx, p.party, q)
	case q.File != nil:
		if cfg.Keeper == nil || !c.supportsEnvelopes() {
			return &Answer{Code: hotline.CodeDenied, Text: "this connection carries no files"}
		}
		return cfg.Keeper.Piece(ctx, p.party, q.File)
	case cfg.Witness != nil:
		return cfg.Witness.Checkpoint(ctx, p.party, q.Checkpoint)
	}
	return &Answer{Code: hotline.CodeDenied, Text: "this node witnesses nothing"}
}

// answerHello returns the host's answer to a hello, or a refusal if the hello names a different
// node than the connection's key belongs to.
func (c *peerConn) answerHello(h *Hello) *Answer {
	t := c.path
	if h.Party != t.peer.party || h.Node != t.node.Name {
		return &Answer{Code: hotline.CodeDenied, Text: "hello names another node than the connection's key"}
	}
	l := t.peer.line
	a := l.cfg.Host.Hello(t.peer.party, t.node.Name, h)
	if a == nil {
		a = &Answer{Code: hotline.CodeInternal}
	}
	if a.Code == "" {
		l.mu.Lock()
		c.heard, c.process = time.Now(), h.Nonce
		l.mu.Unlock()
	}
	return a
}

// sendAnswer sends an answer, stamped with this node's time. An answer that exceeds a limit is our
// bug: it is logged, and the peer gets CodeInternal.
func (c *peerConn) sendAnswer(s *quic.Stream, class transport.Class, a *Answer) {
	out := Answer{Code: hotline.CodeInternal}
	if a != nil {
		out = *a
	}
	if out.Time == 0 {
		out.Time = wallClock()
	}
	if len(out.Piece) > 0 {
		class, out.Piece = transport.BackgroundClass, c.trimFilePieceForLine(out.Piece)
	}
	frame, err := EncodeAnswer(&out)
	if err != nil {
		c.path.peer.line.log.Error("our answer exceeds a limit", "peer", c.path.peer.party, "err", err)
		frame = internalAnswer
	}
	until := time.Now().Add(exchangeTimeout(c.conn, class))
	ctx, cancel := context.WithDeadline(s.Context(), until)
	defer cancel()
	// An error means that the peer or the connection is gone, and the peer will retry.
	_ = s.SetWriteDeadline(until)
	_ = writeFrame(ctx, c.conn, s, class, frame)
}

// trimFilePieceForLine returns as much of a piece of a file as a narrow line carries in about
// pieceTime, cut to fill a size class.
func (c *peerConn) trimFilePieceForLine(piece []byte) []byte {
	for _, size := range slices.Backward(sizeClasses[:]) {
		if size == smallestPiece || transport.Shaped(c.conn).TransmissionTime(size) <= pieceTime {
			return piece[:min(len(piece), size-pieceOverhead)]
		}
	}
	return piece
}

// internalAnswer is the frame sent instead of an answer that cannot be encoded.
var internalAnswer = mustEncodeAnswer(&Answer{Code: hotline.CodeInternal})

func mustEncodeAnswer(a *Answer) []byte {
	frame, err := EncodeAnswer(a)
	if err != nil {
		panic("link: cannot encode our answer: " + err.Error())
	}
	return frame
}

func errorAnswer(err error) *Answer {
	var r *hotline.Refusal
	if errors.As(err, &r) {
		return &Answer{Code: r.Code, Text: r.Text}
	}
	return &Answer{Code: hotline.CodeInternal}
}
