package seal

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
)

const (
	// MaxSignatures limits the signatures of one message.
	MaxSignatures = 256

	tagSign = 98 // CBOR tag of COSE_Sign (RFC 9052 section 4.1)

	contextSignature = "Signature" // signature context of COSE_Sign (RFC 9052 section 4.4)
)

var (
	// ErrSigners means that the keys do not fit the signatures: a wrong number or algorithm, a zero
	// key, or one key twice.
	ErrSigners = errors.New("signers do not fit the signatures")
	// ErrTooLarge means that an input is longer than its limit.
	ErrTooLarge = errors.New("larger than the limit")
)

// Message is a parsed COSE_Sign message. Its slices are parts of the parsed bytes, so neither may
// be changed.
type Message struct {
	Raw        []byte // the whole message as received
	Protected  []byte // the encoded header map
	Payload    []byte // the payload may be empty but is never nil
	Signatures []Signature
}

// Signature is one signature of a message, with the algorithm in its protected header. The message
// does not name the key.
type Signature struct {
	Algorithm keys.Algorithm
	Bytes     []byte
}

// Sign returns a COSE_Sign message (RFC 9052 section 4.1, tag 98) over protected, payload and aad,
// with one signature of each signer in order. protected is the encoded body header, a deterministic
// map that is not empty; aad (external_aad) is not sent. There are 1 to MaxSignatures signers with
// different keys. Sign verifies each signature of a signer that is not a keys.Private.
func Sign(protected, payload, aad []byte, signers ...keys.Signer) ([]byte, error) {
	if err := checkCanonicalMap(protected, "protected header"); err != nil {
		return nil, err
	}
	if len(signers) < 1 || len(signers) > MaxSignatures {
		return nil, fmt.Errorf("%w: %d signers, want 1 to %d", ErrSigners, len(signers), MaxSignatures)
	}
	public := make([]keys.Public, len(signers))
	for i, s := range signers {
		public[i] = s.Public()
	}
	if err := checkDistinctSigners(public); err != nil {
		return nil, err
	}
	tbs := newSigStructure(contextSignature, protected, aad, payload)
	signatures := make([]Signature, len(signers))
	for i, s := range signers {
		var err error
		if signatures[i], err = makeSignature(&tbs, s); err != nil {
			return nil, err
		}
	}
	return encodeMessage(protected, payload, signatures), nil
}

// AddSignature adds a signature over the same content and aad to a message. The message does not
// name its keys, so AddSignature cannot verify the present signatures. It refuses a repeated
// signature with ErrSigners; a second signature by the same key is a repetition only if its
// algorithm is deterministic.
func AddSignature(raw, aad []byte, s keys.Signer) ([]byte, error) {
	m, err := Parse(raw, len(raw))
	if err != nil {
		return nil, err
	}
	if len(m.Signatures) == MaxSignatures {
		return nil, fmt.Errorf("%w: there are %d signatures already", ErrSigners, MaxSignatures)
	}
	tbs := newSigStructure(contextSignature, m.Protected, aad, m.Payload)
	added, err := makeSignature(&tbs, s)
	if err != nil {
		return nil, err
	}
	for _, old := range m.Signatures {
		if old.Algorithm == added.Algorithm && bytes.Equal(old.Bytes, added.Bytes) {
			return nil, fmt.Errorf("%w: this key has signed already", ErrSigners)
		}
	}
	return encodeMessage(m.Protected, m.Payload, append(m.Signatures, added)), nil
}

func makeSignature(tbs *sigStructure, s keys.Signer) (Signature, error) {
	alg := s.Public().Algorithm()
	if !alg.Valid() {
		return Signature{}, fmt.Errorf("%w: zero key", ErrSigners)
	}
	sig, err := signAndVerify("sign", s, tbs.encode(encodeAlgorithmHeader(alg)))
	return Signature{Algorithm: alg, Bytes: sig}, err
}

// signAndVerify signs msg, and verifies the result if the signer is external and so may be faulty.
// errorPrefix begins the error of a signer that fails.
func signAndVerify(errorPrefix string, s keys.Signer, msg []byte) ([]byte, error) {
	sig, err := s.Sign(msg)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", errorPrefix, err)
	}
	if _, ours := s.(*keys.Private); !ours {
		if err := s.Public().Verify(msg, sig); err != nil {
			return nil, fmt.Errorf("signer %s returned a bad signature: %w", s.Public(), err)
		}
	}
	return sig, nil
}

