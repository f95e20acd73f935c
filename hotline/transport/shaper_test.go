package transport

import (
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go/qlog"
	"github.com/quic-go/quic-go/qlogwriter"

	_ "example.org/hotline/testnet/quick"
)

// openLine returns a connection to addr whose line has acknowledged one packet.
func openLine(s *Shaper, addr net.Addr, measured sample) *ShapedConn {
	c := &ShapedConn{shaper: s, addr: toUnmappedAddrPort(addr), timeout: time.Minute}
	c.AddProducer()
	c.line.recordRoundTrip(measured, true)
	return c
}

// recordingSocket passes the size of each packet to a channel.
type recordingSocket struct {
	net.PacketConn
	sizes chan int
}

func (r recordingSocket) WriteTo(b []byte, _ net.Addr) (int, error) {
	r.sizes <- len(b)
	return len(b), nil
}

// Promise: over TCP, more bytes follow a FLASH, so that a proxy does not hold back its end.
func TestFlashIsRepeatedOverTCP(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Shaper
		addr, sent := &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 4870}, make(chan int, 8)
		socket := s.Wrap(recordingSocket{sizes: sent})
		c := openLine(&s, addr, sample{60, 150 * time.Millisecond})
		err := c.Write(t.Context(), FlashClass, make([]byte, 1000), func(b []byte) error {
			_, err := socket.WriteTo(b, addr)
			return err
		})
		time.Sleep(time.Second)
		if err != nil || len(sent) != 1+len(copyDelays) {
			t.Errorf("the packet was written %d times; %v", len(sent), err)
		}
	})
}

// Promise: on a narrow line, another connection does not retransmit into the middle of a FLASH.
func TestRetransmissionsYieldToFlash(t *testing.T) {
	var s Shaper
	addr, narrow := &net.UDPAddr{Port: 4870}, sample{1200, 2 * time.Second}
	flash, file := openLine(&s, addr, narrow), openLine(&s, addr, narrow)
	w := flash.line.enqueueFrame(flash, FlashClass, 4096)
	if other, own := timeOut(file, addr), timeOut(flash, addr); other != nil || own == nil {
		t.Errorf("during a FLASH its own connection retransmits %v, and another %v", own, other)
	}
	flash.line.dequeueFrame(w)
	if timeOut(file, addr) == nil {
		t.Error("retransmissions are still dropped after the FLASH")
	}
}

// timeOut lets QUIC retransmit the datagrams 1 and 2, and returns those that reach the line.
func timeOut(c *ShapedConn, addr net.Addr) (sent []byte) {
	c.RecordEvent(qlog.PTOCountUpdated{PTOCount: 1})
	for _, datagram := range [][]byte{{1}, {2}} {
		c.RecordEvent(qlog.PacketSent{DatagramPayloadChecksum: qlog.CalculateDatagramPayloadChecksum(datagram)})
		if send, _ := c.shaper.planSendAndCopies(datagram, addr); send {
			sent = append(sent, datagram...)
		}
	}
	return sent
}

// Promise: a timeout costs a narrow line one packet, the one whose acknowledgement QUIC awaits.
func TestNarrowLineRetransmitsOnePacket(t *testing.T) {
	for rtt, want := range map[time.Duration][]byte{4 * time.Second: {2}, 100 * time.Millisecond: {1, 2}} {
		addr := &net.UDPAddr{Port: 4870}
		if got := timeOut(openLine(new(Shaper), addr, sample{1200, rtt}), addr); !slices.Equal(got, want) {
			t.Errorf("with a round trip of %v the line carries the datagrams %v, want %v", rtt, got, want)
		}
	}
}

// Promise: a padded acknowledgement, as in a handshake, does not count as a packet in flight.
func TestPaddingAsksForNoAcknowledgement(t *testing.T) {
	if padded := []qlog.Frame{{Frame: &qlog.AckFrame{}}, {Frame: &qlog.PaddingFrame{Length: 1100}}}; slices.ContainsFunc(padded, isAckEliciting) {
		t.Error("it asks for an acknowledgement")
	}
}

// Promise: a narrow line is busy between the packets of a frame in either direction, and
// keep-alives do not make it so.
func TestBusyFollowsFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openLine(new(Shaper), &net.UDPAddr{Port: 4870}, sample{1200, 4 * time.Second})
		full, small := qlog.RawInfo{Length: 1100}, qlog.RawInfo{Length: 30}
		for _, e := range []qlogwriter.Event{qlog.PacketSent{Raw: full}, qlog.PacketReceived{Raw: full}} {
			c.RecordEvent(e)
			time.Sleep(4 * time.Second)
			if !c.NarrowLineInUse() {
				t.Errorf("the line is not busy after a large %T", e)
			}
			time.Sleep(4 * time.Second)
			c.RecordEvent(qlog.PacketSent{Raw: small})
			c.RecordEvent(qlog.PacketReceived{Raw: small})
			if c.NarrowLineInUse() {
				t.Error("the line is busy with small packets")
			}
		}
	})
}

