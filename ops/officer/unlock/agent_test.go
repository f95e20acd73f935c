package unlock

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// holding starts an agent and returns its home directory and a channel that is closed when the
// agent has ended.
func holding(t *testing.T, key keys.Signer, sitting time.Duration) (home string, ended chan struct{}) {
	t.Helper()
	home = t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	ready := make(chan struct{})
	ended = make(chan struct{})
	go func() {
		defer close(ended)
		if err := serveKey(ctx, home, key, sitting, func() { close(ready) }); err != nil {
			t.Error(err)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	<-ready
	return home, ended
}

// Promise: an open key signs for the officer's commands alone. After the lock the key signs no
// statement, a running watch can still reach its node again, and the agent ends with the watch.
func TestAgentLocks(t *testing.T) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	home, ended := holding(t, key, time.Hour)
	if info, err := os.Stat(filepath.Join(home, agentDir)); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("others can reach the agent: %v, %v", info.Mode(), err)
	}
	watch, err := dialSigner(home)
	if err != nil {
		t.Fatal(err)
	}
	statement, handshake := []byte("\x84statement"), []byte(strings.Repeat(" ", 64)+"TLS 1.3, client CertificateVerify\x00hash")
	signs := func(msg []byte) error {
		sig, err := watch.Sign(msg)
		if err != nil {
			return err
		}
		return key.Public().Verify(msg, sig)
	}
	if err := signs(statement); err != nil || watch.Public() != key.Public() {
		t.Errorf("open: %v", err)
	}
	if open, err := StopSigning(home); !open || err != nil {
		t.Errorf("lock: %v, %v", open, err)
	}
	if err := signs(statement); err == nil || err.Error() != locked("the sitting is over").Error() {
		t.Errorf("a locked key signs a statement: %v", err)
	}
	if err := signs(handshake); err != nil {
		t.Errorf("a running watch loses its node: %v", err)
	}
	_ = watch.Close()
	<-ended
	if open, err := StopSigning(home); open || err != nil {
		t.Errorf("locked again: %v, %v", open, err)
	}
}

// Promise: the key locks itself when the sitting is over.
func TestSittingEnds(t *testing.T) {
	key, err := keys.Generate(keys.ES256)
	if err != nil {
		t.Fatal(err)
	}
	_, ended := holding(t, key, time.Millisecond)
	<-ended
}

// Promise: a second agent leaves the first one alone, and a dead agent's socket does not hinder the
// next one.
func TestOneAgent(t *testing.T) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	home, _ := holding(t, key, time.Hour)
	if err := serveKey(t.Context(), home, key, time.Hour, func() { t.Error("a second agent began") }); err == nil {
		t.Error("two agents")
	}
	dead := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dead, agentDir), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dead, agentDir, agentName), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if err := serveKey(ctx, dead, key, time.Hour, cancel); err != nil {
		t.Error(err)
	}
}

// Promise: if the home directory has too long a path for the agent's socket, the error says this.
func TestLongPathIsNamed(t *testing.T) {
	home := filepath.Join(t.TempDir(), strings.Repeat("x", 120))
	if err := serveKey(t.Context(), home, nil, time.Hour, nil); err == nil || !strings.Contains(err.Error(), "too long for a socket") {
		t.Error(err)
	}
}

// Promise: the agent refuses a request that is too long, and one command too many. It goes on
// signing for the others.
func TestAgentEndsAtItsLimits(t *testing.T) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	home, _ := holding(t, key, time.Hour)
	var commands []*agentKey
	for range agentClients {
		k, err := dialSigner(home)
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		commands = append(commands, k)
	}
	if _, err := dialSigner(home); err == nil {
		t.Error("one command too many is served")
	}
	if _, err := commands[0].Sign(make([]byte, maxLineBytes)); err == nil {
		t.Error("a request beyond the limit is signed")
	}
	if _, err := commands[1].Sign(make([]byte, hotline.MaxStatement)); err != nil {
		t.Errorf("the longest statement: %v", err)
	}
}

// Promise: a sitting ends by the wall clock, also if the machine has slept and no timer has fired.
func TestSittingEndsDuringSleep(t *testing.T) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	a := &agent{key: key, until: time.Now().Add(-time.Minute), over: t.Context()}
	if reply := a.handleRequest(&agentRequest{Sign: []byte("statement")}); !reply.Locked || reply.Signature != nil {
		t.Errorf("%+v", reply)
	}
}
