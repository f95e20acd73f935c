package membership

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/group"
	_ "example.org/hotline/testnet/quick"
)

// Promise: a hand-over counts as failed only if the node still leads some seconds later. A leader
// that nobody can dial learns of its successor up to four seconds after Raft has reported a
// timeout.
func TestLateHandOverIsNoFailure(t *testing.T) {
	for leadsFor, want := range map[time.Duration]bool{0: false, 4 * time.Second: false, time.Hour: true} {
		synctest.Test(t, func(t *testing.T) {
			begin := time.Now()
			if got := keepsLeading(t.Context(), func() bool { return time.Since(begin) < leadsFor }); got != want {
				t.Errorf("a node that leads for %v: %t", leadsFor, got)
			}
		})
	}
}

// fakeNode is a node, with its disk and its view of the group. The zero value is sound, and leads.
type fakeNode struct {
	stuck, mayNotSign, unfit, wrongClock, slow, down, cannotDial, follows bool

	others        voters
	failTransfers int       // so many fail before one succeeds
	transfers     []string  // the successor of each attempt
	reelected     time.Time // it leads again a minute after each transfer
}

type voters map[string]*fakeNode

func errorIf(faulty bool) error {
	if faulty {
		return errors.New("a fault")
	}
	return nil
}

func (f *fakeNode) handOver() *HandOver {
	return &HandOver{Group: f, Disk: f, Log: slog.New(slog.DiscardHandler),
		MaySign: func() error { return errorIf(f.mayNotSign) },
		Stuck:   func() error { return errorIf(f.stuck) },
		Fit:     func() bool { return !f.unfit }}
}

func (f *fakeNode) Slow() bool            { return f.slow }
func (f *fakeNode) Quick() bool           { return !f.slow }
func (f *fakeNode) IsLeader() bool        { return !f.follows && time.Now().After(f.reelected) }
func (f *fakeNode) OtherVoters() []string { return slices.Sorted(maps.Keys(f.others)) }

func (f *fakeNode) CheckClock(context.Context) (bool, []string) { return !f.wrongClock, nil }

