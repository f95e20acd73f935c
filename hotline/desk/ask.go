package desk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
)

// errSent means that a node got the whole request and did not answer: the outcome is unknown.
var errSent = errors.New("the request was sent")

// Do sends a request that has one reply, and waits until hotline.DeskExchange passes or ctx ends.
// If a node fails or has no leader, Do retries on the next one, provided the request is idempotent.
// Statements, drafts and hits are, because the group deduplicates them by id. If no node is
// current, the reply to a read has Stale set. After CodeBehind, Do tries each other node once.
//
// A refusal is returned, together with its reply, as a *hotline.Refusal. An error that wraps
// ErrUnreachable means that no node got the request. A Refusal with CodeUnknown means that the
// request may have taken effect: retry it with the same id.
func (c *Client) Do(ctx context.Context, req *Request) (reply *Reply, err error) {
	if req.mayOutdate() {
		actOf(ctx).Forget() // also frees the line
		defer actOf(ctx).Forget()
	}
	err = c.replay(ctx, req, func(r *Reply) error { reply = r; return nil })
	if errors.Is(err, errNotKept) {
		return c.transport.do(ctx, req)
	}
	return reply, err
}

func (c *quicTransport) do(ctx context.Context, req *Request) (*Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, hotline.DeskExchange)
	defer cancel()
	var failed *quic.Conn
	var sent, moved bool
	var behind *Reply // the first refusal with CodeBehind
	for left := len(c.nodesInUse()); ; {
		reply, conn, err := c.tryOneNode(ctx, req, failed, !moved)
		if errors.Is(err, errMoved) {
			moved = true
			continue
		}
		left--
		sent = sent || errors.Is(err, errSent) || errors.Is(err, ErrAnswer)
		again := req.accessMode() != writesOnce || !errors.Is(err, errSent)
		if err == nil {
			code := reply.Code
			if code == "" {
				return reply, nil
			}
			again = code == hotline.CodeNotLeader ||
				(code == hotline.CodeUnknown && req.accessMode() != writesOnce) ||
				// An internal error may affect only this node, for example an entry that it cannot
				// read.
				code == hotline.CodeInternal && !req.Changes() && left > 0
			sent = sent || code == hotline.CodeUnknown
			err = &hotline.Refusal{Code: code, Text: reply.Text}
		}
		isBehind := hotline.CodeOf(err) == hotline.CodeBehind
		if isBehind && behind == nil {
			behind, left = reply, len(c.nodesInUse())-1
		}
		if behind != nil {
			again = left > 0 && (again || isBehind || hotline.CodeOf(err) == hotline.CodeBusy)
		}
		// Waiting helps neither a node that sent no reply nor one that is behind.
		next := conn != nil && (reply == nil || isBehind) && left > 0
		if !again || isPermanentError(err) || !next && !timing.Sleep(ctx, hotline.DeskRetry) {
			if behind != nil && !outranksBehind(err) {
				reply, err = behind, &hotline.Refusal{Code: behind.Code, Text: behind.Text}
			}
			return reply, errorAfterLastAttempt(req, err, sent)
		}
		failed = conn
	}
}

// outranksBehind reports whether another node's error tells the officer more than that a node is
// behind.
func outranksBehind(err error) bool {
	return Decided(err) || hotline.CodeOf(err) == hotline.CodeDenied
}

// isPermanentError reports whether a retry would be useless.
func isPermanentError(err error) bool {
	code := hotline.CodeOf(err)
	return errors.Is(err, ErrAnswer) || errors.Is(err, ErrUnreachable) || errors.Is(err, context.Canceled) ||
		code == hotline.CodeDenied || code == hotline.CodeTooLarge
}

// errorAfterLastAttempt returns the error to report after the last attempt.
func errorAfterLastAttempt(req *Request, err error, sent bool) error {
	if Decided(err) {
		return err
	}
	if sent && req.Changes() {
		return hotline.Refuse(hotline.CodeUnknown, "%s", singleLineErrorText(err))
	}
	var refused *hotline.Refusal
	if errors.As(err, &refused) || errors.Is(err, ErrUnreachable) || errors.Is(err, ErrAnswer) {
		return err
	}
	if errors.Is(err, errSent) {
		return fmt.Errorf("%w: %s", ErrNoAnswer, singleLineErrorText(err))
	}
	return fmt.Errorf("%w: %s", ErrUnreachable, singleLineErrorText(err))
}

// Decided reports whether err is a refusal by the ledger, which guarantees that no attempt took
// effect. Other refusals come from a single node, or are temporary.
func Decided(err error) bool {
	var r *hotline.Refusal
	if !errors.As(err, &r) {
		return false
	}
	switch r.Code {
	case hotline.CodeUnknown, hotline.CodeNotLeader, hotline.CodeBusy, hotline.CodeBehind,
		hotline.CodeInternal, hotline.CodeDenied:
		return false
	}
	return true
}