func encodeMessage(protected, payload []byte, signatures []Signature) []byte {
	size := 16 + 2*headRoom + len(protected) + len(payload)
	for _, s := range signatures {
		size += 16 + len(s.Bytes)
	}
	b := AppendHead(make([]byte, 0, size), majorTag, tagSign)
	b = AppendHead(b, majorArray, 4)
	b = appendBytes(b, protected)
	b = AppendHead(b, majorMap, 0)
	b = appendBytes(b, payload)
	b = AppendHead(b, majorArray, uint64(len(signatures)))
	for _, s := range signatures {
		b = AppendHead(b, majorArray, 3)
		b = appendBytes(b, []byte(encodeAlgorithmHeader(s.Algorithm)))
		b = AppendHead(b, majorMap, 0)
		b = appendBytes(b, s.Bytes)
	}
	return b
}

// Parse decodes a message of at most maxBytes, and verifies no signature. It accepts only results
// of Sign: tag 98, an array of four, empty unprotected maps, a deterministic header map that is not
// empty, a payload, 1 to MaxSignatures signatures with the protected header {1: alg} for a known
// algorithm and the algorithm's length, every length in its shortest form, and no byte after the
// end. So a message has one encoding. The error wraps ErrMalformed or ErrTooLarge.
func Parse(raw []byte, maxBytes int) (*Message, error) {
	if len(raw) > maxBytes {
		return nil, fmt.Errorf("%w: message of %d bytes, at most %d", ErrTooLarge, len(raw), maxBytes)
	}
	m := &Message{Raw: raw}
	r := cborReader{b: raw}
	r.expectHead(majorTag, tagSign, "tag 98 (COSE_Sign)")
	r.expectHead(majorArray, 4, "an array of 4")
	m.Protected = r.readString(majorBytes, "the protected header as bytes")
	r.keepFirstError(checkCanonicalMap(m.Protected, "protected header"))
	r.expectHead(majorMap, 0, "an empty unprotected header")
	m.Payload = r.readString(majorBytes, "a payload of bytes")
	m.Signatures = make([]Signature, r.readArrayLen(1, MaxSignatures, "1 to 256 signatures"))
	for i := range m.Signatures {
		m.Signatures[i] = r.readSignature()
	}
	if err := r.finish(); err != nil {
		return nil, err
	}
	return m, nil
}

func (r *cborReader) readSignature() Signature {
	r.expectHead(majorArray, 3, "a signature as an array of 3")
	alg := r.readAlgorithmHeader()
	r.expectHead(majorMap, 0, "an empty unprotected header")
	return Signature{Algorithm: alg, Bytes: r.readSignatureBytes(alg)}
}

// readSignatureBytes reads a signature of the algorithm's length.
func (r *cborReader) readSignatureBytes(alg keys.Algorithm) []byte {
	sig := r.readString(majorBytes, "a signature of bytes")
	if len(sig) != alg.SignatureSize() {
		r.fail("a signature's length is not that of its algorithm")
	}
	return sig
}

// Verify checks that the message has exactly the signatures of these signers over this aad, in this
// order. Take the keys and their algorithms from a directory, never from the message. The error
// wraps ErrSigners, or keys.ErrSignature for the first bad signature.
func (m *Message) Verify(aad []byte, signers ...keys.Public) error {
	if len(signers) != len(m.Signatures) {
		return fmt.Errorf("%w: %d signatures, want exactly %d", ErrSigners, len(m.Signatures), len(signers))
	}
	return m.verifySignatures(aad, signers)
}

// VerifyPartial is like Verify, but for a draft: the message needs at least one signature, and
// its n signatures must be those of the first n authors.
func (m *Message) VerifyPartial(aad []byte, authors ...keys.Public) error {
	if len(m.Signatures) > len(authors) {
		return fmt.Errorf("%w: %d signatures, want at most %d", ErrSigners, len(m.Signatures), len(authors))
	}
	if err := checkDistinctSigners(authors); err != nil {
		return err
	}
	return m.verifySignatures(aad, authors[:len(m.Signatures)])
}

