package officer

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a backup takes a sealed file from the previous backup only if the file is undamaged.
func TestOnlyAWholeSealedFileIsReused(t *testing.T) {
	hash := hotline.ID(sha256.Sum256([]byte("whole")))
	name := hash.String() + sealedSuffix
	for content, want := range map[string]bool{"whole": true, "whale": false} {
		from, to := t.TempDir(), t.TempDir()
		if err := os.WriteFile(filepath.Join(from, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		reused := linkOrCopySealedFile(hash, from, to)
		if got, _ := os.ReadFile(filepath.Join(to, name)); reused != want || (string(got) == content) != want {
			t.Errorf("%q: reused %v, and the new backup holds %q", content, reused, got)
		}
	}
}
