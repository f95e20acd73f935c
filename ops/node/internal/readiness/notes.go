package readiness

import (
	"context"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// CheckNodesKnowNotes returns the nodes that know notes. It refuses the first note while that could
// stop a node of an older release (SPEC §12.6). A new node that has never answered does not count:
// it has no vote, and gets none unless it can read the log. After the first note no older node can
// follow, so none is asked, and none can keep the director from being called.
func (ch *Checker) CheckNodesKnowNotes(ctx context.Context) (nodes []string, err error) {
	ch.Store.View(func(s *ledger.State) { nodes = s.NodesKnowingNotes() })
	if len(nodes) > 0 {
		return nodes, nil
	}
	members, _ := ch.Member.Members() // Raft answers from memory and cannot fail
	answered, knows := make([]bool, len(members)), make([]bool, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		if m.ID != ch.Node {
			wg.Go(func() { answered[i], knows[i] = ch.Poller.askAboutNotes(ctx, m.ID) })
		}
	}
	wg.Wait()
	var doubts []string
	for i, m := range members {
		switch {
		case knows[i] || m.ID == ch.Node:
			nodes = append(nodes, m.ID)
		case answered[i]:
			doubts = append(doubts, "node "+m.ID+" runs an older one")
		case m.Voter:
			doubts = append(doubts, "node "+m.ID+" has not said which it runs")
		}
	}
	if len(doubts) > 0 {
		return nil, hotline.Refuse(hotline.CodeVersion, "notes need the same program on every node of %s, but %s",
			ch.Docs.Party, strings.Join(doubts, ", "))
	}
	slices.Sort(nodes)
	return nodes, nil
}

// askAboutNotes asks a node whether it knows notes. For an unreachable node, its last answer
// counts.
func (p *Poller) askAboutNotes(ctx context.Context, name string) (answered, knows bool) {
	if r := p.fetchReport(ctx, name); r != nil {
		return true, r.Notes
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.nodes[name]
	return x != nil && x.answered, x != nil && x.notes
}
