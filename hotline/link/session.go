// pure

package link

import (
	"container/heap"
	"encoding/binary"
	"math/bits"
	"time"

	"example.org/hotline/hotline"
)

// Item is one statement of this party without a receipt from the peer.
type Item struct {
	Sequence   uint64 // in the numbering towards this peer
	ID         hotline.ID
	Precedence hotline.Precedence
	Index      uint64 // index of the own entry; only for the caller
	// Turn, if not 0, selects the path of the first try: path 1 for turn 1, and so on around the
	// paths. Line tests use it to test every node of the peer, not only its leader (SPEC §6.12). An
	// avoided path is replaced.
	Turn uint64
}

// Attempt is one try that the caller must make now: send the item by the path, then call Answered.
type Attempt struct {
	Item
	Path int    // index into the peer's nodes
	Try  uint64 // number of the try, from 1; tells late answers from current ones
	sent hotline.Time
}

// Outcome is the result of an attempt.
type Outcome uint8

// The outcomes, each with the next step of the Outbox (SPEC §9.6).
const (
	// Failed: no readable answer. The next path is tried after RetryFirst, doubling, but no later
	// than the next-path wait after the beginning of this try.
	Failed Outcome = iota + 1
	// Receipted: a receipt came. The item stays until Settle. Without Settle within SettleWait the
	// receipt is requested again.
	Receipted
	// Needed: the peer lacked documents, and the caller has sent them. The same path is tried again
	// at once, up to NeedAtOnce times, and then as after Refused.
	Needed
	// Busy: the peer is at a bound or has no leader. The next try follows after BusyFirst, doubling
	// up to BusyMax or the next-path wait, the shorter of the two.
	Busy
	// Refused: any other code. The next try follows after the next-path wait, doubling up to
	// RetryMax: the cause may lie in one node or may be removed later, so haste does not help.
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

// parcel is an item with its tries. It is in exactly one queue of its lane.
type parcel struct {
	Item
	try     uint64
	path    int
	started hotline.Time // beginning of the current round of tries
	asked   uint64       // paths tried in this round, one bit each
	// in waiting: time of the next try; in flying: time to ask another node or to end the round
	due   hotline.Time
	fails int
	needs int
	last  Outcome
	again bool // the next try goes by the same path
	in    *queue
	pos   int
}

// lane holds the items of one precedence. New and repeated items take turns: neither many new
// statements nor many refused ones can block the others.
type lane struct {
	share   int
	fresh   queue // never tried, by sequence
	waiting queue // to be repeated, by due time, then sequence
	flying  queue // tried and without an answer, by due time
	turn    bool  // the next place is for an item of waiting
}

// Outbox decides the time and the path of each delivery to one peer. It holds at most
// hotline.MaxOutbox items, hotline.FlashReserve of them only for FLASH. Items of one precedence go
// in order of sequence, but an item that must be repeated does not delay the next. Outbox is not
// safe for concurrent use.
//
// Tries go in rounds. While the first node of a round is silent, the other nodes are asked as well,
// each once; the first answer counts. A round without an answer ends after the terms' next-path
// wait.
//
// All times come from the caller's clock. If the clock steps back, the waits move with it.
type Outbox struct {
	items    map[hotline.ID]*parcel
	lanes    [4]lane
	ordinary int // items that are not FLASH
	nextPath hotline.Durations
	avoid    []hotline.Time // by path: end of the time in which other paths are preferred
	calm     []hotline.Time // by path: end of the time in which its return hurries no item
	// path for first tries: set by Prefer, else the path of the last receipt
	first int
	usual hotline.Time // smoothed time from a try to its receipt, at most UsualMax
	now   hotline.Time
}

// NewOutbox returns an empty Outbox under these terms, for a peer with paths nodes (at least 1).
func NewOutbox(terms hotline.Terms, paths int) *Outbox {
	o := &Outbox{items: map[hotline.ID]*parcel{}}
	for i := range o.lanes {
		l := &o.lanes[i]
		l.share = laneShare[i]
		l.fresh.by = bySequence
		l.waiting.by, l.flying.by = byDue, byDue
	}
	o.Configure(terms, paths)
	return o
}

// Configure changes the terms and the number of the peer's nodes. Tries in flight keep their old
// waits.
func (o *Outbox) Configure(terms hotline.Terms, paths int) {
	paths = max(paths, 1)
	o.nextPath = terms.NextPath
	if len(o.avoid) != paths {
		o.avoid, o.calm, o.first = make([]hotline.Time, paths), make([]hotline.Time, paths), 0
	}
}

// Add puts an item into the Outbox; an item that is there already changes nothing. A full Outbox
// gives CodeBusy: the ledger still holds the statement, and the caller adds it later.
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
	p := &parcel{Item: it}
	o.items[it.ID] = p
	if !flash {
		o.ordinary++
	}
	o.lane(p).fresh.put(p)
	return nil
}

