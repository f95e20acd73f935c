package documents

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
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
