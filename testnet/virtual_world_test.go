package testnet_test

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
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/node"
	"example.org/hotline/ops/config"
	"example.org/hotline/testnet"
)

// world is a network of parties in one testing/synctest bubble: unmodified daemons with Raft and
// QUIC, in-memory packets, and files in a directory. During hours without a deadline or an action,
// all clocks jump forward together, as if every machine had been suspended, so a month takes only
// as long as its events.
type world struct {
	t         *testing.T
	rng       *rand.Rand // for the plan only: goroutines are not seeded
	net       *packets
	dir       string
	end       hotline.Time
	ahead     atomic.Int64 // lead of the nodes' clocks over the bubble's clock, in nanoseconds
	busy      atomic.Int64 // running acts
	witnesses bool         // nodes hold the witness keys
	unstaffed bool         // nobody answers statements unless the test does
	// stride, if set, limits a skip, for a test of timers that are no clocks of a ledger.
	stride     time.Duration
	beforeSkip func() // if set, it is called before time is skipped
	acts       sync.WaitGroup
	plan       []*act
	parties    []*party
	history    history
	skipped    time.Duration // skipped part of the nodes' time
	awake      time.Duration // remaining part of the nodes' time
}

// act is a planned act of an officer or a fault, with its time.
type act struct {
	at hotline.Time
	do func()
}

// party is one party with its keys, nodes and history.
type party struct {
	*hotlinetest.Party
	w     *world
	code  byte // in addresses
	seats []*seat
	nodes []hotline.Node // as listed in its directories
	skew  atomic.Int64   // how far the clocks of its nodes are ahead, in milliseconds

	mu      sync.Mutex
	seen    map[hotline.ID]bool // received statements for which an officer has a plan
	outages []outage
	failing atomic.Bool // one of its nodes has a fault now
	leaders []leadership
	pages   []sentPage // those that a waking channel has taken
	sockets int        // opened by desks so far
}

// outage is a time without a leader. From is its beginning, To the time at which a new leader began
// to act; 0: none has.
type outage struct{ From, To hotline.Time }

// leadership is the moment at which a node began to lead.
type leadership struct {
	node string
	from hotline.Time
}

// seat is the slot of one node, which may be stopped.
type seat struct {
	cfg    *config.Config
	mu     sync.Mutex
	node   *node.Node
	cancel context.CancelFunc
	broken map[string]breakage // by page channel
	skew   time.Duration       // how far its clock is ahead of its party's, from its next start on
}

var virtualPassphrase = []byte("only for a virtual network")

// virtualTerms returns the crisis terms with a final report due within days, so that a month has
// many of them, and with few tests of lines and watches.
func virtualTerms() hotline.Terms {
	t := hotlinetest.Terms("crisis")
	t.LineTest, t.WatchTest = (12 * time.Hour).Milliseconds(), (24 * time.Hour).Milliseconds()
	t.Final = (5 * 24 * time.Hour).Milliseconds()
	return t
}

// makeWorldOf returns a world with one party for each number of nodes in sizes. It must run inside
// the bubble.
func makeWorldOf(t *testing.T, dir string, seed uint64, terms hotline.Terms, witnesses bool, sizes ...int) *world {
	return makeWorldIn(t, dir, seed, terms, 0, witnesses, sizes...)
}

// makeWorldIn is makeWorldOf under a convention of a suite.
func makeWorldIn(t *testing.T, dir string, seed uint64, terms hotline.Terms, suite uint64, witnesses bool, sizes ...int) *world {
	w := &world{t: t, dir: dir, rng: rand.New(rand.NewPCG(seed, 0)), net: newPackets(), witnesses: witnesses}
	start := time.UnixMilli(int64(hotlinetest.Epoch)).Add(24 * time.Hour)
	w.ahead.Store(int64(time.Until(start)))
	var all []*hotlinetest.Party
	for i := range sizes {
		p := &party{Party: hotlinetest.NewParty(hotline.Party([]byte{'X', byte('A' + i)}), "virtual"),
			w: w, code: byte(i + 1), seen: map[hotline.ID]bool{}}
		w.parties, all = append(w.parties, p), append(all, p.Party)
	}
	docs := filepath.Join(dir, "documents")
	w.must(os.Mkdir(docs, 0o700))
	draft := hotlinetest.Draft(terms, all...)
	draft.Suite = cmp.Or(suite, draft.Suite)
	w.must(os.WriteFile(filepath.Join(docs, "convention-1.cbor"), hotlinetest.Amend(nil, draft, all...).Raw, 0o600))
	for i, p := range w.parties {
		page := p.Page(1)
		page.Nodes = page.Nodes[:sizes[i]]
		for j := range page.Nodes {
			page.Nodes[j].Addr = fmt.Sprintf("10.0.%d.%d:4870", p.code, j+1)
		}
		w.must(os.WriteFile(filepath.Join(docs, fmt.Sprintf("directory-%s-1.cbor", p.Code)), p.SignDirectory(page), 0o600))
		p.nodes = page.Nodes
		for _, n := range page.Nodes {
			p.seats = append(p.seats, &seat{cfg: p.configure(n, docs, sizes[i])})
		}
	}
	return w
}

