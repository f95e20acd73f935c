package node

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/backups"
	"example.org/hotline/ops/node/internal/board"
	"example.org/hotline/ops/node/internal/desks"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/membership"
	"example.org/hotline/ops/node/internal/pager"
	"example.org/hotline/ops/node/internal/readiness"
	"example.org/hotline/ops/node/internal/sensors"
	"example.org/hotline/ops/node/internal/witness"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// localServices are the components that serve the party's own people and check its own log.
type localServices struct {
	watchers *desks.Watchers
	// opened early, so that the node fails to start if a channel's secret is missing
	channels  *page.Pager
	reloading sync.Mutex // held while the channels are replaced
	pager     *pager.Pager
	standIn   pager.StandIn
	addresses *pager.AddressBook
	heartbeat pager.Heartbeat
	handOver  membership.HandOver
	board     *board.Board
	sensors   sensors.Tailer
	witness   witness.Witness
	collector witness.Collector
	cosigned  witness.HeadCache
	record    witness.PublicRecord
	backups   *backups.Monitor
	verifier  guard.Verifier
	scrubber  guard.Scrubber
	poller    readiness.Poller
	checker   readiness.Checker
	desks     desks.Dispatcher
}

// openServices wires the services. The store, the line and the Raft member must be open.
func (n *Node) openServices() (err error) {
	m := n.metrics
	n.local.addresses, err = pager.OpenAddressBook(pager.AddressConfig{Node: n.cfg, Docs: n.docs, Group: n.group,
		Channels: n.local.channels, Log: n.log,
		Replaced: func(channel, officer string) { n.local.pager.RecordTest(channel, officer, true) }})
	if err != nil {
		return err
	}
	n.local.pager = pager.New(pager.Config{Party: n.docs.Party, Node: n.cfg.Node, Channels: n.local.channels,
		Settings: n.cfg.Pages, DataDir: n.cfg.Data, Store: n.store, Log: n.log, Now: n.now, Pulse: &n.pulse,
		Commit: n.group.ProposeWithRetry, Substitutes: n.officersOrSubstitutes, Group: n.group,
		Able: func(duty hotline.Duty, isAvailable func(string) bool) []string {
			return n.roster.Get().Able(duty, n.now(), isAvailable)
		},
		Officers: func() []*hotline.Officer { return n.roster.Get().Officers },
		Shared:   func() attention.Shared { return n.local.board.Shared() },
		Pages:    m.pages, Attempts: m.pageAttempts, Ends: m.pageEnds})
	n.local.heartbeat = pager.Heartbeat{Send: n.local.heartbeat.Send, Every: n.cfg.Heartbeat.Interval(), Log: n.log,
		Barrier: n.group.Barrier, CanWake: n.anyVoterWakes, Stuck: n.pulse.Stuck}
	n.local.handOver = membership.HandOver{Group: n.group, Log: n.log, MaySign: n.heads.MaySign,
		Stuck: n.pulse.Stuck, Fit: n.isFitToLead, Disk: &n.pulse.Disk}
	n.local.board = board.Open(board.Config{DataDir: n.cfg.Data, Store: n.store, Log: n.log, Clock: n.clock,
		LacksLeader: n.lacksLeader, LacksClockQuorum: n.group.LacksClockQuorum, Loss: n.newLoss(),
		ListsLost: n.local.checker.ListsLost, Pulse: &n.pulse,
		Officers: func() []*hotline.Officer { return n.roster.Get().Officers },
		Keys:     n.keys, HitPause: n.cfg.Hits.PageEvery.Duration, Notify: n.local.watchers.Notify})
	n.local.standIn = pager.StandIn{Pager: n.local.pager, Calls: n.local.board.Calls}
	n.local.verifier = guard.Verifier{Store: n.store, Log: n.log, Fatal: n.fatal,
		Progress: store.OpenNumber(filepath.Join(n.cfg.Data, "verified"))}
	n.local.scrubber = guard.Scrubber{Store: n.store, Log: n.log, Now: n.now, Fatal: n.fatal, Pace: n.opt.scrub,
		LastPass: store.OpenNumber(filepath.Join(n.cfg.Data, "scrubbed")), ScrubFiles: n.peers.files.Scrub}
	n.initReadiness()
	n.initDesks()
	if err := n.openWitnessServices(); err != nil {
		return err
	}
	n.local.sensors = sensors.Tailer{Config: n.cfg, Store: n.store, Log: n.log, Now: n.opt.Now,
		Commit: n.commitViaLeader, Confine: n.confinement(),
		Lines: m.sensorLines, Hits: m.sensorHits, Gaps: m.sensorGaps}
	if err := n.local.sensors.Start(n.startGoroutine); err != nil {
		return err
	}
	n.local.record = witness.PublicRecord{Store: n.store, Log: n.log, Newest: n.local.cosigned.Newest, Requests: m.record}
	return n.local.record.Start(n.cfg.Record.Listen)
}

