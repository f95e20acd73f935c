package transport

import (
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go/qlog"
	"golang.org/x/time/rate"
)

const (
	// udpHeaders is the size of the IPv4 and UDP headers, and allHeaders adds QUIC's for a packet
	// with one chunk of a stream.
	udpHeaders = 28
	allHeaders = udpHeaders + 32
	// maxUnacked limits the packets that a line remembers. Older ones are no longer measured.
	maxUnacked = 1024
)

// line holds the measurements and the send queue for one remote address. All connections to that
// address share it.
type line struct {
	users int // guarded by Shaper.mu

	mu sync.Mutex
	meter
	unacked    []queuedPacket // in the order of sending
	idleAt     time.Time      // when the line will have transmitted all packets sent so far
	ackedAt    time.Time      // when the newest acknowledgement arrived
	outboundAt time.Time      // when a large packet was last sent
	inboundAt  time.Time      // when a large packet was last received
	heard      bool           // whether a packet has arrived from the address
	lossy      bool           // whether a packet was lost after its connection had opened

	writers  []*writer // frames that wait for a narrow line, the next one first
	reserved time.Time // when the line will have transmitted the newest chunk given to QUIC

	unwanted map[qlog.DatagramPayloadChecksum]*ShapedConn // datagrams that the socket must drop
	// bytes of FLASH frames that QUIC has not yet written to the socket
	urgent int
	// budget for sending duplicate packets; one token is a microsecond of transmission time
	budget *rate.Limiter
	shaped bool // whether a frame was written with ShapedConn.Write
}

// queuedPacket is a sent packet that the peer has yet to acknowledge.
type queuedPacket struct {
	conn   *ShapedConn
	space  qlog.PacketType
	number qlog.PacketNumber
	size   int
	sent   time.Time
	alone  bool // whether the line was idle when it was sent
	shared bool // whether its datagram may hold other packets too
}

func newLine() *line {
	return &line{meter: newMeter(), unwanted: map[qlog.DatagramPayloadChecksum]*ShapedConn{},
		budget: rate.NewLimiter(copyShare, copyBurst)}
}

// recordSent adds a packet that was just sent to our model of what is in flight on the line.
func (l *line) recordSent(p queuedPacket, wantsAck bool) {
	p.alone = len(l.unacked) == 0
	l.idleAt = laterTime(l.idleAt, p.sent).Add(l.transmissionTime(p.size))
	if p.size >= largePacket {
		l.outboundAt = p.sent
	}
	if !wantsAck {
		return
	}
	if len(l.unacked) == maxUnacked {
		l.unacked = l.unacked[1:]
	}
	l.unacked = append(l.unacked, p)
}

// recordAck measures the round trips of the packets that an acknowledgement covers. A line keeps
// packets in order, so all earlier packets, of any connection, are no longer queued either.
func (l *line) recordAck(c *ShapedConn, space qlog.PacketType, ack *qlog.AckFrame, now time.Time) {
	acked := now.Add(-ack.DelayTime)
	gone := 0
	for i, p := range l.unacked {
		if p.conn != c || p.space != space {
			continue
		}
		if p.number > ack.LargestAcked() {
			break
		}
		gone = i + 1
		switch {
		case !ack.AcksPacket(p.number):
			l.lossy = l.lossy || space == qlog.PacketType1RTT && !p.shared
		case !p.shared || p.size >= largePacket:
			// An acknowledgement that waited behind the peer's frames makes the delay look too
			// long, and so the rate too high.
			waited := p.size <= smallPacket && l.isNarrow() && l.inboundAt.After(p.sent)
			l.recordRoundTrip(sample{p.size, max(acked.Sub(p.sent), time.Microsecond)}, p.alone && !waited)
		}
	}
	if gone == 0 {
		return
	}
	l.unacked, l.ackedAt = slices.Delete(l.unacked, 0, gone), now
	// The acknowledged packet left the queue one round trip ago. Estimating from that moment keeps
	// errors from accumulating.
	l.idleAt = acked.Add(-l.base.rtt)
	if l.isNarrow() {
		for _, p := range l.unacked {
			l.idleAt = laterTime(l.idleAt, p.sent).Add(l.transmissionTime(p.size))
		}
	}
	l.wakeNextWriter()
}

const (
	// firstRetry is the first timeout that RFC 9002 recommends for a line that is not measured yet.
	firstRetry = time.Second
	laterRetry = 4 * time.Second
	// firstFlight is the number of packets with which a dial begins.
	firstFlight = 2
	// unmeasuredByte is the time per byte (2,400 bit/s) that is assumed for a peer that has sent
	// packets but acknowledged none.
	unmeasuredByte = time.Second / 300
)

// packetAckDeadline returns the time before which a missing acknowledgement is no sign of a loss.
func (l *line) packetAckDeadline() time.Time {
	if len(l.unacked) == 0 {
		return time.Time{}
	}
	last := l.unacked[len(l.unacked)-1].sent
	switch {
	case l.latest > 0:
		return laterTime(last, l.idleAt).Add(l.latest * 3 / 2)
	case l.heard:
		due := l.unacked[0].sent
		for _, p := range l.unacked {
			due = laterTime(due, p.sent).Add(time.Duration(p.size) * unmeasuredByte)
		}
		return due
	case len(l.unacked) <= firstFlight:
		return last.Add(firstRetry)
	}
	return last.Add(laterRetry)
}

func laterTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
