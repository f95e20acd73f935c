package node_test

import (
	"net"
	"testing"
	"time"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
)

// Promise: a node whose socket fails stops and gives the reason. Otherwise its deadlines would keep
// running while its group, peers and officers cannot reach it.
func TestNodeWithoutItsSocketStops(t *testing.T) {
	t.Parallel()
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	var socket net.PacketConn
	why := w.startStopping(w.parties["XA"], func(o *node.Options) {
		o.Listen = func(a *net.UDPAddr) (_ net.PacketConn, err error) {
			socket, err = net.ListenUDP("udp", a)
			return socket, err
		}
	})
	if err := socket.Close(); err != nil {
		t.Fatal(err)
	}
	select {
	case s := <-why:
		t.Log(s.why)
	case <-time.After(deadline):
		t.Error("the node goes on without its socket")
	}
}