// Next returns the attempts to make now, FLASH first. An item is in flight until Answered or until
// the terms' next-path wait is over. If its node is silent, Next returns the item again for another
// node.
func (o *Outbox) Next(now hotline.Time) []Attempt {
	o.sync(now)
	var out []Attempt
	for i := range o.lanes {
		l := &o.lanes[i]
		out = o.besides(l, out)
		for l.flying.Len() < l.share {
			p := l.pick(now)
			if p == nil {
				break
			}
			out = append(out, o.launch(l, p))
		}
	}
	return out
}

// Wake returns the time at which to call Next again, now or later. ok is false if only an answer or
// a new item can bring work.
func (o *Outbox) Wake(now hotline.Time) (at hotline.Time, ok bool) {
	o.sync(now)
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
	o.sync(now)
	p := o.items[a.ID]
	if p == nil {
		return
	}
	current := p.try == a.Try && p.in == &o.lane(p).flying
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
		o.usual += (min(max(now-a.sent, 0), millis(UsualMax)) - o.usual) / 8
		p.fails = 0
		o.wait(p, now+millis(SettleWait))
	case Needed:
		if p.needs++; p.needs <= NeedAtOnce {
			p.again = true
			o.wait(p, now)
			return
		}
		o.wait(p, now+p.backoff(o.term(p), millis(RetryMax)))
	case Busy:
		pause := p.backoff(millis(BusyFirst), min(millis(BusyMax), o.term(p)))
		o.wait(p, o.atLatest(p, now, now+pause))
	case Refused:
		o.wait(p, now+p.backoff(o.term(p), millis(RetryMax)))
	default:
		o.wait(p, o.atLatest(p, now, now+p.backoff(millis(RetryFirst), o.term(p))))
	}
}

// Prefer sets the path of first tries, unless the path is avoided. The caller prefers the peer's
// leader.
func (o *Outbox) Prefer(path int, now hotline.Time) {
	o.sync(now)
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

// InFlight returns the number of items with a try that is neither answered nor given up.
func (o *Outbox) InFlight() int {
	n := 0
	for i := range o.lanes {
		n += o.lanes[i].flying.Len()
	}
	return n
}

// PathFailed records a lost connection to a node, and avoids the path for PathPenalty. Items in
// flight on the path move to another path: at once at their first failure.
func (o *Outbox) PathFailed(path int, now hotline.Time) {
	o.sync(now)
	if path < 0 || path >= len(o.avoid) {
		return
	}
	o.avoid[path] = now + millis(PathPenalty)
	next := o.pathAfter(path)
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
			due := o.atLatest(p, now, now+p.backoff(millis(RetryFirst), o.term(p)))
			if hurry {
				due = now
			}
			o.wait(p, due)
		}
	}
}

// PathOpened records that a node is reachable again. Failed items are due at once, but only once in
// PathPenalty: an unstable connection must not cause more tries.
func (o *Outbox) PathOpened(path int, now hotline.Time) {
	o.sync(now)
	if path < 0 || path >= len(o.avoid) {
		return
	}
	o.avoid[path] = 0
	if now < o.calm[path] {
		return
	}
	o.calm[path] = now + millis(PathPenalty)
	for i := range o.lanes {
		for _, p := range o.lanes[i].waiting.all() {
			if p.last == Failed {
				p.fails = 0
				o.wait(p, min(p.due, now))
			}
		}
	}
}

func (o *Outbox) lane(p *parcel) *lane { return &o.lanes[p.Precedence-hotline.Flash] }

// term returns the time after which a round without an answer ends.
func (o *Outbox) term(p *parcel) hotline.Time { return hotline.Time(o.nextPath.At(p.Precedence)) }

