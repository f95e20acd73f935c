package readiness

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

const (
	// pollInterval is the pause between two polls of the group's other nodes.
	pollInterval = 5 * time.Second
	// pollTimeout limits the wait for one node's report.
	pollTimeout = 3 * time.Second
	// faultGrace is how long another node may be unreachable, lag behind or lack a line before that
	// becomes a finding. It is longer than a restart takes.
	faultGrace = 12 * time.Second
)

// Poller asks the other nodes of the group for their reports. Every node polls, so a follower's
// fault is found before it leads, and any node can judge readiness even without a leader.
type Poller struct {
	Node  string
	Store *store.Store
	Now   func() hotline.Time
	Group *group.Group
	Up    *prometheus.GaugeVec
	Pulse *group.PulseMonitor

	mu    sync.Mutex
	nodes map[string]*nodeState
	size  uint64 // the largest log size in the previous poll
}

type nodeState struct {
	ready.Node
	// When the node became unreachable, began to lag, or lost each line; zero while it has no such
	// fault.
	silent, behind time.Time
	linesDown      map[hotline.Party]time.Time
	inGrace        map[hotline.Party]bool // lines that have been down for less than faultGrace
	answered       bool                   // whether the node has ever answered
	suite          uint64                 // newest suite that the node last reported; kept while it is unreachable
	notes          noteSupport            // by its last report; kept likewise
}

// Run polls the other nodes until ctx ends. After each poll it calls polled, with true if a node's
// silence has just become a finding.
func (p *Poller) Run(ctx context.Context, polled func(newlySilent bool)) {
	loop := p.Pulse.Watch("the check of the other nodes")
	defer loop.End()
	for ; ctx.Err() == nil; timing.Sleep(ctx, pollInterval) {
		loop.Turn()
		names := p.Group.OtherNodes()
		answers := make([]*ready.Node, len(names))
		var wg sync.WaitGroup
		for i, name := range names {
			wg.Go(func() { answers[i] = p.fetchReport(ctx, name) })
		}
		wg.Wait()
		if ctx.Err() != nil {
			return
		}
		var size uint64
		p.Store.View(func(s *ledger.State) { size = s.Size() })
		round := map[string]*ready.Node{p.Node: {Name: p.Node, Size: size}}
		p.Up.Reset()
		for i, name := range names {
			round[name] = answers[i]
			up := 0.0
			if answers[i] != nil {
				up = 1
			}
			p.Up.WithLabelValues(name).Set(up)
		}
		polled(p.recordPoll(round, time.Now()))
	}
}

// fetchReport returns the report of another node, or nil if it does not answer.
func (p *Poller) fetchReport(ctx context.Context, name string) *ready.Node {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	sent := p.Now()
	reply := p.Group.AskNode(ctx, name, &group.Request{Report: true})
	back := p.Now()
	r := new(ready.Node)
	switch {
	case group.IsTransient(reply.Err()):
		return nil
	case json.Unmarshal(reply.Report, r) != nil: // an older release answers without a report
		return &ready.Node{Name: name, Unreported: true}
	}
	// The node read its clock at some time during the round trip, so count only the offset beyond
	// that interval.
	r.Name = name
	r.Ahead = time.Duration(r.Clock-min(max(r.Clock, sent), back)) * time.Millisecond
	return r
}

// recordPoll stores the reports of one poll, with nil for a node that did not answer. It reports
// whether a node's silence has just become a finding.
func (p *Poller) recordPoll(round map[string]*ready.Node, now time.Time) (newlySilent bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	since := func(began time.Time, faulty bool) time.Time {
		switch {
		case !faulty:
			return time.Time{}
		case began.IsZero():
			return now
		}
		return began
	}
	lasts := func(began time.Time) bool { return !began.IsZero() && now.Sub(began) >= faultGrace }
	before, size := p.nodes, p.size
	p.nodes, p.size = map[string]*nodeState{}, 0
	for name, answer := range round {
		x := before[name]
		if x == nil {
			x = &nodeState{Node: ready.Node{Name: name}}
		}
		p.nodes[name] = x
		if x.silent = since(x.silent, answer == nil); answer == nil {
			x.Leads = false // the grace period must not hide the loss of a leader
			if x.Silent == 0 && lasts(x.silent) {
				x.Node = ready.Node{Name: name, Silent: hotline.TimeOf(x.silent)}
				newlySilent = true
			}
			continue
		}
		x.Node, x.answered, p.size = *answer, true, max(p.size, answer.Size)
		x.suite, x.notes = answer.Suite, noteSupportOf(answer)
		x.behind = since(x.behind, !x.Unreported && x.Size < size)
		x.Lagging = lasts(x.behind)
		down := map[hotline.Party]time.Time{}
		x.inGrace = map[hotline.Party]bool{}
		for _, l := range x.Lines {
			down[l.Party] = since(x.linesDown[l.Party], true)
			x.inGrace[l.Party] = !lasts(down[l.Party])
		}
		x.linesDown = down
	}
	return newlySilent
}

// CanCarry reports whether another node may carry questions, and may have a line to a peer, by its
// newest report. A silent line may work: it only says that statements wait, which may be the
// leader's fault.
func (p *Poller) CanCarry(node string, to hotline.Party) (carries, hasLine bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.nodes[node]
	if x == nil || !x.answered && x.Silent == 0 {
		return true, true
	}
	return x.Carries, !slices.Contains(x.Lines, ready.Line{Party: to, State: string(desk.LinkDown)})
}

// HasLine reports whether another node that delivers for the group has lately had a working line
// to a peer.
func (p *Poller) HasLine(to hotline.Party) bool {
	leader, _ := p.Group.Leader()
	voters := p.Group.OtherVoters()
	p.mu.Lock()
	defer p.mu.Unlock()
	carried := leader == p.Node || p.nodes[leader] != nil && p.nodes[leader].Carries
	return slices.ContainsFunc(voters, func(voter string) bool {
		x := p.nodes[voter]
		return x != nil && x.answered && x.silent.IsZero() && !x.Unreported &&
			(voter == leader || carried && x.Carries) && x.linesDown[to].IsZero()
	})
}

// Lags returns, for each node that reported in the last poll, how many entries its log was behind
// the longest one. Sizes from different moments would show a lag in any busy group.
func (p *Poller) Lags() map[string]uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	lags := map[string]uint64{}
	for name, x := range p.nodes {
		if x.silent.IsZero() && !x.Unreported {
			lags[name] = p.size - x.Size
		}
	}
	return lags
}

// Reports returns the newest report of each node, sorted by name. It omits nodes that have never
// answered but are still within the grace period.
func (p *Poller) Reports() (list []ready.Node) { return p.reportsGivenOwnLines(nil) }

// reportsGivenOwnLines is like Reports, but the lines that are down at this node get no grace at
// other nodes: a line that fails at two nodes is not explained by the restart of one.
func (p *Poller) reportsGivenOwnLines(downHere []ready.Line) (list []ready.Node) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, x := range p.nodes {
		if !x.answered && x.Silent == 0 {
			continue
		}
		report := x.Node
		report.Lines = slices.DeleteFunc(slices.Clone(x.Lines), func(l ready.Line) bool {
			return x.inGrace[l.Party] &&
				!slices.ContainsFunc(downHere, func(own ready.Line) bool { return own.Party == l.Party })
		})
		list = append(list, report)
	}
	slices.SortFunc(list, compareNodesByName)
	return list
}
