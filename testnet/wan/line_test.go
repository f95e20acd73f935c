package wan

import (
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// Promise: a line delays packets, sends them at its rate, and loses its share of them.
func TestLineKeepsItsProfile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const packets, size = 400, 120
		sender, from := net.Pipe()
		to, receiver := net.Pipe()
		l := &Line{profile: Profile{Delay: 300 * time.Millisecond, Loss: 0.25, Bits: 9600}}
		go l.carryPackets(from, to)
		defer sender.Close()
		begun := time.Now()
		for i := range packets {
			if _, err := sender.Write(append([]byte{byte(i / 200), byte(i % 200)}, make([]byte, size-2)...)); err != nil {
				t.Fatal(err)
			}
		}
		if err := receiver.SetReadDeadline(begun.Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		arrived := 0
		for buf := make([]byte, size); ; arrived++ {
			if _, err := receiver.Read(buf); err != nil {
				break
			}
			i := int(buf[0])*200 + int(buf[1])
			if got, want := time.Since(begun), time.Duration(i+4)*100*time.Millisecond; got != want {
				t.Fatalf("packet %d arrived after %v, want %v", i, got, want)
			}
		}
		if arrived < 240 || arrived > 360 { // seven standard deviations
			t.Errorf("%d of %d packets arrived, want about 300", arrived, packets)
		}
	})
}
