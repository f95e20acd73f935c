package link

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"example.org/hotline/hotline"
)

func crisis(t interface{ Fatal(...any) }) hotline.Terms {
	terms, ok := hotline.Profile("crisis")
	if !ok {
		t.Fatal("no crisis profile")
	}
	return terms
}

func item(sequence uint64, p hotline.Precedence) Item {
	it := Item{Sequence: sequence, Precedence: p, Index: sequence}
	binary.BigEndian.PutUint64(it.ID[:], sequence)
	it.ID[31] = byte(p)
	return it
}

func mustAdd(t interface{ Fatal(...any) }, o *Outbox, items ...Item) {
	for _, it := range items {
		if err := o.Add(it); err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: items with a Turn go by every path in order, skip an avoided path, and leave the path of
// other items unchanged.
func TestTurnsGoRound(t *testing.T) {
	o := NewOutbox(crisis(t), 3)
	o.Prefer(2, 0)
	var paths []int
	for turn := uint64(4); turn < 10; turn++ {
		if turn == 8 {
			o.PathFailed(1, 0)
		}
		it := item(turn, hotline.Routine)
		it.Turn = turn
		mustAdd(t, o, it)
		a := o.Next(0)[0]
		o.Answered(a, Receipted, 0)
		o.Settle(a.ID)
		paths = append(paths, a.Path)
	}
	if want := []int{0, 1, 2, 0, 2, 2}; !slices.Equal(paths, want) {
		t.Fatalf("went by %v, want %v", paths, want)
	}
	mustAdd(t, o, item(1, hotline.Routine))
	if a := o.Next(0)[0]; a.Path != 2 {
		t.Fatalf("another one goes by %d", a.Path)
	}
}

// Promise: a failed attempt is retried soon on another path, with backoff, but never later than
// Terms.NextPath after it began.
func TestFailureBacksOffWithinTheTerm(t *testing.T) {
	terms := crisis(t)
	for p := hotline.Flash; p <= hotline.Routine; p++ {
		wait := hotline.Time(terms.NextPath.At(p))
		o := NewOutbox(terms, 2)
		mustAdd(t, o, item(1, p))
		now, last, path := hotline.Time(5_000), hotline.Time(0), -1
		for try := range 40 {
			got := o.Next(now)
			if len(got) != 1 || got[0].Path == path {
				t.Fatalf("%s try %d: %+v after path %d", p, try+1, got, path)
			}
			if try > 0 && now-last > wait {
				t.Fatalf("%s try %d: %d ms after the one before, at most %d", p, try+1, now-last, wait)
			}
			last, path = now, got[0].Path
			o.Answered(got[0], Failed, now)
			at, ok := o.Wake(now)
			if !ok || at <= now {
				t.Fatalf("%s try %d: no pause", p, try+1)
			}
			if try > 25 && at-now < wait*3/4 {
				t.Fatalf("%s: still every %d ms after %d failures", p, at-now, try)
			}
			now = at
		}
	}
}

// Promise: after each outcome the waits in milliseconds are these, for one FLASH and one ROUTINE
// item under the crisis terms.
func TestPaceOfOutcomes(t *testing.T) {
	const golden = `
FLASH     failed    500 1000 2000 4000 8000 10000 10000 10000
FLASH     busy      1000 2000 4000 8000 10000 10000 10000 10000
FLASH     refused   10000 20000 40000 80000 160000 320000 600000 600000
FLASH     needed    0 0 0 10000 20000 40000 80000 160000
FLASH     receipted 30000 30000 30000 30000 30000 30000 30000 30000
ROUTINE   failed    500 1000 2000 4000 8000 16000 32000 64000
ROUTINE   busy      1000 2000 4000 8000 16000 30000 30000 30000
ROUTINE   refused   600000 600000 600000 600000 600000 600000 600000 600000
ROUTINE   needed    0 0 0 600000 600000 600000 600000 600000
ROUTINE   receipted 30000 30000 30000 30000 30000 30000 30000 30000`
	outcomes := map[string]Outcome{"failed": Failed, "busy": Busy, "refused": Refused, "needed": Needed, "receipted": Receipted}
	var got strings.Builder
	for _, p := range []hotline.Precedence{hotline.Flash, hotline.Routine} {
		for _, name := range []string{"failed", "busy", "refused", "needed", "receipted"} {
			fmt.Fprintf(&got, "\n%-9s %-9s", p, name)
			o := NewOutbox(crisis(t), 1)
			it := item(1, p)
			it.ID = hotline.ID{31: 1} // no jitter
			mustAdd(t, o, it)
			now := hotline.Time(1)
			for range 8 {
				a := o.Next(now)
				if len(a) != 1 {
					t.Fatalf("%s %s: %d attempts", p, name, len(a))
				}
				o.Answered(a[0], outcomes[name], now)
				at, _ := o.Wake(now)
				fmt.Fprintf(&got, " %d", at-now)
				now = at
			}
		}
	}
	if got.String() != golden {
		t.Fatalf("pace is now%s", got.String())
	}
}

// Promise: jitter shortens a wait by at most a quarter, and depends only on the id and the attempt.
func TestJitterIsBoundedAndForetellable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := &pendingItem{fails: rapid.IntRange(0, 40).Draw(t, "fails")}
		copy(p.ID[:], rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "id"))
		q := *p
		first, limit := hotline.Time(500), hotline.Time(rapid.IntRange(500, 600_000).Draw(t, "limit"))
		full := limit
		if p.fails < 20 {
			full = min(first<<p.fails, limit)
		}
		got := p.nextRetryDelay(first, limit)
		if got > full || got < full*3/4 {
			t.Fatalf("pause %d of %d", got, full)
		}
		if again := q.nextRetryDelay(first, limit); again != got {
			t.Fatalf("another time %d", again)
		}
	})
}

