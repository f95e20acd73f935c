package guard

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
)

// Promise: a node finds a forged statement that its leader has committed, in memory and on disk,
// and counts only the entries before it as verified.
func TestForgedStatementIsFoundAfterTheCommit(t *testing.T) {
	log := slog.New(slog.DiscardHandler)
	s, err := store.Open(t.TempDir(), log, func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const at = hotlinetest.Epoch
	a, b := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1")
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	forged := a.Detection(at + 1).Raw
	forged[len(forged)-1] ^= 1
	var last *ledger.Result
	for _, c := range []*ledger.Command{
		{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: convention.ID, Rules: 1}},
		{Type: ledger.Document, Document: convention.Raw},
		{Type: ledger.Document, Document: a.Directory(1).Raw},
		{Type: ledger.Members, Voters: []string{"XA-1"}},
		{Type: ledger.Submit, Statement: a.Detection(at).Raw},
		{Type: ledger.Submit, Statement: forged},
	} {
		c.Time, c.Seed = at, make([]byte, 32)
		last = s.Apply([]replica.Command{{Data: hotline.MustMarshal(c)}})[0].(*ledger.Result)
		if last.Code != "" {
			t.Fatalf("command %d: %s", c.Type, last.Text)
		}
	}
	v := &Verifier{Store: s, Log: log, Progress: store.OpenNumber(filepath.Join(t.TempDir(), "verified"))}
	mustStop := func(where string) {
		v.Progress.Store(0)
		if err := v.verifyNextEntries(t.Context()); err == nil || v.Progress.Load() != last.Index {
			t.Errorf("%s: %d entries count as verified, want %d: %v", where, v.Progress.Load(), last.Index, err)
		}
	}
	mustStop("in memory")
	write, err := s.Snapshot()
	var snapshot bytes.Buffer
	if err := errors.Join(err, write(&snapshot), s.Restore(&snapshot)); err != nil { // empties the memory
		t.Fatal(err)
	}
	mustStop("on disk")

	stopped, stop := context.WithCancel(t.Context())
	stop()
	v.Progress.Store(0)
	if err := v.verifyNextEntries(stopped); err != nil || v.Progress.Load() != 0 {
		t.Errorf("a node that stops has verified %d more entries: %v", v.Progress.Load(), err)
	}
}
