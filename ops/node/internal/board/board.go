// Package board keeps a node's list of what needs a person. It gathers the facts from the ledger
// and the log, and has package attention make the list. Once a second it looks for items that need
// a page which the ledger does not ask for. Start with [Board].
//
// Every node keeps its own board. So a desk rings also if it is connected to a follower, and a new
// leader needs only to know which pages have gone out (package pager).
//
// An officer who has telephoned a silent peer can pause the reminders about that peer. That is
// called a take. Each node keeps the newest take for each peer in attention.json, and passes it to
// the others in its readiness report. Takes do not go through Raft, because a node of an older
// version stops at a command that it does not know. They would then be unusable during an upgrade,
// and would prevent a downgrade. If a take is lost, an officer is only paged once more.
package board

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// SharedFile, in the data directory, holds attention.Shared.
const SharedFile = "attention.json"

// Config is what a Board needs.
type Config struct {
	DataDir  string
	Store    *store.Store
	Keys     *keyring.Keyring
	Log      *slog.Logger
	Clock    *group.SteadyClock
	Pulse    *group.PulseMonitor
	Officers func() []*hotline.Officer
	HitPause time.Duration
	Notify   func([]ledger.Effect) // tells the desks that watch this node

	ListsLost func(*ledger.State) []attention.ListsLost

	LacksLeader, LacksClockQuorum func() bool
	Loss                          attention.Loss // set at the first start after a recovery that began a new log
}

// Board is safe for concurrent use.
type Board struct {
	Config
	due chan struct{}

	reading    sync.Mutex // held while the log is read
	setbacks   setbacks
	amendments amendments
	rootKeys   rootKeys
	cases      cases
	live       liveCases
	leads      attention.Leads
	floodLists map[hotline.ID]bool

	saving sync.Mutex // held while shared is changed and saved

	mu     sync.Mutex // guards the fields below, and is never held during I/O
	shared attention.Shared
	recent []attention.Setback
	news   []ready.Amendment
	calls  []attention.Call
	steps  []attention.CaseStep
	files  map[hotline.CaseID]*casefile.File
	fault  error // why the log could not be read

	leaderless bool
	loneCalls  []attention.Call
}

// Open returns the board of a node.
func Open(c Config) *Board {
	b := &Board{Config: c, due: make(chan struct{}, 1), setbacks: setbacks{store: c.Store},
		cases: cases{store: c.Store, keys: c.Keys}, rootKeys: rootKeys{store: c.Store},
		amendments: amendments{store: c.Store, recent: map[uint64]*ready.Amendment{},
			recoveries: map[hotline.Party]hotline.Time{}}}
	b.setbacks.open = b.cases.open
	raw, err := os.ReadFile(filepath.Join(c.DataDir, SharedFile))
	if err == nil {
		err = json.Unmarshal(raw, &b.shared)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.Log.Warn("the list of taken items cannot be read, so they may page again", "why", err)
	}
	b.merge(attention.Shared{Since: b.Now(), AdmissionsSince: b.Now(), Loss: c.Loss})
	return b
}

// Now returns the time of the node's clock.
func (b *Board) Now() hotline.Time { return hotline.TimeOf(b.Clock.Now()) }

// Items returns the list as of now. The caller passes the findings, which only it may know.
func (b *Board) Items(findings []ready.Finding) []attention.Item {
	items, _ := b.list(findings)
	return items
}

// list returns the items, and the facts from which they follow.
func (b *Board) list(findings []ready.Finding) (items []attention.Item, f *attention.Facts) {
	b.reading.Lock()
	defer b.reading.Unlock()
	b.readLog()
	f = &attention.Facts{Officers: b.Officers(), Findings: findings, HitPause: group.Millis(b.HitPause),
		Recoveries: b.amendments.recoveries, Leads: &b.leads, FloodLists: b.floodLists,
		TimeUnproven: b.LacksClockQuorum()}
	b.mu.Lock()
	f.Leaderless = b.leaderless
	f.Setbacks, f.Shared, f.Amendments, f.Steps, f.Files = b.recent, b.shared.Trusted(f.Officers), b.news, b.steps, b.files
	b.mu.Unlock()
	b.Store.View(func(s *ledger.State) {
		now, jumped := b.Clock.NowAndJumps()
		f.State, f.Now, f.Jumped = s, hotline.TimeOf(now), group.Millis(jumped)
		f.ListsLost = b.ListsLost(s)
		items = attention.List(f)
	})
	return items, f
}

func (b *Board) readLog() {
	err := b.setbacks.read(b.Now())
	b.setbacks.noticeDroppedDrafts(b.Now())
	b.floodLists = b.cases.findFloodLists(b.setbacks.drafts, b.floodLists)
	b.setbacks.noticeUnanswerable(b.Now())
	news, newsErr := b.amendments.read(b.Now())
	newsErr = cmp.Or(newsErr, b.rootKeys.read(b.Now()))
	casesErr := b.cases.read()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.recent, b.news, b.fault = b.setbacks.list, news, cmp.Or(err, newsErr, casesErr)
	b.steps, b.files = b.cases.steps, b.cases.files
}

// Amendments returns the versions of the convention that have arrived lately or are not in force
// yet, at most a second old.
func (b *Board) Amendments() []ready.Amendment {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.news
}

// Alarm returns a text for the readiness report while rejects may be missing from the list.
func (b *Board) Alarm() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.fault == nil {
		return ""
	}
	return fmt.Sprintf("this node cannot tell which statements were rejected, which amendments are new, "+
		"or what a case needs next: %v", b.fault)
}

// Calls returns the open pages beyond the ladders, which the leader sends. They are at most a
// second old.
func (b *Board) Calls() []attention.Call {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.calls
}

