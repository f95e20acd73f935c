package replica

import (
	"bytes"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Promise: a follower refuses a candidate while its leader's lease may still hold, and grants its
// vote soon afterwards, before its own election timeout expires.
func TestFollowerAgreesOnceTheLeaderIsSilent(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	n, second, third := g.prepare("XA-N1"), g.prepare("XA-N2"), g.prepare("XA-N3")
	leader, candidate := g.script(second), g.script(third)
	n.cfg.Timing = Timing{Heartbeat: time.Second, Election: time.Second, Lease: 100 * time.Millisecond}
	for _, x := range []*node{n, second, third} {
		n.cfg.Bootstrap = append(n.cfg.Bootstrap, Server{x.cfg.ID, x.cfg.Address, true})
	}
	g.open(n)
	to, at := raft.ServerID(n.cfg.ID), raft.ServerAddress(n.cfg.ID)
	for agreed := false; !agreed; {
		term := n.raft.CurrentTerm() + 1
		began := time.Now()
		if _, err := leader.heartbeat(n, term); err != nil {
			t.Fatal(err)
		}
		last := n.raft.LastIndex()
		for known := true; known && !agreed; _, known = n.Leader() {
			// on a slow machine the follower's own timeout has expired, so start again
			time.Sleep(20 * time.Millisecond)
			var answer raft.RequestPreVoteResponse
			ask := &raft.RequestPreVoteRequest{RPCHeader: candidate.header(), Term: term + 1, LastLogIndex: last, LastLogTerm: term}
			if err := candidate.RequestPreVote(to, at, ask, &answer); err != nil || ctx.Err() != nil {
				t.Fatal(err, ctx.Err())
			}
			if answer.Granted && time.Since(began) < n.trans.silence {
				t.Fatal("the follower left a leader that it had just heard")
			}
			if _, known := n.Leader(); known && answer.Granted {
				agreed = true
			}
		}
		if !agreed {
			continue
		}
		var vote raft.RequestVoteResponse
		ask := &raft.RequestVoteRequest{RPCHeader: candidate.header(), Term: term + 1, LastLogIndex: last, LastLogTerm: term}
		if err := candidate.RequestVote(to, at, ask, &vote); err != nil || !vote.Granted {
			t.Errorf("the follower agreed to a candidate and gave it no vote: %+v, %v", vote, err)
		}
	}
}

// Promise: a step of the wall clock neither hastens nor delays a vote. A test cannot set the clock,
// so this one looks for the monotonic reading, which Round removes.
func TestElectionUsesTheMonotonicClock(t *testing.T) {
	t.Parallel()
	var event timestamp
	if event.since() < time.Hour {
		t.Error("an event that never happened counts as recent")
	}
	event.setToNow()
	if at := *event.at.Load(); at == at.Round(0) {
		t.Errorf("%v has no monotonic reading", at)
	}
}

// Promise: the first request for a vote after a restart of the asked member reaches this member.
func TestRestartedMemberIsAskedForItsVote(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	leader := g.leader(ctx, g.nodes...)
	followers := without(g.nodes, leader)
	asker, asked := followers[0], followers[1]
	ask := func() error {
		m := &raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(asker.cfg.ID)}}
		return asker.trans.RequestPreVote(raft.ServerID(asked.cfg.ID), raft.ServerAddress(asked.cfg.ID),
			m, new(raft.RequestPreVoteResponse))
	}
	if err := ask(); err != nil {
		t.Fatal(err)
	}
	asked.closeForRestart(t)
	g.restart(asked)
	if err := ask(); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

// tornVote is a disk that fails between the two writes of a vote, once armed.
type tornVote struct {
	diskLog
	writesLeft atomic.Int32
}

func (d *tornVote) Set(key, val []byte) error {
	if !bytes.Equal(key, keyTerm) && d.writesLeft.Add(-1) == 0 {
		return errDisk
	}
	return d.diskLog.Set(key, val)
}

// Promise: a member that ends while it stores a vote does not afterwards vote for a candidate that
// lacks its entries.
func TestHalfStoredVoteElectsNobody(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	n, second, third := g.prepare("XA-N1"), g.prepare("XA-N2"), g.prepare("XA-N3")
	stale, current, disk := g.script(second), g.script(third), new(tornVote)
	for _, x := range g.nodes {
		n.cfg.Bootstrap = append(n.cfg.Bootstrap, Server{x.cfg.ID, x.cfg.Address, true})
	}
	patient(n)
	n.cfg.openLog = func(dir string, cfg *Config) (_ diskLog, err error) {
		disk.diskLog, err = openDiskLog(dir, cfg)
		return disk, err
	}
	g.open(n)
	ask := func(candidate *scripted, term, lastIndex, lastTerm uint64) (granted bool, err error) {
		var vote raft.RequestVoteResponse
		err = candidate.RequestVote(raft.ServerID(n.cfg.ID), raft.ServerAddress(n.cfg.ID), &raft.RequestVoteRequest{
			RPCHeader: candidate.header(), Term: term, LastLogIndex: lastIndex, LastLogTerm: lastTerm,
			LeadershipTransfer: true}, &vote)
		return vote.Granted, err
	}
	if granted, err := ask(stale, 2, 1, 1); !granted {
		t.Fatal("no vote in term 2:", err)
	}
	current.leads(t, n, 3, 1, "committed")
	disk.writesLeft.Store(2)
	_, _ = ask(current, 4, 2, 3) // fails if the member stops before it answers
	n.mustStop(t, ctx, errDisk)
	n.closeForRestart(t)
	g.restart(n)
	stale.awaitReachable(t, ctx, n, 2)
	if granted, err := ask(stale, 4, 1, 1); granted || err != nil {
		t.Errorf("a candidate without the committed entry got the vote: %v, %v", granted, err)
	}
}
