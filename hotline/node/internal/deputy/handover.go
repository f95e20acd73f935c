package deputy

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/sleep"
)

const (
	// patience outlasts a page's first retry, so that one lost request does not move the lead.
	patience = 7 * time.Second
	// searchPause is the time from one search for a successor to the next.
	searchPause = time.Minute
	// searchTimeout limits the wait for the voters' tests.
	searchTimeout = 45 * time.Second
	// rest is how long a node that has handed over does not take over. Its channel may pass a test
	// and still fail each page.
	rest = 5 * time.Minute
	// callBackTimeout limits a voter's attempt to dial the leader.
	callBackTimeout = 5 * time.Second
)

// HandOver moves the lead away from a node that can wake nobody, or that nobody can dial.
//
// A follower learns of a dead channel only by its daily test. So the voters test their channels
// when they are asked, and the lead stays where it is if all fail alike.
type HandOver struct {
	Group *group.Group
	Log   *slog.Logger
	Now   func() hotline.Time
	// A leader for which MaySign fails stays: its successor might not know why, and fork the log.
	MaySign func() error
	// CanWake reports whether a channel that wakes people worked when it was last used.
	CanWake func() bool
	// TestWaking is like CanWake, but tries the channels now.
	TestWaking func(context.Context) bool
	// Fit reports whether nothing else would make this node give up the lead.
	Fit func() bool

	searched   hotline.Time // only Run uses it
	handedOver atomic.Int64 // a hotline.Time
}

// Run watches this node's channels until ctx ends. Call it for each term as leader.
func (h *HandOver) Run(ctx context.Context) {
	for able := h.Now(); sleep.Second(ctx); {
		if h.CanWake() {
			able = h.Now()
		}
		if h.isOver(able, patience) && h.isOver(h.searched, searchPause) && h.MaySign() == nil {
			h.searched = h.Now()
			if successor := h.firstToAgree(ctx, &group.Request{TakeOver: true}); !h.CanWake() {
				h.handTo(ctx, successor, "none of its page channels wakes anybody")
			}
		}
	}
}

// isOver reports whether d has passed since t, or the clock was set back by as much.
func (h *HandOver) isOver(t hotline.Time, d time.Duration) bool {
	now := h.Now()
	return max(now-t, t-now) >= group.Millis(d)
}

// RunCallBacks has the voters dial this node, at once and then every minute, until ctx ends. Call
// it for each term as leader. A node that can only dial out wins elections, but no command reaches
// it.
func (h *HandOver) RunCallBacks(ctx context.Context) {
	for age := time.Duration(0); sleep.Second(ctx); age += time.Second {
		if age%searchPause != 0 || h.firstToAgree(ctx, &group.Request{CallBack: true}) != "" {
			continue
		}
		h.handTo(ctx, h.firstToAgree(ctx, &group.Request{CallBack: true, TakeOver: true}),
			"no other node can dial it: check listen, and the firewall")
	}
}

func (h *HandOver) handTo(ctx context.Context, successor, why string) {
	if successor == "" || h.MaySign() != nil {
		return
	}
	h.Log.Warn("this node hands over leadership", "why", why, "to", successor)
	h.handedOver.Store(int64(h.Now()))
	err := h.Group.TransferLeadershipTo(ctx, []string{successor})
	if err != nil && ctx.Err() == nil { // success ends the term, and with it ctx
		h.Log.Warn("this node could not hand over leadership", "why", err)
	}
}

// firstToAgree returns the first voter that says yes, or "". One of an older release refuses.
func (h *HandOver) firstToAgree(ctx context.Context, a *group.Request) string {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	voters := h.Group.OtherVoters()
	answers := make(chan string, len(voters))
	for _, voter := range voters {
		wg.Go(func() {
			if h.Group.AskNode(ctx, voter, a).Err() != nil {
				voter = ""
			}
			answers <- voter
		})
	}
	for range voters {
		if voter := <-answers; voter != "" {
			return voter
		}
	}
	return ""
}

func (h *HandOver) dialLeader(ctx context.Context) *group.Reply {
	ctx, cancel := context.WithTimeout(ctx, callBackTimeout)
	defer cancel()
	return h.Group.AskLeader(ctx, &group.Request{Clock: group.Random(16)})
}

// Answer tells the leader whether this node can dial it, or would do better.
func (h *HandOver) Answer(ctx context.Context, a *group.Request) *group.Reply {
	refuse := func(why string) *group.Reply { return &group.Reply{Code: hotline.CodeBusy, Text: why} }
	if !a.TakeOver {
		return h.dialLeader(ctx)
	}
	if a.CallBack && h.dialLeader(ctx).Err() == nil {
		return refuse("this node can dial the leader")
	}
	if !h.isOver(hotline.Time(h.handedOver.Load()), rest) {
		return refuse("this node has just handed over")
	}
	if confirmed, _ := h.Group.CheckClock(ctx); !confirmed || !h.Fit() {
		return refuse("this node is unfit to lead")
	}
	if !a.CallBack && !h.TestWaking(ctx) {
		return refuse("no page channel of this node wakes anybody")
	}
	return &group.Reply{}
}
