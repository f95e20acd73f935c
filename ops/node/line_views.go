package node

import (
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/witness"
)

// peerLineStatuses returns the state of the connections to each peer. While we cannot accept
// statements, working connections are reported as silent.
func (n *Node) peerLineStatuses() []link.PeerStatus {
	lines := n.peers.line.Status()
	if n.canAcceptStatements() {
		return lines
	}
	for _, p := range lines {
		for i := range p.Nodes {
			if x := &p.Nodes[i]; x.State == link.StateUp {
				x.State, x.LastError = link.StateSilent, "our own group takes no statements: run hotline ready"
			}
		}
	}
	return lines
}

// lineStallTimeout returns how long statements may wait for any receipt before a line stops
// counting as up. It is longer where round trips take seconds, as they do on a narrow line.
func lineStallTimeout(p link.PeerStatus) time.Duration {
	const least, most, roundTrips = 15 * time.Second, 2 * time.Minute, 20
	limit := most
	for _, node := range p.Nodes {
		if node.State == link.StateUp {
			limit = min(limit, roundTrips*node.RTT)
		}
	}
	return max(limit, least)
}

// linkState returns the state of the line to a peer. Answered hellos are not enough: a peer may
// answer them and still refuse every statement.
func (b *lineStats) linkState(s *ledger.State, p link.PeerStatus) desk.LinkState {
	state := bestPathState(p)
	if waiting := s.Outbox(p.Party); state == desk.LinkUp && len(waiting) > 0 &&
		b.now()-max(waiting[0].Time, b.lastReceipt(p.Party)) > group.Millis(lineStallTimeout(p)) {
		return desk.LinkSilent
	}
	return state
}

func bestPathState(p link.PeerStatus) desk.LinkState {
	best := desk.LinkDown
	for _, node := range p.Nodes {
		switch node.State {
		case link.StateUp:
			return desk.LinkUp
		case link.StateSilent:
			best = desk.LinkSilent
		}
	}
	return best
}

func (b *lineStats) peerView(s *ledger.State, p link.PeerStatus) desk.PeerView {
	v := desk.PeerView{Party: p.Party, Link: b.linkState(s, p), Outbox: uint64(len(s.Outbox(p.Party))),
		Nodes: b.nodeViews(p)}
	if pair := s.Pair(p.Party); pair != nil {
		fillLineTestResults(pair, &v)
	}
	if d := s.Directory(p.Party); d != nil {
		v.Directory, v.Confirmed = d.Number, d.Confirmed
	}
	v.Head = witness.PeerHead(s, p.Party)
	if c := s.Convention(b.now()); c != nil {
		v.Observer = c.Observes(p.Party)
	}
	return v
}

// peerViewForDesks shows the line of the group: an officer wants to know whether a statement will
// leave, whichever node the desk has reached. The paths remain those of this node.
func (n *Node) peerViewForDesks(s *ledger.State, p link.PeerStatus) desk.PeerView {
	v := n.peers.lines.peerView(s, p)
	if v.Link == desk.LinkDown && n.local.poller.HasLine(p.Party) {
		v.Link = desk.LinkUp
	}
	return v
}
