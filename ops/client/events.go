package client

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/fault"
)

// Event is one entry of the party's log, with the header fields of its statement. Its Type is
//
//   - "received" for a statement of another party, and "accepted" for one of ours;
//   - "settled" when Peer has receipted our statement;
//   - "due" when a timer of a duty has fired, with Overdue set at the deadline;
//   - "published" for a new convention or directory;
//   - "recovered" when the log begins anew after the loss of all nodes. Events may be missing
//     before it, and statements may come again after it, with the same ID.
//
// Store its Cursor once the event is handled, and pass that to continue after it.
type Event = desk.Event

// Events yields the events after a cursor in log order, up to the end of the log. The empty cursor
// is the start of the log. Every node gives the same events, so none is skipped or repeated across
// restarts and changes of leader. An error ends the sequence.
func (c *Client) Events(ctx context.Context, after string) iter.Seq2[Event, error] {
	return c.iterateEvents(ctx, after, false)
}

// Follow is like Events, but waits for new events, and for nodes that cannot be reached. It ends
// only with an error: that of ctx, or a refusal of the key or the cursor.
func (c *Client) Follow(ctx context.Context, after string) iter.Seq2[Event, error] {
	return c.iterateEvents(ctx, after, true)
}

func (c *Client) iterateEvents(ctx context.Context, after string, follow bool) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		for b, err := range c.Batches(ctx, after, follow) {
			if err != nil {
				yield(Event{}, err)
				return
			}
			for _, e := range b.Events {
				if !yield(e, nil) {
					return
				}
			}
		}
	}
}

// Batch holds the Events of one answer of a node, which may be none. Next is the cursor after them,
// and More says whether the log already goes on from there.
type Batch = desk.EventsView

// Batches is like [Client.Events], or with follow like [Client.Follow]. It is for programs that
// store the result of many events at once.
func (c *Client) Batches(ctx context.Context, after string, follow bool) iter.Seq2[*Batch, error] {
	return func(yield func(*Batch, error) bool) {
		r := &desk.EventsRequest{After: after, Wait: follow}
		for {
			b, err := c.fetchEventsWithRetry(ctx, r)
			if err != nil {
				yield(nil, toClientError(ctx, err))
				return
			}
			if slices.ContainsFunc(b.Events, func(e Event) bool { return e.Type == desk.EventPublished }) {
				// Fetch the new documents, because a new directory may list other nodes.
				if _, err := c.refreshDocuments(ctx, 0); err != nil && ctx.Err() == nil {
					c.reportNonFatalError(fmt.Errorf("cannot fetch new documents: %w", err))
				}
			}
			r.After = b.Next
			isLast := !follow && !b.More
			if !yield(b, nil) || isLast {
				return
			}
		}
	}
}

// busyAttempts limits the attempts of an events request outside Follow. It allows one attempt for
// each node of the largest group.
const busyAttempts = hotline.MaxNodes

// fetchEventsWithRetry sends a request, and repeats it after temporary failures.
func (c *Client) fetchEventsWithRetry(ctx context.Context, r *desk.EventsRequest) (*desk.EventsView, error) {
	for attempt, warned := 1, false; ; attempt++ {
		v, err := c.currentSession().Connection().Events(ctx, r)
		switch {
		case err == nil && warned:
			c.reportNonFatalError(fmt.Errorf("the group answers again, after %d attempts", attempt))
			return v, nil
		case err == nil || ctx.Err() != nil:
			return v, err
		case hotline.CodeOf(err) == hotline.CodeBusy && attempt < busyAttempts:
		case !r.Wait || !isTemporary(fault.Explain(err)):
			return nil, err
		case !warned:
			c.reportNonFatalError(fmt.Errorf("no events for now, still trying: %s", fault.Explain(err).Text))
			warned = true
		}
		timing.Sleep(ctx, hotline.DeskRetry)
	}
}

// isTemporary reports whether a failure may end without anybody changing the request or the key.
func isTemporary(f *Error) bool {
	return f.Effect == fault.Unreachable || f.Effect == fault.Unknown || slices.Contains(
		[]hotline.Code{hotline.CodeBusy, hotline.CodeNotLeader, hotline.CodeBehind, hotline.CodeInternal},
		hotline.Code(f.Code))
}
