package testnet

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"path/filepath"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

// redeliverAll redelivers to every node of XB each statement that XB has receipted, posing as a
// node of XA, and checks that the receipts equal the logged ones. XA's nodes are stopped first,
// because two processes with one key would displace each other's connections. It returns the number
// of receipts obtained.
func (x *faultTrial) redeliverAll(ctx context.Context, l Logs) (int, error) {
	for _, n := range x.xa.Nodes {
		if err := n.Stop(); err != nil {
			return 0, err
		}
	}
	k, err := newFakePeer(x.xa.Nodes[0])
	if err != nil {
		return 0, err
	}
	defer k.close()
	k.line.SetPeers([]link.Peer{{Party: x.xb.Code, Nodes: x.w.Documents.Directory(x.xb.Code).Nodes}})
	asked := 0
	for _, e := range l[x.xa.Code] {
		r, ok := e.Content.(*hotline.Receipted)
		if !ok {
			continue
		}
		for i, n := range x.xb.Nodes {
			if err := x.redeliver(ctx, k.line, i, n, l[x.xa.Code], r); err != nil {
				return asked, err
			}
			asked++
		}
	}
	return asked, nil
}

// redeliver delivers an already receipted statement to the node n again, and checks that the
// receipt is the same as before.
func (x *faultTrial) redeliver(ctx context.Context, line *link.Line, nodeIndex int, n *Node, senderLog []Logged,
	r *hotline.Receipted) error {
	own := senderLog[r.Index]
	sent := own.Content.(*hotline.Sent)
	q := &link.Question{Deliver: &link.Delivery{Statement: sent.Statement,
		Sender: hotline.MustMarshal(hotline.SenderEntryOf(own.Entry, sent)), Tender: r.Tender}}
	var receipt []byte
	err := pollUntil(ctx, "the receipt comes again from "+n.Name, func() error {
		a, err := line.Ask(ctx, x.xb.Code, nodeIndex, false, q)
		if err == nil && a.Code != "" {
			err = fmt.Errorf("%s: %s", a.Code, a.Text)
		}
		if err == nil {
			receipt = a.Receipt
		}
		return err
	})
	if err == nil && !bytes.Equal(receipt, r.Receipt) {
		err = fmt.Errorf("%s answers %s with another receipt than before", n.Name, r.Statement.Short())
	}
	return err
}

// fakePeer impersonates one node of a party. It sends hellos and deliveries, and refuses incoming
// deliveries.
type fakePeer struct {
	w         *Network
	party     *Party
	cert      tls.Certificate
	transport *quic.Transport
	line      *link.Line
	nonce     [16]byte
}

func newFakePeer(n *Node) (*fakePeer, error) {
	key, err := keys.Load(filepath.Join(n.keyDir(), keys.PurposeTLS+".key"), keys.PurposeTLS, []byte(Passphrase))
	if err != nil {
		return nil, err
	}
	k := &fakePeer{w: n.network, party: n.party}
	if k.cert, err = key.Certificate(); err != nil {
		return nil, err
	}
	if _, err := rand.Read(k.nonce[:]); err != nil {
		return nil, err
	}
	socket, err := net.ListenUDP("udp", loopback)
	if err != nil {
		return nil, err
	}
	k.transport = &quic.Transport{Conn: socket}
	k.line = link.New(link.Config{Party: n.party.Code, Node: n.Name, Host: k, Dialer: k})
	return k, nil
}

func (k *fakePeer) close() {
	k.line.Close()
	// The fake peer is no longer needed, so an error in closing it does not matter.
	_ = k.transport.Close()
	_ = k.transport.Conn.Close()
}

// Dial implements link.Dialer.
func (k *fakePeer) Dial(ctx context.Context, n hotline.Node) (*quic.Conn, error) {
	at, err := net.ResolveUDPAddr("udp", n.Addr)
	if err != nil {
		return nil, err
	}
	pin := func(peer keys.Public) error {
		if peer != n.Key {
			return errors.New("another key than the directory has")
		}
		return nil
	}
	return k.transport.Dial(ctx, at, keys.ClientTLS(k.cert, link.ALPN, pin), link.QUICConfig())
}

// Greeting and the methods below implement link.Host.
func (k *fakePeer) Greeting(context.Context, hotline.Party) *link.Hello {
	c := k.w.Documents.Convention()
	return &link.Hello{Convention: c.ID, ConventionVersion: c.Version,
		Directory: k.w.Documents.Directory(k.party.Code).Number, Nonce: k.nonce}
}

// Hello accepts the peer's hello.
func (k *fakePeer) Hello(hotline.Party, string, *link.Hello) *link.Answer {
	return &link.Answer{Time: now()}
}

// Deliver refuses every incoming statement with the code "busy".
func (k *fakePeer) Deliver(context.Context, hotline.Party, string, *link.Delivery) *link.Answer {
	return &link.Answer{Code: hotline.CodeBusy}
}

// Document implements link.Host. It answers "busy" to every convention or directory that a peer
// sends.
func (k *fakePeer) Document(_ context.Context, from hotline.Party, rawDocument []byte) *link.Answer {
	return &link.Answer{Code: hotline.CodeBusy}
}

// Count implements link.Host. It does nothing, because the fake peer has no metrics.
func (k *fakePeer) Count(event string, from hotline.Party) {}
