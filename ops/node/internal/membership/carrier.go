package membership

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
)

const (
	// laneSlots limits the FLASH questions that one voter carries, and likewise the others.
	// Together they take half of replica.MaxAsking, so a reading of clocks never waits for them.
	laneSlots = 8
	// peerSlots is one peer's share of a lane, so that it cannot hold up the questions to others.
	peerSlots = 3
)

// Carrier has voters carry the leader's questions to peers, and carries those of its own leader.
//
// If the leader cannot reach a peer, another node sends the request for it and brings the answer
// back. The leader still verifies and commits that answer. Changing the leader would not be enough,
// because there may be no node that reaches all peers.
type Carrier struct {
	Group   *group.Group
	Line    *link.Line
	Roster  *endpoint.RosterTracker
	Log     *slog.Logger
	MaySign func() error
	// CanCarry reports whether a voter carries questions, and whether it had a line to a peer. That
	// may be some seconds old.
	CanCarry func(voter string, to hotline.Party) (carries, hasLine bool)

	mu        sync.Mutex
	slots     map[lane]chan struct{}
	carriedBy map[hotline.Party]string // the voter that has brought the last answer
}

// lane names a set of slots: the share of one peer, or all if peer is "".
type lane struct {
	voter string
	peer  hotline.Party
	flash bool
}

type detour = func(ctx context.Context, node string, q *link.Question) (*link.Answer, error)

// giveUpKey marks the context of a question that this node carries, with the function that ends it.
type giveUpKey struct{}

// Detours implements link.Config.Detours. Only a leader has any. A question that is being carried
// ends where it would take another detour, so that a peer's dead node holds no slot for long.
func (c *Carrier) Detours(ctx context.Context, to hotline.Party) (open, doubtful []detour) {
	if giveUp, carried := ctx.Value(giveUpKey{}).(context.CancelFunc); carried {
		giveUp()
		return nil, nil
	}
	if !c.Group.Leading.Load() {
		return nil, nil
	}
	voters := c.Group.OtherVoters()
	c.mu.Lock()
	first := max(0, slices.Index(voters, c.carriedBy[to]))
	c.mu.Unlock()
	for _, voter := range slices.Concat(voters[first:], voters[:first]) {
		through := func(ctx context.Context, node string, q *link.Question) (*link.Answer, error) {
			a, err := c.askThrough(ctx, voter, to, node, q)
			if err != nil {
				// It is not wrapped: a voter's refusal must not pass for one of the peer or the
				// line.
				return nil, fmt.Errorf("through %s: %s", voter, err.Error())
			}
			c.recordCarried(voter, to)
			return a, nil
		}
		switch carries, hasLine := c.CanCarry(voter, to); {
		case carries && hasLine:
			open = append(open, through)
		case carries:
			doubtful = append(doubtful, through)
		}
	}
	return open, doubtful
}

func (c *Carrier) askThrough(ctx context.Context, voter string, to hotline.Party, node string,
	q *link.Question) (*link.Answer, error) {
	for _, l := range []lane{{voter, to, q.Flash}, {voter, "", q.Flash}} {
		slots := c.slotsOf(l)
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	frame, err := link.EncodeQuestion(q)
	if err != nil {
		return nil, err
	}
	reply := c.Group.AskNode(ctx, voter, &group.Request{Carry: &group.Carry{To: to, Node: node, Question: frame}})
	if err := reply.Err(); err != nil {
		return nil, err
	}
	return link.DecodeAnswer(reply.Carried)
}

func (c *Carrier) slotsOf(l lane) chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.slots == nil {
		c.slots = map[lane]chan struct{}{}
	}
	if c.slots[l] == nil {
		size := peerSlots
		if l.peer == "" {
			size = laneSlots
		}
		c.slots[l] = make(chan struct{}, size)
	}
	return c.slots[l]
}

func (c *Carrier) recordCarried(voter string, to hotline.Party) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.carriedBy == nil {
		c.carriedBy = map[hotline.Party]string{}
	}
	if c.carriedBy[to] != voter {
		c.Log.Warn("another node has carried a question that this leader could not deliver", "peer", to, "by", voter)
	}
	c.carriedBy[to] = voter
}

// Carry puts the leader's question to a peer. A node that may not sign carries nothing: it may know
// of a fork that the leader has not heard of.
func (c *Carrier) Carry(ctx context.Context, r *group.Carry) *group.Reply {
	if err := c.MaySign(); err != nil {
		return group.Refusal(err)
	}
	q, err := link.DecodeQuestion(r.Question)
	if err != nil {
		return group.Refusal(err)
	}
	// The leader names the node, because our directory of the peer may be another.
	path := slices.IndexFunc(c.Roster.Get().NodesOf(r.To), func(n hotline.Node) bool { return n.Name == r.Node })
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	a, err := c.Line.Ask(context.WithValue(ctx, giveUpKey{}, giveUp), r.To, path, q.Flash, q)
	if err != nil {
		return group.Refusal(err)
	}
	frame, err := link.EncodeAnswer(a)
	if err != nil {
		return group.Refusal(err)
	}
	return &group.Reply{Carried: frame}
}