// tryOneNode sends the request to one node and reads one reply.
func (c *quicTransport) tryOneNode(ctx context.Context, req *Request, failed *quic.Conn,
	mayMove bool) (*Reply, *quic.Conn, error) {
	conn, name, err := c.connect(ctx, failed)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, attempt)
	defer cancel()
	var reply *Reply
	err = c.exchange(ctx, conn, req, mayMove, func(r *Reply) error {
		if reply != nil {
			return fmt.Errorf("%w: a second reply where one belongs", ErrAnswer)
		}
		reply = r
		return nil
	})
	if err == nil && reply == nil {
		err = fmt.Errorf("%w: none came", ErrAnswer)
	}
	if err != nil {
		return nil, conn, fmt.Errorf("node %s: %w", name, errorFromCloseCode(err))
	}
	return reply, conn, nil
}

// Stream sends a request with many replies and calls fn for each, in order. A refusal is returned
// as a *hotline.Refusal and not passed to fn. An error from fn ends the stream and is returned.
//
// If the first reply times out, Stream tries the next node. A later failure is returned, wrapping
// ErrUnreachable, and the caller may start again. The same timeout applies to each further reply,
// except in a watch, which has none.
//
// If no node is current, the replies have Stale set. A watch is then refused with CodeNotLeader,
// and so are a backup and an export unless ctx comes from [TrackStale]. If the first reply has
// CodeBehind, Stream tries each other node once.
func (c *Client) Stream(ctx context.Context, req *Request, fn func(*Reply) error) error {
	if req.mayOutdate() {
		defer actOf(ctx).Forget()
	}
	if err := c.replay(ctx, req, fn); !errors.Is(err, errNotKept) {
		return err
	}
	return c.transport.stream(ctx, req, fn)
}

func (c *quicTransport) stream(ctx context.Context, req *Request, fn func(*Reply) error) error {
	var begun bool
	note := func(r *Reply) error {
		begun = true
		return fn(r)
	}
	conn, first := c.streamFromAnyNode(ctx, req, nil, note)
	if begun || hotline.CodeOf(first) != hotline.CodeBehind {
		return first
	}
	for range len(c.nodesInUse()) - 1 {
		var err error
		conn, err = c.streamFromAnyNode(ctx, req, conn, note)
		if err == nil || begun || ctx.Err() != nil || outranksBehind(err) {
			return err
		}
		if conn == nil {
			break
		}
	}
	return first
}

// streamFromAnyNode streams the replies of the first node that answers, on another connection than
// failed. If that node refuses, it also returns the connection to it.
func (c *quicTransport) streamFromAnyNode(ctx context.Context, req *Request, failed *quic.Conn,
	fn func(*Reply) error) (refusing *quic.Conn, _ error) {
	fault, moved := ErrUnreachable, false
	for left := 1 + len(c.nodesInUse()); left > 0; left-- {
		conn, name, err := c.connect(ctx, failed)
		if err != nil {
			return nil, err
		}
		var begun bool
		var own, refusal error
		one, cancel := context.WithCancel(ctx)
		patience := time.AfterFunc(attempt, cancel)
		err = c.exchange(one, conn, req, !moved, func(r *Reply) error {
			begun = true
			patience.Stop() // time spent in fn does not count towards the timeout
			if req.Watch == nil {
				defer patience.Reset(attempt)
			}
			if r.Code != "" {
				refusal = &hotline.Refusal{Code: r.Code, Text: r.Text}
				return refusal
			}
			own = fn(r)
			return own
		})
		patience.Stop()
		cancel()
		switch {
		case err == nil || own != nil:
			return nil, own
		case refusal != nil:
			return conn, refusal
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, errMoved):
			moved, left = true, left+1
		case errors.Is(err, ErrAnswer):
			return nil, err
		case isKeyRejected(err):
			return nil, errorFromCloseCode(err)
		case begun:
			return nil, fmt.Errorf("%w: node %s: %s", ErrNoAnswer, name, singleLineErrorText(errorFromCloseCode(err)))
		case errors.Is(err, errSent):
			fault = ErrNoAnswer
		}
		failed = conn
	}
	return nil, fmt.Errorf("%w: every node was asked", fault)
}

