package node_test

import (
	"bytes"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline/hotlinetest"
)

// Promise: quic-go prints no warning of its own about a socket. It warns only once per process, so
// the test runs in a child process.
func TestQUICPrintsNothing(t *testing.T) {
	const child = "HOTLINE_TEST_CHILD"
	if os.Getenv(child) != "" {
		most := new(atomic.Int64)
		// QUIC cannot set the buffers of these sockets
		prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB").startBehindTunnels(most)
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestQUICPrintsNothing$")
	cmd.Env = append(os.Environ(), child+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("buffer")) {
		t.Errorf("%v: %s", err, out)
	}
}
