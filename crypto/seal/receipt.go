package seal

import (
	"fmt"
	"math"
	"math/bits"

	"example.org/hotline/crypto/keys"
)

const (
	// ClaimsLabel is the private label of the claims in a receipt's protected header.
	ClaimsLabel = -70002

	tagSign1          = 18           // CBOR tag of COSE_Sign1 (RFC 9052 section 4.2)
	contextSignature1 = "Signature1" // signature context of COSE_Sign1 (RFC 9052 section 4.4)

	// Labels and values of RFC 9942.
	labelVDS       = 395 // protected header label for the verifiable data structure
	labelVDP       = 396 // unprotected header label for the proofs
	vdsRFC9162     = 1   // identifies the RFC9162_SHA256 Merkle tree
	proofInclusion = -1

	hashSize = 32

	// MaxPath is the longest inclusion path, that of a tree of 2^63-1 leaves.
	MaxPath = 63
)

// InclusionProof proves that a leaf is at Index in the tree of Size leaves (RFC 9162 section
// 2.1.3). Path is empty for a tree of one leaf.
type InclusionProof struct {
	Size, Index uint64
	Path        [][32]byte
}

// Receipt is a parsed COSE Receipt (RFC 9942). Raw, Claims and Signature are parts of the parsed
// bytes and may not be changed.
//
// The signature covers Claims and the root, but not Proof, and one path can fit several sizes. So
// compute the root from the leaf and Proof, and compare Proof.Size and Proof.Index with the claims.
type Receipt struct {
	Raw       []byte
	Claims    []byte // the encoded claims map
	Proof     InclusionProof
	Algorithm keys.Algorithm
	Signature []byte

	protected []byte
}

// checkPathLength requires the index to be inside the tree, and the path to have the right length
// for both (RFC 9162 section 2.1.3.1).
func (p InclusionProof) checkPathLength() error {
	if p.Size == 0 || p.Size > math.MaxInt64 || p.Index >= p.Size {
		return malformedError("index is not inside the tree")
	}
	if len(p.Path) != inclusionPathLength(p.Index, p.Size) {
		return malformedError("the path has the wrong length for its index and size")
	}
	return nil
}

// inclusionPathLength returns the number of hashes in an inclusion proof: one for each level below
// the node where the paths of this leaf and the last leaf meet, and one for each left sibling above
// it.
func inclusionPathLength(index, size uint64) int {
	inner := bits.Len64(index ^ (size - 1))
	return inner + bits.OnesCount64(index>>inner)
}

// SignReceipt returns a COSE Receipt: a COSE_Sign1 (tag 18) with the protected header {1: alg, 395:
// 1, ClaimsLabel: claims}, the proof in the unprotected header {396: {-1: [bstr .cbor [size, index,
// path]]}}, and a detached payload, the root of the tree of proof.Size leaves. claims is an encoded
// deterministic map that is not empty. With a deterministic signer, equal arguments give equal
// bytes.
func SignReceipt(claims []byte, root [32]byte, proof InclusionProof, aad []byte, s keys.Signer) ([]byte, error) {
	if err := checkCanonicalMap(claims, "claims"); err != nil {
		return nil, err
	}
	if err := proof.checkPathLength(); err != nil {
		return nil, fmt.Errorf("inclusion proof: %w", err)
	}
	alg := s.Public().Algorithm()
	if !alg.Valid() {
		return nil, fmt.Errorf("%w: zero key", ErrSigners)
	}
	protected := append(appendReceiptPrefix(make([]byte, 0, 32+len(claims)), alg), claims...)
	tbs := newSigStructure(contextSignature1, protected, aad, root[:])
	sig, err := signAndVerify("sign receipt", s, tbs.encode(""))
	if err != nil {
		return nil, err
	}
	return encodeReceipt(protected, proof, sig), nil
}

func encodeReceipt(protected []byte, proof InclusionProof, sig []byte) []byte {
	encoded := encodeProof(proof)
	b := make([]byte, 0, 32+3*headRoom+len(protected)+len(encoded)+len(sig))
	b = AppendHead(AppendHead(b, majorTag, tagSign1), majorArray, 4)
	b = appendBytes(b, protected)
	b = appendInt(AppendHead(b, majorMap, 1), labelVDP)
	b = appendInt(AppendHead(b, majorMap, 1), proofInclusion)
	b = appendBytes(AppendHead(b, majorArray, 1), encoded)
	b = AppendHead(b, majorSimple, simpleNull)
	return appendBytes(b, sig)
}

// appendReceiptPrefix appends the protected header of a receipt up to the claims.
func appendReceiptPrefix(b []byte, alg keys.Algorithm) []byte {
	b = appendInt(appendInt(AppendHead(b, majorMap, 3), 1), int64(alg))
	b = appendInt(appendInt(b, labelVDS), vdsRFC9162)
	return appendInt(b, ClaimsLabel)
}