func (p *party) configure(n hotline.Node, docs string, size int) *config.Config {
	dir := filepath.Join(p.w.dir, n.Name)
	p.w.must(os.Mkdir(dir, 0o700))
	put := func(purpose string, b []byte, err error) {
		p.w.must(err)
		p.w.must(keys.Write(filepath.Join(dir, purpose+".key"), b))
	}
	purposes := map[string]*keys.Private{"tls": p.Nodes[n.Name], "log": p.Log, "service": p.Service}
	if p.w.witnesses {
		purposes[keys.PurposeWitness], purposes[keys.PurposeWitnessPQ] = p.Witness, p.WitnessPQ
	}
	for purpose, k := range purposes {
		b, err := k.Encrypt(purpose, virtualPassphrase, keys.TestnetCost())
		put(purpose, b, err)
	}
	b, err := p.Sealing.Encrypt("sealing", virtualPassphrase, keys.TestnetCost())
	put("sealing", b, err)
	c := config.Default()
	c.Party, c.Node, c.Data, c.Listen, c.Documents, c.Keys.Dir = string(p.Code), n.Name, filepath.Join(dir, "data"), n.Addr, docs, dir
	c.Group.Heartbeat, c.Group.Election = config.Duration{Duration: time.Second}, config.Duration{Duration: time.Second}
	if size > 1 {
		p.w.must(node.Found(c))
	}
	return c
}

func (w *world) must(err error) {
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) clock() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

func (w *world) now() hotline.Time { return hotline.Time(w.clock().UnixMilli()) }

func (p *party) clock() time.Time {
	return p.w.clock().Add(time.Duration(p.skew.Load()) * time.Millisecond)
}

// start runs a node and records the events for its desks.
func (p *party) start(s *seat) {
	skew := s.skew
	n, err := node.Open(s.cfg,
		node.Options{Passphrase: virtualPassphrase, Logger: slog.New(&listener{p: p, node: s.cfg.Node}),
			Now:    func() time.Time { return p.clock().Add(skew) },
			Listen: p.w.net.Listen, DialPages: p.dialPages(s),
			Fatal: func(err error) { p.w.t.Errorf("%s must stop: %v", s.cfg.Node, err) }})
	p.w.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	s.mu.Lock()
	s.node, s.cancel = n, cancel
	s.mu.Unlock()
	p.w.history.note(p.w.now(), "%s is started", s.cfg.Node)
	p.w.acts.Go(func() {
		_ = n.Handle(ctx, p.anybody(), &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			p.hear(s.cfg.Node, r.Event)
			return nil
		})
	})
}

// stop closes a node. A lost node sends no notice to the others.
func (p *party) stop(s *seat, lost bool) {
	s.mu.Lock()
	n, cancel := s.node, s.cancel
	s.node = nil
	s.mu.Unlock()
	if n == nil {
		return
	}
	p.w.history.note(p.w.now(), "%s is stopped; lost: %v", s.cfg.Node, lost)
	p.w.net.silence(s.cfg.Listen, lost)
	cancel()
	if err := n.Close(); err != nil && !lost {
		p.w.t.Errorf("close %s: %v", s.cfg.Node, err)
	}
	p.w.net.silence(s.cfg.Listen, false)
}

func (s *seat) running() *node.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.node
}

// leader returns the seat that leads; nil if none does.
func (p *party) leader() *seat {
	if s, n := p.newestLeader(); n != nil && p.status(n).Role == "leader" {
		return s
	}
	return nil
}

