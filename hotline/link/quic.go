package link

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/transport"
)

// ALPN is the name of the protocol between parties.
const ALPN = "hotline-link/1"

// ALPN2 names the same protocol with envelopes (SPEC §9.8) and files (CORE §9.9).
const ALPN2 = "hotline-link/2"

// Codes that close a connection (QUIC application errors, CORE §9.3).
const (
	CloseEnd quic.ApplicationErrorCode = 0 // the process is shutting down: dial again later
	// CloseRemoved means that the directory in force no longer lists the node, its key or its
	// address.
	CloseRemoved quic.ApplicationErrorCode = 1
	// CloseNoHello means that the first question was not a valid hello, or that none came in time.
	CloseNoHello    quic.ApplicationErrorCode = 2
	CloseRefused    quic.ApplicationErrorCode = 3 // the peer refused our hello message
	CloseSuperseded quic.ApplicationErrorCode = 4 // the same node opened a newer connection
	CloseVersion    quic.ApplicationErrorCode = 5 // the hello is of another protocol version
)

// Codes that end one direction of a stream (QUIC stream errors, CORE §9.3).
const (
	StreamDone     quic.StreamErrorCode = 0 // the reader needs no more data; not an error
	StreamTooLarge quic.StreamErrorCode = 1 // the message exceeded hotline.MaxFrame bytes
	StreamLate     quic.StreamErrorCode = 2 // the exchange was not over in time
	StreamAborted  quic.StreamErrorCode = 3 // the stream's other direction failed
)

// urgencies are the priorities of streams, as the urgency values of RFC 9218.
var urgencies = [...]int8{transport.FlashClass: 0, transport.HelloClass: 0, transport.OrdinaryClass: 3, transport.BackgroundClass: 7}

// trafficClassOf returns the class in which a question is sent. q is nil if it was unreadable.
func trafficClassOf(q *Question) transport.Class {
	switch {
	case q == nil:
		return transport.OrdinaryClass
	case q.Flash:
		return transport.FlashClass
	case q.Hello != nil:
		return transport.HelloClass
	case len(q.Checkpoint) != 0:
		return transport.BackgroundClass
	}
	return transport.OrdinaryClass
}

// isAwaited reports whether a connection must stay on its path until q is answered. Hellos and
// pieces of files are simply asked for again, and might never leave a pause.
func isAwaited(q *Question) bool { return q == nil || q.Hello == nil && q.File == nil }

// exchangeTimeout returns how long an exchange of a class may take on conn. That is
// hotline.LinkExchange, and on a narrow line also the time for the longest such exchange.
func exchangeTimeout(conn *quic.Conn, class transport.Class) time.Duration {
	bytes := longestExchange
	if class == transport.HelloClass {
		bytes = longestHello
	}
	return min(hotline.LinkExchange+transport.Shaped(conn).TransmissionTime(bytes), maxExchange)
}

// QUICConfig returns the QUIC configuration for connections between parties, without 0-RTT. A node
// that serves other protocols on the same socket may raise the limits on streams and windows, but
// must keep the idle timeout.
func QUICConfig() *quic.Config {
	return &quic.Config{
		// the smallest packet size that every QUIC path supports (RFC 9000 §14)
		InitialPacketSize: 1200,
		// larger packets would be lost if a path narrows later
		DisablePathMTUDiscovery:        true,
		HandshakeIdleTimeout:           handshakeIdle,
		MaxIdleTimeout:                 hotline.LinkIdle,
		KeepAlivePeriod:                hotline.LinkKeepAlive,
		MaxIncomingStreams:             hotline.LinkStreams,
		MaxIncomingUniStreams:          -1,
		InitialStreamReceiveWindow:     hotline.MaxFrame + 1,
		MaxStreamReceiveWindow:         hotline.MaxFrame + 1,
		InitialConnectionReceiveWindow: 16 * hotline.MaxFrame,
		MaxConnectionReceiveWindow:     64 * hotline.MaxFrame,
	}
}

// Typical frame sizes of a delivery, in bytes, used to size read buffers.
const (
	usualQuestion = 4 << 10
	usualAnswer   = 1 << 10
)

// errUnread means that a stream ended before a whole frame: no answer is possible.
var errUnread = errors.New("stream was cut or timed out before its end")

