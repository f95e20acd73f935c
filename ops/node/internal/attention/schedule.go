package attention

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// usualMergeFor is the least time between two pages about similar items, as for the ledger's.
const usualMergeFor hotline.Time = 60_000

// Call is an open page for one or more similar items.
type Call struct {
	// Key stays the same while the call is open. Nodes derive it from the facts, so that a
	// receiving system sees one alarm across a change of leader.
	Key    string
	Queue  string       // names the similar items, alike on all nodes; "" for readiness findings
	Repeat uint64       // rises with each page of the call
	Since  hotline.Time // when the call began
	Due    hotline.Time // when its newest page became due
	Item   Item         // the item that its pages name
	Count  int          // how many items the call stands for
	Codes  []string     // of readiness findings
	// Reminds is set if the call also stands for an item that an earlier page has not ended.
	Reminds bool
	// Replacement is set if Item has ended, and names another. It is for a page that has reached
	// nobody so far.
	Replacement *Call
}

// Repeats reports whether the call pages again until a person ends it.
func (c *Call) Repeats() bool { return c.Item.Pages.Every > 0 }

// Topic is like Queue, but leaves out who is paged.
func (c *Call) Topic() string {
	k := c.Item.queueKey()
	k.who = "anybody"
	return k.name()
}

// Effect returns the call's newest page in the form that the ledger gives to its own.
func (c *Call) Effect() ledger.Effect {
	it, d := &c.Item, &c.Item.Duty
	return ledger.Effect{Type: ledger.Page, Peer: d.Peer, ID: d.Subject, Case: d.Case, Status: d.Status,
		Precedence: d.Precedence, Time: c.Since, Deadline: d.Deadline, Duty: d.Class, Seat: d.Seat,
		Overdue: d.Overdue, Office: it.office(), Targets: it.Who, Text: string(it.Cause)}
}

// Schedule merges items into calls, and remembers which were paged when. The zero value is ready to
// use, and pages once for all that is due.
type Schedule struct {
	queues map[queueKey]*queue
	// told holds the officers of each item that pages once. They stay the same, or each change of
	// shift would page it again.
	told map[singlePage][]string
	// acts holds the first draft of each act. It outlasts that draft's release, or the next one
	// would page again.
	acts map[actKey]Item
}

// actKey identifies the drafts of one act that differ only in their peer.
type actKey struct {
	act   string
	queue queueKey // without a peer
}

// singlePage identifies the page of an item that pages once.
type singlePage struct {
	item itemKey
	peer hotline.Party
	from hotline.Time
}

// queueKey identifies the items that share a page. One telephone call settles all that we wait for
// from a peer, but a page at a lower precedence never holds back a FLASH.
type queueKey struct {
	step       desk.Step
	cause      desk.Cause
	class      hotline.Duty
	peer       hotline.Party
	status     hotline.Status
	precedence hotline.Precedence
	who        string
}

func (it *Item) queueKey() queueKey {
	d := &it.Duty
	k := queueKey{it.Step, it.Cause, d.Class, cmp.Or(it.actPeer, d.Peer), d.Status, d.Precedence, strings.Join(it.Who, " ")}
	if it.Step == desk.StepTelephone {
		k.cause, k.class = "", 0
	}
	return k
}

func (k queueKey) name() string {
	return fmt.Sprintf("%s %s %d %s %d %d: %s", k.step, k.cause, k.class, k.peer, k.status, k.precedence, k.who)
}

type itemKey struct {
	cause   desk.Cause
	subject hotline.ID
	seat    hotline.Seats
	name    string
}

func (it *Item) key() itemKey { return itemKey{it.Cause, it.Duty.Subject, it.Duty.Seat, it.Name} }

// coverKey is like key, but a page about one draft also stands for the rest of its act.
func (it *Item) coverKey() itemKey {
	if it.act != "" {
		return itemKey{cause: it.Cause, name: it.act}
	}
	return it.key()
}

func (it *Item) mergeFor() hotline.Time {
	return cmp.Or(it.Pages.MergeFor, min(usualMergeFor, cmp.Or(it.Pages.Every, usualMergeFor)))
}

type queue struct {
	call    Call // Key is empty while no call is open
	last    hotline.Time
	pause   hotline.Time
	covered map[itemKey]bool // the items that the last page stood for
}

// Update takes the current list. It returns the open calls, the most urgent first, and those among
// them for which a page has just become due.
func (s *Schedule) Update(items []Item, now hotline.Time) (open, due []Call) {
	paging := s.sortIntoQueues(items, now)
	if s.queues == nil {
		s.queues = map[queueKey]*queue{}
	}
	for k, q := range s.queues {
		if paging[k] == nil {
			if q.call, q.covered = (Call{}), nil; !q.pauses(now) {
				delete(s.queues, k)
			}
		}
	}
	for k, list := range paging {
		q := cmp.Or(s.queues[k], &queue{})
		s.queues[k] = q
		if q.update(k, list, now) {
			due = append(due, q.call)
		}
		if q.call.Key != "" {
			open = append(open, withReplacement(q.call, list))
		}
	}
	slices.SortFunc(open, func(a, b Call) int {
		return cmp.Or(a.Item.Duty.Urgency().Compare(b.Item.Duty.Urgency()), cmp.Compare(a.Key, b.Key))
	})
	return open, due
}

