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
)

// HandOver moves the lead away from a node that can wake nobody.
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
			h.tryHandOver(ctx)
		}
	}
}

// isOver reports whether d has passed since t, or the clock was set back by as much.
func (h *HandOver) isOver(t hotline.Time, d time.Duration) bool {
	now := h.Now()
	return max(now-t, t-now) >= group.Millis(d)
}

func (h *HandOver) tryHandOver(ctx context.Context) {
	successor := h.findSuccessor(ctx)
	if successor == "" || h.CanWake() || h.MaySign() != nil {
		return
	}
	h.Log.Warn("this node hands over leadership", "why", "none of its page channels wakes anybody", "to", successor)
	h.handedOver.Store(int64(h.Now()))
	err := h.Group.TransferLeadershipTo(ctx, []string{successor})
	if err != nil && ctx.Err() == nil { // success ends the term, and with it ctx
		h.Log.Warn("this node could not hand over leadership", "why", err)
	}
}

// findSuccessor returns the first voter that agrees to take over, or "". One of an older release
// refuses the request.
func (h *HandOver) findSuccessor(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	voters := h.Group.OtherVoters()
	answers := make(chan string, len(voters))
	for _, voter := range voters {
		wg.Go(func() {
			if h.Group.AskNode(ctx, voter, &group.Request{TakeOver: true}).Err() != nil {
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

// Answer tells the leader whether this node would do better.
func (h *HandOver) Answer(ctx context.Context) *group.Reply {
	refuse := func(why string) *group.Reply { return &group.Reply{Code: hotline.CodeBusy, Text: why} }
	if !h.isOver(hotline.Time(h.handedOver.Load()), rest) {
		return refuse("this node has just handed over")
	}
	if confirmed, _ := h.Group.CheckClock(ctx); !confirmed || !h.Fit() {
		return refuse("this node is unfit to lead")
	}
	if !h.TestWaking(ctx) {
		return refuse("no page channel of this node wakes anybody")
	}
	return &group.Reply{}
}
