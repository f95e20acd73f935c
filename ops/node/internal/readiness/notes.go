package readiness

import (
	"context"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

// noteSupport says how much of SPEC §12.6 a node's release knows.
type noteSupport uint8

const (
	unanswered noteSupport = iota
	noNotes
	dropsOldNotes // only the first form of the command
	keepsAllNotes
)

func noteSupportOf(r *ready.Node) noteSupport {
	switch {
	case r.KeepsAllNotes:
		return keepsAllNotes
	case r.Notes:
		return dropsOldNotes
	}
	return noNotes
}

// CheckNodesKnowNotes returns the nodes that know notes. It refuses the first note while that could
// stop a node of an older release (SPEC §12.6). After the first note no older node can follow, so
// none is asked, and none can keep the director from being called.
func (ch *Checker) CheckNodesKnowNotes(ctx context.Context) (nodes []string, err error) {
	ch.Store.View(func(s *ledger.State) { nodes = s.NodesKnowingNotes() })
	if len(nodes) > 0 {
		return nodes, nil
	}
	nodes, doubts := ch.surveyNodes(dropsOldNotes, func(node string) noteSupport {
		return ch.Poller.askAboutNotes(ctx, node)
	})
	if doubts != "" {
		return nil, hotline.Refuse(hotline.CodeVersion, "notes need the same program on every node of %s, but %s",
			ch.Docs.Party, doubts)
	}
	return nodes, nil
}

// CheckNodesKeepAllNotes is like CheckNodesKnowNotes for the first note in the second form.
func (ch *Checker) CheckNodesKeepAllNotes(ctx context.Context, act hotline.NoteAct) error {
	if ch.keepsAllNotes() {
		return nil
	}
	_, doubts := ch.surveyNodes(keepsAllNotes, func(node string) noteSupport {
		return ch.Poller.askAboutNotes(ctx, node)
	})
	if doubts == "" {
		return nil
	}
	first := "keep your text for later"
	if act == hotline.NoteCalls {
		first = "nobody was paged, so telephone the duty director"
	}
	return hotline.Refuse(hotline.CodeVersion, "%s. Beyond %d notes, every node needs version 0.14 or later, but %s: "+
		"have a technician update or start it", first, ledger.FirstFormNotes, doubts)
}

// LeaderDropsNotes reports whether another node leads, and may know only the first form.
func (ch *Checker) LeaderDropsNotes(ctx context.Context) bool {
	leader, ok := ch.Member.Leader()
	return ok && leader != ch.Node && !ch.keepsAllNotes() && ch.Poller.askAboutNotes(ctx, leader) != keepsAllNotes
}

func (ch *Checker) keepsAllNotes() (keeps bool) {
	ch.Store.View(func(s *ledger.State) { keeps = s.KeepsAllNotes() })
	return keeps
}

// noteFacts returns what the readiness check judges of the notes. It asks no node.
func (ch *Checker) noteFacts(reports []ready.Node) (f ready.Notes) {
	ch.Store.View(func(s *ledger.State) { f.Count, f.KeepsAll = s.NoteCount(), s.KeepsAllNotes() })
	f.Limit, f.FirstFormLimit = ledger.MaxNotes, ledger.FirstFormNotes
	if f.KeepsAll {
		return f
	}
	_, f.HeldUp = ch.surveyNodes(keepsAllNotes, func(node string) noteSupport {
		if !slices.ContainsFunc(reports, func(r ready.Node) bool { return r.Name == node }) {
			return keepsAllNotes // it is still within its time for a first answer
		}
		return ch.Poller.lastAnswerAboutNotes(node)
	})
	return f
}

// surveyNodes returns the members of the group that have the support wanted, and a text about those
// that may lack it. A new node that has never answered does not count: it has no vote, and gets
// none unless it can read the log.
func (ch *Checker) surveyNodes(want noteSupport, ask func(node string) noteSupport) (able []string, doubts string) {
	members, _ := ch.Member.Members() // Raft answers from memory and cannot fail
	answers := make([]noteSupport, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		if m.ID != ch.Node {
			wg.Go(func() { answers[i] = ask(m.ID) })
		}
	}
	wg.Wait()

	var list []string
	for i, m := range members {
		switch {
		case answers[i] >= want || m.ID == ch.Node:
			able = append(able, m.ID)
		case answers[i] != unanswered:
			list = append(list, "node "+m.ID+" runs an older one")
		case m.Voter:
			list = append(list, "node "+m.ID+" has not said which it runs")
		}
	}
	slices.Sort(able)
	return able, strings.Join(list, ", ")
}

// askAboutNotes asks a node what it knows of notes. For an unreachable node, its last answer
// counts.
func (p *Poller) askAboutNotes(ctx context.Context, name string) noteSupport {
	if r := p.fetchReport(ctx, name); r != nil {
		return noteSupportOf(r)
	}
	return p.lastAnswerAboutNotes(name)
}

func (p *Poller) lastAnswerAboutNotes(name string) noteSupport {
	p.mu.Lock()
	defer p.mu.Unlock()
	if x := p.nodes[name]; x != nil {
		return x.notes
	}
	return unanswered
}