func encodeProof(p InclusionProof) []byte {
	b := make([]byte, 0, 4*headRoom+len(p.Path)*(hashSize+2))
	b = AppendHead(b, majorArray, 3)
	b = AppendHead(b, majorUint, p.Size)
	b = AppendHead(b, majorUint, p.Index)
	b = AppendHead(b, majorArray, uint64(len(p.Path)))
	for i := range p.Path {
		b = appendBytes(b, p.Path[i][:])
	}
	return b
}

// ParseReceipt decodes a receipt of at most maxBytes, and verifies nothing. It accepts only results
// of SignReceipt: the same labels in the same order, one inclusion proof with a path of the right
// length, no payload, every length in its shortest form, and no byte after the end. The error wraps
// ErrMalformed or ErrTooLarge.
func ParseReceipt(raw []byte, maxBytes int) (*Receipt, error) {
	if len(raw) > maxBytes {
		return nil, fmt.Errorf("%w: receipt of %d bytes, at most %d", ErrTooLarge, len(raw), maxBytes)
	}
	receipt := &Receipt{Raw: raw}
	r := cborReader{b: raw}
	r.expectHead(majorTag, tagSign1, "tag 18 (COSE_Sign1)")
	r.expectHead(majorArray, 4, "an array of 4")
	receipt.protected = r.readString(majorBytes, "the protected header as bytes")
	r.keepFirstError(receipt.parseProtectedHeader())
	proof, err := parseProof(r.readProofHeader())
	r.keepFirstError(err)
	receipt.Proof = proof
	r.expectHead(majorSimple, simpleNull, "a detached payload (null)")
	receipt.Signature = r.readSignatureBytes(receipt.Algorithm)
	if err := r.finish(); err != nil {
		return nil, err
	}
	return receipt, nil
}

func (receipt *Receipt) parseProtectedHeader() error {
	var space [32]byte
	for _, alg := range [...]keys.Algorithm{keys.Ed25519, keys.ES256, keys.MLDSA44} {
		prefix := appendReceiptPrefix(space[:0], alg)
		if len(receipt.protected) > len(prefix) && string(receipt.protected[:len(prefix)]) == string(prefix) {
			receipt.Algorithm = alg
			receipt.Claims = receipt.protected[len(prefix):]
			return checkCanonicalMap(receipt.Claims, "claims")
		}
	}
	return malformedError("a receipt's protected header is not {1: alg, 395: 1, -70002: claims} with a known algorithm")
}

// readProofHeader reads the unprotected header {396: {-1: [bstr]}}.
func (r *cborReader) readProofHeader() []byte {
	const want = "the unprotected header {396: {-1: [proof]}}"
	r.expectHead(majorMap, 1, want)
	r.expectHead(majorUint, labelVDP, want)
	r.expectHead(majorMap, 1, want)
	r.expectHead(majorNint, -1-proofInclusion, want) // CBOR writes a negative n as -1-n
	r.expectHead(majorArray, 1, want)
	return r.readString(majorBytes, want)
}

func parseProof(b []byte) (InclusionProof, error) {
	const want = "a proof [size, index, path]"
	var p InclusionProof
	r := cborReader{b: b}
	r.expectHead(majorArray, 3, want)
	p.Size = r.readArgument(majorUint, want)
	p.Index = r.readArgument(majorUint, want)
	p.Path = make([][32]byte, r.readArrayLen(0, MaxPath, want))
	for i := range p.Path {
		hash := r.readString(majorBytes, want)
		if len(hash) != hashSize {
			r.fail("a hash of the path does not have 32 bytes")
		}
		copy(p.Path[i][:], hash)
	}
	if err := r.finish(); err != nil {
		return p, err
	}
	return p, p.checkPathLength()
}

// Verify checks the signature over the claims, root and aad. Compute root from the leaf and Proof.
// The error wraps ErrSigners if the key has another algorithm, else keys.ErrSignature.
func (receipt *Receipt) Verify(root [32]byte, aad []byte, key keys.Public) error {
	if key.Algorithm() != receipt.Algorithm || key.IsZero() {
		return fmt.Errorf("%w: the receipt is signed with %s, the key is %s", ErrSigners, receipt.Algorithm,
			key.Algorithm())
	}
	tbs := newSigStructure(contextSignature1, receipt.protected, aad, root[:])
	defer tbs.releaseBuffer()
	if err := key.Verify(tbs.encode(""), receipt.Signature); err != nil {
		return fmt.Errorf("receipt: %w", err)
	}
	return nil
}
