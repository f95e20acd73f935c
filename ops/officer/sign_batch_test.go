package officer

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: the files of acts stay few, and an act of today can still continue.
func TestOldActsAreForgotten(t *testing.T) {
	a := sendBatch{path: filepath.Join(t.TempDir(), actsDir, "new"), Issued: hotline.Time(time.Now().UnixMilli())}
	for name, age := range map[string]time.Duration{"old": 2 * hotline.SubmitWindow, "today": time.Hour} {
		path := filepath.Join(filepath.Dir(a.path), name)
		at := time.Now().Add(-age)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600),
			os.Chtimes(path, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	if err := a.save(nil); err != nil {
		t.Fatal(err)
	}
	left, err := filepath.Glob(filepath.Join(filepath.Dir(a.path), "*"))
	if err != nil || len(left) != 2 {
		t.Errorf("%v, %v", left, err)
	}
}
