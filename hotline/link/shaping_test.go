package link

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go/testutils/simnet"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/transport"
)

// longLine is a line between two hosts with a delay, a rate and random loss in each direction.
type longLine struct {
	simnet.PerfectRouter
	delay time.Duration
	bits  int // per second; 0 means unlimited
	loss  float64

	mu     sync.Mutex
	random *rand.Rand
	idleAt map[string]time.Time // by sender
	queues map[string][]simnet.Packet
	bytes  int // sent by XA, with headers
}

func (l *longLine) timeFor(bytes int) time.Duration {
	if l.bits == 0 {
		return 0
	}
	return time.Duration(bytes) * 8 * time.Second / time.Duration(l.bits)
}

// limit returns the least time in which a frame can cross the line in full packets.
func (l *longLine) limit(frame int) time.Duration {
	return l.delay + l.timeFor(frame+(frame+1169)/1170*58)
}

func (l *longLine) SendPacket(p simnet.Packet) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	from, size := p.From.String(), len(p.Data)+28
	if strings.HasPrefix(from, "10.0.0.1:") {
		l.bytes += size
	}
	queued := max(time.Until(l.idleAt[from]), 0) + l.timeFor(size)
	l.idleAt[from] = time.Now().Add(queued)
	if l.random.Float64() < l.loss {
		return nil
	}
	l.queues[from] = append(l.queues[from], p)
	time.AfterFunc(queued+l.delay, func() {
		// timers of one instant fire in any order, so take the oldest
		l.mu.Lock()
		defer l.mu.Unlock()
		_ = l.PerfectRouter.SendPacket(l.queues[from][0])
		l.queues[from] = l.queues[from][1:]
	})
	return nil
}

func (l *longLine) sent() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.bytes
}

// lineUser is XA's end of a longLine, with XB at the other.
type lineUser struct {
	a, b    *station
	arrived chan time.Time // when each FLASH reached XB
}

// connect opens the line, and returns when it is up at both ends.
func (l *longLine) connect(t *testing.T) *lineUser {
	l.random, l.idleAt, l.queues = rand.New(rand.NewPCG(1, 2)), map[string]time.Time{}, map[string][]simnet.Packet{}
	socket := func(host byte) net.PacketConn {
		return simnet.NewSimConn(&net.UDPAddr{IP: net.IPv4(10, 0, 0, host), Port: 4433}, l)
	}
	u := &lineUser{a: newStationOn(t, "XA", "XA-1", socket(1), 1), b: newStationOn(t, "XB", "XB-1", socket(2), 1),
		arrived: make(chan time.Time, 1)}
	u.b.onDeliver(func(_ context.Context, _ hotline.Party, d *hotline.Delivery) *Answer {
		if d.Statement[0] == 'F' {
			u.arrived <- time.Now()
		}
		return &Answer{Receipt: make([]byte, 600)}
	})
	u.a.peer(u.b)
	u.b.peer(u.a)
	u.a.awaitUp(t, "XB", 0, true)
	u.b.awaitUp(t, "XA", 0, true)
	return u
}

// flashFrame is the size of the frame of a usual FLASH.
const flashFrame = 4096

// flash sends a FLASH and returns the time until it reached XB.
func (u *lineUser) flash(t *testing.T) time.Duration {
	t.Helper()
	begun := time.Now()
	if _, err := u.a.line.Ask(t.Context(), "XB", 0, true, delivery(strings.Repeat("F", 3800))); err != nil {
		t.Fatal(err)
	}
	return (<-u.arrived).Sub(begun)
}

// Promise: a lost packet does not cost a FLASH a round trip, even after a long quiet time in which
// losses could have shrunk QUIC's window.
func TestFlashOutrunsLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		line := &longLine{delay: 75 * time.Millisecond, loss: 0.05}
		u := line.connect(t)
		time.Sleep(20 * time.Minute)
		var times []time.Duration
		for range 100 {
			times = append(times, u.flash(t))
			time.Sleep(time.Second)
		}
		slices.Sort(times)
		if p95 := times[94]; p95 > line.delay+15*time.Millisecond {
			t.Errorf("p95 is %v on a line of %v", p95, line.delay)
		}
	})
}

// Promise: copies of packets stay within their budget, and none is sent on a short line.
func TestCopiesAreLimited(t *testing.T) {
	for delay, most := range map[time.Duration]float64{time.Millisecond: 1.15, 20 * time.Millisecond: 1.6} {
		synctest.Test(t, func(t *testing.T) {
			line := &longLine{delay: delay}
			u := line.connect(t)
			time.Sleep(time.Second)
			before := line.sent()
			for range 100 {
				u.flash(t)
			}
			if got := float64(line.sent()-before) / (100 * flashFrame); got > most {
				t.Errorf("with a delay of %v the line carried %.2f times the frames, want at most %.2f", delay, got, most)
			}
		})
	}
}

