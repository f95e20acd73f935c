package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/desks"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/membership"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// initComponentsBeforeStore builds the components that must exist before the store and the keys are
// opened.
func (n *Node) initComponentsBeforeStore() {
	n.docs = &keyring.Documents{Party: hotline.Party(n.cfg.Party), Now: n.now}
	n.roster = &endpoint.RosterTracker{Docs: n.docs, Cache: keyring.OpenCache(n.cfg.Data, n.log), Changed: n.applyRoster}
	n.local.watchers, n.peers.lines = desks.NewWatchers(), newLineStats(n.now)
	n.metrics = newMetrics(n)
	n.group = group.New(group.Config{Self: n.cfg.Node, Log: n.log, Now: n.now, Answer: n.routeGroupRequest,
		Started: n.awaitStarted, Prepare: n.commands.checkAndAnchorCommand, CountUnproven: n.metrics.unproven.Inc,
		Committed: func(took time.Duration) { n.metrics.commits.Observe(took.Seconds()) }})
}

// initSigning builds the components that decide whether and what the group signs. The store and the
// keys must be open.
func (n *Node) initSigning() error {
	n.docs.Store = n.store
	n.composer = &Composer{Self: n.cfg.Node, Docs: n.docs, Keys: n.keys, Store: n.store, Group: n.group,
		Log: n.log, Now: n.now}
	n.heads = &guard.Heads{Docs: n.docs, Store: n.store, Group: n.group, Log: n.log, Now: n.now, Count: n.Count,
		Current: func() bool { return n.isStarted() && n.group.Current() }}
	n.hold = &guard.Hold{Peers: func() []link.Peer { return n.roster.Get().Peers }, Clocks: n.opt.readings,
		Reconnect: func() { n.peers.line.Reconnect() }}
	err := n.heads.LoadRecoveryState(n.cfg.Data)
	n.roster.InstallInitialRoster(n.heads.Restored)
	return err
}

// initLeader builds the components that change the group or act for it. They depend on all other
// components, so it is called last.
func (n *Node) initLeader() {
	n.rotation = &keyring.Rotation{Self: n.cfg.Node, Keys: n.keys, Docs: n.docs, Store: n.store, Group: n.group,
		Log: n.log, Now: n.now, Lines: n.peers.line.Status, LinkState: n.peers.lines.linkState}
	n.members = &membership.Manager{Self: n.cfg.Node, Docs: n.docs, Store: n.store, Group: n.group, Roster: n.roster,
		Line: n.peers.line, Log: n.log, LacksKeys: n.lacksKeysOfAnotherVoter}
	n.moves = membership.AddressCheck{Self: n.cfg.Node, Roster: n.roster, Dial: n.peers.endpoint.RaftNetwork().Probe}
	for _, d := range n.docs.OwnDirectoriesOfGeneration() {
		if self := d.Node(n.cfg.Node); self != nil && self.Addr == n.cfg.Listen {
			n.moves.Listens = self.Addr
		}
	}
	n.joining = membership.ObstacleCheck{Self: n.cfg.Node, Roster: n.roster, Group: n.group, Log: n.log,
		Try: n.peers.endpoint.RaftNetwork().Try}
	n.commands = commandHandler{store: n.store, group: n.group, docs: n.docs, roster: n.roster, rotation: n.rotation,
		checker: &n.local.checker, log: n.log, maySign: n.heads.MaySign, anchor: n.local.collector.AnchorForNextStatement}
	n.commands.tickets = &ticketIndex{store: n.store, keys: n.keys, propose: n.commands.propose,
		lock: make(chan struct{}, 1), entries: map[ticketID]uint64{}}
	n.commands.notes = &noteProposer{store: n.store, group: n.group, checker: &n.local.checker,
		propose: n.commands.propose, lock: make(chan struct{}, 1)}
	n.leader = &leader{store: n.store, group: n.group, docs: n.docs, deliverer: &n.peers.deliverer,
		clock: group.NewClockGuard(n.group, n.heads.MaySign),
		pager: n.local.pager, checker: &n.local.checker, log: n.log, now: n.now, pulse: &n.pulse,
		compose: n.composer.Compose, maySign: n.heads.MaySign, unconfirmed: n.heads.IsUnconfirmed,
		recordVoters: n.members.RecordVoters, fromFolder: n.heads.NoteFolderDocument,
		tasks: []func(context.Context){n.members.Run, n.local.pager.RunLadders, n.pageBeyondLadders,
			n.peers.bodies.run, n.peers.relay.run, n.local.collector.Run,
			n.local.collector.Outside.Run, n.local.heartbeat.Run, n.local.handOver.RunCallBacks},
		effects: make(chan []ledger.Effect, effectQueueSize), overflow: make(chan struct{}, 1)}
}

