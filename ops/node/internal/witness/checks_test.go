package witness

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

var noLog = slog.New(slog.DiscardHandler)

func emptyStore(t *testing.T) *store.Store {
	s, err := store.Open(t.TempDir(), noLog, func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// Promise: a checkpoint is verified even if it needs no commit, where the leader would verify it.
func TestUnverifiedCheckpointIsNotCosigned(t *testing.T) {
	forged := errors.New("forged")
	w := &Witness{Store: emptyStore(t), MaySign: func() error { return nil }, Verify: func(*ledger.Command) error { return forged }}
	if _, err := w.commitCheckpoint(t.Context(), &ledger.Command{Type: ledger.Cosign, Peer: "XB"}); !errors.Is(err, forged) {
		t.Error(err)
	}
}

// Promise: an anchor that the documents in force do not prove is left out. It would get our next
// statement refused.
func TestUnprovenAnchorIsLeftOut(t *testing.T) {
	c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 7}
	note, err := tlog.SignCheckpoint(c, hotlinetest.NewParty("XA", "1").Log)
	if err != nil {
		t.Fatal(err)
	}
	co := &Collector{Store: emptyStore(t), Log: noLog,
		anchor: &hotline.Anchor{Raw: note, Checkpoint: c, Party: "XA", Generation: 1, Time: hotlinetest.Epoch}}
	if anchor := co.AnchorForNextStatement(); anchor != nil {
		t.Errorf("offered: %s", anchor)
	}
}

// Promise: a peer that forks again and again cannot fill our disk with the evidence.
func TestSavedForksHaveALimit(t *testing.T) {
	data := t.TempDir()
	w := &Witness{Store: emptyStore(t), Log: noLog}
	w.LoadSavedForks(data)
	for i := range maxForks + 1 {
		w.SaveFork("XB", fmt.Append(nil, "checkpoint ", i), "another root")
	}
	if n := len(w.listForks(refusedSuffix)); n != maxForks {
		t.Errorf("%d forks are saved", n)
	}
}

// Promise: any answer but a cosignature is an error. Only one that needs a person is a refusal.
func TestOutsideWitnessThatGivesNoLine(t *testing.T) {
	for status, final := range map[int]bool{http.StatusForbidden: true, http.StatusServiceUnavailable: false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		_, err := (&Server{url: server.URL, client: server.Client()}).cosign(t.Context(), nil, new(signedHead))
		server.Close()
		if _, refused := errors.AsType[refusal](err); err == nil || refused != final {
			t.Errorf("status %d: %v", status, err)
		}
	}
}