func (f *fakeNode) Answers(ctx context.Context, voter string) error {
	if f.others[voter].down {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (f *fakeNode) AskNode(ctx context.Context, voter string, a *group.Request) *group.Reply {
	if f.Answers(ctx, voter) != nil {
		return &group.Reply{Code: hotline.CodeUnknown}
	}
	return f.others[voter].handOver().Answer(ctx, a)
}

func (f *fakeNode) AskLeader(context.Context, *group.Request) *group.Reply {
	if f.cannotDial {
		return &group.Reply{Code: hotline.CodeNotLeader}
	}
	return &group.Reply{}
}

func (f *fakeNode) TransferLeadershipTo(_ context.Context, to []string) error {
	f.transfers = append(f.transfers, to...)
	if len(f.transfers) <= f.failTransfers {
		return errors.New("timeout")
	}
	f.reelected = time.Now().Add(time.Minute)
	return nil
}

// Promise: a node asks for a restart only if it is stuck, may sign, and is alone or not needed for
// the majority.
func TestOnlyADispensableStuckNodeRestarts(t *testing.T) {
	up, down := &fakeNode{}, &fakeNode{down: true}
	for name, c := range map[string]struct {
		node fakeNode
		want bool
	}{
		"sound":                {fakeNode{}, false},
		"a slow disk":          {fakeNode{slow: true}, false},
		"alone":                {fakeNode{stuck: true}, true},
		"may not sign":         {fakeNode{stuck: true, mayNotSign: true}, false},
		"one of two":           {fakeNode{stuck: true, others: voters{"b": up}}, false},
		"one of three":         {fakeNode{stuck: true, others: voters{"b": up, "c": up}}, true},
		"one of three is down": {fakeNode{stuck: true, others: voters{"b": up, "c": down}}, false},
		"one of five is down":  {fakeNode{stuck: true, others: voters{"b": up, "c": up, "d": up, "e": down}}, true},
		"two of five are down": {fakeNode{stuck: true, others: voters{"b": up, "c": up, "d": down, "e": down}}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := c.node.handOver().ShouldRestart(t.Context()); got != c.want {
				t.Errorf("%s: %t", name, got)
			}
		})
	}
}

// Promise: a leader hands over only for a reason, only if it may sign, and only to a voter that
// would do better. For a slow disk it does so once in ten minutes.
func TestLeaderHandsOverOnlyToABetterVoter(t *testing.T) {
	stuck, slow, undialled := (*HandOver).RunWhileStuck, (*HandOver).RunWhileDiskIsSlow, (*HandOver).RunCallBacks
	for name, c := range map[string]struct {
		run           func(*HandOver, context.Context)
		leader, voter fakeNode
		minutes       time.Duration
		attempts      int
	}{
		"not stuck":                  {stuck, fakeNode{}, fakeNode{}, 1, 0},
		"stuck":                      {stuck, fakeNode{stuck: true}, fakeNode{}, 1, 1},
		"stuck, and elected again":   {stuck, fakeNode{stuck: true}, fakeNode{}, 2, 2},
		"stuck, but no leader":       {stuck, fakeNode{stuck: true, follows: true}, fakeNode{}, 1, 0},
		"stuck, but may not sign":    {stuck, fakeNode{stuck: true, mayNotSign: true}, fakeNode{}, 1, 0},
		"the voter is unfit":         {stuck, fakeNode{stuck: true}, fakeNode{unfit: true}, 1, 0},
		"its clock is wrong":         {stuck, fakeNode{stuck: true}, fakeNode{wrongClock: true}, 1, 0},
		"slow is better than stuck":  {stuck, fakeNode{stuck: true}, fakeNode{slow: true}, 1, 1},
		"not slow":                   {slow, fakeNode{}, fakeNode{}, 1, 0},
		"slow for ten minutes":       {slow, fakeNode{slow: true}, fakeNode{}, 10, 1},
		"slow for longer":            {slow, fakeNode{slow: true}, fakeNode{}, 11, 2},
		"slow, and a transfer fails": {slow, fakeNode{slow: true, failTransfers: 1}, fakeNode{}, 1, 2},
		"slow, but no leader":        {slow, fakeNode{slow: true, follows: true}, fakeNode{}, 1, 0},
		"slow, but may not sign":     {slow, fakeNode{slow: true, mayNotSign: true}, fakeNode{}, 1, 0},
		"the voter is slow too":      {slow, fakeNode{slow: true}, fakeNode{slow: true}, 1, 0},
		"a voter can dial":           {undialled, fakeNode{}, fakeNode{}, 1, 0},
		"none can dial":              {undialled, fakeNode{}, fakeNode{cannotDial: true}, 1, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.minutes*time.Minute)
			defer cancel()
			c.leader.others = voters{"b": {down: true}, "c": &c.voter}
			c.run(c.leader.handOver(), ctx)
			if !slices.Equal(c.leader.transfers, slices.Repeat([]string{"c"}, c.attempts)) {
				t.Errorf("%s: it hands over to %q", name, c.leader.transfers)
			}
		})
	}
}

// Promise: a voter says truly whether it can dial the leader, and offers to replace a leader that
// nobody can dial only if it cannot either, and is fit.
func TestVoterAnswersACallBack(t *testing.T) {
	for name, c := range map[string]struct {
		voter          fakeNode
		dial, takeOver hotline.Code
	}{
		"sound":                {fakeNode{}, "", hotline.CodeBusy},
		"unfit":                {fakeNode{unfit: true}, "", hotline.CodeBusy},
		"cannot dial":          {fakeNode{cannotDial: true}, hotline.CodeNotLeader, ""},
		"cannot, and is unfit": {fakeNode{cannotDial: true, unfit: true}, hotline.CodeNotLeader, hotline.CodeBusy},
	} {
		for takeOver, want := range map[bool]hotline.Code{false: c.dial, true: c.takeOver} {
			got := c.voter.handOver().Answer(t.Context(), &group.Request{CallBack: true, TakeOver: takeOver})
			if got.Code != want {
				t.Errorf("%s, asked to take over: %t: code %q", name, takeOver, got.Code)
			}
		}
	}
}
