package replica

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/quic-go/quic-go"
)

// pipeStream is one end of a net.Pipe, with the methods of a stream that Raft's transport uses.
type pipeStream struct {
	stream
	pipe net.Conn
}

func (s pipeStream) Read(p []byte) (int, error)        { return s.pipe.Read(p) }
func (s pipeStream) Write(p []byte) (int, error)       { return s.pipe.Write(p) }
func (s pipeStream) Close() error                      { return s.pipe.Close() }
func (s pipeStream) SetReadDeadline(t time.Time) error { return s.pipe.SetReadDeadline(t) }
func (s pipeStream) CancelRead(quic.StreamErrorCode)   { _ = s.pipe.Close() }
func (pipeStream) TryWriteAll([]byte) error            { return quic.ErrWouldBlock }

type pipeConnection struct{ connection }

func (pipeConnection) LocalAddr() net.Addr  { return raftAddr("XA-N1") }
func (pipeConnection) RemoteAddr() net.Addr { return raftAddr("XA-N2") }

// pipeDialer is a sender's stream layer with a single connection.
type pipeDialer struct {
	*raftLayer
	pipe net.Conn
}

func (d pipeDialer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) { return d.pipe, nil }

// Promise: a follower stops waiting for a snapshot whose sender stalls, so that it can vote again.
// A stream that is only idle stays open.
func TestStalledSnapshotIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		layer := newRaftLayer("XA-N1", nil, nil, nil)
		follower := newRaftTransport(layer, newRaftLogger(slog.New(slog.DiscardHandler), "follower"))
		defer follower.Close()
		leader := raft.NewNetworkTransport(pipeDialer{newRaftLayer("XA-N2", nil, nil, nil), far}, 1, 0, io.Discard)
		defer leader.Close()
		if err := layer.passToTransport(pipeStream{pipe: near}, pipeConnection{}); err != nil {
			t.Fatal(err)
		}

		go func() {
			rpc := <-follower.Consumer()
			rpc.Respond(&raft.RequestVoteResponse{}, nil)
		}()
		if err := leader.RequestVote("XA-N1", "XA-N1", &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)

		file, disk := io.Pipe()
		defer disk.Close()
		go disk.Write(make([]byte, 1<<20)) // the first half of the snapshot
		go leader.InstallSnapshot("XA-N1", "XA-N1", &raft.InstallSnapshotRequest{Size: 2 << 20},
			&raft.InstallSnapshotResponse{}, file)
		rpc := <-follower.Consumer()
		n, err := io.Copy(io.Discard, rpc.Reader)
		if n == 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read %d bytes of a stalled snapshot, and then %v", n, err)
		}
		rpc.Respond(nil, err)
	})
}
