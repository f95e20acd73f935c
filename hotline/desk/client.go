package desk

import (
	"context"
	"errors"
	"net"
	"net/url"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// ErrUnreachable means that no node of the group got the request.
var ErrUnreachable = errors.New("no node of the group can be reached")

// ErrNoAnswer means that a node got a read-only request and did not answer it fully in time. It
// also matches ErrUnreachable.
var ErrNoAnswer error = noAnswer{}

type noAnswer struct{}

func (noAnswer) Error() string { return "a node of the group was reached, but no full answer came" }

func (noAnswer) Is(target error) bool { return target == ErrUnreachable }

// ErrAnswer means that a node's answer cannot be decoded.
var ErrAnswer = errors.New("the node's answer is not a proper reply")

// ErrKeyRefused means that a node rejected the officer's key, and so accepts no request from it. It
// has CodeDenied.
var ErrKeyRefused error = hotline.Refuse(hotline.CodeDenied, "the node knows no officer in force with this key")

// Node is one node of the officer's own group, from a verified directory.
type Node struct {
	Name string
	Addr string      // the node's address, as IP:port
	Key  keys.Public // public key of the node's TLS certificate
	// Earlier holds addresses that the node had before, newest first; unused ones are empty. They
	// are tried last, and with the same Key: a machine may get its new address later than the
	// directory says.
	Earlier [3]string
}

// Client sends requests to any node of a group. It keeps one connection. When the connection ends,
// it dials the nodes again, beginning with the one that answered last. Client is safe for
// concurrent use.
type Client struct{ transport carrier }

// carrier carries the requests of a Client. As an interface it also keeps quic-go's generic types
// out of Client, or every package that uses one would compile their methods again.
type carrier interface {
	// do and stream are Client.Do and Client.Stream without the answers of an act.
	do(ctx context.Context, req *Request) (*Reply, error)
	stream(ctx context.Context, req *Request, fn func(*Reply) error) error
	nodeName() string
	use(nodes []Node)
	nodesInUse() []Node
	leave()
	close()
}

// Connect connects to the first of nodes that answers and accepts this key. The error wraps
// ErrUnreachable, or is a Refusal of CodeDenied if a node knows no officer with this key. The
// caller must close the Client.
func Connect(ctx context.Context, key keys.Signer, nodes []Node) (*Client, error) {
	return Dialer{}.Connect(ctx, key, nodes)
}

// Dialer holds the options of a Client. Every Client tries UDP first, and TCP shortly after.
type Dialer struct {
	// Proxy, if set, is an HTTP proxy that is tried last. The URL must have a port, and may have a
	// user and a password.
	Proxy *url.URL
	// Network, if set, opens the Client's UDP sockets, as on a simulated network. The Client then
	// dials nothing over TCP.
	Network interface {
		ListenPacket(ctx context.Context, network, address string) (net.PacketConn, error)
	}
}

// Connect is like the function [Connect], with the options of d.
func (d Dialer) Connect(ctx context.Context, key keys.Signer, nodes []Node) (*Client, error) {
	t, err := newQUICTransport(d, key, nodes)
	if err != nil {
		return nil, err
	}
	if _, _, err := t.connect(ctx, nil); err != nil {
		t.close()
		return nil, err
	}
	return &Client{t}, nil
}

// NewClient is like the function [NewClient], with the options of d.
func (d Dialer) NewClient(key keys.Signer, nodes []Node) (*Client, error) {
	t, err := newQUICTransport(d, key, nodes)
	if err != nil {
		return nil, err
	}
	return &Client{t}, nil
}

// Node returns the name of the node that answered last.
func (c *Client) Node() string { return c.transport.nodeName() }

// Use replaces the list of nodes, for example from a newer directory. If the connected node is not
// in the list, the connection is closed and its requests fail.
func (c *Client) Use(nodes []Node) { c.transport.use(nodes) }

// Leave closes the connection to the current node and fails its pending requests. The next request
// goes to another node, if there is one.
func (c *Client) Leave() { c.transport.leave() }

// Close closes the connection and fails its pending requests.
func (c *Client) Close() { c.transport.close() }
