package main

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/quic-go/quic-go"
)

// quicConfig follows CORE §9.1. The limit on streams bounds the questions in progress.
var quicConfig = &quic.Config{
	Versions:                []quic.Version{quic.Version1},
	KeepAlivePeriod:         5 * time.Second,
	MaxIdleTimeout:          35 * time.Second,
	InitialPacketSize:       1200,
	DisablePathMTUDiscovery: true,
	MaxIncomingStreams:      64,
	MaxIncomingUniStreams:   -1,
}

// A remote is a node of another party, as its directory in force lists it.
type remote struct {
	party, name, address string
	key                  [32]byte
}

func (n *node) remotes(party string) (all []remote) {
	if n.lineVersion(party) == nil {
		return nil
	}
	for _, listed := range n.newest(party).Nodes {
		all = append(all, remote{party, listed.Name, listed.Address, [32]byte(listed.Key.Bytes)})
	}
	return all
}

// An endpoint listens and dials on one UDP socket.
type endpoint struct {
	*node
	transport   *quic.Transport
	certificate tls.Certificate
	process     [16]byte
	dialling    map[remote]bool       // under the node's lock
	callers     map[remote]*quic.Conn // used by accept alone
	processes   map[*link][16]byte    // of the other side, by its hello; under the node's lock
}

func udpAddress(checked string) *net.UDPAddr {
	return net.UDPAddrFromAddrPort(netip.MustParseAddrPort(checked))
}

func listen(n *node) (*endpoint, error) {
	socket, err := net.ListenUDP("udp", udpAddress(n.newest(n.me.Party).Nodes[0].Address))
	if err != nil {
		return nil, err
	}
	key, blank := n.me.Node.key(), &x509.Certificate{}
	der := must(x509.CreateCertificate(rand.Reader, blank, blank, key.Public(), key))
	e := &endpoint{
		node: n, transport: &quic.Transport{Conn: socket}, process: [16]byte(random(16)),
		certificate: tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key},
		dialling:    map[remote]bool{}, callers: map[remote]*quic.Conn{},
		processes: map[*link][16]byte{},
	}
	listener, err := e.transport.Listen(e.tlsConfig(nil), quicConfig)
	if err != nil {
		return nil, err
	}
	go e.accept(listener)
	return e, nil
}

// tlsConfig admits the wanted node or, without one, every listed node.
func (e *endpoint) tlsConfig(want *remote) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		NextProtos:             []string{filesProtocol, "hotline-link/1"},
		Certificates:           []tls.Certificate{e.certificate},
		ClientAuth:             tls.RequireAnyClientCert,
		SessionTicketsDisabled: true,
		InsecureSkipVerify:     true, // The directory vouches for the key, not a CA (CORE §9.1).
		VerifyConnection: func(state tls.ConnectionState) error {
			if r, ok := e.identify(state); !ok || want != nil && r != *want {
				return errors.New("not the key in the directory")
			}
			return nil
		},
	}
}

func (e *endpoint) identify(state tls.ConnectionState) (remote, bool) {
	if len(state.PeerCertificates) != 1 {
		return remote{}, false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for party := range e.lines {
		for _, r := range e.remotes(party) {
			if ed25519.PublicKey(r.key[:]).Equal(state.PeerCertificates[0].PublicKey) {
				return r, true
			}
		}
	}
	return remote{}, false
}

func (e *endpoint) listed(r remote) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Contains(e.remotes(r.party), r)
}

func (e *endpoint) accept(listener *quic.Listener) {
	for {
		conn, err := listener.Accept(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		r, ok := e.identify(conn.ConnectionState().TLS)
		if !ok {
			conn.CloseWithError(closeRemoved, "")
			continue
		}
		if old := e.callers[r]; old != nil {
			old.CloseWithError(closeSuperseded, "")
		}
		e.callers[r] = conn
		go (&link{e, conn, r}).run()
	}
}

func (e *endpoint) dialAll(party string) {
	for _, r := range e.remotes(party) {
		if !e.dialling[r] {
			e.dialling[r] = true
			go e.dial(r)
		}
	}
}

func (e *endpoint) dial(r remote) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	conn, err := e.transport.Dial(ctx, udpAddress(r.address), e.tlsConfig(&r), quicConfig)
	cancel()
	if err != nil {
		log.Printf("dialling %s: %q", r.name, err)
	} else {
		(&link{e, conn, r}).run()
	}
	time.Sleep(time.Second)
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.dialling, r)
}
