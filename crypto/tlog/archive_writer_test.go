package tlog

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
)

const writerOrigin = "hotline/XA/1"

// writeAfter writes an archive of size entries that begin with text, and reuses earlier if named.
func writeAfter(t *testing.T, earlier, text string, size uint64) (dir string, reused uint64, damage, err error) {
	t.Helper()
	dir = t.TempDir()
	w := NewArchiveWriter(dir)
	if earlier != "" {
		if damage, err = w.Reuse(t.Context(), earlier, writerOrigin); err != nil {
			return dir, 0, damage, err
		}
	}
	reused = w.Size()
	for i := reused; i < size; i++ {
		err = errors.Join(err, w.Append(fmt.Append(nil, text, i)))
	}
	if err = errors.Join(err, w.CheckExtendsReusedArchive(size), w.Finish()); err != nil {
		return dir, reused, damage, err
	}
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	note, err := SignCheckpoint(Checkpoint{Origin: writerOrigin, Size: size, Root: w.Root()}, key)
	if err = errors.Join(err, os.WriteFile(filepath.Join(dir, "checkpoint"), note, 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir, reused, damage, nil
}

func mustHold(t *testing.T, dir, text string, size uint64) {
	t.Helper()
	var want Frontier
	for i := range size {
		want.Append(LeafHash(fmt.Append(nil, text, i)))
	}
	a, err := OpenArchive(os.DirFS(dir), size)
	if err != nil {
		t.Fatal(err)
	}
	if root, err := a.Root(); err != nil || root != want.Root() {
		t.Fatalf("the archive of %d entries has another root: %v", size, err)
	}
}

// Promise: an archive that reuses an earlier one is complete by itself, needs only the entries
// after the last full bundle, and leaves the earlier one whole.
func TestArchiveWriterNeedsOnlyNewEntries(t *testing.T) {
	t.Parallel()
	earlier, before := "", uint64(0)
	for _, size := range []uint64{1, 255, 256, 256, 700, 701, 65536, 65900} {
		dir, reused, damage, err := writeAfter(t, earlier, "a", size)
		if err != nil || damage != nil || reused != before/tileWidth*tileWidth {
			t.Fatalf("%d after %d: %d reused, %v, %v", size, before, reused, damage, err)
		}
		if earlier != "" {
			mustHold(t, earlier, "a", before)
			if err := os.RemoveAll(earlier); err != nil {
				t.Fatal(err)
			}
		}
		mustHold(t, dir, "a", size)
		earlier, before = dir, size
	}
}

// Promise: damage in the earlier archive is named and not carried over, and a log that does not
// extend the earlier archive is refused.
func TestArchiveWriterDoesNotTrustTheEarlierArchive(t *testing.T) {
	t.Parallel()
	earlier, _, _, err := writeAfter(t, "", "a", 800)
	if err != nil {
		t.Fatal(err)
	}
	for want, size := range map[string]uint64{"does not extend": 900, "holds 800": 799} {
		if _, _, _, err := writeAfter(t, earlier, "b", size); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("another log of %d entries: %v", size, err)
		}
	}
	if _, err := NewArchiveWriter(t.TempDir()).Reuse(t.Context(), earlier, "hotline/XB/1"); err == nil {
		t.Error("the archive of another party is reused")
	}
	file := filepath.Join(earlier, "tile/entries/001")
	b, err := os.ReadFile(file)
	if err = errors.Join(err, os.WriteFile(file, bytes.Replace(b, []byte("a300"), []byte("b300"), 1), 0o600)); err != nil {
		t.Fatal(err)
	}
	dir, reused, damage, err := writeAfter(t, earlier, "a", 900)
	if err != nil || reused != tileWidth || !errors.Is(damage, ErrCorrupt) {
		t.Fatalf("%d reused, %v, %v", reused, damage, err)
	}
	mustHold(t, dir, "a", 900)
}

// Promise: a bundle of an earlier archive is reused only if it is a regular file with exactly its
// entries. The new archive would otherwise be refused by every auditor.
func TestArchiveWriterReusesOnlyExactBundles(t *testing.T) {
	t.Parallel()
	files := exportOf(t, openStore(t, storeOf(t, tileWidth)), tileWidth)
	const tile, bundle = "tile/0/000", "tile/entries/000"
	last := len(appendEntry(nil, testEntry(tileWidth-1)))
	for name, c := range map[string]struct{ tile, bundle []byte }{
		"a byte too many":  {files[tile], append(bytes.Clone(files[bundle]), 0)},
		"an entry too few": {files[tile][:tileBytes-len(Hash{})], files[bundle][:len(files[bundle])-last]},
	} {
		dir := t.TempDir()
		writeFile(t, filepath.Join(dir, tile), c.tile)
		writeFile(t, filepath.Join(dir, bundle), c.bundle)
		if _, _, err := readBundle(dir, 0); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "file"), []byte("more bytes than its name"))
	if err := os.Symlink("file", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	if _, err := readRegularFile(filepath.Join(dir, "link"), tileBytes); err == nil {
		t.Error("a symbolic link is read")
	}
}

// Promise: a tile above level 0 is computed again, because nothing has checked the earlier one.
func TestArchiveWriterReusesNoHigherTile(t *testing.T) {
	t.Parallel()
	w, name, hashes := NewArchiveWriter(t.TempDir()), tilePath(1, 0, tileWidth), make([]Hash, tileWidth)
	w.earlierDir = t.TempDir()
	writeFile(t, filepath.Join(w.earlierDir, name), []byte("damaged"))
	if err := w.reuseTile(1, 0, hashes); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(snapshot(t, w.dir)[name], appendHashes(nil, hashes)) {
		t.Error("the damaged tile is in the new archive")
	}
}
