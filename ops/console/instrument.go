package console

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

const (
	// renewEvery is the time after which the picture is renewed without an event: lines open and
	// close without one.
	renewEvery = 15 * time.Second
	// renewPause is the least time between two pictures, so that a busy group does not keep the
	// console busy.
	renewPause = 100 * time.Millisecond
	// maxAnswers bounds the remembered acknowledgements.
	maxAnswers = 8
)

// instrument is the desk of one convention: the officer's session and the state that the console
// keeps of the group. A newer document makes a new instrument with the same state, so a request
// works with the same documents to its end.
type instrument struct {
	*officer.Session
	*state
}

// state is all that the console keeps of a group.
type state struct {
	Name string // of the instrument, in paths

	changed func() // tells the browsers
	current *atomic.Pointer[instrument]
	stale   chan struct{} // holds a value when the picture must be renewed
	grown   chan struct{} // holds a value when the log may have new statements
	cases   officer.Cases

	mu        sync.Mutex // guards the fields below
	published bool       // there may be newer documents
	picture   picture
	acks      []hotline.ID // own acknowledgements without a known officer yet, the oldest first
	read      map[hotline.ID]*opened
}

// picture holds the facts that every view shows, of one moment.
type picture struct {
	At     time.Time        // of the newest answer; zero: none yet
	Status *desk.StatusView // nil: no answer yet
	Drift  hotline.Time     // of this machine's clock
	// the most urgent statement that waits for an acknowledgement; nil: none
	Urgent  *received
	Answers []answer // the newest acknowledgements of this sitting, the newest first
	// the newest pages to this officer, without those for an acknowledgement
	Calls []desk.Event
	Lost  error // why no node answers; nil: one does
}

// received is a statement of another party, opened.
type received struct {
	Duty desk.DutyView
	Show *desk.ShowView
	*hotline.Statement
	Body hotline.Body
}

// answer says which officer has acknowledged a statement of another party.
type answer struct {
	By      string // role name
	At      hotline.Time
	Subject hotline.ID
	From    hotline.Party
}

func newInstrument(s *officer.Session, changed func()) *atomic.Pointer[instrument] {
	current := new(atomic.Pointer[instrument])
	current.Store(&instrument{s, &state{Name: s.Settings.Instrument(), changed: changed, current: current,
		stale: make(chan struct{}, 1), grown: make(chan struct{}, 1), published: true}})
	return current
}

// now returns the newest picture.
func (i *instrument) now() picture {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.picture
}

