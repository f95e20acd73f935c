package ceremony

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"example.org/hotline/crypto/keys"
)

// newKeySet returns the files of a new root key in dir, and two further ones.
func newKeySet(t *testing.T, dir string) []newFile {
	t.Helper()
	public, private, err := generateSigningKey(PublicKey{Purpose: keys.PurposeRoot, Name: "XA"}, keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	files, err := encodeKeyPairFiles(filepath.Join(dir, RootKeyFile), public, private, rootPass, cheap)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"log.key", "sealing.key"} {
		files = append(files, newFile{filepath.Join(dir, GroupDir, name), files[0].data, 0o600})
	}
	return files
}

// interruptKeySet writes a set as a process that is killed after some files. Like keys.Create, it
// then leaves a temporary file. It reports whether the set had more files than that.
func interruptKeySet(t *testing.T, files []newFile, after int) (interrupted bool) {
	t.Helper()
	var process sync.WaitGroup
	process.Go(func() {
		err := writeKeySet(files, func(path string, data []byte, mode fs.FileMode) error {
			if after > 0 {
				after--
				return keys.Create(path, data, mode)
			}
			interrupted = true
			if err := os.WriteFile(filepath.Join(filepath.Dir(path), ".new-1"), data, mode); err != nil {
				t.Error(err)
			}
			runtime.Goexit()
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
	process.Wait()
	return interrupted
}

// Promise: wherever the making of keys is interrupted, the public file by which jobs know them is
// missing. The next run makes a whole set, and leaves no secret of the first.
func TestInterruptedKeysAreMadeAgain(t *testing.T) {
	for after := 0; ; after++ {
		dir := t.TempDir()
		first, second := newKeySet(t, dir), newKeySet(t, dir)
		if !interruptKeySet(t, first, after) {
			return
		}
		if _, err := os.Stat(first[1].path); err == nil {
			t.Errorf("after %d files the set looks whole", after)
		}
		if err := writeAllOrNone(second); err != nil {
			t.Errorf("after %d files, the next run: %v", after, err)
			continue
		}
		for _, f := range second {
			if got, err := os.ReadFile(f.path); err != nil || !bytes.Equal(got, f.data) {
				t.Errorf("after %d files, %s is not of the next run: %v", after, f.path, err)
			}
		}
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if got, _ := os.ReadFile(path); bytes.Equal(got, first[0].data) {
				t.Errorf("after %d files, %s is left", after, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: only an interrupted run's own keys are removed. A key stays whose public file was
// carried away, or that somebody has put there since the interruption.
func TestOtherKeysAreNotTakenForInterruptedOnes(t *testing.T) {
	for name, prepare := range map[string]func(dir string, kept []newFile) error{
		"carried away": func(_ string, kept []newFile) error {
			return errors.Join(writeAllOrNone(kept), os.Remove(kept[1].path))
		},
		"put there": func(dir string, kept []newFile) error {
			interruptKeySet(t, newKeySet(t, dir), 2)
			return keys.Replace(kept[0].path, kept[0].data, kept[0].mode)
		},
	} {
		dir := t.TempDir()
		kept := newKeySet(t, dir)
		if err := prepare(dir, kept); err != nil {
			t.Fatal(err)
		}
		if err := writeAllOrNone(newKeySet(t, dir)); !errors.Is(err, fs.ErrExist) {
			t.Errorf("%s: the next run ended with %v", name, err)
		}
		if got, err := os.ReadFile(kept[0].path); err != nil || !bytes.Equal(got, kept[0].data) {
			t.Errorf("%s: the key is lost: %v", name, err)
		}
	}
}