func (n *Node) replicaConfig(bootstrap bool) replica.Config {
	self, isListed := n.roster.GroupNodeByName(n.cfg.Node)
	if !isListed {
		self = *n.docs.LastInFolderWith(n.cfg.Node).Node(n.cfg.Node)
	}
	c := replica.Config{
		Address: self.Addr, Dir: filepath.Join(n.cfg.Data, "raft"),
		Network: n.peers.endpoint.RaftNetwork(),
		Timing: replica.Timing{Heartbeat: n.cfg.Group.Heartbeat.Duration, Election: n.cfg.Group.Election.Duration,
			Write: n.cfg.Group.DiskWait.Duration},
		SnapshotEvery: n.cfg.Group.SnapshotEvery, Trailing: n.cfg.Group.SnapshotEvery, Logger: n.log,
		Stop: n.fatal, BeginWrite: n.beginLogWrite, Dispensable: n.isDispensable,
	}
	if bootstrap {
		for _, node := range n.docs.OwnDirectoryInFolder().Nodes {
			c.Bootstrap = append(c.Bootstrap, replica.Server{ID: node.Name, Address: node.Addr, Voter: true})
		}
	}
	return c
}

func (n *Node) beginLogWrite() (end func()) {
	endWrite, timer := n.pulse.Disk.BeginWrite(), prometheus.NewTimer(n.metrics.syncs)
	n.delayWrite()
	return func() {
		endWrite()
		timer.ObserveDuration()
	}
}

// writeTestFile makes a synced write in the data directory, and leaves nothing there.
func (n *Node) writeTestFile() error {
	n.delayWrite()
	path := filepath.Join(n.cfg.Data, "disk-test")
	if err := keys.Replace(path, []byte("test\n"), 0o600); err != nil {
		return err
	}
	return os.Remove(path)
}

func (n *Node) delayWrite() {
	if n.opt.slowDisk != nil {
		n.opt.slowDisk()
	}
}

// fetchHistoryFlushStoreLoop runs once a second until ctx ends. It fetches the entries that a
// restored snapshot left out, and flushes the store's files.
func (n *Node) fetchHistoryFlushStoreLoop(ctx context.Context) {
	for ; ctx.Err() == nil; timing.SleepToSecond(ctx) {
		err := n.group.FetchHistory(ctx)
		n.hold.CheckClock()
		n.heads.LogMaySignChanges()
		n.heads.SaveUnmatched()
		if err := errors.Join(err, n.store.Flush()); err != nil {
			n.fatal(err)
		}
	}
}

// OpenDocuments returns the documents with which a node starts: those of its documents folder, and
// those that its group has accepted since.
func OpenDocuments(cfg *config.Config) (*ceremony.Documents, error) {
	docs, err := ceremony.OpenDocuments(cfg.Documents, cfg.Pin())
	if err != nil {
		return nil, err
	}
	return keyring.MergeWithCache(docs, hotline.Party(cfg.Party), cfg.Data), nil
}

// CheckKeys opens the node's keys and compares them with its directory. It starts no node.
func CheckKeys(cfg *config.Config, docs *ceremony.Documents, passphrase []byte) error {
	_, err := loadCheckedKeys(cfg, &keyring.Documents{Party: hotline.Party(cfg.Party), Folder: docs}, passphrase, false)
	return err
}

// errLeftDirectory refuses a node that the party has removed.
var errLeftDirectory = errors.New("it has left, and runs only with its own data and while it is still a voter. " +
	"If hotlined ready on another node asks for it, start it with systemctl start or hotlined run; otherwise disable it")

// loadCheckedKeys opens the node's keys, and compares them and its name with the directory in the
// folder. Other nodes would refuse a wrong key without saying why. mayHaveLeft accepts a node that
// only an earlier directory lists.
func loadCheckedKeys(cfg *config.Config, docs *keyring.Documents, passphrase []byte, mayHaveLeft bool) (*keyring.Keyring, error) {
	k, err := keyring.Load(cfg.Keys.Dir, passphrase, docs)
	if err != nil {
		return nil, err
	}
	d := docs.LastInFolderWith(cfg.Node)
	if d == nil {
		return nil, fmt.Errorf("node %s is in no directory of %s in %s: put a signed directory there that lists the node",
			cfg.Node, cfg.Party, cfg.Documents)
	}
	if newest := docs.OwnDirectoryInFolder(); d.Number < newest.Number && !mayHaveLeft {
		return nil, fmt.Errorf("node %s is not in directory %d: %w", cfg.Node, newest.Number, errLeftDirectory)
	}
	if !k.SelectTLSKey(d.Node(cfg.Node).Key) {
		return nil, fmt.Errorf("the tls key in %s differs from the key of %s in the directory: "+
			"if hotline key rotate has made a new one, add it with hotlined keys add FOLDER", cfg.Keys.Dir, cfg.Node)
	}
	if err := k.CheckHoldsKeys(keyring.GroupKeyIDs(d)); err != nil {
		return nil, fmt.Errorf("the group's keys in %s differ from those in directory %d of %s: %w; put the newest "+
			"directory into the documents folder, and add its keys with hotlined keys add FOLDER",
			cfg.Keys.Dir, d.Number, cfg.Party, err)
	}
	return k, nil
}
