package replica

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"testing"

	"github.com/hashicorp/raft"
)

// scripted is a Raft member played by the test. It votes for each candidate and accepts each entry,
// unless the test answers instead.
type scripted struct {
	*raft.NetworkTransport
	id string

	mu     sync.Mutex
	answer func(raft.RPC) bool // returns true if the test answers the message itself
}

// script returns a scripted member on the network of a node that is not open.
func (g *group) script(n *node) *scripted {
	g.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	links := newConnPool(ctx, quicConnector{n.net})
	ready := make(chan struct{})
	close(ready)
	address := func(id string) (string, error) {
		for _, other := range g.nodes {
			if other.cfg.ID == id {
				return other.cfg.Address, nil
			}
		}
		return "", ErrNotMember
	}
	layer := newRaftLayer(n.cfg.ID, links, address, ready)
	s := &scripted{NetworkTransport: newRaftTransport(layer, newRaftLogger(slog.New(slog.DiscardHandler), "script")), id: n.cfg.ID}
	var wg sync.WaitGroup
	wg.Go(func() { acceptStreams(ctx, &wg, n.net, layer) })
	wg.Go(func() {
		for {
			select {
			case rpc := <-s.Consumer():
				s.play(rpc)
			case <-ctx.Done():
				return
			}
		}
	})
	g.t.Cleanup(func() {
		cancel()
		_ = s.Close()
		links.close()
		n.net.close()
		wg.Wait()
		layer.open.Wait()
	})
	return s
}

// acceptStreams passes every Raft stream to the layer.
func acceptStreams(ctx context.Context, wg *sync.WaitGroup, net *testNetwork, layer *raftLayer) {
	for {
		conn, _, err := net.Accept(ctx)
		if err != nil {
			return
		}
		wg.Go(func() {
			for {
				stream, err := conn.AcceptStream(ctx)
				if err != nil {
					return
				}
				var kind [1]byte
				if _, err := io.ReadFull(stream, kind[:]); err != nil || kind[0] != kindRaft || layer.passToTransport(stream, quicConnection{conn}) != nil {
					cancelStream(stream)
				}
			}
		})
	}
}

// instead sets a function that gets each message first.
func (s *scripted) instead(f func(raft.RPC) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answer = f
}

func (s *scripted) play(rpc raft.RPC) {
	s.mu.Lock()
	answer := s.answer
	s.mu.Unlock()
	if answer != nil && answer(rpc) {
		return
	}
	switch said := rpc.Command.(type) {
	case *raft.RequestPreVoteRequest:
		rpc.Respond(&raft.RequestPreVoteResponse{RPCHeader: s.header(), Term: said.Term, Granted: true}, nil)
	case *raft.RequestVoteRequest:
		rpc.Respond(&raft.RequestVoteResponse{RPCHeader: s.header(), Term: said.Term, Granted: true}, nil)
	case *raft.AppendEntriesRequest:
		last := said.PrevLogEntry + uint64(len(said.Entries))
		rpc.Respond(&raft.AppendEntriesResponse{RPCHeader: s.header(), Term: said.Term, LastLog: last, Success: true}, nil)
	default:
		rpc.Respond(nil, io.ErrUnexpectedEOF)
	}
}

func (s *scripted) header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(s.id), Addr: []byte(s.id)}
}

// heartbeat sends a heartbeat like the leader of a term.
func (s *scripted) heartbeat(to *node, term uint64) (raft.AppendEntriesResponse, error) {
	var answer raft.AppendEntriesResponse
	err := s.AppendEntries(raft.ServerID(to.cfg.ID), raft.ServerAddress(to.cfg.ID),
		&raft.AppendEntriesRequest{RPCHeader: s.header(), Term: term}, &answer)
	return answer, err
}

// startScripted opens one member of a group of two, which then leads. The test plays the other
// member.
func startScripted(t *testing.T, ctx context.Context, adjust ...func(*node)) (*node, *scripted) {
	t.Helper()
	_, n, s := newScripted(t, ctx, adjust...)
	return n, s
}

// newScripted is startScripted for a test that starts the member again.
func newScripted(t *testing.T, ctx context.Context, adjust ...func(*node)) (*group, *node, *scripted) {
	t.Helper()
	g := newGroup(t)
	n, other := g.prepare("XA-N1"), g.prepare("XA-N2")
	s := g.script(other)
	n.cfg.Bootstrap = []Server{{n.cfg.ID, n.cfg.Address, true}, {other.cfg.ID, other.cfg.Address, true}}
	for _, f := range adjust {
		f(n)
	}
	g.open(n)
	g.hurry()
	return g, g.leader(ctx, n), s
}
