package transport

import "time"

const (
	// Packets up to smallPacket bytes measure a line's delay, and those from largePacket its rate.
	smallPacket = 200
	largePacket = 300
	// keptSamples is how many recent round trips of small packets, and of large ones, the meter
	// keeps.
	keptSamples = 16
	// assumedDelay is the round trip over a geostationary satellite. Until small packets have
	// measured the real delay, any time beyond it is attributed to a low rate.
	assumedDelay = 700 * time.Millisecond
	// usualDelay replaces assumedDelay once a line is known to be narrow. There it is safer to
	// guess too short a delay, which makes the rate look too low.
	usualDelay = 600 * time.Millisecond
	// A line is narrow if a byte takes longer than narrowByte, which is 250 kbit/s.
	narrowByte = 32 * time.Microsecond
	// slowestByte is 1,200 bit/s. No line is taken to be slower, which limits what a peer gains by
	// delaying its acknowledgements.
	slowestByte = time.Second / 150
)

// sample is the round trip of one packet, with its size on the wire.
type sample struct {
	size int
	rtt  time.Duration
}

// largeSample is the round trip of a large packet, with the lowest base since then. Against a base
// that has risen later, the packet would seem to have taken less time than it did.
type largeSample struct{ sample, base sample }

// keepNewest appends x to list, and keeps the newest keptSamples elements.
func keepNewest[S sample | largeSample](list []S, x S) []S {
	if len(list) == keptSamples {
		list = append(list[:0], list[1:]...)
	}
	return append(list, x)
}

// meter estimates a line's delay and its rate in our direction. A large packet's round trip exceeds
// a small one's by the time that its additional bytes take. Queues and jitter only ever add to a
// round trip, so the best recent samples are the truest.
type meter struct {
	small   []sample
	large   []largeSample
	base    sample        // the fastest round trip of a small packet
	perByte time.Duration // 0 until a large packet is measured
	latest  time.Duration // the newest round trip; 0 until a packet is acknowledged

	probes int // small packets that were sent only to measure the delay
}

func newMeter() meter {
	assumed := sample{rtt: assumedDelay}
	return meter{small: []sample{assumed}, base: assumed}
}

// recordRoundTrip takes the round trip of a packet. A packet that was not alone on the line may
// have waited in a queue, so it counts only if it improves the estimate.
func (m *meter) recordRoundTrip(s sample, onlyPacketInFlight bool) {
	m.latest = s.rtt
	switch {
	case s.size <= smallPacket && (onlyPacketInFlight || s.rtt < m.base.rtt):
		m.small = keepNewest(m.small, s)
	case s.size >= largePacket && (onlyPacketInFlight || len(m.large) == 0 || m.estimateTimePerByte(s, m.base) < m.perByte):
		m.large = keepNewest(m.large, largeSample{s, m.base})
	default:
		return
	}
	m.base = m.small[0]
	for _, s := range m.small {
		if s.rtt < m.base.rtt {
			m.base = s
		}
	}
	best := slowestByte
	for i := range m.large {
		s := &m.large[i]
		if m.base.rtt < s.base.rtt {
			s.base = m.base
		}
		best = min(best, m.estimateTimePerByte(s.sample, s.base))
	}
	if len(m.large) > 0 {
		m.perByte = best
	}
}

// estimateTimePerByte returns the transmission time per byte that the round trip of a large packet
// implies.
func (m *meter) estimateTimePerByte(s, base sample) time.Duration {
	t := max(s.rtt-base.rtt, 0) / time.Duration(s.size-base.size)
	switch {
	case m.hasEnoughDelaySamples() || t <= narrowByte && !m.isNarrow():
	case m.isNarrow() && s.rtt+nearRoundTrip < min(base.rtt, usualDelay):
		// All small packets so far must have waited in a queue, so this is no sign of a wide line.
		return s.rtt / 2 / time.Duration(s.size)
	case base.rtt > usualDelay:
		return max(s.rtt-usualDelay, 0) / time.Duration(s.size)
	}
	return t
}

// hasEnoughDelaySamples reports whether enough small packets were measured that one of them
// probably met no queue in either direction.
func (m *meter) hasEnoughDelaySamples() bool {
	return len(m.small) >= keptSamples/2 || m.probes == keptSamples
}

// reserveRoundTripProbe reports whether a small packet should be sent to measure the delay. A line
// whose round trip is too short to be narrow gets none.
func (m *meter) reserveRoundTripProbe() bool {
	if m.hasEnoughDelaySamples() || m.latest < nearRoundTrip {
		return false
	}
	m.probes++
	return true
}

func (m *meter) isNarrow() bool { return m.perByte > narrowByte }

// transmissionTime returns the time that the line needs to send this many bytes.
func (m *meter) transmissionTime(bytes int) time.Duration { return time.Duration(bytes) * m.perByte }
