// Package world runs a network of parties on virtual time, and lets a test plan acts and faults in
// it. Start at [New] and [World]. faults.go has the faults, channels.go the channels that page, and
// desks.go the officers' sessions.
//
// Its tests are the night game, which night_test.go explains. The tests of testnet/virtual use the
// package too.
package world

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/invariants"
)

// World is a network of parties in one testing/synctest bubble: unmodified daemons with Raft and
// QUIC, in-memory packets, and files in a directory. During hours without a deadline or an action,
// all clocks jump forward together, as if every machine had been suspended, so a month takes only
// as long as its events.
type World struct {
	T         *testing.T
	rng       *rand.Rand // for the plan only: goroutines are not seeded
	Net       *packets
	Dir       string
	End       hotline.Time
	ahead     atomic.Int64 // lead of the nodes' clocks over the bubble's clock, in nanoseconds
	busy      atomic.Int64 // running acts
	witnesses bool         // nodes hold the witness keys
	// OnReceived, if set, is called once for each statement that a party receives.
	OnReceived func(*Party, *desk.Event)
	// Stride, if set, limits a skip, for a test of timers that are no clocks of a ledger.
	Stride     time.Duration
	BeforeSkip func() // if set, it is called before time is skipped
	acts       sync.WaitGroup
	plan       []*act
	Parties    []*Party
	History    runHistory
	Skipped    time.Duration // skipped part of the nodes' time
	Awake      time.Duration // remaining part of the nodes' time
}

// act is a planned act of an officer or a fault, with its time.
type act struct {
	at hotline.Time
	do func()
}

// Party is one party with its keys, nodes and history.
type Party struct {
	*hotlinetest.Party
	World  *World
	Subnet byte // in addresses
	Seats  []*Seat
	Listed []hotline.Node // as listed in its directories
	Skew   atomic.Int64   // how far the clocks of its nodes are ahead, in milliseconds

	mu      sync.Mutex
	seen    map[hotline.ID]bool // received statements for which an officer has a plan
	Outages []Outage
	Failing atomic.Bool // one of its nodes has a fault now
	Leaders []Leadership
	Pages   []SentPage // those that a waking channel has taken
	sockets int        // opened by desks so far
}

// Outage is a time without a leader. From is its beginning, To the time at which a new leader began
// to act; 0: none has.
type Outage struct{ From, To hotline.Time }

// Leadership is the moment at which a node began to lead.
type Leadership struct {
	Node string
	From hotline.Time
}

// Seat is the slot of one node, which may be stopped.
type Seat struct {
	Config  *config.Config
	mu      sync.Mutex
	node    *node.Node
	cancel  context.CancelFunc
	broken  map[string]Breakage // by page channel
	Skew    time.Duration       // how far its clock is ahead of its party's, from its next start on
	Runs    []Run
	refused string                   // the officer whose pages from this node are refused
	loops   map[string]chan struct{} // that have turned, by name; closed or nil unless frozen
}

// Run is a time in which a node ran. To is 0 while it does.
type Run struct{ From, To hotline.Time }

var Passphrase = []byte("only for a virtual network")

