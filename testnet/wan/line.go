package wan

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// queueBytes is the buffer in front of a narrow line. Further packets are dropped.
	queueBytes = 64 << 10
	// maxInFlight limits the packets on their way in one direction.
	maxInFlight = 4096
	maxPacket   = 1500
)

// Profile describes each direction of a line.
type Profile struct {
	Delay time.Duration
	Loss  float64 // the probability that a packet is lost, independently of the others
	Bits  int     // per second, IP headers included; 0 means unlimited

	// If TCPOnly is set, a firewall passes only TCP. If OnlyHost is set, it passes only packets
	// from or to that address.
	TCPOnly  bool
	OnlyHost string
}

func (p Profile) String() string {
	s := fmt.Sprintf("%d ms", p.Delay.Milliseconds())
	if p.Loss > 0 {
		s += fmt.Sprintf(", %g %% loss", p.Loss*100)
	}
	if p.Bits > 0 {
		s += fmt.Sprintf(", %d bit/s", p.Bits)
	}
	return s
}

// TimeFor returns the time that the line needs to send this many bytes.
func (p Profile) TimeFor(bytes int) time.Duration {
	if p.Bits == 0 {
		return 0
	}
	return time.Duration(bytes) * 8 * time.Second / time.Duration(p.Bits)
}

// firewallDrops reports whether the firewall drops an IPv4 packet.
func (p Profile) firewallDrops(packet []byte) bool {
	const protocol, source, destination, tcp = 9, 12, 16, 6
	isHost := func(at int) bool { return net.IP(packet[at:at+net.IPv4len]).String() == p.OnlyHost }
	return p.TCPOnly && packet[protocol] != tcp || p.OnlyHost != "" && !isHost(source) && !isHost(destination)
}

// Line is an emulated line between two sites.
type Line struct {
	// Cut, while set, makes the line lose every packet.
	Cut atomic.Bool

	profile Profile
}

// carryPackets delays, drops and forwards the packets of one direction until reading fails.
func (l *Line) carryPackets(from io.Reader, to io.Writer) {
	type packet struct {
		data []byte
		due  time.Time
	}
	inFlight, closed := make(chan packet, maxInFlight), make(chan struct{})
	var wg sync.WaitGroup
	defer wg.Wait()
	defer close(inFlight)
	defer close(closed)
	wg.Go(func() {
		for p := range inFlight {
			select {
			case <-time.After(time.Until(p.due)):
				_, _ = to.Write(p.data) // fails only while the Net closes
			case <-closed:
			}
		}
	})
	var idleAt time.Time
	for buf := make([]byte, maxPacket); ; {
		n, err := from.Read(buf)
		if err != nil {
			return
		}
		now := time.Now()
		queued := max(idleAt.Sub(now), 0)
		if l.Cut.Load() || l.profile.firewallDrops(buf[:n]) ||
			queued > l.profile.TimeFor(queueBytes) || len(inFlight) == maxInFlight {
			continue
		}
		idleAt = now.Add(queued + l.profile.TimeFor(n))
		if rand.Float64() >= l.profile.Loss {
			inFlight <- packet{bytes.Clone(buf[:n]), idleAt.Add(l.profile.Delay)}
		}
	}
}
