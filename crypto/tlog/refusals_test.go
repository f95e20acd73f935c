package tlog

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"

	"example.org/hotline/crypto/keys"
)

// errOther stands for an error that callers cannot match, and that does not call a log corrupt.
var errOther = errors.New("an error other than ErrCorrupt")

// A refusal is the error that an input got, and the one that it must get.
type refusal struct{ got, want error }

type refusals map[string]refusal

func expectErrors(t *testing.T, rows refusals) {
	t.Helper()
	for name, row := range rows {
		isOther := row.want == errOther && row.got != nil && !errors.Is(row.got, ErrCorrupt)
		if !isOther && !errors.Is(row.got, row.want) {
			t.Errorf("%s: got %v, want %v", name, row.got, row.want)
		}
	}
}

// Promise: a proof, a request to a witness and a checkpoint have one spelling each.
func TestTextRefusals(t *testing.T) {
	t.Parallel()
	c, _, signed := testCheckpoint(t)
	root := base64.StdEncoding.EncodeToString(c.Root[:])
	rows := refusals{}
	for name, reader := range map[string]struct {
		text   []byte
		read   func([]byte) error
		want   error
		number string
		edits  [][2]string
	}{
		"proof": {(&Proof{Extra: []byte("abc"), Index: 77, Path: []Hash{c.Root}}).Encode(),
			func(b []byte) error { return second(ParseProof(b)) }, ErrProof, "77",
			[][2]string{{"@v1", "@v2"}, {"index ", ""}, {"YWJj", "YWJj!"}, {"YWJj", ""}, {"\n\n", "\n"}}},
		"extension": {(&Extension{Old: 77, Proof: []Hash{c.Root}}).Encode(),
			func(b []byte) error { return second(ParseExtension(b)) }, ErrCheckpoint, "77",
			[][2]string{{"old ", ""}, {"old", "new"}, {"\n\n", "\n"}}},
		"checkpoint": {signed, func(b []byte) error { return second(ClaimedCheckpoint(b)) }, ErrCheckpoint,
			fmt.Sprint(c.Size), [][2]string{{c.Origin, ""}, {root, root + "\nextension"}, {"\n\n", "\n"}}},
	} {
		rows[name] = refusal{reader.read(reader.text), nil}
		n := reader.number
		for _, edit := range append(reader.edits, [][2]string{{n, ""}, {n, "0" + n}, {n, "+" + n}, {n, "-1"},
			{n, "18446744073709551616"}, {root, root[4:]}, {root, "AAAA" + root}, {root, root + "!"},
			{root, root + "\r"}, {root, strings.TrimSuffix(root, "=")}}...) {
			bad := bytes.Replace(reader.text, []byte(edit[0]), []byte(edit[1]), 1)
			rows[fmt.Sprintf("%s with %q for %q", name, edit[1], edit[0])] = refusal{reader.read(bad), reader.want}
		}
	}
	expectErrors(t, rows)
}

// Promise: a path that cannot fit its sizes proves nothing, not even for the root of all zeros,
// which a failed computation returns.
func TestPathRefusals(t *testing.T) {
	t.Parallel()
	var zero Hash
	expectErrors(t, refusals{
		"an index beyond the tree": {VerifyInclusion(2, 2, zero, []Hash{zero}, zero), ErrProof},
		"a path that is too short": {VerifyInclusion(2, 0, zero, nil, zero), ErrProof},
		"a tree that shrinks":      {VerifyConsistency(2, 1, zero, zero, nil), ErrProof},
		"a proof that is too long": {VerifyConsistency(1, 2, zero, zero, make([]Hash, MaxPath+1)), ErrProof},
	})
}

// failingSigner stands for a token that was pulled out.
type failingSigner struct{ keys.Signer }

func (failingSigner) Sign([]byte) ([]byte, error) { return nil, io.ErrClosedPipe }

