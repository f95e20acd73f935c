package outside

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TokenPIN is the TokenPIN of every token that NewTokens creates.
const TokenPIN = "1234"

// TokenModule is the path of SoftHSM's library on Debian.
const TokenModule = "/usr/lib/softhsm/libsofthsm2.so"

// TokensRequired names the environment variable that makes tests fail, instead of skip, if SoftHSM
// is not installed.
const TokensRequired = "HOTLINE_TOKENS_REQUIRED"

// RootToken and OfficerToken are the labels of the two test tokens.
const (
	RootToken    = "XA root"
	OfficerToken = "XA-O1"
)

var dir string // holds the tokens; empty until they are created

// RunWithTokens runs the tests of a program, removes the tokens, and returns the exit code.
// TestMain calls it.
func RunWithTokens(m *testing.M) int {
	code := m.Run()
	if dir != "" {
		_ = os.RemoveAll(dir)
	}
	return code
}

// NewTokens creates the two test tokens and returns the path of their PKCS#11 module. SoftHSM reads
// its settings only once per process, so all tests of a program share the tokens of the first call.
func NewTokens(t testing.TB) string {
	t.Helper()
	if _, err := os.Stat(TokenModule); err != nil {
		if os.Getenv(TokensRequired) != "" {
			t.Fatalf("%s is set: install softhsm2: %v", TokensRequired, err)
		}
		t.Skip("SoftHSM is not installed")
	}
	if dir != "" {
		return TokenModule
	}
	var err error
	if dir, err = os.MkdirTemp("", "hotline-tokens-"); err != nil {
		t.Fatal(err)
	}
	conf := filepath.Join(dir, "softhsm2.conf")
	if err := os.WriteFile(conf, []byte("directories.tokendir = "+dir+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Setenv("SOFTHSM2_CONF", conf); err != nil {
		t.Fatal(err)
	}
	for _, label := range []string{RootToken, OfficerToken} {
		out, err := exec.Command("softhsm2-util", "--init-token", "--free", "--label", label, "--pin",
			TokenPIN, "--so-pin", TokenPIN).CombinedOutput()
		if err != nil {
			t.Fatalf("softhsm2-util: %v: %s", err, out)
		}
	}
	return TokenModule
}
