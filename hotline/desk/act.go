package desk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
)

const (
	// keptFor limits the age of a kept answer, however long its act takes.
	keptFor = 30 * time.Second
	// maxKeptBytes and maxKept limit the answers that one act keeps. Further requests are sent each
	// time.
	maxKeptBytes = 32 << 20
	maxKept      = 8192
	// requestsAtOnce limits the open requests of one act, which shares hotline.DeskStreams with
	// others.
	requestsAtOnce = 16
)

// errNotKept means that an act has no answer, and the request must be sent.
var errNotKept = errors.New("the answer is not kept")

// Act keeps the group's answers for the length of one command or one view, so that each is asked
// for once, and many in one round trip (SPEC §12.5). It keeps the answers to status, duties,
// drafts, triage, inbox, show, ladder, ready, build and notes. Each request that changes the
// group's state makes it forget them all. Its methods do nothing on a nil Act.
type Act struct {
	parent  context.Context
	slots   chan struct{}
	running sync.WaitGroup

	mu    sync.Mutex
	round *round // nil until the next request
	ended bool
}

// round holds an act's answers until the act next forgets them. Act.mu guards it.
type round struct {
	ctx     context.Context // of its requests
	cancel  context.CancelFunc
	answers map[question]*answer
	bytes   int
}

// question identifies a request to one group.
type question struct {
	client  *Client
	request string // encoded, without InboxRequest.Since
}

// answer is the answer to a request. replies and err may be read once done is closed.
type answer struct {
	asked time.Time
	since hotline.Time // of an InboxRequest
	done  chan struct{}
	// replies are encoded, so that each caller gets a copy of its own.
	replies [][]byte
	err     error
}

type actKey struct{}

// BeginAct returns a context whose requests belong to a new act. The caller must call End. If ctx
// belongs to an act already, that act goes on, and the result is nil.
func BeginAct(ctx context.Context) (context.Context, *Act) {
	if actOf(ctx) != nil {
		return ctx, nil
	}
	// A stale answer counts for the caller that uses it, and not if it was only expected.
	a := &Act{parent: TrackStale(ctx), slots: make(chan struct{}, requestsAtOnce)}
	return context.WithValue(ctx, actKey{}, a), a
}

func actOf(ctx context.Context) *Act {
	a, _ := ctx.Value(actKey{}).(*Act)
	return a
}

// End stops the act's open requests. Later requests with its context are all sent.
func (a *Act) End() {
	if a == nil {
		return
	}
	a.mu.Lock()
	if a.ended = true; a.round != nil {
		a.round.cancel()
	}
	a.mu.Unlock()
	a.running.Wait()
}

// Forget drops the kept answers. Call it after waiting for a person.
func (a *Act) Forget() {
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.round != nil {
		a.round.cancel()
		a.round = nil
	}
}

// Wait waits for the answers that are expected so far, or until ctx ends.
func (a *Act) Wait(ctx context.Context) {
	if a == nil {
		return
	}
	a.mu.Lock()
	expected := slices.Collect(maps.Values(a.currentRound().answers))
	a.mu.Unlock()
	for _, x := range expected {
		select {
		case <-x.done:
		case <-ctx.Done():
		}
	}
}

// Continue makes a go on with the answers of an act that has ended, as when a form is shown again
// with what was typed into it. The caller must know that the group has not changed since.
func (a *Act) Continue(earlier *Act) {
	if a == nil || earlier == nil {
		return
	}
	earlier.mu.Lock()
	old, ended := earlier.round, earlier.ended
	earlier.mu.Unlock()
	if old == nil || !ended {
		return
	}
	earlier.running.Wait() // old does not change after this
	a.mu.Lock()
	defer a.mu.Unlock()
	r := a.currentRound()
	for q, x := range old.answers {
		if r.answers[q] == nil && x.answers(x.since) && r.reserve(x.replies...) {
			r.answers[q] = x
		}
	}
}

