package light

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
)

// protocols prefers the link without envelopes and files, which only an owner can serve.
var protocols = []string{link.ALPN, link.ALPN2}

// RetryPause is the pause before a question is asked again.
const RetryPause = 100 * time.Millisecond

// ErrNoAnswer means that a stream or its connection ended before a whole answer.
var ErrNoAnswer = errors.New("no answer")

// Listen listens at the party's address, and shows each caller the key that key returns then. It
// admits the nodes of other parties.
func (p *Party) Listen(key func() *keys.Private) (*quic.Listener, error) {
	config := keys.ServerTLS(tls.Certificate{}, protocols, func(_ tls.ConnectionState, caller keys.Public) error {
		_, _, err := p.nodeWith(caller)
		return err
	})
	config.Certificates = nil
	config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		return new(must(key().Certificate())), nil
	}
	return p.transport.Listen(config, link.QUICConfig())
}

func (p *Party) nodeWith(key keys.Public) (hotline.Party, string, error) {
	documents := p.Documents()
	for _, code := range documents.Parties() {
		for _, n := range documents.Directory(code).Nodes {
			if n.Key == key && code != p.Code {
				return code, n.Name, nil
			}
		}
	}
	return "", "", fmt.Errorf("no directory lists a node with the key %s", key)
}

// Serve begins to accept connections, and returns.
func (p *Party) Serve() error {
	listener, err := p.Listen(p.NodeKey)
	if err != nil {
		return err
	}
	p.workers.Go(func() {
		defer listener.Close()
		for {
			conn, err := listener.Accept(p.life)
			if err != nil {
				return
			}
			// After an error the connection is closed, and the caller dials again.
			p.workers.Go(func() { _ = p.greet(p.life, conn) })
		}
	})
	return nil
}

// Dial makes a bare connection to a node, showing key. The caller must close it.
func (p *Party) Dial(ctx context.Context, node hotline.Node, key *keys.Private) (*quic.Conn, error) {
	addr, err := netip.ParseAddrPort(node.Addr)
	if err != nil {
		return nil, err
	}
	config := keys.ClientTLSFor(must(key.Certificate()), protocols, func(shown keys.Public) error {
		if shown != node.Key {
			return fmt.Errorf("the node shows the key %s, but its directory lists %s", shown, node.Key)
		}
		return nil
	})
	return p.transport.Dial(ctx, net.UDPAddrFromAddrPort(addr), config, link.QUICConfig())
}

// Connect dials a node and says hello. The party then serves the connection.
func (p *Party) Connect(ctx context.Context, node hotline.Node) (*quic.Conn, error) {
	conn, err := p.Dial(ctx, node, p.NodeKey())
	if err != nil {
		return nil, err
	}
	return conn, p.greet(ctx, conn)
}

// greet starts to serve a new connection, and returns when the peer has answered our hello.
func (p *Party) greet(ctx context.Context, conn *quic.Conn) (err error) {
	defer func() {
		if err != nil {
			_ = conn.CloseWithError(link.CloseRefused, "")
		}
	}()
	key, err := keys.PeerKey(conn.ConnectionState().TLS)
	if err != nil {
		return err
	}
	code, node, err := p.nodeWith(key)
	if err != nil {
		return err
	}
	p.Answer(conn, code, node)
	if err := Done(AskOn(ctx, conn, p.Hello(code))); err != nil {
		return fmt.Errorf("hello: %w", err)
	}
	p.workers.Go(func() {
		for timing.Sleep(conn.Context(), link.HelloInterval) {
			_, _ = AskOn(p.life, conn, p.Hello(code)) // a light party does not judge silence
		}
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	other := p.peer(code)
	other.conns = append(slices.DeleteFunc(other.conns, isClosed), conn)
	return nil
}

func isClosed(conn *quic.Conn) bool { return conn.Context().Err() != nil }

// Conns returns the open connections on which a party has accepted our hello, oldest first.
func (p *Party) Conns(with hotline.Party) []*quic.Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.peer(with).conns), isClosed)
}

