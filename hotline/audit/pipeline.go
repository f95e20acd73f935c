package audit

import (
	"context"
	"sync"

	"example.org/hotline/hotline/audit/export"
)

// Limits of the pipeline. It reads at most inFlight batches ahead for each worker.
const (
	batchEntries = 64
	batchBytes   = 1 << 20
	inFlight     = 2
)

// batch is a run of leaves that one worker examines.
type batch struct {
	items []decodedLeaf
	bytes int
	done  chan struct{} // closed after the last leaf is examined
}

// runPipeline reads an export's leaves, verifies their signatures on several workers, and passes
// them to the callback in log order, on the caller's goroutine. It returns after all its goroutines
// have ended.
func runPipeline(ctx context.Context, src export.LeafReader, x *preverifier, workers int,
	consume func(*decodedLeaf) error) error {
	ctx, cancel := context.WithCancel(ctx)
	work := make(chan *batch)
	order := make(chan *batch, workers*inFlight)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	for range workers {
		wg.Go(func() { preverifyBatches(ctx, x, work) })
	}
	var failed error
	wg.Go(func() {
		defer close(order)
		defer close(work)
		failed = readLeafBatches(ctx, src, x, work, order)
	})
	for b := range order {
		select {
		case <-b.done:
		case <-ctx.Done():
			return ctx.Err()
		}
		for i := range b.items {
			if err := consume(&b.items[i]); err != nil {
				return err
			}
		}
	}
	return failed // safe to read: it was set before the channel closed
}

func preverifyBatches(ctx context.Context, x *preverifier, work <-chan *batch) {
	for b := range work {
		for i := range b.items {
			if ctx.Err() != nil {
				return
			}
			x.preverify(&b.items[i])
		}
		close(b.done)
	}
}

func readLeafBatches(ctx context.Context, src export.LeafReader, x *preverifier,
	toWorkers, toConsumer chan<- *batch) error {
	var b *batch
	flush := func() error {
		if b == nil {
			return nil
		}
		full := b
		b = nil
		for _, to := range []chan<- *batch{toConsumer, toWorkers} {
			select {
			case to <- full:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return nil
	}
	err := src.Each(func(l export.Leaf) error {
		x.cacheKeysAndSentEntries(l)
		if b == nil {
			b = &batch{done: make(chan struct{}), items: make([]decodedLeaf, 0, batchEntries)}
		}
		b.items = append(b.items, decodedLeaf{Leaf: l})
		b.bytes += len(l.Raw)
		if len(b.items) < batchEntries && b.bytes < batchBytes {
			return nil
		}
		return flush()
	})
	if err != nil {
		return err
	}
	return flush()
}
