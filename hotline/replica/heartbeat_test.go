package replica

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Promise: a member writes entries only under a term that it has led. Here an idle old leader gets
// the heartbeat of a newer one, and then at once a proposal.
func TestOldLeaderWritesNothingUnderANewerTerm(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	old, newer := startScripted(t, ctx)
	old.mustPropose(t, ctx, "before")
	led := old.raft.CurrentTerm()
	last := old.raft.LastIndex()
	if answer, err := newer.heartbeat(old, led+1); err != nil || answer.Term != led+1 {
		t.Fatalf("heartbeat of a newer term: %+v, %v", answer, err)
	}
	if err := old.raft.Apply([]byte("on the way"), 0).Error(); err == nil {
		t.Fatal("an old leader committed an entry")
	}
	for i := last + 1; i <= old.raft.LastIndex(); i++ {
		var l raft.Log
		if err := old.log.readVerified(i, &l); err != nil {
			t.Fatal(err)
		}
		t.Errorf("entry %d stands under term %d; the member led term %d alone", i, l.Term, led)
	}
}

// Promise: a follower answers heartbeats while it writes to a slow disk, so the leader is not
// deposed. A heartbeat of a newer term waits for the write to end.
func TestHeartbeatsPassASlowDisk(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	log := newFaultyLog()
	n, leader := startScripted(t, ctx, log.into)
	term := n.raft.CurrentTerm() + 1
	if _, err := leader.heartbeat(n, term); err != nil {
		t.Fatal(err)
	}
	release := make(chan struct{})
	log.set(func() { log.stall = release })
	entry := &raft.Log{Index: n.raft.LastIndex() + 1, Term: term, Data: []byte("slow")}
	entry.Extensions = entryChecksum(entry)
	written := make(chan error, 1)
	go func() {
		var before raft.Log
		if err := n.log.readVerified(entry.Index-1, &before); err != nil {
			written <- err
			return
		}
		var answer raft.AppendEntriesResponse
		written <- leader.AppendEntries(raft.ServerID(n.cfg.ID), raft.ServerAddress(n.cfg.ID), &raft.AppendEntriesRequest{
			RPCHeader: leader.header(), Term: term, PrevLogEntry: before.Index, PrevLogTerm: before.Term, Entries: []*raft.Log{entry},
		}, &answer)
	}()
	<-log.stalled
	if answer, err := leader.heartbeat(n, term); err != nil || !answer.Success || answer.Term != term {
		t.Fatalf("heartbeat during a write: %+v, %v", answer, err)
	}
	newer := make(chan uint64, 1)
	go func() {
		answer, _ := leader.heartbeat(n, term+1)
		newer <- answer.Term
	}()
	if answer, err := leader.heartbeat(n, term); err != nil || answer.Term != term || n.raft.CurrentTerm() != term {
		t.Fatalf("the term changed beside a write: %+v, %v", answer, err)
	}
	close(release)
	if err := <-written; err != nil {
		t.Fatal(err)
	}
	if got := <-newer; got != term+1 {
		t.Fatalf("term %d behind the write, want %d", got, term+1)
	}
}

// Promise: a leader sends heartbeats to a follower that answers nothing else, so that slow follower
// disks do not depose it.
func TestHeartbeatsComeWhenNothingElseIsAnswered(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	_, other := startScripted(t, ctx)
	terms := make(chan uint64, 1)
	other.instead(func(rpc raft.RPC) bool {
		said, ok := rpc.Command.(*raft.AppendEntriesRequest)
		if !ok || said.PrevLogEntry > 0 {
			return ok // a report or an entry gets no answer
		}
		select {
		case terms <- said.Term:
		default:
		}
		return false
	})
	// Five heartbeats of one term span more than two leases. A busy machine may cost a term.
	for beats, term := map[uint64]int{}, uint64(0); beats[term] < 5; beats[term]++ {
		select {
		case term = <-terms:
		case <-ctx.Done():
			t.Fatalf("no term lasted; heartbeats by term: %v", beats)
		}
	}
}

// Promise: a leader answers a command only when its own disk holds the command too, however soon
// the followers have it.
func TestCommandWaitsForTheLeadersDisk(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	log := newFaultyLog()
	n, other := startScripted(t, ctx, log.into)
	sent, beats := make(chan struct{}, 1), make(chan struct{}, 8)
	other.instead(func(rpc raft.RPC) bool {
		switch said, ok := rpc.Command.(*raft.AppendEntriesRequest); {
		case ok && len(said.Entries) > 0:
			sent <- struct{}{}
		case ok && said.PrevLogEntry == 0 && len(beats) < cap(beats):
			beats <- struct{}{}
		}
		return false
	})
	release := make(chan struct{})
	log.set(func() { log.stall = release })
	decided := make(chan error, 1)
	go func() {
		_, err := n.Propose(ctx, []byte("on one disk"))
		decided <- err
	}()
	<-sent
	for len(beats) > 0 {
		<-beats
	}
	early := false
	for range 3 { // the follower has answered long ago
		select {
		case <-beats:
		case err := <-decided:
			early = true
			decided <- err
		}
	}
	close(release)
	if early || ctx.Err() != nil {
		t.Fatal("the leader answered a command that its disk lacks")
	}
	if err := <-decided; err != nil {
		t.Fatal(err)
	}
}

// Promise: a follower applies an entry soon after its commit, because heartbeats bring the commit
// index. Here Raft's own reports never come.
func TestHeartbeatsBringTheCommitIndex(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 2, func(n *node) { n.cfg.Timing.Commit = time.Hour })
	l := g.leader(ctx)
	l.mustPropose(t, ctx, "newest")
	without(g.nodes, l)[0].journal.wait(t, ctx, has("newest"))
}

// Promise: a hand-over that never ends stops the member with the reason, so that another can lead.
// Here two hand-overs wait for a slow follower while leadership is lost.
func TestHandOverThatNeverEndsStops(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	n, other := startScripted(t, ctx)
	held := make(chan raft.RPC, 1)
	other.instead(func(rpc raft.RPC) bool {
		said, ok := rpc.Command.(*raft.AppendEntriesRequest)
		if !ok || len(said.Entries) == 0 {
			return false
		}
		held <- rpc
		return true
	})
	go func() { _, _ = n.Propose(ctx, []byte("not answered yet")) }()
	late := <-held
	to := Server{ID: other.id, Address: other.id}
	for taken := 0; taken < 2; {
		err := n.startLeadershipTransfer(to).Error()
		if err == nil {
			t.Fatal("leadership went to a follower without the log")
		}
		if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			// otherwise the first hand-over is still ending
			taken++
		}
	}
	other.instead(nil)
	changes, stop := n.Leadership()
	defer stop()
	led := n.raft.CurrentTerm()
	late.Respond(&raft.AppendEntriesResponse{RPCHeader: other.header(), Term: led + 1}, nil)
	for elected := false; !elected; {
		select {
		case leads := <-changes:
			elected = leads && n.raft.CurrentTerm() > led
		case <-ctx.Done():
			t.Fatal("the member was not elected again")
		}
	}
	if _, err := n.Propose(ctx, []byte("refused")); !errors.Is(err, ErrNotLeader) {
		t.Fatalf("Raft has ended the hand-over after all: %v", err)
	}
	n.mu.Lock()
	n.handedOver = n.handedOver.Add(-time.Minute)
	n.mu.Unlock()
	_, _ = n.Propose(ctx, []byte("refused for ever"))
	n.mustStop(t, ctx, errHandOver)
}
