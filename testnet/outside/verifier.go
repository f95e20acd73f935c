package outside

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// VerifierCommand returns a call of the verifier in the repository at root. If the verifier cannot
// run, the result is nil, or the test fails if HOTLINE_VERIFIER_REQUIRED is set.
func VerifierCommand(t *testing.T, root string, args ...string) *exec.Cmd {
	t.Helper()
	dir := filepath.Join(root, "hotline", "testdata", "verifier")
	node, err := exec.LookPath("node")
	if err == nil {
		_, err = os.Stat(filepath.Join(dir, "node_modules", "cbor2"))
	}
	switch {
	case err != nil && os.Getenv("HOTLINE_VERIFIER_REQUIRED") != "":
		t.Fatalf("%v: install node and run npm ci in hotline/testdata/verifier", err)
	case err != nil:
		t.Logf("the other verifier did not judge: %v", err)
		return nil
	}
	return exec.CommandContext(t.Context(), node, append([]string{filepath.Join(dir, "verify.mjs")}, args...)...)
}
