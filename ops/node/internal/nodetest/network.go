package nodetest

import (
	"context"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
)

// Group returns the first nodes of XA, at most three, as a Raft group that XA-1 leads. Their
// ledgers hold the first documents.
func (w *World) Group(size int) (nodes []*Node) {
	var voters []replica.Server
	for _, listed := range w.folder.Directory("XA").Nodes[:size] {
		voters = append(voters, replica.Server{ID: listed.Name, Address: listed.Addr, Voter: true})
	}
	timeout := time.Second // the first node stands for election long before the others
	for _, self := range voters {
		n := w.newNode(w.A, self.ID)
		n.Group = group.New(group.Config{Self: n.Name, Log: Log, Now: Now, Answer: n.serve, CountUnproven: func() {},
			Started: func(context.Context) bool { return true }, Prepare: func(*ledger.Command) error { return nil }})
		Must(w.t, n.Group.StartRaft(n.Store, replica.Config{Address: self.Address, Dir: w.t.TempDir(), Bootstrap: voters,
			Network: n.listen(refuse).RaftNetwork(), Timing: replica.Timing{Heartbeat: timeout, Election: timeout},
			Stop: func(err error) { w.t.Error(err) }}))
		w.t.Cleanup(n.Stop)
		nodes = append(nodes, n)
		timeout = 5 * time.Second
	}
	_, err := nodes[0].Group.WaitLeader(w.t.Context())
	Must(w.t, err)
	nodes[0].beginLog()
	for _, n := range nodes {
		Must(w.t, n.Group.CatchUp(w.t.Context()))
	}
	return nodes
}

// Stop ends the node's part in its group.
func (n *Node) Stop() { Must(n.world.t, n.Group.Close()) }

// Answer sets the node's answer to the requests of its group, except those for its clock.
func (n *Node) Answer(answer func(*group.Request) *group.Reply) { n.answer.Store(&answer) }

func (n *Node) serve(_ context.Context, r *group.Request) *group.Reply {
	if r.Clock != nil {
		return &group.Reply{Nonce: r.Clock, Time: Now()}
	}
	if answer := n.answer.Load(); answer != nil {
		return (*answer)(r)
	}
	return &group.Reply{Code: hotline.CodeNotFound}
}

// Connect starts the node XB-1 with this answer to all questions, and waits for the line to it.
// Call it only once in a World.
func (n *Node) Connect(answer func(*link.Question) *link.Answer) {
	if n.Line == nil {
		n.listen(refuse)
	}
	peer := n.world.newNode(n.world.B, "XB-1")
	peer.listen(answer)
	// Each side knows only the other, because dials to absent nodes would take most of a test's
	// time.
	for from, to := range map[*Node]*Node{n: peer, peer: n} {
		from.Line.SetPeers([]link.Peer{{Party: to.party.Code, Nodes: []hotline.Node{to.listed()}}})
	}
	time.Sleep(time.Second)
}

func (n *Node) listed() hotline.Node { return *n.Docs.OwnDirectoryInFolder().Node(n.Name) }

func (n *Node) listen(h host) *endpoint.Endpoint {
	t := n.world.t
	e, err := endpoint.Open(endpoint.Config{Addr: n.listed().Addr, OpenSocket: n.world.packets.Listen,
		Key: n.party.Nodes[n.Name], Roster: n.Roster, Log: Log, Count: func(string) {},
		Fatal: func(err error) { t.Error(err) }})
	Must(t, err)
	t.Cleanup(e.Close)
	n.Line = link.New(link.Config{Party: n.party.Code, Node: n.Name, Dialer: e, Host: h, Witness: h, Carrier: h, Keeper: h})
	t.Cleanup(n.Line.Close)
	Must(t, e.Start(func(_ string, conn *quic.Conn, who endpoint.Caller) { n.Line.Serve(conn, who.Party, who.Name) }))
	return e
}

// host accepts every hello, and gives all other questions to one function.
type host func(*link.Question) *link.Answer

func refuse(*link.Question) *link.Answer { return &link.Answer{Code: hotline.CodeDenied} }

func (host) Count(string, hotline.Party) {}

func (host) Hello(hotline.Party, string, *link.Hello) *link.Answer { return &link.Answer{} }

func (host) Greeting(context.Context, hotline.Party) *link.Hello {
	return &link.Hello{Convention: hotline.ID{1}, ConventionVersion: 1, Directory: 1}
}

func (h host) Deliver(_ context.Context, _ hotline.Party, _ string, d *hotline.Delivery) *link.Answer {
	return h(&link.Question{Deliver: d})
}

func (h host) Document(_ context.Context, _ hotline.Party, raw []byte) *link.Answer {
	return h(&link.Question{Document: raw})
}

func (h host) Checkpoint(_ context.Context, _ hotline.Party, raw []byte) *link.Answer {
	return h(&link.Question{Checkpoint: raw})
}

func (h host) Piece(_ context.Context, _ hotline.Party, f *link.FilePart) *link.Answer {
	return h(&link.Question{File: f})
}

func (h host) Carry(_ context.Context, _ hotline.Party, q *link.Question) *link.Answer { return h(q) }
