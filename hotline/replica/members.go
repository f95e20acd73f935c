package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// statusTimeout is the timeout of a request for another member's replication status.
const statusTimeout = 5 * time.Second

// maxChanges limits the queued membership changes.
const maxChanges = 16

// errNoSuccessor means that no other member has a vote.
var errNoSuccessor = errors.New("no other member could lead")

// Members returns the group's members from the newest configuration in this member's log, which may
// not be committed yet.
func (m *Member) Members() ([]Server, error) {
	f := m.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return nil, err
	}
	var all []Server
	for _, s := range f.Configuration().Servers {
		all = append(all, Server{ID: string(s.ID), Address: string(s.Address), Voter: s.Suffrage == raft.Voter})
	}
	return all, nil
}

// hasOtherVoter reports whether another member has a vote.
func (m *Member) hasOtherVoter() bool {
	all, err := m.Members()
	return err == nil && slices.ContainsFunc(all, func(s Server) bool { return s.Voter && s.ID != m.cfg.ID })
}

func (m *Member) findServer(id string) (Server, error) {
	all, err := m.Members()
	if err != nil {
		return Server{}, err
	}
	for _, s := range all {
		if s.ID == id {
			return s, nil
		}
	}
	return Server{}, fmt.Errorf("%w: %s", ErrNotMember, id)
}

func (m *Member) addressOf(id string) (string, error) {
	s, err := m.findServer(id)
	return s.Address, err
}

// AddNonvoter adds a member without a vote. The new member then receives the log. An existing
// member gets the address and keeps its vote. Only the leader can add members. The errors are those
// of Propose.
func (m *Member) AddNonvoter(ctx context.Context, id, address string) error {
	if id == "" || address == "" {
		return errors.New("a new member needs an id and an address")
	}
	return m.changeMembers(ctx, func(all []Server) (membershipChange, error) {
		known := false
		for _, s := range all {
			known = known || s.ID == id
			if s.ID != id && s.Address == address {
				return nil, fmt.Errorf("address %s is that of member %s already", address, s.ID)
			}
		}
		if !known && len(all) >= MaxMembers {
			return nil, fmt.Errorf("the group has %d members already, the most that are possible", len(all))
		}
		return func(wait time.Duration) raft.Future {
			return m.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(address), 0, wait)
		}, nil
	})
}

// Promote makes a non-voter a voter. It returns ErrLagging if the member lacks more than MaxLag
// entries or its CaughtUp returns an error, because a voter without the log reduces the group's
// fault tolerance. Only the leader can promote. The other errors are those of Propose, ErrNotMember
// and ErrUnreachable.
func (m *Member) Promote(ctx context.Context, id string) error {
	return m.changeMembers(ctx, func(all []Server) (membershipChange, error) {
		i := slices.IndexFunc(all, func(s Server) bool { return s.ID == id })
		if i < 0 {
			return nil, fmt.Errorf("%w: %s", ErrNotMember, id)
		}
		s := all[i]
		if s.Voter {
			return nil, nil
		}
		if err := m.checkCaughtUp(ctx, s); err != nil {
			return nil, err
		}
		return func(wait time.Duration) raft.Future {
			return m.raft.AddVoter(raft.ServerID(s.ID), raft.ServerAddress(s.Address), 0, wait)
		}, nil
	})
}

func (m *Member) checkCaughtUp(ctx context.Context, s Server) error {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	p, err := m.fetchStatus(ctx, s.ID, s.Address)
	if err != nil {
		return err
	}
	term, committed := m.raft.CurrentTerm(), m.raft.CommitIndex()
	switch {
	case p.term != term:
		return fmt.Errorf("%w: %s is in term %d, the group in %d", ErrLagging, s.ID, p.term, term)
	case p.applied == 0 || p.applied+MaxLag < committed:
		return fmt.Errorf("%w: %s has applied %d of %d entries", ErrLagging, s.ID, p.applied, committed)
	case p.unfit != "":
		return fmt.Errorf("%w: %s says: %s", ErrLagging, s.ID, p.unfit)
	}
	return nil
}