// Expect sends requests whose answers the act of ctx is about to need, all at once, and returns
// without waiting. A failure is reported to whoever then sends the same request. Outside an act it
// does nothing.
func (c *Client) Expect(ctx context.Context, list ...*Request) {
	for _, req := range list {
		actOf(ctx).ask(c, req)
	}
}

// isKept reports whether an act keeps the answer to the request.
func (r *Request) isKept() bool {
	return r.Status != nil || r.Duties != nil || r.Drafts != nil || r.Triage != nil || r.Inbox != nil ||
		r.Show != nil || r.Ladder != nil || r.Ready != nil || r.Build != nil ||
		r.Notes != nil && !r.Notes.All // a search has its own cache
}

func (r *Request) clone() (*Request, error) {
	b, err := hotline.Marshal(r)
	if err != nil {
		return nil, err
	}
	c := new(Request)
	return c, hotline.Unmarshal(b, c, hotline.MaxDeskMessage)
}

// mayOutdate reports whether a request may make kept answers wrong.
func (r *Request) mayOutdate() bool { return r.Changes() || r.Outgoing != nil && r.Outgoing.Left }

// questionOf returns the key of a request's answer. Lists that differ only in their earliest time
// share one, since that time usually follows the clock.
func questionOf(c *Client, req *Request) (q question, since hotline.Time, err error) {
	plain := *req
	if req.Inbox != nil {
		inbox := *req.Inbox
		since, inbox.Since, plain.Inbox = inbox.Since, 0, &inbox
	}
	b, err := hotline.Marshal(&plain)
	return question{c, string(b)}, since, err
}

// answers reports whether x, which may still be awaited, serves a request for a list since a time.
func (x *answer) answers(since hotline.Time) bool {
	select {
	case <-x.done:
		if x.err != nil && !Decided(x.err) {
			return false // the next attempt may succeed
		}
	default:
	}
	return x.since <= since && timing.Since(x.asked) < keptFor
}

// currentRound returns the round, and begins one if there is none. mu is held.
func (a *Act) currentRound() *round {
	if a.round == nil {
		a.round = &round{answers: map[question]*answer{}}
		a.round.ctx, a.round.cancel = context.WithCancel(a.parent)
	}
	return a.round
}

// reserve reports whether the round has room for replies, and counts them.
func (r *round) reserve(replies ...[]byte) bool {
	for _, b := range replies {
		r.bytes += len(b)
	}
	return r.bytes <= maxKeptBytes && len(r.answers) < maxKept
}

// ask returns the answer to a request, which it sends unless the act has done so. It returns nil if
// the answer is not to be kept.
func (a *Act) ask(c *Client, req *Request) *answer {
	first := req
	if req.Gather != nil {
		first = req.Gather.first()
	}
	if a == nil || c.isLocal() || !first.isKept() {
		return nil
	}
	q, since, err := questionOf(c, first)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err != nil || a.ended {
		return nil
	}
	r := a.currentRound()
	if x := r.answers[q]; x != nil && x.answers(since) {
		return x
	}
	if !r.reserve() {
		return nil
	}
	// The caller may change its request while this one is on its way.
	if req, err = req.clone(); err != nil {
		return nil
	}
	x := &answer{asked: time.Now(), since: since, done: make(chan struct{})}
	r.answers[q] = x
	a.running.Go(func() {
		defer close(x.done)
		if x.err = a.fetch(c, r, req, x); r.ctx.Err() != nil {
			x.err = errNotKept
		}
	})
	return x
}

