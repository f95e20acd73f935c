package store

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: each entry of the newest commands is found in memory. The memory is bounded, and a gap
// drops the earlier commands.
func TestRecentsAreBoundedAndWithoutGaps(t *testing.T) {
	t.Parallel()
	var x recentCommands
	made := func(first uint64, sizes ...int) *Applied {
		w := &Applied{Command: &ledger.Command{}, Result: &ledger.Result{First: first}}
		for _, n := range sizes {
			w.Result.Entries = append(w.Result.Entries, make([]byte, n))
		}
		return w
	}
	find := func(index uint64, want *Applied) {
		t.Helper()
		if got := x.commandAt(index); got != want {
			t.Errorf("entry %d: found %v, want %v", index, got, want)
		}
	}
	a, b := made(5, 10, 10), made(7, 10)
	find(5, nil)
	x.add(a)
	x.add(b)
	find(4, nil)
	find(5, a)
	find(6, a)
	find(7, b)
	find(8, nil)

	c := made(9, 10)
	x.add(c) // entry 8 is missing
	find(7, nil)
	find(9, c)

	x.add(made(10, maxRecentBytes))
	find(9, nil) // no room for both
	for i := range maxRecents + 1 {
		x.add(made(11+uint64(i), 1))
	}
	find(11, nil)
	if n := len(x.list); n > maxRecents || x.bytes > maxRecentBytes {
		t.Errorf("%d works of %d bytes are kept", n, x.bytes)
	}
	x.clear()
	find(12, nil)
	if x.bytes != 0 {
		t.Errorf("%d bytes are counted for nothing", x.bytes)
	}
}

// Promise: a command counts as verified here only when exactly the bytes that
// this node proposed come back, and only once.
func TestProposalsAreKnownByTheirBytes(t *testing.T) {
	t.Parallel()
	var p proposalCache
	c := &ledger.Command{}
	done := p.register([]byte("proposed"), c)
	if p.takeCommand([]byte("another")) != nil {
		t.Error("other bytes were taken for the proposed ones")
	}
	if p.takeCommand([]byte("proposed")) != c || p.takeCommand([]byte("proposed")) != nil {
		t.Error("the proposal was not known once")
	}
	done()
	p.register([]byte("given up"), c)()
	if p.takeCommand([]byte("given up")) != nil {
		t.Error("a proposal is known whose proposer has gone")
	}
}

// Promise: if a command made several entries, only the one that holds its statement is treated as a
// statement. Otherwise the node would try to decrypt another entry and report it as unreadable.
func TestOnlyTheEntryOfAStatementIsOne(t *testing.T) {
	t.Parallel()
	s := &Store{}
	st := &hotline.Statement{Raw: []byte("words")}
	c := &ledger.Command{Type: ledger.Receive, Statement: st.Raw}
	c.TakeStatement(st)
	s.recents.add(&Applied{Command: c, Result: &ledger.Result{First: 5, Entries: [][]byte{{1}, {2}}, Placed: true, Index: 6}})
	if _, err := s.Accepted(5); hotline.CodeOf(err) != hotline.CodeNotFound {
		t.Errorf("the entry of a clock is taken for a statement: %v", err)
	}
	if got, err := s.Accepted(6); err != nil || got != st {
		t.Errorf("the statement is not found at its entry: %v", err)
	}
}

// Promise: a rejected statement is in the log, but never counts as accepted.
func TestRejectedStatementIsNotAccepted(t *testing.T) {
	t.Parallel()
	s := &Store{}
	c := &ledger.Command{Type: ledger.Receive, Statement: []byte("words")}
	c.TakeStatement(&hotline.Statement{Raw: c.Statement})
	s.recents.add(&Applied{Command: c, Result: &ledger.Result{Entries: [][]byte{{1}}, Placed: true, Reject: hotline.CodeRole}})
	if _, err := s.Accepted(0); hotline.CodeOf(err) != hotline.CodeNotFound {
		t.Errorf("%v, want %s", err, hotline.CodeNotFound)
	}
}

// Promise: a statement of our own never counts as one that we accepted from a peer.
func TestOnlyAPeersStatementIsAccepted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		command *ledger.Command
		want    hotline.Code
	}{
		"from a peer with a log":    {&ledger.Command{Type: ledger.Receive}, ""},
		"from a peer without a log": {&ledger.Command{Type: ledger.Bring}, ""},
		"from our officer":          {&ledger.Command{Type: ledger.Submit}, hotline.CodeNotFound},
	} {
		c.command.Statement = []byte("words")
		c.command.TakeStatement(&hotline.Statement{Raw: c.command.Statement})
		s := &Store{}
		s.recents.add(&Applied{Command: c.command, Result: &ledger.Result{Entries: [][]byte{{1}}, Placed: true}})
		if _, err := s.Accepted(0); hotline.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}
