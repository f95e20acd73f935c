package mobile

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline/codebook"
)

// issued is a certificate with its key.
type issued struct {
	*x509.Certificate
	key crypto.Signer
}

// issue signs a certificate for a key. Without an issuer it signs itself.
func issue(t *testing.T, template x509.Certificate, key crypto.Signer, by *issued) *issued {
	t.Helper()
	if by == nil {
		by = &issued{&template, key}
	}
	raw, err := x509.CreateCertificate(rand.Reader, &template, by.Certificate, key.Public(), by.key)
	if err != nil {
		t.Fatal(err)
	}
	c, err := x509.ParseCertificate(raw)
	if err != nil {
		t.Fatal(err)
	}
	return &issued{c, key}
}

// Promise: the desk and the terminal name each reason for which some telephones refuse a
// certificate, once. The site serves that certificate all the same.
func TestCertificateIsCheckedAsTelephonesDo(t *testing.T) {
	now := time.Now()
	onCurve := func(curve elliptic.Curve) crypto.Signer {
		key, err := ecdsa.GenerateKey(curve, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	authority := func(name string, days int) x509.Certificate {
		return x509.Certificate{Subject: pkix.Name{CommonName: name}, IsCA: true, BasicConstraintsValid: true,
			KeyUsage: x509.KeyUsageCertSign, NotBefore: now.AddDate(-1, 0, 0), NotAfter: now.AddDate(0, 0, days)}
	}
	server := func(days int, uses ...x509.ExtKeyUsage) x509.Certificate {
		return x509.Certificate{Subject: pkix.Name{CommonName: "desk"}, DNSNames: []string{"desk.example"},
			ExtKeyUsage: uses, NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(0, 0, days)}
	}
	usual, key := server(90, x509.ExtKeyUsageServerAuth), onCurve(elliptic.P256())
	edwards := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	root := issue(t, authority("root", 3650), onCurve(elliptic.P384()), nil)
	issuer := issue(t, authority("issuing", 1000), onCurve(elliptic.P256()), root)
	expired := issue(t, authority("issuing", -1), issuer.key, root)
	edwardsIssuer := issue(t, authority("issuing", 1000), edwards, root)
	good := issue(t, usual, key, issuer)
	largeRoot := issue(t, authority("root", 3650), onCurve(elliptic.P521()), nil)
	withUsage := func(usage x509.KeyUsage) *issued {
		template := usual
		template.KeyUsage = usage
		return issue(t, template, key, issuer)
	}

	for _, c := range []struct {
		name  string
		chain []*issued
		want  codebook.Key
	}{
		{"usual", []*issued{good, issuer}, ""},
		{"with its root", []*issued{good, issuer, root}, ""},
		{"self-signed", []*issued{issue(t, usual, key, nil)}, ""},
		{"old and new issuer", []*issued{good, expired, issuer}, ""},
		{"new and old issuer", []*issued{good, issuer, expired}, ""},
		{"Ed25519", []*issued{issue(t, usual, edwards, issuer), issuer}, "algorithm"},
		{"P-521", []*issued{issue(t, usual, onCurve(elliptic.P521()), issuer), issuer}, "algorithm"},
		{"root with P-521", []*issued{issue(t, usual, key, largeRoot), largeRoot}, ""},
		{"self-signed with P-521", []*issued{issue(t, usual, largeRoot.key, nil)}, "algorithm"},
		{"may sign", []*issued{withUsage(x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment), issuer}, ""},
		{"may not sign", []*issued{withUsage(x509.KeyUsageKeyEncipherment), issuer}, "use"},
		{"issuer with Ed25519", []*issued{issue(t, usual, key, edwardsIssuer), edwardsIssuer}, "algorithm"},
		{"expired issuer", []*issued{good, expired}, "issuer"},
		{"no chain", []*issued{good}, "chain"},
		{"root instead of the issuer", []*issued{good, root}, "chain"},
		{"no use", []*issued{issue(t, server(90), key, issuer), issuer}, "use"},
		{"for clients", []*issued{issue(t, server(90, x509.ExtKeyUsageClientAuth), key, issuer), issuer}, "use"},
		{"824 days", []*issued{issue(t, server(824, x509.ExtKeyUsageServerAuth), key, issuer), issuer}, ""},
		{"826 days", []*issued{issue(t, server(826, x509.ExtKeyUsageServerAuth), key, issuer), issuer}, "life"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var chain []byte
			for _, x := range c.chain {
				chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: x.Raw})...)
			}
			dir := t.TempDir()
			settings := &config{host: "desk.example", certificate: filepath.Join(dir, "crt"), key: filepath.Join(dir, "key")}
			private, err := x509.MarshalPKCS8PrivateKey(c.chain[0].key)
			if err := errors.Join(err, os.WriteFile(settings.certificate, chain, 0o600),
				os.WriteFile(settings.key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600)); err != nil {
				t.Fatal(err)
			}
			var want []codebook.Key
			if c.want != "" {
				want = append(want, "mobile."+"certificate-"+c.want)
			}
			p, reports := newPort(settings, func() time.Time { return now }, nil), 0
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 3*retryPause)
				defer cancel()
				p.reloadLoop(ctx, func(error) { reports++ })
			})
			if h := p.health(); !slices.Equal(h.Doubts, want) || h.Fault != nil || reports != len(want) {
				t.Errorf("%+v after %d reports, want %v", h, reports, want)
			}
			if served, err := p.currentCertificate(nil); err != nil || !served.Leaf.Equal(c.chain[0].Certificate) {
				t.Errorf("it is not served: %v", err)
			}
		})
	}
}

