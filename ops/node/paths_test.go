package node_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/long"
)

// awaitPaths follows XA's line tests until its leader's paths to XB's last node fit.
func awaitPaths(t *testing.T, w *network, fit func(udp, tcp desk.PathView) bool) {
	t.Helper()
	a := w.parties["XA"]
	seen := a.watch(t, 0)
	var paths []desk.PathView
	for range 20 { // far sooner than a node tests its paths unasked
		wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.Kind == hotline.KindLineTest })
		r, err := a.ask(t, a.leader(t), &desk.Request{Paths: &desk.PathsRequest{Party: "XB"}})
		if err != nil {
			t.Fatal(err)
		}
		if paths = r.Paths.Paths; fit(paths[0], paths[1]) {
			return
		}
	}
	t.Errorf("the paths are %+v", paths)
}

func startWithTCP(t *testing.T, size int, udp bool) *network {
	long.Test(t, "waits for line tests")
	t.Parallel()
	terms := hotlinetest.Terms("crisis")
	terms.LineTest, terms.LineReply = 1000, 5000
	w := prepare(t, terms, size, "XA", "XB")
	for _, p := range w.parties {
		for _, c := range p.cfgs {
			if c.ListenTCP = c.Listen; !udp {
				c.Listen = freeAddr(t) // a port that no directory lists
			}
		}
	}
	w.startAll(w.parties["XB"])
	w.startAll(w.parties["XA"])
	w.ready()
	return w
}

// Promise: a line test also tests the path that is not in use.
func TestLineTestsExerciseTheUnusedPath(t *testing.T) {
	awaitPaths(t, startWithTCP(t, 1, true), func(udp, tcp desk.PathView) bool {
		return udp.State == desk.PathInUse && tcp.State == desk.PathWorks
	})
}

// Promise: a technician sees whether a line's key exchange is post-quantum.
func TestPathInUseNamesItsKeyExchange(t *testing.T) {
	awaitPaths(t, startWithTCP(t, 1, true), func(udp, _ desk.PathView) bool {
		return udp.Detail == "TLS X25519MLKEM768"
	})
}

// Promise: groups of three elect leaders and exchange statements without any UDP.
func TestGroupsWorkOverTCPAlone(t *testing.T) {
	awaitPaths(t, startWithTCP(t, 3, false), func(udp, tcp desk.PathView) bool {
		return udp.Cause == "no-answer" && tcp.State == desk.PathInUse
	})
}