// fetch sends a request and stores its replies in x.
func (a *Act) fetch(c *Client, r *round, req *Request, x *answer) error {
	select {
	case a.slots <- struct{}{}:
		defer func() { <-a.slots }()
	case <-r.ctx.Done():
		return errNotKept
	}
	keep := func(asked *Request, reply *Reply) error { return a.keepBeside(c, r, x, asked, reply) }
	var reply *Reply
	var err error
	switch {
	case req.Gather != nil:
		reply, err = c.gather(r.ctx, req.Gather, keep)
	case req.accessMode() == streams:
		ctx := TrackStale(r.ctx)
		err := c.transport.stream(ctx, req, func(reply *Reply) error { return a.store(r, x, reply) })
		if s := StaleAnswer(ctx); s != nil && err == nil && len(x.replies) == 0 {
			return a.store(r, x, &Reply{Stale: s}) // an empty list is stale too
		}
		return err
	default:
		reply, err = c.transport.do(r.ctx, req)
	}
	if err == nil && req.Show != nil && reply.Show != nil { // it may have been named by a prefix
		err = keep(&Request{Show: &ShowRequest{ID: reply.Show.Item.ID.String()}}, reply)
	}
	if err != nil {
		return err
	}
	return a.store(r, x, reply)
}

// store adds a reply to an answer, if the round has room.
func (a *Act) store(r *round, x *answer, reply *Reply) error {
	b, err := hotline.Marshal(reply)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err != nil || !r.reserve(b) {
		return errNotKept
	}
	x.replies = append(x.replies, b)
	return nil
}

// keepBeside keeps a reply that came with the answer x, as the answer to another request.
func (a *Act) keepBeside(c *Client, r *round, x *answer, asked *Request, reply *Reply) error {
	q, since, err := questionOf(c, asked)
	a.mu.Lock()
	same := r.answers[q] == x
	a.mu.Unlock()
	if err != nil || same {
		return err
	}
	other := &answer{asked: x.asked, since: since, done: make(chan struct{})}
	close(other.done)
	if err := a.store(r, other, reply); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r.answers[q] = other
	return nil
}

// replay calls fn for each reply of the answer that the act of ctx has or gets. It returns
// errNotKept, without a call of fn, if the caller must send the request itself.
func (c *Client) replay(ctx context.Context, req *Request, fn func(*Reply) error) error {
	if !req.isKept() {
		return errNotKept
	}
	x := actOf(ctx).ask(c, actOf(ctx).widen(c, req))
	if x == nil {
		return errNotKept
	}
	select {
	case <-x.done:
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrNoAnswer, ctx.Err())
	}
	if errors.Is(x.err, errNotKept) {
		return errNotKept
	}
	for _, b := range x.replies {
		r := new(Reply)
		if err := hotline.Unmarshal(b, r, 2*hotline.MaxDeskMessage); err != nil {
			return fmt.Errorf("%w: %w", ErrAnswer, err)
		}
		if err := acceptReply(ctx, req, r); err != nil {
			return err
		}
		if req.Inbox != nil && r.Inbox != nil {
			r.Inbox.narrowTo(req.Inbox)
		}
		if !r.isOnlyMark() {
			if err := fn(r); err != nil {
				return err
			}
		}
	}
	return x.err
}

// widen returns the request for a whole case in place of one for some of its kinds, if the act has
// that answer or awaits it.
func (a *Act) widen(c *Client, req *Request) *Request {
	if a == nil || req.Inbox == nil || req.Inbox.Case == nil {
		return req
	}
	whole := &Request{Inbox: new(*req.Inbox)}
	whole.Inbox.Kinds = nil
	q, since, err := questionOf(c, whole)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err != nil || a.round == nil || a.round.answers[q] == nil || !a.round.answers[q].answers(since) {
		return req
	}
	return whole
}

// narrowTo turns a page of a wider list into the answer to r.
func (v *InboxView) narrowTo(r *InboxRequest) {
	if n := slices.IndexFunc(v.Items, func(it InboxItem) bool { return it.Time < r.Since }); n >= 0 {
		*v = InboxView{Items: v.Items[:n]}
	}
	if r.Case == nil || r.Kinds == nil {
		return
	}
	if next := r.Next(v); next != nil {
		v.Before = next.Before
	}
	v.Items = slices.DeleteFunc(v.Items, func(it InboxItem) bool { return !slices.Contains(r.Kinds, it.Kind) })
}
