package guard

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

// Scrubber periodically reads the whole log from disk and compares it with the Merkle tree in
// memory, because disk damage stays hidden until a file is read.
//
// It runs once a day, and at once when a reader meets damage. A node with damaged files must stop,
// because it could no longer prove what it has signed.
type Scrubber struct {
	Store *store.Store
	Log   *slog.Logger
	Now   func() hotline.Time
	Fatal func(error)
	// pace of the integrity scan; nil means one pass a day
	Pace *ScrubPace
	// when the last pass ended, in Unix milliseconds
	LastPass   *store.Number
	ScrubFiles func(ctx context.Context, rate int64) // checks the attached files after each pass
}

// ScrubPace sets how often and how fast the Scrubber reads the log.
type ScrubPace struct {
	After time.Duration // delay from startup to the first pass
	Every time.Duration // pause between two passes
	Rate  int64         // read limit, in bytes per second
}

// defaultPace makes one pass a day. At this rate, a pass over more than 340 GiB takes longer than a
// day, and the next one follows at once.
var defaultPace = ScrubPace{After: time.Minute, Every: 24 * time.Hour, Rate: 4 << 20}

// scrubBatch is the number of entries that are read at once: one bundle of the log.
const scrubBatch = 256

// Run checks the log's files and the attached files once per interval, and whenever a reader meets
// damage, until ctx ends.
func (sc *Scrubber) Run(ctx context.Context) {
	p := cmp.Or(sc.Pace, &defaultPace)
	suspect := sc.sleepUntilDamageSuspected(ctx, p.After)
	for ctx.Err() == nil {
		due := hotline.Time(sc.LastPass.Load()) + group.Millis(p.Every)
		if wait := due - sc.Now(); !suspect && wait > 0 && wait <= group.Millis(p.Every) {
			// Sleep until the next pass is due. A wait longer than the interval means that the
			// clock was set back, and then the pass starts at once.
			suspect = sc.sleepUntilDamageSuspected(ctx, time.Duration(wait)*time.Millisecond)
			continue
		}
		suspect = false
		if err := sc.scrubLog(ctx, p.Rate); err != nil {
			// Stop the process: with a damaged log it could no longer prove what it has signed.
			sc.Fatal(fmt.Errorf("ledger files: %w; rebuild this node from its group, or restore a backup", err))
			return
		}
		sc.ScrubFiles(ctx, p.Rate)
	}
}

// sleepUntilDamageSuspected waits for d, but returns true as soon as a reader meets damage. A
// leader that cannot read a statement cannot deliver it, and must not keep leading until the next
// daily pass.
func (sc *Scrubber) sleepUntilDamageSuspected(ctx context.Context, d time.Duration) (damageSuspected bool) {
	select {
	case <-sc.Store.DamageSuspected():
		sc.Log.Warn("a ledger file seems damaged: reading all of them again")
		return true
	case <-time.After(d):
	case <-ctx.Done():
	}
	return false
}

// scrubLog reads all entries once, including those appended meanwhile. It returns an error only if
// a file is damaged.
func (sc *Scrubber) scrubLog(ctx context.Context, rate int64) error {
	begun := sc.Now()
	var read int64
	for from := uint64(0); ; from += scrubBatch {
		// Wait until the log's files are complete: until then they may be truncated while we read.
		if !sc.Store.Await(ctx, sc.Store.Size()) {
			return nil
		}
		size := sc.Store.Size()
		batch, err := sc.Store.Scrub(min(from, size), min(from+scrubBatch, size))
		if err != nil {
			return err
		}
		read += batch
		if from+scrubBatch >= size {
			sc.Log.Info("ledger files read again: all are whole", "entries", size, "bytes", read,
				"milliseconds", sc.Now()-begun)
			sc.LastPass.Store(uint64(sc.Now()))
			if err := sc.LastPass.Save(); err != nil { // as on a full disk, which is no damage
				sc.Log.Warn("the time of this pass cannot be saved, so the next start repeats it", "why", err)
			}
			return nil
		}
		timing.Sleep(ctx, time.Duration(float64(batch)/float64(rate)*float64(time.Second)))
	}
}