// startServices starts the loops that run on every node, leader or not.
func (n *Node) startServices() {
	n.startGoroutine(n.replay)
	n.startGoroutine(n.local.verifier.Run)
	n.startGoroutine(n.local.scrubber.Run)
	n.startGoroutine(n.local.backups.Run)
	n.startGoroutine(n.local.desks.Visitors.Run)
	n.startGoroutine(n.local.desks.EndWatchesWhileBehind)
	n.startChannelTests()
	n.startGoroutine(n.local.pager.Save)
	n.startGoroutine(func(ctx context.Context) {
		n.local.pager.EndOrphanedIncidents(ctx, n.local.poller.Reports, n.group.Leader)
	})
	n.startAfterReplay((&pager.Repeater{Pager: n.local.pager, Notify: n.local.watchers.Notify,
		Leading: n.group.Leading.Load}).Run)
	n.startAfterReplay(n.local.board.Run)
	n.startAfterReplay(n.local.standIn.Run)
	n.startGoroutine(func(ctx context.Context) {
		n.local.pager.RunCalls(ctx, pager.Calls{Name: "pages without a leader", Open: n.local.board.CallsWithoutLeader,
			Stale: true})
	})
	n.startGoroutine(func(ctx context.Context) {
		t := &n.local.checker.Technicians
		n.local.pager.RunCalls(ctx, pager.Calls{Name: "pages to technicians", Open: t.Calls, Woke: t.Woke})
	})
	n.startGoroutine(n.local.checker.RemindTechniciansLoop)
	n.startGoroutine(func(ctx context.Context) {
		n.local.poller.Run(ctx, func(newlySilent bool) {
			if newlySilent {
				n.alertDesksToSilentNodes()
			}
			n.acceptConfirmedClockJump()
			n.local.board.Learn(n.local.poller.Reports())
			n.local.addresses.Sync(ctx, n.local.poller.Reports())
		})
	})
}

// startChannelTests starts the daily tests of the page channels. A node that joins a group first
// fetches the group's addresses, because those of its configuration may have been replaced.
func (n *Node) startChannelTests() {
	test := func(ctx context.Context) { n.local.pager.TestChannels(ctx, n.fatal) }
	if !n.joins {
		n.startGoroutine(test)
		return
	}
	n.startAfterReplay(func(ctx context.Context) {
		n.local.addresses.Fetch(ctx)
		test(ctx)
	})
}

// startAfterReplay starts a loop that pages from the state, once this node has caught up with its
// group. Until then the state is that of the last snapshot, whose duties may have been done months
// ago.
//
// Any successful catch-up starts the loop, also one that a desk's request caused. Otherwise a node
// could show a FLASH to a desk, lose its group before replay tries again, and never page for it.
func (n *Node) startAfterReplay(loop func(context.Context)) {
	n.startGoroutine(func(ctx context.Context) {
		for !n.group.Replayed.Await(ctx) {
			if ctx.Err() != nil {
				return
			}
		}
		loop(ctx)
	})
}

// replay tries to catch up with the group until it succeeds once, or ctx ends.
func (n *Node) replay(ctx context.Context) {
	for n.group.CatchUp(ctx) != nil && timing.SleepToSecond(ctx) {
	}
}

