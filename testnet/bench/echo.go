package bench

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/testnet/network"
)

// floorALPN is the ALPN protocol name of the echo benchmark.
const floorALPN = "hotline-floor/1"

// EchoRole is the argument that tells Options.Program to call RunEcho instead of running a
// node.
const EchoRole = "echo"

// restingTrip is the result name for a round trip between two processes that sleep for restingPause
// before each message.
const (
	restingTrip  = "QUIC round trip of two processes at rest"
	restingPause = time.Millisecond
)

// echoCertificate returns a self-signed certificate with a fresh key, for either end of a benchmark
// connection.
func echoCertificate() (cert tls.Certificate, err error) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		return cert, err
	}
	return key.Certificate()
}

// listenEcho opens the QUIC listener of the echo server. It accepts any client key.
func listenEcho(addr string) (*quic.Listener, error) {
	cert, err := echoCertificate()
	if err != nil {
		return nil, err
	}
	return quic.ListenAddr(addr, keys.ServerTLS(cert, []string{floorALPN}, acceptAnyKey), replica.QUICConfig())
}

// serveEcho serves connections until ln is closed, and they or ctx have ended.
func serveEcho(ctx context.Context, ln *quic.Listener) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for range hotline.MaxParties {
		conn, err := ln.Accept(ctx)
		if err != nil {
			return
		}
		wg.Go(func() { echoStreams(ctx, conn) })
	}
}

// echoStreams answers each message with its first floorBytes.
func echoStreams(ctx context.Context, conn *quic.Conn) {
	for {
		s, err := conn.AcceptStream(ctx)
		if err != nil {
			return
		}
		if msg, err := io.ReadAll(io.LimitReader(s, hotline.MaxFrame+1)); err == nil {
			_, _ = s.Write(msg[:min(len(msg), floorBytes)]) // If this fails, the client reports the missing echo.
		}
		_ = s.Close()
	}
}

// RunEcho runs the answering side of round trips in a process of its own. It writes its address to
// standard output, and ends with its standard input.
func RunEcho(addr string) error {
	ln, err := listenEcho(addr)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { serveEcho(ctx, ln) })
	fmt.Println(ln.Addr())
	_, err = io.Copy(io.Discard, os.Stdin)
	cancel()
	err = errors.Join(err, ln.Close())
	wg.Wait()
	return err
}

// timeQUICRoundTrips returns the times of n round trips, each on a new stream, as between nodes.
func (b *runner) timeQUICRoundTrips(ctx context.Context, n int) ([]float64, error) {
	ln, err := listenEcho(network.Loopback.String())
	if err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	wg.Go(func() { serveEcho(ctx, ln) }) // the goroutine ends with the connection
	defer wg.Wait()
	defer ln.Close()
	return timeRoundTrips(ctx, ln.Addr().String(), n, 0)
}

// timeIdleRoundTrips is timeQUICRoundTrips to another process, with a pause before each message.
func (b *runner) timeIdleRoundTrips(ctx context.Context, n int) (list []float64, err error) {
	h, err := b.startHelper(ctx, EchoRole)
	if err != nil {
		return nil, err
	}
	list, err = timeRoundTrips(ctx, h.addr, n, restingPause)
	return list, errors.Join(err, h.stop())
}

// helperProcess is a child process of this program that plays one benchmark role. It listens on a
// loopback port, prints its address, and exits when its standard input closes.
type helperProcess struct {
	addr string
	in   io.WriteCloser
	out  *bufio.Reader
	cmd  *exec.Cmd
}

// startHelper starts a helper process. The caller must stop it, or cancel ctx.
func (b *runner) startHelper(ctx context.Context, role string) (*helperProcess, error) {
	last := len(b.opt.Program) - 1
	h := &helperProcess{cmd: exec.CommandContext(ctx, b.opt.Program[0],
		append(slices.Clone(b.opt.Program[1:last]), role, network.Loopback.String())...)}
	h.cmd.Stderr = os.Stderr
	var err error
	if h.in, err = h.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := h.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	h.out = bufio.NewReader(out)
	if err := h.cmd.Start(); err != nil {
		return nil, err
	}
	if h.addr, err = h.readLine(); err != nil {
		return nil, errors.Join(fmt.Errorf("%s does not say where it listens: %w", role, err), h.stop())
	}
	return h, nil
}

// readLine returns the next line of the helper's output.
func (h *helperProcess) readLine() (string, error) {
	text, err := h.out.ReadString('\n')
	return strings.TrimSpace(text), err
}

// closeInput closes the helper's standard input, which ends it.
// Close fails only if the input is closed already.
func (h *helperProcess) closeInput() { _ = h.in.Close() }

// stop asks the helper process to quit, and waits until it has.
func (h *helperProcess) stop() error {
	h.closeInput()
	return h.cmd.Wait()
}

// dialBenchServer connects to an echo server or to a process of the bare run. It accepts any server
// key.
func dialBenchServer(ctx context.Context, addr string, config *quic.Config) (*quic.Conn, error) {
	cert, err := echoCertificate()
	if err != nil {
		return nil, err
	}
	return quic.DialAddr(ctx, addr, keys.ClientTLS(cert, floorALPN, func(keys.Public) error { return nil }), config)
}

// timeRoundTrips times n exchanges with the echo at addr.
func timeRoundTrips(ctx context.Context, addr string, n int, rest time.Duration) ([]float64, error) {
	conn, err := dialBenchServer(ctx, addr, replica.QUICConfig())
	if err != nil {
		return nil, err
	}
	// closing the connection also stops the echo server
	defer func() { _ = conn.CloseWithError(0, "") }()
	msg := make([]byte, floorBytes)
	return timeRuns(ctx, n, rest, func() error { return askEcho(ctx, conn, msg) })
}

// askEcho sends at least floorBytes to an echo, and waits for the answer.
func askEcho(ctx context.Context, conn *quic.Conn, msg []byte) error {
	s, err := sendOnNewStream(ctx, conn, msg)
	if err != nil {
		return err
	}
	back, err := io.ReadAll(s)
	if err == nil && len(back) != floorBytes {
		err = fmt.Errorf("%d bytes came back of %d", len(back), floorBytes)
	}
	return err
}

// sendOnNewStream sends msg on a new stream and returns the stream, from which the caller reads the
// answer.
func sendOnNewStream(ctx context.Context, conn *quic.Conn, msg []byte) (*quic.Stream, error) {
	s, err := conn.OpenStreamSync(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := s.Write(msg); err != nil {
		return nil, err
	}
	return s, s.Close()
}
