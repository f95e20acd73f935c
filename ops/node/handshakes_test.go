package node_test

import (
	"context"
	"net"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// firstPacket is a socket that captures the first datagram written to it and never receives
// anything.
type firstPacket struct {
	first chan []byte
	done  chan struct{}
	once  sync.Once
}

func (s *firstPacket) WriteTo(b []byte, _ net.Addr) (int, error) {
	select {
	case s.first <- append([]byte(nil), b...):
	default:
	}
	return len(b), nil
}

func (s *firstPacket) ReadFrom([]byte) (int, net.Addr, error) {
	<-s.done
	return 0, nil, net.ErrClosed
}

func (s *firstPacket) LocalAddr() net.Addr              { return &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 2} }
func (s *firstPacket) SetDeadline(time.Time) error      { return nil }
func (s *firstPacket) SetReadDeadline(time.Time) error  { return nil }
func (s *firstPacket) SetWriteDeadline(time.Time) error { return nil }

func (s *firstPacket) Close() error {
	s.once.Do(func() { close(s.done) })
	return nil
}

// initialPacket returns the first datagram of a QUIC handshake that is then abandoned.
func initialPacket(t *testing.T, p *party) []byte {
	t.Helper()
	cert, err := p.Officer("O1").Certificate()
	if err != nil {
		t.Fatal(err)
	}
	s := &firstPacket{first: make(chan []byte, 1), done: make(chan struct{})}
	tr := &quic.Transport{Conn: s}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = tr.Dial(ctx, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1},
			keys.ClientTLS(cert, desk.ALPN, func(keys.Public) error { return nil }), desk.QUICConfig())
	}()
	b := <-s.first
	cancel()
	<-ended
	_ = s.Close() // unblocks the read that Transport.Close waits for
	_ = tr.Close()
	return b
}

// memoryInUse returns the bytes of heap and stack in use after a garbage collection.
func memoryInUse() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}

// Promise: abandoned handshakes use a limited amount of memory, and an officer can still connect.
func TestFirstPacketsHoldLittle(t *testing.T) {
	quick.Omit(t, "begins many handshakes")
	// not parallel: it measures the memory of the process
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	a := w.parties["XA"]
	w.startAll(a)
	a.submit(t, 0, a.Detection(now()))
	const callers = 2000
	packets := make([][]byte, callers)
	for i := range packets {
		packets[i] = initialPacket(t, a)
	}
	socket, err := net.Dial("udp", a.cfgs[0].Listen)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	before := memoryInUse()
	for _, b := range packets {
		if _, err := socket.Write(b); err != nil {
			t.Fatal(err)
		}
	}
	// The officer's packets are read last, so once the officer is connected the node has handled
	// all the others.
	a.connectOfficer(t)
	grown := int64(memoryInUse()) - int64(before)
	t.Logf("%d first packets hold %d KiB", callers, grown>>10)
	if grown > 16<<20 {
		t.Errorf("%d first packets hold %d MiB", callers, grown>>20)
	}
}

// connectOfficer connects an officer to the party's first node, and disconnects.
func (p *party) connectOfficer(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	n := p.page.Nodes[0]
	c, err := desk.Connect(ctx, p.Officer("U1"), []desk.Node{{Name: n.Name, Addr: n.Addr, Key: n.Key}})
	if err != nil {
		t.Fatalf("an officer does not come in: %v", err)
	}
	c.Close()
}