// New returns a world with one party for each number of nodes in sizes. Suite 0 is that of
// [hotlinetest.Draft]. It must be called inside the bubble.
func New(t *testing.T, dir string, seed uint64, terms hotline.Terms, suite uint64, witnesses bool, sizes ...int) *World {
	w := &World{T: t, Dir: dir, rng: rand.New(rand.NewPCG(seed, 0)), Net: newPackets(), witnesses: witnesses}
	start := hotlinetest.Epoch.Std().Add(24 * time.Hour)
	w.ahead.Store(int64(time.Until(start)))
	var all []*hotlinetest.Party
	for i := range sizes {
		p := &Party{Party: hotlinetest.NewParty(hotline.Party([]byte{'X', byte('A' + i)}), "virtual"),
			World: w, Subnet: byte(i + 1), seen: map[hotline.ID]bool{}}
		w.Parties, all = append(w.Parties, p), append(all, p.Party)
	}
	docs := filepath.Join(dir, "documents")
	w.Must(os.Mkdir(docs, 0o700))
	draft := hotlinetest.Draft(terms, all...)
	draft.Suite = cmp.Or(suite, draft.Suite)
	w.writeConvention(hotlinetest.Amend(nil, draft, all...))
	for i, p := range w.Parties {
		page := p.Page(1)
		page.Nodes = page.Nodes[:sizes[i]]
		for j := range page.Nodes {
			page.Nodes[j].Addr = fmt.Sprintf("10.0.%d.%d:4870", p.Subnet, j+1)
		}
		p.Listed = page.Nodes
		p.writeDirectory()
		for _, n := range page.Nodes {
			p.Seats = append(p.Seats, &Seat{Config: p.configure(n, docs, sizes[i])})
		}
	}
	return w
}

func (w *World) writeConvention(c *hotline.SignedConvention) {
	w.Must(os.WriteFile(filepath.Join(w.Dir, "documents", fmt.Sprintf("convention-%d.cbor", c.Version)), c.Raw, 0o600))
}

func (p *Party) writeDirectory() {
	page := p.Page(1)
	page.Nodes = p.Listed
	path := filepath.Join(p.World.Dir, "documents", fmt.Sprintf("directory-%s-1.cbor", p.Code))
	p.World.Must(os.WriteFile(path, p.SignDirectory(page), 0o600))
}

// MakeGuest rewrites the documents, so that the last party takes part only from a time on. Call it
// before the nodes start. It also returns the amendment by which that party leaves again. A new log
// takes no directory of a party that is known to leave, so publish that when the nodes run.
func (w *World) MakeGuest(from, until hotline.Time) (guest *Party, leave []byte) {
	var all []*hotlinetest.Party
	for _, p := range w.Parties {
		all = append(all, p.Party)
	}
	guest, hosts := w.Parties[len(all)-1], all[:len(all)-1]
	agreed := guest.Convention.Convention
	amend := func(before *hotline.SignedConvention, from hotline.Time, parties []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(agreed.Terms, parties...)
		c.Suite, c.ValidFrom = agreed.Suite, from
		if before != nil {
			c.Version, c.Previous = before.Version+1, before.Hash
		}
		return hotlinetest.Amend(before, c, parties...)
	}
	first := amend(nil, agreed.ValidFrom, hosts)
	second := amend(first, from, all)
	w.writeConvention(first)
	w.writeConvention(second)
	for _, p := range w.Parties {
		p.writeDirectory()
	}
	return guest, amend(second, until, hosts).Raw
}

func (p *Party) configure(n hotline.Node, docs string, size int) *config.Config {
	dir := filepath.Join(p.World.Dir, n.Name)
	p.World.Must(os.Mkdir(dir, 0o700))
	put := func(purpose string, b []byte, err error) {
		p.World.Must(err)
		p.World.Must(keys.Write(filepath.Join(dir, purpose+".key"), b))
	}
	purposes := map[string]*keys.Private{"tls": p.Nodes[n.Name], "log": p.Log, "service": p.Service}
	if p.World.witnesses {
		purposes[keys.PurposeWitness], purposes[keys.PurposeWitnessPQ] = p.Witness, p.WitnessPQ
	}
	for purpose, k := range purposes {
		b, err := k.Encrypt(purpose, Passphrase, keys.TestnetCost())
		put(purpose, b, err)
	}
	b, err := p.Sealing.Encrypt("sealing", Passphrase, keys.TestnetCost())
	put("sealing", b, err)
	c := config.Default()
	c.Party, c.Node, c.Data, c.Listen, c.Documents, c.Keys.Dir = string(p.Code), n.Name, filepath.Join(dir, "data"), n.Addr, docs, dir
	c.Group.Heartbeat, c.Group.Election = config.Duration{Duration: time.Second}, config.Duration{Duration: time.Second}
	c.Backups = config.BackupsElsewhere // a world lasts for months, and takes none
	if size > 1 {
		p.World.Must(node.Found(c))
	}
	return c
}

