package hotline

import (
	"crypto/sha256"
	"fmt"

	"example.org/hotline/crypto/keys"
)

// DomainHitReceipt separates the service key's signature of a receipt for hits from its other
// signatures.
const DomainHitReceipt = "hotline/hit-receipt"

// Limits of a receipt for hits: its size in bytes, and the number of hits in it.
const (
	MaxHitReceipt = 16 << 10
	MaxHitsAtOnce = 128
)

// HitReceipt proves that a quorum of a party's group has committed hits to its triage queue. It
// promises nothing more: a hit is not logged until an officer adopts it (SPEC §4.1).
type HitReceipt struct {
	Party      Party  `cbor:"1,keyasint" json:"party"`
	Convention ID     `cbor:"2,keyasint" json:"convention"`
	Node       string `cbor:"3,keyasint" json:"node"`
	From       string `cbor:"4,keyasint" json:"from"` // role name of the reporter
	// identifiers (Hit.Key) of the submitted hits that are in the triage queue, in submission order
	Keys   []string `cbor:"5,keyasint" json:"keys"`
	Digest [32]byte `cbor:"6,keyasint" json:"digest"` // HitsDigest of the hits as submitted
	// Time is when the receipt was made, by the node's clock.
	Time Time `cbor:"7,keyasint" json:"time"`
}

type signedHitReceipt struct {
	Receipt   HitReceipt `cbor:"1,keyasint"`
	Signature []byte     `cbor:"2,keyasint"`
}

func (r *HitReceipt) signedMessage() []byte {
	return MustMarshal([]any{DomainHitReceipt, uint64(Protocol), *r})
}

// HitsDigest returns the SHA-256 of the encoded list of hits, as the reporter submits them.
func HitsDigest(hits []Hit) [32]byte { return sha256.Sum256(MustMarshal(hits)) }

// SignHitReceipt signs r with the group's service key and encodes it. The result proves to the
// reporter that its hits reached the triage queue.
func SignHitReceipt(r *HitReceipt, service keys.Signer) ([]byte, error) {
	sig, err := service.Sign(r.signedMessage())
	if err != nil {
		return nil, fmt.Errorf("receipt for hits: %w", err)
	}
	return Marshal(signedHitReceipt{*r, sig})
}

// OpenHitReceipt decodes a receipt for hits and verifies the service key's signature. The error has
// CodeMalformed, CodeTooLarge or CodeBadSignature.
func OpenHitReceipt(raw []byte, service keys.Public) (*HitReceipt, error) {
	var s signedHitReceipt
	if err := Unmarshal(raw, &s, MaxHitReceipt); err != nil {
		return nil, err
	}
	r := &s.Receipt
	if !r.Party.Valid() || len(r.Keys) == 0 || len(r.Keys) > MaxHitsAtOnce || r.Time <= 0 {
		return nil, Refuse(CodeMalformed, "receipt for hits: a field is out of range")
	}
	for _, key := range r.Keys {
		if !isLowerHex(key, HitKeyLength) {
			return nil, Refuse(CodeMalformed, "receipt for hits: %q is no key of a hit", truncateHitName(key))
		}
	}
	if err := service.Verify(r.signedMessage(), s.Signature); err != nil {
		return nil, Refuse(CodeBadSignature, "receipt for hits: the service key has not signed it")
	}
	return r, nil
}