// sync sets the current time. If the clock went back, all waits move with it.
func (o *Outbox) sync(now hotline.Time) {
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

// besides appends to out a try by another node for each item with a silent node. Items without an
// answer at the end of their round go back to waiting.
func (o *Outbox) besides(l *lane, out []Attempt) []Attempt {
	for l.flying.Len() > 0 && l.flying.list[0].due <= o.now {
		p := l.flying.list[0]
		if o.first == p.path {
			o.first = o.pathAfter(p.path)
		}
		end := p.started + o.term(p)
		next, ok := o.beside(p)
		switch {
		case o.now >= end:
			p.last = Failed
			o.wait(p, end)
		case ok:
			l.flying.remove(p)
			out = append(out, o.send(l, p, next))
		default: // the other node has been lost since
			l.flying.remove(p)
			p.due = end
			l.flying.put(p)
		}
	}
	return out
}

// beside returns the next path that is neither avoided nor tried in p's round.
func (o *Outbox) beside(p *parcel) (path int, ok bool) {
	for i := 1; i < len(o.avoid); i++ {
		if path = (p.path + i) % len(o.avoid); o.avoid[path] <= o.now && p.asked&(1<<path) == 0 {
			return path, true
		}
	}
	return 0, false
}

// wait moves p to the waiting queue until due.
func (o *Outbox) wait(p *parcel, due hotline.Time) {
	p.in.remove(p)
	p.due = due
	o.lane(p).waiting.put(p)
}

// atLatest returns due, or the end of the last round's next-path wait if the wait ends earlier. The
// terms promise this limit.
func (o *Outbox) atLatest(p *parcel, now, due hotline.Time) hotline.Time {
	return min(due, max(now, p.started+o.term(p)))
}

// launch begins a round of tries.
func (o *Outbox) launch(l *lane, p *parcel) Attempt {
	path := o.pathAfter(p.path)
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
			path = o.pathAfter(path)
		}
	}
	p.started, p.asked = o.now, 0
	return o.send(l, p, path)
}

// send returns a try by a path. If the node stays silent, the next node is asked after SilentFirst
// or twice the usual time of a receipt, the longer of the two; each further node after twice the
// wait before.
func (o *Outbox) send(l *lane, p *parcel, path int) Attempt {
	wait := max(millis(SilentFirst), 2*o.usual) << bits.OnesCount64(p.asked)
	p.path, p.due, p.asked = path, p.started+o.term(p), p.asked|1<<path
	if _, ok := o.beside(p); ok {
		p.due = min(p.due, o.now+wait)
	}
	p.try++
	l.flying.put(p)
	return Attempt{Item: p.Item, Path: p.path, Try: p.try, sent: o.now}
}

// pathAfter returns the next path in rotation that is not avoided, possibly path itself. If all
// paths are avoided, it returns the next path.
func (o *Outbox) pathAfter(path int) int {
	n := len(o.avoid)
	for i := 1; i <= n; i++ {
		if next := (path + i) % n; o.avoid[next] <= o.now {
			return next
		}
	}
	return (path + 1) % n
}

// pick removes and returns the next item of the lane that may go now, or nil.
func (l *lane) pick(now hotline.Time) *parcel {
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

// backoff returns the wait before the next try: first, doubled for every failure up to limit, less
// a jitter of up to a quarter. The jitter depends on the id and the number of failures: two peers
// do not retry in step, and tests can predict it.
func (p *parcel) backoff(first, limit hotline.Time) hotline.Time {
	pause := limit
	if p.fails < 24 {
		pause = min(first<<p.fails, limit)
	}
	jitter := hotline.Time(binary.BigEndian.Uint16(p.ID[2*p.fails%len(p.ID):]))
	p.fails++
	return max(1, pause-pause/4*jitter/(1<<16))
}

func millis(d time.Duration) hotline.Time { return hotline.Time(d.Milliseconds()) }

// queue is a heap of parcels.
type queue struct {
	list []*parcel
	by   func(a, b *parcel) bool
}

func bySequence(a, b *parcel) bool { return a.Sequence < b.Sequence }

func byDue(a, b *parcel) bool {
	if a.due != b.due {
		return a.due < b.due
	}
	return a.Sequence < b.Sequence
}

func (q *queue) put(p *parcel) { heap.Push(q, p) }

func (q *queue) remove(p *parcel) {
	if p.in == q {
		heap.Remove(q, p.pos)
	}
}

// all returns a copy of the list, safe to walk while parcels change queues.
func (q *queue) all() []*parcel { return append([]*parcel(nil), q.list...) }

// Len, Less, Swap, Push and Pop implement heap.Interface.
func (q *queue) Len() int           { return len(q.list) }
func (q *queue) Less(i, j int) bool { return q.by(q.list[i], q.list[j]) }
func (q *queue) Swap(i, j int) {
	q.list[i], q.list[j] = q.list[j], q.list[i]
	q.list[i].pos, q.list[j].pos = i, j
}
func (q *queue) Push(x any) {
	p := x.(*parcel)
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
