package keys

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"testing"
)

func mustCertificate(t *testing.T, k *Private) tls.Certificate {
	t.Helper()
	cert, err := k.Certificate()
	if err != nil {
		t.Fatal(err)
	}
	return cert
}

// handshake runs both sides over a loopback connection and returns the result of each.
func handshake(t *testing.T, server, client *tls.Config) (ss, cs tls.ConnectionState, serverErr, clientErr error) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	done := make(chan error, 1)
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			done <- err
			return
		}
		defer conn.Close()
		tc := tls.Server(conn, server)
		err = tc.Handshake()
		if err == nil {
			_, err = tc.Write([]byte{1})
		}
		ss = tc.ConnectionState()
		done <- err
	}()
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	tc := tls.Client(conn, client)
	if clientErr = tc.Handshake(); clientErr == nil {
		_, clientErr = tc.Read(make([]byte, 1)) // a refusal by the server arrives here
	}
	cs = tc.ConnectionState()
	conn.Close()
	return ss, cs, <-done, clientErr
}

func only(want Public) func(Public) error {
	return func(got Public) error {
		if got != want {
			return ErrPeer
		}
		return nil
	}
}

func onlyConn(want Public) func(tls.ConnectionState, Public) error {
	return func(_ tls.ConnectionState, got Public) error { return only(want)(got) }
}

// Promise: two sides that expect each other's key meet over TLS 1.3 with the
// hybrid key exchange, and each knows the other's key.
func TestTLSPinned(t *testing.T) {
	for _, alg := range []Algorithm{Ed25519, ES256} {
		a, b := mustKey(t, alg, 1), mustKey(t, Ed25519, 2)
		server := ServerTLS(mustCertificate(t, a), []string{"x/1", "y/1"}, onlyConn(b.Public()))
		client := ClientTLS(mustCertificate(t, b), "y/1", only(a.Public()))
		ss, cs, serverErr, clientErr := handshake(t, server, client)
		if serverErr != nil || clientErr != nil {
			t.Fatalf("%s: server %v, client %v", alg, serverErr, clientErr)
		}
		if cs.Version != tls.VersionTLS13 || cs.NegotiatedProtocol != "y/1" || cs.CurveID != tls.X25519MLKEM768 {
			t.Errorf("%s: version %x, protocol %q, group %s", alg, cs.Version, cs.NegotiatedProtocol, cs.CurveID)
		}
		if got, err := PeerKey(ss); err != nil || got != b.Public() {
			t.Errorf("%s: server sees %v, %v", alg, got, err)
		}
		if got, err := PeerKey(cs); err != nil || got != a.Public() {
			t.Errorf("%s: client sees %v, %v", alg, got, err)
		}
	}
}

// tokenKey is a key outside this process, which may be taken away.
type tokenKey struct {
	key  *Private
	gone bool
}

func (t *tokenKey) Public() Public { return t.key.Public() }
func (t *tokenKey) Sign(msg []byte) ([]byte, error) {
	if t.gone {
		return nil, errors.New("token removed")
	}
	return t.key.Sign(msg)
}

// Promise: a key in a token or in another process opens a connection as a key in memory does. Once
// the key is taken away, no connection opens.
func TestTLSWithKeyElsewhere(t *testing.T) {
	server := mustKey(t, Ed25519, 1)
	for _, alg := range []Algorithm{Ed25519, ES256} {
		token := &tokenKey{key: mustKey(t, alg, 2)}
		cert, err := Certificate(token)
		if err != nil {
			t.Fatal(err)
		}
		for _, token.gone = range []bool{false, true} {
			_, _, serverErr, clientErr := handshake(t, ServerTLS(mustCertificate(t, server), []string{"x/1"}, onlyConn(token.Public())),
				ClientTLS(cert, "x/1", only(server.Public())))
			if open := serverErr == nil && clientErr == nil; open == token.gone {
				t.Errorf("%s, token gone %v: server %v, client %v", alg, token.gone, serverErr, clientErr)
			}
		}
		if _, err := Certificate(token); err == nil {
			t.Errorf("%s: certificate without a signature", alg)
		}
	}
}

// Promise: a wrong key, no key, a stolen certificate, another protocol or an
// older TLS ends the handshake.
func TestTLSRefused(t *testing.T) {
	a, b, c := mustKey(t, Ed25519, 1), mustKey(t, Ed25519, 2), mustKey(t, ES256, 3)
	newServer := func() *tls.Config {
		return ServerTLS(mustCertificate(t, a), []string{"x/1"}, onlyConn(b.Public()))
	}
	newClient := func() *tls.Config { return ClientTLS(mustCertificate(t, b), "x/1", only(a.Public())) }
	stolen := mustCertificate(t, b)
	stolen.PrivateKey = mustKey(t, Ed25519, 9).signer
	twoCerts := mustCertificate(t, b)
	twoCerts.Certificate = append(twoCerts.Certificate, mustCertificate(t, c).Certificate...)
	for name, change := range map[string]func(server, client *tls.Config){
		"client key":      func(_, cl *tls.Config) { cl.Certificates[0] = mustCertificate(t, c) },
		"no client key":   func(_, cl *tls.Config) { cl.Certificates = nil },
		"stolen":          func(_, cl *tls.Config) { cl.Certificates[0] = stolen },
		"two":             func(_, cl *tls.Config) { cl.Certificates[0] = twoCerts },
		"server key":      func(s, _ *tls.Config) { s.Certificates[0] = mustCertificate(t, c) },
		"protocol":        func(_, cl *tls.Config) { cl.NextProtos = []string{"y/1"} },
		"client has none": func(_, cl *tls.Config) { cl.NextProtos = nil },
		"server has none": func(s, _ *tls.Config) { s.NextProtos = nil },
		"tls 1.2":         func(_, cl *tls.Config) { cl.MinVersion, cl.MaxVersion = 0, tls.VersionTLS12 },
		"server refuses": func(s, _ *tls.Config) {
			s.VerifyConnection = ServerTLS(s.Certificates[0], []string{"x/1"}, onlyConn(c.Public())).VerifyConnection
		},
	} {
		server, client := newServer(), newClient()
		change(server, client)
		if _, _, serverErr, clientErr := handshake(t, server, client); clientErr == nil || serverErr == nil {
			t.Errorf("%s: server %v, client %v", name, serverErr, clientErr)
		}
	}
	if _, _, serverErr, clientErr := handshake(t, newServer(), newClient()); serverErr != nil || clientErr != nil {
		t.Errorf("unchanged: server %v, client %v", serverErr, clientErr)
	}
}