// newestLeader returns the node that began to lead last, if it runs. It may have lost its quorum.
func (p *party) newestLeader() (*seat, *node.Node) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.seats {
		if len(p.leaders) > 0 && s.cfg.Node == p.leaders[len(p.leaders)-1].node {
			return s, s.running()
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

// down records the beginning of a time without a leader.
func (p *party) down() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outages = append(p.outages, outage{From: p.w.now()})
}

// up records that a leader acts.
func (p *party) up(node string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.leaders = append(p.leaders, leadership{node, p.w.now()})
	for i := range p.outages {
		if p.outages[i].To == 0 {
			p.outages[i].To = p.w.now()
		}
	}
}

// status returns the state of one node.
func (p *party) status(n *node.Node) (v *desk.StatusView) {
	_ = n.Handle(context.Background(), p.anybody(), &desk.Request{Status: &desk.StatusRequest{}},
		func(r *desk.Reply) error { v = r.Status; return nil })
	return v
}

func (p *party) anybody() desk.Officer { return desk.Officer{Name: p.Name("A1"), Roles: hotline.Roles} }

// ask sends a request to any node of the group that answers, for at most half a minute.
func (p *party) ask(r *desk.Request) (last *desk.Reply, err error) {
	err = errors.New("no node of the group runs")
	for try := range 30 {
		if n := p.seats[try%len(p.seats)].running(); n != nil {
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
	return nil, fmt.Errorf("%w: %w", errGroupDown, err)
}

var errGroupDown = errors.New("the group answers nothing")

// at plans an act. Acts may run at the same time, and an act planned for the past runs at once.
func (w *world) at(t hotline.Time, do func()) {
	w.history.mu.Lock()
	defer w.history.mu.Unlock()
	i, _ := slices.BinarySearchFunc(w.plan, t, func(a *act, t hotline.Time) int { return int(a.at - t) })
	w.plan = slices.Insert(w.plan, i, &act{t, do})
}

func (w *world) nextAct() *act {
	w.history.mu.Lock()
	defer w.history.mu.Unlock()
	if len(w.plan) == 0 {
		return nil
	}
	return w.plan[0]
}

// run moves the time to the end: acts run at their times, and quiet time is skipped.
func (w *world) run(end hotline.Time) {
	for w.now() < end {
		next := end
		if a := w.nextAct(); a != nil {
			next = min(next, a.at)
		}
		if next > w.now() {
			w.pass(next)
			continue
		}
		w.history.mu.Lock()
		a := w.plan[0]
		w.plan = w.plan[1:]
		w.history.mu.Unlock()
		w.busy.Add(1)
		w.acts.Go(func() {
			defer w.busy.Add(-1)
			a.do()
		})
	}
}

const (
	// settle is the time for a group to finish the consequences of a clock or an act before time is
	// skipped.
	settle = 3 * time.Second
	// approach is the time between the end of a skip and the next event: nodes check their clocks
	// every second.
	approach = 1200 * time.Millisecond
)

// pass moves the time to until, or to the next clock of any group if that comes before.
func (w *world) pass(until hotline.Time) {
	for waited := time.Duration(0); waited < settle && w.unsettled(); waited += 100 * time.Millisecond {
		time.Sleep(100 * time.Millisecond)
	}
	if w.beforeSkip != nil {
		w.beforeSkip()
	}
	quiet := w.net.Quiet() && w.busy.Load() == 0 // nothing moves until this goroutine waits again
	until = max(min(until, w.nextClock()), w.now())
	left := time.Duration(until-w.now()) * time.Millisecond
	if w.stride > 0 {
		left = min(left, w.stride)
	}
	if quiet && left > approach {
		skip := left - approach - time.Duration(w.rng.Int64N(int64(time.Second)))
		w.ahead.Add(int64(max(skip, 0)))
		w.skipped += max(skip, 0)
	}
	time.Sleep(min(time.Duration(until-w.now())*time.Millisecond+100*time.Millisecond, time.Second))
}

// unsettled reports whether an act is running or a statement is undelivered on an open line.
func (w *world) unsettled() bool {
	if w.busy.Load() > 0 {
		return true
	}
	for _, p := range w.parties {
		_, n := p.newestLeader()
		if n == nil {
			continue
		}
		v := p.status(n)
		for _, peer := range v.Peers {
			if v.Role == "leader" && peer.Outbox > 0 && peer.Link == desk.LinkUp && !w.net.severed(p.code, w.party(peer.Party).code) {
				return true
			}
		}
	}
	return false
}

func (w *world) party(code hotline.Party) *party {
	i := slices.IndexFunc(w.parties, func(p *party) bool { return p.Code == code })
	return w.parties[i]
}

// nextClock returns the time of the earliest clock that has not fired, over all groups with a
// leader.
func (w *world) nextClock() hotline.Time {
	next := w.end + w.end
	for _, p := range w.parties {
		if _, n := p.newestLeader(); n != nil {
			if leads, at := figures(n); leads && at > 0 {
				next = min(next, at-hotline.Time(p.skew.Load()))
			}
		}
	}
	return next
}

// export exports the log of every node, and returns the longest log of each party with its
// directory.
func (w *world) export() (testnet.Logs, []string) {
	logs, dirs := testnet.Logs{}, []string{}
	for _, p := range w.parties {
		for _, s := range p.seats {
			dir := filepath.Join(w.dir, "exports", s.cfg.Node)
			entries := p.exportOf(s, dir)
			log, err := testnet.ReadLog(entries)
			w.must(err)
			if err := testnet.CheckAgreement(logs[p.Code], log); err != nil {
				w.t.Errorf("%s: %v", s.cfg.Node, err)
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

func (p *party) exportOf(s *seat, dir string) (entries [][]byte) {
	var checkpoint, cosigned []byte
	err := s.running().Handle(context.Background(), p.anybody(), &desk.Request{Export: &desk.ExportRequest{}}, func(r *desk.Reply) error {
		entries, checkpoint, cosigned = append(entries, r.Export.Entries...), r.Export.Checkpoint, r.Export.Cosigned
		return nil
	})
	p.w.must(err)
	store, err := tlog.Open(dir + "-log")
	p.w.must(err)
	defer store.Close()
	p.w.must(store.Append(entries...))
	p.w.must(audit.WriteFull(dir, store, checkpoint, cosigned))
	return entries
}

// close stops every node and ends every goroutine of the bubble.
func (w *world) close() {
	var stopping sync.WaitGroup
	for _, p := range w.parties {
		for _, s := range p.seats {
			stopping.Go(func() { p.stop(s, false) })
		}
	}
	stopping.Wait()
	w.acts.Wait()
	w.net.Close()
}
