// Package readiness gathers the facts that ready.Check judges, from the ledger and from all nodes
// of the group, and reminds technicians of findings that persist. Start with [Checker]. A [Poller]
// fetches the reports of the other nodes, and a [Reminder] decides when to page.
//
// Each node asks every other for its report, not only the leader: the answer is needed most when
// there is none.
//
// Reports are JSON, because strict CBOR would let no later version add a fact.
//
// Reports hold a digest of each officer's address, so that nodes can compare them without sending
// one. The digests stay among the nodes.
//
// "hotlined ready" asks over a socket in the data directory (cmd/hotlined/control.go): the
// officers' keys may be what is broken.
package readiness

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/instrument"
)

// Checker decides whether the party can warn and be warned.
type Checker struct {
	Node   string
	Docs   *keyring.Documents
	Store  *store.Store
	Log    *slog.Logger
	Now    func() hotline.Time
	Member *replica.Member
	Poller *Poller
	Self   func() ready.Node // returns this node's readiness report
	OnCall func() []string   // returns the technicians to page
	// Amendments returns the versions of the convention that the authority should read.
	Amendments func() []ready.Amendment
	MustSend   []string // see config.Config
	// RefusingNodes counts the nodes of our group that run, and refuse this node's key.
	RefusingNodes func() int
	// Obstacles says, by node, why this node cannot talk to others of its group.
	Obstacles  func() map[string]string
	Advice     func() []string // returns advice that only this node can give
	Instrument string          // see config.Config

	Technicians Reminder

	lists contactAndNetworkLists
	// heldBack is the newest amendment that was refused because some of our nodes do not support
	// its cryptographic suite yet, or nil.
	heldBack atomic.Pointer[hotline.SignedConvention]
}

// Check reports whether the party can warn and be warned, as far as this node knows. The other
// nodes' reports are at most a few seconds old.
func (ch *Checker) Check() ready.Report {
	facts := ch.collectFacts()
	r := ready.Check(facts)
	// People check just after they have sent a list, and the next search may be seconds away.
	asksForList := func(f ready.Finding) bool { return f.Code == "no-lists" || f.Code == ready.ListsUnsent }
	awaitsStatement := slices.ContainsFunc(r.Findings, asksForList) || ch.owesReportOfLoss()
	if awaitsStatement && ch.lists.search(ch.Store, ch.Docs.Party) {
		r = ready.Check(ch.collectFacts())
	}
	if ch.owesReportOfLoss() { // no finding, because a script may wait for readiness before that step
		r.Advice = slices.Insert(r.Advice, 0, fmt.Sprintf("the recovery is NOT FINISHED, because the other parties "+
			"have not been told what was lost: have an authority run hotline recover finish recovery-%s.json; "+
			"if that file is gone, tell them in a PRIORITY text", ch.Docs.Party))
	}
	r.Advice = append(r.Advice, ch.Advice()...)
	if ch.seemsRemoved(facts) {
		limitToOwnNode(&r)
	}
	ch.addObstacles(r.Findings)
	r.Party = ch.Docs.Party
	instrument.InReport(&r, ch.Instrument)
	return r
}

// seemsRemoved reports whether this node has been in its group, and now meets only refusals there.
// A group stops talking to a node as soon as it has the directory that removes it, so that node
// seldom gets the directory.
func (ch *Checker) seemsRemoved(f *ready.Facts) bool {
	if f.Leader != "" || f.Unjoined {
		return false
	}
	otherAnswers := slices.ContainsFunc(f.Nodes, func(n ready.Node) bool { return n.Name != f.Self && n.Silent == 0 })
	return ch.isShutOut() || ch.RefusingNodes() > 0 && !otherAnswers
}

// limitToOwnNode drops all that a refused node would say of its party. Its log is old, and working
// nodes and lines look dead to it. Its own faults stay, since one may be the cause of the refusal.
func limitToOwnNode(r *ready.Report) {
	self := []string{r.Node}
	refused := ready.NoLeader.Finding(fmt.Sprintf("node %s sees no leader, and its group refuses it: "+
		"it may have been removed or replaced", r.Node))
	refused.About = self
	refused.Fix = "run hotlined ready on another node; if that has a leader, and hotline node list does not show " +
		r.Node + ", stop it for good; otherwise keep it running (RUNBOOK.md, The group has no leader)"
	own := slices.DeleteFunc(r.Findings, func(f ready.Finding) bool { return !slices.Equal(f.About, self) })
	r.Ready, r.Findings = false, slices.Insert(own, 0, refused)
	r.Advice, r.Desks = nil, nil
}

