package membership

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

const (
	// callBackPause is the time from one test of the way to the leader to the next.
	callBackPause = time.Minute
	// callBackTimeout limits a voter's attempt to dial the leader.
	callBackTimeout = 5 * time.Second
	// searchPause is how long a stuck leader waits if no voter has agreed to take over.
	searchPause = 5 * time.Second
	// searchTimeout limits the wait for the voters' answers.
	searchTimeout = 15 * time.Second
	// successorDelay is how long a leader that nobody can dial may need to learn of its successor.
	// Only its next append tells it, long after Raft has reported a timeout of the transfer.
	successorDelay = 4 * time.Second
	// slowDiskPause is the least time between two hand-overs of one node for a slow disk. Each
	// interrupts the group, and the disks of all nodes may be slow in turn.
	slowDiskPause = 10 * time.Minute
)

// Voters is the part of group.Group that a HandOver uses.
type Voters interface {
	IsLeader() bool
	OtherVoters() []string
	Answers(ctx context.Context, voter string) error
	AskNode(ctx context.Context, voter string, a *group.Request) *group.Reply
	AskLeader(ctx context.Context, a *group.Request) *group.Reply
	CheckClock(ctx context.Context) (confirmed bool, better []string)
	TransferLeadershipTo(ctx context.Context, voters []string) error
}

// Disk is the part of group.DiskPulse that a HandOver uses.
type Disk interface {
	Slow() bool
	Quick() bool
}

// HandOver moves the lead away from a node that is stuck, has a slow disk, or that nobody can dial.
//
// A leader does not hand over when its pages fail, because a follower then sends them (package
// pager).
type HandOver struct {
	Group Voters
	Disk  Disk
	Log   *slog.Logger
	// A leader that may not sign must neither hand over nor restart: its successor might not know
	// the reason, and fork the log.
	MaySign func() error
	Stuck   func() error // see group.PulseMonitor
	// Fit reports whether nothing would make this node give up the lead.
	Fit func() bool
}

// RunWhileStuck gives up the lead whenever this node has it and is stuck, until ctx ends. Raft may
// elect a stuck node again, so it runs on every node.
func (h *HandOver) RunWhileStuck(ctx context.Context) {
	for logged := false; timing.SleepToSecond(ctx); {
		err := h.Stuck()
		if err != nil && !logged {
			h.Log.Error("this node is stuck", "why", err)
		}
		logged = err != nil
		if err == nil || !h.Group.IsLeader() {
			continue
		}
		h.handTo(ctx, h.firstToAgree(ctx, &group.Request{TakeOver: true}), err.Error())
		if h.Group.IsLeader() {
			timing.Sleep(ctx, searchPause)
		}
	}
}

// RunWhileDiskIsSlow gives the lead to a voter with a quick disk whenever this node has the lead
// and a slow disk, until ctx ends. Every commit waits for the leader's disk, but not for each
// follower's.
func (h *HandOver) RunWhileDiskIsSlow(ctx context.Context) {
	for timing.SleepToSecond(ctx) {
		if !h.Disk.Slow() || !h.Group.IsLeader() {
			continue
		}
		h.handTo(ctx, h.firstToAgree(ctx, &group.Request{TakeOver: true, QuickDisk: true}), "its disk is slow")
		if keepsLeading(ctx, h.Group.IsLeader) {
			continue
		}
		timing.Sleep(ctx, slowDiskPause)
	}
}

// ShouldRestart reports whether this node is stuck, and would find a majority after a restart. A
// node that starts without one pages no officer, while a stuck one still may.
func (h *HandOver) ShouldRestart(ctx context.Context) bool {
	if h.Stuck() == nil || h.MaySign() != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, callBackTimeout)
	defer cancel()
	others := h.Group.OtherVoters()
	var answers atomic.Int64
	var wg sync.WaitGroup
	for _, voter := range others {
		wg.Go(func() {
			if h.Group.Answers(ctx, voter) == nil {
				answers.Add(1)
			}
		})
	}
	wg.Wait()
	return len(others) == 0 || int(answers.Load()) > (len(others)+1)/2
}

// RunCallBacks has the voters dial this node, at once and then every minute, until ctx ends. Call
// it for each term as leader. A node that can only dial out wins elections, but no command reaches
// it.
func (h *HandOver) RunCallBacks(ctx context.Context) {
	for age := time.Duration(0); timing.SleepToSecond(ctx); age += time.Second {
		if age%callBackPause != 0 || h.firstToAgree(ctx, &group.Request{CallBack: true}) != "" {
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
	err := h.Group.TransferLeadershipTo(ctx, []string{successor})
	if err != nil && keepsLeading(ctx, h.Group.IsLeader) {
		h.Log.Warn("this node could not hand over leadership", "why", err)
	}
}

// keepsLeading reports whether the node still leads after successorDelay. It returns false if ctx
// ends, which a successful hand-over may cause.
func keepsLeading(ctx context.Context, isLeader func() bool) bool {
	end := time.Now().Add(successorDelay)
	for isLeader() && timing.SleepToSecond(ctx) {
		if time.Now().After(end) {
			return isLeader()
		}
	}
	return false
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

// Answer tells the leader whether this node can dial it, or could lead.
func (h *HandOver) Answer(ctx context.Context, a *group.Request) *group.Reply {
	refuse := func(why string) *group.Reply { return &group.Reply{Code: hotline.CodeBusy, Text: why} }
	if !a.TakeOver {
		return h.dialLeader(ctx)
	}
	if a.CallBack && h.dialLeader(ctx).Err() == nil {
		return refuse("this node can dial the leader")
	}
	if confirmed, _ := h.Group.CheckClock(ctx); !confirmed || !h.Fit() {
		return refuse("this node is unfit to lead")
	}
	if a.QuickDisk && !h.Disk.Quick() {
		return refuse("this node's disk is slow too")
	}
	return &group.Reply{}
}
