package node

import (
	"context"
	"log/slog"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// composeQueue schedules the statements that the ledger asks the leader to compose, such as
// escalations and rejections. Each peer has its own queue and worker, and our party has one more,
// so a peer that causes much work delays only itself.
type composeQueue struct {
	log     *slog.Logger
	compose composeFunc

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu      sync.Mutex
	closed  bool
	queues  map[hotline.Party]chan composeTask
	pending map[composeTask]bool // tasks that are queued or running
}

// composeFunc builds and submits the group's statement of the given kind, whose cause is the given
// log entry.
type composeFunc func(ctx context.Context, entry uint64, kind hotline.Kind)

// composeTask identifies a statement that the group must make, by its kind and the log entry that
// caused it.
type composeTask struct {
	entry uint64
	kind  hotline.Kind
}

// composeQueueSize limits the tasks queued for one worker. The leader loop retries dropped ones.
const composeQueueSize = 1024

func newComposeQueue(ctx context.Context, log *slog.Logger, compose composeFunc) *composeQueue {
	x := &composeQueue{log: log, compose: compose, queues: map[hotline.Party]chan composeTask{},
		pending: map[composeTask]bool{}}
	x.ctx, x.cancel = context.WithCancel(ctx)
	return x
}

// stop cancels all workers and waits for them.
func (x *composeQueue) stop() {
	x.mu.Lock()
	x.closed = true
	x.mu.Unlock()
	x.cancel()
	x.wg.Wait()
}

// addIfNotPending queues a statement for composing unless it is already queued. Automatic alerts
// and non-delivery reports use our party's queue, so they never wait behind the answers to one
// peer.
func (x *composeQueue) addIfNotPending(a *ledger.Ask) {
	var queue hotline.Party
	switch a.Kind {
	case hotline.KindAutomaticAlert, hotline.KindNonDelivery:
	default:
		if len(a.To) == 1 {
			queue = a.To[0]
		}
	}
	x.enqueueTask(queue, composeTask{a.Cause, a.Kind})
}

func (x *composeQueue) enqueueTask(queue hotline.Party, e composeTask) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed || x.pending[e] {
		return
	}
	q := x.queues[queue]
	if q == nil {
		q = make(chan composeTask, composeQueueSize)
		x.queues[queue] = q
		x.wg.Go(func() { x.runWorker(q) })
	}
	select {
	case q <- e:
		x.pending[e] = true
	default:
		x.log.Warn("too many statements of the group are waiting: the next ones follow later",
			"peer", queue, "kind", e.kind)
	}
}

func (x *composeQueue) runWorker(queue <-chan composeTask) {
	for {
		select {
		case e := <-queue:
			x.compose(x.ctx, e.entry, e.kind)
			x.mu.Lock()
			delete(x.pending, e)
			x.mu.Unlock()
		case <-x.ctx.Done():
			return
		}
	}
}
