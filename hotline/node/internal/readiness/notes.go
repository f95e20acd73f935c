package readiness

import (
	"context"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// CheckNodesKnowNotes returns the nodes of our directory and of the Raft group, if each has
// reported that it knows notes. An older node would stop at the command (SPEC §12.6). The state
// remembers the reports, so that a node that is down does not keep the director from being called.
func (ch *Checker) CheckNodesKnowNotes(ctx context.Context) (nodes []string, err error) {
	nodes = ch.Poller.Group.OtherNodes()
	for _, n := range ch.Docs.OwnDirectory().Nodes {
		nodes = append(nodes, n.Name)
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	var known []string
	ch.Store.View(func(s *ledger.State) { known = s.NodesKnowingNotes() })
	doubts := make([]string, len(nodes))
	var wg sync.WaitGroup
	for i, name := range nodes {
		if name != ch.Node && !slices.Contains(known, name) {
			wg.Go(func() { doubts[i] = ch.Poller.doubtAboutNotes(ctx, name) })
		}
	}
	wg.Wait()
	if doubts = slices.DeleteFunc(doubts, func(d string) bool { return d == "" }); len(doubts) > 0 {
		return nil, hotline.Refuse(hotline.CodeVersion, "notes need the same program on every node of %s, but %s",
			ch.Docs.Party, strings.Join(doubts, ", "))
	}
	return nodes, nil
}

// doubtAboutNotes asks a node for its report, and says why it may not know notes, or returns "".
// For an unreachable node, its last answer counts.
func (p *Poller) doubtAboutNotes(ctx context.Context, name string) string {
	var answered, knows bool
	if r := p.fetchReport(ctx, name); r != nil {
		answered, knows = true, r.Notes
	} else {
		p.mu.Lock()
		defer p.mu.Unlock()
		if x := p.nodes[name]; x != nil {
			answered, knows = x.answered, x.notes
		}
	}
	switch {
	case !answered:
		return "node " + name + " has not said which it runs"
	case !knows:
		return "node " + name + " runs an older one"
	}
	return ""
}
