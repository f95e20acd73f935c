package tlog

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"example.org/hotline/crypto/keys"
)

// paddedNote adds the line of an unknown key to a signed note, so that it has exactly size bytes.
func paddedNote(note []byte, size int) []byte {
	const line = "— %s AAAAAAAA\n"
	return fmt.Appendf(bytes.Clone(note), line, strings.Repeat("x", size-len(note)-len(fmt.Sprintf(line, ""))))
}

func second[T any](_ T, err error) error { return err }

// Promise: each limit admits the largest value that it names, and refuses the next.
func TestLimitsAreExact(t *testing.T) {
	t.Parallel()
	c, key, note := testCheckpoint(t)
	dir := t.TempDir()
	for name, row := range map[string]struct {
		largest uint64
		try     func(n uint64) error
	}{
		"origin": {maxOrigin, func(n uint64) error { return Checkpoint{Origin: strings.Repeat("o", int(n)), Size: 1}.Validate() }},
		"checkpoint": {MaxCheckpoint, func(n uint64) error {
			return second(ParseCheckpoint(paddedNote(note, int(n)), c.Origin, key.Public()))
		}},
		"note":      {MaxCheckpoint, func(n uint64) error { return second(ClaimedCheckpoint(paddedNote(note, int(n)))) }},
		"extension": {MaxPath, func(n uint64) error { return second(ParseExtension((&Extension{Proof: make([]Hash, n)}).Encode())) }},
		"path":      {MaxPath, func(n uint64) error { return second(ParseProof((&Proof{Path: make([]Hash, n)}).Encode())) }},
		"extra":     {maxExtra, func(n uint64) error { return second(ParseProof((&Proof{Extra: make([]byte, n)}).Encode())) }},
		"proof": {MaxProof, func(n uint64) error {
			empty := new(Proof).Encode()
			return second(ParseProof(append(empty, make([]byte, int(n)-len(empty))...)))
		}},
		"entry of an archive": {MaxEntry, func(n uint64) error { return NewArchiveWriter(dir).Append(make([]byte, n)) }},
		"reused file": {3, func(n uint64) error {
			writeFile(t, filepath.Join(dir, "file"), make([]byte, n))
			return second(readRegularFile(filepath.Join(dir, "file"), 3))
		}},
		"depth of an archive": {8, func(n uint64) error {
			return second(OpenArchive(fstest.MapFS{tileDir + strings.Repeat("/x", int(n)): {Mode: fs.ModeDir}}, 0))
		}},
		"frontier": {MaxSize - 1, func(n uint64) error { return Frontier{Size: n, Nodes: make([]Hash, frontierLen(n))}.Validate() }},
		"inclusion": {MaxSize - 1, func(n uint64) error {
			return second(RootFromInclusion(n, 0, Hash{}, make([]Hash, inclusionPathLength(n, 0))))
		}},
		"consistency": {MaxSize - 1, func(n uint64) error { return VerifyConsistency(n, n, Hash{}, Hash{}, nil) }},
		"roots": {MaxSize - 1, func(n uint64) error {
			_, _, err := RootsFromConsistency(1, n, make([]Hash, len(ConsistencyRanges(1, n))))
			return err
		}},
		"mark": {MaxSize - 1, func(n uint64) error {
			e := &treeEdge{size: n}
			for level := range e.tiles {
				e.tiles[level] = make([]Hash, partialTileWidth(n, level))
			}
			return second(parseDurableEdge(encodeDurableEdge(e)))
		}},
		"hashes in a mark": {3, func(n uint64) error {
			e := &treeEdge{size: 3}
			e.tiles[0] = make([]Hash, n)
			return second(parseDurableEdge(encodeDurableEdge(e)))
		}},
		"log": {MaxSize - 1, func(n uint64) error { return (&Store{next: view{edge: treeEdge{size: n}}}).Append() }},
	} {
		if err := row.try(row.largest); err != nil {
			t.Errorf("%s: %d is refused: %v", name, row.largest, err)
		}
		if row.try(row.largest+1) == nil {
			t.Errorf("%s: %d is admitted", name, row.largest+1)
		}
	}
}

// wrongSigner signs with another key than the one that it names.
type wrongSigner struct {
	keys.Signer
	named keys.Public
}

func (s wrongSigner) Public() keys.Public { return s.named }

