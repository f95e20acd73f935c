package node_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// network is a set of parties with their nodes in one process. They talk QUIC, through memory
// under simulate and otherwise on loopback.
type network struct {
	t       *testing.T
	parties map[hotline.Party]*party
	docs    string
}

type party struct {
	*hotlinetest.Party
	page  *hotline.Directory
	cfgs  []*config.Config
	nodes []*node.Node
}

var testPassphrase = []byte("only for tests")

// deadline ends a test that hangs. Each step takes far less, even on a busy machine.
const deadline = 3 * time.Minute

// electWithin sets the election timeout. A group of one elects itself at once. A larger group keeps
// its leader even if a busy machine starves that leader for a second.
func electWithin(c *config.Config, nodes int) {
	c.Group.Heartbeat.Duration = config.MinHeartbeat
	if nodes > 1 {
		c.Group.Heartbeat.Duration = time.Second
	}
	c.Group.Election = c.Group.Heartbeat
}

// newNetwork makes parties of size nodes each and starts them.
func newNetwork(t *testing.T, terms hotline.Terms, size int, codes ...hotline.Party) *network {
	t.Helper()
	w := prepare(t, terms, size, codes...)
	for _, p := range w.parties {
		w.startAll(p)
	}
	return w
}

func (w *network) startAll(p *party) {
	w.t.Helper()
	for _, c := range p.cfgs {
		p.nodes = append(p.nodes, w.start(c))
	}
}

// prepare creates keys, documents and configurations, but starts no node.
func prepare(t *testing.T, terms hotline.Terms, size int, codes ...hotline.Party) *network {
	t.Helper()
	return prepareObserved(t, terms, size, nil, codes...)
}

// prepareObserved is prepare with some of the parties as observers.
func prepareObserved(t *testing.T, terms hotline.Terms, size int, observers []hotline.Party, codes ...hotline.Party) *network {
	t.Helper()
	return prepareChanged(t, terms, size, func(c *hotline.Convention) {
		for i := range c.Parties {
			c.Parties[i].Observer = slices.Contains(observers, c.Parties[i].Party)
		}
	}, codes...)
}

// prepareChanged is prepare with a changed draft of the convention.
func prepareChanged(t *testing.T, terms hotline.Terms, size int, change func(*hotline.Convention), codes ...hotline.Party) *network {
	t.Helper()
	w, list := newParties(t, codes)
	w.agree(terms, size, change, list)
	return w
}

// prepareWithoutLog is prepare in suite 2 with the last party as one without a log.
func prepareWithoutLog(t *testing.T, terms hotline.Terms, codes ...hotline.Party) *network {
	t.Helper()
	w, list := newParties(t, codes)
	list[len(list)-1].OfficersOnly = true
	w.agree(terms, 1, func(c *hotline.Convention) { c.Suite = hotline.Suite2 }, list)
	return w
}

// newParties returns a network of parties without documents.
func newParties(t *testing.T, codes []hotline.Party) (w *network, list []*hotlinetest.Party) {
	w = &network{t: t, parties: map[hotline.Party]*party{}, docs: t.TempDir()}
	for _, c := range codes {
		p := hotlinetest.NewParty(c, t.Name())
		w.parties[c] = &party{Party: p}
		list = append(list, p)
	}
	return w, list
}

// agree writes the convention of the parties and the configurations of their nodes.
func (w *network) agree(terms hotline.Terms, size int, change func(*hotline.Convention), list []*hotlinetest.Party) {
	w.t.Helper()
	draft := hotlinetest.Draft(terms, list...)
	change(draft)
	w.write("convention-1.cbor", hotlinetest.Amend(nil, draft, list...).Raw)
	w.configureAll(size)
}

// configureAll writes the directory of each party and makes the configurations of its nodes.
func (w *network) configureAll(size int) {
	w.t.Helper()
	for _, p := range w.parties {
		p.page = p.Page(1)
		p.page.Nodes = p.page.Nodes[:min(size, len(p.page.Nodes))]
		for i := range p.page.Nodes {
			p.page.Nodes[i].Addr = freeAddr(w.t)
		}
		w.write(fmt.Sprintf("directory-%s-1.cbor", p.Code), p.SignDirectory(p.page))
	}
	for _, p := range w.parties {
		for _, nd := range p.page.Nodes {
			p.cfgs = append(p.cfgs, w.configure(p, nd))
		}
	}
}

func (w *network) write(name string, raw []byte) {
	w.t.Helper()
	if err := os.WriteFile(filepath.Join(w.docs, name), raw, 0o600); err != nil {
		w.t.Fatal(err)
	}
}

var portsTaken atomic.Uint32

// ownPortBlock reserves 300 ports for this process by holding the first, as package testnet does.
var ownPortBlock = sync.OnceValues(func() (first int, held *net.UDPConn) {
	for i := 0; i < 40 && held == nil; i++ {
		first = 20000 + (os.Getpid()+i)%40*300
		held, _ = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: first})
	}
	return first, held
})

// freeAddr returns a free UDP address on loopback. The port is below the ephemeral range, so a
// restarted node finds it free again. It comes from a block reserved for this process, because it
// is bound only later.
func freeAddr(t *testing.T) string {
	t.Helper()
	if s := simulationOf(t); s != nil {
		return s.newHost()
	}
	first, _ := ownPortBlock()
	for range 300 {
		port := first + int(portsTaken.Add(1)%300)
		if c, err := net.ListenUDP("udp", &net.UDPAddr{Port: port}); err == nil {
			defer c.Close()
			return fmt.Sprintf("127.0.0.1:%d", port)
		}
	}
	t.Fatal("no free udp port")
	return ""
}

