package guard

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/party/recovery"
)

// Promise: a node that recovers from a lost log signs nothing until the new generation is open.
func TestNothingIsSignedDuringARecovery(t *testing.T) {
	s, _ := storeFromSnapshot(t)
	g := &Heads{Store: s, Recovery: &recovery.Record{Party: "XA", Generation: 1}}
	expectMaySign(t, "during the recovery", g, hotline.CodeBehind)
	g.Recovery.Opened = 2
	expectMaySign(t, "after the recovery", g, "")
}

// Promise: if a ladder may have been lost with the log, the node warns until an authority has set
// one. Meanwhile pages follow the default ladder, and may wake the wrong officers.
func TestLostLadderIsReportedUntilItIsReplaced(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		dir := t.TempDir()
		nodetest.Must(t, os.WriteFile(filepath.Join(dir, recovery.File), nil, 0o600))
		cases := map[string]struct {
			backup  *recovery.Head
			ladders []recovery.Ladder
			lost    bool
		}{
			"a backup with a ladder":    {new(recovery.Head), []recovery.Ladder{{}}, true},
			"a backup without a ladder": {new(recovery.Head), nil, false},
			"no backup":                 {nil, nil, true},
		}
		for _, replaced := range []bool{false, true} {
			if replaced {
				n.Submit(w.A.Ladder(nodetest.Now(), 1))
			}
			for name, c := range cases {
				record := &recovery.Record{Opened: 2, Backup: c.backup, Ladders: c.ladders}
				g := &Heads{Store: n.Store, data: dir, Recovery: record}
				warns := c.lost && !replaced
				if err := g.CheckLostLaddersReplaced(); (err != nil) != warns {
					t.Errorf("%s, replaced %t: %v", name, replaced, err)
				}
			}
		}
	})
}

// secondGeneration returns the store of XA after a recovery that has closed its first log.
func secondGeneration(t *testing.T, closed *hotline.ClosedLog) *store.Store {
	a := hotlinetest.NewParty("XA", "1")
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, hotlinetest.NewParty("XB", "1"))
	directory := a.Page(2)
	directory.Generation = 2
	directory.Closed = closed
	s, err := store.Open(t.TempDir(), nodetest.Log, func([]ledger.Effect) {}, func() {})
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	genesis := &hotline.Genesis{Party: "XA", Generation: 2, Convention: convention.ID, Rules: ledger.RulesFor(2)}
	for _, c := range []*ledger.Command{
		{Type: ledger.Genesis, Genesis: genesis},
		{Type: ledger.Document, Document: convention.Raw},
		{Type: ledger.Document, Document: a.SignDirectory(directory)},
	} {
		c.Time = directory.Issued
		c.Seed = make([]byte, 32)
		results := s.Apply([]replica.Command{{Data: hotline.MustMarshal(c)}})
		if r := results[0].(*ledger.Result); r.Code != "" {
			t.Fatal(r.Code, r.Text)
		}
	}
	return s
}

// Promise: the node warns if a recovery has closed the old log short of a head that a peer holds.
// That peer refuses every statement of the new log.
func TestHeadBeyondAClosedLogIsReported(t *testing.T) {
	closed := &hotline.ClosedLog{Size: 5, Root: [32]byte{1}}
	docs := &keyring.Documents{Party: "XA", Store: secondGeneration(t, closed)}
	for size, warns := range map[uint64]bool{4: false, 5: false, 6: true} {
		head := recovery.Head{Generation: 1, Size: size, Root: closed.Root[:]}
		g := &Heads{Docs: docs, newest: map[hotline.Party][]*provenHead{"XB": {{Head: head}}}}
		if err := g.CheckPreviousGenerationHeads(); (err != nil) != warns {
			t.Errorf("a head of %d entries: %v", size, err)
		}
	}
}