func (w *World) Must(err error) {
	if err != nil {
		w.T.Fatal(err)
	}
}

func (w *World) Clock() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

func (w *World) Now() hotline.Time { return hotline.TimeOf(w.Clock()) }

func (p *Party) clock() time.Time {
	return p.World.Clock().Add(time.Duration(p.Skew.Load()) * time.Millisecond)
}

// Start runs a node and records the events for its desks.
func (p *Party) Start(s *Seat) {
	skew := s.Skew
	n, err := node.Open(s.Config,
		node.Options{Passphrase: Passphrase, Logger: slog.New(&listener{p: p, seat: s, node: s.Config.Node}),
			Now:    func() time.Time { return p.clock().Add(skew) },
			Listen: p.World.Net.Listen, DialPages: p.dialPages(s), Turned: s.turned,
			Fatal: func(err error) { p.World.T.Errorf("%s must stop: %v", s.Config.Node, err) }})
	p.World.Must(err)
	ctx, cancel := context.WithCancel(context.Background())
	s.mu.Lock()
	s.node, s.cancel = n, cancel
	s.Runs = append(s.Runs, Run{From: p.World.Now()})
	s.mu.Unlock()
	p.World.History.Note(p.World.Now(), "%s is started", s.Config.Node)
	p.World.acts.Go(func() {
		_ = n.Handle(ctx, p.anybody(), &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			p.hear(s.Config.Node, r.Event)
			return nil
		})
	})
}

// Stop closes a node. A lost node sends no notice to the others.
func (p *Party) Stop(s *Seat, lost bool) {
	s.mu.Lock()
	n, cancel := s.node, s.cancel
	if n != nil {
		s.Runs[len(s.Runs)-1].To = p.World.Now()
	}
	s.node = nil
	s.mu.Unlock()
	if n == nil {
		return
	}
	p.World.History.Note(p.World.Now(), "%s is stopped; lost: %v", s.Config.Node, lost)
	p.World.Net.silence(s.Config.Listen, lost)
	cancel()
	if err := n.Close(); err != nil && !lost {
		p.World.T.Errorf("close %s: %v", s.Config.Node, err)
	}
	p.World.Net.silence(s.Config.Listen, false)
}

func (s *Seat) Running() *node.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.node
}

// Leader returns the seat that leads; nil if none does.
func (p *Party) Leader() *Seat {
	if s, n := p.newestLeader(); n != nil && p.Status(n).Role == "leader" {
		return s
	}
	return nil
}

// newestLeader returns the node that began to lead last, if it runs. It may have lost its quorum.
func (p *Party) newestLeader() (*Seat, *node.Node) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.Seats {
		if len(p.Leaders) > 0 && s.Config.Node == p.Leaders[len(p.Leaders)-1].Node {
			return s, s.Running()
		}
	}
	return nil, nil
}

// figures returns two metrics of a node: whether it leads, and when its group's next timer is due.
func figures(n *node.Node) (leads bool, next hotline.Time) {
	families, err := n.Registry().Gather()
	if err != nil {
		panic(err)
	}
	for _, f := range families {
		switch f.GetName() {
		case "hotline_leader":
			leads = f.Metric[0].GetGauge().GetValue() == 1
		case "hotline_next_clock_seconds":
			next = hotline.Time(f.Metric[0].GetGauge().GetValue()*1000 + 0.5)
		}
	}
	return leads, next
}

// Down records the beginning of a time without a leader.
func (p *Party) Down() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Outages = append(p.Outages, Outage{From: p.World.Now()})
}

// up records that a leader acts.
func (p *Party) up(node string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Leaders = append(p.Leaders, Leadership{node, p.World.Now()})
	if len(p.Seats) > 1 {
		p.World.hold(12 * time.Second) // it may hand over, and it takes up the pages
	}
	for i := range p.Outages {
		if p.Outages[i].To == 0 {
			p.Outages[i].To = p.World.Now()
		}
	}
}