// lacksLeader reports whether this node should have a leader, and has none. One that has left the
// directory never will. A leader whose disk was rolled back commits nothing, and is as good as
// none. So is one that does not tell this node what it has committed.
func (n *Node) lacksLeader() bool {
	leader, known := n.group.Leader()
	if leader == n.cfg.Node && hotline.CodeOf(n.heads.MaySign()) == hotline.CodeBehind {
		return !n.heads.IsUnconfirmed() // a restore or a recovery has people at work
	}
	return (!known || n.local.standIn.CannotCatchUp()) && n.docs.NewestOwnDirectory().Node(n.cfg.Node) != nil
}

// anyVoterWakes reports whether this node, or a voter that would page in its place, can wake an
// officer.
func (n *Node) anyVoterWakes() bool {
	voters := n.group.OtherVoters()
	return n.local.pager.WakesAny() || slices.ContainsFunc(n.local.poller.Reports(), func(r ready.Node) bool {
		return r.Wakes != nil && *r.Wakes && slices.Contains(voters, r.Name)
	})
}

// pageBeyondLadders delivers the board's calls until ctx ends. Only the leader runs it.
func (n *Node) pageBeyondLadders(ctx context.Context) {
	n.local.pager.RunCalls(ctx, pager.Calls{Name: "pages beyond the ladders", Open: n.local.board.Calls,
		Due: n.local.board.Due()})
}

// RecordPageTest tells the node whether a page channel has passed a test that another process made.
// If officer is not "", the result is that of the officer's address.
// A failed test is a finding until the channel next works.
func (n *Node) RecordPageTest(channel, officer string, passed bool) {
	n.local.pager.RecordTest(channel, officer, passed)
}

func (n *Node) initReadiness() {
	n.local.backups = backups.OpenMonitor(n.cfg, n.now, n.log)
	n.local.poller = readiness.Poller{Node: n.cfg.Node, Store: n.store, Now: n.now, Group: n.group,
		Up: n.metrics.nodeUp, Pulse: &n.pulse}
	n.local.checker = readiness.Checker{Node: n.cfg.Node, Docs: n.docs, Store: n.store, Log: n.log, Now: n.now,
		Member: n.group.Member, Poller: &n.local.poller, Self: n.readinessReport, Amendments: n.local.board.Amendments,
		OnCall: func() []string { return n.roster.Get().Technicians(n.now()) }, MustSend: n.cfg.MustSend,
		RefusingNodes: n.peers.endpoint.RefusingNodes, Obstacles: n.joining.Obstacles, Advice: n.adviceOnBackups,
		Instrument: n.cfg.Instrument}
}

func (n *Node) openWitnessServices() error {
	n.local.witness = witness.Witness{Docs: n.docs, Keys: n.keys, Group: n.group, Store: n.store, Log: n.log,
		Now: n.now, MaySign: n.heads.MaySign, Verify: n.commands.verify}
	n.local.witness.LoadSavedForks(n.cfg.Data)
	servers, err := witness.OpenServers(n.cfg)
	if err != nil {
		return err
	}
	n.local.collector = witness.Collector{Store: n.store, Log: n.log, Now: n.now,
		Sign: n.peers.prover.signCheckpoint, Line: n.peers.line, Roster: n.roster, MaySign: n.heads.MaySign,
		CommitCosignedHeads: n.local.witness.CommitCosignedHeads, Answers: n.metrics.cosignatures,
		Outside: witness.NewOutside(servers, witness.OpenKept(n.cfg.Data, n.group, n.log), n.store, n.log,
			func() keys.Public { return n.keys.LogKey().Public() }, n.awaitMaySign)}
	n.local.cosigned = witness.HeadCache{Context: n.ctx, Store: n.store, Log: n.log, Now: n.now,
		Collector: &n.local.collector, Group: n.group, Keys: n.keys, Docs: n.docs}
	return n.local.collector.LoadSavedCheckpoint(n.cfg.Data)
}

