package mobile

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/protocol/webauthncose"

	"example.org/hotline/ops/officer"
)

// encode spells bytes as WebAuthn does.
var encode = base64.RawURLEncoding.EncodeToString

// algorithms are those that a new passkey may use, the preferred one first.
var algorithms = []protocol.CredentialParameter{
	{Type: protocol.PublicKeyCredentialType, Algorithm: webauthncose.AlgES256},
	{Type: protocol.PublicKeyCredentialType, Algorithm: webauthncose.AlgEdDSA},
	{Type: protocol.PublicKeyCredentialType, Algorithm: webauthncose.AlgRS256},
}

// creation is what the page needs to make a passkey.
type creation struct {
	User       string                         `json:"user"`
	Name       string                         `json:"name"`
	Algorithms []protocol.CredentialParameter `json:"algorithms"`
	Paired     []string                       `json:"paired"` // passkeys that must not be replaced
}

// newCreation gives an officer the same user id each time, so that a telephone which is paired
// again replaces its removed passkey, and does not offer both.
func newCreation(s *officer.Session, l *List) *creation {
	user := sha256.Sum256([]byte(s.Settings.Pin.String() + s.Self.Name))
	c := &creation{User: encode(user[:]), Name: s.Self.Name + " · " + s.Settings.Instrument(),
		Algorithms: algorithms, Paired: []string{}}
	for _, t := range l.Paired() {
		c.Paired = append(c.Paired, t.ID)
	}
	return c
}

// verifyCreation returns the telephone of a passkey that was made for this site and challenge,
// with its user verified. Any make of telephone will do, so no attestation is demanded.
func verifyCreation(ctx context.Context, c *config, challenge string, answer json.RawMessage) (*Telephone, error) {
	made, err := protocol.ParseCredentialCreationResponseBytes(answer)
	if err != nil {
		return nil, errPasskey
	}
	const crossOrigin, userVerified, userPresent = false, true, true
	if _, err := made.Verify(ctx, challenge, c.host, []string{c.origin}, nil, nil, protocol.TopOriginExplicitVerificationMode,
		crossOrigin, userVerified, userPresent, nil, algorithms, protocol.AttestationPolicy{},
		protocol.SignaturePolicy{}); err != nil {
		return nil, errPasskey
	}
	data := &made.Response.AttestationObject.AuthData
	return &Telephone{ID: encode(made.RawID), PublicKey: data.AttData.CredentialPublicKey,
		Synced: data.Flags.HasBackupEligible()}, nil
}

// verifyAssertion returns the paired telephone that has signed a challenge for this site, with its
// user verified. All failures look alike to the caller.
func verifyAssertion(c *config, l *List, challenge string, answer json.RawMessage) (*Telephone, error) {
	assertion, err := protocol.ParseCredentialRequestResponseBytes(answer)
	if err != nil {
		return nil, errPasskey
	}
	t := l.findPaired(encode(assertion.RawID))
	if t == nil {
		return nil, errPasskey
	}
	const crossOrigin, userVerified, userPresent = false, true, true
	if err := assertion.Verify(challenge, c.host, "", []string{c.origin}, nil, nil, protocol.TopOriginExplicitVerificationMode,
		crossOrigin, userVerified, userPresent, t.PublicKey, protocol.SignaturePolicy{}); err != nil {
		return nil, errPasskey
	}
	return t, nil
}