// Promise: a witness never hands out a cosignature that does not verify, and a reader refuses a
// line that is cut short or a note that is none.
func TestBrokenCosignaturesAreRefused(t *testing.T) {
	t.Parallel()
	c, key, note := testCheckpoint(t)
	w := Cosigner{Name: WitnessName("XB"), Key: testKey(t, keys.Ed25519, 77).Public()}
	if _, err := Cosign(c, w.Name, 1, wrongSigner{key, w.Key}); err == nil {
		t.Error("a signature of the wrong key was handed out")
	}
	line, err := Cosign(c, w.Name, 1, testKey(t, keys.Ed25519, 77))
	if err != nil {
		t.Fatal(err)
	}
	short := line[:bytes.LastIndexByte(line, ' ')+1+base64.StdEncoding.EncodedLen(6)]
	if _, _, err := VerifyCosignatures(fmt.Appendf(note, "%s\n", short), c, []Cosigner{w}); !errors.Is(err, ErrCosignature) {
		t.Errorf("a line of six bytes: %v", err)
	}
	if _, err := Cosign(Checkpoint{Origin: c.Origin, Root: Hash{1}}, w.Name, 1, key); !errors.Is(err, ErrCheckpoint) {
		t.Errorf("an empty log with a root: %v", err)
	}
	if _, _, err := SplitNote([]byte("no note")); !errors.Is(err, ErrCheckpoint) {
		t.Errorf("text without a signature: %v", err)
	}
}

// Promise: a cosignature says when the witness saw the log, so one without a time counts for
// nothing, even if the witness has signed it.
func TestCosignatureNeedsATime(t *testing.T) {
	t.Parallel()
	c, key, note := testCheckpoint(t)
	w := Cosigner{Name: WitnessName("XB"), Key: key.Public()}
	for seconds, want := range []error{ErrCosignature, nil} {
		id, idErr := w.keyID()
		signature, err := key.Sign(w.signedMessage(c, uint64(seconds)))
		if err := errors.Join(idErr, err); err != nil {
			t.Fatal(err)
		}
		line := append(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, id), uint64(seconds)), signature...)
		cosigned := fmt.Appendf(bytes.Clone(note), "— %s %s\n", w.Name, base64.StdEncoding.EncodeToString(line))
		if _, _, err := VerifyCosignatures(cosigned, c, []Cosigner{w}); !errors.Is(err, want) {
			t.Errorf("at second %d: %v", seconds, err)
		}
	}
}

// Promise: a log that has lost or changed an entry after its sync does not open as a shorter or
// another log.
func TestLossOfADurableEntryIsNoCrash(t *testing.T) {
	t.Parallel()
	files, tail := snapshot(t, storeOf(t, 3)), tailFilePath(0)
	var other []byte
	for _, entry := range [][]byte{testEntry(0), testEntry(1), []byte("another entry")} {
		other = appendTailFileRecord(other, entry, LeafHash(entry))
	}
	// withChecksum gives a mark file its right checksum, so that only its form can refuse it.
	withChecksum := func(body []byte) []byte {
		sum := sha256.Sum256(body)
		return slices.Concat(body, sum[:])
	}
	mark := files[markPath][:len(files[markPath])-sha256.Size]
	dir := filepath.Join(t.TempDir(), "log")
	for name, c := range map[string]struct {
		path    string
		content []byte // nil removes the file
	}{
		"no tail file":              {tail, nil},
		"a tail file that is cut":   {tail, files[tail][:len(files[tail])-1]},
		"another last entry":        {tail, other},
		"a mark without its size":   {markPath, withChecksum([]byte(markMagic))},
		"a mark without a hash":     {markPath, withChecksum(mark[:len(mark)-sha256.Size])},
		"a mark of another version": {markPath, withChecksum(bytes.Replace(mark, []byte("mark 1"), []byte("mark 2"), 1))},
	} {
		damaged := maps.Clone(files)
		damaged[c.path] = c.content
		if c.content == nil {
			delete(damaged, c.path)
		}
		restore(t, dir, damaged)
		s, err := Open(dir)
		if err == nil {
			closeStore(t, s)
		}
		if !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), c.path) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Promise: a full bundle that a crash left beyond the last sync is taken only if it is exact, and
// continues the entries that were synced.
func TestBundleAfterACrashMustContinueTheLog(t *testing.T) {
	t.Parallel()
	synced, full := snapshot(t, storeOf(t, 3)), snapshot(t, storeOf(t, tileWidth))
	const tile, bundle = "tile/0/000", "tile/entries/000"
	first := len(appendEntry(nil, testEntry(0)))
	other := LeafHash([]byte("another entry"))
	dir := filepath.Join(t.TempDir(), "log")
	for name, c := range map[string]struct {
		tile, bundle []byte
		want         uint64
	}{
		"the true bundle": {full[tile], full[bundle], tileWidth},
		"a byte too many": {full[tile], append(bytes.Clone(full[bundle]), 0), 3},
		"another history": {slices.Concat(other[:], full[tile][len(other):]),
			append(appendEntry(nil, []byte("another entry")), full[bundle][first:]...), 3},
	} {
		files := maps.Clone(synced)
		files[tile], files[bundle] = c.tile, c.bundle
		restore(t, dir, files)
		s := openStore(t, dir)
		if s.Size() != c.want {
			t.Errorf("%s: %d entries, want %d", name, s.Size(), c.want)
		}
		closeStore(t, s)
	}

	// A disk that fails is no crash: the bundle may be whole, and must not be cut off.
	restore(t, dir, synced)
	writeFile(t, filepath.Join(dir, tile), full[tile])
	writeFile(t, filepath.Join(dir, path.Dir(bundle)), nil)
	if s, err := Open(dir); err == nil {
		closeStore(t, s)
		t.Error("the log has opened although its bundle cannot be read")
	}
}