func (m *Message) verifySignatures(aad []byte, signers []keys.Public) error {
	if len(signers) == 0 {
		return fmt.Errorf("%w: no signature", ErrSigners)
	}
	if err := checkDistinctSigners(signers); err != nil {
		return err
	}
	for i, s := range m.Signatures {
		if s.Algorithm != signers[i].Algorithm() {
			return fmt.Errorf("%w: signature %d is %s, the key is %s", ErrSigners, i+1, s.Algorithm,
				signers[i].Algorithm())
		}
	}
	tbs := newSigStructure(contextSignature, m.Protected, aad, m.Payload)
	defer tbs.releaseBuffer()
	for i, s := range m.Signatures {
		if err := signers[i].Verify(tbs.encode(encodeAlgorithmHeader(s.Algorithm)), s.Bytes); err != nil {
			return fmt.Errorf("signature %d of %d: %w", i+1, len(m.Signatures), err)
		}
	}
	return nil
}

func checkDistinctSigners(signers []keys.Public) error {
	for i, s := range signers {
		if s.IsZero() {
			return fmt.Errorf("%w: key %d is a zero key", ErrSigners, i+1)
		}
		if slices.Contains(signers[:i], s) {
			return fmt.Errorf("%w: one key stands twice", ErrSigners)
		}
	}
	return nil
}

// ID returns the SHA-256 of the deterministic CBOR array [domain, protected, payload] (text, bytes,
// bytes). The signatures are not part of it.
func ID(domain string, protected, payload []byte) [32]byte {
	var space [64]byte
	h := sha256.New()
	h.Write(appendText(AppendHead(space[:0], majorArray, 3), domain))
	h.Write(AppendHead(space[:0], majorBytes, uint64(len(protected))))
	h.Write(protected)
	h.Write(AppendHead(space[:0], majorBytes, uint64(len(payload))))
	h.Write(payload)
	var id [32]byte
	h.Sum(id[:0])
	return id
}

// encodeAlgorithmHeader returns the map {1: alg}.
func encodeAlgorithmHeader(alg keys.Algorithm) string {
	switch alg {
	case keys.Ed25519:
		return "\xa1\x01\x32"
	case keys.ES256:
		return "\xa1\x01\x26"
	case keys.MLDSA44:
		return "\xa1\x01\x38\x2f"
	}
	return ""
}

func (r *cborReader) readAlgorithmHeader() keys.Algorithm {
	header := r.readString(majorBytes, "a signature's protected header as bytes")
	for _, alg := range [...]keys.Algorithm{keys.Ed25519, keys.ES256, keys.MLDSA44} {
		if string(header) == encodeAlgorithmHeader(alg) {
			return alg
		}
	}
	r.fail("a signature's protected header is not {1: alg} with a known algorithm")
	return 0
}

// sigStructure builds the Sig_structure of RFC 9052 section 4.4, in one buffer for all signatures.
type sigStructure struct {
	buf                     *[]byte
	context                 string
	protected, aad, payload []byte
}

// sigBuffers holds buffers for the verification of signatures.
var sigBuffers = sync.Pool{New: func() any { return new([]byte) }}

// newSigStructure takes a buffer from sigBuffers.
func newSigStructure(context string, protected, aad, payload []byte) sigStructure {
	return sigStructure{sigBuffers.Get().(*[]byte), context, protected, aad, payload}
}

// releaseBuffer returns the buffer to the pool. Call it only after verifying, never after signing:
// an external Signer could retain the bytes.
func (t *sigStructure) releaseBuffer() { sigBuffers.Put(t.buf) }

// encode returns [context, protected, sign_protected, aad, payload]. An empty signerHeader leaves
// out sign_protected, as COSE_Sign1 demands. The result is valid until the next call.
func (t *sigStructure) encode(signerHeader string) []byte {
	n := uint64(5)
	if signerHeader == "" {
		n = 4
	}
	b := appendText(AppendHead((*t.buf)[:0], majorArray, n), t.context)
	b = appendBytes(b, t.protected)
	if signerHeader != "" {
		b = append(AppendHead(b, majorBytes, uint64(len(signerHeader))), signerHeader...)
	}
	b = appendBytes(b, t.aad)
	*t.buf = appendBytes(b, t.payload)
	return *t.buf
}