// Promise: a fault of the note, of our list of witnesses or of our token is not laid at a witness's
// door, and a witness's key is taken only as its operator wrote it.
func TestWitnessRefusals(t *testing.T) {
	t.Parallel()
	c, key, signed := testCheckpoint(t)
	list, lines := witness(t, "XB", c)
	cosigned := append(bytes.Clone(signed), lines...)
	verify := func(b []byte, list ...Cosigner) error {
		_, _, err := VerifyCosignatures(b, c, list)
		return err
	}
	parse := func(verifierKey string) error { return second(ParseCosigner(verifierKey)) }
	outside := vkey(t, Cosigner{"witness.example", list[0].Key})
	long := vkey(t, Cosigner{"witness.example", list[1].Key})
	expectErrors(t, refusals{
		"a cosigned note":         {verify(cosigned, list...), nil},
		"no note":                 {verify([]byte(c.Text()), list...), ErrCheckpoint},
		"a witness with ES256":    {verify(cosigned, Cosigner{"w", testKey(t, keys.ES256, 1).Public()}), keys.ErrAlgorithm},
		"a witness with no name":  {verify(cosigned, Cosigner{"", list[0].Key}), ErrCosignature},
		"a failing token":         {second(SignCheckpoint(c, failingSigner{key})), io.ErrClosedPipe},
		"a verifier key":          {parse(outside), nil},
		"an ML-DSA verifier key":  {parse(long), nil},
		"a key with a full stop":  {parse(outside + "."), errOther},
		"a name and a hash alone": {parse("witness.example+00000000+"), errOther},
		"the key of a log":        {parse(VerifierKey("witness.example", list[0].Key)), errOther},
		"the key of a party":      {parse(vkey(t, list[0])), errOther},
	})
}

// firstError reads entries, and returns the first error.
func firstError(entries iter.Seq2[[]byte, error]) error {
	for _, err := range entries {
		if err != nil {
			return err
		}
	}
	return nil
}

// Promise: a bundle that ends early is corrupt, wherever it is cut and wherever reading begins. The
// reader tells the end of a file from the end of an entry, and both from a failing disk.
func TestCutBundleIsCorrupt(t *testing.T) {
	t.Parallel()
	const size, name = 7, "tile/entries/000.p/7"
	files := exportOf(t, openStore(t, storeOf(t, size)), size)
	whole := files[name]
	rows := refusals{}
	for n := range len(whole) {
		files[name] = whole[:n]
		a, err := OpenArchive(mapFS(files), size)
		if err != nil {
			t.Fatal(err)
		}
		rows[fmt.Sprint("the root of ", n, " bytes")] = refusal{second(a.Root()), ErrCorrupt}
		for from := range uint64(size - 1) {
			// Entry 5 is empty, and so looks like what a failed read returns.
			if n < len(whole)-len(appendEntry(nil, testEntry(6))) {
				rows[fmt.Sprint("from ", from, " in ", n, " bytes")] = refusal{firstError(a.Entries(from, 6)), ErrCorrupt}
			}
		}
	}
	for text, want := range map[string]error{"": io.EOF, "\x00": io.ErrUnexpectedEOF,
		"\x00\x02": io.ErrUnexpectedEOF, "\x00\x02a": io.ErrUnexpectedEOF} {
		failing := func() io.Reader { return io.MultiReader(strings.NewReader(text), iotest.ErrReader(errCrash)) }
		_, _, cut := newBundleReader(strings.NewReader(text), false).next()
		_, _, failed := newBundleReader(failing(), false).next()
		rows[fmt.Sprintf("reading %q", text)] = refusal{cut, want}
		rows[fmt.Sprintf("skipping %q", text)] = refusal{newBundleReader(strings.NewReader(text), false).skipEntry(), want}
		rows[fmt.Sprintf("reading fails after %q", text)] = refusal{failed, errCrash}
		rows[fmt.Sprintf("skipping fails after %q", text)] = refusal{newBundleReader(failing(), false).skipEntry(), errCrash}
	}
	_, _, err := scanTailFile(iotest.ErrReader(errCrash))
	rows["a tail file on a failing disk"] = refusal{err, errCrash}
	rows["an end on a failing disk"] = refusal{newBundleReader(iotest.ErrReader(errCrash), false).expectEnd(name, 0), errCrash}
	expectErrors(t, rows)
}

// lockedFS is an archive in which one file or folder cannot be opened.
type lockedFS struct {
	fstest.MapFS
	locked string
}

func (f lockedFS) Open(name string) (fs.File, error) {
	if name == f.locked {
		return nil, fs.ErrPermission
	}
	return f.MapFS.Open(name)
}

// Promise: an archive that we may not read, or of which we ask too much, is not called corrupt.
func TestUnreadableArchiveIsNotCorrupt(t *testing.T) {
	t.Parallel()
	files := mapFS(exportOf(t, openStore(t, storeOf(t, 3)), 3))
	rows := refusals{"a size beyond the limit": {second(OpenArchive(files, MaxSize)), errOther}}
	for _, name := range []string{"tile", "tile/0", "tile/0/000.p/3", "tile/entries/000.p/3"} {
		_, _, err := readArchive(lockedFS{files, name}, 3)
		rows[name] = refusal{err, fs.ErrPermission}
	}
	expectErrors(t, rows)
}

