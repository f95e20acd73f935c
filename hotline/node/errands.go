package node

import (
	"context"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// errands holds the statements of the group that the leader has to make. Each peer has its own
// queue and worker, and the party itself has one more. A peer that causes much work delays only
// itself.
type errands struct {
	n      *Node
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu     sync.Mutex
	closed bool
	queues map[hotline.Party]chan errand
	taken  map[errand]bool // waiting or under way
}

// errand is one task for an entry: make the statement of a kind that the entry calls for.
type errand struct {
	entry uint64
	kind  hotline.Kind
}

// errandQueue bounds the tasks that wait for one worker. Tasks without a place come back after
// askPause.
const errandQueue = 1024

func newErrands(ctx context.Context, n *Node) *errands {
	x := &errands{n: n, queues: map[hotline.Party]chan errand{}, taken: map[errand]bool{}}
	x.ctx, x.cancel = context.WithCancel(ctx)
	return x
}

// stop ends all workers and waits for them.
func (x *errands) stop() {
	x.mu.Lock()
	x.closed = true
	x.mu.Unlock()
	x.cancel()
	x.wg.Wait()
}

// compose queues a statement of the group. Alerts and reports of non-delivery go into the party's
// own queue, ahead of the answers to one peer.
func (x *errands) compose(a *ledger.Ask) {
	var queue hotline.Party
	switch a.Kind {
	case hotline.KindAutomaticAlert, hotline.KindNonDelivery:
	default:
		if len(a.To) == 1 {
			queue = a.To[0]
		}
	}
	x.give(queue, errand{a.Cause, a.Kind})
}

func (x *errands) give(queue hotline.Party, e errand) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed || x.taken[e] {
		return
	}
	q := x.queues[queue]
	if q == nil {
		q = make(chan errand, errandQueue)
		x.queues[queue] = q
		x.wg.Go(func() { x.work(q) })
	}
	select {
	case q <- e:
		x.taken[e] = true
	default:
		x.n.log.Warn("too many statements of the group are waiting: the next ones follow later",
			"peer", queue, "kind", e.kind)
	}
}

func (x *errands) work(queue <-chan errand) {
	for {
		select {
		case e := <-queue:
			x.n.composer.Compose(x.ctx, e.entry, e.kind)
			x.mu.Lock()
			delete(x.taken, e)
			x.mu.Unlock()
		case <-x.ctx.Done():
			return
		}
	}
}
