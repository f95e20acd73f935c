package node_test

import (
	"bytes"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/node"
)

// Promise: small socket buffers are one structured line of the node's log, which names the kernel's
// settings.
func TestSmallSocketBuffersAreOneLogLine(t *testing.T) {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	if err := socket.SetReadBuffer(64 << 10); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	node.TellBuffers(slog.New(slog.NewTextHandler(&b, nil)), socket)
	for _, want := range []string{"level=WARN", "net.core.rmem_max", "net.core.wmem_max", " receive=", " wanted=7340032"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the line lacks %s: %s", want, b.String())
		}
	}
	if strings.Count(b.String(), "\n") != 1 {
		t.Errorf("not one line: %s", b.String())
	}
}

// Promise: all warnings of the QUIC library about a socket go to the node's log. The library prints
// one warning in a process, so this test has a process of its own.
func TestQUICPrintsNothing(t *testing.T) {
	const child = "HOTLINE_TEST_CHILD"
	if os.Getenv(child) != "" {
		most := new(atomic.Int64)
		// QUIC cannot set the buffers of these sockets
		prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB").startBehind(most)
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestQUICPrintsNothing$")
	cmd.Env = append(os.Environ(), child+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("buffer")) {
		t.Errorf("%v: %s", err, out)
	}
}
