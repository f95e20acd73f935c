package audit_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
)

// huge is more than any machine could read before the test times out. The files are sparse.
const huge = 1 << 40

// makeHuge extends a file to huge. It skips the test where that is impossible, unless the
// environment requires it.
func makeHuge(t *testing.T, path string) {
	t.Helper()
	err := os.Truncate(path, huge)
	if err != nil && os.Getenv("HOTLINE_SPARSE_REQUIRED") != "" {
		t.Fatalf("%v: set TMPDIR to a file system with sparse files", err)
	}
	if err != nil {
		t.Skipf("this file system has no sparse files: %v", err)
	}
}

// inflate calls check while each file of a directory in turn is huge.
func inflate(t *testing.T, dir string, check func(name string)) {
	t.Helper()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	names, _, err := export.ListFiles(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		size := int64(len(mustRead(t, dir, name)))
		makeHuge(t, filepath.Join(dir, name))
		check(filepath.FromSlash(name))
		if err := os.Truncate(filepath.Join(dir, name), size); err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: each file of an export or dossier is refused by its size and name, without being read.
func TestHugeFilesAreRefusedByTheirSize(t *testing.T) {
	t.Parallel()
	id, dirs, shown, alert := disclosedCase(t)
	refused := func(name string, err error) {
		t.Helper()
		if !errors.Is(err, export.ErrUnusable) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, dir := range []string{copyDir(t, dirs[0]), pairOf(t, dirs[0], "XB"), caseOf(t, dirs[0], alert)} {
		inflate(t, dir, func(name string) {
			_, err := export.Gather(t.Context(), []string{dir}, t.TempDir())
			refused(name, err)
		})
	}
	dir, _ := dossierOf(t, id, dirs, shown)
	inflate(t, dir, func(name string) {
		_, err := dossier.Check(t.Context(), dir, audit.Options{})
		refused(name, err)
	})
}

// Promise: an export cannot raise its limit by claiming a huge log.
func TestClaimedSizeBuysNoTime(t *testing.T) {
	t.Parallel()
	w, a, _, _ := newTrio(t, terms())
	q := a.askToStop("XB")
	written, _ := dossierOf(t, *q.InCase(), w.exports())
	dir := filepath.Join(written, "exports", "XA-1")
	head, err := export.ParseHead(mustRead(t, dir, export.FileHead))
	head.Size = huge
	signed, err2 := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: huge}, a.Log)
	if err := errors.Join(err, err2, export.WriteFile(dir, export.FileHead, head.Encode()), export.WriteFile(dir, export.FileCheckpoint, signed)); err != nil {
		t.Fatal(err)
	}
	makeHuge(t, filepath.Join(dir, export.FileCase))
	_, gathered := export.Gather(t.Context(), []string{dir}, t.TempDir())
	if _, checked := dossier.Check(t.Context(), written, audit.Options{}); !errors.Is(gathered, export.ErrUnusable) || !errors.Is(checked, export.ErrUnusable) {
		t.Errorf("%v; %v", gathered, checked)
	}
}