func (w *network) configure(p *party, nd hotline.Node) *config.Config {
	w.t.Helper()
	dir := w.t.TempDir()
	cost := keys.TestnetCost()
	put := func(purpose string, b []byte, err error) {
		if err == nil {
			err = keys.Write(filepath.Join(dir, purpose+".key"), b)
		}
		if err != nil {
			w.t.Fatal(err)
		}
	}
	for purpose, k := range map[string]*keys.Private{"tls": p.Nodes[nd.Name], "log": p.Log, "service": p.Service,
		keys.PurposeWitness: p.Witness, keys.PurposeWitnessPQ: p.WitnessPQ} {
		b, err := k.Encrypt(purpose, testPassphrase, cost)
		put(purpose, b, err)
	}
	b, err := p.Sealing.Encrypt("sealing", testPassphrase, cost)
	put("sealing", b, err)
	c := config.Default()
	c.Party, c.Node, c.Data, c.Listen = string(p.Code), nd.Name, filepath.Join(dir, "data"), nd.Addr
	c.Documents, c.Keys.Dir = w.docs, dir
	electWithin(c, len(p.page.Nodes))
	c.Group.DiskWait.Duration = config.MaxDiskWait // so that a busy disk fails no test
	c.Backups = config.BackupsElsewhere            // some tests last for days
	if len(p.page.Nodes) > 1 {
		if err := node.Found(c); err != nil {
			w.t.Fatal(err)
		}
	}
	return c
}

func (w *network) start(c *config.Config) *node.Node { return w.startAt(c, nil) }

// startAt starts a node with a clock of its own.
func (w *network) startAt(c *config.Config, clock func() time.Time) *node.Node {
	w.t.Helper()
	return w.startWith(c, node.Options{Now: clock})
}

func (w *network) startWith(c *config.Config, opt node.Options) *node.Node {
	w.t.Helper()
	level := slog.LevelError
	if os.Getenv("HOTLINE_TEST_LOG") != "" {
		level = slog.LevelDebug
	}
	opt.Passphrase, opt.Logger = testPassphrase, slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	opt.Fatal = func(err error) { w.t.Errorf("%s: %v", c.Node, err) }
	return w.open(c, opt)
}

// open runs a node on the test's network until the test ends.
func (w *network) open(c *config.Config, opt node.Options) *node.Node {
	w.t.Helper()
	wire(w.t, &opt)
	n, err := node.Open(c, opt)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() {
		if err := n.Close(); err != nil {
			w.t.Errorf("close %s: %v", c.Node, err)
		}
	})
	return n
}

// ask sends a request to a node as an officer with every role.
func (p *party) ask(t *testing.T, i int, r *desk.Request) (*desk.Reply, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	var last *desk.Reply
	err := p.nodes[i].Handle(ctx, desk.Officer{Name: p.Name("A1"), Roles: hotline.Roles}, r, func(re *desk.Reply) error {
		last = re
		return nil
	})
	return last, err
}

// submit submits a statement, and retries while the group has no leader.
func (p *party) submit(t *testing.T, i int, st *hotline.Statement) *desk.SubmitView {
	t.Helper()
	return p.commit(t, i, st.Header.Kind, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}}).Submit
}

// commit repeats an idempotent request until its outcome is known.
func (p *party) commit(t *testing.T, i int, kind hotline.Kind, r *desk.Request) *desk.Reply {
	t.Helper()
	var err error
	for end := time.Now().Add(deadline); time.Now().Before(end); pause(t) {
		var re *desk.Reply
		if re, err = p.ask(t, i, r); err == nil {
			return re
		}
		if c := hotline.CodeOf(err); c != hotline.CodeNotLeader && c != hotline.CodeUnknown &&
			c != hotline.CodeInternal && c != hotline.CodeBusy {
			break
		}
	}
	t.Fatalf("submit %s: %v", kind, err)
	return nil
}

// watch opens a stream of events on a node.
func (p *party) watch(t *testing.T, i int) <-chan desk.Event {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	ch := make(chan desk.Event, 1024)
	go func() {
		_ = p.nodes[i].Handle(ctx, desk.Officer{Name: p.Name("A1"), Roles: hotline.Roles}, &desk.Request{Watch: &desk.WatchRequest{}},
			func(re *desk.Reply) error {
				select {
				case ch <- *re.Event:
				case <-ctx.Done(): // the test has stopped reading events
				}
				return nil
			})
	}()
	wait(t, ch, func(e desk.Event) bool { return e.Type == desk.EventBegin })
	return ch
}

// wait returns the first event that satisfies fits.
func wait(t *testing.T, ch <-chan desk.Event, fits func(desk.Event) bool) desk.Event {
	t.Helper()
	limit := time.NewTimer(deadline)
	defer limit.Stop()
	for {
		select {
		case e := <-ch:
			if fits(e) {
				return e
			}
		case <-limit.C:
			t.Fatal("the event did not come")
		}
	}
}

// ready waits until a node knows the directories of all parties.
func (w *network) ready() {
	w.t.Helper()
	for _, p := range w.parties {
		if len(p.nodes) == 0 {
			continue
		}
		ch := p.watch(w.t, 0)
		limit := time.NewTimer(deadline)
		for {
			re, err := p.ask(w.t, 0, &desk.Request{Status: &desk.StatusRequest{}})
			if err == nil && known(re.Status) == len(w.parties)-1 && re.Status.Directory > 0 && len(re.Status.Voters) > 0 {
				break
			}
			select {
			case <-ch:
			case <-time.After(50 * time.Millisecond):
			case <-limit.C:
				w.t.Fatalf("%s does not come up: %+v", p.Code, re.Status)
			}
		}
		limit.Stop()
	}
}

func known(s *desk.StatusView) (n int) {
	for _, p := range s.Peers {
		if p.Directory > 0 {
			n++
		}
	}
	return n
}