// hold skips no time for a while.
func (w *World) hold(d time.Duration) {
	w.busy.Add(1)
	w.acts.Go(func() {
		defer w.busy.Add(-1)
		time.Sleep(d)
	})
}

// Status returns the state of one node.
func (p *Party) Status(n *node.Node) (v *desk.StatusView) {
	_ = n.Handle(context.Background(), p.anybody(), &desk.Request{Status: &desk.StatusRequest{}},
		func(r *desk.Reply) error { v = r.Status; return nil })
	return v
}

func (p *Party) anybody() desk.Officer { return desk.Officer{Name: p.Name("A1"), Roles: hotline.Roles} }

// Ask sends a request to any node of the group that answers, for at most half a minute.
func (p *Party) Ask(r *desk.Request) (last *desk.Reply, err error) {
	err = errors.New("no node of the group runs")
	for try := range 30 {
		if n := p.Seats[try%len(p.Seats)].Running(); n != nil {
			ctx, cancel := context.WithTimeout(context.Background(), hotline.DeskExchange)
			err = n.Handle(ctx, p.anybody(), r, func(re *desk.Reply) error { last = re; return nil })
			cancel()
			switch hotline.CodeOf(err) {
			case "", hotline.CodeNotLeader, hotline.CodeUnknown, hotline.CodeInternal, hotline.CodeBusy:
			case hotline.CodeBehind, hotline.CodeNotFound:
				// of a node that still reads its log after a start
			default:
				return nil, err
			}
			if err == nil {
				return last, nil
			}
		}
		time.Sleep(time.Second)
	}
	return nil, fmt.Errorf("%w: %w", ErrGroupDown, err)
}

var ErrGroupDown = errors.New("the group answers nothing")

// At plans an act. Acts may run at the same time, and an act planned for the past runs at once.
func (w *World) At(t hotline.Time, do func()) {
	w.History.mu.Lock()
	defer w.History.mu.Unlock()
	i, _ := slices.BinarySearchFunc(w.plan, t, func(a *act, t hotline.Time) int { return int(a.at - t) })
	w.plan = slices.Insert(w.plan, i, &act{t, do})
}

func (w *World) nextAct() *act {
	w.History.mu.Lock()
	defer w.History.mu.Unlock()
	if len(w.plan) == 0 {
		return nil
	}
	return w.plan[0]
}

// Run moves the time to the end: acts run at their times, and quiet time is skipped.
func (w *World) Run(end hotline.Time) {
	for w.Now() < end {
		next := end
		if a := w.nextAct(); a != nil {
			next = min(next, a.at)
		}
		if next > w.Now() {
			w.Pass(next)
			continue
		}
		w.History.mu.Lock()
		a := w.plan[0]
		w.plan = w.plan[1:]
		w.History.mu.Unlock()
		w.busy.Add(1)
		w.acts.Go(func() {
			defer w.busy.Add(-1)
			a.do()
		})
	}
}

const (
	// Settle is the time for a group to finish the consequences of a clock or an act before time is
	// skipped.
	Settle = 3 * time.Second
	// approach is the time between the end of a skip and the next event: nodes check their clocks
	// every second.
	approach = 1200 * time.Millisecond
)

// Pass moves the time to until, or to the next clock of any group if that comes before.
func (w *World) Pass(until hotline.Time) {
	for waited := time.Duration(0); waited < Settle && w.unsettled(); waited += 100 * time.Millisecond {
		time.Sleep(100 * time.Millisecond)
	}
	if w.BeforeSkip != nil {
		w.BeforeSkip()
	}
	quiet := w.Net.Quiet() && w.busy.Load() == 0 // nothing moves until this goroutine waits again
	until = max(min(until, w.nextClock()), w.Now())
	left := time.Duration(until-w.Now()) * time.Millisecond
	if w.Stride > 0 {
		left = min(left, w.Stride)
	}
	if quiet && left > approach {
		skip := left - approach - time.Duration(w.rng.Int64N(int64(time.Second)))
		w.ahead.Add(int64(max(skip, 0)))
		w.Skipped += max(skip, 0)
	}
	time.Sleep(min(time.Duration(until-w.Now())*time.Millisecond+100*time.Millisecond, time.Second))
}

