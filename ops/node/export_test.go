package node

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/desks"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/party/config"
)

// SnapshotNow makes a snapshot at once. A member does so by itself when its log has grown.
func (n *Node) SnapshotNow(ctx context.Context) error { return n.group.Snapshot(ctx) }

// DelayWrites has the node call delay in each write to Raft's log.
func (o *Options) DelayWrites(delay func()) { o.slowDisk = delay }

// LeadsRaft reports whether the node leads, without asking the group.
func (n *Node) LeadsRaft() bool { return n.group.IsLeader() }

// HasCosignedHead reports whether the node can get a cosigned checkpoint of its log.
func (n *Node) HasCosignedHead() bool { return n.local.cosigned.Newest() != nil }

// HandOver passes leadership to another node.
func (n *Node) HandOver(ctx context.Context, to ...string) error {
	return n.group.TransferLeadershipTo(ctx, to)
}

// ProposeUnverified commits a command without the leader's checks.
func (n *Node) ProposeUnverified(ctx context.Context, c *ledger.Command) (*ledger.Result, error) {
	c.Seed, c.Time = group.Random(32), n.now()
	r, err := n.group.Member.Propose(ctx, hotline.MustMarshal(c))
	if err != nil {
		return nil, err
	}
	return r.(*ledger.Result), nil
}

// ProposeNote gives a note to the leader as another node does, without a desk's wait for what is
// still on its way to the disk.
func (n *Node) ProposeNote(ctx context.Context, raw []byte) error {
	return n.commitViaLeader(ctx, &ledger.Command{Type: ledger.Note, Note: raw})
}

// SetProcessors sets the number of processors for a load, as after a garbage collection.
var SetProcessors = adjustMaxProcs

// Recheck opens the newest bodies again, as a new leader does.
func (n *Node) Recheck(ctx context.Context) { n.peers.bodies.recheckRecentBodies(ctx, n.store.Size()) }

// Verified returns the number of entries with verified signatures.
func (n *Node) Verified() uint64 { return n.local.verifier.Progress.Load() }

// Agree runs the check that precedes signing a head, on a root that f may corrupt.
func (n *Node) Agree(f func(*tlog.Hash)) error {
	size := n.store.Size()
	root, err := n.store.RootAt(size)
	if err != nil {
		return err
	}
	f(&root)
	return n.peers.prover.checkRootOnDisk(size, root)
}

// ScrubAt makes a node scrub its ledger files at this interval, at full speed.
func (o *Options) ScrubAt(every time.Duration) {
	o.scrub = &guard.ScrubPace{Every: every, Rate: 1 << 40}
}

// Entry reads an entry of the node's log from its files.
func (n *Node) Entry(i uint64) ([]byte, error) { return n.store.Entry(i) }

// interrupted is a context that calls f once, at the first call of Err.
type interrupted struct {
	context.Context
	f func()
}

func (c *interrupted) Err() error {
	if f := c.f; f != nil {
		c.f = nil
		f()
	}
	return c.Context.Err()
}

// CheckNewest runs the background verification of the newest command, and calls between while it is
// in progress.
func (n *Node) CheckNewest(between func()) error {
	return n.local.verifier.VerifyRecent(&interrupted{context.Background(), between}, n.store.Recent(n.store.Size()-1))
}

// Rebuilt is a copy of a node's state in a separate directory, whose entries still have to be
// fetched.
type Rebuilt struct {
	dir      string
	snapshot []byte
	list     [][]byte
	again    int
}

// Again makes Start restore the snapshot this many more times before it closes the log.
func (r *Rebuilt) Again(snapshots int) { r.again = snapshots }

// Rebuild copies the state of a running node, and the entries up to that state.
func (n *Node) Rebuild(dir string) (r *Rebuilt, err error) {
	r = &Rebuilt{dir: dir}
	write, err := n.store.Snapshot()
	if err != nil {
		return r, err
	}
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return r, err
	}
	r.snapshot = b.Bytes()
	s, err := ledger.RestoreState(r.snapshot)
	if err != nil {
		return r, err
	}
	for raw, err := range n.store.Entries(0, s.Size()) {
		if err != nil {
			return r, err
		}
		r.list = append(r.list, raw)
	}
	return r, nil
}

