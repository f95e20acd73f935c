package filestore

import (
	"crypto/sha256"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: the scrub makes the node give up a damaged file, so that it fetches the file again.
func TestScrubGivesUpADamagedFile(t *testing.T) {
	name := hotline.ID(sha256.Sum256([]byte("sealed")))
	s := New(Config{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err := os.WriteFile(filepath.Join(s.Dir, name.String()), []byte("Sealed"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Scrub(t.Context(), math.MaxInt64)
	if _, whole := s.folder.Held(name); whole {
		t.Error("the damaged file is still held")
	}
}

// Promise: one party can make the node remember only a limited number of files.
func TestFilesOfOnePartyHaveALimit(t *testing.T) {
	ref := func(n byte) *fileRef {
		return &fileRef{by: "XB", file: hotline.File{Sealed: &hotline.SealedFile{Hash: hotline.ID{n}}}}
	}
	x := fileRefIndex{refs: slices.Repeat([]*fileRef{ref(0)}, hotline.MaxFileTags-1)}
	for n := range byte(2) {
		x.add(ref(1 + n))
		if len(x.refs) != hotline.MaxFileTags {
			t.Errorf("%d files are remembered", len(x.refs))
		}
	}
}
