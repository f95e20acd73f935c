package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/audit/export"
)

// Promise: the list of skipped files counts those that it leaves out.
func TestSkippedFilesAreCounted(t *testing.T) {
	for more, want := range []string{"  file\n", "  and 1 more\n"} {
		var out strings.Builder
		(&disclosures{skipped: slices.Repeat([]string{"file"}, maxNamedSkipped+more)}).writeSkipped(&out)
		if !strings.HasSuffix(out.String(), want) {
			t.Errorf("want the last line %q:\n%s", want, &out)
		}
	}
}

// Promise: a stray file is read only if it is regular, and no larger than a disclosed body can be.
func TestWhichStrayFilesAreRead(t *testing.T) {
	name := filepath.Join(t.TempDir(), "stray")
	if err := checkDisclosure(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file: %v", err)
	}
	unread := fmt.Sprint(checkDisclosure(os.DevNull))
	for size, isRead := range map[int]bool{0: true, export.MaxDisclosure: true, export.MaxDisclosure + 1: false} {
		if err := os.WriteFile(name, make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := checkDisclosure(name); err == nil || (err.Error() != unread) != isRead {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

// Promise: checking a dossier refuses each option that only writing one would obey.
func TestCheckIgnoresNoOption(t *testing.T) {
	for _, option := range []string{"--out=new", "--disclose=body.json", "--withhold=text", "--despite-addresses"} {
		code, _, stderr := runCommand("dossier", "--check", t.TempDir(), option)
		if code == 0 || !strings.Contains(stderr, "--check takes") {
			t.Errorf("%s: exit code %d, %s", option, code, stderr)
		}
	}
}