// Promise: FLASH leaves first, each precedence has its own share of slots, and within a precedence
// statements leave in the order of their sequence.
func TestLanes(t *testing.T) {
	o := NewOutbox(crisis(t), 1)
	n := uint64(0)
	for p := hotline.Routine; p >= hotline.Flash; p-- {
		for range 100 {
			n++
			mustAdd(t, o, item(n, p))
		}
	}
	got := o.Next(1)
	if len(got) != hotline.LinkInFlight+hotline.FlashInFlight || o.InFlight() != len(got) {
		t.Fatalf("%d in flight", len(got))
	}
	count := [5]int{}
	for i, a := range got {
		count[a.Precedence]++
		if i == 0 {
			continue
		}
		if before := got[i-1]; before.Precedence > a.Precedence || before.Precedence == a.Precedence && before.Sequence >= a.Sequence {
			t.Fatalf("%s %d before %s %d", before.Precedence, before.Sequence, a.Precedence, a.Sequence)
		}
	}
	if count != [5]int{0, 16, 32, 16, 16} {
		t.Fatalf("shares %v", count)
	}
	if more := o.Next(2); len(more) != 0 {
		t.Fatalf("%d more beyond the bound", len(more))
	}
}

// Promise: items that the peer never accepts do not delay others, even ten times as many as there
// are slots.
func TestPoisonDoesNotBlock(t *testing.T) {
	o := NewOutbox(crisis(t), 2)
	const poison = 10 * hotline.FlashInFlight
	for i := range uint64(poison) {
		mustAdd(t, o, item(i+1, hotline.Flash))
	}
	now := hotline.Time(1)
	const last = poison + 500
	next := uint64(poison)
	done := map[uint64]bool{}
	for len(done) < last-poison {
		if next < last {
			next++
			mustAdd(t, o, item(next, hotline.Flash)) // good items continue to arrive
		}
		for _, a := range o.Next(now) {
			switch {
			case a.Sequence <= poison && a.Sequence%2 == 0:
				o.Answered(a, Refused, now)
			case a.Sequence <= poison: // no answer
			default:
				o.Answered(a, Receipted, now)
				o.Settle(a.ID)
				done[a.Sequence] = true
			}
		}
		at, ok := o.Wake(now)
		if !ok || now > 10*60_000 {
			t.Fatalf("after %d ms only %d of %d good ones are through", now, len(done), last-poison)
		}
		now = max(at, now+1)
	}
	if o.Outstanding() != poison {
		t.Fatalf("%d outstanding", o.Outstanding())
	}
}

