package integrity

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/store"
)

// Scrubber periodically reads the whole log from disk and compares it with the Merkle tree in
// memory, because disk damage stays hidden until a file is read.
type Scrubber struct {
	Store      *store.Store
	Log        *slog.Logger
	Now        func() hotline.Time
	Fatal      func(error)
	Pace       *Pace                                 // nil means one pass a day
	LastPass   *store.Number                         // when the last pass ended, in Unix milliseconds
	ScrubFiles func(ctx context.Context, rate int64) // checks the attached files after each pass
}

// pace is the speed of these passes.
type Pace struct {
	After time.Duration // from the start of the process to the first pass
	Every time.Duration // from the end of one pass to the next
	Rate  int64         // bytes of entries in a second
}

// defaultPace makes one pass a day. At this rate, a pass over more than 340 GiB takes longer than a
// day, and the next one follows at once.
var defaultPace = Pace{After: time.Minute, Every: 24 * time.Hour, Rate: 4 << 20}

// scrubBatch is the number of entries that are read at once: one bundle of the log.
const scrubBatch = 256

// Run reads the ledger files again and again until ctx ends.
func (sc *Scrubber) Run(ctx context.Context) {
	p := defaultPace
	if sc.Pace != nil {
		p = *sc.Pace
	}
	sleep.For(ctx, p.After)
	for ctx.Err() == nil {
		due := hotline.Time(sc.LastPass.Load()) + group.Millis(p.Every)
		if wait := due - sc.Now(); wait > 0 && wait <= group.Millis(p.Every) {
			// a longer wait: the clock was set back
			sleep.For(ctx, time.Duration(wait)*time.Millisecond)
			continue
		}
		if err := sc.scrubLog(ctx, p.Rate); err != nil {
			// The process must stop: it could not prove its signatures any more.
			sc.Fatal(fmt.Errorf("ledger files: %w; rebuild this node from its group, or restore a backup", err))
			return
		}
		sc.ScrubFiles(ctx, p.Rate)
	}
}

// scrubLog reads all entries once, also those that come meanwhile. It returns an error only for a
// damaged file.
func (sc *Scrubber) scrubLog(ctx context.Context, rate int64) error {
	begun := sc.Now()
	var read int64
	for from := uint64(0); ; from += scrubBatch {
		// Incomplete files may be cut back under the reader.
		if !sc.Store.Await(ctx, sc.Store.Size()) {
			return nil
		}
		size := sc.Store.Size()
		slice, err := sc.Store.Scrub(min(from, size), min(from+scrubBatch, size))
		if err != nil {
			return err
		}
		read += slice
		if from+scrubBatch >= size {
			sc.Log.Info("ledger files read again: all are whole", "entries", size, "bytes", read,
				"milliseconds", sc.Now()-begun)
			sc.LastPass.Store(uint64(sc.Now()))
			return sc.LastPass.Save()
		}
		sleep.For(ctx, time.Duration(float64(slice)/float64(rate)*float64(time.Second)))
	}
}
