package desk

import (
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// BodiesRequest requests statements with their opened bodies, newest first, for the search index on
// an officer's machine (SPEC §12.3), or for a program that copies the log.
type BodiesRequest struct {
	Kinds []hotline.Kind `cbor:"1,keyasint"`
	From  uint64         `cbor:"2,keyasint,omitempty"` // only entries from this index on
	// Before limits the answer to entries below this index; 0 starts at the newest.
	Before uint64 `cbor:"3,keyasint,omitempty"`
}

// BodiesView is one page of the answer to a BodiesRequest. It may be empty and still not the last.
type BodiesView struct {
	Items []BodyView `cbor:"1,keyasint,omitempty"`
	// Before is the cursor for the next request, or 0 on the last page.
	Before uint64 `cbor:"2,keyasint,omitempty"`
}

// BodyView is a statement in the log. Body and Blind are as in ShowView.
type BodyView struct {
	Index uint64       `cbor:"1,keyasint"`
	Time  hotline.Time `cbor:"2,keyasint"`
	Raw   []byte       `cbor:"3,keyasint"`
	Body  []byte       `cbor:"4,keyasint,omitempty"`
	Blind []byte       `cbor:"5,keyasint,omitempty"`
}

// CacheKeyRequest requests the key of the officer's search cache.
type CacheKeyRequest struct {
	// Earlier asks instead for the key that went with an earlier signing key of the same officer.
	Earlier *keys.ID `cbor:"1,keyasint,omitempty"`
}

// CacheKeyView holds the 32-byte key of one officer's search cache.
type CacheKeyView struct {
	Key []byte `cbor:"1,keyasint"`
}
