package files

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"os"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/hazard"
)

// Promise: a file is complete only if its content matches its name, however it is split into
// pieces, including duplicate and out-of-order ones.
func TestFileGrowsToItsHash(t *testing.T) {
	f, content := Open(t.TempDir()+"/files"), []byte("0123456789")
	name := hotline.ID(sha256.Sum256(content))
	add := func(from uint64, piece string, want uint64) {
		t.Helper()
		if held, err := f.Add(name, uint64(len(content)), from, []byte(piece)); held != want || err != nil {
			t.Fatalf("%q at %d: %d bytes are here, want %d; %v", piece, from, held, want, err)
		}
	}
	add(0, "0123", 4)
	add(6, "6789", 4) // after a gap
	add(2, "2345", 6)
	add(0, "01", 6)
	if _, whole := f.Held(name); whole {
		t.Fatal("a part counts as whole")
	}
	add(6, "6789", 10)
	add(0, "other", 10)
	if got, err := f.Piece(name, 3, 4); err != nil || string(got) != "3456" {
		t.Errorf("%q, %v", got, err)
	}
	if got, err := f.Piece(name, 10, 4); err != nil || got != nil {
		t.Errorf("behind the end: %q, %v", got, err)
	}
	if _, whole := f.Held(name); !whole {
		t.Error("the file is not whole")
	}
}

// Promise: a file whose content does not match its name is deleted and can be sent again, and no
// piece can extend it beyond its size.
func TestOtherBytesAreDropped(t *testing.T) {
	f, content := Open(t.TempDir()), []byte("evidence")
	name := hotline.ID(sha256.Sum256(content))
	if held, err := f.Add(name, 8, 0, []byte("malware!")); held != 0 || !errors.Is(err, ErrOther) {
		t.Errorf("%d, %v", held, err)
	}
	if _, err := f.Add(name, 8, 0, bytes.Repeat(content, 2)); hotline.CodeOf(err) != hotline.CodeTooLarge {
		t.Errorf("a piece behind the end: %v", err)
	}
	if held, err := f.Add(name, 8, 0, content); held != 8 || err != nil {
		t.Errorf("%d, %v", held, err)
	}
}

// Promise: an operator's tombstone keeps a file from being stored, and is not listed as a file.
func TestOperatorRemovesAFile(t *testing.T) {
	f, content := Open(t.TempDir()), []byte("evidence")
	name := hotline.ID(sha256.Sum256(content))
	if _, err := f.Add(name, 8, 0, content); err != nil || f.Removed(name) {
		t.Fatal(err)
	}
	path := f.filePath(name)
	if err := errors.Join(os.Remove(path), os.WriteFile(path+".removed", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if list, err := f.List(); !f.Removed(name) || len(list) != 0 || err != nil {
		t.Errorf("removed %v, %v, %v", f.Removed(name), list, err)
	}
}

// Promise: a file corrupted on disk counts as missing, so that it is fetched again. Its bytes are
// kept for a technician.
func TestDamagedFileComesAgain(t *testing.T) {
	f, content := Open(t.TempDir()), []byte("evidence")
	name := hotline.ID(sha256.Sum256(content))
	if _, err := f.Add(name, 8, 0, content); err != nil {
		t.Fatal(err)
	}
	verify := func() error {
		list, err := f.List()
		for _, i := range list {
			err = errors.Join(err, f.Verify(i.Name))
		}
		return err
	}
	if err := verify(); err != nil {
		t.Errorf("a whole file: %v", err)
	}
	if err := os.WriteFile(f.filePath(name), []byte("evidencf"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := verify(); err == nil {
		t.Error("the changed byte is not found")
	}
	if held, _ := f.Held(name); held != 0 {
		t.Errorf("%d damaged bytes are offered", held)
	}
	if held, err := f.Add(name, 8, 0, content); held != 8 || err != nil {
		t.Errorf("%d, %v", held, err)
	}
	if got, err := f.Count(); got != (Count{Whole: 1, Damaged: 1, Bytes: 16}) || err != nil || verify() != nil {
		t.Errorf("%+v, %v", got, err)
	}
}

// Promise: a file that Add has completed survives a power cut, and no cut leaves a part of it under
// the name of the whole.
func TestCompleteFileSurvivesAPowerCut(t *testing.T) {
	disk, content := hazard.WatchDisk(t), []byte("0123456789")
	f, name := Open(disk.Dir+"/files"), hotline.ID(sha256.Sum256(content))
	add := func() error {
		_, err := f.Add(name, uint64(len(content)), 0, content)
		return err
	}
	for _, image := range disk.During(func() {
		if err := add(); err != nil {
			t.Fatal(err)
		}
	}) {
		if got, exists := image["files/"+name.String()]; exists && !bytes.Equal(got, content) {
			t.Errorf("a power cut leaves %q as the whole file", got)
		}
	}
	disk.Restart(disk.Cut(hazard.Luck{}))
	if _, whole := f.Held(name); !whole || f.Verify(name) != nil {
		t.Error("a power cut has lost the file")
	}
	disk.Restart(nil)
	disk.FailEachSync(func() func() error { return add })
}