// Promise: a refused statement is offered again even if new ones never stop.
func TestNewItemsDoNotStarveOldOnes(t *testing.T) {
	o := NewOutbox(crisis(t), 1)
	old := item(1, hotline.Priority)
	mustAdd(t, o, old)
	now := hotline.Time(1)
	a := o.Next(now)
	o.Answered(a[0], Failed, now)
	next := uint64(1)
	for range 4 * laneShare[2] {
		next++
		mustAdd(t, o, item(next, hotline.Priority))
	}
	now += 1000
	if got := o.Next(now); !slices.ContainsFunc(got, func(a Attempt) bool { return a.ID == old.ID }) {
		t.Fatal("the old item was passed over")
	}
}

// Promise: the Outbox holds an item once, and a bounded number of items, with a part for FLASH
// alone.
func TestOutboxIsBounded(t *testing.T) {
	o := NewOutbox(crisis(t), 1)
	const ordinary = hotline.MaxOutbox - hotline.FlashReserve
	for i := range uint64(ordinary) {
		mustAdd(t, o, item(i+1, hotline.Routine))
	}
	mustAdd(t, o, item(1, hotline.Routine))
	if o.Outstanding() != ordinary {
		t.Fatalf("%d outstanding after a repeated item", o.Outstanding())
	}
	if err := o.Add(item(ordinary+1, hotline.Immediate)); hotline.CodeOf(err) != hotline.CodeBusy {
		t.Fatalf("ordinary beyond its bound: %v", err)
	}
	for i := range uint64(hotline.FlashReserve) {
		mustAdd(t, o, item(ordinary+i+1, hotline.Flash))
	}
	if err := o.Add(item(hotline.MaxOutbox+1, hotline.Flash)); hotline.CodeOf(err) != hotline.CodeBusy {
		t.Fatalf("FLASH beyond the whole: %v", err)
	}
	o.Settle(item(1, hotline.Routine).ID)
	mustAdd(t, o, item(ordinary+1, hotline.Immediate))
}

// Promise: the outbox refuses a precedence for which the convention has no timeout.
func TestOutboxRefusesAnUnknownPrecedence(t *testing.T) {
	o := NewOutbox(crisis(t), 1)
	for _, p := range []hotline.Precedence{hotline.Flash - 1, hotline.Routine + 1} {
		if err := o.Add(item(1, p)); hotline.CodeOf(err) != hotline.CodeHeader {
			t.Errorf("precedence %d: %v", p, err)
		}
	}
}

// Promise: after an attempt was given up, its late receipt still counts, and its late failure does
// not disturb the newer attempt.
func TestLateAnswers(t *testing.T) {
	terms := crisis(t)
	wait := hotline.Time(terms.NextPath.At(hotline.Flash))
	o := NewOutbox(terms, 2)
	mustAdd(t, o, item(1, hotline.Flash))
	first := o.Next(1)[0]
	second := o.Next(1 + wait)[0]
	for _, outcome := range []Outcome{Failed, Busy, Refused, Needed} {
		o.Answered(first, outcome, 2+wait)
		if o.InFlight() != 1 {
			t.Fatalf("late outcome %d ended the newer try", outcome)
		}
	}
	o.Answered(first, Receipted, 3+wait)
	if got := o.Next(4 + wait); len(got) != 0 || o.InFlight() != 0 {
		t.Fatalf("still sent after a late receipt: %+v", got)
	}
	o.Answered(second, Failed, 5+wait)
	if at, ok := o.Wake(5 + wait); !ok || at != 3+wait+durationToMillis(SettleWait) {
		t.Fatalf("the receipt's wait was disturbed: %d", at)
	}
	o.Settle(first.ID)
	o.Answered(second, Receipted, 6+wait)
	if o.Outstanding() != 0 {
		t.Fatal("an answer brought a settled item back")
	}
}

