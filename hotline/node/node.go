// Package node is the daemon of a party, and the only package that acts. It owns socket, clock and
// keys, and does the work that the ledger decides on.
//
// Start at Open. The files follow the way of a notification: sensor, submit, deliver, receive,
// receipt, alarm, page, escalate (ARCHITECTURE §2). Package store holds the log.
package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/composer"
	"example.org/hotline/hotline/node/internal/desks"
	"example.org/hotline/hotline/node/internal/documents"
	"example.org/hotline/hotline/node/internal/endpoint"
	"example.org/hotline/hotline/node/internal/filestore"
	"example.org/hotline/hotline/node/internal/gateway"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/node/internal/heads"
	"example.org/hotline/hotline/node/internal/integrity"
	"example.org/hotline/hotline/node/internal/keyring"
	"example.org/hotline/hotline/node/internal/membership"
	"example.org/hotline/hotline/node/internal/roster"
	"example.org/hotline/hotline/node/internal/steady"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/page"
)

// Options are settings that do not come from the configuration.
type Options struct {
	Passphrase []byte
	Logger     *slog.Logger
	// Now returns the time; nil is the operating system's clock.
	Now func() time.Time
	// Listen opens the UDP socket at the configured address; nil opens one of the operating system.
	// The node closes the socket.
	Listen func(*net.UDPAddr) (net.PacketConn, error)
	// Fatal ends the process with a reason; nil logs and panics. The node calls Fatal when it would
	// otherwise make a wrong record: the disk fails, or files disagree. Fatal must not wait for the
	// log, because a stalled disk may stall the log too.
	Fatal func(error)

	scrub    *integrity.Pace                               // nil is the default
	fileRate int                                           // 0 is hotline.FileRate
	readings func() (wall time.Time, uptime time.Duration) // nil: the two parts of Now
}

// Node is one running daemon of a party. Open starts a node, and Close stops all its goroutines.
type Node struct {
	// Fixed when Open returns. Types with a lock guard themselves.
	cfg      *config.Config
	opt      Options
	log      *slog.Logger
	clock    *steady.Clock // behind opt.Now
	keys     *keyring.Keyring
	docs     *documents.View
	store    *store.Store
	group    *group.Group
	end      *endpoint.Endpoint
	line     *link.Line
	lines    *lineStats
	watchers *desks.Watchers
	metrics  *metrics
	heads    *heads.Guard
	rotation *keyring.Rotation
	composer *composer.Composer
	members  *membership.Manager
	roster   *roster.Tracker
	gateway  *gateway.Gateway // nil: off
	files    *filestore.Store
	ready    chan struct{} // closed when every field above is set

	services

	// Each with a lock of its own.
	intake    intake
	adoptions adoptions

	followMu sync.Mutex // held while line and connections follow a new roster

	// For the time as leader. keepLeading sets and clears them.
	effects chan []ledger.Effect
	resync  chan struct{} // effects were lost: the leader derives its work from the state

	// Set by wirePeers.
	prover    prover
	receiver  receiver
	deliverer deliverer
	envelopes envelopes
	relay     relay
	passages  passageRecorder
	bodies    bodyChecker

	// End of the node.
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
	once   sync.Once
	err    error // of Close, under once
}

// effectQueue bounds the batches of effects that wait for the leader's loop. After an overflow the
// loop derives its work from the state: no work is lost, and Apply never waits.
const effectQueue = 1024