// Promise: a narrow line comes up and stays up, and a FLASH takes little more than the line needs
// for it, even while large statements are being sent in both directions.
func TestNarrowLineCarriesFlashFirst(t *testing.T) {
	for bits, upWithin := range map[int]time.Duration{19200: 15 * time.Second, 9600: 30 * time.Second, 2400: 2 * time.Minute} {
		t.Run(fmt.Sprint(bits), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				line := &longLine{delay: 300 * time.Millisecond, bits: bits}
				begun := time.Now()
				u := line.connect(t)
				if took := time.Since(begun); took > upWithin {
					t.Errorf("up after %v, want %v", took, upWithin)
				}
				time.Sleep(upWithin)
				most := line.limit(flashFrame) * 13 / 10
				sendFlashes := func(when string) {
					for i := range 8 {
						if took := u.flash(t); took > most {
							t.Errorf("%s: FLASH %d took %v, want at most %v", when, i, took, most)
						}
						time.Sleep(line.timeFor(1000 * i))
					}
				}
				sendFlashes("idle")
				var bulk sync.WaitGroup
				for from, to := range map[*station]hotline.Party{u.a: "XB", u.b: "XA"} {
					bulk.Go(func() {
						for range 4 {
							if _, err := from.line.Ask(t.Context(), to, 0, false, delivery(strings.Repeat("r", 16000))); err != nil {
								t.Errorf("a large statement to %s: %v", to, err)
							}
						}
					})
				}
				time.Sleep(line.timeFor(3000))
				sendFlashes("busy")
				bulk.Wait()
				if n := u.a.line.Status()[0].Nodes[0]; n.State != StateUp || time.Since(n.Since) < time.Since(begun)-upWithin {
					t.Errorf("the line did not stay up: %+v", n)
				}
			})
		})
	}
}

// Promise: a FLASH is not held up by a backlog that both sides send as soon as a narrow line is up,
// when little is known about the line.
func TestFlashIsFastOnANewNarrowLine(t *testing.T) {
	for _, delay := range []time.Duration{270 * time.Millisecond, 300 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			line := &longLine{delay: delay, bits: 19200}
			u := line.connect(t)
			var backlog sync.WaitGroup
			defer backlog.Wait()
			for from, to := range map[*station]hotline.Party{u.a: "XB", u.b: "XA"} {
				backlog.Go(func() {
					large := delivery(strings.Repeat("r", 16000))
					if _, err := from.line.Ask(t.Context(), to, 0, false, large); err != nil {
						t.Errorf("a large statement to %s: %v", to, err)
					}
				})
			}
			time.Sleep(line.timeFor(6000))
			for range 2 {
				if took, most := u.flash(t), line.limit(flashFrame)*13/10; took > most {
					t.Errorf("with a delay of %v a FLASH took %v, want at most %v", delay, took, most)
				}
			}
		})
	}
}

// Promise: a file crosses a narrow line in pieces that are short enough to arrive in time.
func TestPiecesFitANarrowLine(t *testing.T) {
	for bits, want := range map[int]int{0: hotline.MaxPiece, 19200: 8<<10 - pieceOverhead, 2400: 4<<10 - pieceOverhead} {
		synctest.Test(t, func(t *testing.T) {
			u := (&longLine{delay: 300 * time.Millisecond, bits: bits}).connect(t)
			time.Sleep(2 * time.Minute)
			piece := (&peerConn{conn: u.a.conn(u.b.node)}).trimFilePieceForLine(make([]byte, hotline.MaxPiece))
			frame, err := EncodeAnswer(&Answer{Piece: piece, Time: hotline.LastTime})
			if err != nil || len(piece) != want || bits > 0 && len(frame) != want+pieceOverhead {
				t.Errorf("at %d bit/s: a piece of %d bytes in a frame of %d, want %d; %v", bits, len(piece), len(frame), want, err)
			}
		})
	}
}

// Promise: a peer that is slow on purpose is stopped within maxExchange, however narrow it makes
// its line appear.
func TestSlowFrameEndsOnANarrowLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := (&longLine{delay: 300 * time.Millisecond, bits: 2400}).connect(t)
		time.Sleep(2 * time.Minute)
		s, err := u.a.conn(u.b.node).OpenStream()
		for begun := time.Now(); err == nil; time.Sleep(5 * time.Second) {
			if time.Since(begun) > maxExchange+time.Minute {
				t.Fatal("the peer still reads the frame")
			}
			_, err = s.Write([]byte{0})
		}
		if u.b.counted(EventUnread) != 1 {
			t.Errorf("the stream ended with %v, but was not counted as unread", err)
		}
	})
}

// Promise: both ends know that a connection must not move to another path while a statement waits
// for its answer, and hellos do not keep it from moving.
func TestStatementsHoldAConnectionOnItsPath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := (&longLine{delay: 75 * time.Millisecond}).connect(t)
		time.Sleep(time.Second)
		u.b.line.mu.Lock()
		ends := []*transport.ShapedConn{transport.Shaped(u.a.conn(u.b.node)), transport.Shaped(u.b.line.peers["XA"].paths[0].accepted.conn)}
		u.b.line.mu.Unlock()
		expectIdle := func(when string, want time.Duration) {
			for i, end := range ends {
				if got := end.IdleFor(); got.Truncate(time.Second) != want {
					t.Errorf("%s, end %d has been idle for %v, want %v", when, i, got, want)
				}
			}
		}
		u.b.onDeliver(func(context.Context, hotline.Party, *hotline.Delivery) *Answer {
			time.Sleep(slowAnswer - time.Second)
			expectIdle("before the answer", 0)
			return &Answer{Receipt: []byte("receipt")}
		})
		if _, err := u.a.line.Ask(t.Context(), "XB", 0, false, delivery("slow")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(100 * time.Second)
		expectIdle("after some hellos", 100*time.Second)
	})
}