// Start opens the log as a new process does, passes the missing entries through f, and closes the
// log. It returns the number of entries before the fetch, and whether the files were complete at
// the end.
func (r *Rebuilt) Start(f func(missing [][]byte) [][]byte) (from uint64, whole bool, err error) {
	m, err := r.open()
	if err != nil {
		return 0, false, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := m.Restore(bytes.NewReader(r.snapshot)); err != nil {
		return 0, false, err
	}
	from = m.Size()
	if _, _, behind := m.Missing(); behind {
		err = m.Fill(from, f(r.list[from:]))
	}
	for range r.again {
		err = errors.Join(err, m.Restore(bytes.NewReader(r.snapshot)))
	}
	return from, m.Complete() == nil, err
}

func (r *Rebuilt) open() (*store.Store, error) {
	return store.Open(r.dir, slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
}

// Find looks up a statement for an officer. See asked for the three errors.
func (r *Rebuilt) Find(prefix string) (missing, read, indexed error) {
	return r.asked(func(n *Node) error {
		_, err := store.FindByIDPrefix(n.store, prefix)
		return err
	})
}

// Inbox requests the newest statement. See asked for the three errors.
func (r *Rebuilt) Inbox() (missing, read, indexed error) {
	return r.asked(func(n *Node) error {
		return (&desks.Reader{Store: n.store, Now: func() hotline.Time {
			return hotline.Time(time.Now().UnixMilli())
		}}).Inbox(context.Background(), new(desk.Officer), &desk.InboxRequest{Limit: 1}, func(*desk.Reply) error { return nil })
	})
}

// asked opens the machine with a new index, as after a crash, and asks its node three times: before
// it fetches the history, before it indexes it, and afterwards. It returns the error of each
// answer.
func (r *Rebuilt) asked(f func(n *Node) error) (missing, read, indexed error) {
	m, err := r.open()
	if err != nil {
		return err, err, err
	}
	n := &Node{store: m}
	err = m.Restore(bytes.NewReader(r.snapshot))
	missing = f(n)
	err = errors.Join(err, m.Fill(0, r.list))
	read = f(n)
	err = errors.Join(err, m.Index())
	indexed = f(n)
	if err = errors.Join(err, m.Close()); err != nil {
		return err, err, err
	}
	return missing, read, indexed
}

// Mark restores the file that marks a history fetch in progress, as a power failure may.
func (r *Rebuilt) Mark(text string) error {
	return os.WriteFile(filepath.Join(r.dir, "fetching"), []byte(text), 0o600)
}

// TenderFor returns the delivery of our statement at entry i.
func (n *Node) TenderFor(i uint64) (*hotline.Delivery, error) { return n.peers.prover.signTender(i) }

// ReceiptFor returns this party's receipt for entry i.
func (n *Node) ReceiptFor(i uint64) ([]byte, error) { return n.peers.prover.signReceipt(i) }

// TakeReceipt handles a peer's receipt for our entry i, and reports whether that completes the
// delivery.
func (n *Node) TakeReceipt(peer hotline.Party, id hotline.ID, i uint64, receipt []byte) (bool, error) {
	p, err := n.peers.prover.signTender(i)
	if err != nil {
		return false, err
	}
	return n.peers.deliverer.current.Load().senderFor(peer).commitReceipt(link.Attempt{Item: link.Item{ID: id, Index: i}},
		p, receipt) == link.Receipted, nil
}

// Crowd fills the outbox to a peer with dummy items. clear waits until a real statement has found
// the outbox full, and then removes them.
func (n *Node) Crowd(peer hotline.Party) (clear func()) {
	for n.peers.deliverer.current.Load() == nil && n.ctx.Err() == nil {
		// its term may just have begun
		timing.Sleep(n.ctx, time.Millisecond)
	}
	x := n.peers.deliverer.current.Load().senderFor(peer)
	x.mu.Lock()
	defer x.mu.Unlock()
	var list []hotline.ID
	for {
		it := link.Item{ID: hotline.ID(group.Random(32)), Precedence: hotline.Routine, Index: math.MaxUint64}
		if x.outbox.Add(it) != nil {
			break
		}
		list = append(list, it.ID)
	}
	return func() {
		for !x.pool.full.Load() && n.ctx.Err() == nil {
			timing.Sleep(n.ctx, time.Millisecond)
		}
		x.mu.Lock()
		defer x.mu.Unlock()
		for _, id := range list {
			x.outbox.Settle(id)
		}
	}
}

// RaftIndex is the last entry of the member's Raft log.
func (n *Node) RaftIndex() uint64 { return n.group.Stats().Last }

// OpenGateway returns a function that makes a gateway of this node scan its directory once, and
// returns its alarms.
func (n *Node) OpenGateway(c config.Envelopes) (look func(context.Context) []string, err error) {
	g, err := n.openGateway(c)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) []string { g.Poll(ctx); return g.Alarms() }, nil
}

// Relayed handles a peer's answer to our statement, brought back by a third party.
func (n *Node) Relayed(ctx context.Context, to hotline.Party, id hotline.ID, by hotline.Party, envelope []byte) {
	n.peers.relay.acceptReceipt(ctx, unreceiptedStatement{addressedID: addressedID{to, id}}, by, envelope)
}

// ReadClocks replaces the machine's wall and monotonic clocks.
func (o *Options) ReadClocks(read func() (time.Time, time.Duration)) { o.readings = read }

// LacksLeader reports whether the node would page for want of a leader.
func (n *Node) LacksLeader() bool { return n.lacksLeader() }

// ClaimsToWake reports whether the node tells its group that it can wake an officer.
func (n *Node) ClaimsToWake() bool { return *n.readinessReport().Wakes }

// PagesReport returns the node's answer to a follower that checks its pages.
func (n *Node) PagesReport() []byte {
	return n.routeGroupRequest(n.ctx, &group.Request{Pages: true}).Pages
}

var ErrLeftDirectory = errLeftDirectory

// RestoreOffline is Restore without the search for running nodes, which needs real sockets.
func RestoreOffline(cfg *config.Config, dir string, passphrase []byte, log *slog.Logger) (*hotline.Backup, error) {
	b, err := restore(cfg, dir, passphrase, log, func(*hotline.SignedDirectory) error { return nil })
	if err != nil {
		return nil, err
	}
	return b.Manifest, nil
}
