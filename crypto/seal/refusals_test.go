package seal

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/keys"
)

// refusals holds, for each input, the error that it got and the one that it must get.
type refusals map[string]struct{ got, want error }

func expectErrors(t *testing.T, rows refusals) {
	t.Helper()
	for name, row := range rows {
		if !errors.Is(row.got, row.want) {
			t.Errorf("%s: got %v, want %v", name, row.got, row.want)
		}
	}
}

// Promise: a signature has a known algorithm and that algorithm's length. An unknown algorithm has
// no length, which must not make an empty signature fit.
func TestSignatureRefusals(t *testing.T) {
	parse := func(header string, size int) error {
		signature := []any{[]byte(header), map[int]int{}, make([]byte, size)}
		_, err := Parse(mustEncodeTag(t, cbor.Tag{Number: tagSign,
			Content: []any{testHeader, map[int]int{}, testPayload, []any{signature}}}), testMax)
		return err
	}
	raw, _ := mustSign(t, mustKey(t, keys.Ed25519, 1))
	add := func(s keys.Signer) error {
		_, err := AddSignature(raw, testAAD, s)
		return err
	}
	ed25519, second := encodeAlgorithmHeader(keys.Ed25519), mustKey(t, keys.Ed25519, 2)
	expectErrors(t, refusals{
		"a sound signature":              {parse(ed25519, 64), nil},
		"a short signature":              {parse(ed25519, 63), ErrMalformed},
		"an unknown algorithm":           {parse("\xa1\x01\x27", 64), ErrMalformed},
		"that, with an empty signature":  {parse("\xa1\x01\x27", 0), ErrMalformed},
		"neither algorithm nor bytes":    {parse("", 0), ErrMalformed},
		"a second signer":                {add(second), nil},
		"a second signer without a key":  {add(new(keys.Private)), ErrSigners},
		"a second signer that fails":     {add(badSigner{public: second.Public(), err: io.EOF}), io.EOF},
		"a second signer that is faulty": {add(badSigner{public: second.Public(), sig: make([]byte, 64)}), keys.ErrSignature},
		"no receipt, and no key":         {new(Receipt).Verify([32]byte{}, nil, keys.Public{}), ErrSigners},
	})
}

// Promise: each part of a sealed body has its one type and size, whether or not the reader has a
// key. The error of a body says whether its key or its form is at fault.
func TestSealedBodyRefusals(t *testing.T) {
	id, sealedKey := make([]byte, len(keys.ID{})), make([]byte, sealedKeySize)
	sound := []any{"XA", id, sealedKey}
	parse := func(padded int, addressees ...[]any) error {
		_, err := Recipients(mustEncode(t, map[int]any{1: make([]byte, padded+gcmTag), 2: addressees}))
		return err
	}
	key := mustSealing(t, 1)
	payload, commitment := mustSeal(t, []byte("text"), key)
	_, _, otherContext := OpenBody(payload, []byte("another context"), commitment, key)
	expectErrors(t, refusals{
		"a sound body":           {parse(minPadded, sound), nil},
		"below the size classes": {parse(minPadded/2, sound), ErrMalformed},
		"between size classes":   {parse(minPadded+1, sound), ErrMalformed},
		"above the size classes": {parse(maxPadded+stepPadded, sound), ErrMalformed},
		"no party":               {parse(minPadded, []any{"", id, sealedKey}), ErrMalformed},
		"a long party":           {parse(minPadded, []any{strings.Repeat("X", MaxParty+1), id, sealedKey}), ErrMalformed},
		"a party in bytes":       {parse(minPadded, []any{[]byte("XA"), id, sealedKey}), ErrMalformed},
		"a short key id":         {parse(minPadded, []any{"XA", id[1:], sealedKey}), ErrMalformed},
		"a short sealed key":     {parse(minPadded, []any{"XA", id, sealedKey[1:]}), ErrMalformed},
		"no sealed key":          {parse(minPadded, sound[:2]), ErrMalformed},
		"another context":        {otherContext, keys.ErrOpen},
	})
}

// Promise: an array beyond the limits is refused, and not skipped unread. Each hash of a path has
// its full length.
func TestArrayRefusals(t *testing.T) {
	header := func(value string) error { return checkCanonicalMap([]byte("\xa1\x01"+value), "header") }
	proof := func(hashLength int) error {
		_, err := parseProof(mustEncode(t, []any{2, 0, [][]byte{make([]byte, hashLength)}}))
		return err
	}
	expectErrors(t, refusals{
		"the deepest array":      {header(strings.Repeat("\x81", MaxNesting-2) + "\x80"), nil},
		"a deeper, empty array":  {header(strings.Repeat("\x81", MaxNesting-1) + "\x80"), ErrMalformed},
		"the head of a long one": {header(string(AppendHead(nil, majorArray, MaxElements+1))), ErrMalformed},
		"a hash":                 {proof(hashSize), nil},
		"a short hash":           {proof(hashSize - 1), ErrMalformed},
		"a long hash":            {proof(hashSize + 1), ErrMalformed},
	})
}
