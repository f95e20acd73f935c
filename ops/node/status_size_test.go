package node

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/desks"
)

// Promise: the status of a party with the most peers, with every path down and the most duties,
// fits one message and still names every peer.
func TestLargestStatusFitsAMessage(t *testing.T) {
	t.Parallel()
	n := &Node{peers: peerServices{lines: newLineStats(func() hotline.Time { return 1 })}}
	v := new(desk.StatusView)
	for i := range hotline.MaxParties - 1 {
		p := link.PeerStatus{Party: hotline.Party(fmt.Sprintf("X%06d", i))}
		for k := range hotline.MaxNodes {
			p.Nodes = append(p.Nodes,
				link.NodeStatus{Node: fmt.Sprintf("%s-%d", p.Party, k), State: link.StateDown,
					LastError: strings.Repeat("x", maxLinkError)})
		}
		v.Peers = append(v.Peers, desk.PeerView{Party: p.Party, Link: desk.LinkDown, Nodes: n.peers.lines.nodeViews(p),
			Head: &hotline.PeerHead{Origin: "hotline/" + string(p.Party) + "/1", Size: 1 << 40}})
	}
	for range hotline.MaxDeskDuties {
		v.Duties = append(v.Duties,
			desk.DutyView{Class: hotline.DutyAcknowledge, Peer: "X0000001", Case: &hotline.CaseID{Party: "X0000001"},
				Next: &desk.RungView{Office: "second-site",
					Targets: []string{strings.Repeat("X", hotline.MaxRoleName), strings.Repeat("Y", hotline.MaxRoleName)}}})
	}
	desks.TrimStatus(v, 0)
	if size := len(hotline.MustMarshal(&desk.Reply{Status: v})); size > hotline.MaxDeskMessage {
		t.Errorf("%d bytes", size)
	}
	if len(v.Peers) != hotline.MaxParties-1 || v.Peers[0].Nodes == nil {
		t.Errorf("%d peers, the first without its paths", len(v.Peers))
	}
}
