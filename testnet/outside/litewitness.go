package outside

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

// Witness is a running witness with the name witness.example.
type Witness struct {
	URL, Key string // as in a table [[witness]]
	Stop     func() // kills the process; the end of the test does so too
	DB       string // the file that witnessctl edits
}

// serveKey serves a new key as an SSH agent, which is how litewitness signs.
func serveKey(t *testing.T, socket string) (fingerprint string) {
	_, key, _ := ed25519.GenerateKey(nil) // cannot fail
	ring := agent.NewKeyring()
	public, err := ssh.NewPublicKey(key.Public())
	l, err2 := net.Listen("unix", socket)
	if err := errors.Join(err, err2, ring.Add(agent.AddedKey{PrivateKey: key})); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		if conn, err := l.Accept(); err == nil {
			defer conn.Close()
			_ = agent.ServeAgent(ring, conn) // ends with the witness
		}
	})
	t.Cleanup(func() { l.Close(); wg.Wait() })
	return ssh.FingerprintSHA256(public)
}

// StartWitness starts a witness that knows no log yet. It skips the test if the program is missing.
func StartWitness(t *testing.T) *Witness {
	if _, err := exec.LookPath("litewitness"); err != nil && os.Getenv("HOTLINE_WITNESS_REQUIRED") == "" {
		t.Skip("litewitness is not on PATH: .ci/run tools builds it")
	}
	dir := t.TempDir()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	w := &Witness{URL: "http://" + l.Addr().String(), DB: filepath.Join(dir, "db")}
	ctx, cancel := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, "litewitness", "-name", "witness.example", "-db", w.DB, "-listen", l.Addr().String(),
		"-ssh-agent", filepath.Join(dir, "s"), "-key", serveKey(t, filepath.Join(dir, "s")))
	out, err := cmd.StderrPipe()
	if err := errors.Join(err, cmd.Start()); err != nil {
		cancel()
		t.Fatal(err)
	}
	w.Stop = sync.OnceFunc(func() {
		cancel()
		_ = cmd.Wait() // it was killed
	})
	t.Cleanup(w.Stop)
	for lines := bufio.NewScanner(out); w.Key == "" && lines.Scan(); {
		if m := regexp.MustCompile(`vkeys?="?([^"\s]+)`).FindStringSubmatch(lines.Text()); m != nil {
			w.Key = m[1]
		}
	}
	return w
}

// Learn does what the witness's operator does with the key of a log.
func (w *Witness) Learn(t *testing.T, verifierKey string) {
	origin, _, _ := strings.Cut(verifierKey, "+")
	for _, args := range [][]string{{"add-log"}, {"add-key", "-key", verifierKey}} {
		out, err := exec.CommandContext(t.Context(), "witnessctl", append(args, "-db", w.DB, "-origin", origin)...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
}
