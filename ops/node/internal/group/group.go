// Package group connects a node to the other nodes of its party, and watches whether the node is
// fit to work with them. Start with [Group].
//
//   - A Group sends requests to the leader or to one node (group.go, message.go), and fetches the
//     entries that this node lacks (history.go). Its gates tell how far the node has got in taking
//     over as leader (gate.go).
//   - [Group.Propose] gives each command a time that a quorum of clocks confirms (clock.go). A
//     [SteadyClock] holds back jumps of the wall clock, and a [ClockGuard] makes a leader with a
//     wrong clock hand over.
//   - A [PulseMonitor] notices that a loop of the node stands still, and a [DiskPulse] that its
//     disk is slow.
package group

import (
	"context"
	"crypto/rand"
	"log/slog"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
)

// Config is what a Group needs from its node.
type Config struct {
	Self string // this node's name
	Log  *slog.Logger
	Now  func() hotline.Time
	// Started waits until the node can answer requests, and returns false if it stops first.
	Started func(context.Context) bool
	// Answer handles a request from another node or from this one.
	Answer func(context.Context, *Request) *Reply
	// Prepare checks and completes a command before the leader proposes it.
	Prepare func(*ledger.Command) error
	// CountUnproven increments the metric of commands whose time no quorum of clocks confirmed.
	CountUnproven func()
	// Committed, if set, learns how long Raft took to commit and apply a command.
	Committed func(time.Duration)
}

// Group is this node's membership in its Raft group. Before StartRaft only the gates and Leading
// work.
type Group struct {
	*replica.Member
	// Leading is true from the start of a term as leader to its end.
	Leading atomic.Bool
	// Replayed opens when this node has first caught up with a leader, and stays open.
	Replayed Gate
	// CaughtUp is open while this node leads and has applied all entries of earlier terms.
	CaughtUp Gate
	// LeaderReady is open while this node leads and accepts commands from officers and peers. It
	// opens after CaughtUp, once the ledger has its first entry, its voters and its documents.
	LeaderReady Gate

	cfg    Config
	store  *store.Store
	clocks clocks
	term   atomic.Pointer[context.Context] // of this node's latest term as leader
}

// New returns a Group that has not joined yet.
func New(cfg Config) *Group {
	return &Group{cfg: cfg, clocks: clocks{lock: make(chan struct{}, 1)}}
}

// BeginTerm records the context that ends with this node's present term as leader. Call it before
// LeaderReady opens.
func (g *Group) BeginTerm(term context.Context) { g.term.Store(&term) }

// WithinTerm returns a context that ends with ctx or with the present term. A proposal that rests
// on what the leader has read must not slip into a later term. LeaderReady must have opened.
func (g *Group) WithinTerm(ctx context.Context) (context.Context, context.CancelFunc) {
	within, cancel := context.WithCancel(*g.term.Load())
	stop := context.AfterFunc(ctx, cancel)
	return within, func() {
		stop()
		cancel()
	}
}

// CatchUp is Member.CatchUp, and opens Replayed if it succeeds.
func (g *Group) CatchUp(ctx context.Context) error {
	err := g.Member.CatchUp(ctx)
	if err == nil {
		g.Replayed.Open()
	}
	return err
}

// StartRaft starts Raft with s as its state machine.
func (g *Group) StartRaft(s *store.Store, c replica.Config) (err error) {
	g.store, c.ID, c.Machine, c.CaughtUp = s, g.cfg.Self, s, s.Complete
	c.Serve = func(ctx context.Context, _ string, request []byte) []byte {
		a := new(Request)
		var t *Reply
		if err := hotline.Unmarshal(request, a, replica.MaxRequest); err != nil {
			t = Refusal(err)
		} else if !g.cfg.Started(ctx) {
			// the request was not handled, so the caller can safely retry
			t = Refusal(RefusalFromReplicaError(replica.ErrStopped))
		} else {
			t = g.cfg.Answer(ctx, a)
		}
		b, err := hotline.Marshal(t)
		if err != nil {
			b = hotline.MustMarshal(&Reply{Code: hotline.CodeInternal, Text: err.Error()})
		}
		return b
	}
	g.Member, err = replica.Open(c)
	return err
}

// OtherNodes returns the names of the group's other nodes.
func (g *Group) OtherNodes() (names []string) {
	members, _ := g.Members() // Raft answers from memory and cannot fail
	for _, m := range members {
		if m.ID != g.cfg.Self {
			names = append(names, m.ID)
		}
	}
	return names
}

