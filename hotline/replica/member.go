package replica

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"github.com/hashicorp/raft"

	"example.org/hotline/crypto/keys"
)

const (
	logFolder = "log"
	// maxAppend is the number of entries in one message to a follower, and in one batch for the
	// Machine.
	maxAppend = 64
	// cachedEntries is how many of the newest entries stay in memory for sending to followers.
	// Their checksums are verified again before Apply.
	cachedEntries = maxAppend
	// rpcTimeout is the timeout of one Raft RPC. A snapshot gets more time, depending on its size.
	rpcTimeout = 5 * time.Second
	// snapshotCheck is how often Raft checks whether the log has grown enough for a snapshot.
	snapshotCheck = 30 * time.Second
	// Timeouts of the steps of Close: the leadership transfer, undecided proposals, and the
	// member's goroutines. Raft itself aborts a transfer after Timing.Election.
	handOverWait = 2 * time.Second
	drainWait    = 2 * time.Second
	stopWait     = 10 * time.Second
)

// Member is one running member of the group. It is safe for concurrent use.
type Member struct {
	cfg    Config
	ctx    context.Context // ctx is cancelled after a fatal failure, or late in Close.
	cancel context.CancelFunc
	wg     sync.WaitGroup // the member's goroutines

	lock  *flock.Flock
	disk  diskLog
	tail  *lastIndexFile
	mark  *appliedMark
	log   *checksummedLog
	trans *serialTransport
	raft  *raft.Raft
	state *machine
	links *connPool
	layer *raftLayer

	distances distances

	serveGates, askGates concurrencyLimiters
	changing             *concurrencyLimiter // limits concurrent membership changes
	reading              *concurrencyLimiter // limits concurrent callers of CatchUp

	closing   atomic.Bool
	draining  atomic.Int32   // leadership transfers that wait for the disk; no entry is added meanwhile
	waiting   proposalQueue  // proposals that Raft does not have yet
	undecided sync.WaitGroup // counts the proposals whose outcome is still unknown

	proposals, proposalBytes atomic.Int64

	mu       sync.Mutex
	opened   bool
	failure  error
	leading  bool
	watchers map[chan bool]struct{}
	changed  chan struct{} // closed and replaced after every change of leadership

	election   time.Duration // Raft's election timeout: see fitElectionTimeout
	ledTerm    uint64        // the newest term whose leader this member has known
	newLeaders []time.Time   // when it learnt of the leaders of the latest terms

	handedOver time.Time // when this member last began to transfer leadership
	// leaderless remembers that a caller of CatchUp timed out waiting for a leader. It holds the
	// channel that the next change of leadership closes.
	leaderless <-chan struct{}

	started   chan struct{} // closed when startup has finished
	ready     chan struct{} // closed once the Raft instance exists
	quit      chan struct{} // closed after Raft has shut down, to stop reading its notifications
	closeOnce sync.Once
	closeErr  error
}

// Open starts a member on its directory. It first verifies the log and the newest snapshot, and its
// errors say how to recover. The caller must Close the member. Apply, Restore and Serve may be
// called before Open returns.
func Open(cfg Config) (*Member, error) {
	if err := cfg.applyDefaults(); err != nil {
		return nil, err
	}
	m := newMember(cfg)
	err := m.startOrAbort()
	m.mu.Lock()
	if m.failure != nil {
		err = m.failure
	}
	m.opened = err == nil
	m.mu.Unlock()
	if err == nil {
		return m, nil
	}
	err = fmt.Errorf("replica %s: %w", cfg.ID, err)
	m.closing.Store(true)
	if errors.Is(err, errStalled) {
		// Finish the shutdown in the background, in case the stalled disk ever responds.
		go func() { <-m.started; _ = m.shutdown() }()
		return nil, err
	}
	return nil, errors.Join(err, m.shutdown())
}

