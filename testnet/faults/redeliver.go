package faults

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/network"
)

// redeliverAll redelivers to every node of XB each statement that XB has receipted, posing as a
// node of XA, and checks that the receipts equal the logged ones. XA's nodes are stopped first,
// because two processes with one key would displace each other's connections. It returns the number
// of receipts obtained.
func (x *Trial) redeliverAll(ctx context.Context, l invariants.Logs) (int, error) {
	for _, n := range x.XA.Nodes {
		if err := n.Stop(); err != nil {
			return 0, err
		}
	}
	receipts := invariants.ContentsOf[*hotline.Receipted](l[x.XA.Code])
	return len(receipts) * len(x.XB.Nodes), x.redeliver(ctx, x.XA.Nodes[0], x.XB.Nodes, l[x.XA.Code], receipts)
}

// redeliver poses as a stopped node of XA, and asks these nodes of XB for each receipt again.
func (x *Trial) redeliver(ctx context.Context, as *network.Node, to []*network.Node, senderLog []invariants.Logged,
	receipts []*hotline.Receipted) error {
	k, err := newFakePeer(as)
	if err != nil {
		return err
	}
	defer k.close()
	listed := slices.DeleteFunc(slices.Clone(x.Net.Documents.Directory(x.XB.Code).Nodes),
		func(d hotline.Node) bool { return !slices.Contains(to, network.NodeNamed(x.XB, d.Name)) })
	k.line.SetPeers([]link.Peer{{Party: x.XB.Code, Nodes: listed}})
	for _, r := range receipts {
		for i, n := range to {
			if err := k.checkReceipt(ctx, i, n, senderLog[r.Index], r); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkReceipt delivers an already receipted statement to the node n again, and checks that the
// receipt is the same as before.
func (k *fakePeer) checkReceipt(ctx context.Context, nodeIndex int, n *network.Node, own invariants.Logged,
	r *hotline.Receipted) error {
	sent := own.Content.(*hotline.Sent)
	q := &link.Question{Deliver: &hotline.Delivery{Statement: sent.Statement,
		Sender: hotline.MustMarshal(hotline.SenderEntryOf(own.Entry, sent)), Tender: r.Tender}}
	var a *link.Answer
	err := network.PollUntil(ctx, "the receipt comes again from "+n.Name, func() (err error) {
		a, err = k.line.Ask(ctx, network.PartyOf(n).Code, nodeIndex, false, q)
		if err == nil && a.Code != "" {
			err = fmt.Errorf("%s: %s", a.Code, a.Text)
		}
		return err
	})
	if err == nil && !bytes.Equal(a.Receipt, r.Receipt) {
		err = fmt.Errorf("%s answers %s with another receipt than before", n.Name, r.Statement.Short())
	}
	return err
}

// fakePeer impersonates one node of a party. It sends hellos and deliveries, and refuses incoming
// deliveries.
type fakePeer struct {
	w         *network.Network
	party     *network.Party
	cert      tls.Certificate
	transport *quic.Transport
	line      *link.Line
	nonce     [16]byte
}

func newFakePeer(n *network.Node) (*fakePeer, error) {
	key, err := keys.Load(filepath.Join(network.KeyDir(n), keys.PurposeTLS+".key"), keys.PurposeTLS,
		[]byte(network.Passphrase))
	if err != nil {
		return nil, err
	}
	k := &fakePeer{w: network.Of(n), party: network.PartyOf(n)}
	if k.cert, err = key.Certificate(); err != nil {
		return nil, err
	}
	rand.Read(k.nonce[:])
	socket, err := net.ListenUDP("udp", network.Loopback)
	if err != nil {
		return nil, err
	}
	k.transport = &quic.Transport{Conn: socket}
	k.line = link.New(link.Config{Party: network.PartyOf(n).Code, Node: n.Name, Host: k, Dialer: k})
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
	return &link.Answer{Time: network.Now()}
}

// Deliver refuses every incoming statement with the code "busy".
func (k *fakePeer) Deliver(context.Context, hotline.Party, string, *hotline.Delivery) *link.Answer {
	return &link.Answer{Code: hotline.CodeBusy}
}

// Document implements link.Host. It answers "busy" to every convention or directory that a peer
// sends.
func (k *fakePeer) Document(_ context.Context, from hotline.Party, rawDocument []byte) *link.Answer {
	return &link.Answer{Code: hotline.CodeBusy}
}

// Count implements link.Host. It does nothing, because the fake peer has no metrics.
func (k *fakePeer) Count(event string, from hotline.Party) {}