// addObstacles adds the cause to the findings about a node that is not part of its group.
func (ch *Checker) addObstacles(findings []ready.Finding) {
	obstacles := ch.Obstacles()
	for i := range findings {
		f := &findings[i]
		for _, name := range slices.Sorted(maps.Keys(obstacles)) {
			if f.Code == ready.NoLeader || f.Code == ready.NodeNotVoting && slices.Contains(f.About, name) {
				f.Text += "; " + obstacles[name]
			}
		}
	}
}

func (ch *Checker) owesReportOfLoss() (owes bool) {
	now := ch.Now()
	ch.Store.View(func(s *ledger.State) { owes = ch.lists.owesReportOfLoss(s, now) })
	return owes
}

func (ch *Checker) collectFacts() *ready.Facts {
	own := ch.Self()
	f := &ready.Facts{Now: ch.Now(), Self: ch.Node, Nodes: ch.Poller.reportsGivenOwnLines(own.Lines)}
	f.Amendments, f.MustSend = ch.Amendments(), ch.MustSend
	f.Leader, _ = ch.Member.Leader()
	f.NewLeaders = ch.Member.NewLeaders()
	f.Unjoined, f.Removed = own.Unjoined, ch.Docs.NewestOwnDirectory().Node(ch.Node) == nil
	if i := slices.IndexFunc(f.Nodes, func(x ready.Node) bool { return x.Name == own.Name }); i >= 0 {
		own.Lagging = f.Nodes[i].Lagging
		f.Nodes = slices.Delete(f.Nodes, i, i+1)
	}
	f.Nodes = append(f.Nodes, own)
	slices.SortFunc(f.Nodes, compareNodesByName)
	f.Notes = ch.noteFacts(f.Nodes)
	ch.Store.View(func(s *ledger.State) {
		f.Voters, f.LogTime, f.Ladders = s.Voters(), s.Time(), untilUnplanned(s.Ladders(), f.Now)
		f.SeatLadders = seatLadders(s)
		f.Suspended = officerKeySuspensions(s)
		f.Waiting, f.RootReplacedBy = countUnacknowledged(s, f.Now), keyring.RootReplacedBy(s)
		f.JoinsAt = keyring.JoinsAt(s, s.Self(), f.Now)
		f.LeftAt = hotline.LeavesAt(s.Self(), s.Conventions(), f.Now)
		for _, d := range s.Directories(s.Self()) {
			f.OurDirectories = append(f.OurDirectories, &d.Directory)
		}
		f.Joined = ch.lists.newPartiesLackingOurLists(s, f.Now)
		for _, x := range ch.ListsLost(s) {
			if x.Peer != "" {
				f.Recovered = append(f.Recovered, x.Peer)
			}
		}
		f.NoContacts = ch.lists.partiesWithout(s, f.Now, hotline.KindContacts)
		f.NoNetworks = ch.lists.partiesWithout(s, f.Now, hotline.KindNetworks)
		if c := s.Convention(f.Now); c != nil {
			f.Convention = &c.Convention
		}
		if d := s.Directory(s.Self()); d != nil {
			f.Directory = &d.Directory
		}
		for _, p := range s.Peers() {
			if d := s.Directory(p); d != nil {
				f.Others = append(f.Others, &d.Directory)
			}
		}
	})
	if f.Leader == "" { // without a leader, the ledger may lag behind Raft
		members, _ := ch.Member.Members() // Raft answers from memory and cannot fail
		f.Voters = nil
		for _, m := range members {
			if m.Voter {
				f.Voters = append(f.Voters, m.ID)
			}
		}
	}
	return f
}

// ListsLost returns the parties whose logs have lost our contacts and networks.
func (ch *Checker) ListsLost(s *ledger.State) []attention.ListsLost {
	return ch.lists.partiesThatLostOurLists(s, ch.Now(), ch.MustSend)
}

func compareNodesByName(a, b ready.Node) int { return cmp.Compare(a.Name, b.Name) }

