package bridge

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/client"
)

// This file moves a target's cursor. The cursor is stored only after the group has confirmed the
// key's role (role.go), and after the sink has made the statements safe. A mail or a post cannot be
// taken back, so both steps are taken for each of them. A feed takes them for a batch of events.

// deliverAll delivers the statements after the stored cursor, until one fails. Unless follow is
// set, it also stops at the end of the log.
func (t *target) deliverAll(ctx context.Context, follow bool) error {
	for {
		err := t.deliverRound(ctx, follow)
		if err != nil && isAboveKey(err) {
			err = cmp.Or(t.confirmRole(ctx), err)
		}
		// The pause lets the nodes close the connections that still have the former role.
		if !errors.Is(err, errNewDirectory) || !timing.Sleep(ctx, minPause) {
			return err
		}
	}
}

// deliverRound is deliverAll under one directory of our party.
func (t *target) deliverRound(ctx context.Context, follow bool) error {
	if err := makeDir(t.dir, 0o700); err != nil {
		return err
	}
	p, err := t.loadProgress()
	if err != nil {
		return err
	}
	t.handled, t.stored = p.Cursor, p.Cursor
	t.refused, t.withheld = p.Refused, p.Withheld
	if err := t.sink.initStorage(); err != nil {
		return err
	}

	// Catch up first, so that an old failure is cleared even if no statement waits.
	if err := t.deliverBatches(ctx, false); err != nil {
		return err
	}
	if err := t.sink.caughtUp(); err != nil {
		return err
	}
	if err := t.recordSuccess(t.handled); err != nil || !follow {
		return err
	}
	return t.deliverBatches(ctx, true)
}

func (t *target) deliverBatches(ctx context.Context, follow bool) error {
	for b, err := range t.client.Batches(ctx, t.handled, follow) {
		if err == nil && follow && t.handled == t.stored && !slices.ContainsFunc(b.Events, t.needsCommit) {
			continue
		}
		if err == nil {
			err = t.handleBatch(ctx, b)
		}
		if err != nil {
			t.commitAfterFailure(ctx, err)
			return err
		}
		if err := t.commit(ctx, b.More); err != nil {
			return err
		}
	}
	return nil
}

// needsCommit reports whether an event may concern the target. Without the check of the role at a
// new document, a lowered role would only look like a quiet log.
func (t *target) needsCommit(e client.Event) bool {
	return t.wantsEvent(&e) || e.Type == desk.EventRecovered || e.Type == desk.EventPublished
}

// handleBatch hands the statements of a batch to the sink.
func (t *target) handleBatch(ctx context.Context, b *client.Batch) error {
	ctx, act := desk.BeginAct(ctx) // several statements of a case need its history
	defer act.End()
	unwanted := func(e client.Event) bool { return !t.wantsEvent(&e) || !t.TLP.allows(e.TLP) }
	fetched, err := t.client.Prefetch(ctx, slices.DeleteFunc(slices.Clone(b.Events), unwanted))
	if err != nil {
		return err
	}

	_, isFeed := t.sink.(*feed)
	for _, e := range b.Events {
		isSentAtOnce := !isFeed && t.wantsEvent(&e)
		if isSentAtOnce {
			if err := t.confirmRole(ctx); err != nil {
				return err
			}
		}
		if err := t.handleEvent(ctx, &e, fetched); err != nil {
			return err
		}
		if t.wantsEvent(&e) {
			t.handled = e.Cursor
		}
		if isSentAtOnce {
			if err := t.recordSuccess(t.handled); err != nil {
				return err
			}
		}
	}
	t.handled = b.Next
	return nil
}

// commit makes the handled statements safe, and stores the cursor. While more events follow, a feed
// may put that off.
func (t *target) commit(ctx context.Context, more bool) error {
	if err := t.confirmRole(ctx); err != nil {
		return err
	}
	if f, ok := t.sink.(*feed); ok {
		if safe, err := f.flush(more); !safe {
			return err
		}
	}
	if t.handled == t.stored {
		return nil
	}
	return t.recordSuccess(t.handled)
}

// commitAfterFailure publishes the statements before the one that has failed, which may go on
// failing. If that fails too, the next round reads them again.
func (t *target) commitAfterFailure(ctx context.Context, cause error) {
	// After errNewDirectory, confirmRole no longer speaks for the events of this round.
	if t.handled != t.stored && !errors.Is(cause, errNewDirectory) {
		_ = t.commit(ctx, false)
	}
}