// CallsWithoutLeader returns the pages that this node sends because it has no leader.
func (b *Board) CallsWithoutLeader() []attention.Call {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.loneCalls
}

// Due signals that a page among Calls has become due.
func (b *Board) Due() <-chan struct{} { return b.due }

// leaderWait is how long a node waits for a leader before it pages by itself.
const leaderWait hotline.Time = 60_000

// Run keeps Calls, CallsWithoutLeader and LiveCases up to date until ctx ends.
func (b *Board) Run(ctx context.Context) {
	var usual, lone attention.Schedule
	var jumped hotline.Time
	loop := b.Pulse.Watch("the list of what needs a person")
	defer loop.End()
	wasComplete := false
	for led := b.Now(); timing.SleepToSecond(ctx); {
		loop.Turn()
		if !wasComplete {
			loop.Wait() // after a start or a replay there may be years of the log to read
		}
		wasComplete = b.Store.Complete() == nil
		items, f := b.list(nil)
		if f.Jumped != jumped { // the times of the earlier pages mean nothing now
			usual, lone = attention.Schedule{}, attention.Schedule{}
			led, jumped = led+f.Jumped-jumped, f.Jumped
			b.merge(attention.Shared{}) // drops the takes that are now in the future
		}
		var calls, loneCalls, due []attention.Call
		if f.Leaderless {
			loneCalls, due = lone.Update(attention.WithoutLeader(items), f.Now)
		} else {
			calls, due = usual.Update(items, f.Now)
			lone = attention.Schedule{}
		}
		if !b.LacksLeader() {
			led = f.Now
		}
		b.mu.Lock()
		b.calls, b.loneCalls, b.leaderless = calls, loneCalls, f.Now-led >= leaderWait
		b.mu.Unlock()
		if len(due) > 0 {
			timing.Wake(b.due)
			b.Notify(pageEffects(due, f.Now))
		}
		// One call reads only some of the cases in doubt, and a desk that asked after a start would
		// be told of the others. A case that is read while history is missing would stay listed.
		if wasComplete {
			b.LiveCases()
		}
	}
}

// pageEffects returns the events for the desks. Those of drafts, hits and suspensions are left out,
// because the ledger has announced them, and a desk rings for them by itself.
func pageEffects(due []attention.Call, now hotline.Time) (list []ledger.Effect) {
	for _, c := range due {
		if e := c.Effect(); c.Item.Cause != desk.CauseDraft && !e.ID.IsZero() {
			e.Time = now
			list = append(list, e)
		}
	}
	return list
}

// Take records that an officer has telephoned a peer. It refuses if we wait for nothing from it.
func (b *Board) Take(by string, r *desk.TakeRequest) (*desk.TakeView, error) {
	now := b.Now()
	t := attention.Take{Peer: r.Peer, By: by, At: now, Seen: now}
	for _, o := range b.Officers() {
		if o.Name == by {
			t.Key = o.Key.ID().String()
		}
	}
	if r.Seen != 0 {
		t.Seen = min(r.Seen, now)
	}
	v := &desk.TakeView{Until: now + attention.TakenFor}
	items, f := b.list(nil)
	var inTime uint64
	var call attention.LossCall
	for _, it := range items {
		switch {
		case it.Duty.Peer != r.Peer || it.AwaitedSince == 0 || it.AwaitedSince > t.Seen:
		case it.Step == desk.StepWait:
			inTime++
		default:
			v.Count++
			call.Generation = max(call.Generation, it.Generation)
		}
	}
	if t.OnlyLate = v.Count > 0; !t.OnlyLate {
		v.Count = inTime
	}
	if v.Count == 0 {
		return nil, hotline.Refuse(hotline.CodeNotOwed, "no statement waits for %s to receive or acknowledge it", r.Peer)
	}
	b.Log.Warn("an officer has telephoned a peer, so its items pause", "officer", by, "peer", r.Peer, "items", v.Count)
	news := attention.Shared{Takes: []attention.Take{t}, Loss: f.Shared.Loss.Without(r.Peer)}
	if call.Take = t; call.Generation != 0 {
		news.LossCalls = []attention.LossCall{call}
	}
	b.merge(news)
	return v, nil
}

// Shared returns what the nodes share, as far as it is trusted.
func (b *Board) Shared() attention.Shared {
	officers := b.Officers()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.shared.Trusted(officers)
}

// Report returns what this node shares with the others.
func (b *Board) Report() json.RawMessage {
	b.mu.Lock()
	defer b.mu.Unlock()
	raw, _ := json.Marshal(b.shared) // plain data
	return raw
}

// Learn takes in what the other nodes have reported. An older node reports nothing.
func (b *Board) Learn(reports []ready.Node) {
	for _, r := range reports {
		var other attention.Shared
		if json.Unmarshal(r.Attention, &other) == nil {
			b.merge(other)
		}
	}
}

// merge adds to what the nodes share, saves it, and tells the desks of new takes.
func (b *Board) merge(other attention.Shared) {
	b.saving.Lock()
	defer b.saving.Unlock()
	b.mu.Lock()
	before := b.shared
	after := before.Merge(other, b.Now())
	b.shared = after
	b.mu.Unlock()
	if after.Equal(before) {
		return
	}
	for _, t := range after.TakesNotIn(before) {
		b.Notify([]ledger.Effect{{Type: ledger.Stop, Peer: t.Peer, Time: t.At, Duty: hotline.DutyAwait,
			Text: "taken by " + t.By}})
	}
	if err := keys.Replace(filepath.Join(b.DataDir, SharedFile), b.Report(), 0o600); err != nil {
		b.Log.Error("the list of taken items cannot be saved, so they may page again after a restart", "why", err)
	}
}