func (n *Node) initDesks() {
	n.local.desks = desks.Dispatcher{Node: n.cfg.Node, Store: n.store, Now: n.now, Log: n.log,
		CatchUp: n.catchUpWithLeader, Behind: n.heads.Behind,
		Reader: &desks.Reader{Store: n.store, Now: n.now, Keys: n.keys,
			RecordsRelays: func() bool { return conventionSupportsKind(n.store, n.now(), hotline.KindPassedOn) }},
		Submitter: &desks.Submitter{Party: n.docs.Party, Node: n.cfg.Node, Store: n.store, Now: n.now, Group: n.group,
			MaySign: n.heads.MaySign, ServiceKey: n.keys.ServiceKey, Refused: n.metrics.refused, Log: n.log,
			Board: n.local.board},
		Status: &desks.Status{Party: n.docs.Party, Node: n.cfg.Node, Store: n.store, Now: n.now,
			Member: n.group.Member, Ready: n.Ready, Cosigned: n.local.cosigned.CosignersView, Lines: n.peerLineStatuses,
			PeerView: n.peerViewForDesks, Roster: n.roster, Endpoint: n.peers.endpoint, Board: n.local.board,
			Listing: n.listingDetails},
		Admin: &desks.Admin{Publish: n.Publish, Commit: n.commitViaLeader, CatchUp: n.catchUpWithLeader,
			Reports: n.local.poller.Reports},
		Notes: &desks.Notes{Store: n.store, Keys: n.keys, Board: n.local.board, Commit: n.commitNote,
			CatchUp: n.catchUpWithLeader, Self: n.readinessReport},
		Exporter: &desks.Exporter{Store: n.store, Heads: &n.local.cosigned, Keys: n.keys, Docs: n.docs,
			CanSign: n.peers.prover.checkCanSign, Checkpoint: n.peers.prover.signCheckpoint,
			CheckRoot: n.peers.prover.checkRootOnDisk, Forks: n.local.witness.ForkProofs},
		Events: &desks.Events{Watchers: n.local.watchers, Store: n.store, Now: n.now, IsWaived: n.local.pager.IsWaived,
			Substitutes: n.officersOrSubstitutes},
		Envelopes: desks.Envelopes{Outgoing: n.peers.envelopes.serveOutgoingEnvelopes,
			Incoming: n.peers.envelopes.Import},
		Files: n.peers.files,
		Visitors: &desks.Visitors{Node: n.cfg.Node, Docs: n.docs, Now: n.now, Log: n.log,
			Reports: n.local.poller.Reports},
	}
	n.local.desks.Visitors.Load(n.cfg.Data, n.cfg.Group.Join && n.store.Size() == 0)
}

func (n *Node) commitViaLeader(ctx context.Context, c *ledger.Command) error {
	return n.group.Commit(ctx, c).Err()
}

func (n *Node) officersOrSubstitutes(duty hotline.Duty, targets []string) []string {
	return n.roster.Get().Substitutes(duty, targets, n.now())
}

// Checkpoint cosigns a checkpoint of a peer's log.
func (n *Node) Checkpoint(ctx context.Context, from hotline.Party, raw []byte) *link.Answer {
	if !n.keys.HasWitnessKeys() {
		return &link.Answer{Code: hotline.CodeDenied, Text: "this node holds no witness keys", Time: n.now()}
	}
	lines, err := n.local.witness.Cosign(ctx, from, raw)
	t := &group.Reply{}
	if err != nil {
		t = group.Refusal(err)
	}
	a := n.peers.receiver.convertReplyForPeer(from, t)
	a.Cosignature = lines
	n.metrics.witnessed.WithLabelValues(string(from), cmp.Or(string(a.Code), "done")).Inc()
	switch a.Code {
	case hotline.CodeConflict:
		n.store.View(func(s *ledger.State) { a.Head = witness.PeerHead(s, from) })
	case hotline.CodeInconsistent:
		if n.local.witness.SaveFork(from, raw, a.Text) {
			n.peers.line.Greet(from) // with the head that proves the fork to it
		}
	}
	return a
}

// LookAtSensors describes the newest lines of each sensor's file, by sensor name. If a file cannot
// be read, its description is the error.
func LookAtSensors(cfg *config.Config) (map[string]string, error) {
	return sensors.DescribeRecentSensorOutput(cfg)
}

// CheckSensors reports whether the configured sensors' files and tables can be opened.
func CheckSensors(cfg *config.Config) error { return sensors.CheckFilesReadable(cfg) }