// Promise: a client that offers a protocol is not satisfied with another one.
func TestTLSClientChecksProtocol(t *testing.T) {
	a, b := mustKey(t, Ed25519, 1), mustKey(t, Ed25519, 2)
	client := ClientTLS(mustCertificate(t, b), "x/1", only(a.Public()))
	server := ServerTLS(mustCertificate(t, a), []string{"y/1"}, onlyConn(b.Public()))
	client.NextProtos = []string{"x/1", "y/1"}
	_, _, _, clientErr := handshake(t, server, client)
	if !errors.Is(clientErr, ErrPeer) {
		t.Errorf("client: %v", clientErr)
	}
}

// Promise: a server is not satisfied with a client that names no protocol.
func TestTLSServerChecksProtocol(t *testing.T) {
	a, b := mustKey(t, Ed25519, 1), mustKey(t, Ed25519, 2)
	server := ServerTLS(mustCertificate(t, a), []string{"x/1"}, onlyConn(b.Public()))
	client := ClientTLS(mustCertificate(t, b), "x/1", only(a.Public()))
	client.NextProtos, client.VerifyConnection = nil, nil
	if _, _, serverErr, _ := handshake(t, server, client); !errors.Is(serverErr, ErrPeer) {
		t.Errorf("server: %v", serverErr)
	}
}

// Promise: a peer is known only by a key of our algorithms that it shows in this handshake, under a
// named protocol. That holds even if the caller's other settings are too loose.
func TestTLSChecksTheFinishedHandshake(t *testing.T) {
	cert := mustCertificate(t, mustKey(t, Ed25519, 1))
	verify := ClientTLSFor(cert, []string{"x/1", ""}, func(Public) error { return nil }).VerifyConnection
	p384, err := ecdsa.GenerateKey(elliptic.P384(), nil)
	if err != nil {
		t.Fatal(err)
	}
	otherCurve := &x509.Certificate{PublicKey: p384.Public()}
	for name, c := range map[string]struct {
		change func(*tls.ConnectionState)
		want   error
	}{
		"nothing changed":   {func(*tls.ConnectionState) {}, nil},
		"a resumed session": {func(cs *tls.ConnectionState) { cs.DidResume = true }, ErrPeer},
		"no protocol":       {func(cs *tls.ConnectionState) { cs.NegotiatedProtocol = "" }, ErrPeer},
		"another curve":     {func(cs *tls.ConnectionState) { cs.PeerCertificates[0] = otherCurve }, ErrKey},
	} {
		cs := tls.ConnectionState{NegotiatedProtocol: "x/1", PeerCertificates: []*x509.Certificate{cert.Leaf}}
		c.change(&cs)
		if err := verify(cs); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// Promise: no session is ever resumed, even by a client that would like to.
func TestTLSNoResumption(t *testing.T) {
	a, b := mustKey(t, Ed25519, 1), mustKey(t, Ed25519, 2)
	server := ServerTLS(mustCertificate(t, a), []string{"x/1"}, onlyConn(b.Public()))
	client := ClientTLS(mustCertificate(t, b), "x/1", only(a.Public()))
	client.SessionTicketsDisabled = false
	client.ServerName = "peer" // the name under which the cache keeps sessions
	client.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	for range 2 {
		_, cs, serverErr, clientErr := handshake(t, server, client)
		if serverErr != nil || clientErr != nil || cs.DidResume {
			t.Errorf("server %v, client %v, resumed %t", serverErr, clientErr, cs.DidResume)
		}
	}
}

// Promise: a certificate tells nothing but the key, and is the same every time.
func TestCertificateIsPlain(t *testing.T) {
	for _, alg := range []Algorithm{Ed25519, ES256} {
		k := mustKey(t, alg, 1)
		cert := mustCertificate(t, k)
		if !bytes.Equal(cert.Certificate[0], mustCertificate(t, k).Certificate[0]) {
			t.Errorf("%s: certificate differs from time to time", alg)
		}
		other := mustCertificate(t, mustKey(t, alg, 2))
		if cert.Leaf.Subject.String() != other.Leaf.Subject.String() || cert.Leaf.SerialNumber.Cmp(other.Leaf.SerialNumber) != 0 ||
			!cert.Leaf.NotBefore.Equal(other.Leaf.NotBefore) || len(cert.Leaf.DNSNames) != 0 {
			t.Errorf("%s: certificates of two keys differ in more than the key", alg)
		}
		if len(cert.Leaf.SubjectKeyId) != 0 {
			t.Errorf("%s: key id %x", alg, cert.Leaf.SubjectKeyId)
		}
	}
	if _, err := mustKey(t, MLDSA44, 1).Certificate(); !errors.Is(err, ErrAlgorithm) {
		t.Errorf("ML-DSA-44: %v", err)
	}
	if _, err := PeerKey(tls.ConnectionState{}); !errors.Is(err, ErrPeer) {
		t.Errorf("no certificate: %v", err)
	}
}