// Open starts a node. When Open returns, the node accepts connections and takes part in its group.
// The group may still elect its leader.
func Open(cfg *config.Config, opt Options) (*Node, error) {
	if opt.Logger == nil {
		opt.Logger = slog.Default()
	}
	if opt.Now == nil {
		opt.Now = time.Now
	}
	if opt.readings == nil {
		opt.readings = steady.Readings(opt.Now)
	}
	clock := steady.New(opt.readings)
	opt.Now = clock.Now
	n := &Node{cfg: cfg, opt: opt, clock: clock, log: opt.Logger.With("node", cfg.Node),
		watchers: desks.NewWatchers(),
		effects:  make(chan []ledger.Effect, effectQueue), resync: make(chan struct{}, 1),
		ready:  make(chan struct{}),
		intake: intake{pace: hotline.DocumentRate, burst: hotline.DocumentBurst}}
	n.docs = &documents.View{Party: hotline.Party(cfg.Party), Now: n.now}
	n.roster = &roster.Tracker{Docs: n.docs, Cache: documents.OpenCache(cfg.Data, n.log), Changed: n.applyRoster}
	n.lines = newLineStats(n.now)
	n.metrics = newMetrics(n)
	n.group = group.New(group.Config{Self: cfg.Node, Log: n.log, Now: n.now, Answer: n.answerGroup,
		Started: n.awaitReady, Prepare: n.prepareCommand, CountUnproven: n.metrics.unproven.Inc})
	n.ctx, n.cancel = context.WithCancel(context.Background())
	if err := n.open(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func (n *Node) open() error {
	if err := os.MkdirAll(n.cfg.Data, 0o700); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	before, err := begun(n.cfg)
	if err != nil {
		return err
	}
	opened := make(chan error, 1)
	open := func() {
		s, err := store.Open(n.cfg.Data, n.log, n.emit, n.roster.Update)
		n.store = s
		opened <- err
	}
	if before { // beside documents and keys: the end of a long log takes as long to read
		go open() // awaited below
	}
	founds, err := n.prepare(before)
	switch {
	case before:
		err = errors.Join(err, <-opened)
	case err == nil: // a refused first start writes no file
		open()
		err = <-opened
	}
	if err != nil {
		return err
	}
	if err := n.wireCore(); err != nil {
		return err
	}
	return n.join(founds)
}

// prepare loads documents, keys, page channels and saved progress. founds reports whether this
// start may found the group.
func (n *Node) prepare(before bool) (founds bool, err error) {
	if n.docs.Folder, err = OpenDocuments(n.cfg); err != nil {
		return false, fmt.Errorf("documents: %w", err)
	}
	for _, err := range n.docs.Folder.Refused {
		n.log.Warn("a file in the documents folder is skipped", "why", err)
	}
	if n.keys, err = loadCheckedKeys(n.cfg, n.docs, n.opt.Passphrase); err != nil {
		return false, err
	}
	n.roster.Start()
	if n.channels, err = page.Open(n.cfg.Pages); err != nil {
		return false, err
	}
	if len(n.cfg.Pages) == 0 {
		n.log.Warn("no page channel is configured: only an open console wakes people")
	}
	return mayFound(n.cfg, before, len(n.docs.OwnInFolder().Nodes))
}

// join opens the socket, joins or founds the group, and starts the node's goroutines.
func (n *Node) join(founds bool) (err error) {
	party := hotline.Party(n.cfg.Party)
	if n.gateway, err = n.openGateway(n.cfg.Envelopes); err != nil {
		return err
	}
	if n.end, err = endpoint.Open(endpoint.Config{Addr: n.cfg.Listen, OpenSocket: n.opt.Listen, Key: n.keys.TLS,
		Roster: n.roster, Log: n.log, Count: n.countEvent, Fatal: n.fatal}); err != nil {
		return err
	}
	n.line = link.New(link.Config{Party: party, Node: n.cfg.Node, Host: n, Witness: n, Carrier: n,
		Keeper: n, Dialer: n.end, Logger: n.log,
		Rate: n.cfg.Limits.PeerRate, Burst: n.cfg.Limits.PeerBurst, Changed: n.deliverer.pathChanged, Greeted: n.lines.recordHello,
		Taking: n.takesStatements})
	n.wirePeers()
	n.rotation = &keyring.Rotation{Self: n.cfg.Node, Keys: n.keys, Docs: n.docs, Store: n.store, Group: n.group,
		Log: n.log, Now: n.now, Lines: n.line.Status, LinkState: n.linkOf}
	n.members = &membership.Manager{Self: n.cfg.Node, Docs: n.docs, Store: n.store, Group: n.group, Roster: n.roster,
		Line: n.line, Log: n.log}
	// The socket accepts connections before Raft starts: a member that cannot be reached calls
	// elections that it cannot win.
	if err := n.end.Start(n.serve); err != nil {
		return err
	}
	if founds {
		if err := founding(n.cfg); err != nil {
			return fmt.Errorf("data directory: %w", err)
		}
	}
	if err := n.group.Join(n.store, n.replicaConfig(founds)); err != nil {
		return err
	}
	if err := founded(n.cfg); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	if err := n.openServices(); err != nil {
		return err
	}
	// Requests from peers and officers read all fields that were set above.
	close(n.ready)
	n.applyRoster()
	n.spawn(n.keepLeading)
	n.spawn(n.roster.Run)
	n.spawn(func(ctx context.Context) { n.roster.Cache.Run(ctx, n.store) })
	n.spawn(n.maintainLog)
	n.startServices()
	n.spawn(n.passages.run)
	n.spawn(n.files.Run)
	n.spawn(n.members.TurnoverLoop)
	n.spawn(n.members.IntroduceLoop)
	n.spawn(n.rotation.DestroyLoop)
	if n.gateway != nil {
		n.spawn(n.gateway.Run)
	}
	return nil
}

// countEvent counts a fault of a connection.
func (n *Node) countEvent(event string) { n.metrics.events.WithLabelValues(event, "").Inc() }

func (n *Node) replicaConfig(found bool) replica.Config {
	c := replica.Config{
		Address: n.roster.Get().Nodes[n.cfg.Node].Addr, Dir: filepath.Join(n.cfg.Data, "raft"),
		Network: n.end.Group(),
		Timing: replica.Timing{Heartbeat: n.cfg.Group.Heartbeat.Duration, Election: n.cfg.Group.Election.Duration,
			Write: n.cfg.Group.DiskWait.Duration},
		SnapshotEvery: n.cfg.Group.SnapshotEvery, Trailing: n.cfg.Group.SnapshotEvery, Logger: n.log,
		Stop: n.fatal,
	}
	if found {
		for _, node := range n.docs.OwnInFolder().Nodes {
			c.Bootstrap = append(c.Bootstrap, replica.Server{ID: node.Name, Address: node.Addr, Voter: true})
		}
	}
	return c
}

// spawn runs f on a goroutine that ends when the node closes.
func (n *Node) spawn(f func(ctx context.Context)) {
	n.wg.Go(func() { f(n.ctx) })
}

// awaitReady waits until this node can answer. It returns false if ctx ends first.
func (n *Node) awaitReady(ctx context.Context) bool {
	select {
	case <-n.ready:
		return true
	case <-ctx.Done():
	case <-n.ctx.Done():
	}
	return false
}

// serve handles an accepted connection of a peer or an officer.
func (n *Node) serve(alpn string, conn *quic.Conn, who endpoint.Caller) {
	if !n.awaitReady(conn.Context()) {
		_ = conn.CloseWithError(0, "") // the same code ends both conversations
		return
	}
	switch alpn {
	case link.ALPN, link.ALPN2:
		n.line.Serve(conn, who.Party, who.Name)
	case desk.ALPN:
		n.desks.Serve(n.ctx, conn, who.Officer)
	}
}

func (n *Node) now() hotline.Time { return hotline.Time(n.opt.Now().UnixMilli()) }

// fatal ends the process, where going on would make a wrong record.
func (n *Node) fatal(err error) {
	if n.opt.Fatal != nil {
		n.opt.Fatal(err)
		return
	}
	n.log.Error("the process must stop", "why", err)
	panic("hotline node: " + err.Error())
}

// Close hands over leadership, ends all connections and closes all files. It waits for all
// goroutines.
func (n *Node) Close() error {
	n.once.Do(func() {
		n.cancel()
		var errs []error
		n.watchers.Close()
		n.record.Close()
		if n.group.Member != nil {
			errs = append(errs, n.group.Close())
		}
		if n.line != nil {
			n.line.Close()
		}
		if n.end != nil {
			n.end.Close()
		}
		n.wg.Wait()
		if n.channels != nil {
			n.channels.Close()
		}
		if n.store != nil {
			errs = append(errs, n.store.Close())
		}
		n.err = errors.Join(errs...)
	})
	return n.err
}

// CheckKeys opens the node's keys and compares them with its directory. It starts no node.
func CheckKeys(cfg *config.Config, docs *ceremony.Documents, passphrase []byte) error {
	_, err := loadCheckedKeys(cfg, &documents.View{Party: hotline.Party(cfg.Party), Folder: docs}, passphrase)
	return err
}

// OpenDocuments returns the documents with which a node starts: those of its documents folder, and
// those that its group has accepted since.
func OpenDocuments(cfg *config.Config) (*ceremony.Documents, error) {
	docs, err := ceremony.OpenDocuments(cfg.Documents, cfg.Pin())
	if err != nil {
		return nil, err
	}
	return docs.WithAccepted(filepath.Join(cfg.Data, documents.CacheDir)), nil
}

// applyRoster passes the roster in force to the line and the endpoint, once both exist.
func (n *Node) applyRoster() {
	if !n.isStarted() {
		return
	}
	n.followMu.Lock()
	defer n.followMu.Unlock()
	r := n.roster.Get()
	n.line.SetPeers(r.Peers)
	n.lines.retain(r.Peers)
	n.end.Reauthorize()
}

// isStarted reports whether Open has wired all components.
func (n *Node) isStarted() bool {
	select {
	case <-n.ready:
		return true
	default:
		return false
	}
}

// maintainLog completes the log after a snapshot, and writes the store's derived files.
func (n *Node) maintainLog(ctx context.Context) {
	for ; ctx.Err() == nil; sleep.Second(ctx) {
		err := n.group.FetchHistory(ctx)
		n.heads.LogChanges()
		if err := errors.Join(err, n.store.Flush()); err != nil {
			n.fatal(err)
		}
	}
}

// wireCore builds the components that the others depend on. The store is open.
func (n *Node) wireCore() error {
	n.docs.Store = n.store
	n.composer = &composer.Composer{Self: n.cfg.Node, Docs: n.docs, Keys: n.keys, Store: n.store, Group: n.group,
		Log: n.log, Now: n.now}
	n.heads = &heads.Guard{Docs: n.docs, Store: n.store, Group: n.group, Log: n.log, Now: n.now, Count: n.Count,
		Current: func() bool { return n.isStarted() && n.group.Current() }}
	err := n.heads.Load(n.cfg.Data)
	n.roster.Restored = n.heads.Restored
	return err
}

// loadCheckedKeys opens the node's keys, and compares them and its name with the directory in the
// folder. Other nodes would refuse a wrong key without saying why.
func loadCheckedKeys(cfg *config.Config, docs *documents.View, passphrase []byte) (*keyring.Keyring, error) {
	k, err := keyring.Load(cfg.Keys.Dir, passphrase, docs)
	if err != nil {
		return nil, err
	}
	d := docs.OwnInFolder()
	if d == nil || d.Node(cfg.Node) == nil {
		return nil, fmt.Errorf("node %s is in no directory of %s in %s: put a signed directory there that lists the node",
			cfg.Node, cfg.Party, cfg.Documents)
	}
	if d.Node(cfg.Node).Key != k.TLS.Public() {
		return nil, fmt.Errorf("the tls key in %s differs from the key of %s in the directory", cfg.Keys.Dir, cfg.Node)
	}
	if err := k.Holds(keyring.KeysOf(d)); err != nil {
		return nil, fmt.Errorf("the group's keys in %s differ from those in directory %d of %s: %w; put the newest "+
			"directory into the documents folder, and add its keys with hotlined keys add FOLDER",
			cfg.Keys.Dir, d.Number, cfg.Party, err)
	}
	return k, nil
}
