package desk

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
)

// Codes that close a connection (QUIC application errors, SPEC §12).
const (
	CloseEnd    quic.ApplicationErrorCode = 0 // the process is shutting down
	CloseDenied quic.ApplicationErrorCode = 1 // no officer in force has this key any more
	CloseBusy   quic.ApplicationErrorCode = 2 // hotline.MaxDeskConnections are open already
)

// Codes that end one direction of a stream (QUIC stream errors, SPEC §12).
const (
	StreamDone quic.StreamErrorCode = 0 // the reader needs no more data; not an error
	StreamLate quic.StreamErrorCode = 1 // a message took longer than hotline.DeskExchange
	StreamGone quic.StreamErrorCode = 2 // the client left, or the node is shutting down
)

// Host answers the requests that pass Serve. Many goroutines call it, at most hotline.DeskStreams
// for one connection.
//
// Handle calls send once for a request with one reply, and any number of times for a stream; it
// must not call send after returning. A returned Refusal is sent as the last reply. Any other error
// is a fault of this node: the client gets CodeInternal without the text, and Handle must log the
// error itself. ctx ends when the client leaves, when the node ends, or after hotline.DeskExchange
// for a request with one reply.
//
// send fails if the client has left or does not read; Handle should then return.
type Host interface {
	Handle(ctx context.Context, who Officer, req *Request, send func(*Reply) error) error
}

// QUICConfig returns the QUIC configuration of both sides, without 0-RTT.
func QUICConfig() *quic.Config {
	return &quic.Config{
		// the smallest packet size that every QUIC path supports (RFC 9000 §14)
		InitialPacketSize: 1200,
		// Keep packets small, because larger ones would be lost if the path's MTU shrank later.
		DisablePathMTUDiscovery:        true,
		HandshakeIdleTimeout:           hotline.DeskHandshake,
		MaxIdleTimeout:                 hotline.DeskIdle,
		KeepAlivePeriod:                hotline.DeskKeepAlive,
		MaxIncomingStreams:             hotline.DeskStreams,
		MaxIncomingUniStreams:          -1,
		InitialStreamReceiveWindow:     hotline.MaxDeskMessage + prefixSize,
		MaxStreamReceiveWindow:         2 * hotline.MaxDeskMessage,
		InitialConnectionReceiveWindow: 4 * hotline.MaxDeskMessage,
		MaxConnectionReceiveWindow:     16 * hotline.MaxDeskMessage,
	}
}

// Serve answers the streams of one connection until the connection or ctx ends. It returns after
// the last request and closes the connection. who is the officer with the connection's key
// (keys.PeerKey after the handshake). The caller must end ctx when the key loses its officer.
//
// A bad request is refused on its own stream and does not delay the next one. At most
// hotline.DeskStreams are open at a time: QUICConfig sets this limit, and Serve also checks it,
// since a shared listener may use other settings.
func Serve(ctx context.Context, conn *quic.Conn, who Officer, host Host) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(ctx, func() { _ = conn.CloseWithError(CloseEnd, "") })
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	defer cancel()
	defer func() { _ = conn.CloseWithError(CloseEnd, "") }()
	places := make(chan struct{}, hotline.DeskStreams)
	for {
		select {
		case places <- struct{}{}:
		case <-ctx.Done():
			return
		case <-conn.Context().Done():
			return
		}
		s, err := conn.AcceptStream(ctx)
		if err != nil {
			return
		}
		wg.Go(func() {
			defer func() { <-places }()
			x := requestStream{s: s, who: who, host: host}
			x.serve(ctx)
		})
	}
}

// requestStream is one request with its replies.
type requestStream struct {
	s    *quic.Stream
	who  Officer
	host Host
}

func (x *requestStream) serve(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// If no events are sent, the stream's context is the only sign that a watching client has left.
	defer context.AfterFunc(x.s.Context(), cancel)()
	err := x.handleRequest(ctx)
	if err != nil && !errors.Is(err, errCut) {
		err = x.sendReply(errorReply(err))
	}
	if err != nil {
		x.s.CancelWrite(StreamGone)
		x.s.CancelRead(StreamGone)
		return
	}
	x.s.CancelRead(StreamDone)
	_ = x.s.Close() // Close fails only if the stream has already ended
}

// handleRequest reads the request and passes it to the host. Any error except errCut must be sent
// to the client.
func (x *requestStream) handleRequest(ctx context.Context) error {
	req, right, err := x.readRequest()
	if err != nil {
		return err
	}
	if err := right.checkOfficer(&x.who); err != nil {
		return err
	}
	if right.mode != streams {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, hotline.DeskExchange)
		defer cancel()
	}
	var sendErr error
	err = x.host.Handle(ctx, x.who, req, func(r *Reply) error {
		if sendErr == nil {
			sendErr = x.sendReply(redactBodies(&x.who, r))
		}
		return sendErr
	})
	if sendErr != nil {
		return sendErr
	}
	return err
}

// readRequest reads one message, and fails if more bytes follow.
func (x *requestStream) readRequest() (*Request, *accessRule, error) {
	if err := x.s.SetReadDeadline(time.Now().Add(hotline.DeskExchange)); err != nil {
		return nil, nil, errCut
	}
	b, err := readMessage(x.s)
	if errors.Is(err, errEnd) {
		return nil, nil, hotline.Refuse(hotline.CodeMalformed, "an empty stream asks for nothing")
	}
	if err != nil {
		return nil, nil, err
	}
	var one [1]byte
	switch n, err := io.ReadFull(x.s, one[:]); {
	case n > 0:
		return nil, nil, hotline.Refuse(hotline.CodeMalformed, "bytes behind the request")
	case !errors.Is(err, io.EOF):
		return nil, nil, errCut
	}
	return decodeRequest(b)
}

// sendReply writes one reply. An error that wraps errCut means that the client has left or does not
// read. Any other error means a reply over a limit, a fault of this node.
func (x *requestStream) sendReply(r *Reply) error {
	out := *r
	out.Version = hotline.Protocol
	if len(out.Text) > maxText {
		out.Text = strings.ToValidUTF8(out.Text[:maxText], "")
	}
	b, err := encodeFrame(&out)
	if err != nil {
		return hotline.Refuse(hotline.CodeInternal, "the answer does not fit a message: %v", err)
	}
	if err := x.s.SetWriteDeadline(time.Now().Add(hotline.DeskExchange)); err != nil {
		return errors.Join(errCut, err)
	}
	if _, err := x.s.Write(b); err != nil {
		return errors.Join(errCut, err)
	}
	return nil
}

// errorReply returns the reply for an error. Only the text of a Refusal is sent.
func errorReply(err error) *Reply {
	var r *hotline.Refusal
	if !errors.As(err, &r) {
		if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
			// The request timed out or this node is shutting down, so the outcome is unknown.
			return &Reply{Code: hotline.CodeUnknown, Text: "no outcome here: ask again with the same id"}
		}
		return &Reply{Code: hotline.CodeInternal, Text: "a fault of this node: see its log"}
	}
	return &Reply{Code: r.Code, Text: r.Text}
}