// Promise: a file that is damaged while the log is open fails each request that needs it.
func TestDamageFailsEachRequest(t *testing.T) {
	t.Parallel()
	const tile, bundle = "tile/0/000", "tile/entries/000"
	entry := func(s *Store) error { return second(s.Entry(200)) }
	entries := func(s *Store) error { return firstError(s.Entries(200, 201)) }
	emptyEntry := func(s *Store) error { return second(s.Entry(5)) }
	emptyEntries := func(s *Store) error { return firstError(s.Entries(5, 6)) }
	truncate := func(s *Store) error { return s.Truncate(200) }
	reopen := func(s *Store) error { return errors.Join(s.Sync(), s.Close(), second(Open(s.dir))) }
	rows := refusals{}
	for name, c := range map[string]struct {
		file    string
		length  int64 // to which it is cut; -1 removes it
		request func(*Store) error
	}{
		"an entry of a missing bundle": {bundle, -1, entry},
		"an entry of a cut bundle":     {bundle, 100, entry},
		"entries of a cut bundle":      {bundle, 100, entries},
		"an empty entry beyond a cut":  {bundle, 25, emptyEntry},
		"a range with that entry":      {bundle, 25, emptyEntries},
		"truncating after a cut tile":  {tile, 100, func(s *Store) error { return s.Truncate(tileWidth) }},
		"truncating in a cut bundle":   {bundle, 100, truncate},
		"truncating in a cut tile":     {tile, 100, truncate},
		"serving a cut tile":           {tile, 100, func(s *Store) error { return second(s.HashTile(tile, 300)) }},
		"scrubbing with a cut mark":    {markPath, 10, func(s *Store) error { return scrub(s, 0, 0) }},
		"opening with a cut tile":      {tile, 100, reopen},
	} {
		s := openStore(t, t.TempDir())
		appendRange(t, s, 0, 300)
		err := os.Truncate(s.fullPath(c.file), c.length)
		if c.length < 0 {
			err = os.Remove(s.fullPath(c.file))
		}
		if err != nil {
			t.Fatal(err)
		}
		rows[name] = refusal{c.request(s), ErrCorrupt}
	}
	expectErrors(t, rows)
}

// Promise: a truncation that meets a damaged tile changes nothing.
func TestRefusedTruncationKeepsTheFiles(t *testing.T) {
	t.Parallel()
	s := openStore(t, storeOf(t, 300))
	writeFile(t, s.fullPath("tile/0/000"), nil)
	before := snapshot(t, s.dir)
	if err := s.Truncate(200); !errors.Is(err, ErrCorrupt) || !maps.EqualFunc(before, snapshot(t, s.dir), bytes.Equal) {
		t.Errorf("the files have changed, or the damage was not named: %v", err)
	}
}

// Promise: a bundle that a crash has cut is not taken, even if it lacks only an empty entry.
func TestCutBundleIsNotRecovered(t *testing.T) {
	t.Parallel()
	s := openStore(t, t.TempDir())
	err := errors.Join(s.Append(make([][]byte, tileWidth)...), s.Close(),
		os.Truncate(s.fullPath("tile/entries/000"), 2*(tileWidth-1)))
	if size := openStore(t, s.dir).Size(); err != nil || size != 0 {
		t.Errorf("%d entries were taken: %v", size, err)
	}
}

// Promise: a full tile above the lowest level is checked too, in a log and in its export.
func TestDamagedUpperTileIsCorrupt(t *testing.T) {
	t.Parallel()
	const size, upper = tileWidth * tileWidth, "tile/1/000"
	files := map[string][]byte{}
	var edge treeEdge
	keep := func(level int, n uint64, hashes []Hash) error {
		files[tilePath(level, n, len(hashes))] = appendHashes(nil, hashes)
		if level == 0 {
			files[tilePath(entriesLevel, n, tileWidth)] = make([]byte, 2*tileWidth) // empty entries
		}
		return nil
	}
	leaf := LeafHash(nil)
	for range size {
		_ = edge.appendLeaf(leaf, keep) // keep never fails
	}
	_ = edge.forEachPartialTile(keep)
	files[upper][0] ^= 1

	s := &Store{dir: t.TempDir()}
	s.view.Store(&view{edge: edge})
	for _, name := range []string{upper, "tile/0/001"} {
		writeFile(t, s.fullPath(name), files[name])
	}
	archive := &Archive{fsys: mapFS(files), size: size}
	for name, err := range map[string]error{"log": second(s.HashTile("tile/0/001", size)), "export": second(archive.Root())} {
		if !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), upper) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Promise: a request beyond the log fails alone. It neither calls the log corrupt, nor begins an
