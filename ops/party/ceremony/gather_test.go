package ceremony

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: documents are found at any depth in a directory or an archive. A broken file, a pipe, a
// dangling link and a directory named like a document are each reported, and block nothing.
func TestGatherPassesOverBadFiles(t *testing.T) {
	a := hotlinetest.NewParty("XA", "gather")
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, hotlinetest.NewParty("XB", "gather"))
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	err := errors.Join(os.MkdirAll(in("stick/below.cbor"), 0o700),
		os.WriteFile(in("stick/below.cbor/convention.cbor"), convention.Raw, 0o600),
		os.WriteFile(in("stick/half.cbor"), convention.Raw[:100], 0o600),
		os.WriteFile(in("stick/._convention.cbor"), []byte("of a copying machine"), 0o600),
		os.WriteFile(in("stick/large.cbor"), make([]byte, hotline.MaxDocument+1), 0o600), os.WriteFile(in("stick/letter.txt"), nil, 0o600),
		os.Symlink("nowhere", in("stick/link.cbor")), syscall.Mkfifo(in("stick/pipe.cbor"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	check := func(path string, bad ...string) {
		t.Helper()
		found, err := GatherDocuments(path)
		var good, failed []string
		for _, f := range found {
			if f.Err != nil {
				failed = append(failed, filepath.Base(f.Path))
				if !strings.Contains(f.Err.Error(), f.Path) {
					t.Errorf("%v does not name the file", f.Err)
				}
			} else if bytes.Equal(f.Statement.Raw, convention.Raw) {
				good = append(good, f.Path)
			}
		}
		if err != nil || len(good) != 1 || !slices.Equal(failed, bad) {
			t.Errorf("%s: good %q, bad %q, %v", path, good, failed, err)
		}
	}
	check(in("stick"), "half.cbor", "large.cbor", "link.cbor", "pipe.cbor")
	check(in("stick/below.cbor/convention.cbor"))
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	for name, raw := range map[string][]byte{"documents/convention.cbor": convention.Raw, "documents/half.cbor": convention.Raw[:100]} {
		f, err := w.Create(name)
		if err == nil {
			_, err = f.Write(raw)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(w.Close(), os.WriteFile(in("stick.ZIP"), packed.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	check(in("stick.ZIP"), "half.cbor")
	if found, err := GatherDocuments(in("stick/pipe.cbor")); err != nil || found[0].Err == nil {
		t.Errorf("a pipe alone: %v, %v", found, err)
	}
	if _, err := GatherDocuments(t.TempDir()); err == nil {
		t.Error("an empty directory is no error")
	}
}
