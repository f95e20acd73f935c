package audit

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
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
		if !errors.Is(err, ErrUnusable) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, dir := range []string{copyDir(t, dirs[0]), pairOf(t, dirs[0], "XB"), caseOf(t, dirs[0], alert)} {
		inflate(t, dir, func(name string) {
			_, err := Gather(t.Context(), []string{dir}, t.TempDir())
			refused(name, err)
		})
	}
	dir, _ := dossierOf(t, id, dirs, shown)
	inflate(t, dir, func(name string) {
		_, err := CheckDossier(t.Context(), dir, Options{})
		refused(name, err)
	})
}

// Promise: an export cannot raise its limit by claiming a huge log.
func TestClaimedSizeBuysNoTime(t *testing.T) {
	t.Parallel()
	w, a, _, _ := newTrio(t, terms())
	q := a.askToStop("XB")
	dossier, _ := dossierOf(t, *q.InCase(), w.exports())
	dir := filepath.Join(dossier, "exports", "XA-1")
	head, err := ParseHead(mustRead(t, dir, FileHead))
	head.Size = huge
	signed, err2 := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: huge}, a.Log)
	if err := errors.Join(err, err2, export.WriteFile(dir, FileHead, head.Encode()), export.WriteFile(dir, FileCheckpoint, signed)); err != nil {
		t.Fatal(err)
	}
	makeHuge(t, filepath.Join(dir, FileCase))
	_, gathered := Gather(t.Context(), []string{dir}, t.TempDir())
	if _, checked := CheckDossier(t.Context(), dossier, Options{}); !errors.Is(gathered, ErrUnusable) || !errors.Is(checked, ErrUnusable) {
		t.Errorf("%v; %v", gathered, checked)
	}
}
