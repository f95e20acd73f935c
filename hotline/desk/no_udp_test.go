package desk

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/transport"
)

// Promise: a desk that can't open a UDP socket works over TCP. If that fails too, it names both
// causes.
func TestDeskWithoutUDPSocketUsesTCP(t *testing.T) {
	before := listenPacket
	defer func() { listenPacket = before }()
	listenPacket = func(context.Context, string, string) (net.PacketConn, error) {
		return nil, errors.New("forbidden here")
	}
	p := hotlinetest.NewParty("XA", "desk")
	key := p.Nodes[p.Name("1")]
	cert, err := key.Certificate()
	if err != nil {
		t.Fatal(err)
	}
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l, err := transport.Listen(tcp, func(netip.Addr) (func(), bool) { return func() {}, true }, nil,
		keys.ServerTLS(cert, []string{ALPN}, func(tls.ConnectionState, keys.Public) error { return nil }), QUICConfig())
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	stop := sync.OnceFunc(func() { l.Close(); wg.Wait() })
	defer stop()
	who, _ := officer(p, p.Officer("O1").Public())
	wg.Go(func() {
		for conn, err := l.Accept(t.Context()); err == nil; conn, err = l.Accept(t.Context()) {
			Serve(t.Context(), conn, who, new(fakeHost))
		}
	})
	nodes := []Node{{Name: p.Name("1"), Addr: tcp.Addr().String(), Key: key.Public()}}
	c, err := Connect(t.Context(), p.Officer("O1"), nodes)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second request needs a new connection
		if _, err := c.Do(t.Context(), &Request{Status: &StatusRequest{}}); err != nil {
			t.Error(err)
		}
		c.Leave()
	}
	c.Close()
	stop()
	_, err = Connect(t.Context(), p.Officer("O1"), nodes)
	if !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), "forbidden here") ||
		!strings.Contains(err.Error(), "the port is closed") {
		t.Errorf("without a node: %v", err)
	}
}
