package membership

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// probeTimeout limits the wait for other nodes of the group.
const probeTimeout = 3 * time.Second

// Manager changes the group one step at a time until it matches the directory: it adds a new node
// as a non-voter, promotes it once it has caught up, and removes a node that has left.
type Manager struct {
	Self   string // this node's name
	Docs   *keyring.Documents
	Store  *store.Store
	Group  *group.Group
	Roster *endpoint.RosterTracker
	Line   *link.Line
	Log    *slog.Logger
	// LacksKeys returns an error if this node lacks the group's keys and another voter has them.
	LacksKeys func() error
}

// Run works while this node leads. It reconciles the members with the directory, records the
// voters, and hands over leadership if this node is unfit.
func (m *Manager) Run(ctx context.Context) {
	var handed time.Time
	for timing.SleepToSecond(ctx) {
		if why := m.whyUnfitToLead(); why != "" && time.Since(handed) >= handOverPause {
			handed = time.Now()
			m.transferLeadership(ctx, why)
		}
		m.reconcileMembers(ctx)
		if err := m.RecordVoters(ctx); err != nil && ctx.Err() == nil {
			m.Log.Warn("the voters could not be recorded yet", "why", err)
		}
	}
}

// handOverPause keeps leadership from circling endlessly when no node is fit to lead, for example
// because each has an incomplete log.
const handOverPause = 30 * time.Second

// whyUnfitToLead says why another node should lead, or returns "".
func (m *Manager) whyUnfitToLead() string {
	if err := m.Store.Complete(); err != nil {
		return err.Error()
	}
	if err := m.LacksKeys(); err != nil {
		return err.Error()
	}
	if d := m.Docs.OwnDirectoryInLedger(); d != nil && d.Node(m.Self) == nil {
		return "this node has left the directory, so peers and new nodes turn it away"
	}
	return ""
}

func (m *Manager) transferLeadership(ctx context.Context, why string) {
	var voters int
	m.Store.View(func(s *ledger.State) { voters = len(s.Voters()) })
	if voters < 2 {
		return // no other node could lead; the status shows the alarm
	}
	m.Log.Warn("this node hands over leadership", "why", why)
	if err := m.Group.TransferLeadership(ctx); err != nil && ctx.Err() == nil {
		m.Log.Warn("this node could not hand over leadership", "why", err)
	}
}

// reconcileMembers makes one change that brings the members closer to the directory.
func (m *Manager) reconcileMembers(ctx context.Context) {
	members, err := m.Group.Members()
	if err != nil {
		return
	}
	d := m.Docs.OwnDirectoryInLedger()
	if d == nil || len(d.Nodes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	if !m.addOrPromote(ctx, members, d.Nodes) {
		m.removeDepartedMember(ctx, members, d.Nodes)
	}
}

// addOrPromote adds a node that is no member, or gives a vote to a member that has caught up. It
// returns false if neither was possible.
func (m *Manager) addOrPromote(ctx context.Context, members []replica.Server, want []hotline.Node) (changed bool) {
	for _, w := range want {
		i := slices.IndexFunc(members, func(x replica.Server) bool { return x.ID == w.Name })
		switch {
		case i < 0:
			// Raft needs a distinct address for each member, but a new node may reuse the address
			// of the node that it replaces. So the name is given as the address; dialling uses the
			// roster anyway.
			err := m.Group.AddNonvoter(ctx, w.Name, w.Name)
			m.logMemberChange("added without a vote", w.Name, err)
			return err == nil
		case !members[i].Voter:
			// The replica refuses a node that has not caught up. The next round tries again.
			if err := m.Group.Promote(ctx, w.Name); err == nil {
				m.logMemberChange("given a vote", w.Name, nil)
				return true
			}
		}
	}
	return false
}

// removeDepartedMember removes one Raft member that has left the directory, even if its replacement
// has not caught up. It keeps a voter while the remaining ones cannot reach a quorum. If most
// voters are leaving, it also waits until every listed node has a vote.
func (m *Manager) removeDepartedMember(ctx context.Context, members []replica.Server, want []hotline.Node) {
	inDirectory := func(id string) bool {
		return slices.ContainsFunc(want, func(w hotline.Node) bool { return w.Name == id })
	}
	voters, staying := 0, 0
	for _, x := range members {
		if x.Voter {
			voters++
			if inDirectory(x.ID) {
				staying++
			}
		}
	}
	enoughStay := 2*staying >= voters || staying == len(want)
	for _, x := range members {
		if inDirectory(x.ID) {
			continue
		}
		rest := slices.DeleteFunc(slices.Clone(members), func(y replica.Server) bool { return y.ID == x.ID })
		if mayGo := !x.Voter || enoughStay && m.canReachQuorum(ctx, rest); !mayGo {
			continue
		}
		if x.ID == m.Self {
			m.handOverToOneOf(ctx, want)
		} else {
			m.logMemberChange("removed", x.ID, m.Group.Remove(ctx, x.ID))
		}
		return
	}
}

// handOverToOneOf makes way for a leader that will remove this node. If a leader removed itself and
// lost its lead before the commit, it would run in no election, and refuse its vote to every node
// that lacks the entry. A group of two would never have a leader again.
func (m *Manager) handOverToOneOf(ctx context.Context, staying []hotline.Node) {
	var names []string
	for _, n := range staying {
		names = append(names, n.Name)
	}
	if err := m.Group.TransferLeadershipTo(ctx, names); err != nil && ctx.Err() == nil {
		m.Log.Warn("this node could not hand over leadership", "why", err)
	}
}

// canReachQuorum reports whether this node reaches a quorum of the voters among members.
func (m *Manager) canReachQuorum(ctx context.Context, members []replica.Server) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	voters, answers := 0, make(chan bool, len(members))
	for _, x := range members {
		if x.Voter {
			voters++
			wg.Go(func() { answers <- x.ID == m.Self || m.Group.Answers(ctx, x.ID) == nil })
		}
	}
	reached := 0
	for range voters {
		if <-answers {
			reached++
		}
		if 2*reached > voters {
			return true
		}
	}
	return false
}

// RecordVoters writes the voters to the ledger after a change, because receipts state their number.
func (m *Manager) RecordVoters(ctx context.Context) error {
	list, err := m.Group.Members()
	if err != nil {
		return err
	}
	var voters, known []string
	for _, x := range list {
		if x.Voter {
			voters = append(voters, x.ID)
		}
	}
	slices.Sort(voters)
	m.Store.View(func(s *ledger.State) { known = s.Voters() })
	if slices.Equal(voters, known) || len(voters) == 0 {
		return nil
	}
	return m.Group.ProposeAllowingDuplicate(ctx, &ledger.Command{Type: ledger.Members, Voters: voters})
}

func (m *Manager) logMemberChange(what, name string, err error) {
	if err != nil {
		m.Log.Warn("member of the group could not be "+what, "member", name, "why", err)
		return
	}
	m.Log.Info("member of the group was "+what, "member", name)
}