// Remove removes a member from the group; for an unknown id it does nothing. The only voter cannot
// be removed. A leader that removes itself steps down after the commit. The caller should close a
// removed member and must never use its id again. Only the leader can remove. The other errors are
// those of Propose.
func (m *Member) Remove(ctx context.Context, id string) error {
	return m.changeMembers(ctx, func(all []Server) (membershipChange, error) {
		voters := 0
		for _, s := range all {
			if s.Voter && s.ID != id {
				voters++
			}
		}
		if voters == 0 {
			return nil, fmt.Errorf("%s has the only vote of the group, give another member one first", id)
		}
		return func(wait time.Duration) raft.Future {
			return m.raft.RemoveServer(raft.ServerID(id), 0, wait)
		}, nil
	})
}

// membershipChange submits one change of the members to Raft.
type membershipChange func(wait time.Duration) raft.Future

// changeMembers commits one membership change. Changes are serialized, so prepare sees the current
// members and can validate its change. Raft validates too, but its refusal cannot be told from an
// unknown outcome.
func (m *Member) changeMembers(ctx context.Context, prepare func(all []Server) (membershipChange, error)) error {
	if m.isStopped() {
		return ErrStopped
	}
	if err := m.changing.acquireSlot(ctx); err != nil {
		return err
	}
	var submit membershipChange
	all, err := m.Members()
	if !m.IsLeader() {
		err = ErrNotLeader
	} else if err == nil {
		submit, err = prepare(all)
	}
	if err != nil || submit == nil {
		m.changing.releaseSlot()
		return err
	}
	// The next change waits for Raft's decision, even if this caller gives up first.
	return m.submitAndWait(ctx, m.changing.releaseSlot, submit)
}

// TransferLeadership hands leadership to a voter that answers, if possible to one with the whole
// log, and returns when this member no longer leads. Meanwhile proposals are refused with
// ErrNotLeader, up to rpcTimeout longer if the successor stops answering. If no voter answers, this
// member keeps its leadership, and the error gives the reason for each voter. Only the leader can
// do this.
func (m *Member) TransferLeadership(ctx context.Context) error {
	return m.TransferLeadershipTo(ctx, nil)
}

// TransferLeadershipTo is like TransferLeadership, but chooses among the voters with these ids, if
// any are given.
func (m *Member) TransferLeadershipTo(ctx context.Context, ids []string) error {
	if !m.IsLeader() {
		return ErrNotLeader
	}
	all, err := m.Members()
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(all, func(s Server) bool {
		return !s.Voter || s.ID == m.cfg.ID || len(ids) > 0 && !slices.Contains(ids, s.ID)
	})
	if len(others) == 0 {
		return errNoSuccessor
	}
	to, err := m.pickSuccessor(ctx, others)
	if err != nil {
		return err
	}
	// Raft gives the successor only Timing.Election to confirm our last entry, and that answer
	// waits for our own disk. So a busy leader with a slow disk must first stop writing.
	m.draining.Add(1)
	resume := sync.OnceFunc(func() { m.draining.Add(-1) })
	defer resume()
	if err := m.awaitIdleDisk(ctx); err != nil {
		return err
	}
	return m.submitAndWait(ctx, func() {}, func(time.Duration) raft.Future {
		defer resume() // from here on Raft refuses new entries itself
		return m.startLeadershipTransfer(to)
	})
}

// idleDiskPoll is how often awaitIdleDisk looks. Waiting for the write lock would not do: it passes
// on between two writes that Raft has already queued.
const idleDiskPoll = 2 * time.Millisecond

// awaitIdleDisk waits until the leader writes nothing. A write that exceeds Timing.Write stops the
// member, which ends the wait too.
func (m *Member) awaitIdleDisk(ctx context.Context) error {
	for m.log.isWriting() {
		if !m.IsLeader() {
			return ErrNotLeader
		}
		select {
		case <-time.After(idleDiskPoll):
		case <-ctx.Done():
			return fmt.Errorf("%w: the disk is still writing: %w", ErrBusy, ctx.Err())
		}
	}
	return nil
}

// refusedEntry is the future of an entry that Raft did not get, because a transfer is about to
// begin.
type refusedEntry struct{}

