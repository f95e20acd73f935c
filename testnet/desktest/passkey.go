package desktest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// The flags of WebAuthn's authenticator data.
const (
	UserPresent    = 0x01
	UserVerified   = 0x04
	withCredential = 0x40
)

// Passkey is a telephone's passkey in software.
type Passkey struct {
	ID  []byte
	Key ed25519.PrivateKey
	// What the passkey signs. Tests change these.
	Origin string
	Flags  byte
}

// NewPasskey returns a passkey for a site.
func NewPasskey(s *MobileSite) Passkey {
	seed := sha256.Sum256([]byte(rand.Text()))
	return Passkey{ID: []byte(rand.Text()), Key: ed25519.NewKeyFromSeed(seed[:]), Origin: s.Address,
		Flags: UserPresent | UserVerified}
}

// Object is a JSON object that the script of the page sends.
type Object = map[string]any

var base64url = base64.RawURLEncoding.EncodeToString

// COSEKey returns the public key as WebAuthn encodes it.
func (p *Passkey) COSEKey() []byte {
	return hotline.MustMarshal(map[int]any{1: 1, 3: -8, -1: 6, -2: []byte(p.Key.Public().(ed25519.PublicKey))})
}

// ceremony returns the client data and the authenticator data of WebAuthn.
func (p *Passkey) ceremony(kind, challenge string, flags byte) (client, authenticator []byte) {
	client = fmt.Appendf(nil, `{"type":%q,"challenge":%q,"origin":%q}`, kind, challenge, p.Origin)
	host := sha256.Sum256([]byte(MobileHost))
	return client, append(host[:], flags, 0, 0, 0, 0)
}

func (p *Passkey) credential(response Object) Object {
	return Object{"id": base64url(p.ID), "rawId": base64url(p.ID), "type": "public-key", "response": response}
}

// Create returns the answer to the challenge of a pairing.
func (p *Passkey) Create(challenge string) Object {
	client, data := p.ceremony("webauthn.create", challenge, p.Flags|withCredential)
	data = slices.Concat(data, make([]byte, 16), []byte{0, byte(len(p.ID))}, p.ID, p.COSEKey())
	return p.credential(Object{"clientDataJSON": base64url(client),
		"attestationObject": base64url(hotline.MustMarshal(Object{"fmt": "none", "attStmt": Object{}, "authData": data}))})
}

// Assert returns the body of a call that answers a challenge.
func (p *Passkey) Assert(challenge string) Object {
	client, data := p.ceremony("webauthn.get", challenge, p.Flags)
	sum := sha256.Sum256(client)
	return Object{"challenge": challenge, "answer": p.credential(Object{"clientDataJSON": base64url(client),
		"authenticatorData": base64url(data), "signature": base64url(ed25519.Sign(p.Key, slices.Concat(data, sum[:])))})}
}