// Promise: each kind of file has its own check, at the first moment when the log relies on it. The
// long tests change every byte; this one changes one for each check.
func TestEachFileIsCheckedBeforeUse(t *testing.T) {
	t.Parallel()
	files := snapshot(t, storeOf(t, 300))
	dir := filepath.Join(t.TempDir(), "log")
	damage := func(p string, fromEnd int) {
		b := snapshot(t, dir)[p]
		b[len(b)-fromEnd] ^= 1
		writeFile(t, filepath.Join(dir, p), b)
	}
	mustName := func(p string, err error) {
		t.Helper()
		if !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), p) {
			t.Errorf("damage in %s: %v", p, err)
		}
	}
	for _, p := range []string{markPath, "tile/0/000"} {
		restore(t, dir, files)
		damage(p, 1)
		mustName(p, second(Open(dir)))
	}

	// A mark with a right checksum, of another history.
	restore(t, dir, files)
	s := openStore(t, dir)
	other := treeEdge{size: 1}
	other.tiles[0] = []Hash{{1}}
	writeFile(t, filepath.Join(dir, markPath), encodeDurableEdge(&other))
	mustName(markPath, scrub(s, 0, 0))
	damage("tile/0/000", 1) // now the root of that size cannot be read, which is not the mark's fault
	mustName("tile/0/000", scrub(s, 0, 0))

	// The tail file, from which a log that was opened again writes the full bundle.
	closeStore(t, s)
	restore(t, dir, files)
	s = openStore(t, dir)
	if err := s.Append([]byte("to be damaged")); err != nil {
		t.Fatal(err)
	}
	damage(tailFilePath(1), len(Hash{})+1)
	mustName(tailFilePath(1), s.Append(make([][]byte, tileWidth)...))

	// The leaf hash beside an entry in the tail file, on which the next start relies.
	closeStore(t, s)
	restore(t, dir, files)
	s = openStore(t, dir)
	damage(tailFilePath(1), 1)
	mustName(tailFilePath(1), scrub(s, 256, 300))

	// A full bundle that was never synced is no damage: the log ends before it.
	closeStore(t, s)
	restore(t, dir, nil)
	s = openStore(t, dir)
	if err := s.Append(bytes.Split(bytes.Repeat([]byte("e"), tileWidth), nil)...); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	damage("tile/entries/000", 1)
	if size := openStore(t, dir).Size(); size != 0 {
		t.Errorf("%d entries of a damaged bundle were taken", size)
	}

	archive := exportOf(t, openStore(t, storeOf(t, 300)), 300)
	for _, p := range []string{"tile/1/000.p/1", "tile/entries/000"} {
		last := &archive[p][len(archive[p])-1]
		*last ^= 1
		_, _, err := readArchive(mapFS(archive), 300)
		mustName(p, err)
		*last ^= 1
	}
}

// Promise: a folder that cannot be read is an error of the disk, and is not taken for an empty one.
func TestMissingFoldersAreErrors(t *testing.T) {
	t.Parallel()
	empty := t.TempDir()
	if _, err := NewArchiveWriter(t.TempDir()).Reuse(t.Context(), empty, writerOrigin); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("reusing a folder without an archive: %v", err)
	}
	if err := (&Store{dir: empty}).removeTailFiles(nil); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("removing tail files without their folder: %v", err)
	}
}

// Promise: a file that cannot be written or removed is an error, and so is a caller's end.
func TestBlockedFilesAreErrors(t *testing.T) {
	t.Parallel()
	earlier, _, _, err := writeAfter(t, "", "entry ", 300)
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{"tile/entries", "tile/0"} {
		dir := t.TempDir()
		writeFile(t, filepath.Join(dir, folder), nil)
		if _, err := NewArchiveWriter(dir).Reuse(t.Context(), earlier, writerOrigin); err == nil {
			t.Errorf("an archive was reused without the folder %s", folder)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := NewArchiveWriter(t.TempDir()).Reuse(ended, earlier, writerOrigin); !errors.Is(err, context.Canceled) {
		t.Errorf("reusing after the caller's end: %v", err)
	}

	dir := storeOf(t, 1)
	writeFile(t, filepath.Join(dir, tailFilePath(5), "in the way"), nil)
	if s, err := Open(dir); err == nil {
		closeStore(t, s)
		t.Error("the log has opened beside a tail file that it could not remove")
	}
}