// OtherVoters returns the names of the group's other nodes that have a vote.
func (g *Group) OtherVoters() (names []string) {
	members, _ := g.Members() // Raft answers from memory and cannot fail
	for _, m := range members {
		if m.Voter && m.ID != g.cfg.Self {
			names = append(names, m.ID)
		}
	}
	return names
}

// leaderAttempts limits the leaders that get one request: one that dies, and its successor.
const leaderAttempts = 2

// AskLeader sends a request to the leader, which may be this node. If the leader dies before it
// answers, an idempotent request is sent to its successor, so the caller need not retry.
func (g *Group) AskLeader(ctx context.Context, a *Request) *Reply {
	var t *Reply
	if err := g.Here(ctx, func(ctx context.Context) { t = g.cfg.Answer(ctx, a) }); err == nil &&
		t.Code != hotline.CodeNotLeader {
		return t
	}
	b, err := hotline.Marshal(a)
	if err != nil {
		return Refusal(err)
	}
	// The ledger recognizes a repeated statement by its id.
	idempotent := a.Deliver != nil || a.Command != nil && a.Command.Type == ledger.Submit
	for attempt := 1; ; attempt++ {
		t := g.decodeReply(g.Ask(ctx, b))
		if t.Code != hotline.CodeUnknown || !idempotent || attempt == leaderAttempts || ctx.Err() != nil {
			return t
		}
	}
}

// Commit asks the leader to propose a command.
func (g *Group) Commit(ctx context.Context, c *ledger.Command) *Reply {
	return g.AskLeader(ctx, &Request{Command: c})
}

// AskNode sends a request to another node of the group.
func (g *Group) AskNode(ctx context.Context, name string, a *Request) *Reply {
	b, err := hotline.Marshal(a)
	if err != nil {
		return Refusal(err)
	}
	return g.decodeReply(g.AskMember(ctx, name, b))
}

func (g *Group) decodeReply(answer []byte, err error) *Reply {
	if err != nil {
		return Refusal(RefusalFromReplicaError(err))
	}
	t := new(Reply)
	if err := hotline.Unmarshal(answer, t, replica.MaxResponse); err != nil {
		// The other node handled the request, but its reply is unreadable, so the outcome is
		// unknown.
		g.cfg.Log.Error("the answer of the leader cannot be read", "why", err)
		return Refusal(RefusalFromReplicaError(replica.ErrUnknown))
	}
	return t
}

// Propose is the only way to change the ledger, and works only on the leader. It checks the
// command, adds a seed and the time, and waits until the command is applied.
func (g *Group) Propose(ctx context.Context, c *ledger.Command) (*ledger.Result, error) {
	if err := g.cfg.Prepare(c); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	g.SetSeedAndTime(ctx, c)
	b, err := hotline.Marshal(c)
	if err != nil {
		return nil, err
	}
	// A committed command that cannot be decoded would stop every node, for good.
	same, err := ledger.DecodeCommand(b)
	if err != nil {
		return nil, err
	}
	same.TakeParts(c)
	defer g.store.Expect(b, same)()
	began := time.Now()
	result, err := g.Member.Propose(ctx, b)
	if err != nil {
		return nil, RefusalFromReplicaError(err)
	}
	if g.cfg.Committed != nil {
		g.cfg.Committed(time.Since(began))
	}
	r := result.(*ledger.Result)
	g.recordWhetherTimeConfirmed(c, r)
	return r, nil
}

// RetryPause is the delay before a failed command is proposed again.
const RetryPause = 200 * time.Millisecond

// ProposeWithRetry proposes an idempotent command until its outcome is known or ctx ends. It
// returns the ledger's refusal, if any.
func (g *Group) ProposeWithRetry(ctx context.Context, c *ledger.Command) error {
	for {
		r, err := g.Propose(ctx, c)
		if err == nil {
			return RefusalFromResult(r)
		}
		if !IsTransient(err) || !timing.Sleep(ctx, RetryPause) {
			return err
		}
	}
}

// ProposeAllowingDuplicate proposes a command, and also succeeds if the ledger has applied it
// before.
func (g *Group) ProposeAllowingDuplicate(ctx context.Context, c *ledger.Command) error {
	r, err := g.Propose(ctx, c)
	if err == nil {
		err = RefusalFromResult(r)
	}
	if c := hotline.CodeOf(err); c == hotline.CodeDuplicate || c == hotline.CodeOldNumber {
		return nil
	}
	return err
}

// Random returns size random bytes.
func Random(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.Read(b) // crypto/rand.Read never returns an error
	return b
}

// Millis converts a duration to the unit of hotline.Time.
func Millis(d time.Duration) hotline.Time { return hotline.Time(d.Milliseconds()) }
