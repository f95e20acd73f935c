package node_test

import (
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
)

// Promise: a node that lost its disk cannot rejoin under its old name, because it could vote twice
// in one term.
func TestWipedNodeDoesNotFoundItsGroupAgain(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		p.stop(t, 2)
		if err := node.Found(p.cfgs[2]); err == nil || !strings.Contains(err.Error(), "NOT delete") {
			t.Errorf("marking a data directory with a log as new: %v", err)
		}
		if err := os.RemoveAll(p.cfgs[2].Data); err != nil {
			t.Fatal(err)
		}
		n, err := node.Open(p.cfgs[2], node.Options{Passphrase: testPassphrase})
		if err == nil {
			_ = n.Close()
			t.Fatal("a wiped node started")
		}
		if !strings.Contains(err.Error(), "under a new name") || !strings.Contains(err.Error(), "mounted") {
			t.Errorf("refused with %v", err)
		}
		// The start was refused before it wrote any file: if the group is really new, people can follow
		// the advice in the refusal.
		if err := node.Found(p.cfgs[2]); err != nil {
			t.Errorf("after a refused start the directory cannot be marked as new: %v", err)
		}
	})
}

// Promise: if a power failure or a full disk ends the first start before the group is founded, the
// next start founds it. Otherwise the node could never become leader.
func TestFirstStartThatEndedEarlyFoundsAfterAll(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		for _, size := range []int{1, 3} {
			w := prepare(t, hotlinetest.Terms("crisis"), size, "XA", "XB")
			p := w.parties["XA"]
			for _, c := range p.cfgs {
				log := filepath.Join(c.Data, "raft", "log")
				n, err := node.Open(c, node.Options{Passphrase: testPassphrase, Logger: slog.New(slog.DiscardHandler),
					Listen: func(at *net.UDPAddr) (net.PacketConn, error) {
						// the last file that a start creates before the Raft log
						if err := errors.Join(os.MkdirAll(filepath.Dir(log), 0o700), os.WriteFile(log, nil, 0o600)); err != nil {
							t.Error(err)
						}
						return listenUDP(t, at)
					}})
				if err == nil {
					_ = n.Close()
					t.Fatal("a node started without its log")
				}
				if err := os.Remove(log); err != nil {
					t.Fatal(err)
				}
				if err := node.Found(c); err != nil { // people repeat hotline node start --new-group
					t.Errorf("a group of %d cannot be marked as new again: %v", size, err)
				}
			}
			w.startAll(p)
			for limit := time.Now().Add(deadline); p.nodes[0].Healthy() != nil; pause(t) {
				if time.Now().After(limit) {
					t.Fatalf("a group of %d after a first start that ended early: %v", size, p.nodes[0].Healthy())
				}
			}
			if list, err := filepath.Glob(filepath.Join(p.cfgs[0].Data, "found*")); err != nil || len(list) > 0 {
				t.Errorf("the mark of a new group is still there: %v %v", list, err)
			}
		}
	})
}

// Promise: files that crashes have left half-written do not pile up in the data directory.
func TestStartRemovesUnfinishedFiles(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		p.stop(t, 0)
		left := filepath.Join(p.cfgs[0].Data, ".new-1")
		if err := os.WriteFile(left, []byte("half"), 0o600); err != nil {
			t.Fatal(err)
		}

		p.nodes[0] = w.start(p.cfgs[0])
		if _, err := os.Stat(left); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the file is still there: %v", err)
		}
	})
}

// Promise: even without the mark beside its keys, the only node of a party that starts before its
// volume is mounted signs nothing, and first sends the technician to the volume. With the volume it
// works again.
func TestEmptyDataDirectoryPointsToTheVolume(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seen := b.watch(t, 0)
		a.submit(t, 0, a.Text(now(), "XB", "words"))
		wait(t, seen, received(hotline.KindText))
		a.stop(t, 0)
		unmounted := *a.cfgs[0]
		unmounted.Data = t.TempDir()
		removeHasRunMark(t, &unmounted)
		a.nodes[0] = w.startWith(&unmounted, node.Options{})
		until(t, "cannot-sign", func() bool { return finding(a.nodes[0], ready.CannotSign) != nil })
		advice, _, _ := strings.Cut(finding(a.nodes[0], ready.CannotSign).Fix, "replace")
		if !strings.Contains(advice, "mounted") {
			t.Errorf("the fix begins with %q", advice)
		}
		a.stop(t, 0)
		a.nodes[0] = w.start(a.cfgs[0])
		until(t, "the node signs again", func() bool { return a.nodes[0].Healthy() == nil })
	})
}
