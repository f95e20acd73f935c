package node

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/sleep"
)

// Each node asks the others for their reports. So a follower's fault is found before it leads, and
// any node can say whether the party is ready, even without a leader.

const (
	reportPause   = 5 * time.Second
	reportTimeout = 3 * time.Second
	// faultGrace is how long another node may be silent, behind or without a line before that is a
	// finding. A restart takes less.
	faultGrace = 12 * time.Second
)

// reports holds the newest report of each node of the group.
type reports struct {
	mu    sync.Mutex
	nodes map[string]*reported
	size  uint64 // the longest log in the last round
}

type reported struct {
	ready.Node
	// When each fault began; zero while there is none.
	silent, behind time.Time
	linesDown      map[hotline.Party]time.Time
	answered       bool // ever
}

// keepAskingNodes gathers reports until ctx ends.
func (n *Node) keepAskingNodes(ctx context.Context) {
	for ; ctx.Err() == nil; sleep.For(ctx, reportPause) {
		names := n.otherNodes()
		answers := make([]*ready.Node, len(names))
		var wg sync.WaitGroup
		for i, name := range names {
			wg.Go(func() { answers[i] = n.askReport(ctx, name) })
		}
		wg.Wait()
		if ctx.Err() != nil {
			return
		}
		round := map[string]*ready.Node{n.cfg.Node: {Name: n.cfg.Node, Size: n.applied()}}
		n.metrics.nodeUp.Reset()
		for i, name := range names {
			round[name] = answers[i]
			n.metrics.nodeUp.WithLabelValues(name).Set(truth(answers[i] != nil))
		}
		if n.reports.note(round, time.Now()) {
			n.tellSilence()
		}
		n.confirmClock()
	}
}

// askReport returns the report of another node, or nil if it does not answer.
func (n *Node) askReport(ctx context.Context, name string) *ready.Node {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	sent := n.now()
	reply := n.askNode(ctx, name, &groupRequest{Report: true})
	back := n.now()
	r := new(ready.Node)
	switch {
	case transient(reply.Err()):
		return nil
	case reply.Code != "" || json.Unmarshal(reply.Report, r) != nil:
		return &ready.Node{Name: name, Unreported: true}
	}
	// The node read its clock between the two moments. Only the lead beyond them is certain.
	r.Name = name
	r.Ahead = time.Duration(r.Clock-min(max(r.Clock, sent), back)) * time.Millisecond
	return r
}

// note takes a round of reports, with nil for a node that did not answer. It reports whether a
// node's silence has just become a finding.
func (r *reports) note(round map[string]*ready.Node, now time.Time) (newlySilent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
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
	before, size := r.nodes, r.size
	r.nodes, r.size = map[string]*reported{}, 0
	for name, answer := range round {
		x := before[name]
		if x == nil {
			x = &reported{Node: ready.Node{Name: name}}
		}
		r.nodes[name] = x
		if x.silent = since(x.silent, answer == nil); answer == nil {
			if x.Silent == 0 && lasts(x.silent) {
				x.Node = ready.Node{Name: name, Silent: hotline.Time(x.silent.UnixMilli())}
				newlySilent = true
			}
			continue
		}
		x.Node, x.answered, r.size = *answer, true, max(r.size, answer.Size)
		x.behind = since(x.behind, !x.Unreported && x.Size < size)
		x.Lagging = lasts(x.behind)
		down := map[hotline.Party]time.Time{}
		x.Lines = slices.DeleteFunc(x.Lines, func(l ready.Line) bool {
			down[l.Party] = since(x.linesDown[l.Party], true)
			return !lasts(down[l.Party])
		})
		x.linesDown = down
	}
	return newlySilent
}

// list returns the reports by name. Nodes that were first asked a moment ago are left out.
func (r *reports) list() (list []ready.Node) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range r.nodes {
		if x.answered || x.Silent != 0 {
			list = append(list, x.Node)
		}
	}
	slices.SortFunc(list, byName)
	return list
}

// tellSilence writes the alarm to the daemon's log and to the desks that watch this node.
func (n *Node) tellSilence() {
	var list []ledger.Effect
	for _, text := range n.SilentNodes() {
		n.log.Error(text)
		list = append(list, ledger.Effect{Type: ledger.Wake, Time: n.now(), Text: text})
	}
	n.watchers.tell(list)
}

// SilentNodes returns one sentence for each other node of the group that does not answer this node.
func (n *Node) SilentNodes() (list []string) {
	for _, f := range n.Ready().Findings {
		if f.Code == ready.NodeSilent {
			list = append(list, f.String())
		}
	}
	return list
}

// confirmClock lets the group's other nodes and the peers decide on a jump of this machine's clock.
func (n *Node) confirmClock() {
	jump, age := n.clock.Held()
	if jump == 0 {
		return
	}
	leads := n.lines.leads(n.now() - millis(age))
	for _, x := range n.reports.list() {
		if x.Name != n.cfg.Node && x.Silent == 0 && !x.Unreported {
			leads = append(leads, x.Ahead)
		}
	}
	if followed := n.clock.Confirm(leads); followed != 0 {
		n.log.Warn("other clocks confirm a jump of this machine's clock, so the node follows it", "jump", followed)
	}
}
