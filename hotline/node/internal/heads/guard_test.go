package heads

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/recovery"
)

// Promise: if a restored node waits for a party without nodes, its error names that party and the
// command that ends the wait.
func TestRestoredNodeNamesPartiesThatCannotAnswer(t *testing.T) {
	silent := []hotline.Party{"XB", "XD"}
	if err := waitingForPeersError(silent, silent[1:], nil, nil); !strings.Contains(err.Error(), "[XD] have no nodes") ||
		!strings.Contains(err.Error(), "--confirm-without-peers") {
		t.Error(err)
	}
	if err := waitingForPeersError(silent, nil, silent[:1], nil); !strings.Contains(err.Error(), "[XB] answer without") {
		t.Error(err)
	}
	if err := waitingForPeersError(silent, nil, nil, nil); strings.Contains(err.Error(), "--confirm-without-peers") {
		t.Errorf("parties with nodes are to be waited for: %v", err)
	}
}

// storeFromSnapshot returns a store whose state has one entry, which its files lack.
func storeFromSnapshot(t *testing.T) *store.Store {
	state := ledger.New()
	state.Apply(&ledger.Command{Type: ledger.Genesis, Time: 1, Seed: make([]byte, 32),
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: hotline.ID{1}, Rules: 1}})
	snapshot, err := state.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(t.TempDir(), slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	if err := s.Restore(bytes.NewReader(snapshot)); err != nil {
		t.Fatal(err)
	}
	return s
}

// Promise: a follower that fetches the entries behind a snapshot is busy. Only a log that is really
// shorter than a peer's head raises the alarm of lost entries.
func TestFetchingHistoryIsNoLossOfEntries(t *testing.T) {
	s := storeFromSnapshot(t)
	for size, want := range map[uint64]hotline.Code{1: hotline.CodeBusy, 2: hotline.CodeBehind} {
		g := &Guard{Store: s, Current: func() bool { return true },
			newest: map[hotline.Party][]*provenHead{"XB": {{Head: recovery.Head{Generation: 1, Size: size}}}}}
		if err := g.MaySign(); hotline.CodeOf(err) != want {
			t.Errorf("with a peer's head of %d entries: %v, want %s", size, err, want)
		}
	}
}

// Promise: the log does not say that a node may sign again while that node is only busy.
func TestBusyNodeIsNotSaidToSignAgain(t *testing.T) {
	s := storeFromSnapshot(t)
	var log strings.Builder
	g := &Guard{Store: s, Log: slog.New(slog.NewTextHandler(&log, nil)), Current: func() bool { return false }, logged: true,
		newest: map[hotline.Party][]*provenHead{"XB": {{Head: recovery.Head{Generation: 1, Size: 2}}}}}
	g.LogMaySignChanges()
	if log.Len() > 0 {
		t.Errorf("the node may not sign, and logs: %s", &log)
	}
}
