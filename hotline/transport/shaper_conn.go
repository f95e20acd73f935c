package transport

import (
	"maps"
	"math"
	"net/netip"
	"slices"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/qlog"
	"github.com/quic-go/quic-go/qlogwriter"
)

// probesPerTimeout is the number of datagrams that QUIC sends when an acknowledgement is overdue.
const probesPerTimeout = 2

// ShapedConn observes the packets of one QUIC connection by acting as its qlog trace. A nil
// ShapedConn is valid: it treats the line as wide and shapes nothing.
type ShapedConn struct {
	shaper *Shaper
	addr   netip.AddrPort
	line   *line

	// Guarded by line.mu.
	timeout    time.Duration // QUIC's retransmission timeout; 0 until it has measured a round trip
	earlyLeft  int           // how many of the next datagrams are premature retransmissions
	lastUnsent qlog.DatagramPayloadChecksum
	exchanges  int       // how many are open
	idleSince  time.Time // when the last awaited exchange ended
}

// Shaped returns the ShapedConn that follows a connection, or nil if it was opened without
// [Shaper.Trace].
func Shaped(conn *quic.Conn) *ShapedConn {
	c, _ := conn.QlogTrace().(*ShapedConn)
	return c
}

// TransmissionTime returns how long this many bytes take on a narrow line, and 0 on any other.
func (c *ShapedConn) TransmissionTime(bytes int) time.Duration {
	if c == nil {
		return 0
	}
	c.line.mu.Lock()
	defer c.line.mu.Unlock()
	if !c.line.isNarrow() {
		return 0
	}
	return c.line.transmissionTime(bytes)
}

// NarrowLineInUse reports whether a narrow line is carrying a frame in either direction. It is
// false on any other line.
func (c *ShapedConn) NarrowLineInUse() bool {
	if c == nil {
		return false
	}
	l := c.line
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.isNarrow() && time.Since(laterTime(l.outboundAt, l.inboundAt)) < l.transmissionTime(2*(maxFlashChunk+allHeaders))
}

// BeginExchange records that a question is being asked or answered. EndExchange must follow.
func (c *ShapedConn) BeginExchange() {
	if c == nil {
		return
	}
	c.line.mu.Lock()
	defer c.line.mu.Unlock()
	c.exchanges++
}

// EndExchange records the end of an exchange. Only an awaited one restarts [ShapedConn.IdleFor].
func (c *ShapedConn) EndExchange(awaited bool) {
	if c == nil {
		return
	}
	c.line.mu.Lock()
	defer c.line.mu.Unlock()
	c.exchanges--
	if awaited {
		c.idleSince = time.Now()
	}
}

// IdleFor returns the time since the last awaited exchange ended, or 0 while an exchange is open. A
// connection that has had none, or that no Shaper follows, has been idle forever.
func (c *ShapedConn) IdleFor() time.Duration {
	if c == nil {
		return math.MaxInt64
	}
	c.line.mu.Lock()
	defer c.line.mu.Unlock()
	if c.exchanges > 0 {
		return 0
	}
	return time.Since(c.idleSince)
}

// AddProducer implements qlogwriter.Trace. QUIC calls it once, and closes the result.
func (c *ShapedConn) AddProducer() qlogwriter.Recorder {
	c.line = c.shaper.retainLine(c.addr)
	return c
}

// Close implements qlogwriter.Recorder.
func (c *ShapedConn) Close() error {
	c.line.mu.Lock()
	maps.DeleteFunc(c.line.unwanted, func(_ qlog.DatagramPayloadChecksum, of *ShapedConn) bool { return of == c })
	c.line.mu.Unlock()
	c.shaper.releaseLine(c.addr)
	return nil
}

// RecordEvent implements qlogwriter.Recorder. QUIC reports a packet before it writes it to the
// socket.
func (c *ShapedConn) RecordEvent(event qlogwriter.Event) {
	l := c.line
	l.mu.Lock()
	defer l.mu.Unlock()
	switch e := event.(type) {
	case qlog.PacketSent:
		if !c.dropIfUnwanted(e.Header.PacketType, e.DatagramPayloadChecksum) {
			// QUIC computes a checksum only where it may put several packets in one datagram.
			l.recordSent(queuedPacket{conn: c, space: e.Header.PacketType, number: e.Header.PacketNumber,
				size: e.Raw.Length + udpHeaders, sent: time.Now(), shared: e.DatagramPayloadChecksum != 0},
				slices.ContainsFunc(e.Frames, isAckEliciting))
		}
	case qlog.PacketReceived:
		l.heard, c.earlyLeft = true, 0
		if e.Raw.Length+udpHeaders >= largePacket {
			l.inboundAt = time.Now()
		}
		for _, f := range e.Frames {
			if ack, ok := f.Frame.(*qlog.AckFrame); ok {
				l.recordAck(c, e.Header.PacketType, ack, time.Now())
			}
		}
	case qlog.MetricsUpdated:
		if e.MinRTT > 0 {
			c.timeout = e.SmoothedRTT + 4*e.RTTVariance
		}
	case qlog.PTOCountUpdated:
		c.earlyLeft = 0
		if e.PTOCount > 0 {
			c.earlyLeft = c.lossProbesToSuppress()
		}
	}
}

// lossProbesToSuppress returns how many of the datagrams that follow a timeout must not be sent.
func (c *ShapedConn) lossProbesToSuppress() int {
	l := c.line
	switch {
	case c.timeout == 0 && time.Now().Before(l.packetAckDeadline()):
		return probesPerTimeout
	case l.otherConnSendsFlash(c):
		// A FLASH silences the other connections on its line. If their last acknowledgement is then
		// a little late, they would retransmit into the middle of the FLASH.
		return probesPerTimeout
	case c.timeout > 0 && l.isNarrow():
		// Two full packets may take longer than the timeout. QUIC would then time out again before
		// it has measured the longer round trip, and fill the line with the same bytes over and
		// over. The last datagram is kept, because QUIC waits for its acknowledgement.
		return probesPerTimeout - 1
	}
	return 0
}

// dropIfUnwanted reports whether a packet belongs to a premature retransmission, or to a handshake
// that would cut into a FLASH. If so it marks its datagram to be dropped by the socket. QUIC treats
// the datagram as lost, and retries after its next timeout.
func (c *ShapedConn) dropIfUnwanted(kind qlog.PacketType, datagram qlog.DatagramPayloadChecksum) bool {
	switch {
	case datagram == 0:
		return false
	case datagram == c.lastUnsent:
		return true
	case c.earlyLeft > 0:
		c.earlyLeft--
	case kind == qlog.PacketType1RTT || !c.line.otherConnSendsFlash(c):
		return false
	}
	c.lastUnsent, c.line.unwanted[datagram] = datagram, c
	return true
}

func isAckEliciting(f qlog.Frame) bool {
	switch f.Frame.(type) {
	case *qlog.AckFrame, *qlog.PaddingFrame, *qlog.ConnectionCloseFrame: // RFC 9002 §2
		return false
	}
	return true
}
