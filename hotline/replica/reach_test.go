package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

// Promise: after CatchUp a follower has every command that the leader had answered before.
func TestFollowerCatchesUpWithWhatWasAnswered(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	l := g.leader(ctx)
	for i := range 20 {
		line := fmt.Sprintf("command %d", i)
		l.mustPropose(t, ctx, line)
		for _, n := range without(g.nodes, l) {
			if err := n.CatchUp(ctx); err != nil {
				t.Fatal(err)
			}
			n.journal.mu.Lock()
			found := slices.Contains(n.journal.lines, line)
			n.journal.mu.Unlock()
			if !found {
				t.Fatalf("%s lacks %q", n.cfg.ID, line)
			}
		}
	}
}

// Promise: CatchUp does not wait for the leader's next heartbeat or report, which bring the commit
// index. Here none comes.
func TestCatchUpNeedsNoReport(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 2, func(n *node) {
		n.cfg.Timing = Timing{Heartbeat: time.Hour, Election: time.Hour, Lease: time.Hour / 2, Commit: time.Hour, Write: testTiming.Write}
	})
	l := g.leader(ctx)
	l.mustPropose(t, ctx, "answered")
	rest := without(g.nodes, l)[0]
	if err := rest.CatchUp(ctx); err != nil {
		t.Fatal(err)
	}
	rest.journal.mu.Lock()
	defer rest.journal.mu.Unlock()
	if !slices.Contains(rest.journal.lines, "answered") {
		t.Fatal("the follower lacks a command that the leader has answered")
	}
}

// Promise: in a group without a leader, the first reader waits until its timeout, and later readers
// fail at once.
func TestReadersDoNotWaitForALeaderForEver(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 2)
	l := g.leader(ctx)
	rest := without(g.nodes, l)[0]
	l.net.cut()
	for {
		changed := rest.nextLeaderChange()
		if _, known := rest.Leader(); !known {
			break
		}
		<-changed
	}
	short, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
	defer cancel()
	if err := rest.CatchUp(short); !errors.Is(err, ErrNoLeader) {
		t.Fatalf("without a leader: %v", err)
	}
	if err := rest.CatchUp(context.Background()); !errors.Is(err, ErrNoLeader) {
		t.Fatalf("the next reader: %v", err)
	}
	if err := rest.Answers(ctx, l.cfg.ID); !errors.Is(err, ErrUnreachable) {
		t.Fatalf("a member that is cut off: %v", err)
	}
}