// Promise: a chain works in any order. A file in another form is refused with what it holds.
func TestCertificateFilesAsPeopleHaveThem(t *testing.T) {
	now := time.Now()
	newKey := func(seed byte) crypto.Signer {
		return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	}
	block := func(kind string, raw []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: raw}))
	}
	root := issue(t, x509.Certificate{Subject: pkix.Name{CommonName: "root"}}, newKey(1), nil)
	desk := issue(t, x509.Certificate{DNSNames: []string{"desk.example"}, NotAfter: now.Add(time.Hour)}, newKey(2), root)
	private, err := x509.MarshalPKCS8PrivateKey(desk.key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, issuer, key := block("CERTIFICATE", desk.Raw), block("CERTIFICATE", root.Raw), block("PRIVATE KEY", private)
	for name, c := range map[string]struct{ chain, key, cause string }{
		"issuer first":    {issuer + leaf, key, ""},
		"all in one":      {key + issuer + leaf, key + issuer + leaf, ""},
		"from Windows":    {"\ufeff" + strings.ReplaceAll(leaf+issuer, "\n", "\r\n"), key, ""},
		"joined by cat":   {strings.TrimSpace(leaf) + issuer, key, ""},
		"only the issuer": {issuer, key, "none of the certificates"},
		"DER":             {string(desk.Raw), key, "DER"},
		"PKCS #7":         {block("PKCS7", desk.Raw), key, `only ["PKCS7"]`},
		"swapped":         {key, leaf, `only ["PRIVATE KEY"]`},
		"no key":          {leaf, leaf, "no private key"},
		"encrypted key":   {leaf, block("ENCRYPTED PRIVATE KEY", []byte("sealed")), "is encrypted"},
		"empty":           {"", key, "no certificate"},
	} {
		dir := t.TempDir()
		settings := &config{host: "desk.example", certificate: filepath.Join(dir, "crt"), key: filepath.Join(dir, "key")}
		if err := errors.Join(os.WriteFile(settings.certificate, []byte(c.chain), 0o600),
			os.WriteFile(settings.key, []byte(c.key), 0o600)); err != nil {
			t.Fatal(err)
		}
		got, err := newPort(settings, func() time.Time { return now }, nil).loadCertificate()
		if (err != nil) != (c.cause != "") || err != nil && !strings.Contains(err.Error(), c.cause) {
			t.Errorf("%s: %v, want %q", name, err, c.cause)
		} else if err == nil && !slices.EqualFunc(got.Certificate, [][]byte{desk.Raw, root.Raw}, bytes.Equal) {
			t.Errorf("%s: the chain is not the desk's certificate and then its issuer", name)
		}
	}
}
