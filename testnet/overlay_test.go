package testnet

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/testnet/departures"
	"example.org/hotline/testnet/lifetime"
	"example.org/hotline/testnet/network"
)

// TestEditsFitTheSources fails before any build if a changed source no longer fits an edit.
func TestEditsFitTheSources(t *testing.T) {
	root, err := network.ModuleDir(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, edits := range [][]network.Edit{departures.Edits, lifetime.Edits} {
		if _, err := network.WriteOverlay(root, t.TempDir(), edits); err != nil {
			t.Error(err)
		}
	}
}

// TestEditThatDoesNotFitIsNamed: the error has the file and the text of the edit, and no program is
// built without the edit.
func TestEditThatDoesNotFitIsNamed(t *testing.T) {
	root := t.TempDir()
	if err := os.WriteFile(filepath.Join(root, "a.go"), []byte("one two two"), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, e := range map[string]network.Edit{
		"a.go holds 0 times":        {"a.go", "three", "3"},
		"a.go holds 2 times":        {"a.go", "two", "2"},
		"a.go is there already":     {"a.go", "", "package a"},
		"no such file":              {"b.go", "one", "1"},
		"adapt the edit in testnet": {"a.go", "four", "4"},
	} {
		if _, err := network.WriteOverlay(root, t.TempDir(),
			[]network.Edit{e}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
	dir := t.TempDir()
	if _, err := network.WriteOverlay(root, dir,
		[]network.Edit{{"a.go", "one", "1"}, {"a.go", "1 two", "3"}, {"b/c.go", "", "new"}}); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{"a.go": "3 two", "b-c.go": "new"} {
		if got, err := os.ReadFile(filepath.Join(dir, file)); err != nil || string(got) != want {
			t.Errorf("%s is %q, %v", file, got, err)
		}
	}
}
