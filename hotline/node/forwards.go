package node

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
)

// Short names for what has moved to components. Each goes with its last caller.

type (
	groupRequest = group.Request
	groupReply   = group.Reply
	groupKeys    = group.Keys
	entryRange   = group.EntryRange
	filePiece    = group.FilePiece
)

const retryPause, gateWait = group.RetryPause, group.GateTimeout

var (
	refusal   = group.Refusal
	outcome   = group.Outcome
	transient = group.Transient
	refused   = group.Refused
)

func millis(d time.Duration) hotline.Time { return hotline.Time(d.Milliseconds()) }

func (n *Node) askLeader(ctx context.Context, a *groupRequest) *groupReply {
	return n.group.AskLeader(ctx, a)
}

func (n *Node) askNode(ctx context.Context, name string, a *groupRequest) *groupReply {
	return n.group.AskNode(ctx, name, a)
}

func (n *Node) propose(ctx context.Context, c *ledger.Command) (*ledger.Result, error) {
	return n.group.Propose(ctx, c)
}

func (n *Node) insist(ctx context.Context, c *ledger.Command) error {
	return n.group.ProposeWithRetry(ctx, c)
}

func (n *Node) otherNodes() []string { return n.group.OtherNodes() }