// export. A closed log takes no change.
func TestRequestRefusals(t *testing.T) {
	t.Parallel()
	const size = 300
	s := openStore(t, storeOf(t, size))
	write := func(name string, _ []byte) error {
		t.Errorf("a refused export has written %s", name)
		return nil
	}
	expectErrors(t, refusals{
		"export":                 {s.Export(write, size+1), errOther},
		"root":                   {second(s.RootAt(size + 1)), errOther},
		"root at a wrapped size": {second(s.RootAt(1 << 63)), errOther},
		"inclusion of no entry":  {second(s.Inclusion(3, 3)), errOther},
		"inclusion in no tree":   {second(s.Inclusion(3, size+1)), errOther},
		"consistency backwards":  {second(s.Consistency(3, 2)), errOther},
		"truncate":               {s.Truncate(size + 1), errOther},
		"sync after all those":   {s.Sync(), nil},
	})
	appendRange(t, s, size, size+1)
	closeStore(t, s)
	expectErrors(t, refusals{
		"sync after close":     {s.Sync(), ErrClosed},
		"truncate after close": {s.Truncate(size + 1), ErrClosed},
	})
}

// Promise: an archive is never written over a file, which an earlier archive might share. An
// earlier archive that lacks a file says which.
func TestArchiveWriterRefusals(t *testing.T) {
	t.Parallel()
	earlier, _, _, err := writeAfter(t, "", "entry ", tileWidth)
	if err != nil {
		t.Fatal(err)
	}
	files := snapshot(t, earlier)
	rows := refusals{}
	for _, name := range []string{"tile/entries/000", "tile/0/000"} {
		dir, rest := t.TempDir(), maps.Clone(files)
		delete(rest, name)
		restore(t, dir, rest)
		damage, err := NewArchiveWriter(t.TempDir()).Reuse(t.Context(), dir, writerOrigin)
		rows["reusing without "+name] = refusal{errors.Join(damage, err), fs.ErrNotExist}
	}
	write := func(existing string, size int) (*ArchiveWriter, error) {
		w := NewArchiveWriter(t.TempDir())
		writeFile(t, filepath.Join(w.dir, existing), nil)
		return w, w.Append(make([][]byte, size)...)
	}
	rows["a bundle exists"] = refusal{second(write("tile/entries/000", tileWidth)), fs.ErrExist}
	w, err := write("tile/0/000.p/1", 1)
	rows["a partial tile exists"] = refusal{errors.Join(err, w.Finish()), fs.ErrExist}
	w, err = write("other", tileWidth)
	writeFile(t, filepath.Join(w.dir, "tile/0/000"), nil)
	rows["an earlier root from a cut tile"] = refusal{errors.Join(err, second(w.RootAt(1))), ErrCorrupt}
	expectErrors(t, rows)
}

// Promise: if any one change to the files fails, the call that made it fails too, even though the
// disk works again at once.
func TestEachFailedChangeIsReported(t *testing.T) {
	t.Parallel()
	var failed string // the change that the disk has refused
	life := func(dir string, hook func(op, path string) error) error {
		s, err := openWithFileOpHook(dir, hook)
		if err != nil {
			return err
		}
		defer s.Close()
		grow := func() error { return s.Append(make([][]byte, tileWidth)...) }
		for _, step := range []func() error{grow, grow, s.Sync,
			func() error { return s.Truncate(s.Size() - 1) }, func() error { return s.Truncate(1) }} {
			if failed != "" {
				return nil
			}
			if err := step(); err != nil {
				return err
			}
		}
		return nil
	}
	// A crash has left a full tail file without its bundle, and a torn record in the next one.
	files := snapshot(t, storeOf(t, 0))
	record := appendTailFileRecord(nil, nil, LeafHash(nil))
	files[tailFilePath(0)] = bytes.Repeat(record, tileWidth)
	files[tailFilePath(1)] = append(bytes.Repeat(record, 2), 0)
	dir := filepath.Join(t.TempDir(), "log")
	for n := 1; ; n++ {
		restore(t, dir, files)
		failed = ""
		calls := 0
		err := life(dir, func(op, path string) error {
			if calls++; calls != n {
				return nil
			}
			failed = op + " " + path
			return errCrash
		})
		if failed == "" {
			if err != nil {
				t.Error(err)
			}
			return
		}
		if !errors.Is(err, errCrash) {
			t.Errorf("change %d, %s, has failed: %v", n, failed, err)
		}
	}
}
