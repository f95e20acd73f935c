// Package transport gets a QUIC connection through firewalls (SPEC §9.1), and fits it to lines that
// are narrow or lose packets (SPEC §9.10). Start with [Dialer].
//
// A path is one way in which packets reach a node: as UDP datagrams, over a TCP connection, or over
// a TCP connection through an HTTP proxy. The packets, the TLS handshake and the pinned keys are
// the same on every path.
//
//   - A [Dialer] tries the paths to a node and keeps the first that works (dialer.go, race.go).
//     [DialTunnel] opens the TCP connection through a proxy (tunnel.go).
//   - A [Listener] accepts packets over TCP (listener.go, stream.go).
//   - A [Route] watches the connection, and moves it when its path fails or a better one works
//     again (route.go, watcher.go, return.go).
//   - A [Shaper] measures the line, and lets a FLASH overtake other traffic on it (shaper*.go).
//
// Packets over TCP go through a quic.Transport of their own. The UDP transport can then use its
// socket directly, and so still passes packets to and from the kernel in batches.
package transport

// Kind names a path.
type Kind string

// The kinds of path, in order of preference.
const (
	UDP   Kind = "udp"
	TCP   Kind = "tcp"
	Proxy Kind = "proxy"
)
