package transport

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/qlogwriter"
)

// Shaper fits QUIC to lines that are narrow or lose packets (SPEC §9.10). It measures each line
// from QUIC's own acknowledgements and sends nothing of its own, so the node at the other end needs
// no support for it.
//
// It works above and below QUIC:
//
//   - On a narrow line, [ShapedConn.Write] hands frames to QUIC in small chunks at the line's rate.
//     The queue then forms here, where a FLASH can overtake it, and not in a modem.
//   - On a line with room, the socket sends copies of a FLASH's packets, so that a loss costs
//     milliseconds instead of a round trip. QUIC discards duplicates.
//   - While a connection opens, the socket drops retransmissions that are certainly too early.
//     quic-go starts them after 200 ms, which would fill a narrow line for minutes. While a FLASH
//     crosses a narrow line, it also drops the retransmissions and handshakes of other connections,
//     and otherwise one of the two packets that follow a timeout there.
//
// A Shaper holds what is known about the lines of one node. A line is forgotten with its last
// connection. The zero value is ready for use, and safe for concurrent use.
type Shaper struct {
	mu    sync.RWMutex
	lines map[netip.AddrPort]*line
}

// Trace returns a copy of conf for connections with a remote address, which the Shaper then
// follows. Their socket must come from [Shaper.Wrap].
func (s *Shaper) Trace(conf *quic.Config, remote net.Addr) *quic.Config {
	conf = conf.Clone()
	conf.Tracer = func(context.Context, bool, quic.ConnectionID) qlogwriter.Trace {
		return &ShapedConn{shaper: s, addr: toUnmappedAddrPort(remote)}
	}
	return conf
}

// RecentlyAckedPacket reports whether an address has acknowledged a packet within the last ten
// round trips of a full packet.
func (s *Shaper) RecentlyAckedPacket(remote net.Addr) bool {
	l := s.findLine(remote)
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.ackedAt) < 10*max(l.latest, l.transmissionTime(maxFlashChunk+allHeaders))
}

// findLine returns the line to an address, or nil if no connection uses it.
func (s *Shaper) findLine(remote net.Addr) *line {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.lines[toUnmappedAddrPort(remote)]
}

func (s *Shaper) retainLine(addr netip.AddrPort) *line {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lines == nil {
		s.lines = map[netip.AddrPort]*line{}
	}
	if s.lines[addr] == nil {
		s.lines[addr] = newLine()
	}
	s.lines[addr].users++
	return s.lines[addr]
}

func (s *Shaper) releaseLine(addr netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lines[addr].users--; s.lines[addr].users == 0 {
		delete(s.lines, addr)
	}
}

// planSendAndCopies returns whether to send datagrams to an address, and the delays of their
// copies.
func (s *Shaper) planSendAndCopies(datagrams []byte, to net.Addr) (send bool, copies []time.Duration) {
	l := s.findLine(to)
	if l == nil {
		return true, nil
	}
	return l.planSendAndCopies(datagrams)
}

func toUnmappedAddrPort(addr net.Addr) netip.AddrPort {
	var a netip.AddrPort
	if udp, ok := addr.(*net.UDPAddr); ok {
		a = udp.AddrPort()
	} else {
		a, _ = netip.ParseAddrPort(addr.String()) // addresses of another form share one line
	}
	return netip.AddrPortFrom(a.Addr().Unmap(), a.Port())
}

// Wrap returns a socket that drops and repeats packets as their lines require. A UDP socket keeps
// the methods through which QUIC uses the kernel's batching.
func (s *Shaper) Wrap(socket net.PacketConn) net.PacketConn {
	if udp, ok := socket.(*net.UDPConn); ok {
		return &udpSocket{udp, s}
	}
	return &plainSocket{socket, s}
}

type udpSocket struct {
	*net.UDPConn
	shaper *Shaper
}

// WriteMsgUDP is the method with which QUIC writes to a UDP socket.
func (u *udpSocket) WriteMsgUDP(b, oob []byte, to *net.UDPAddr) (n, oobn int, err error) {
	send, copies := u.shaper.planSendAndCopies(b, to)
	if !send {
		return len(b), len(oob), nil
	}
	if n, oobn, err = u.UDPConn.WriteMsgUDP(b, oob, to); err == nil && len(copies) > 0 {
		b, oob := bytes.Clone(b), bytes.Clone(oob)
		scheduleDuplicatePackets(copies, func() { _, _, _ = u.UDPConn.WriteMsgUDP(b, oob, to) })
	}
	return n, oobn, err
}

type plainSocket struct {
	net.PacketConn
	shaper *Shaper
}

// WriteTo is the method with which QUIC writes to a socket that is not a UDP socket of the
// operating system.
func (p *plainSocket) WriteTo(b []byte, to net.Addr) (n int, err error) {
	send, copies := p.shaper.planSendAndCopies(b, to)
	if !send {
		return len(b), nil
	}
	// TCP repairs losses itself, but needs the copies too: a proxy that uses Nagle's algorithm
	// holds back the last bytes of a FLASH for up to a round trip, unless more bytes fill their
	// segment.
	if n, err = p.PacketConn.WriteTo(b, to); err == nil && len(copies) > 0 {
		b := bytes.Clone(b)
		scheduleDuplicatePackets(copies, func() { _, _ = p.PacketConn.WriteTo(b, to) })
	}
	return n, err
}

// scheduleDuplicatePackets calls write after each delay. Nothing needs to stop the timers: they end
// within milliseconds, and a copy that meets a closed socket is lost like any other packet.
func scheduleDuplicatePackets(delays []time.Duration, write func()) {
	for _, d := range delays {
		time.AfterFunc(d, write)
	}
}
