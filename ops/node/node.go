package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/membership"
	"example.org/hotline/ops/node/logqueue"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// Options are settings that do not come from the configuration.
type Options struct {
	Passphrase []byte
	Logger     *slog.Logger
	// Now returns the time; nil is the operating system's clock.
	Now func() time.Time
	// Listen opens the UDP socket at the configured address; nil opens a real one.
	// The node closes the socket. If Listen is set, the node dials nothing over TCP.
	Listen func(*net.UDPAddr) (net.PacketConn, error)
	// DialPages opens the TCP connections of the page channels; nil opens real ones.
	DialPages func(ctx context.Context, network, server string) (net.Conn, error)
	// Fatal ends the process with a reason; nil logs and panics. The node calls Fatal when it would
	// otherwise make a wrong record: the disk fails, or files disagree. Fatal must not wait for the
	// log, because a stalled disk may stall the log too.
	Fatal func(error)
	// ConfigChanged reports whether the configuration's file now differs from what the node runs
	// with. It is called concurrently, for each readiness report; nil means never.
	ConfigChanged func() bool
	// RestartFaults says what would keep the node from starting after a reboot. It is called like
	// ConfigChanged; nil means nothing.
	RestartFaults func() []string
	// ConfineParsers has sensor feeds and mail parsed in child processes. The program must then
	// call ServeParser first in its main function.
	ConfineParsers bool
	// Turned is only for the tests of this module, which freeze a loop of the node in it.
	Turned group.PulseHook

	// how long a confined parser may take; 0 means parseLimit
	parseLimit time.Duration
	// a test sleeps in it to delay synced writes; may be nil
	slowDisk func()
	// pace of the integrity scan; nil means the default
	scrub *guard.ScrubPace
	// rate limit of file transfers; 0 means hotline.FileRate
	fileRate int
	// reads wall time and uptime; nil derives both from Now
	readings func() (wall time.Time, uptime time.Duration)
}

// Node is one running daemon of a party. Open starts a node, and Close stops all its goroutines.
type Node struct {
	cfg      *config.Config
	opt      Options
	log      *slog.Logger
	clock    *group.SteadyClock // the source of opt.Now
	metrics  *metrics
	logQueue *logqueue.Queue // holds the lines of log
	pulse    group.PulseMonitor
	joins    bool // the node has started without a log, and gets it from its group

	// The components. Each guards its own state.
	store    *store.Store
	group    *group.Group
	docs     *keyring.Documents
	roster   *endpoint.RosterTracker
	keys     *keyring.Keyring
	rotation *keyring.Rotation
	heads    *guard.Heads
	hold     *guard.Hold
	members  *membership.Manager
	moves    membership.AddressCheck
	joining  membership.ObstacleCheck
	composer *Composer
	commands commandHandler
	leader   *leader
	peers    peerServices
	local    localServices

	started chan struct{} // closed once all components are wired; the fields above are then fixed
	ctx     context.Context
	cancel  context.CancelFunc
	wg      sync.WaitGroup
	stop    func() error // shuts the node down, at most once
}

// Open starts a node. When Open returns, the node accepts connections and takes part in its group,
// which may still be electing a leader.
func Open(cfg *config.Config, opt Options) (*Node, error) {
	if opt.Logger == nil {
		opt.Logger = slog.Default()
	}
	if opt.Now == nil {
		opt.Now = time.Now
	}
	if opt.readings == nil {
		opt.readings = group.WallAndUptime(opt.Now)
	}
	clock := group.NewSteadyClock(opt.readings)
	opt.Now = clock.Now
	n := &Node{cfg: cfg, opt: opt, clock: clock, started: make(chan struct{})}
	n.log, n.logQueue = logqueue.New(opt.Logger.With("node", cfg.Node))
	n.log.Info("node starts", "version", hotline.ThisBuild().String(), "go", runtime.Version(),
		"platform", runtime.GOOS+"/"+runtime.GOARCH)
	n.pulse.Hook = opt.Turned
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.stop = sync.OnceValue(n.shutdown)
	n.initComponentsBeforeStore()
	bootstrap, err := n.openStoreAndKeys()
	if err == nil {
		n.local.channels.DialWith(opt.DialPages)
		err = n.joinGroup(bootstrap)
	}
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	n.start()
	return n, nil
}

// openStoreAndKeys opens the store, the documents and the keys. It reports whether this start may
// found the group.
func (n *Node) openStoreAndKeys() (bootstrap bool, err error) {
	if err := keys.MkdirAll(n.cfg.Data, 0o700); err != nil {
		return false, fmt.Errorf("data directory: %w", err)
	}
	restart, err := hasRaftState(n.cfg)
	if err != nil {
		return false, err
	}
	markedToJoin := recovery.IsMarkedToJoin(n.cfg.Data) // opening the store ends the mark
	openStore := sync.OnceValue(func() (err error) {
		n.store, err = store.Open(n.cfg.Data, n.log, n.routeEffects, n.roster.RebuildRoster)
		return err
	})
	if restart {
		// Open the store while the keys are decrypted: with a long log, both take equally long.
		go openStore()
	}
	if err = n.loadDocumentsAndSecrets(restart); err == nil {
		bootstrap, err = mayBootstrap(n.cfg, restart, len(n.docs.OwnDirectoryInFolder().Nodes))
	}
	if bootstrap && !restart {
		err = refuseSecondLog(n.cfg, n.docs)
	}
	if restart && err == nil {
		err = refuseDataFromBeforeGrowth(n.cfg, n.docs)
	}
	if restart || err == nil { // a refused first start writes no file
		err = errors.Join(err, openStore())
	}
	if err == nil { // the store holds the directory's lock, and nothing writes there yet
		if err := keys.RemoveUnfinished(n.cfg.Data); err != nil {
			n.log.Warn("a half-written file in the data directory cannot be removed", "why", err)
		}
	}
	n.joins = markedToJoin || err == nil && n.cfg.Group.Join && n.store.Size() == 0
	return bootstrap, err
}