func newMember(cfg Config) *Member {
	ctx, cancel := context.WithCancel(context.Background())
	m := &Member{
		cfg: cfg, ctx: ctx, cancel: cancel, election: cfg.Timing.Election,
		serveGates: concurrencyLimiters{inside: MaxServing, waiting: MaxServeQueue},
		askGates:   concurrencyLimiters{inside: MaxAsking, waiting: MaxAskQueue},
		changing:   newConcurrencyLimiter(1, maxChanges),
		reading:    newConcurrencyLimiter(maxReaders, maxWaitingReaders),
		watchers:   make(map[chan bool]struct{}),
		changed:    make(chan struct{}),
		started:    make(chan struct{}),
		ready:      make(chan struct{}),
		quit:       make(chan struct{}),
	}
	m.links = newConnPool(ctx, cfg.connector)
	m.layer = newRaftLayer(cfg.ID, m.links, m.addressOf, m.ready)
	return m
}

// startOrAbort runs start on a goroutine of its own: memberStopper.abort ends the calling
// goroutine, and a stalled disk must not block Open.
func (m *Member) startOrAbort() error {
	err := errors.New("start was aborted")
	go func() {
		defer close(m.started)
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("raft cannot start from the files in %s: %v", m.cfg.Dir, p)
			}
		}()
		debug.SetPanicOnFault(true) // a flipped bit can make bbolt read beyond its mapped file
		err = m.start()
	}()
	select {
	case <-m.started:
		return err
	case <-m.ctx.Done(): // at this stage only a fatal error cancels the context
	}
	m.mu.Lock()
	failure := m.failure
	m.mu.Unlock()
	if !errors.Is(failure, errStalled) {
		<-m.started
	}
	return failure
}

func (m *Member) start() error {
	if err := os.MkdirAll(m.cfg.Dir, 0o700); err != nil {
		return err
	}
	var err error
	if m.lock, err = lockDir(m.cfg.Dir); err != nil {
		return err
	}
	if err := checkLostDiskMarker(m.cfg.Dir); err != nil {
		return err
	}
	if m.disk, err = m.cfg.openLog(filepath.Join(m.cfg.Dir, logFolder), &m.cfg); err != nil {
		return fmt.Errorf("opening the log in %s failed: %w", m.cfg.Dir, err)
	}
	if m.tail, err = openLastIndexFile(m.cfg.Dir); err != nil {
		return err
	}
	if m.mark, err = openAppliedMark(m.cfg.Dir); err != nil {
		return err
	}
	stopper := &memberStopper{trip: m.fail, dispensable: m.cfg.Dispensable, log: m.cfg.Logger}
	log := newChecksummedLog(m.disk, m.tail, stopper, m.cfg.Timing.Write)
	log.hasOtherVoter = m.hasOtherVoter
	log.applied = m.mark
	log.beginWrite = m.cfg.BeginWrite
	m.log = log
	if err := log.verifyAll(); err != nil {
		return err
	}
	if err := log.initTermAndVoteKeys(); err != nil {
		return err
	}
	logger := newRaftLogger(m.cfg.Logger.With("member", m.cfg.ID), "raft")
	snapshots, err := openSnapshots(m.cfg.Dir, logger, stopper)
	if err != nil {
		return err
	}
	if err := removeLogBehindSnapshot(log, snapshots); err != nil {
		return err
	}
	// The log syncs only the content of its files. Their directory entries must also be durable
	// before this member votes.
	if err := errors.Join(keys.SyncDir(m.cfg.Dir), keys.SyncDir(filepath.Dir(m.cfg.Dir))); err != nil {
		return err
	}
	cache, err := raft.NewLogCache(cachedEntries, log)
	if err != nil {
		return err
	}
	// The streams must work before Raft starts, because its first election needs them.
	m.trans = newSerialTransport(newRaftTransport(m.layer, logger), m, cache)
	m.wg.Go(m.trans.passIncomingToRaft)
	m.state = &machine{m: m.cfg.Machine, stopper: stopper, mark: m.mark}
	return m.runRaft(cache, log, snapshots, logger)
}

func newRaftTransport(layer *raftLayer, logger *raftLogger) *raft.NetworkTransport {
	return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		ServerAddressProvider: layer,
		Logger:                logger,
		Stream:                layer,
		MaxPool:               raftPool,
		Timeout:               rpcTimeout,
	})
}

// raftIfStarted returns nil before Raft has started.
func (m *Member) raftIfStarted() *raft.Raft {
	select {
	case <-m.ready:
		return m.raft
	default:
		return nil
	}
}

