package mobile

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
)

const (
	maxPEMBytes = 256 << 10
	derSequence = 0x30                 // the first byte of a certificate or key in binary form
	longestLife = 825 * 24 * time.Hour // that an iPhone takes, also from a private authority
)

// loadCertificate refuses only what no telephone takes. See doubtsAbout for the rest.
func (p *port) loadCertificate() (*tls.Certificate, error) {
	chain, chainErr := readPEM(p.config.certificate)
	key, keyErr := readPEM(p.config.key)
	defer clear(key)
	if err := errors.Join(chainErr, keyErr); err != nil {
		return nil, err
	}
	pair, err := strict.KeyPair(chain, key)
	if err != nil {
		return nil, fmt.Errorf("%w: put the certificate and its issuer into %s, and its unencrypted key into %s",
			err, p.config.certificate, p.config.key)
	}
	if leaf := pair.Leaf; !isValidAt(leaf, p.now()) {
		return nil, fmt.Errorf("it is valid only from %s until %s", leaf.NotBefore.Format(time.RFC3339),
			leaf.NotAfter.Format(time.RFC3339))
	}
	if err := pair.Leaf.VerifyHostname(p.config.host); err != nil {
		return nil, err
	}
	return pair, nil
}

// readPEM also takes a file that an editor of Windows has saved, as after joining a chain by hand.
func readPEM(path string) ([]byte, error) {
	text, err := chain.ReadFile(path, maxPEMBytes)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(text, []byte{derSequence}) && !bytes.Contains(text, []byte("-----BEGIN ")) {
		return nil, fmt.Errorf("%s seems to be in a binary form (DER or PKCS #12): convert it to PEM", path)
	}
	text, err = strict.Text(text)
	if err != nil {
		return nil, fmt.Errorf("%s is not in PEM form: %w", path, err)
	}
	return text, nil
}

// doubtsAbout checks a certificate as telephones do, and returns a text for each reason why some
// would refuse it. The site serves it all the same, because it may work for those in use.
func doubtsAbout(c *tls.Certificate, now time.Time) (doubts []codebook.Key) {
	chain, complete := chainOf(c, now)
	leaf, issuers := chain[0], chain[1:]
	for _, check := range []struct {
		fails bool
		text  codebook.Key
	}{
		{hasUnusualAlgorithm(leaf) || slices.ContainsFunc(issuers, isUnusualIssuer), "mobile.certificate-algorithm"},
		{!isForServers(leaf), "mobile.certificate-use"},
		{leaf.NotAfter.Sub(leaf.NotBefore) > longestLife, "mobile.certificate-life"},
		{slices.ContainsFunc(issuers, func(x *x509.Certificate) bool { return !isValidAt(x, now) }), "mobile.certificate-issuer"},
		{!complete, "mobile.certificate-chain"},
	} {
		if check.fails {
			doubts = append(doubts, check.text)
		}
	}
	return doubts
}

// chainOf returns a certificate with its issuers, as far as its file or this machine has them. We
// do not know the telephones' roots, so one issuer makes a chain complete.
func chainOf(c *tls.Certificate, now time.Time) (chain []*x509.Certificate, complete bool) {
	var others []*x509.Certificate
	pool := x509.NewCertPool()
	for _, raw := range c.Certificate[1:] {
		if x, err := x509.ParseCertificate(raw); err == nil {
			others = append(others, x)
			pool.AddCert(x)
		}
	}
	if trusted, err := c.Leaf.Verify(x509.VerifyOptions{Intermediates: pool, CurrentTime: now}); err == nil {
		return trusted[0], true
	}
	chain = []*x509.Certificate{c.Leaf}
	for last := c.Leaf; !isRoot(last); {
		var issuer *x509.Certificate
		for _, x := range others {
			signed := x.CheckSignature(last.SignatureAlgorithm, last.RawTBSCertificate, last.Signature) == nil
			if signed && !slices.Contains(chain, x) && (issuer == nil || isValidAt(x, now)) {
				issuer = x
			}
		}
		if issuer == nil {
			return chain, len(chain) > 1
		}
		chain = append(chain, issuer)
		last = issuer
	}
	return chain, true
}

func isRoot(c *x509.Certificate) bool { return bytes.Equal(c.RawIssuer, c.RawSubject) }

func isValidAt(c *x509.Certificate, t time.Time) bool {
	return !t.Before(c.NotBefore) && !t.After(c.NotAfter)
}

// isForServers reports whether a certificate has the uses that browsers demand. One that names no
// key usage has them all.
func isForServers(c *x509.Certificate) bool {
	maySign := c.KeyUsage == 0 || c.KeyUsage&x509.KeyUsageDigitalSignature != 0
	return maySign && slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
}

// isUnusualIssuer is hasUnusualAlgorithm for an issuer. Chrome refuses P-521 in a server's own
// certificate, but takes it in a root.
func isUnusualIssuer(c *x509.Certificate) bool {
	if key, ok := c.PublicKey.(*ecdsa.PublicKey); ok && key.Curve == elliptic.P521() && isRoot(c) {
		return false
	}
	return hasUnusualAlgorithm(c)
}

// hasUnusualAlgorithm reports whether a key or a signature is of a kind that browsers refuse. They
// do not check the signature of a root.
func hasUnusualAlgorithm(c *x509.Certificate) bool {
	if a := c.SignatureAlgorithm; !isRoot(c) && (a == x509.SHA1WithRSA || a == x509.ECDSAWithSHA1 || a == x509.PureEd25519) {
		return true
	}
	switch key := c.PublicKey.(type) {
	case *rsa.PublicKey:
		return key.N.BitLen() < 2048
	case *ecdsa.PublicKey:
		return key.Curve != elliptic.P256() && key.Curve != elliptic.P384()
	}
	return true
}
