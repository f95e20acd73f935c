package desks

import (
	"cmp"
	"context"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// Watchers is the set of desks that receive live events from this node. Every node applies all
// commands, so a follower's desks get the same events as the leader's.
type Watchers struct {
	mu     sync.Mutex
	all    map[*watcher]bool
	closed bool
}

type watcher struct {
	key    keys.ID // the watching officer's key
	events chan desk.Event
	ended  chan error // receives the refusal with which the node ends the watch
	lost   uint64     // events dropped because the queue was full; guarded by Watchers.mu
}

// watchQueueSize limits the events queued for a slow desk. The desk is told how many were dropped.
const watchQueueSize = 256

// NewWatchers returns a set without any watching desk.
func NewWatchers() *Watchers { return &Watchers{all: map[*watcher]bool{}} }

// add registers a watcher, or returns nil if the total limit or the officer's limit is reached.
func (w *Watchers) add(key keys.ID) *watcher {
	w.mu.Lock()
	defer w.mu.Unlock()
	own := 0
	for x := range w.all {
		if x.key == key {
			own++
		}
	}
	if w.closed || len(w.all) >= hotline.MaxWatchers || own >= maxDesksPerKey {
		return nil
	}
	x := &watcher{key: key, events: make(chan desk.Event, watchQueueSize), ended: make(chan error, 1)}
	w.all[x] = true
	return x
}

func (w *Watchers) remove(x *watcher) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.all, x)
}

// endAll ends every open watch with a refusal.
func (w *Watchers) endAll(refusal error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for x := range w.all {
		x.ended <- refusal // never blocks, because each watcher is ended only once
	}
	clear(w.all)
}

// Close refuses new watchers.
func (w *Watchers) Close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
}

// Notify sends ledger effects as events to all watchers. It never blocks: a slow desk loses events,
// and is told how many.
func (w *Watchers) Notify(list []ledger.Effect) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.all) == 0 {
		return
	}
	for i := range list {
		e, ok := eventFromEffect(&list[i])
		if !ok {
			continue
		}
		for x := range w.all {
			x.enqueue(e)
		}
	}
}

// enqueue queues an event, or counts it as dropped if the queue is full. Earlier drops are reported
// first, to keep the order. The caller holds Watchers.mu.
func (x *watcher) enqueue(e desk.Event) {
	if x.lost > 0 {
		select {
		case x.events <- desk.Event{Type: desk.EventLost, Index: x.lost, Time: e.Time}:
			x.lost = 0
		default:
		}
	}
	if x.lost == 0 {
		select {
		case x.events <- e:
			return
		default:
		}
	}
	x.lost++
}

var eventTypes = map[ledger.EffectType]desk.EventType{
	ledger.Received: desk.EventReceived, ledger.Accepted: desk.EventAccepted, ledger.Settled: desk.EventSettled,
	ledger.Page: desk.EventPage, ledger.Stop: desk.EventStop, ledger.Wake: desk.EventWake,
	ledger.Published: desk.EventPublished, ledger.Fired: desk.EventDue,
}

func eventFromEffect(e *ledger.Effect) (desk.Event, bool) {
	t, ok := eventTypes[e.Type]
	if !ok {
		return desk.Event{}, false
	}
	ev := desk.Event{Type: t, Index: e.Index, Time: e.Time, ID: e.ID, Kind: e.Kind, Peer: e.Peer, Case: e.Case,
		Precedence: e.Precedence, Status: e.Status, Duty: e.Duty, Overdue: e.Overdue, Office: e.Office,
		Targets: e.Targets, Text: e.Text, Seat: e.Seat, To: e.To, Re: e.Re}
	switch e.Type {
	case ledger.Page, ledger.Fired:
		ev.Due = cmp.Or(e.Deadline, e.Time)
	case ledger.Received:
		ev.From = e.Peer
	case ledger.Published:
		ev.Text = e.Kind.String()
	}
	return ev, true
}

// Events handles the requests for live events and for the events of the log. A client can miss live
// events. Those of the log are computed from its entries on each request, so the client can resume
// at any node, and no node has to remember it.
type Events struct {
	Watchers *Watchers
	Store    *store.Store
	Now      func() hotline.Time
	// Substitutes returns the officers to page instead if none of the targets has a valid key, and
	// nil otherwise.
	Substitutes func(duty hotline.Duty, targets []string) []string
	// IsWaived reports whether a page of the ledger goes to nobody.
	IsWaived func(*ledger.Effect) bool
}

// streamLiveEvents streams events to a desk until it disconnects, or the node ends the watch.
func (ev *Events) streamLiveEvents(ctx context.Context, who *desk.Officer, send sendFunc) error {
	x := ev.Watchers.add(who.Key)
	if x == nil {
		return hotline.Refuse(hotline.CodeBusy, "%d desks are watching this node, or %d of this officer; watch another",
			hotline.MaxWatchers, maxDesksPerKey)
	}
	defer ev.Watchers.remove(x)
	begin := desk.Event{Type: desk.EventBegin}
	ev.Store.View(func(s *ledger.State) { begin.Index, begin.Time = s.Size(), s.Time() })
	if err := send(&desk.Reply{Event: &begin}); err != nil {
		return err
	}
	for {
		select {
		case e := <-x.events:
			if e.Type == desk.EventPage && ev.IsWaived(&ledger.Effect{Duty: e.Duty, ID: e.ID, Peer: e.Peer, Case: e.Case}) {
				continue
			}
			if names := ev.Substitutes(e.Duty, e.Targets); names != nil {
				e.Targets = names
			}
			if err := send(&desk.Reply{Event: &e}); err != nil {
				return err
			}
			if err := ev.reportDroppedEvents(x, send); err != nil {
				return err
			}
		case refusal := <-x.ended:
			return refusal
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// reportDroppedEvents tells a desk how many events were dropped, once its queue is empty. Otherwise
// it would learn that only with the next event.
func (ev *Events) reportDroppedEvents(x *watcher, send sendFunc) error {
	ev.Watchers.mu.Lock()
	var lost uint64
	if len(x.events) == 0 {
		lost, x.lost = x.lost, 0
	}
	ev.Watchers.mu.Unlock()
	if lost == 0 {
		return nil
	}
	return send(&desk.Reply{Event: &desk.Event{Type: desk.EventLost, Index: lost, Time: ev.Now()}})
}
