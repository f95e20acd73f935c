package shaper

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go/qlog"
)

// openLine returns a connection to addr whose line has acknowledged one packet.
func openLine(s *Shaper, addr net.Addr, measured sample) *Conn {
	c := &Conn{shaper: s, addr: toUnmappedAddrPort(addr), timeout: time.Minute}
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
		err := c.Write(t.Context(), Flash, make([]byte, 1000), func(b []byte) error {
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
	retransmits := func(c *Conn, datagram ...byte) bool {
		c.RecordEvent(qlog.PTOCountUpdated{PTOCount: 1})
		c.RecordEvent(qlog.PacketSent{DatagramPayloadChecksum: qlog.CalculateDatagramPayloadChecksum(datagram)})
		send, _ := s.planSendAndCopies(datagram, addr)
		return send
	}
	w := flash.line.enqueueFrame(flash, Flash, 4096)
	if other, own := retransmits(file, 1), retransmits(flash, 2); other || !own {
		t.Errorf("during a FLASH its own connection retransmits: %v, and another: %v", own, other)
	}
	flash.line.dequeueFrame(w)
	if !retransmits(file, 3) {
		t.Error("retransmissions are still dropped after the FLASH")
	}
}
