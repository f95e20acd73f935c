package main

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/hpke"
	"encoding/hex"
	"math/big"
	"slices"
	"strings"

	"filippo.io/edwards25519"
	"filippo.io/mldsa"
)

// The algorithms of CORE §5.
const (
	algEd25519 = -19
	algES256   = -7
	algMLDSA   = -48
	algXWing   = 25722
)

type publicKey struct {
	Alg   int
	Bytes []byte
}

func (k publicKey) id() hash { return digest(encode(k)) }

func (k publicKey) MarshalCBOR() ([]byte, error) { return array(k.Alg, k.Bytes), nil }

func (k *publicKey) UnmarshalCBOR(raw []byte) error { return unpack(raw, &k.Alg, &k.Bytes) }

// UnmarshalText reads a key as TOML files hold it (CORE §5.6).
func (k *publicKey) UnmarshalText(s []byte) error {
	raw, err := hex.DecodeString(string(s))
	if err != nil {
		return err
	}
	return decode(raw, k)
}

// is reports whether k is a valid key of that algorithm (CORE §5).
func (k publicKey) is(alg int) bool {
	if k.Alg != alg {
		return false
	}
	switch alg {
	case algEd25519:
		p, err := new(edwards25519.Point).SetBytes(k.Bytes)
		return err == nil && bytes.Equal(p.Bytes(), k.Bytes) &&
			p.MultByCofactor(p).Equal(edwards25519.NewIdentityPoint()) == 0
	case algES256:
		x, _ := elliptic.UnmarshalCompressed(elliptic.P256(), k.Bytes)
		return x != nil
	case algMLDSA:
		return len(k.Bytes) == mldsa.MLDSA44().PublicKeySize()
	}
	_, err := hpke.MLKEM768X25519().NewPublicKey(k.Bytes)
	return err == nil
}

func (k publicKey) signsStatements() bool { return k.is(algEd25519) || k.is(algES256) }

func (k publicKey) verify(message, sig []byte) bool {
	switch k.Alg {
	case algEd25519:
		return len(k.Bytes) == ed25519.PublicKeySize && ed25519.Verify(k.Bytes, message, sig)
	case algES256:
		return len(sig) == 64 && verifyES256(k.Bytes, digest(message), sig)
	case algMLDSA:
		key, err := mldsa.NewPublicKey(mldsa.MLDSA44(), k.Bytes)
		return err == nil && mldsa.Verify(key, message, sig, nil) == nil
	}
	return false
}

// verifyES256 takes only the lower s, so that a signature has one form (CORE §3.1 rule 4).
func verifyES256(key []byte, sum hash, sig []byte) bool {
	curve := elliptic.P256()
	x, y := elliptic.UnmarshalCompressed(curve, key)
	if x == nil {
		return false
	}
	point := slices.Concat([]byte{4}, x.FillBytes(make([]byte, 32)), y.FillBytes(make([]byte, 32)))
	public, err := ecdsa.ParseUncompressedPublicKey(curve, point)
	r, s := new(big.Int).SetBytes(sig[:32]), new(big.Int).SetBytes(sig[32:])
	return err == nil && s.Cmp(new(big.Int).Rsh(curve.Params().N, 1)) <= 0 &&
		ecdsa.Verify(public, sum[:], r, s)
}

// fingerprint is what people read to each other (CORE §5.6).
func (k publicKey) fingerprint() string {
	const alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	id := k.id()
	var groups []string
	for half := range 2 {
		var s [20]byte
		for i := range 95 {
			bit := half*95 + i
			s[i/5] = s[i/5]<<1 | id[bit/8]>>(7-bit%8)&1
		}
		var c byte
		for i := 18; i >= 0; i-- {
			if c = (c ^ s[i]) << 1; c >= 32 {
				c ^= 37
			}
		}
		s[19] = c ^ byte(half+1)
		for i := range s {
			s[i] = alphabet[s[i]]
		}
		groups = append(groups, string(s[:5]), string(s[5:10]), string(s[10:15]), string(s[15:]))
	}
	return strings.Join(groups, " ")
}

type signer interface {
	public() publicKey
	sign(message []byte) []byte
}

// Private keys are kept as seeds.
type (
	edSeed  [32]byte
	pqSeed  [32]byte
	kemSeed [32]byte
)

func (s edSeed) key() ed25519.PrivateKey { return ed25519.NewKeyFromSeed(s[:]) }
func (s edSeed) public() publicKey       { return publicKey{Alg: algEd25519, Bytes: s.key()[32:]} }
func (s edSeed) sign(m []byte) []byte    { return ed25519.Sign(s.key(), m) }

func (s pqSeed) key() *mldsa.PrivateKey { return must(mldsa.NewPrivateKey(mldsa.MLDSA44(), s[:])) }
func (s pqSeed) sign(m []byte) []byte   { return must(s.key().Sign(nil, m, &mldsa.Options{})) }
func (s pqSeed) public() publicKey {
	return publicKey{Alg: algMLDSA, Bytes: s.key().PublicKey().Bytes()}
}

func (s kemSeed) key() hpke.PrivateKey { return must(hpke.MLKEM768X25519().NewPrivateKey(s[:])) }
func (s kemSeed) public() publicKey {
	return publicKey{Alg: algXWing, Bytes: s.key().PublicKey().Bytes()}
}

// An identity holds every key of a party. A real party keeps the root key offline, and the
// officers' keys with the officers (CORE §1).
type identity struct {
	Party                             string
	Root, Log, Service, Witness, Node edSeed
	Liaison, Operator, Releaser       edSeed
	WitnessPQ                         pqSeed
	Sealing                           kemSeed
}

func newIdentity(party string) *identity {
	seed := func() [32]byte { return [32]byte(random(32)) }
	return &identity{
		Party: party, Root: seed(), Log: seed(), Service: seed(), Witness: seed(), Node: seed(),
		Liaison: seed(), Operator: seed(), Releaser: seed(), WitnessPQ: seed(), Sealing: seed(),
	}
}

func (me *identity) nodeName() string { return me.Party + "-1" }