// follow keeps the picture new until ctx ends.
func (i *instrument) follow(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { i.Connection().Watch(ctx, i.event, i.lost) })
	wg.Go(func() { i.list(ctx) })
	tick := time.NewTicker(renewEvery)
	defer tick.Stop()
	newest := i // the goroutines above keep i
	for {
		newest = newest.updated(ctx)
		newest.renew(ctx)
		newest.changed()
		if !sleep.For(ctx, renewPause) {
			return
		}
		select {
		case <-i.stale:
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// updated returns the instrument with the newest documents.
func (i *instrument) updated(ctx context.Context) *instrument {
	i.mu.Lock()
	published := i.published
	i.published = false
	i.mu.Unlock()
	if !published {
		return i
	}
	s, err := i.Renewed(ctx)
	if err != nil {
		i.mu.Lock()
		i.published = true // try again
		i.mu.Unlock()
		if ctx.Err() == nil && !errors.Is(err, desk.ErrUnreachable) { // the views say so
			i.Warn(err)
		}
		return i
	}
	next := &instrument{s, i.state}
	i.current.Store(next)
	return next
}

// readPause is the least time between two requests for old statements.
const readPause = 5 * time.Millisecond

// list keeps the list of cases new until ctx ends.
func (i *instrument) list(ctx context.Context) {
	for sleep.For(ctx, readPause) {
		if done, err := i.cases.Read(ctx, i.Session); !done && err == nil {
			continue
		}
		select {
		case <-i.grown:
		case <-time.After(renewEvery):
		case <-ctx.Done():
			return
		}
	}
}

// event marks the picture as old.
func (i *instrument) event(e *desk.Event) {
	if e.Type == desk.EventAccepted && e.Kind == hotline.KindAcknowledgement {
		i.mu.Lock()
		i.acks = append(i.acks, e.ID)
		i.acks = i.acks[max(0, len(i.acks)-maxAnswers):]
		i.mu.Unlock()
	}
	// A stream also begins after a time without one, in which our own key may have been renewed.
	if e.Type == desk.EventPublished || e.Type == desk.EventLost || e.Type == desk.EventBegin {
		i.mu.Lock()
		i.published = true
		i.mu.Unlock()
	}
	if e.Type == desk.EventPage && e.Duty != hotline.DutyAcknowledge && slices.Contains(e.Targets, i.Self.Name) {
		i.mu.Lock()
		i.picture.Calls = append(slices.Clone(i.picture.Calls[max(0, len(i.picture.Calls)+1-maxAnswers):]), *e)
		i.mu.Unlock()
	}
	i.renewSoon()
}

// isOpen reports whether the duty of a page is still open. A page without a duty counts as open.
func (p *picture) isOpen(page *desk.Event) bool {
	return page.Duty == 0 || p.Status != nil && slices.ContainsFunc(p.Status.Duties, func(d desk.DutyView) bool {
		return d.Class == page.Duty && d.Subject == page.ID
	})
}

func (i *instrument) lost(err error) {
	i.mu.Lock()
	i.picture.Lost = err
	i.mu.Unlock()
	i.renewSoon()
}

func (i *instrument) renewSoon() {
	for _, to := range []chan struct{}{i.stale, i.grown} {
		select {
		case to <- struct{}{}:
		default:
		}
	}
}

// renew asks the group for its state and for the most urgent statement. After a failure the old
// picture stays, with the cause.
func (i *instrument) renew(ctx context.Context) {
	next := i.now()
	i.name(ctx, &next) // before the state: an answered statement never waits in the same picture
	next.Lost = i.look(ctx, &next)
	i.mu.Lock()
	defer i.mu.Unlock()
	next.Calls = i.picture.Calls // event may have added one
	i.picture = next
}

func (i *instrument) look(ctx context.Context, next *picture) error {
	status, err := i.Reader().Overview(ctx)
	if err != nil {
		return err
	}
	next.At, next.Status, next.Drift = i.Now(), status, i.Profile().Drift(status)
	waiting, _ := view.WaitingRows(status)
	if len(waiting) == 0 {
		next.Urgent = nil
		return nil
	}
	if next.Urgent != nil && next.Urgent.Statement != nil && next.Urgent.ID == waiting[0].Duty.Subject {
		urgent := *next.Urgent
		urgent.Duty = waiting[0].Duty
		next.Urgent = &urgent
		return nil
	}
	next.Urgent, err = i.receive(ctx, waiting[0].Duty)
	return err
}

// receive reads the statement of a duty to acknowledge. The alarm goes on without the statement if
// the group does not show it.
func (i *instrument) receive(ctx context.Context, d desk.DutyView) (*received, error) {
	v, st, body, err := i.Reader().Read(ctx, d.Subject.String())
	if st == nil {
		return &received{Duty: d}, err
	}
	return &received{Duty: d, Show: v, Statement: st, Body: body}, nil
}

// name finds the officers of the acknowledgements that the group has taken.
func (i *instrument) name(ctx context.Context, next *picture) {
	i.mu.Lock()
	acks := i.acks
	i.acks = nil
	i.mu.Unlock()
	for _, id := range acks {
		v, st, err := i.Connection().Find(ctx, id.String())
		if err != nil || st.Header.Re == nil || len(st.Header.To) == 0 {
			continue
		}
		next.Answers = slices.Insert(slices.Clone(next.Answers), 0,
			answer{By: i.Profile().AuthorName(st), At: v.Item.Time, Subject: *st.Header.Re, From: st.Header.To[0]})
	}
	next.Answers = next.Answers[:min(len(next.Answers), maxAnswers)]
}
