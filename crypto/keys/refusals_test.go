package keys

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A refusal is the error that an input got, and the one that it must get.
type refusal struct{ got, want error }

type refusals map[string]refusal

func expectErrors(t *testing.T, rows refusals) {
	t.Helper()
	for name, row := range rows {
		if !errors.Is(row.got, row.want) {
			t.Errorf("%s: got %v, want %v", name, row.got, row.want)
		}
	}
}

func second[T any](_ T, err error) error { return err }

// Promise: a key has one length and one encoding, in bytes, in text and in a certificate.
func TestPublicKeyRefusals(t *testing.T) {
	rows := refusals{}
	signing, sealing := mustKey(t, Ed25519, 1).Public(), mustSealing(t).Public()
	id := signing.ID()
	for name, c := range map[string]struct {
		bytes []byte
		read  func([]byte) error
	}{
		"id":          {id[:], new(ID).UnmarshalText},
		"signing key": {signing.Bytes(), new(Public).UnmarshalText},
		"sealing key": {sealing.Bytes(), new(SealingPublic).UnmarshalText},
	} {
		text := string(encodeHex(c.bytes))
		rows[name] = refusal{c.read([]byte(text)), nil}
		for _, bad := range []string{"", text[2:], text[:len(text)-1], text + "0", text + "00", text + "\n",
			" " + text, "0x" + text, strings.ToUpper(text)} {
			rows[name+" "+bad] = refusal{c.read([]byte(bad)), ErrKey}
		}
	}
	for _, alg := range algorithms {
		raw := mustKey(t, alg, 1).Public().Raw()
		rows[alg.String()+", empty"] = refusal{second(NewPublic(alg, nil)), ErrKey}
		rows[alg.String()+", short"] = refusal{second(NewPublic(alg, raw[1:])), ErrKey}
		rows[alg.String()+", long"] = refusal{second(NewPublic(alg, append(raw, 0))), ErrKey}
	}
	expectErrors(t, rows)

	peer := func(key crypto.PublicKey) error {
		return second(PeerKey(tls.ConnectionState{PeerCertificates: []*x509.Certificate{{PublicKey: key}}}))
	}
	point := func(curve elliptic.Curve, y *big.Int) *ecdsa.PublicKey {
		//lint:ignore SA1019 only the raw coordinates can make a point that is not on its curve
		return &ecdsa.PublicKey{Curve: curve, X: curve.Params().Gx, Y: y}
	}
	p256, p384 := elliptic.P256(), elliptic.P384()
	expectErrors(t, refusals{
		"a point of P-256":      {peer(point(p256, p256.Params().Gy)), nil},
		"a point beside P-256":  {peer(point(p256, big.NewInt(1))), ErrKey},
		"a point of P-384":      {peer(point(p384, p384.Params().Gy)), ErrKey},
		"an unknown kind":       {peer(nil), ErrAlgorithm},
		"a short sealing key":   {second(NewSealingPublic(sealing.Raw()[1:])), ErrKey},
		"unreduced ML-KEM part": {second(NewSealingPublic(bytes.Repeat([]byte{0xff}, sealingKeySize))), ErrKey},
	})
}

// Promise: a key file is refused for its form before any passphrase is tried, so that damage is not
// taken for a wrong passphrase.
func TestKeyFileRefusals(t *testing.T) {
	key := mustKey(t, Ed25519, 1)
	file := mustFile(t, key.Encrypt, PurposeLog)
	_, parts, err := parseKeyFile(file)
	if err != nil {
		t.Fatal(err)
	}
	inspect := func(file []byte) error {
		_, _, err := Inspect(file)
		return err
	}
	assemble := func(header, ciphertext []byte) error {
		body, err := cborEncode.Marshal(container{Header: header, Ciphertext: ciphertext})
		if err != nil {
			t.Fatal(err)
		}
		return inspect(pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: body}))
	}
	withPublic := func(public []byte) error {
		return inspect(reencode(t, file, func(h *keyFileHeader) { h.Public = public }))
	}
	wide := slices.Concat([]byte{0x98, parts.Header[0] & 31}, parts.Header[1:]) // the array's length in a further byte
	long := make([]byte, MaxPassphrase+1)
	expectErrors(t, refusals{
		"the file itself":          {assemble(parts.Header, parts.Ciphertext), nil},
		"a header that is cut":     {assemble(parts.Header[:len(parts.Header)-1], parts.Ciphertext), ErrFile},
		"a header with a tail":     {assemble(append(bytes.Clone(parts.Header), 0), parts.Ciphertext), ErrFile},
		"a header in a wider form": {assemble(wide, parts.Ciphertext), ErrFile},
		"a short seed":             {assemble(parts.Header, parts.Ciphertext[1:]), ErrFile},
		"a long seed":              {assemble(parts.Header, append(bytes.Clone(parts.Ciphertext), 0)), ErrFile},
		"no public key":            {withPublic([]byte{}), ErrFile},
		"half of a public key":     {withPublic(key.Public().Bytes()[:20]), ErrFile},
		"too long a passphrase":    {second(Decrypt(lockedAsBefore(t, key, long), long)), ErrDecrypt},
	})
}

// Promise: whoever loads a key or a secret learns why that failed.
func TestLoadingRefusals(t *testing.T) {
	dir := t.TempDir()
	missing, text, sealing := filepath.Join(dir, "missing"), filepath.Join(dir, "text"), filepath.Join(dir, "sealing")
	writeMode(t, text, "no key", 0o600)
	writeMode(t, sealing, string(mustFile(t, mustSealing(t).Encrypt, PurposeSealing)), 0o600)
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	interrupted := func(string) ([]byte, error) { return []byte("half of it"), io.EOF }
	expectErrors(t, refusals{
		"a sealing key":           {second(LoadSealing(sealing, PurposeSealing, pass)), nil},
		"another passphrase":      {second(LoadSealing(sealing, PurposeSealing, []byte("x"))), ErrDecrypt},
		"another purpose":         {second(LoadSealing(sealing, PurposeLog, pass)), ErrPurpose},
		"no sealing key":          {second(LoadSealing(missing, PurposeSealing, pass)), fs.ErrNotExist},
		"text for a key":          {second(Load(text, PurposeLog, pass)), ErrFile},
		"no file of a passphrase": {second(Passphrase("file:"+missing, nil)), fs.ErrNotExist},
		"an interrupted prompt":   {second(Passphrase("prompt", interrupted)), ErrPassphraseSource},
		"no file of a secret":     {second(ReadSecret("file:" + missing)), fs.ErrNotExist},
		"no credential":           {second(ReadSecret("credential:missing")), fs.ErrNotExist},
		"a copy over a file":      {linkOrCopyExclusive(missing, text, nil, 0o600), fs.ErrExist},
	})
	if _, err := readSecretFile(os.DevNull, false, maxSecret); err == nil {
		t.Error("a device was read as a secret")
	}
}

// failingSigner stands for a token that was pulled out.
type failingSigner struct{ Signer }

func (failingSigner) Sign([]byte) ([]byte, error) { return nil, io.ErrClosedPipe }

// Promise: TLS reports the error of a token, and does not call it a bad signature.
func TestTLSReportsAFailingToken(t *testing.T) {
	token := tlsSigner{signer: failingSigner{mustKey(t, ES256, 1)}}
	if _, err := token.SignMessage(nil, nil, crypto.SHA256); !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
}
