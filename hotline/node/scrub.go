package node

import (
	"context"
	"fmt"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/sleep"
)

// Damage on a disk stays hidden until a file is read. A node reads its whole ledger again in the
// background, and stops if a file disagrees with the tree in memory.

// pace is the speed of these passes.
type pace struct {
	after time.Duration // from the start of the process to the first pass
	every time.Duration // from the end of one pass to the next
	rate  int64         // bytes of entries in a second
}

// scrubPace makes one pass a day. At this rate, a pass over more than 340 GiB takes longer than a
// day, and the next one follows at once.
var scrubPace = pace{after: time.Minute, every: 24 * time.Hour, rate: 4 << 20}

// scrubSlice is the number of entries that are read at once: one bundle of the log.
const scrubSlice = 256

// keepScrubbing reads the ledger files again and again until ctx ends.
func (n *Node) keepScrubbing(ctx context.Context) {
	p := scrubPace
	if n.opt.scrub != nil {
		p = *n.opt.scrub
	}
	sleep.For(ctx, p.after)
	for ctx.Err() == nil {
		due := hotline.Time(n.scrubbed.Load()) + millis(p.every)
		if wait := due - n.now(); wait > 0 && wait <= millis(p.every) {
			// a longer wait: the clock was set back
			sleep.For(ctx, time.Duration(wait)*time.Millisecond)
			continue
		}
		if err := n.scrubPass(ctx, p.rate); err != nil {
			// The process must stop: it could not prove its signatures any more.
			n.fatal(fmt.Errorf("ledger files: %w; rebuild this node from its group, or restore a backup", err))
			return
		}
		n.files.Scrub(ctx, p.rate)
	}
}

// scrubPass reads all entries once, also those that come meanwhile. It returns an error only for a
// damaged file.
func (n *Node) scrubPass(ctx context.Context, rate int64) error {
	begun := n.now()
	var read int64
	for from := uint64(0); ; from += scrubSlice {
		// Incomplete files may be cut back under the reader.
		if !n.store.Await(ctx, n.store.Size()) {
			return nil
		}
		size := n.store.Size()
		slice, err := n.store.Scrub(min(from, size), min(from+scrubSlice, size))
		if err != nil {
			return err
		}
		read += slice
		if from+scrubSlice >= size {
			n.log.Info("ledger files read again: all are whole", "entries", size, "bytes", read,
				"milliseconds", n.now()-begun)
			n.scrubbed.Store(uint64(n.now()))
			return n.scrubbed.Save()
		}
		sleep.For(ctx, time.Duration(float64(slice)/float64(rate)*float64(time.Second)))
	}
}