// unsettled reports whether an act is running or a statement is undelivered on an open line.
func (w *World) unsettled() bool {
	if w.busy.Load() > 0 {
		return true
	}
	for _, p := range w.Parties {
		_, n := p.newestLeader()
		if n == nil {
			continue
		}
		v := p.Status(n)
		for _, peer := range v.Peers {
			if v.Role == "leader" && peer.Outbox > 0 && peer.Link == desk.LinkUp && !w.Net.Severed(p.Subnet, w.Party(peer.Party).Subnet) {
				return true
			}
		}
	}
	return false
}

func (w *World) Party(code hotline.Party) *Party {
	i := slices.IndexFunc(w.Parties, func(p *Party) bool { return p.Code == code })
	return w.Parties[i]
}

// nextClock returns the time of the earliest clock that has not fired, over all groups with a
// leader.
func (w *World) nextClock() hotline.Time {
	next := w.End + w.End
	for _, p := range w.Parties {
		if _, n := p.newestLeader(); n != nil {
			if leads, at := figures(n); leads && at > 0 {
				next = min(next, at-hotline.Time(p.Skew.Load()))
			}
		}
	}
	return next
}

// Export exports the log of every node, and returns the longest log of each party with its
// directory.
func (w *World) Export() (invariants.Logs, []string) {
	logs, dirs := invariants.Logs{}, []string{}
	for _, p := range w.Parties {
		for _, s := range p.Seats {
			dir := filepath.Join(w.Dir, "exports", s.Config.Node)
			entries := p.ExportOf(s, dir)
			log, err := invariants.ReadLog(entries)
			w.Must(err)
			if err := invariants.CheckAgreement(logs[p.Code], log); err != nil {
				w.T.Errorf("%s: %v", s.Config.Node, err)
			}
			if len(log) > len(logs[p.Code]) {
				logs[p.Code] = log
				dirs = append(slices.DeleteFunc(dirs, func(d string) bool {
					return strings.HasPrefix(filepath.Base(d), string(p.Code))
				}), dir)
			}
		}
	}
	return logs, dirs
}

func (p *Party) ExportOf(s *Seat, dir string) (entries [][]byte) {
	var checkpoint, cosigned []byte
	err := s.Running().Handle(context.Background(), p.anybody(), &desk.Request{Export: &desk.ExportRequest{}}, func(r *desk.Reply) error {
		entries, checkpoint, cosigned = append(entries, r.Export.Entries...), r.Export.Checkpoint, r.Export.Cosigned
		return nil
	})
	p.World.Must(err)
	store, err := tlog.Open(dir + "-log")
	p.World.Must(err)
	defer store.Close()
	p.World.Must(store.Append(entries...))
	p.World.Must(export.WriteFullExport(dir, store, checkpoint, cosigned))
	return entries
}

// Close stops every node and ends every goroutine of the bubble.
func (w *World) Close() {
	var stopping sync.WaitGroup
	for _, p := range w.Parties {
		for _, s := range p.Seats {
			stopping.Go(func() { p.Stop(s, false) })
		}
	}
	stopping.Wait()
	w.acts.Wait()
	w.Net.Close()
}

// Roll returns a random number below n.
func (w *World) Roll(n int64) int64 {
	w.History.rolls.Lock()
	defer w.History.rolls.Unlock()
	return w.rng.Int64N(max(n, 1))
}

// Chance returns true with a probability in percent.
func (w *World) Chance(percent int64) bool { return w.Roll(100) < percent }

// AwaitActs waits until no act is running. Only run starts further ones.
func (w *World) AwaitActs() {
	for w.busy.Load() > 0 {
		time.Sleep(time.Second)
	}
}
