package console

import (
	"errors"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// occupy listens on a free port of a loopback address, as another user's program would.
func occupy(t *testing.T, host string) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		t.Skipf("this machine has no %s: %v", host, err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// Promise: whichever loopback address a browser tries, the console answers, and nobody else can.
func TestConsoleHoldsBothLoopbackAddresses(t *testing.T) {
	occupy(t, "::1")
	b := newBed(t, "L1")
	_, port, _ := net.SplitHostPort(b.Console.auth.Host)
	for _, host := range []string{"127.0.0.1", "::1"} {
		address := net.JoinHostPort(host, port)
		if l, err := net.Listen("tcp", address); err == nil {
			_ = l.Close()
			t.Fatalf("another program can listen on %s", address)
		}
		answer, err := http.Get("http://" + address)
		if err != nil {
			t.Fatal(err)
		}
		_ = answer.Body.Close()
		if answer.StatusCode != http.StatusMisdirectedRequest {
			t.Errorf("%s answers %s to a request without the console's name", address, answer.Status)
		}
	}
}

// Promise: the console refuses a port of which another program holds either half.
func TestHalfTakenPortIsRefused(t *testing.T) {
	for _, host := range []string{"127.0.0.1", "::1"} {
		other := occupy(t, host)
		_, err := listenLoopback(listenTCP, portOf(other))
		if err == nil || !strings.Contains(err.Error(), other.Addr().String()) {
			t.Errorf("%s is taken: %v", other.Addr(), err)
		}
	}
}

// Promise: only the absence of IPv6 leaves the console with one address. If the port that it
// picked is taken on ::1, it picks another.
func TestListenWhenIPv6Fails(t *testing.T) {
	for _, c := range []struct {
		errno       syscall.Errno
		times, want int // how often IPv6 fails; how many listeners result
	}{
		{syscall.EAFNOSUPPORT, portTries, 1},
		{syscall.EADDRNOTAVAIL, portTries, 1},
		{syscall.EADDRINUSE, 3, 2},
		{syscall.EADDRINUSE, portTries, 0},
		{syscall.EMFILE, portTries, 0},
	} {
		t.Run(c.errno.Error()+" "+strconv.Itoa(c.times), func(t *testing.T) {
			var opened []net.Listener
			got, err := listenLoopback(func(network, _ string) (net.Listener, error) {
				if network == "tcp6" && len(opened) <= c.times {
					return nil, &net.OpError{Op: "listen", Err: os.NewSyscallError("bind", c.errno)}
				}
				opened = append(opened, occupy(t, "127.0.0.1"))
				return opened[len(opened)-1], nil
			}, 0)
			if len(got) != c.want || (err != nil) != (c.want == 0) {
				t.Errorf("%d listeners, want %d: %v", len(got), c.want, err)
			}
			for _, l := range opened[:len(opened)-len(got)] {
				if !errors.Is(l.Close(), net.ErrClosed) {
					t.Errorf("%s was left open", l.Addr())
				}
			}
		})
	}
}