// readFrame reads a stream to its end, since QUIC frees a stream only then. It cancels the stream
// after hotline.MaxFrame bytes. sizeHint is the expected size of the frame.
func readFrame(s *quic.Stream, sizeHint int) ([]byte, error) {
	var frame bytes.Buffer
	frame.Grow(sizeHint + bytes.MinRead)
	if _, err := frame.ReadFrom(io.LimitReader(s, hotline.MaxFrame+1)); err != nil {
		s.CancelRead(StreamLate)
		return nil, fmt.Errorf("%w: %w", errUnread, err)
	}
	if frame.Len() > hotline.MaxFrame {
		s.CancelRead(StreamTooLarge)
		return nil, tooLargeError("frame", frame.Len(), hotline.MaxFrame)
	}
	return frame.Bytes(), nil
}

// writeFrame writes a frame and closes the sending side of s, a stream of conn. TryWriteAll queues
// the bytes at once, so that the last packet also carries the FIN.
func writeFrame(ctx context.Context, conn *quic.Conn, s *quic.Stream, class transport.Class, frame []byte) error {
	s.SetPriority(urgencies[class], true)
	err := transport.Shaped(conn).Write(ctx, class, frame, func(chunk []byte) error {
		err := s.TryWriteAll(chunk)
		if errors.Is(err, quic.ErrWouldBlock) {
			_, err = s.Write(chunk)
		}
		return err
	})
	if err != nil {
		s.CancelWrite(StreamAborted)
		return err
	}
	return s.Close()
}

// sendQuestion sends one question on a new stream of conn and returns the answer, within
// exchangeTimeout and ctx.
func sendQuestion(ctx context.Context, conn *quic.Conn, frame []byte, class transport.Class) (*Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout(conn, class))
	defer cancel()
	s, err := conn.OpenStreamSync(ctx)
	if err != nil {
		return nil, fmt.Errorf("open stream: %w", errorFromCloseCode(err))
	}
	stop := context.AfterFunc(ctx, func() {
		s.CancelWrite(StreamLate)
		s.CancelRead(StreamLate)
	})
	defer stop()
	writeErr := writeFrame(s.Context(), conn, s, class, frame)
	var cut *quic.StreamError
	if writeErr != nil && !errors.As(writeErr, &cut) {
		s.CancelRead(StreamAborted)
		return nil, fmt.Errorf("send question: %w", errorFromCloseCode(writeErr))
	}
	// If the peer refused the rest of our question, its answer still holds the reason.
	raw, err := readFrame(s, usualAnswer)
	if errors.Is(err, errUnread) {
		if ctx.Err() != nil {
			err = fmt.Errorf("%w: %w", err, context.Cause(ctx))
		}
		return nil, fmt.Errorf("read answer: %w", errorFromCloseCode(err))
	}
	var a *Answer
	if err == nil {
		a, err = DecodeAnswer(raw)
	}
	if err != nil {
		// The decoding error is not wrapped, because callers take a Refusal to mean that our
		// question was invalid.
		return nil, fmt.Errorf("%w: %s", ErrAnswer, err.Error())
	}
	return a, nil
}

// errorFromCloseCode translates a peer's close code into an error. It leaves out the peer's own
// text, which is untrusted.
func errorFromCloseCode(err error) error {
	var transport *quic.TransportError
	if errors.As(err, &transport) && transport.Remote {
		code := *transport
		code.ErrorMessage = ""
		return &code
	}
	var app *quic.ApplicationError
	if !errors.As(err, &app) {
		return err
	}
	who := "this side"
	if app.Remote {
		who = "the peer"
	}
	return fmt.Errorf("%w: %s closed the connection: %s", ErrDown, who, describeCloseCode(app.ErrorCode))
}

func describeCloseCode(code quic.ApplicationErrorCode) string {
	switch code {
	case CloseEnd:
		return "its process ends"
	case CloseRemoved:
		return "the node, its key or its address is in no directory in force any more"
	case CloseNoHello:
		return "no proper hello"
	case CloseRefused:
		return "hello refused"
	case CloseSuperseded:
		return "superseded by a newer connection"
	case CloseVersion:
		return "another protocol version"
	}
	return fmt.Sprintf("application code %d", uint64(code))
}
