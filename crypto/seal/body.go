package seal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"example.org/hotline/crypto/keys"
)

const (
	// MaxRecipients limits the addressees of one body.
	MaxRecipients = 64
	// MaxParty is the longest party code, in bytes.
	MaxParty = 32
	// MaxBody is the longest body, in bytes. It fits the largest size class.
	MaxBody = maxPadded - blindSize - 1

	blindSize      = 32
	contentKeySize = 32
	gcmTag         = 16
	sealedKeySize  = contentKeySize + keys.SealOverhead

	// A body is padded to one of 15 size classes: the powers of two from minPadded to stepPadded,
	// then the multiples of stepPadded up to maxPadded.
	minPadded  = 512
	stepPadded = 4 << 10
	maxPadded  = 48 << 10

	// maxSealed is the size of the largest valid sealed payload. Longer input is refused before
	// parsing.
	maxSealed = maxPadded + gcmTag + MaxRecipients*(MaxParty+sealedKeySize+64) + 64

	// Domain separation strings for sealed keys and ciphertexts.
	domainKey  = "hotline sealed key/1"
	domainBody = "hotline sealed body/1"
)

var (
	// ErrNotAddressee means that a body is not sealed to this key.
	ErrNotAddressee = errors.New("body is not sealed to this key")
	// ErrUnreadable means that a body is malformed, altered, or sealed for another context.
	ErrUnreadable = errors.New("body cannot be read")
	// ErrCommitment means that a decrypted body does not match the commitment in the signed header.
	ErrCommitment = errors.New("body does not match its commitment")
	// ErrRecipients means that the list of addressees is empty or too long, or holds a bad party or
	// a zero key.
	ErrRecipients = errors.New("invalid list of addressees")
)

// Recipient is an addressee of a body: the code of a party and its sealing key.
type Recipient struct {
	Party string
	Key   keys.SealingPublic
}

// Addressee is a recipient as a sealed payload lists it, with only the ID of its key.
type Addressee struct {
	Party string
	Key   keys.ID
}

// Commitment returns the SHA-256 of blind || body for the header of a statement. With the blind, a
// party can show the body to others, and can show no other body for the same statement. The blind
// is 32 random bytes: without it, others could test guesses of a body against the commitment.
func Commitment(blind [32]byte, body []byte) [32]byte {
	h := sha256.New()
	h.Write(blind[:])
	h.Write(body)
	var c [32]byte
	h.Sum(c[:0])
	return c
}

// SealBody encrypts body under a fresh key, and this key to each recipient. It returns the
// deterministic CBOR map
//
//	{1: ciphertext, 2: [[party, key id, sealed key], …]}
//
// and the commitment to the body. The plaintext is a fresh blind of 32 bytes, the body, one byte
// 0x80, and zeros up to the size class. The cipher is AES-256-GCM with a zero nonce, which is safe
// for a key with a single use. Each sealed key and the ciphertext are bound to context, which is
// not sent, and the ciphertext is bound to the whole list of addressees.
//
// The length of the ciphertext shows only the size class: 512 bytes, 1, 2, 4 KiB, then each further
// 4 KiB up to 48 KiB, 15 classes, less than four bits.
//
// A body has at most MaxBody bytes (ErrTooLarge). There are 1 to MaxRecipients recipients; a party
// is valid UTF-8 of 1 to MaxParty bytes (ErrRecipients). Two recipients may have the same key: a
// party that lists another party's key must not prevent a body to both.
func SealBody(body, context []byte, to []Recipient) (payload []byte, commitment [32]byte, err error) {
	payload, blind, err := SealBlinded(body, context, to)
	if err != nil {
		return nil, commitment, err
	}
	return payload, Commitment(blind, body), nil
}

