package gateway

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// Promise: a mail with a time in the future makes no other mail look too old to be read.
func TestMailFromTheFutureHidesNoOther(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	for _, part := range []string{"new", "cur"} {
		if err := os.Mkdir(filepath.Join(dir, part), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for name, days := range map[string]int{"future:2,S": 400, "opened:2,S": -1, "old:2,S": -40} {
		path, at := filepath.Join(dir, "cur", name), now.AddDate(0, 0, days)
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, at, at); err != nil {
			t.Fatal(err)
		}
	}
	d := &fileTracker{dropBox: &maildir{dir: dir, record: filepath.Join(dir, "read")}}
	due, err := d.filesDueForImport(now)
	var got []string
	for _, f := range due {
		got = append(got, f.key)
	}
	if err != nil || !slices.Equal(got, []string{"future", "opened"}) {
		t.Errorf("the mails %q are read: %v", got, err)
	}
}
