package link

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go/testutils/simnet"

	"example.org/hotline/hotline"
)

// pairWithDeadNode connects XA with two nodes of XB and then silences the first one: its connection
// still counts as open.
func pairWithDeadNode(t *testing.T) (a, alive *station) {
	t.Helper()
	nets := []*router{{}, {}}
	both := &split{nets: nets}
	a = newStationOn(t, "XA", "XA-1", simnet.NewSimConn(&net.UDPAddr{IP: net.IPv4(10, 0, 0, 1), Port: 4433}, both), 1)
	both.add(a.socket)
	dead := newStationOn(t, "XB", "XB-1", simConn(nets[0], 2), 1)
	alive = newStationOn(t, "XB", "XB-2", simConn(nets[1], 3), 1)
	dead.peer(a)
	alive.peer(a)
	a.peer(dead, alive)
	a.awaitUp(t, "XB", 0, true)
	a.awaitUp(t, "XB", 1, true)
	nets[0].cut.Store(true)
	return a, alive
}

// Promise: if the first node has just died, the next one receipts a FLASH within half a second.
// Later statements do not wait at all.
func TestFlashPassesADeadNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _ := pairWithDeadNode(t)
		o := NewOutbox(crisis(t), 2)
		for i, most := range []time.Duration{500 * time.Millisecond, 50 * time.Millisecond} {
			mustAdd(t, o, item(uint64(i+1), hotline.Flash))
			begun := time.Now()
			sender(t.Context(), a, "XB", o, nil)
			if took := time.Since(begun); o.Outstanding() != 0 || took > most {
				t.Fatalf("FLASH %d: %d outstanding after %v", i+1, o.Outstanding(), took)
			}
		}
	})
}

// Promise: AskAny gets an answer from another node if the first one has just died.
func TestQuestionForAnyNodePassesADeadNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, alive := pairWithDeadNode(t)
		alive.onDeliver(func(context.Context, hotline.Party, *hotline.Delivery) *Answer {
			return &Answer{Receipt: []byte("of the second")}
		})
		begun := time.Now()
		q := &Question{Deliver: &hotline.Delivery{Statement: []byte{1}, Sender: []byte{1}, Tender: []byte{1}}}
		r, path, err := a.line.AskAny(t.Context(), "XB", 0, false, q)
		if err != nil || string(r.Receipt) != "of the second" || path != 1 {
			t.Fatalf("%+v by path %d, %v", r, path, err)
		}
		if took := time.Since(begun); took > 500*time.Millisecond {
			t.Fatalf("after %v", took)
		}
	})
}