// SealBlinded is like SealBody, but returns the blind, for an author who makes further commitments.
func SealBlinded(body, context []byte, to []Recipient) (payload []byte, blind [32]byte, err error) {
	if len(body) > MaxBody {
		return nil, blind, fmt.Errorf("%w: body of %d bytes, at most %d", ErrTooLarge, len(body), MaxBody)
	}
	var contentKey [contentKeySize]byte
	rand.Read(contentKey[:])
	rand.Read(blind[:])
	defer clear(contentKey[:])
	list, err := sealKeyToRecipients(contentKey[:], context, to)
	if err != nil {
		return nil, blind, err
	}
	aead, err := newBodyCipher(contentKey[:])
	if err != nil {
		return nil, blind, err
	}
	padded := make([]byte, paddedSize(blindSize+len(body)+1))
	copy(padded, blind[:])
	copy(padded[blindSize:], body)
	padded[blindSize+len(body)] = 0x80
	b := make([]byte, 0, len(padded)+gcmTag+len(list)+2*headRoom+4)
	b = appendInt(AppendHead(b, majorMap, 2), 1)
	b = AppendHead(b, majorBytes, uint64(len(padded)+gcmTag))
	b = aead.Seal(b, make([]byte, aead.NonceSize()), padded, bodyAAD(context, list))
	clear(padded)
	b = append(appendInt(b, 2), list...)
	return b, blind, nil
}

// sealKeyToRecipients returns the encoded array of [party, key id, sealed key].
func sealKeyToRecipients(contentKey, context []byte, to []Recipient) ([]byte, error) {
	if len(to) < 1 || len(to) > MaxRecipients {
		return nil, fmt.Errorf("%w: %d addressees, want 1 to %d", ErrRecipients, len(to), MaxRecipients)
	}
	list := AppendHead(nil, majorArray, uint64(len(to)))
	for i, recipient := range to {
		if !isValidPartyCode([]byte(recipient.Party)) {
			return nil, fmt.Errorf("%w: party %d is empty, too long or not UTF-8", ErrRecipients, i+1)
		}
		sealed, err := recipient.Key.Seal(hpkeInfo(context, []byte(recipient.Party)), contentKey)
		if err != nil {
			return nil, fmt.Errorf("%w: key of %s: %w", ErrRecipients, recipient.Party, err)
		}
		id := recipient.Key.ID()
		list = appendText(AppendHead(list, majorArray, 3), recipient.Party)
		list = appendBytes(appendBytes(list, id[:]), sealed)
	}
	return list, nil
}

func isValidPartyCode(party []byte) bool {
	return len(party) >= 1 && len(party) <= MaxParty && utf8.Valid(party)
}

// paddedSize returns the smallest padded size that holds n bytes. n must not exceed maxPadded.
func paddedSize(n int) int {
	for class := minPadded; class < stepPadded; class *= 2 {
		if n <= class {
			return class
		}
	}
	return (n + stepPadded - 1) / stepPadded * stepPadded
}

func newBodyCipher(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, fmt.Errorf("body cipher: %w", err)
	}
	return cipher.NewGCM(block)
}

// hpkeInfo returns the HPKE info of a sealed key: [domain, context, party].
func hpkeInfo(context, party []byte) []byte {
	b := make([]byte, 0, 64+len(context)+len(party))
	b = appendBytes(appendText(AppendHead(b, majorArray, 3), domainKey), context)
	return append(AppendHead(b, majorText, uint64(len(party))), party...)
}

// bodyAAD returns the associated data of the ciphertext: [domain, context, addressees].
func bodyAAD(context, encodedAddressees []byte) []byte {
	b := make([]byte, 0, 64+len(context)+len(encodedAddressees))
	b = appendBytes(appendText(AppendHead(b, majorArray, 3), domainBody), context)
	return append(b, encodedAddressees...)
}

// addresseeEntry is one addressee of a sealed body with its encrypted content key. The slices alias
// the payload.
type addresseeEntry struct{ party, id, sealed []byte }

// sealedBody is a parsed payload.
type sealedBody struct {
	ciphertext []byte
	list       []byte // list is the encoded array of addressees.
	entries    []addresseeEntry
}

