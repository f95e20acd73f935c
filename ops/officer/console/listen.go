package console

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"syscall"
)

// portTries limits the search for a port that is free on both loopback addresses.
const portTries = 16

// listenFunc has the signature of net.Listen.
type listenFunc func(network, address string) (net.Listener, error)

// listenLoopback holds one port on 127.0.0.1 and on ::1; port 0 picks a free one. A browser may
// resolve a name below localhost to either address, and would hand the entry token or the cookie
// to whoever listens there. Only a machine without IPv6 gets a single listener.
func listenLoopback(listen listenFunc, port int) ([]net.Listener, error) {
	var err error
	for range portTries {
		var both []net.Listener
		if both, err = listenIPv4AndIPv6(listen, port); err == nil {
			return both, nil
		}
		if port != 0 {
			break
		}
	}
	return nil, fmt.Errorf("the console needs its port on both 127.0.0.1 and [::1]: %w", err)
}

func listenIPv4AndIPv6(listen listenFunc, port int) ([]net.Listener, error) {
	v4, err := listen("tcp4", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return nil, err
	}
	v6, err := listen("tcp6", net.JoinHostPort("::1", strconv.Itoa(portOf(v4))))
	switch {
	case err == nil:
		return []net.Listener{v4, v6}, nil
	case lacksIPv6(err):
		return []net.Listener{v4}, nil
	}
	return nil, errors.Join(err, v4.Close())
}

// listenTCP is net.Listen that, where the system allows it, also binds an address that is
// switched off: IPv6 may be switched on while the console runs.
func listenTCP(network, address string) (net.Listener, error) {
	config := net.ListenConfig{Control: allowNonlocalBind}
	return config.Listen(context.Background(), network, address)
}

// lacksIPv6 reports whether err means that no program on this machine can listen on ::1.
func lacksIPv6(err error) bool {
	// the Windows error codes WSAEAFNOSUPPORT and WSAEADDRNOTAVAIL
	const wsaNoFamily, wsaNoAddress = 10047, 10049
	var errno syscall.Errno
	return errors.As(err, &errno) && slices.Contains([]syscall.Errno{
		syscall.EAFNOSUPPORT, syscall.EPROTONOSUPPORT, syscall.EADDRNOTAVAIL,
		wsaNoFamily, wsaNoAddress,
	}, errno)
}

func portOf(l net.Listener) int { return l.Addr().(*net.TCPAddr).Port }