// loadDocumentsAndSecrets reads the documents, the keys and the secrets of the page channels.
func (n *Node) loadDocumentsAndSecrets(restart bool) (err error) {
	if n.docs.Folder, err = OpenDocuments(n.cfg); err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	for _, err := range n.docs.Folder.Refused {
		n.log.Warn("a file in the documents folder is skipped", "why", err)
	}
	if n.keys, err = loadCheckedKeys(n.cfg, n.docs, n.opt.Passphrase, restart); err != nil {
		return err
	}
	if len(n.cfg.Pages) == 0 {
		n.log.Warn("no page channel is configured: only an open console wakes people")
	}
	if n.local.heartbeat.Send, err = page.OpenHeartbeat(n.cfg); err != nil {
		return err
	}
	n.local.channels, err = page.Open(n.cfg)
	return err
}

// joinGroup wires the components, opens the socket, and joins or founds the group.
func (n *Node) joinGroup(bootstrap bool) error {
	if err := n.initSigning(); err != nil {
		return err
	}
	// Open the socket before Raft starts: an unreachable member would call elections that it cannot
	// win.
	if err := n.openGatewayAndSocket(); err != nil {
		return err
	}
	if bootstrap {
		if err := writeBootstrapMarker(n.cfg); err != nil {
			return fmt.Errorf("data directory: %w", err)
		}
	}
	if err := n.group.StartRaft(n.store, n.replicaConfig(bootstrap)); err != nil {
		return err
	}
	if err := n.refuseDroppedNode(); err != nil {
		return err
	}
	if err := removeBootstrapMarker(n.cfg); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	n.markAsRun()
	if err := n.openServices(); err != nil {
		return err
	}
	n.initLeader()
	return nil
}

// start lets requests in, and starts the loops that run on every node, leader or not.
func (n *Node) start() {
	n.hold.Start()
	close(n.started)
	n.applyRoster()
	n.startGoroutine(n.pulse.Run)
	n.startGoroutine(func(ctx context.Context) { group.WatchCommits(ctx, &n.pulse, n.group.Stats, n.quorumNeedsSlowDisk) })
	n.startGoroutine(func(ctx context.Context) { group.WatchLeaders(ctx, n.group.Stats, n.metrics.leaderChanges.Inc) })
	n.startGoroutine(func(ctx context.Context) { n.pulse.Disk.Retest(ctx, n.writeTestFile) })
	n.startGoroutine(n.local.handOver.RunWhileStuck)
	n.startGoroutine(n.local.handOver.RunWhileDiskIsSlow)
	n.startGoroutine(n.leader.run)
	n.startGoroutine(func(ctx context.Context) { n.roster.Run(ctx, n.peers.deliverer.handOverRemoval) })
	n.startGoroutine(func(ctx context.Context) { n.roster.Cache.Run(ctx, n.store) })
	n.startGoroutine(n.fetchHistoryFlushStoreLoop)
	n.startGoroutine(n.members.FollowNodeChanges)
	n.startGoroutine(n.moves.Run)
	n.startGoroutine(n.joining.Run)
	n.startGoroutine(n.members.OfferDirectoryLoop)
	if !n.heads.Recovery.InProgress() { // only the lost log knew what needs a key
		n.startGoroutine(n.rotation.DestroyLoop)
	}
	n.startGoroutine(n.peers.recorder.run)
	n.startGoroutine(n.peers.files.Run)
	if n.peers.gateway != nil {
		n.startGoroutine(n.peers.gateway.Run)
	}
	n.startServices()
}

// Close hands over leadership, ends all connections and closes all files. It waits for all
// goroutines.
func (n *Node) Close() error { return n.stop() }

// shutdown stops the components and closes their files. It skips those that do not exist, so it
// also cleans up after an Open that failed halfway.
func (n *Node) shutdown() (err error) {
	defer n.logQueue.Close()
	n.cancel()
	n.local.watchers.Close()
	n.local.record.Close()
	if n.group.Member != nil {
		err = n.group.Close()
	}
	if n.peers.line != nil {
		n.peers.line.Close()
	}
	if n.peers.endpoint != nil {
		n.peers.endpoint.Close()
	}
	n.wg.Wait()
	if n.local.channels != nil {
		n.local.channels.Close()
	}
	if n.store != nil {
		err = errors.Join(err, n.store.Close())
	}
	return err
}

// startGoroutine runs f on a goroutine that ends when the node closes.
func (n *Node) startGoroutine(f func(ctx context.Context)) {
	n.wg.Go(func() { f(n.ctx) })
}

// isStarted reports whether Open has wired all components.
func (n *Node) isStarted() bool {
	select {
	case <-n.started:
		return true
	default:
		return false
	}
}

// awaitStarted waits until Open has wired all components. It returns false if ctx ends or the node
// closes first.
func (n *Node) awaitStarted(ctx context.Context) bool {
	select {
	case <-n.started:
		return true
	case <-ctx.Done():
	case <-n.ctx.Done():
	}
	return false
}

func (n *Node) now() hotline.Time { return hotline.TimeOf(n.opt.Now()) }

// fatal ends the process after an error, such as a disk failure, with which the node could write or
// sign a wrong log.
func (n *Node) fatal(err error) {
	if n.opt.Fatal != nil {
		n.opt.Fatal(err)
		return
	}
	n.log.Error("the process must stop", "why", err)
	panic("hotline node: " + err.Error())
}
