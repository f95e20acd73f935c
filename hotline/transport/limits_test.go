package transport

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"
)

// Promise: the largest packet crosses a TCP connection, and a larger one is neither sent nor read.
func TestPacketsEndAtTheirLimit(t *testing.T) {
	for size, fits := range map[int]bool{maxPacket: true, maxPacket + 1: false} {
		if _, err := new(packetConn).WriteTo(make([]byte, size), new(stream)); fits != (err == nil) {
			t.Errorf("writing %d bytes: %v", size, err)
		}
		read := false
		wire := append(binary.BigEndian.AppendUint16(nil, uint16(size)), make([]byte, size)...)
		err := readPackets(bytes.NewReader(wire), func([]byte) { read = true })
		if read != fits || errors.Is(err, errNotPackets) == fits {
			t.Errorf("reading %d bytes: %v", size, err)
		}
	}
}

// Promise: the queue of a connection that does not drain fills to its limit, and no further.
func TestQueueOfPacketsHasALimit(t *testing.T) {
	s := &stream{queued: make([]byte, maxQueued-prefixSize-1)}
	for range 2 {
		s.queuePacket([]byte{1})
		if len(s.queued) != maxQueued {
			t.Errorf("%d bytes are queued", len(s.queued))
		}
	}
}

// Promise: whatever a caller sends over TCP, QUIC gets only whole packets, unchanged and in order.
func FuzzPackets(f *testing.F) {
	f.Add([]byte("\x00\x01a\x00\x02bc\x00\x03d"))
	f.Add([]byte("GET / HTTP/1.1\r\n"))
	f.Fuzz(func(t *testing.T, wire []byte) {
		var again []byte
		err := readPackets(bytes.NewReader(wire), func(p []byte) {
			if len(p) == 0 || len(p) > maxPacket {
				t.Errorf("a packet of %d bytes", len(p))
			}
			again = binary.BigEndian.AppendUint16(again, uint16(len(p)))
			again = append(again, p...)
		})
		if err == nil || !bytes.HasPrefix(wire, again) {
			t.Errorf("read %x, then %v", again, err)
		}
	})
}
