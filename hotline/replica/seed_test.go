package replica

import (
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// seed prepares a member whose saved state holds one command.
func (g *group) seed(name, command string) *node {
	g.t.Helper()
	source := newJournal()
	source.Apply([]Command{{Index: 1, Data: []byte(command)}})
	save, err := source.Snapshot()
	if err != nil {
		g.t.Fatal(err)
	}
	r, w := io.Pipe()
	go func() { _ = w.CloseWithError(save(w)) }()
	n := g.prepare(name)
	if err := Seed(n.cfg.Dir, Server{ID: n.cfg.ID, Address: n.cfg.Address}, r, slog.New(slog.DiscardHandler)); err != nil {
		g.t.Fatal(err)
	}
	return n
}

// Promise: a member that was told by mistake to found a new group still gets the state of the
// seeded group that adds it.
func TestFounderGetsTheSeededState(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	seeded, founder := g.seed("a", "kept"), g.prepare("b")
	founder.cfg.Bootstrap = []Server{{"a", seeded.cfg.Address, true}, {"b", founder.cfg.Address, true}}
	g.open(seeded)
	g.leader(ctx, seeded)
	g.open(founder)
	if err := seeded.AddNonvoter(ctx, "b", founder.cfg.Address); err != nil {
		t.Fatal(err)
	}
	seeded.mustPropose(t, ctx, "new")
	if got := founder.journal.wait(t, ctx, has("new")); !slices.Equal(got, []string{"kept", "new"}) {
		t.Errorf("the founder has the commands %q", got)
	}
}

// Promise: a seeded group loses nothing to a group that was founded under the same names while it
// was away, and takes nothing from that group either.
func TestSeededAndFoundedGroupsStayApart(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	a, b, c := g.seed("a", "kept"), g.prepare("b"), g.prepare("c")
	g.open(a)
	g.leader(ctx, a).mustPropose(t, ctx, "ours")
	if err := a.Close(); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*node{b, c} {
		n.cfg.Bootstrap = []Server{{"a", a.cfg.Address, true}, {"b", b.cfg.Address, true}, {"c", c.cfg.Address, true}}
		g.open(n)
	}
	founded := g.leader(ctx, b, c)
	founded.mustPropose(t, ctx, "theirs")
	g.restart(a)

	// ask sends a heartbeat as Raft would, so that the test need not wait for one.
	ask := func(from, to *node) error {
		beat := &raft.AppendEntriesRequest{Term: from.raft.CurrentTerm(),
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from.cfg.ID), Addr: []byte(from.cfg.ID)}}
		return retryOnEOF(func() error {
			return from.trans.NetworkTransport.AppendEntries(raft.ServerID(to.cfg.ID), raft.ServerAddress(to.cfg.Address),
				beat, new(raft.AppendEntriesResponse))
		})
	}
	isRefused := func(err error) bool { return err != nil && strings.HasPrefix(err.Error(), errOtherGroup.Error()) }
	for err := ask(founded, a); !isRefused(err); err = ask(founded, a) { // the old connection fails first
		if err == nil || ctx.Err() != nil {
			t.Fatalf("the seeded member answers the founded group with %v", err)
		}
	}
	g.leader(ctx, a)
	if err := a.AddNonvoter(ctx, founded.cfg.ID, founded.cfg.Address); err != nil {
		t.Fatal(err)
	}
	if err := ask(a, founded); !isRefused(err) {
		t.Errorf("the founded group answers the seeded one with %v", err)
	}
	a.mustPropose(t, ctx, "more")
	if got := a.journal.wait(t, ctx, has("more")); !slices.Equal(got, []string{"kept", "ours", "more"}) {
		t.Errorf("the seeded member has the commands %q", got)
	}
	if got := founded.journal.wait(t, ctx, has("theirs")); len(got) != 1 {
		t.Errorf("the founded group has the commands %q", got)
	}
}

// Promise: a seeded member leads a group of its own with the saved state, adds commands, and keeps
// them over a restart. A directory in use cannot be seeded.
func TestSeededMemberGoesOn(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	n := g.seed("a", "kept")
	log := slog.New(slog.DiscardHandler)
	if err := Seed(n.cfg.Dir, Server{ID: n.cfg.ID, Address: n.cfg.Address}, strings.NewReader(""), log); err == nil {
		t.Errorf("%s was seeded twice", filepath.Base(n.cfg.Dir))
	}
	g.open(n)
	g.leader(ctx, n)
	n.mustPropose(t, ctx, "new")
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	g.restart(n)
	g.leader(ctx, n)
	n.journal.wait(t, ctx, func(lines []string) bool { return len(lines) == 2 && lines[0] == "kept" && lines[1] == "new" })
}

// Promise: groups that were seeded from the same backup refuse each other's leaders and candidates,
// and each keeps its log and its term.
func TestSeededGroupsStayApart(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	a, b := g.seed("a", "kept"), g.seed("b", "kept")
	for _, n := range []*node{a, b} {
		g.open(n)
		g.leader(ctx, n).mustPropose(t, ctx, "of "+n.cfg.ID)
	}
	for from, to := range map[*node]*node{a: b, b: a} {
		if err := from.AddNonvoter(ctx, to.cfg.ID, to.cfg.Address); err != nil {
			t.Fatal(err)
		}
		id, at, term := raft.ServerID(to.cfg.ID), raft.ServerAddress(to.cfg.Address), from.raft.CurrentTerm()
		header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from.cfg.ID), Addr: []byte(from.cfg.ID)}
		for _, err := range []error{
			from.trans.NetworkTransport.AppendEntries(id, at, &raft.AppendEntriesRequest{RPCHeader: header, Term: term},
				new(raft.AppendEntriesResponse)),
			from.trans.RequestVote(id, at, &raft.RequestVoteRequest{RPCHeader: header, Term: term}, new(raft.RequestVoteResponse)),
		} {
			if err == nil || !strings.HasPrefix(err.Error(), errOtherGroup.Error()) {
				t.Fatalf("%s answers %s with %v", to.cfg.ID, from.cfg.ID, err)
			}
		}
	}
	for _, n := range []*node{a, b} {
		n.mustPropose(t, ctx, "more")
		if got := n.journal.wait(t, ctx, has("more")); !slices.Equal(got, []string{"kept", "of " + n.cfg.ID, "more"}) {
			t.Errorf("%s has the commands %q", n.cfg.ID, got)
		}
	}
}