// withReplacement sets the replacement of a call whose item is no longer in its list.
func withReplacement(c Call, list []*Item) Call {
	if !slices.ContainsFunc(list, func(it *Item) bool { return it.key() == c.Item.key() }) {
		other := c
		other.Item = *slices.MinFunc(list, func(a, b *Item) int { return cmp.Compare(a.Pages.From, b.Pages.From) })
		sum := sha256.Sum256(fmt.Append(nil, c.Key, other.Item.key()))
		other.Key, c.Replacement = fmt.Sprintf("%x", sum[:16]), &other
	}
	return c
}

// sortIntoQueues returns the items whose first page is due, by queue.
func (s *Schedule) sortIntoQueues(items []Item, now hotline.Time) map[queueKey][]*Item {
	paging, told := map[queueKey][]*Item{}, map[singlePage][]string{}
	acts := map[actKey]Item{}
	var rungs []Item
	for _, it := range items {
		if it.rung != nil {
			rungs = append(rungs, *it.rung)
		}
	}
	for _, it := range append(rungs, items...) {
		if it.Pages.From == 0 || it.Pages.From > now {
			continue
		}
		if page := (singlePage{it.key(), it.Duty.Peer, it.Pages.From}); it.Pages.Every == 0 {
			if who, known := s.told[page]; known {
				it.Who = who
			}
			told[page] = it.Who
		}
		if it.act != "" {
			s.joinAct(&it, acts)
		}
		paging[it.queueKey()] = append(paging[it.queueKey()], &it)
	}
	s.told, s.acts = told, acts
	return paging
}

// joinAct makes a draft page together with the first one of its act, and notes that one in acts.
// Otherwise requests to forty states would page their releaser forty times.
func (s *Schedule) joinAct(it *Item, acts map[actKey]Item) {
	k := actKey{it.act, it.queueKey()}
	k.queue.peer = ""
	first, known := acts[k]
	if !known {
		first, known = s.acts[k]
	}
	if !known || first.key() == it.key() {
		first = *it
	}
	acts[k] = first
	it.actPeer, it.Pages.From = first.Duty.Peer, first.Pages.From
}

// pauses reports whether the last page is too recent for another.
func (q *queue) pauses(now hotline.Time) bool { return q.last <= now && now < q.last+q.pause }

// update reports whether the queue's items need a page now, and prepares the call for it.
func (q *queue) update(k queueKey, list []*Item, now hotline.Time) (due bool) {
	q.last = min(q.last, now) // a clock that was set back must not silence the queue
	if q.call.Count = len(list); q.pauses(now) {
		return false
	}
	slices.SortStableFunc(list, func(a, b *Item) int { return cmp.Compare(a.Pages.From, b.Pages.From) })
	// Name a new item before an old one, or its page would read like a repeat.
	i := slices.IndexFunc(list, func(it *Item) bool { return !q.covered[it.coverKey()] || it.Pages.From > q.last })
	if i < 0 {
		// A repetition stays with its item, and so keeps its key.
		repeats := func(it *Item) bool { return it.Pages.Every > 0 && now >= q.last+it.Pages.Every }
		i = max(slices.IndexFunc(list, repeats),
			slices.IndexFunc(list, func(it *Item) bool { return repeats(it) && it.key() == q.call.Item.key() }))
	}
	if i < 0 {
		return false
	}
	it := list[i]
	q.call.Due = now
	if q.last == 0 && it.Pages.Every == 0 { // this node may have started long after that page
		q.call.Due = list[len(list)-1].Pages.From
	}
	q.call.Reminds = slices.ContainsFunc(list, func(x *Item) bool { return x.Pages.Every > 0 && q.covered[x.coverKey()] })
	q.last, q.pause, q.covered = now, it.mergeFor(), map[itemKey]bool{}
	for _, x := range list {
		q.covered[x.coverKey()] = true
	}
	// A page about another item is a new call: on-call services ring only for a new key, and
	// Alertmanager resolves an alert only under the labels that it began with.
	same := q.call.Key != "" && q.call.Item.key() == it.key()
	if q.call.Item = *it; same {
		q.call.Repeat++
		return true
	}
	if q.call.Since = it.Pages.From; it.Pages.From == atOnce {
		q.call.Since = now
	}
	q.call.Queue = k.name()
	sum := sha256.Sum256(fmt.Append(nil, k, it.key(), q.call.Since))
	// Receivers drop a page whose key and number they have seen. So a node that starts late skips
	// the numbers that another can have used by now.
	q.call.Key, q.call.Repeat = fmt.Sprintf("%x", sum[:16]), uint64((now-q.call.Since)/q.pause)
	return true
}
