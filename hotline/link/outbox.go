// pure

package link

import (
	"container/heap"
	"encoding/binary"
	"math/bits"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// Item is one statement of this party without a receipt from the peer.
type Item struct {
	Sequence   uint64 // the statement's sequence number towards this peer
	ID         hotline.ID
	Precedence hotline.Precedence
	Index      uint64 // index in our log; used only by the caller
	// Turn, if not 0, selects the path of the first attempt, modulo the number of paths. Line tests
	// use it to reach every node of the peer, not only its leader (SPEC §6.12). A path that is
	// being avoided is skipped.
	Turn uint64
}

// Attempt is a delivery that the caller must make now: send the item over the path, then call
// Answered.
type Attempt struct {
	Item
	Path int    // index into the peer's nodes
	Try  uint64 // number of the attempt, from 1; distinguishes late answers from current ones
	sent hotline.Time
}

// Outcome is the result of an attempt.
type Outcome uint8

// The outcomes, each with what the Outbox does next (SPEC §9.6).
const (
	// Failed: no readable answer. The next path is tried with a backoff that starts at RetryFirst,
	// but no later than Terms.NextPath after this attempt began.
	Failed Outcome = iota + 1
	// Receipted: a receipt came. The item stays until Settle. Without Settle within SettleWait the
	// receipt is requested again.
	Receipted
	// Needed: the peer lacked documents, and the caller has sent them. The same path is tried again
	// at once, up to NeedAtOnce times, and then as after Refused.
	Needed
	// Busy: the peer is at a limit or has no leader. The backoff starts at BusyFirst and doubles up
	// to the shorter of BusyMax and Terms.NextPath.
	Busy
	// Refused: any other code. The backoff starts at Terms.NextPath and doubles up to RetryMax. A
	// retry may succeed on another node or once the cause is fixed, but a quick one would not help.
	Refused
)

// OutcomeOf returns the outcome for a result of Line.Ask. Before reporting Needed to the Outbox,
// the caller must send the missing documents.
func OutcomeOf(a *Answer, err error) Outcome {
	switch {
	case err != nil || a == nil:
		return Failed
	case a.Code == "" && len(a.Receipt) != 0:
		return Receipted
	}
	switch a.Code {
	case hotline.CodeNeed:
		return Needed
	case hotline.CodeBusy, hotline.CodeNotLeader, hotline.CodeUnknown:
		return Busy
	}
	return Refused
}

// pendingItem is an Item with its retry state. It is in exactly one queue of its lane.
type pendingItem struct {
	Item
	try     uint64
	path    int
	started hotline.Time // start of the current round of attempts
	asked   uint64       // paths tried in this round, one bit each
	// due is the time of the next attempt for a waiting item. For an item in flight it is the time
	// to ask another node or to end the round.
	due   hotline.Time
	fails int
	needs int
	last  Outcome
	again bool // the next attempt uses the same path
	in    *queue
	pos   int
}

// lane holds the items of one precedence. New items and retries alternate, so that neither can
// starve the other.
type lane struct {
	share   int
	fresh   queue // deliveries never tried, ordered by sequence number
	waiting queue // deliveries to retry, ordered by due time, then sequence number
	flying  queue // deliveries in flight, ordered by due time
	turn    bool  // whether the next free slot goes to a retry rather than a new item
}

// Outbox schedules the deliveries to one peer: when to send each, and to which node. It holds at
// most hotline.MaxOutbox items, of which hotline.FlashReserve are reserved for FLASH. Items of one
// precedence are sent in sequence order, but one that needs a retry does not delay the next. Outbox
// is not safe for concurrent use.
//
// Attempts are made in rounds. If the first node of a round is silent, the request is hedged to
// each of the other nodes in turn, and the first answer wins. A round without an answer ends after
// Terms.NextPath.
//
// All times come from the caller's clock. If the clock steps back, pending timers are shifted with
// it.
type Outbox struct {
	items    map[hotline.ID]*pendingItem
	lanes    [4]lane
	ordinary int // number of deliveries that are not FLASH
	nextPath hotline.Durations
	avoid    []hotline.Time // for each path, the time until which other paths are preferred
	calm     []hotline.Time // for each path, until when a reconnect triggers no immediate retries
	// first is the path for first attempts: the one given to Prefer, or else that of the last
	// receipt.
	first int
	usual hotline.Time // smoothed latency from an attempt to its receipt, at most UsualMax
	now   hotline.Time
}

// NewOutbox returns an empty Outbox under these terms, for a peer with paths nodes (at least 1).
func NewOutbox(terms hotline.Terms, paths int) *Outbox {
	o := &Outbox{items: map[hotline.ID]*pendingItem{}}
	for i := range o.lanes {
		l := &o.lanes[i]
		l.share = laneShare[i]
		l.fresh.by = lessBySequence
		l.waiting.by, l.flying.by = lessByDueTime, lessByDueTime
	}
	o.Configure(terms, paths)
	return o
}

// Configure changes the terms and the number of the peer's nodes. Attempts in flight keep their
// timeouts.
func (o *Outbox) Configure(terms hotline.Terms, paths int) {
	paths = max(paths, 1)
	o.nextPath = terms.NextPath
	if len(o.avoid) != paths {
		o.avoid, o.calm, o.first = make([]hotline.Time, paths), make([]hotline.Time, paths), 0
	}
}

// Add puts an item into the Outbox, unless it is there already. If the Outbox is full it returns
// CodeBusy; the ledger still holds the statement, and the caller adds it later.
func (o *Outbox) Add(it Item) error {
	if it.Precedence < hotline.Flash || it.Precedence > hotline.Routine {
		return hotline.Refuse(hotline.CodeHeader, "precedence %d", it.Precedence)
	}
	if _, there := o.items[it.ID]; there {
		return nil
	}
	flash := it.Precedence == hotline.Flash
	if len(o.items) >= hotline.MaxOutbox || !flash && o.ordinary >= hotline.MaxOutbox-hotline.FlashReserve {
		return hotline.Refuse(hotline.CodeBusy, "outbox holds %d statements, add again when some are settled",
			len(o.items))
	}
	p := &pendingItem{Item: it}
	o.items[it.ID] = p
	if !flash {
		o.ordinary++
	}
	o.laneFor(p).fresh.put(p)
	return nil
}

// Next returns the attempts to make now, FLASH first. An item is in flight until Answered is called
// or Terms.NextPath has passed. If its node is silent, Next returns the item again for another
// node.
func (o *Outbox) Next(now hotline.Time) []Attempt {
	o.setNow(now)
	var out []Attempt
	for i := range o.lanes {
		l := &o.lanes[i]
		out = o.appendNextNodeAttempts(l, out)
		for l.flying.Len() < l.share {
			p := l.popReady(now)
			if p == nil {
				break
			}
			out = append(out, o.startDeliveryRound(l, p))
		}
	}
	return out
}

// Wake returns the time at which to call Next again, now or later. ok is false if only an answer or
// a new item can bring work.
func (o *Outbox) Wake(now hotline.Time) (at hotline.Time, ok bool) {
	o.setNow(now)
	earlier := func(t hotline.Time) {
		if !ok || t < at {
			at, ok = t, true
		}
	}
	for i := range o.lanes {
		l := &o.lanes[i]
		if l.flying.Len() > 0 {
			earlier(l.flying.list[0].due)
		}
		if l.flying.Len() >= l.share {
			continue
		}
		if l.fresh.Len() > 0 {
			earlier(now)
		}
		if l.waiting.Len() > 0 {
			earlier(l.waiting.list[0].due)
		}
	}
	return max(at, now), ok
}

// Answered records the outcome of an attempt. For an attempt that was replaced or given up, only a
// receipt counts.
func (o *Outbox) Answered(a Attempt, outcome Outcome, now hotline.Time) {
	o.setNow(now)
	p := o.items[a.ID]
	if p == nil {
		return
	}
	current := p.try == a.Try && p.in == &o.laneFor(p).flying
	if !current && outcome != Receipted {
		return
	}
	if outcome != Failed && a.Path < len(o.avoid) {
		o.avoid[a.Path] = 0
	}
	p.last = outcome
	switch outcome {
	case Receipted:
		if a.Path < len(o.avoid) && a.Turn == 0 {
			o.first = a.Path
		}
		o.usual += (min(max(now-a.sent, 0), durationToMillis(UsualMax)) - o.usual) / 8
		p.fails = 0
		o.scheduleRetry(p, now+durationToMillis(SettleWait))
	case Needed:
		if p.needs++; p.needs <= NeedAtOnce {
			p.again = true
			o.scheduleRetry(p, now)
			return
		}
		fallthrough
	case Refused:
		o.scheduleRetry(p, now+p.nextRetryDelay(o.deliveryRoundTimeout(p), durationToMillis(RetryMax)))
	case Busy:
		pause := p.nextRetryDelay(durationToMillis(BusyFirst),
			min(durationToMillis(BusyMax), o.deliveryRoundTimeout(p)))
		o.scheduleRetry(p, o.capRetryTime(p, pause))
	default:
		o.scheduleRetry(p, o.retryTimeAfterFailure(p))
	}
}

// Prefer sets the path for first attempts, unless it is being avoided. The caller passes the peer's
// leader.
func (o *Outbox) Prefer(path int, now hotline.Time) {
	o.setNow(now)
	if path >= 0 && path < len(o.avoid) && o.avoid[path] <= now {
		o.first = path
	}
}

// Settle removes an item after its receipt or rejection is committed.
func (o *Outbox) Settle(id hotline.ID) {
	p := o.items[id]
	if p == nil {
		return
	}
	p.in.remove(p)
	delete(o.items, id)
	if p.Precedence != hotline.Flash {
		o.ordinary--
	}
}

// Outstanding returns the number of items without a settled receipt.
func (o *Outbox) Outstanding() int { return len(o.items) }

// InFlight returns the number of items with an attempt that has neither been answered nor timed
// out.
func (o *Outbox) InFlight() int {
	n := 0
	for i := range o.lanes {
		n += o.lanes[i].flying.Len()
	}
	return n
}

// PathFailed records a lost connection to a node, and avoids that path for PathPenalty. Items in
// flight on it are retried on another path, immediately if this is their first failure.
func (o *Outbox) PathFailed(path int, now hotline.Time) {
	o.setNow(now)
	if path < 0 || path >= len(o.avoid) {
		return
	}
	o.avoid[path] = now + durationToMillis(PathPenalty)
	next := o.nextUsablePath(path)
	other := o.avoid[next] <= now
	if o.first == path {
		o.first = next
	}
	for i := range o.lanes {
		for _, p := range o.lanes[i].flying.all() {
			if p.path != path {
				continue
			}
			p.last = Failed
			hurry := other && p.fails == 0
			due := o.retryTimeAfterFailure(p)
			if hurry {
				due = now
			}
			o.scheduleRetry(p, due)
		}
	}
}

// PathOpened records that a node is reachable again. Failed items are retried at once, but at most
// once per PathPenalty, so that a flapping connection does not cause a retry storm.
func (o *Outbox) PathOpened(path int, now hotline.Time) {
	o.setNow(now)
	if path < 0 || path >= len(o.avoid) {
		return
	}
	o.avoid[path] = 0
	if now < o.calm[path] {
		return
	}
	o.calm[path] = now + durationToMillis(PathPenalty)
	for i := range o.lanes {
		for _, p := range o.lanes[i].waiting.all() {
			if p.last == Failed {
				p.fails = 0
				o.scheduleRetry(p, min(p.due, now))
			}
		}
	}
}

func (o *Outbox) laneFor(p *pendingItem) *lane { return &o.lanes[p.Precedence-hotline.Flash] }

// deliveryRoundTimeout returns the time after which a round without an answer ends.
func (o *Outbox) deliveryRoundTimeout(p *pendingItem) hotline.Time {
	return hotline.Time(o.nextPath.At(p.Precedence))
}

// setNow sets the current time. If the clock went back, all timers are shifted with it.
func (o *Outbox) setNow(now hotline.Time) {
	if back := o.now - now; back > 0 {
		for _, p := range o.items {
			p.due -= back
			p.started -= back
		}
		for i := range o.avoid {
			o.avoid[i] -= back
			o.calm[i] -= back
		}
	}
	o.now = now
}

// appendNextNodeAttempts appends to out an attempt on another node for each item whose node is
// silent. Items whose round has timed out go back to waiting.
func (o *Outbox) appendNextNodeAttempts(l *lane, out []Attempt) []Attempt {
	for l.flying.Len() > 0 && l.flying.list[0].due <= o.now {
		p := l.flying.list[0]
		if o.first == p.path {
			o.first = o.nextUsablePath(p.path)
		}
		end := p.started + o.deliveryRoundTimeout(p)
		next, ok := o.nextUntriedPath(p)
		switch {
		case o.now >= end:
			p.last = Failed
			o.scheduleRetry(p, end)
		case ok:
			l.flying.remove(p)
			out = append(out, o.newAttempt(l, p, next))
		default: // the peer's other node has become unreachable meanwhile
			l.flying.remove(p)
			p.due = end
			l.flying.put(p)
		}
	}
	return out
}

// nextUntriedPath returns the next path that is not being avoided and was not yet tried in the
// item's current round.
func (o *Outbox) nextUntriedPath(p *pendingItem) (path int, ok bool) {
	for i := 1; i < len(o.avoid); i++ {
		if path = (p.path + i) % len(o.avoid); o.avoid[path] <= o.now && p.asked&(1<<path) == 0 {
			return path, true
		}
	}
	return 0, false
}

// scheduleRetry moves an item to the waiting queue until its retry is due.
func (o *Outbox) scheduleRetry(p *pendingItem, due hotline.Time) {
	p.in.remove(p)
	p.due = due
	o.laneFor(p).waiting.put(p)
}

// capRetryTime returns the time of a retry after a pause, but no later than Terms.NextPath after
// the item's last round of attempts began, as the convention requires.
func (o *Outbox) capRetryTime(p *pendingItem, pause hotline.Time) hotline.Time {
	return min(o.now+pause, max(o.now, p.started+o.deliveryRoundTimeout(p)))
}

// retryTimeAfterFailure counts a failed exchange, and returns the time of the next attempt.
func (o *Outbox) retryTimeAfterFailure(p *pendingItem) hotline.Time {
	return o.capRetryTime(p, p.nextRetryDelay(durationToMillis(RetryFirst), o.deliveryRoundTimeout(p)))
}

// startDeliveryRound begins a new round of attempts to deliver an item.
func (o *Outbox) startDeliveryRound(l *lane, p *pendingItem) Attempt {
	path := o.nextUsablePath(p.path)
	switch {
	case p.again:
		p.again = false
		path = min(p.path, len(o.avoid)-1)
	case p.try == 0:
		path = o.first
		if p.Turn > 0 {
			path = int((p.Turn - 1) % uint64(len(o.avoid)))
		}
		if o.avoid[path] > o.now {
			path = o.nextUsablePath(path)
		}
	}
	p.started, p.asked = o.now, 0
	return o.newAttempt(l, p, path)
}

// newAttempt returns an attempt over a path, and sets the time at which to hedge it. That is after
// SilentFirst or twice the usual receipt latency, whichever is longer, and doubles for each further
// node.
func (o *Outbox) newAttempt(l *lane, p *pendingItem, path int) Attempt {
	wait := max(durationToMillis(SilentFirst), 2*o.usual) << bits.OnesCount64(p.asked)
	p.path, p.due, p.asked = path, p.started+o.deliveryRoundTimeout(p), p.asked|1<<path
	if _, ok := o.nextUntriedPath(p); ok {
		p.due = min(p.due, o.now+wait)
	}
	p.try++
	l.flying.put(p)
	return Attempt{Item: p.Item, Path: p.path, Try: p.try, sent: o.now}
}

// nextUsablePath returns the next path in rotation that is not avoided, possibly path itself. If
// all paths are avoided, it returns the next path.
func (o *Outbox) nextUsablePath(path int) int {
	n := len(o.avoid)
	for i := 1; i <= n; i++ {
		if next := (path + i) % n; o.avoid[next] <= o.now {
			return next
		}
	}
	return (path + 1) % n
}

// popReady removes and returns the next item of the lane that may go now, or nil.
func (l *lane) popReady(now hotline.Time) *pendingItem {
	ready := l.waiting.Len() > 0 && l.waiting.list[0].due <= now
	from := &l.fresh
	switch {
	case ready && (l.turn || l.fresh.Len() == 0):
		from, l.turn = &l.waiting, false
	case l.fresh.Len() > 0:
		l.turn = true
	default:
		return nil
	}
	p := from.list[0]
	from.remove(p)
	return p
}

// nextRetryDelay returns the delay before the next attempt: first, doubled for every failure up to
// limit, minus up to a quarter of jitter. The jitter is derived from the id and the number of
// failures, so peers do not retry in lockstep and tests can predict it.
func (p *pendingItem) nextRetryDelay(first, limit hotline.Time) hotline.Time {
	pause := limit
	if p.fails < 24 {
		pause = min(first<<p.fails, limit)
	}
	jitter := hotline.Time(binary.BigEndian.Uint16(p.ID[2*p.fails%len(p.ID):]))
	p.fails++
	return max(1, pause-pause/4*jitter/(1<<16))
}

func durationToMillis(d time.Duration) hotline.Time { return hotline.Time(d.Milliseconds()) }

// queue is a heap of pending items.
type queue struct {
	list []*pendingItem
	by   func(a, b *pendingItem) bool
}

func lessBySequence(a, b *pendingItem) bool { return a.Sequence < b.Sequence }

func lessByDueTime(a, b *pendingItem) bool {
	if a.due != b.due {
		return a.due < b.due
	}
	return a.Sequence < b.Sequence
}

func (q *queue) put(p *pendingItem) { heap.Push(q, p) }

func (q *queue) remove(p *pendingItem) {
	if p.in == q {
		heap.Remove(q, p.pos)
	}
}

// all returns a copy of the items, which is safe to iterate while they move between queues.
func (q *queue) all() []*pendingItem { return slices.Clone(q.list) }

// Len, Less, Swap, Push and Pop implement heap.Interface.
func (q *queue) Len() int           { return len(q.list) }
func (q *queue) Less(i, j int) bool { return q.by(q.list[i], q.list[j]) }
func (q *queue) Swap(i, j int) {
	q.list[i], q.list[j] = q.list[j], q.list[i]
	q.list[i].pos, q.list[j].pos = i, j
}
func (q *queue) Push(x any) {
	p := x.(*pendingItem)
	p.in, p.pos = q, len(q.list)
	q.list = append(q.list, p)
}
func (q *queue) Pop() any {
	last := len(q.list) - 1
	p := q.list[last]
	q.list[last] = nil
	q.list = q.list[:last]
	p.in = nil
	return p
}