// RemindTechniciansLoop logs the findings that persist, and hands them to Technicians, until ctx
// ends.
func (ch *Checker) RemindTechniciansLoop(ctx context.Context) {
	ch.lists.search(ch.Store, ch.Docs.Party)
	for timing.Sleep(ctx, pollInterval) {
		ch.lists.search(ch.Store, ch.Docs.Party)
		facts := ch.collectFacts()
		findings := ready.Check(facts).Findings
		if ch.isShutOut() {
			findings = nil
		}
		for _, f := range ch.Technicians.Update(facts, findings, ch.OnCall()) {
			ch.Log.Warn("not ready", "code", f.Code, "severity", f.Severity, "what", f.Text,
				"fix", instrument.InCommands(f.Fix, ch.Instrument))
		}
	}
}

// isShutOut reports whether a majority of the group runs and refuses this node, as after it was
// replaced. Its findings then say nothing about the party. If the others miss it, they page.
func (ch *Checker) isShutOut() bool {
	members, _ := ch.Member.Members() // Raft answers from memory and cannot fail
	return 2*ch.RefusingNodes() > len(members)
}

// countUnacknowledged counts the statements that wait for our acknowledgement, by sender.
func countUnacknowledged(s *ledger.State, now hotline.Time) map[hotline.Party]int {
	// a statement has one duty per seat; count it once
	counts, seen := map[hotline.Party]int{}, map[hotline.ID]bool{}
	for _, d := range s.OpenDuties() {
		if d.Class == hotline.DutyAcknowledge && !seen[d.Subject] && !attention.IsVoid(s, d, now) {
			seen[d.Subject] = true
			counts[d.Peer]++
		}
	}
	return counts
}

func officerKeySuspensions(s *ledger.State) (list []ready.Suspension) {
	for _, x := range s.Suspensions() {
		list = append(list, ready.Suspension(x))
	}
	return list
}

// untilUnplanned returns copies of ladders that end when their first rota runs out. Otherwise
// extending one rota would silence the warning that another ends.
func untilUnplanned(ladders []*hotline.Ladder, now hotline.Time) (list []*hotline.Ladder) {
	for _, l := range ladders {
		planned := *l
		planned.Until = rota.FirstEnd(l, now)
		list = append(list, &planned)
	}
	return list
}

// seatLadders returns the ladder in force for each single seat.
func seatLadders(s *ledger.State) map[hotline.Seats]*hotline.Ladder {
	return map[hotline.Seats]*hotline.Ladder{
		hotline.Diplomatic: s.LadderOf(hotline.Diplomatic),
		hotline.Technical:  s.LadderOf(hotline.Technical),
	}
}

// PreviewDirectory returns what a directory would change. It returns nil if raw is not a valid
// directory that is newer than the one in force.
func (ch *Checker) PreviewDirectory(raw []byte) *ready.Preview {
	group := ch.collectFacts()
	return ch.preview(raw, &ready.Facts{Nodes: group.Nodes, OurDirectories: group.OurDirectories})
}

// preview is like PreviewDirectory, and knows of the nodes and desks only what f holds.
func (ch *Checker) preview(raw []byte, f *ready.Facts) *ready.Preview {
	f.Now = ch.Now()
	versions := ch.Docs.ConventionsInLedger()
	next, err := hotline.ProveDirectory(raw, versions)
	if err != nil {
		return nil // not a valid directory; the caller's own check reports why
	}
	f.Convention = &hotline.NewestNaming(next.Party, versions).Convention
	ch.Store.View(func(s *ledger.State) {
		if d := s.Directory(next.Party); d != nil {
			f.Directory = &d.Directory
		}
		if next.Party == s.Self() {
			f.Ladders, f.Suspended = s.Ladders(), officerKeySuspensions(s)
			f.SeatLadders = seatLadders(s)
			f.Voters = s.Voters()
		}
	})
	if f.Directory != nil && next.Number <= f.Directory.Number {
		return nil
	}
	p := f.Preview(&next.Directory)
	if next.Party != ch.Docs.Party { // another party's staffing is not ours to judge
		p = ready.Preview{Changes: p.Changes, Findings: []ready.Finding{}}
	}
	return &p
}

// CheckLockOut refuses a directory of ours that leaves no officer able to act. This cannot be a
// ledger rule: logs that hold such a directory must still replay, and peers must accept it (SPEC
// §5.3).
func (ch *Checker) CheckLockOut(raw []byte) error {
	if st, err := hotline.Parse(raw); err != nil || st.Header.From != ch.Docs.Party {
		return nil
	}
	if p := ch.preview(raw, new(ready.Facts)); p != nil {
		return p.Err()
	}
	return nil
}
