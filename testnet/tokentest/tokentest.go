// Package tokentest makes tokens in software (SoftHSM) for tests.
package tokentest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// PIN is the PIN of every token that New creates.
const PIN = "1234"

// Module is the path of SoftHSM's library on Debian.
const Module = "/usr/lib/softhsm/libsofthsm2.so"

// Required names the environment variable that makes tests fail, instead of skip, if SoftHSM is not
// installed.
const Required = "HOTLINE_TOKENS_REQUIRED"

// Root and Officer are the labels of the two test tokens.
const (
	Root    = "XA root"
	Officer = "XA-O1"
)

var dir string // holds the tokens; empty until they are created

// Main runs the tests of a program, removes the tokens, and returns the exit code. TestMain calls
// it.
func Main(m *testing.M) int {
	code := m.Run()
	if dir != "" {
		_ = os.RemoveAll(dir)
	}
	return code
}

// New creates the two test tokens and returns the path of their PKCS#11 module. SoftHSM reads its
// settings only once per process, so all tests of a program share the tokens of the first call.
func New(t testing.TB) string {
	t.Helper()
	if _, err := os.Stat(Module); err != nil {
		if os.Getenv(Required) != "" {
			t.Fatalf("%s is set: install softhsm2: %v", Required, err)
		}
		t.Skip("SoftHSM is not installed")
	}
	if dir != "" {
		return Module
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
	for _, label := range []string{Root, Officer} {
		out, err := exec.Command("softhsm2-util", "--init-token", "--free", "--label", label, "--pin",
			PIN, "--so-pin", PIN).CombinedOutput()
		if err != nil {
			t.Fatalf("softhsm2-util: %v: %s", err, out)
		}
	}
	return Module
}
