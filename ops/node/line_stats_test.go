package node

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// Promise: the status stays decodable whatever text a peer refuses a hello with: a long text is
// truncated at a character boundary.
func TestReasonOfADeadPathCanBeRead(t *testing.T) {
	t.Parallel()
	n := &Node{peers: peerServices{lines: newLineStats(func() hotline.Time { return 1 })}}
	for before := range 3 {
		why := strings.Repeat("x", before) + strings.Repeat("€", maxLinkError)
		list := n.peers.lines.nodeViews(link.PeerStatus{Party: "XB",
			Nodes: []link.NodeStatus{{Node: "XB-1", State: link.StateDown, LastError: why}}})
		raw := hotline.MustMarshal(&list[0])
		if err := hotline.Unmarshal(raw, new(desk.NodeView), len(raw)); err != nil {
			t.Errorf("behind %d letters: %v", before, err)
		}
		if len(list[0].Error) > maxLinkError || !strings.Contains(list[0].Error, "€") {
			t.Errorf("behind %d letters: %q", before, list[0].Error)
		}
	}
}

// Promise: a peer that leaves its clock out of an answer has no clock offset.
func TestAnswerWithoutAClockShowsNoOffset(t *testing.T) {
	t.Parallel()
	lines := newLineStats(func() hotline.Time { return 1_800_000_000_000 })
	lines.recordHello("XB", "XB-1", &link.Answer{}, 0)
	v := lines.nodeViews(link.PeerStatus{Party: "XB", Nodes: []link.NodeStatus{{Node: "XB-1"}}})[0]
	if v.Ahead != 0 || v.Greeted != 0 {
		t.Errorf("ahead by %d ms, measured at %d", v.Ahead, v.Greeted)
	}
}

// Promise: the status shows an alarm of the line once it is overdue, and no other duty as one.
func TestOnlyOverdueLineAlarmsRing(t *testing.T) {
	t.Parallel()
	var v desk.PeerView
	fillLineTestResults(&ledger.Pair{Duties: []*ledger.Duty{{Class: hotline.DutyLineAnswered},
		{Class: hotline.DutyLineHeard, Overdue: true}, {Class: hotline.DutyAcknowledge, Overdue: true}}}, &v)
	if !slices.Equal(v.Rings, []hotline.Duty{hotline.DutyLineHeard}) {
		t.Errorf("%v ring", v.Rings)
	}
}
