package replica

import (
	"context"
	"io"
	"net"
	"time"

	"github.com/quic-go/quic-go"
)

// The interfaces in this file are the part of QUIC that a member uses. The seeded search implements
// them in memory, where it can lose or repeat a single message.

// connector is like Network, but returns the connection interface instead of *quic.Conn, so that
// tests can replace QUIC.
type connector interface {
	dial(ctx context.Context, member, addr string) (connection, error)
	accept(ctx context.Context) (conn connection, member string, err error)
}

// connection is an authenticated connection to another member. Its methods behave like those of
// quic.Conn.
type connection interface {
	openStream(ctx context.Context) (stream, error)
	acceptStream(ctx context.Context) (stream, error)
	CloseWithError(code quic.ApplicationErrorCode, reason string) error
	Context() context.Context
	LocalAddr() net.Addr
	RemoteAddr() net.Addr
}

// stream is one stream of a connection. Its methods behave like those of quic.Stream.
type stream interface {
	io.ReadWriteCloser
	TryWriteAll(p []byte) error
	CancelRead(code quic.StreamErrorCode)
	CancelWrite(code quic.StreamErrorCode)
	Context() context.Context
	SetDeadline(t time.Time) error
	SetReadDeadline(t time.Time) error
	SetWriteDeadline(t time.Time) error
}

type quicConnector struct{ network Network }

func (c quicConnector) dial(ctx context.Context, member, addr string) (connection, error) {
	conn, err := c.network.Dial(ctx, member, addr)
	return quicConnection{conn}, err
}

func (c quicConnector) accept(ctx context.Context) (connection, string, error) {
	conn, member, err := c.network.Accept(ctx)
	return quicConnection{conn}, member, err
}

type quicConnection struct{ *quic.Conn }

func (c quicConnection) openStream(ctx context.Context) (stream, error)   { return c.OpenStreamSync(ctx) }
func (c quicConnection) acceptStream(ctx context.Context) (stream, error) { return c.AcceptStream(ctx) }