// sendAndStreamReplies sends one request on a new stream and calls fn for each reply until the end
// of the stream.
func sendAndStreamReplies(ctx context.Context, conn *quic.Conn, req *Request, fn func(*Reply) error) error {
	out := *req
	out.Version = hotline.Protocol
	b, err := encodeFrame(&out)
	if err != nil {
		return err
	}
	s, err := conn.OpenStreamSync(ctx)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { s.CancelWrite(StreamLate); s.CancelRead(StreamLate) })()
	defer s.CancelRead(StreamDone) // tells the node to stop sending, even if fn fails
	within := packetAckTimeout(req, conn.ConnectionStats().SmoothedRTT)
	defer closeIfSilent(conn, within, packetGapLimit(req, within))()
	var cut *quic.StreamError
	// If the node stops reading our request midway, it has sent a reply that says why. So ignore
	// that write error and go on to read.
	err = s.TryWriteAll(b) // does not block, so the stream's end can share the last packet
	if errors.Is(err, quic.ErrWouldBlock) {
		_, err = s.Write(b)
	}
	if err != nil && !errors.As(err, &cut) {
		return wrapContextError(ctx, err)
	}
	_ = s.Close() // fails only if the node stopped reading, and then its reply says why
	for {
		b, err := readMessage(s)
		if errors.Is(err, errEnd) {
			return nil
		}
		if hotline.CodeOf(err) == hotline.CodeMalformed || hotline.CodeOf(err) == hotline.CodeTooLarge {
			return fmt.Errorf("%w: %w", ErrAnswer, err)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", errSent, wrapContextError(ctx, err))
		}
		r, err := decodeReply(b)
		if err != nil {
			return fmt.Errorf("%w: %s", ErrAnswer, singleLineErrorText(err))
		}
		if err := fn(r); err != nil {
			return err
		}
	}
}

// minAckTimeout is the shortest time after which a silent node is given up. It lets QUIC retransmit
// a request two or three times.
const minAckTimeout = 500 * time.Millisecond

// packetAckTimeout returns how long a node may take to acknowledge any packet of a request. For an
// idempotent request it is only a few round trips, since the next node can be tried.
func packetAckTimeout(req *Request, roundTrip time.Duration) time.Duration {
	if req.accessMode() == writesOnce {
		return hotline.DeskDeaf
	}
	return min(max(minAckTimeout, 8*roundTrip), hotline.DeskDeaf)
}

// silentPolls is the number of consecutive polls without a new packet after which a node counts as
// unresponsive. One poll is not enough: it would fire too early after this machine was suspended.
const silentPolls = 4

// packetGapLimit returns how long a node may be silent after its first packet. It is short for a
// watch, which sends keep-alives, because an alarm must not wait on a dead node.
func packetGapLimit(req *Request, firstPacketTimeout time.Duration) time.Duration {
	if req.Watch != nil {
		return beat + firstPacketTimeout
	}
	return hotline.DeskKeepAlive + hotline.DeskDeaf
}

// closeIfSilent closes conn if its first packet takes longer than firstPacketTimeout, or if packets
// later stop for as long as maxPacketGap. A live node acknowledges packets at once even when its
// answer is slow, so this detects a dead node long before the idle timeout. stop ends the check.
func closeIfSilent(conn *quic.Conn, firstPacketTimeout, maxPacketGap time.Duration) (stop func()) {
	var mu sync.Mutex // guards heard, quiet, stopped and timer
	heard, quiet, stopped := conn.ConnectionStats().PacketsReceived, silentPolls-1, false
	var timer *time.Timer
	look := func() {
		mu.Lock()
		defer mu.Unlock()
		quiet++
		if now := conn.ConnectionStats().PacketsReceived; now != heard {
			heard, quiet = now, 0
		}
		switch {
		case stopped:
		case quiet == silentPolls:
			_ = conn.CloseWithError(CloseEnd, "")
		default:
			timer.Reset(maxPacketGap / silentPolls)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(firstPacketTimeout, look)
	return func() {
		mu.Lock()
		defer mu.Unlock()
		stopped = true
		timer.Stop()
	}
}

func wrapContextError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w", ctx.Err(), err)
	}
	return err
}

// errorFromCloseCode translates a node's close code into an error. It leaves out the node's own
// text.
func errorFromCloseCode(err error) error {
	if isKeyRejected(err) {
		return ErrKeyRefused
	}
	var app *quic.ApplicationError
	if !errors.As(err, &app) || !app.Remote {
		return err
	}
	text := "it closed the connection"
	switch app.ErrorCode {
	case CloseEnd:
		text = "its process ends"
	case CloseBusy:
		text = "it has too many connections"
	}
	if errors.Is(err, errSent) {
		return fmt.Errorf("%w: %s", errSent, text)
	}
	return errors.New(text)
}

// singleLineErrorText returns an error's text in one line.
func singleLineErrorText(err error) string {
	return strings.Join(strings.Fields(err.Error()), " ")
}