// Promise: when a connection is lost, its statements in flight go by another path at once; when it
// returns, failed statements are due at once.
func TestPathsComeAndGo(t *testing.T) {
	o := NewOutbox(crisis(t), 2)
	mustAdd(t, o, item(1, hotline.Routine), item(2, hotline.Routine))
	for _, a := range o.Next(1) {
		if a.Path != 0 {
			t.Fatalf("first try by path %d", a.Path)
		}
	}
	o.PathFailed(0, 2)
	got := o.Next(2)
	if len(got) != 2 || got[0].Path != 1 || got[1].Path != 1 || got[0].Sequence != 1 {
		t.Fatalf("after the loss: %+v", got)
	}
	mustAdd(t, o, item(3, hotline.Routine))
	if a := o.Next(3); len(a) != 1 || a[0].Path != 1 {
		t.Fatalf("a new item while path 0 is avoided: %+v", a)
	}
	o.PathFailed(1, 4) // without another path there is no immediate retry
	if got := o.Next(4); len(got) != 0 {
		t.Fatalf("hammering with no path left: %+v", got)
	}
	o.PathOpened(1, 5)
	got = o.Next(5)
	if len(got) != 3 || got[0].Path != 1 || got[0].Sequence != 1 || got[2].Sequence != 3 {
		t.Fatalf("after the return: %+v", got)
	}
}

// Promise: first attempts go by the path of the last receipt. After a receipt, waits begin from the
// shortest again.
func TestWhatWorkedIsTriedFirst(t *testing.T) {
	o := NewOutbox(crisis(t), 3)
	it := item(1, hotline.Routine)
	it.ID = hotline.ID{31: 1} // no jitter
	mustAdd(t, o, it)
	now := hotline.Time(1)
	for range 11 {
		o.Answered(o.Next(now)[0], Failed, now)
		now, _ = o.Wake(now)
	}
	o.Answered(o.Next(now)[0], Failed, now)
	now++
	o.PathOpened(2, now)
	a := o.Next(now)
	if len(a) != 1 {
		t.Fatal("not due at once")
	}
	o.Answered(a[0], Failed, now)
	if at, _ := o.Wake(now); at-now != durationToMillis(RetryFirst) {
		t.Fatalf("pause of %d ms after the line came back", at-now)
	}
	now, _ = o.Wake(now)
	a = o.Next(now)
	o.Answered(a[0], Receipted, now)
	mustAdd(t, o, item(2, hotline.Routine))
	if b := o.Next(now); len(b) != 1 || b[0].Path != a[0].Path || b[0].Path == 0 {
		t.Fatalf("receipt by path %d, then %+v", a[0].Path, b)
	}
}

// Promise: first attempts go to the peer's leader unless its path has just failed. An impossible
// path changes nothing.
func TestFirstTriesGoToTheLeader(t *testing.T) {
	o := NewOutbox(crisis(t), 3)
	now := hotline.Time(1_000)
	try := func(sequence uint64) int {
		t.Helper()
		mustAdd(t, o, item(sequence, hotline.Flash))
		got := o.Next(now)
		if len(got) != 1 {
			t.Fatalf("%+v", got)
		}
		o.Answered(got[0], Receipted, now)
		o.Settle(got[0].ID)
		return got[0].Path
	}
	o.Prefer(2, now)
	if p := try(1); p != 2 {
		t.Errorf("the leader is at path 2, tried was %d", p)
	}
	o.Prefer(7, now)
	o.Prefer(-1, now)
	if p := try(2); p != 2 {
		t.Errorf("a path that is none was taken: tried was %d", p)
	}
	o.PathFailed(1, now)
	o.Prefer(1, now)
	if p := try(3); p == 1 {
		t.Error("a path that has just failed was preferred")
	}
}

// Promise: a clock that steps back delays nothing.
func TestClockStepsBack(t *testing.T) {
	terms := crisis(t)
	wait := hotline.Time(terms.NextPath.At(hotline.Flash))
	o := NewOutbox(terms, 1)
	mustAdd(t, o, item(1, hotline.Flash))
	now := hotline.Time(100_000_000)
	o.Next(now)
	now -= 86_400_000
	if at, ok := o.Wake(now); !ok || at != now+wait {
		t.Fatalf("wakes at +%d after the step", at-now)
	}
	if got := o.Next(now + wait); len(got) != 1 {
		t.Fatal("not sent again in its time")
	}
}

