package gateway

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: a file that cannot be imported is retried with backoff and raises an alarm only after
// the grace period. Once imported, it is deleted and the alarm ends.
func TestStuckFileIsRetriedAndReported(t *testing.T) {
	dir, start := t.TempDir(), time.Now()
	path := filepath.Join(dir, "a.envelope")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	d := &fileTracker{dropBox: inboundDir(dir), dir: dir}
	bad := hotline.Refuse(hotline.CodeMalformed, "truncated")
	for _, step := range []struct {
		at     time.Duration
		result error
		due    int
		alarm  bool
	}{
		{0, bad, 1, false},
		{pollInterval / 2, bad, 0, false},
		{gracePeriod, bad, 1, true},
		{gracePeriod + pollInterval, nil, 0, true},
		{2 * gracePeriod, nil, 1, false},
	} {
		now := start.Add(step.at)
		list, _, err := d.readNextImportBatch(t.Context(), now)
		if err != nil || len(list) != step.due {
			t.Fatalf("after %v: %d files are due, want %d: %v", step.at, len(list), step.due, err)
		}
		for _, a := range list {
			a.err = step.result
			d.recordResult(a, now)
		}
		if err := d.stuckFilesError(now); (err != nil) != step.alarm {
			t.Errorf("after %v: alarm %v", step.at, err)
		}
	}
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the imported file was not deleted: %v", err)
	}
}
