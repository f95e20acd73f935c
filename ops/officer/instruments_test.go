package officer

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/instrument"
)

// TestEachConventionHasAHome: an officer's home directory holds the settings of one convention, and
// directories with those of others.
func TestEachConventionHasAHome(t *testing.T) {
	homeDir := t.TempDir()
	if got, err := Homes(homeDir); err != nil || !slices.Equal(got, []string{homeDir}) {
		t.Errorf("without settings: %v, %v", got, err)
	}
	want := []string{filepath.Join(homeDir, "Nuclear safety"), filepath.Join(homeDir, "cyber")}
	for _, dir := range append(want, filepath.Join(homeDir, "documents")) {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, dir := range want {
		if err := os.WriteFile(filepath.Join(dir, home.SettingsFile), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := Homes(homeDir); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
	if got := instrument.OfFolder(want[0]); got != "nuclear-safety" {
		t.Errorf("%q", got)
	}
}