func TestOutcomeOf(t *testing.T) {
	for _, c := range []struct {
		a    *Answer
		err  error
		want Outcome
	}{
		{nil, errors.New("cut"), Failed},
		{&Answer{Receipt: []byte{1}}, nil, Receipted},
		{&Answer{}, nil, Refused}, // accepted, but without a receipt nothing is proved
		{&Answer{Code: hotline.CodeNeed, Need: &Need{}}, nil, Needed},
		{&Answer{Code: hotline.CodeBusy}, nil, Busy},
		{&Answer{Code: hotline.CodeNotLeader}, nil, Busy},
		{&Answer{Code: hotline.CodeUnknown}, nil, Busy},
		{&Answer{Code: hotline.CodeTender}, nil, Refused},
		{&Answer{Code: "a-later-code"}, nil, Refused},
	} {
		if got := OutcomeOf(c.a, c.err); got != c.want {
			t.Errorf("%+v, %v: outcome %d, want %d", c.a, c.err, got, c.want)
		}
	}
}

// outboxModel drives an Outbox with random events and checks its promises after each step.
type outboxModel struct {
	o     *Outbox
	terms hotline.Terms
	paths int
	now   hotline.Time
	next  uint64
	live  map[hotline.ID]flight // in flight by the model's own account
	old   []Attempt
	all   map[hotline.ID]bool
}

type flight struct {
	Attempt // the newest
	until   hotline.Time
	asked   map[int]bool // by path
}

func (m *outboxModel) expire() {
	for id, f := range m.live {
		if f.until <= m.now {
			delete(m.live, id)
		}
	}
}

// send runs Next and checks its attempts.
func (m *outboxModel) send(t *rapid.T) []Attempt {
	m.expire()
	got := m.o.Next(m.now)
	for i, a := range got {
		if i > 0 && got[i-1].Precedence > a.Precedence {
			t.Fatalf("%s after %s", a.Precedence, got[i-1].Precedence)
		}
		f, there := m.live[a.ID]
		if there && f.asked[a.Path] {
			t.Fatalf("item %d is in flight twice to node %d", a.Sequence, a.Path)
		}
		if a.Path < 0 || a.Path >= m.paths || !m.all[a.ID] {
			t.Fatalf("attempt %+v of an unknown item or path", a)
		}
		if !there {
			f = flight{until: m.now + hotline.Time(m.terms.NextPath.At(a.Precedence)), asked: map[int]bool{}}
		}
		f.Attempt, f.asked[a.Path] = a, true
		m.live[a.ID] = f
		m.old = append(m.old, a)
	}
	lanes := [5]int{}
	for _, f := range m.live {
		lanes[f.Precedence]++
	}
	for p := hotline.Flash; p <= hotline.Routine; p++ {
		if lanes[p] > laneShare[p-1] {
			t.Fatalf("%d of %s in flight", lanes[p], p)
		}
	}
	return got
}

func (m *outboxModel) step(t *rapid.T) {
	switch rapid.IntRange(0, 7).Draw(t, "event") {
	case 0, 1:
		for range rapid.IntRange(1, 30).Draw(t, "n") {
			m.next++
			it := item(m.next, hotline.Precedence(rapid.IntRange(1, 4).Draw(t, "precedence")))
			mustAdd(t, m.o, it, it)
			m.all[it.ID] = true
		}
	case 2, 3:
		if len(m.old) > 0 {
			a := rapid.SampledFrom(m.old).Draw(t, "attempt")
			outcome := Outcome(rapid.IntRange(1, 6).Draw(t, "outcome"))
			m.expire()
			m.o.Answered(a, outcome, m.now)
			if f, there := m.live[a.ID]; there && (f.Try == a.Try || outcome == Receipted) {
				delete(m.live, a.ID)
			}
		}
	case 4:
		if len(m.old) > 0 {
			id := rapid.SampledFrom(m.old).Draw(t, "settled").ID
			m.o.Settle(id)
			delete(m.live, id)
			delete(m.all, id)
		}
	case 5:
		path := rapid.IntRange(0, m.paths-1).Draw(t, "path")
		if rapid.Bool().Draw(t, "opens") {
			m.o.PathOpened(path, m.now)
			break
		}
		m.o.PathFailed(path, m.now)
		for id, f := range m.live {
			if f.Path == path {
				delete(m.live, id)
			}
		}
	case 6:
		m.now += hotline.Time(rapid.IntRange(0, 700_000).Draw(t, "ms"))
	case 7:
		m.untilWake(t)
	}
}

