// Package transport gets a QUIC connection through firewalls (SPEC §9.1). A path is one way in which
// packets reach a node: as UDP datagrams, over a TCP connection, or over a TCP connection through
// an HTTP proxy. The packets, the TLS handshake and the pinned keys are the same on every path.
//
// A [Dialer] tries the paths to a node and keeps the first that works. A [Route] also watches the
// connection, and moves it when its path fails or a better one works again. A [Listener] accepts
// packets over TCP.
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
