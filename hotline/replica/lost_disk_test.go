package replica

import (
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// Promise: a voter that lost its disk takes no entry under its old name, and stays refused.
func TestWipedVoterIsRefused(t *testing.T) {
	t.Parallel()
	g, ctx := startGroup(t, 3), within(t)
	leader := g.leader(ctx)
	leader.mustPropose(t, ctx, "before")
	wiped := g.nodes[slices.IndexFunc(g.nodes, func(n *node) bool { return n != leader })]
	if err := errors.Join(wiped.Close(), os.RemoveAll(wiped.cfg.Dir)); err != nil {
		t.Fatal(err)
	}
	wiped.cfg.Bootstrap = nil
	wiped.net.close()
	wiped.net = newTestNetwork(t, g.keys, wiped.cfg.ID, wiped.cfg.Address)
	wiped.journal = newJournal()
	wiped.cfg.Network, wiped.cfg.Machine = wiped.net, wiped.journal
	applied := wiped.journal.moved
	m, err := Open(wiped.cfg)
	if err == nil { // the leader may be faster than Open
		select {
		case err = <-wiped.failed:
		case <-applied:
		case <-ctx.Done():
		}
		_ = m.Close()
	}
	if !errors.Is(err, errLostDisk) {
		t.Fatalf("the first start ended with %v", err)
	}
	if _, err := Open(wiped.cfg); !errors.Is(err, errLostDisk) {
		t.Errorf("the second start ended with %v", err)
	}
}

// Promise: until a leader has told it whether it is a voter, a member without a log neither votes
// nor extends a lease.
func TestMemberWithoutLogDoesNotCount(t *testing.T) {
	t.Parallel()
	g := newGroup(t)
	blank := g.prepare("XA-N2")
	g.open(blank)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("XA-N1"), Addr: []byte("XA-N1")}
	for _, m := range []any{
		&raft.RequestVoteRequest{RPCHeader: header, Term: 2},
		&raft.RequestPreVoteRequest{RPCHeader: header, Term: 2},
		&raft.AppendEntriesRequest{RPCHeader: header, Term: 2},
	} {
		answers := make(chan raft.RPCResponse, 1)
		if !blank.trans.refuseIfLogEmpty(raft.RPC{Command: m, RespChan: answers}) || (<-answers).Error == nil {
			t.Errorf("%T is not refused", m)
		}
	}
}