func (m *Member) raftConfig(logger *raftLogger, notify chan<- bool) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(m.cfg.ID)
	c.HeartbeatTimeout = m.cfg.Timing.Heartbeat
	c.ElectionTimeout = m.cfg.Timing.Election
	c.LeaderLeaseTimeout = m.cfg.Timing.Lease
	c.CommitTimeout = m.cfg.Timing.Commit
	c.MaxAppendEntries = maxAppend
	c.BatchApplyCh = true
	c.SnapshotThreshold = m.cfg.SnapshotEvery
	c.SnapshotInterval = snapshotCheck
	c.TrailingLogs = m.cfg.Trailing
	// A member that is removed from the group stays open, but idle, until Close.
	c.ShutdownOnRemove = false
	c.PreVoteDisabled = false
	c.NoLegacyTelemetry = true
	c.NotifyCh = notify
	c.Logger = logger
	return c
}

func (m *Member) runRaft(logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore,
	logger *raftLogger) error {
	notify := make(chan bool)
	c := m.raftConfig(logger, notify)
	known, err := raft.HasExistingState(logs, stable, snapshots)
	if err != nil {
		return err
	}
	if known && len(m.cfg.Bootstrap) > 0 {
		if known, err = m.hasStoredRaftState(logs, stable, snapshots); err != nil {
			return err
		}
	}
	if !known && len(m.cfg.Bootstrap) > 0 {
		err := raft.BootstrapCluster(c, logs, stable, snapshots, m.trans, raftMembershipOf(m.cfg.Bootstrap))
		if err != nil {
			return fmt.Errorf("first configuration: %w", err)
		}
	}
	r, err := raft.NewRaft(c, m.state, logs, stable, snapshots, m.trans)
	if err != nil {
		return err
	}
	m.raft = r
	close(m.ready)
	moved := make(chan raft.Observation, 1)
	r.RegisterObserver(raft.NewObserver(moved, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.LeaderObservation)
		return ok
	}))
	m.wg.Go(func() { m.leadershipLoop(notify, moved) })
	m.wg.Go(m.acceptLoop)
	m.wg.Go(m.measureLoop)
	return nil
}

// hasStoredRaftState reports whether this member has a log, a snapshot or a vote. It returns false
// after a first start that crashed before storing the members, so that the bootstrap is repeated;
// otherwise the member would never know its group.
func (m *Member) hasStoredRaftState(logs raft.LogStore, stable raft.StableStore,
	snapshots raft.SnapshotStore) (bool, error) {
	last, err := logs.LastIndex()
	if err != nil || last > 0 {
		return true, err
	}
	list, err := snapshots.List()
	if err != nil || len(list) > 0 {
		return true, err
	}
	voted, err := stable.GetUint64(keyVoteTerm)
	if err != nil || voted > 0 {
		return true, err
	}
	return false, stable.SetUint64(keyTerm, 0)
}

// removeLogBehindSnapshot removes a log that ends before the newest snapshot, or contradicts it.
// Such a log remains if the process ended while it installed the leader's snapshot, and the
// leader's next entries could not follow it.
func removeLogBehindSnapshot(log *checksummedLog, snapshots *snapshotStore) error {
	list, err := snapshots.List()
	if err != nil || len(list) == 0 {
		return err
	}
	first, err := log.FirstIndex()
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	switch {
	case err != nil || last == 0:
		return err
	case first > list[0].Index+1:
		// Earlier releases could leave a gap between snapshot and log (see install_snapshot.go).
		return fmt.Errorf("%w: entries %d to %d are missing behind the newest snapshot; %s", errCorrupt,
			list[0].Index+1, first-1, rebuildAdvice)
	case first > list[0].Index:
		return nil
	case last >= list[0].Index:
		var l raft.Log
		if err := log.readVerified(list[0].Index, &l); err != nil || l.Term == list[0].Term {
			return err
		}
	}
	return log.DeleteRange(first, last)
}

func raftMembershipOf(servers []Server) raft.Configuration {
	var c raft.Configuration
	for _, s := range servers {
		suffrage := raft.Nonvoter
		if s.Voter {
			suffrage = raft.Voter
		}
		c.Servers = append(c.Servers, raft.Server{
			Suffrage: suffrage, ID: raft.ServerID(s.ID), Address: raft.ServerAddress(s.Address),
		})
	}
	return c
}

