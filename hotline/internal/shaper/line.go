package shaper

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

// line is the way to one address. All connections to that address share its queue.
type line struct {
	users int // guarded by Shaper.mu

	mu sync.Mutex
	meter
	unacked []packet  // in the order of sending
	idleAt  time.Time // when the packets sent so far will have left the queue
	heard   bool      // whether a packet has arrived from the address
	lossy   bool      // whether a packet was lost after its connection had opened

	writers  []*writer // frames that wait for a narrow line, the next one first
	reserved time.Time // when the newest chunk, which QUIC may not have sent yet, will have left

	unwanted map[qlog.DatagramPayloadChecksum]*Conn // datagrams that the socket must drop
	urgent   int                                    // bytes of FLASH that the socket has yet to see
	budget   *rate.Limiter                          // for copies, in microseconds of the line's time
	shaped   bool                                   // whether a frame was written with Conn.Write
}

// packet is a packet that the peer will acknowledge.
type packet struct {
	conn   *Conn
	space  qlog.PacketType
	number qlog.PacketNumber
	size   int
	sent   time.Time
	alone  bool // whether the line was idle when it was sent
	shared bool // whether its datagram may hold other packets too
}

func newLine() *line {
	return &line{meter: newMeter(), unwanted: map[qlog.DatagramPayloadChecksum]*Conn{},
		budget: rate.NewLimiter(copyShare, copyBurst)}
}

// recordSent adds a packet to the line's queue.
func (l *line) recordSent(p packet, wantsAck bool) {
	p.alone = len(l.unacked) == 0
	l.idleAt = later(l.idleAt, p.sent).Add(l.timeFor(p.size))
	if !wantsAck {
		return
	}
	if len(l.unacked) == maxUnacked {
		l.unacked = l.unacked[1:]
	}
	l.unacked = append(l.unacked, p)
}

// recordAck measures the packets that an acknowledgement covers. A line keeps packets in order, so
// everything sent before them has left it too, on whichever connection.
func (l *line) recordAck(c *Conn, space qlog.PacketType, ack *qlog.AckFrame, now time.Time) {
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
			l.record(sample{p.size, max(acked.Sub(p.sent), time.Microsecond)}, p.alone)
		}
	}
	if gone == 0 {
		return
	}
	l.unacked = slices.Delete(l.unacked, 0, gone)
	// The acknowledged packet left the queue a round trip ago, which corrects a wrong estimate.
	l.idleAt = acked.Add(-l.base.rtt)
	if l.narrow() {
		for _, p := range l.unacked {
			l.idleAt = later(l.idleAt, p.sent).Add(l.timeFor(p.size))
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
	// unmeasuredByte is 2,400 bit/s, the rate assumed once a peer is heard but nothing is measured.
	unmeasuredByte = time.Second / 300
)

// ackDue returns the time before which a missing acknowledgement is no sign of a loss.
func (l *line) ackDue() time.Time {
	if len(l.unacked) == 0 {
		return time.Time{}
	}
	last := l.unacked[len(l.unacked)-1].sent
	switch {
	case l.latest > 0:
		return later(last, l.idleAt).Add(l.latest * 3 / 2)
	case l.heard:
		due := l.unacked[0].sent
		for _, p := range l.unacked {
			due = later(due, p.sent).Add(time.Duration(p.size) * unmeasuredByte)
		}
		return due
	case len(l.unacked) <= firstFlight:
		return last.Add(firstRetry)
	}
	return last.Add(laterRetry)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
