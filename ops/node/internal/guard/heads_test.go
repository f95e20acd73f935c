package guard

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/recovery"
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

func openEmptyStore(t *testing.T) *store.Store {
	s, err := store.Open(t.TempDir(), slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// storeFromSnapshot returns a store whose state has one entry, which its files lack.
func storeFromSnapshot(t *testing.T) (_ *store.Store, missing [][]byte) {
	state := ledger.New()
	result := state.Apply(&ledger.Command{Type: ledger.Genesis, Time: 1, Seed: make([]byte, 32),
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: hotline.ID{1}, Rules: 1}})
	snapshot, err := state.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	s := openEmptyStore(t)
	if err := s.Restore(bytes.NewReader(snapshot)); err != nil {
		t.Fatal(err)
	}
	return s, result.Entries
}

// Promise: a node signs only if its log extends each head that a peer has proven. A log of the same
// length with another root is a second history.
func TestNodeSignsOnlyOnTheHistoryThatPeersHold(t *testing.T) {
	s, entries := storeFromSnapshot(t)
	if err := s.Fill(0, entries); err != nil {
		t.Fatal(err)
	}
	ours, other := tlog.LeafHash(entries[0]), tlog.LeafHash([]byte("another entry"))
	fitting := recovery.Head{Generation: 1, Size: 1, Root: ours[:]}
	for name, c := range map[string]struct {
		head    recovery.Head
		maySign bool
	}{
		"our root":           {fitting, true},
		"another root":       {recovery.Head{Generation: 1, Size: 1, Root: other[:]}, false},
		"a longer log":       {recovery.Head{Generation: 1, Size: 2, Root: ours[:]}, false},
		"a later generation": {recovery.Head{Generation: 2, Size: 1, Root: ours[:]}, false},
	} {
		g := &Heads{Store: s, Current: func() bool { return true },
			newest: map[hotline.Party][]*provenHead{"XB": {{Head: fitting}}, "XC": {{Head: c.head}}}}
		for range 2 { // the guard remembers which heads fit
			if err := g.MaySign(); c.maySign != (err == nil) || err != nil && hotline.CodeOf(err) != hotline.CodeBehind {
				t.Errorf("a peer holds %s: %v", name, err)
			}
		}
	}
}

// Promise: a follower that fetches the entries behind a snapshot is busy. Only a log that is really
// shorter than a peer's head raises the alarm of lost entries.
func TestFetchingHistoryIsNoLossOfEntries(t *testing.T) {
	s, _ := storeFromSnapshot(t)
	for size, want := range map[uint64]hotline.Code{1: hotline.CodeBusy, 2: hotline.CodeBehind} {
		g := &Heads{Store: s, Current: func() bool { return true },
			newest: map[hotline.Party][]*provenHead{"XB": {{Head: recovery.Head{Generation: 1, Size: size}}}}}
		if err := g.MaySign(); hotline.CodeOf(err) != want {
			t.Errorf("with a peer's head of %d entries: %v, want %s", size, err, want)
		}
	}
}

// Promise: the log does not say that a node may sign again while that node is only busy.
func TestBusyNodeIsNotSaidToSignAgain(t *testing.T) {
	s, _ := storeFromSnapshot(t)
	var log strings.Builder
	g := &Heads{Store: s, Log: slog.New(slog.NewTextHandler(&log, nil)), Current: func() bool { return false }, logged: true,
		newest: map[hotline.Party][]*provenHead{"XB": {{Head: recovery.Head{Generation: 1, Size: 2}}}}}
	g.LogMaySignChanges()
	if log.Len() > 0 {
		t.Errorf("the node may not sign, and logs: %s", &log)
	}
}

// Promise: a recovery remembers that a party named no head, until that party answers otherwise.
func TestRecoveryRemembersWhoNamedNoHead(t *testing.T) {
	g := &Heads{answered: map[hotline.Party]bool{"XC": true, "XD": true}, headless: map[hotline.Party]bool{"XD": true}}
	r := &recovery.Record{Heads: map[hotline.Party]*recovery.Head{}, NoHead: []hotline.Party{"XB", "XC", "XD"}}
	g.CopyPeerHeadsTo(r)
	if want := []hotline.Party{"XB", "XD"}; !slices.Equal(r.NoHead, want) {
		t.Errorf("without a head: %v, want %v", r.NoHead, want)
	}
}

// documentsOfTwo returns the documents of XA's node, in a convention with XB.
func documentsOfTwo(s *store.Store) *keyring.Documents {
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1"))
	return &keyring.Documents{Party: "XA", Store: s, Folder: &ceremony.Documents{Conventions: []*hotline.SignedConvention{convention}}}
}

// Promise: a forged head is no answer to a restored node, because it may hide the true one. Waiting
// cannot help then, so the error names the command that does.
func TestForgedHeadIsNoAnswer(t *testing.T) {
	s, entries := storeFromSnapshot(t)
	if err := s.Fill(0, entries); err != nil {
		t.Fatal(err)
	}
	for _, forged := range []bool{false, true} {
		g := &Heads{Store: s, Docs: documentsOfTwo(s), Current: func() bool { return true }, waiting: true}
		if forged {
			g.answered = map[hotline.Party]bool{"XB": true}
			g.newest = map[hotline.Party][]*provenHead{"XB": {{Head: recovery.Head{Generation: 1, Size: 9}, excused: true}}}
		}
		err := g.MaySign()
		if hotline.CodeOf(err) != hotline.CodeBehind || strings.Contains(err.Error(), "hotlined recover") != forged {
			t.Errorf("with a forged head: %t: %v", forged, err)
		}
	}
}

// Promise: once a node has a log, that log says which network it belongs to, not its folder.
func TestHelloIsJudgedByTheLog(t *testing.T) {
	s, _ := storeFromSnapshot(t)
	g := &Heads{Store: s, Docs: documentsOfTwo(s), Now: func() hotline.Time { return 1 }}
	hello := &link.Hello{Convention: g.Docs.Folder.Conventions[0].ID}
	if answer := g.AnswerHello("XB", hello); answer.Code != hotline.CodeConvention {
		t.Errorf("the convention of the folder: %+v", answer)
	}
}

// Promise: a node that still applies its group's commits is only busy if a peer holds a longer
// head. It raises no alarm of lost entries.
func TestReplayingIsNoLossOfEntries(t *testing.T) {
	s, _ := storeFromSnapshot(t)
	g := &Heads{Store: s, Current: func() bool { return false },
		newest: map[hotline.Party][]*provenHead{"XB": {{Head: recovery.Head{Generation: 1, Size: 2}}}}}
	if err := g.MaySign(); hotline.CodeOf(err) != hotline.CodeBusy {
		t.Errorf("%v, want %s", err, hotline.CodeBusy)
	}
}

// Promise: a node that cannot tell whether it was restored does not start. Otherwise it might sign
// without asking its peers.
func TestUnreadableMarkOfARestoreIsAnError(t *testing.T) {
	dir := t.TempDir()
	mark := filepath.Join(dir, recovery.RestoredFile)
	if err := os.Symlink(mark, mark); err != nil { // unlike a file mode, a loop also stops root
		t.Skip(err)
	}
	if new(Heads).LoadRecoveryState(dir) == nil {
		t.Error("the node starts as if it had not been restored")
	}
}