// fail takes the member out of the group, so that another can lead, and calls Stop; during Open it
// makes Open return err instead. Only the first failure counts. fail never blocks, and so logs
// nothing: a stalled disk may block the logger.
func (m *Member) fail(err error) {
	m.mu.Lock()
	if m.failure != nil {
		m.mu.Unlock()
		return
	}
	m.failure = err
	opened := m.opened
	m.mu.Unlock()
	m.cancel()
	m.notifyLeadershipWatchers(false)
	if opened {
		go m.cfg.Stop(err) // call Stop in a goroutine, because it may call Close
	}
}

// isStopped reports whether the member refuses new requests.
func (m *Member) isStopped() bool { return m.closing.Load() || m.ctx.Err() != nil }

// Close transfers leadership if possible, waits for undecided proposals, and stops the member's
// goroutines, except those waiting on requests that Raft never answers. Each step has a timeout,
// and the error names the part that did not stop. Later calls return the same error.
func (m *Member) Close() error {
	m.closeOnce.Do(func() {
		if m.IsLeader() {
			ctx, cancel := context.WithTimeout(m.ctx, handOverWait)
			if err := m.TransferLeadership(ctx); err != nil && !errors.Is(err, errNoSuccessor) {
				m.cfg.Logger.Warn("leadership was not handed over", "member", m.cfg.ID, "error", err)
			}
			cancel()
		}
		m.mu.Lock() // Holding the lock keeps undecided.Add from being called after undecided.Wait.
		m.closing.Store(true)
		m.mu.Unlock()
		m.awaitOpenRaftRequests()
		m.closeErr = m.shutdown()
	})
	return m.closeErr
}

// awaitOpenRaftRequests waits until Raft has answered its open requests, or until drainWait is
// over.
func (m *Member) awaitOpenRaftRequests() {
	idle := make(chan struct{})
	// This goroutine may leak, because Raft leaves some requests unanswered when it shuts down.
	go func() { m.undecided.Wait(); close(idle) }()
	select {
	case <-idle:
	case <-m.ctx.Done():
	case <-time.After(drainWait):
	}
}

// shutdown ends the parts of the member in the reverse order of start. It also works after an
// incomplete start.
func (m *Member) shutdown() error {
	var stopping raft.Future
	if m.raft != nil {
		stopping = m.raft.Shutdown()
	}
	// Raft's goroutines may be blocked on another member; closing the streams unblocks them.
	m.cancel()
	_ = m.layer.Close()
	defer m.notifyLeadershipWatchers(false)
	stopped := returnsWithin(stopWait, func() { m.stopRaft(stopping) })
	close(m.quit)
	if !stopped {
		return fmt.Errorf("raft did not stop within %v, the disk may be stalled: end the process", stopWait)
	}
	if !returnsWithin(stopWait, func() { m.links.close(); m.wg.Wait(); m.layer.open.Wait() }) {
		return fmt.Errorf("requests did not end within %v: Serve, Dial and Accept must return when their context ends",
			stopWait)
	}
	return m.closeFiles()
}

func (m *Member) stopRaft(shutdown raft.Future) {
	if shutdown != nil {
		_ = shutdown.Error() // Raft's shutdown never fails, and closes the transport
	} else if m.trans != nil {
		_ = m.trans.Close()
	}
	if m.log != nil {
		// Wait for any background write to the log that is still in progress.
		_ = m.log.awaitDurable(math.MaxUint64)
	}
}

// closeFiles closes the files of the directory and unlocks it.
func (m *Member) closeFiles() error {
	var err error
	if m.disk != nil {
		err = m.disk.Close()
	}
	if m.mark != nil {
		err = errors.Join(err, m.mark.f.Close())
	}
	if m.tail != nil {
		err = errors.Join(err, m.tail.close())
	}
	if m.lock != nil {
		err = errors.Join(err, m.lock.Unlock())
	}
	return err
}

// returnsWithin reports whether wait returns within the timeout. If not, its goroutine leaks, and
// the process must exit.
func returnsWithin(bound time.Duration, wait func()) bool {
	done := make(chan struct{})
	go func() { defer close(done); wait() }()
	select {
	case <-done:
		return true
	case <-time.After(bound):
		return false
	}
}