// untilWake moves the clock to the time of Wake and checks that work is due then.
func (m *outboxModel) untilWake(t *rapid.T) {
	m.send(t)
	at, ok := m.o.Wake(m.now)
	if !ok {
		if m.o.Outstanding() > 0 {
			t.Fatalf("%d outstanding and nothing to wait for", m.o.Outstanding())
		}
		return
	}
	if at <= m.now {
		t.Fatal("Next left something undone")
	}
	m.now = at - 1
	if got := m.send(t); len(got) != 0 {
		t.Fatalf("%d sent a millisecond before Wake", len(got))
	}
	m.now = at
	if got := m.send(t); len(got) == 0 {
		if next, ok := m.o.Wake(m.now); ok && next <= m.now {
			// the other nodes have been lost since
			t.Fatal("nothing to do at Wake")
		}
	}
}

// Promises under every order of events: no item is in flight twice to one node, no lane exceeds its
// share, FLASH goes first, Wake is exact, and in the end every item is offered and settled.
func TestOutboxUnderRandomEvents(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &outboxModel{terms: crisis(t), paths: rapid.IntRange(1, 5).Draw(t, "paths"), now: 1_000_000,
			live: map[hotline.ID]flight{}, all: map[hotline.ID]bool{}}
		m.o = NewOutbox(m.terms, m.paths)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			m.step(t)
			m.send(t)
			if m.o.Outstanding() != len(m.all) {
				t.Fatalf("%d outstanding, want %d", m.o.Outstanding(), len(m.all))
			}
		}
		for round := 0; len(m.all) > 0; round++ {
			if round > 100_000 {
				t.Fatalf("%d items are never offered", len(m.all))
			}
			for id := range m.live {
				m.o.Settle(id)
				delete(m.live, id)
				delete(m.all, id)
			}
			if at, ok := m.o.Wake(m.now); ok {
				m.now = at
			}
			m.send(t)
		}
	})
}

// Promise: an answer that is the first thing to see a step of the clock keeps its whole wait.
func TestAnswerAfterTheClockSteppedBack(t *testing.T) {
	o := NewOutbox(crisis(t), 1)
	mustAdd(t, o, item(1, hotline.Flash))
	const before, now = 100_000_000, 5_000
	o.Answered(o.Next(before)[0], Receipted, now)
	if at, _ := o.Wake(now); at != now+durationToMillis(SettleWait) {
		t.Errorf("wakes at +%d", at-now)
	}
}

// Promise: a peer may remove a node while a statement is on its way there. Late news of that node
// crashes nothing, and the statement goes to a node that remains.
func TestDeliveryOutlivesARemovedNode(t *testing.T) {
	for _, outcome := range []Outcome{Failed, Receipted, Needed, Busy, Refused} {
		o := NewOutbox(crisis(t), 2)
		o.Prefer(1, 0)
		mustAdd(t, o, item(1, hotline.Flash))
		attempt := o.Next(0)[0]
		o.Configure(crisis(t), 1)
		for _, unknown := range []int{-1, attempt.Path} {
			o.PathFailed(unknown, 0)
			o.PathOpened(unknown, 0)
		}
		o.Answered(attempt, outcome, 0)
		at, _ := o.Wake(0)
		if again := o.Next(at); len(again) != 1 || again[0].Path != 0 {
			t.Errorf("after outcome %d: %+v", outcome, again)
		}
	}
}

// Promise: a new statement is due at once. If the peer's node first needs documents, the statement
// follows them to that same node.
func TestStatementFollowsItsDocuments(t *testing.T) {
	const now = 1000
	o := NewOutbox(crisis(t), 3)
	mustAdd(t, o, item(1, hotline.Flash))
	if at, ok := o.Wake(now); !ok || at != now {
		t.Errorf("a new statement is due at %d, %t", at, ok)
	}
	first := o.Next(now)[0]
	o.Answered(first, Needed, now)
	if again := o.Next(now); len(again) != 1 || again[0].Path != first.Path {
		t.Errorf("%+v follows %+v", again, first)
	}
}

// Promise: an exchange that ends with an error, or without an answer, never counts as a receipt.
func TestBrokenExchangeIsNoReceipt(t *testing.T) {
	if outcome := OutcomeOf(&Answer{Receipt: []byte{1}}, errors.New("cut off")); outcome != Failed {
		t.Errorf("with an error: outcome %d", outcome)
	}
	if outcome := OutcomeOf(nil, nil); outcome != Failed {
		t.Errorf("without an answer: outcome %d", outcome)
	}
}