func (refusedEntry) Error() error  { return raft.ErrNotLeader }
func (refusedEntry) Index() uint64 { return 0 }
func (refusedEntry) Response() any { return nil }

// startLeadershipTransfer starts Raft's leadership transfer to a member.
func (m *Member) startLeadershipTransfer(to Server) raft.Future {
	m.mu.Lock()
	m.handedOver = time.Now()
	m.mu.Unlock()
	return m.raft.LeadershipTransferToServer(raft.ServerID(to.ID), raft.ServerAddress(to.Address))
}

// errHandOver is the error with which a member stops when Raft never finishes a leadership
// transfer.
var errHandOver = errors.New("handing over leadership never ended")

// failIfTransferStuck stops the member if Raft refuses proposals because of a leadership transfer
// that should have ended long ago. Raft can block on a follower forever, and then refuses every
// proposal, even after this member is elected again.
func (m *Member) failIfTransferStuck(err error) {
	if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		return
	}
	m.mu.Lock()
	since, election := time.Since(m.handedOver), m.election
	m.mu.Unlock()
	// Allow for the successor to catch up and be elected, plus the timeouts of a dial and an
	// answer.
	if since > 2*election+2*rpcTimeout {
		m.fail(fmt.Errorf("%w, and this node refuses every command: start this node again", errHandOver))
	}
}

// pickSuccessor returns the first voter that reports having the whole log, or else any that
// answers, to which Raft first sends the missing entries. Raft's own choice relies on stale
// progress and may pick a voter that is down.
func (m *Member) pickSuccessor(ctx context.Context, voters []Server) (Server, error) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	type answer struct {
		of  Server
		err error
	}
	answers := make(chan answer, len(voters))
	for _, s := range voters {
		wg.Go(func() { answers <- answer{s, m.checkCaughtUp(ctx, s)} })
	}
	var late *Server
	var err error
	for range voters {
		a := <-answers
		if a.err == nil {
			return a.of, nil
		}
		if errors.Is(a.err, ErrLagging) {
			late = &a.of
		}
		err = errors.Join(err, a.err)
	}
	if late != nil {
		return *late, nil
	}
	return Server{}, err
}

// Snapshot takes and verifies a snapshot now, unless no entry was applied since Open.
// Config.SnapshotEvery sets the regular snapshots.
func (m *Member) Snapshot(ctx context.Context) error {
	err := m.submitAndWait(ctx, func() {}, func(time.Duration) raft.Future { return m.raft.Snapshot() })
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// appliedIndex returns the index of the last entry whose commands the Machine has finished. Raft's
// applied index also counts entries that are only queued, and the Machine's leaves out Raft's
// internal entries, so the entries between the two are inspected.
func (m *Member) appliedIndex() uint64 {
	queued, at := m.raft.AppliedIndex(), m.state.done.Load()
	if at < queued {
		// Parsing cannot fail, because Raft formats this number itself.
		restored, _ := strconv.ParseUint(m.raft.Stats()["last_snapshot_index"], 10, 64)
		at = max(at, restored)
	}
	for ; at < queued; at++ {
		var l raft.Log
		if err := m.log.readVerified(at+1, &l); err != nil || l.Type == raft.LogCommand {
			break // the Machine has not finished this entry
		}
	}
	return at
}

// Current reports whether this member knows a leader and its Machine has applied every entry in its
// log. The group may have committed more, so Current can be true intermittently while a member
// catches up.
func (m *Member) Current() bool {
	_, known := m.Leader()
	return known && m.appliedIndex() >= m.raft.LastIndex()
}

// Stats returns this member's view of the group: the leader, the members, and the progress of the
// log.
func (m *Member) Stats() Stats {
	s := Stats{
		ID: m.cfg.ID, IsLeader: m.IsLeader(),
		Term: m.raft.CurrentTerm(), Applied: m.appliedIndex(), Committed: m.raft.CommitIndex(),
		Last: m.raft.LastIndex(), Proposals: int(m.proposals.Load()),
	}
	s.Leader, _ = m.Leader()
	s.Members, _ = m.Members()
	if at := m.raft.LastContact(); !s.IsLeader && !at.IsZero() {
		s.LastContact = time.Since(at)
	}
	return s
}
