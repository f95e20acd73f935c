package ceremony

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/testnet/hazard"
)

// Promise: a ZIP archive of documents that asks for much work is refused, and within 200 MB.
func TestWorkForAnArchiveIsLimited(t *testing.T) {
	for want, file := range map[string][]byte{
		"more than 100000 files":        hazard.ZIP(10_000, strings.Repeat("/a", 16), nil),
		"more than 16 levels deep":      hazard.ZIP(2, strings.Repeat("/a", 30_000), nil),
		"more than 32 MiB of documents": hazard.ZIP(1000, chain.Ext, make([]byte, 40<<10)),
	} {
		name := filepath.Join(t.TempDir(), "documents.zip")
		err := os.WriteFile(name, file, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		hazard.AllocatesWithin(t, want, func() { _, err = GatherDocuments(name) })
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.200v, want %q", err, want)
		}
	}
}

// Promise: a file beyond its limit, such as the state of a backup, is refused without being read.
func TestLargeFileIsNotRead(t *testing.T) {
	name := filepath.Join(t.TempDir(), "state")
	err := errors.Join(os.WriteFile(name, nil, 0o600), os.Truncate(name, 256<<20+1))
	if err != nil {
		t.Fatal(err)
	}
	hazard.AllocatesWithin(t, "state", func() { _, err = chain.ReadFile(name, 256<<20) })
	if !strings.Contains(fmt.Sprint(err), "larger than") {
		t.Errorf("got %v", err)
	}
}