// Hello returns our hello to a party.
func (p *Party) Hello(to hotline.Party) *link.Question {
	p.mu.Lock()
	defer p.mu.Unlock()
	c, other := p.keys.Convention, p.peer(to)
	return &link.Question{Hello: &link.Hello{Party: p.Code, Node: p.Node(), Convention: c.ID, ConventionVersion: c.Version,
		Directory: p.keys.Number, Nonce: p.nonce, Head: other.newest, Proof: other.proof}}
}

// Answer begins to answer a node's questions on conn, without a hello of ours.
func (p *Party) Answer(conn *quic.Conn, from hotline.Party, node string) {
	p.workers.Go(func() { p.serveStreams(conn, from, node) })
}

// serveStreams answers the questions on conn. QUIC's limit on streams limits its goroutines.
func (p *Party) serveStreams(conn *quic.Conn, from hotline.Party, node string) {
	defer conn.CloseWithError(link.CloseEnd, "")
	protocol := conn.ConnectionState().TLS.NegotiatedProtocol
	for first := true; ; first = false {
		s, err := conn.AcceptStream(p.life)
		if err != nil {
			return
		}
		x := &Exchange{From: from, Node: node, Protocol: protocol, First: first}
		p.workers.Go(func() { p.serveStream(s, x) })
	}
}

func (p *Party) serveStream(s *quic.Stream, x *Exchange) {
	_ = s.SetDeadline(time.Now().Add(hotline.LinkExchange))
	if frame, err := readFrame(s); err == nil {
		p.answer(x, frame)
		if p.Observe != nil {
			p.Observe(x)
		}
	}
	if x.Answer == nil {
		s.CancelWrite(link.StreamAborted)
		return
	}
	writeFrame(s, must(link.EncodeAnswer(x.Answer)))
}

// readFrame reads one byte more than a frame may have, so that the decoder can refuse it.
func readFrame(s *quic.Stream) ([]byte, error) {
	defer s.CancelRead(link.StreamDone)
	return io.ReadAll(io.LimitReader(s, hotline.MaxFrame+1))
}

// writeFrame returns no error: an asker learns the outcome by reading, and an answerer is asked
// again.
func writeFrame(s *quic.Stream, frame []byte) {
	if _, err := s.Write(frame); err != nil || s.Close() != nil {
		s.CancelWrite(link.StreamAborted)
	}
}

// AskFrame sends any bytes as a question, and returns the answer.
func AskFrame(ctx context.Context, conn *quic.Conn, frame []byte) (*link.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*hotline.LinkExchange) // to read, to work, to write
	defer cancel()
	s, err := conn.OpenStreamSync(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoAnswer, err)
	}
	defer context.AfterFunc(ctx, func() { _ = s.SetDeadline(time.Now()) })()
	writeFrame(s, frame)
	if frame, err = readFrame(s); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoAnswer, err)
	}
	a, err := link.DecodeAnswer(frame)
	if err != nil {
		return nil, fmt.Errorf("an unreadable answer: %v", err) // its code is not the peer's
	}
	return a, nil
}

// AskOn asks a question once.
func AskOn(ctx context.Context, conn *quic.Conn, q *link.Question) (*link.Answer, error) {
	return AskFrame(ctx, conn, must(link.EncodeQuestion(q)))
}

// Ask asks a party on the newest connection, and again while the answer is lost or says to try
// later. When ctx ends, it returns the last answer that came.
func (p *Party) Ask(ctx context.Context, to hotline.Party, q *link.Question) (last *link.Answer, err error) {
	later := []hotline.Code{hotline.CodeBusy, hotline.CodeNotLeader, hotline.CodeUnknown}
	err = fmt.Errorf("%w: no connection with %s", ErrNoAnswer, to)
	for again := true; again; again = timing.Sleep(ctx, RetryPause) {
		conns := p.Conns(to)
		if len(conns) == 0 {
			continue
		}
		var a *link.Answer
		if a, err = AskOn(ctx, conns[len(conns)-1], q); errors.Is(err, ErrNoAnswer) {
			continue
		}
		if err != nil || !slices.Contains(later, a.Code) {
			return a, err
		}
		last = a
	}
	if last != nil {
		return last, nil
	}
	return nil, err
}

// Done returns an error unless a question was answered with an empty code.
func Done(a *link.Answer, err error) error {
	if err == nil && a.Code != "" {
		return fmt.Errorf("the code %w", hotline.Refuse(a.Code, "%s", a.Text))
	}
	return err
}
