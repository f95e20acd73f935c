package keyring

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a suspension outlasts a restart, until a later directory is in force.
func TestCachedSuspensionsEndWithALaterDirectory(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	dir := filepath.Join(data, CacheDir)
	if err := errors.Join(os.Mkdir(dir, 0o700),
		os.WriteFile(filepath.Join(dir, suspendedFile), []byte(`{"directory":2,"keys":["a"]}`), 0o600)); err != nil {
		t.Fatal(err)
	}
	c := OpenCache(data, slog.New(slog.DiscardHandler))
	for directory, want := range map[uint64][]string{1: {"a"}, 2: {"a"}, 3: nil} {
		if got := c.SuspendedKeyIDs(directory, nil); !slices.Equal(got, want) {
			t.Errorf("directory %d: suspended keys are %v, want %v", directory, got, want)
		}
	}
}

// Promise: a convention or directory that the ledger holds is refused as old, and a new one is not.
func TestKnownDocumentIsRefused(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1")
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	s := ledger.New()
	s.Apply(&ledger.Command{Type: ledger.Genesis, Time: hotlinetest.Epoch,
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: convention.ID, Rules: 1}})
	for _, raw := range [][]byte{convention.Raw, a.Directory(1).Raw, a.Directory(2).Raw} {
		st, err := hotline.Parse(raw)
		if err != nil {
			t.Fatal(err)
		}
		if err := RefuseDuplicateDocument(s, st); err != nil {
			t.Errorf("a new %s: %v", st.Header.Kind, err)
		}
		s.Apply(&ledger.Command{Type: ledger.Document, Time: hotlinetest.Epoch, Document: raw})
		if err := RefuseDuplicateDocument(s, st); hotline.CodeOf(err) != hotline.CodeOldNumber {
			t.Errorf("a known %s: %v", st.Header.Kind, err)
		}
	}
}
