package mobile

import (
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/officer/board"
)

// passkey answers challenges for the site of a bed.
type passkey struct {
	id  string
	key ed25519.PrivateKey
}

// newPasskey returns a passkey, and its entry for the list of telephones.
func newPasskey(name string) (passkey, Telephone) {
	seed := sha256.Sum256([]byte(name))
	p := passkey{encode([]byte(name)), ed25519.NewKeyFromSeed(seed[:])}
	const coseEd25519 = "\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20"
	return p, Telephone{ID: p.id, PublicKey: append([]byte(coseEd25519), p.key.Public().(ed25519.PublicKey)...), Releases: true}
}

// answer returns a call that knows nothing yet but the passkey's answer.
func (p passkey) answer(token, challenge string) *call {
	const presentAndVerified = 0x05
	client := fmt.Appendf(nil, `{"type":"webauthn.get","challenge":%q,"origin":"https://desk.example"}`, challenge)
	host, sum := sha256.Sum256([]byte("desk.example")), sha256.Sum256(client)
	data := append(host[:], presentAndVerified, 0, 0, 0, 0)
	return &call{token: token, book: english().Book, Challenge: challenge, Answer: fmt.Appendf(nil,
		`{"type":"public-key","id":%q,"rawId":%[1]q,"response":{"clientDataJSON":%q,"authenticatorData":%q,"signature":%q}}`,
		p.id, encode(client), encode(data), encode(ed25519.Sign(p.key, slices.Concat(data, sum[:]))))}
}

// Promise: only the passkey that has opened a draft releases it, and its answer works once. The
// next screen no longer rings, and the desk lists each act.
func TestButtonNeedsItsOwnPasskey(t *testing.T) {
	b := newBed(t, "R1")
	own, first := newPasskey("own")
	other, second := newPasskey("other")
	b.must(b.site.telephones.write(&List{Telephones: []Telephone{first, second}}))
	b.desk.board.Rings = []board.Task{b.draftInquiry()}
	opened, err := b.site.open(t.Context(), own.answer("", b.site.access.newChallenge()))
	b.must(err)
	button := func() string { return b.site.access.findVisit(opened.Token).screen.offers[0].challenge }
	press := func(p passkey, challenge string, want error) *reply {
		t.Helper()
		r, err := b.site.inVisit(b.site.act)(t.Context(), p.answer(opened.Token, challenge))
		if !errors.Is(err, want) {
			t.Fatalf("%v, want %v", err, want)
		}
		return r
	}
	challenge := button()
	press(other, challenge, errPasskey)
	press(passkey{own.id, other.key}, challenge, errPasskey)
	if html := press(own, challenge, nil).HTML; strings.Contains(html, `id="rings"`) {
		t.Errorf("the draft still rings:\n%s", html)
	}
	press(own, challenge, errOldPage)
	press(own, button(), nil)
	if acts := b.site.Status().Telephones[0].Acts; len(b.node.signed) != 1 || len(acts) != 2 || acts[0].Kind != callDirector {
		t.Errorf("%d statements are signed, and the desk lists %v", len(b.node.signed), acts)
	}
}
