package guard

import (
	"log/slog"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// Promise: the time of a finished pass is saved, so that a restart does not read the log again.
func TestPassIsSaved(t *testing.T) {
	s, err := store.Open(t.TempDir(), slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	path := filepath.Join(t.TempDir(), "scrubbed")
	sc := &Scrubber{Store: s, Log: slog.New(slog.DiscardHandler), Now: func() hotline.Time { return 42 },
		LastPass: store.OpenNumber(path)}
	if err := sc.scrubLog(t.Context(), defaultPace.Rate); err != nil {
		t.Fatal(err)
	}
	if got := store.OpenNumber(path).Load(); got != 42 {
		t.Errorf("saved time %d, want 42", got)
	}
	sc.LastPass = store.OpenNumber(filepath.Join(path, "cannot be written"))
	if err := sc.scrubLog(t.Context(), defaultPace.Rate); err != nil {
		t.Errorf("a disk that takes no file passes for a damaged log: %v", err)
	}
}
