package node

import (
	"context"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
)

// The methods here pass what arrives at a node to the component that handles it.

// serveConn handles an accepted connection of a peer or an officer.
func (n *Node) serveConn(alpn string, conn *quic.Conn, who endpoint.Caller) {
	if !n.awaitStarted(conn.Context()) {
		_ = conn.CloseWithError(0, "") // code 0 is a normal close in both protocols
		return
	}
	switch alpn {
	case link.ALPN, link.ALPN2:
		n.peers.line.Serve(conn, who.Party, who.Name)
	case desk.ALPN:
		n.local.desks.Serve(n.ctx, conn, who.Officer)
	}
}

// routeGroupRequest routes a request from a node of our group, or from this node, to its component.
func (n *Node) routeGroupRequest(ctx context.Context, a *group.Request) *group.Reply {
	if a.Command != nil || a.Deliver != nil {
		if err := n.heads.MaySign(); err != nil {
			return group.Refusal(err)
		}
		if !n.group.LeaderReady.Await(ctx) {
			// the command was not proposed, so the caller can safely retry
			return group.Refusal(group.RefusalFromReplicaError(replica.ErrNoLeader))
		}
	}
	switch {
	case a.Command != nil:
		return n.commands.handleCommand(ctx, a)
	case a.Deliver != nil:
		c := a.Parsed
		if c == nil {
			c = newReceiveCommand(a.Deliver)
		}
		return n.peers.receiver.commitStatement(ctx, a.From, c)
	case len(a.Clock) > 0:
		return &group.Reply{Nonce: a.Clock, Time: n.now()}
	case a.Carry != nil:
		return n.peers.carrier.Carry(ctx, a.Carry)
	case a.TakeOver || a.CallBack:
		return n.local.handOver.Answer(ctx, a)
	case a.History != nil:
		return n.group.ServeHistory(a.History)
	case a.DirectoryAfter != 0:
		return n.members.ServeNewerDirectory(a.DirectoryAfter)
	case a.Piece != nil:
		return n.peers.files.StoreOrReadPiece(ctx, a.Piece)
	case a.Keys != nil:
		return n.keys.AnswerKeyQuery(*a.Keys)
	case len(a.Addresses) > 0:
		return n.local.addresses.Answer(a.Addresses)
	case a.Report:
		return n.readinessReply()
	case a.Pages:
		return &group.Reply{Pages: n.local.pager.ReportPages(), Time: n.now()}
	case a.Cosigned:
		return &group.Reply{Cosigned: n.local.collector.Newest()}
	case a.Outside:
		return &group.Reply{Cosigned: n.local.collector.Outside.Kept.Note()}
	case len(a.KeepOutside) > 0:
		if !n.group.Leading.Load() { // a former leader's checkpoint must not replace a newer one
			n.local.collector.Outside.Kept.Adopt(a.KeepOutside)
		}
		return &group.Reply{}
	case a.Size:
		if !n.group.CaughtUp.Await(ctx) {
			return group.Refusal(group.RefusalFromReplicaError(replica.ErrNoLeader))
		}
		t := &group.Reply{}
		n.store.View(func(s *ledger.State) { t.Index = s.Size() })
		return t
	}
	return &group.Reply{Code: hotline.CodeMalformed, Text: "an empty request"}
}

// routeEffects passes the ledger's effects to the desks that watch this node, the roster and the
// leader. It runs inside Apply, so it must not block.
func (n *Node) routeEffects(list []ledger.Effect) {
	n.local.watchers.Notify(list)
	published := false
	for i := range list {
		switch list[i].Type {
		case ledger.Published, ledger.Suspended:
			published = true
		case ledger.Settled:
			n.peers.lines.recordReceipt(list[i].Peer)
		}
	}
	if published {
		n.roster.RebuildRoster()
	}
	if n.group.Leading.Load() {
		n.leader.enqueueEffects(list)
	}
}

// applyRoster passes the roster in force to the line and the endpoint, once both exist.
func (n *Node) applyRoster() {
	if !n.isStarted() {
		return
	}
	n.peers.rosterMu.Lock()
	defer n.peers.rosterMu.Unlock()
	r := n.roster.Get()
	n.peers.line.SetPeers(r.Peers)
	n.peers.lines.pruneUnknownNodes(r.Peers)
	n.peers.endpoint.Reauthorize()
}

// Hello answers a peer's greeting. It refuses a peer with another convention.
func (n *Node) Hello(from hotline.Party, _ string, h *link.Hello) *link.Answer {
	a := n.heads.AnswerHello(from, h)
	if a.Code == "" {
		n.hold.NoteHello(from, h)
		n.peers.deliverer.noteHello(from, h)
	}
	return a
}

// Greeting returns this node's hello for a new connection.
func (n *Node) Greeting(ctx context.Context, to hotline.Party) *link.Hello {
	return n.heads.NewHello(ctx, to)
}

// Document accepts a document from a peer. It implements link.Host.
func (n *Node) Document(ctx context.Context, from hotline.Party, raw []byte) *link.Answer {
	return n.peers.receiver.acceptDocument(ctx, from, raw)
}

// Deliver commits a peer's statement and answers with the receipt. It implements link.Host.
func (n *Node) Deliver(ctx context.Context, from hotline.Party, _ string, d *hotline.Delivery) *link.Answer {
	return n.peers.receiver.handleDelivery(ctx, from, string(from), d)
}

// Carry accepts an envelope addressed to us, or forwards it to its addressee. It implements
// link.Carrier.
func (n *Node) Carry(ctx context.Context, from hotline.Party, envelopeRequest *link.Question) *link.Answer {
	return n.peers.relay.Carry(ctx, from, envelopeRequest)
}

// Piece returns part of a sealed file to a peer. It implements link.Keeper.
func (n *Node) Piece(ctx context.Context, from hotline.Party, f *link.FilePart) *link.Answer {
	return n.peers.files.ServePieceToPeer(ctx, from, f)
}

// Handle answers an officer's request. It implements desk.Host.
func (n *Node) Handle(ctx context.Context, who desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	return n.local.desks.Handle(ctx, who, r, send)
}