// The round trips of a small and a large packet at 2,400 bit/s, where a byte takes slowByte.
var slowSmall, slowLarge = sample{60, time.Second}, sample{570, 2700 * time.Millisecond}

const slowByte = time.Second / 300

// openSlowLine returns a connection whose line is measured at 2,400 bit/s.
func openSlowLine() *ShapedConn {
	c := openLine(new(Shaper), &net.UDPAddr{Port: 4870}, slowLarge)
	for range keptSamples {
		c.line.recordRoundTrip(slowSmall, true)
	}
	c.line.recordRoundTrip(slowLarge, true)
	return c
}

// Promise: a delay that grows does not make earlier packets, and so the line, look faster.
func TestLongerDelayDoesNotRaiseTheRate(t *testing.T) {
	c := openSlowLine()
	for range keptSamples {
		c.line.recordRoundTrip(sample{slowSmall.size, slowSmall.rtt + 750*time.Millisecond}, true)
	}
	if got := c.TransmissionTime(1); got != slowByte {
		t.Errorf("a byte takes %v, want %v", got, slowByte)
	}
}

// Promise: acknowledgements that wait behind the peer's frames do not make the line look faster.
func TestPeersFramesDoNotRaiseTheRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openSlowLine()
		for n := range qlog.PacketNumber(keptSamples) {
			c.RecordEvent(qlog.PacketSent{Header: qlog.PacketHeader{PacketNumber: n},
				Raw: qlog.RawInfo{Length: slowSmall.size - udpHeaders}, Frames: []qlog.Frame{{Frame: &qlog.PingFrame{}}}})
			time.Sleep(slowSmall.rtt + 750*time.Millisecond)
			ack := &qlog.AckFrame{AckRanges: []qlog.AckRange{{Largest: n}}}
			c.RecordEvent(qlog.PacketReceived{Raw: qlog.RawInfo{Length: maxChunk}, Frames: []qlog.Frame{{Frame: ack}}})
		}
		c.line.recordRoundTrip(slowLarge, true) // this one's acknowledgement met no queue
		if got := c.TransmissionTime(1); got != slowByte {
			t.Errorf("a byte takes %v, want %v", got, slowByte)
		}
	})
}

// Promise: a FLASH does not let the line idle if a late acknowledgement makes it look busy for one
// more chunk. It waits for a longer queue, and other frames wait for any.
func TestFlashIsWrittenAheadOfALateEstimate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, test := range []struct {
			class  Class
			chunks time.Duration
			atOnce bool
		}{{FlashClass, 1, true}, {FlashClass, 2, false}, {OrdinaryClass, 1, false}} {
			c := openSlowLine()
			c.timeout, c.line.idleAt = 5*time.Second, time.Now().Add(test.chunks*maxChunk*slowByte)
			if n, _ := c.reserveChunk(c.line.enqueueFrame(c, test.class, 4096), 4096); n > 0 != test.atOnce {
				t.Errorf("%+v: %d bytes are written at once", test, n)
			}
		}
	})
}

// Promise: the handshake of another connection does not cut into a FLASH on a narrow line.
func TestHandshakesYieldToFlash(t *testing.T) {
	var s Shaper
	addr, narrow := &net.UDPAddr{Port: 4870}, sample{1200, 2 * time.Second}
	flash, opening := openLine(&s, addr, narrow), openLine(&s, addr, narrow)
	isSent := func(datagram ...byte) bool {
		for _, kind := range []qlog.PacketType{qlog.PacketTypeInitial, qlog.PacketTypeHandshake} {
			opening.RecordEvent(qlog.PacketSent{Header: qlog.PacketHeader{PacketType: kind},
				DatagramPayloadChecksum: qlog.CalculateDatagramPayloadChecksum(datagram)})
		}
		send, _ := s.planSendAndCopies(datagram, addr)
		return send
	}
	w := flash.line.enqueueFrame(flash, FlashClass, 4096)
	during := isSent(1)
	flash.line.dequeueFrame(w)
	if after := isSent(2); during || !after {
		t.Errorf("a handshake is sent during a FLASH: %v, and after it: %v", during, after)
	}
}