func parseBody(payload []byte) (sealedBody, error) {
	var body sealedBody
	if len(payload) > maxSealed {
		return body, fmt.Errorf("%w: sealed body of %d bytes, at most %d", ErrTooLarge, len(payload), maxSealed)
	}
	r := cborReader{b: payload}
	r.expectHead(majorMap, 2, "a map of 2")
	r.expectHead(majorUint, 1, "key 1")
	body.ciphertext = r.readString(majorBytes, "a ciphertext")
	if n := len(body.ciphertext) - gcmTag; n < minPadded || n > maxPadded || n != paddedSize(n) {
		r.fail("the ciphertext is not of a size class")
	}
	r.expectHead(majorUint, 2, "key 2")
	body.list = r.b
	body.entries = make([]addresseeEntry, r.readArrayLen(1, MaxRecipients, "1 to 64 addressees"))
	for i := range body.entries {
		body.entries[i] = r.readAddressee()
	}
	return body, r.finish()
}

func (r *cborReader) readAddressee() (e addresseeEntry) {
	r.expectHead(majorArray, 3, "an addressee as an array of 3")
	e.party = r.readString(majorText, "a party")
	e.id = r.readString(majorBytes, "a key id")
	e.sealed = r.readString(majorBytes, "a sealed key")
	if !isValidPartyCode(e.party) || len(e.id) != len(keys.ID{}) || len(e.sealed) != sealedKeySize {
		r.fail("the party, key id or sealed key of an addressee is out of bounds")
	}
	return e
}

// Recipients returns the addressees of a payload, in order. Only OpenBody proves that the list is
// unaltered. The error wraps ErrMalformed or ErrTooLarge.
func Recipients(payload []byte) ([]Addressee, error) {
	body, err := parseBody(payload)
	if err != nil {
		return nil, err
	}
	out := make([]Addressee, len(body.entries))
	for i, e := range body.entries {
		out[i] = Addressee{Party: string(e.party), Key: keys.ID(e.id)}
	}
	return out, nil
}

// OpenBody decrypts a payload with one of its addressees' keys, and checks the body against the
// commitment in the signed header. It uses the first entry for the key. Blind and body together can
// be shown to others. The error wraps ErrNotAddressee if the payload has no entry for the key, else
// ErrUnreadable or ErrCommitment: the sender made a bad body, or it was altered on the way.
func OpenBody(payload, context []byte, commitment [32]byte,
	key *keys.SealingPrivate) (blind [32]byte, body []byte, err error) {
	parsed, err := parseBody(payload)
	if err != nil {
		return blind, nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	id := key.Public().ID()
	i := slices.IndexFunc(parsed.entries, func(e addresseeEntry) bool { return string(e.id) == string(id[:]) })
	if i < 0 {
		return blind, nil, ErrNotAddressee
	}
	entry := parsed.entries[i]
	contentKey, err := key.Open(hpkeInfo(context, entry.party), entry.sealed)
	if err != nil {
		return blind, nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	defer clear(contentKey)
	aead, err := newBodyCipher(contentKey)
	if err != nil {
		return blind, nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	padded, err := aead.Open(nil, make([]byte, aead.NonceSize()), parsed.ciphertext, bodyAAD(context, parsed.list))
	if err != nil {
		return blind, nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	n := unpaddedLength(padded)
	if n < blindSize || paddedSize(n+1) != len(padded) {
		return blind, nil, fmt.Errorf("%w: padding is not that of its size class", ErrUnreadable)
	}
	blind, body = [32]byte(padded), padded[blindSize:n:n]
	if Commitment(blind, body) != commitment {
		return [32]byte{}, nil, ErrCommitment
	}
	return blind, body, nil
}

// unpaddedLength returns the length of a plaintext without its padding (the byte 0x80, then zeros),
// or -1 if the padding is invalid.
func unpaddedLength(padded []byte) int {
	for i := len(padded) - 1; i >= 0; i-- {
		switch padded[i] {
		case 0:
		case 0x80:
			return i
		default:
			return -1
		}
	}
	return -1
}
