package keys

import (
	"crypto"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"
)

// ErrPeer means that the peer of a TLS connection was refused.
var ErrPeer = errors.New("peer is refused")

// Certificate returns a self-signed certificate with the key of a signer. Names, serial number and
// dates are the same for every key, so the certificate says nothing about its owner. Peers pin the
// key and ignore all other fields. An ML-DSA-44 key has no certificate (ErrAlgorithm).
func Certificate(s Signer) (tls.Certificate, error) {
	public, err := s.Public().stdPublicKey()
	if err != nil {
		return tls.Certificate{}, err
	}
	key := tlsSigner{signer: s, public: public}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: "hotline"},
		NotBefore:    time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC),
		// this date means no expiry (RFC 5280 section 4.1.2.5)
		NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
		KeyUsage: x509.KeyUsageDigitalSignature,
	}
	der, err := x509.CreateCertificate(nil, template, template, public, key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make TLS certificate: %w", err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make TLS certificate: %w", err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, nil
}

// Certificate returns a self-signed TLS certificate for this private key. It is shorthand for the
// function [Certificate], which takes any Signer.
func (k *Private) Certificate() (tls.Certificate, error) { return Certificate(k) }

// stdPublicKey converts the key to the type that crypto/x509 expects.
func (p Public) stdPublicKey() (crypto.PublicKey, error) {
	switch p.alg {
	case Ed25519:
		return ed25519.PublicKey(p.raw), nil
	case ES256:
		return decompressPoint([]byte(p.raw))
	}
	return nil, fmt.Errorf("%w: no TLS certificate for %s, use Ed25519 or ES256", ErrAlgorithm, p.alg)
}

// tlsSigner adapts a Signer to crypto/tls, which passes whole messages to a crypto.MessageSigner.
type tlsSigner struct {
	signer Signer
	public crypto.PublicKey
}

func (t tlsSigner) Public() crypto.PublicKey { return t.public }

// Sign refuses every digest: a Signer signs whole messages.
func (t tlsSigner) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	return nil, fmt.Errorf("%w: this key signs no digest", ErrAlgorithm)
}

// SignMessage returns the signature of a message in the form of TLS: ES256 in DER (RFC 8446 section
// 4.2.3).
func (t tlsSigner) SignMessage(_ io.Reader, msg []byte, opts crypto.SignerOpts) ([]byte, error) {
	ecdsa := t.signer.Public().alg == ES256
	if ecdsa != (opts.HashFunc() == crypto.SHA256) {
		return nil, fmt.Errorf("%w: %s does not sign with %s", ErrAlgorithm, t.signer.Public().alg, opts.HashFunc())
	}
	sig, err := t.signer.Sign(msg)
	if err != nil || !ecdsa {
		return sig, err
	}
	if len(sig) != ES256.SignatureSize() {
		return nil, fmt.Errorf("%w: ES256 signature of %d bytes", ErrSignature, len(sig))
	}
	return asn1.Marshal(struct{ R, S *big.Int }{new(big.Int).SetBytes(sig[:32]), new(big.Int).SetBytes(sig[32:])})
}

// PeerKey returns the public key of the peer's one certificate. The peer proves that it holds the
// private key only at the end of the handshake.
func PeerKey(cs tls.ConnectionState) (Public, error) {
	if len(cs.PeerCertificates) != 1 {
		return Public{}, fmt.Errorf("%w: it showed %d certificates, want 1", ErrPeer, len(cs.PeerCertificates))
	}
	return publicFromCertificate(cs.PeerCertificates[0])
}

// ServerTLS returns the settings of a server: TLS 1.3, and a certificate from the client. allow
// decides on the client's key and the negotiated protocol (cs.NegotiatedProtocol is always one of
// alpn). Sessions are never resumed and early data is never accepted, so a key that is no longer
// allowed cannot return.
//
// allow runs before the peer has proved that it holds the key. So allow may refuse the peer, but
// must not record it as present: use PeerKey after the handshake for that. Many goroutines call
// allow at once.
func ServerTLS(cert tls.Certificate, alpn []string, allow func(cs tls.ConnectionState, peer Public) error) *tls.Config {
	alpn = slices.Clone(alpn)
	cfg := baseTLSConfig(cert, alpn)
	cfg.ClientAuth = tls.RequireAnyClientCert
	cfg.VerifyConnection = func(cs tls.ConnectionState) error {
		if !slices.Contains(alpn, cs.NegotiatedProtocol) {
			return fmt.Errorf("%w: protocol %q is not offered here", ErrPeer, cs.NegotiatedProtocol)
		}
		return checkPeerKey(cs, func(peer Public) error { return allow(cs, peer) })
	}
	return cfg
}

// ClientTLS is like ClientTLSFor, but offers a single application protocol.
func ClientTLS(cert tls.Certificate, alpn string, allow func(peer Public) error) *tls.Config {
	return ClientTLSFor(cert, []string{alpn}, allow)
}

// ClientTLSFor returns the settings of a client: TLS 1.3, with a certificate. The server chooses
// one of the protocols. allow decides on the server's key. A server that negotiates no protocol or
// another one is refused. No name is checked, because the key identifies the server.
func ClientTLSFor(cert tls.Certificate, alpn []string, allow func(peer Public) error) *tls.Config {
	alpn = slices.Clone(alpn)
	cfg := baseTLSConfig(cert, alpn)
	// The chain and name checks of crypto/tls have no meaning for self-signed
	// certificates without names; VerifyConnection pins the key instead.
	cfg.InsecureSkipVerify = true
	cfg.VerifyConnection = func(cs tls.ConnectionState) error {
		if cs.NegotiatedProtocol == "" || !slices.Contains(alpn, cs.NegotiatedProtocol) {
			return fmt.Errorf("%w: it speaks protocol %q, want %q", ErrPeer, cs.NegotiatedProtocol,
				strings.Join(alpn, " or "))
		}
		return checkPeerKey(cs, allow)
	}
	return cfg
}

func baseTLSConfig(cert tls.Certificate, alpn []string) *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{cert},
		NextProtos:   alpn,
		MinVersion:   tls.VersionTLS13,
		MaxVersion:   tls.VersionTLS13,
		// The hybrid post-quantum key exchange comes first, so that a future quantum computer
		// cannot decrypt recorded traffic.
		CurvePreferences:       []tls.CurveID{tls.X25519MLKEM768, tls.X25519, tls.CurveP256},
		SessionTicketsDisabled: true,
	}
}

func checkPeerKey(cs tls.ConnectionState, allow func(Public) error) error {
	if cs.DidResume {
		return fmt.Errorf("%w: resumed session", ErrPeer)
	}
	peer, err := PeerKey(cs)
	if err != nil {
		return err
	}
	return allow(peer)
}
