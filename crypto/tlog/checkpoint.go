package tlog

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"example.org/hotline/crypto/keys"
)

// MaxCheckpoint is the longest checkpoint that ParseCheckpoint reads, in bytes. C2SP signed-note
// demands room for at least 16 signatures, each up to nearly 5 kB.
const MaxCheckpoint = 128 << 10

// maxOrigin limits the origin line in bytes.
const maxOrigin = 255

// noteEd25519 is the signature type identifier byte of Ed25519 in C2SP signed-note.
const noteEd25519 = 0x01

// ErrCheckpoint means that a checkpoint cannot be trusted: it does not have the form of C2SP
// tlog-checkpoint, has another origin, or has no valid signature of the key.
var ErrCheckpoint = errors.New("checkpoint refused")

// Checkpoint is the head of a log, C2SP tlog-checkpoint
// (https://c2sp.org/tlog-checkpoint), without extension lines.
type Checkpoint struct {
	Origin string
	Size   uint64
	Root   Hash
}

// Origin returns the origin line of a party's log: "hotline/<party>/<generation>".
func Origin(party string, generation uint64) string {
	return "hotline/" + party + "/" + strconv.FormatUint(generation, 10)
}

// Text returns the signed text: origin, size in decimal and root in base64, each with a newline.
func (c Checkpoint) Text() string {
	return c.Origin + "\n" + strconv.FormatUint(c.Size, 10) + "\n" + base64.StdEncoding.EncodeToString(c.Root[:]) + "\n"
}

// Validate demands an origin of 1 to 255 bytes of printable ASCII without space and plus, a size
// below MaxSize, and the empty root for size 0.
func (c Checkpoint) Validate() error {
	if c.Origin == "" || len(c.Origin) > maxOrigin {
		return fmt.Errorf("%w: origin of %d bytes, want 1 to %d", ErrCheckpoint, len(c.Origin), maxOrigin)
	}
	for i := range len(c.Origin) {
		// signed-note forbids space and plus in a key name. With ASCII alone no two origins look
		// the same.
		if b := c.Origin[i]; b <= ' ' || b > '~' || b == '+' {
			return fmt.Errorf("%w: byte %#02x in origin", ErrCheckpoint, b)
		}
	}
	if c.Size >= MaxSize {
		return fmt.Errorf("%w: size %d is not below %d", ErrCheckpoint, c.Size, uint64(MaxSize))
	}
	if c.Size == 0 && c.Root != emptyRoot() {
		return fmt.Errorf("%w: size 0 with another root than the empty tree", ErrCheckpoint)
	}
	return nil
}

// SignCheckpoint returns c as a signed note with one Ed25519 signature under the origin as key
// name. Equal arguments give equal bytes. It verifies the signature before it returns.
func SignCheckpoint(c Checkpoint, s keys.Signer) ([]byte, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("sign: %w", err)
	}
	k, err := newNoteKey(c.Origin, s.Public())
	if err != nil {
		return nil, fmt.Errorf("sign checkpoint: %w", err)
	}
	k.signer = s
	b, err := note.Sign(&note.Note{Text: c.Text()}, k)
	if err != nil {
		return nil, fmt.Errorf("sign checkpoint: %w", err)
	}
	return b, nil
}

// ParseCheckpoint decodes a checkpoint of this origin and verifies the signature of this Ed25519
// key. The text must be the result of Text: no extension lines, no leading zeros, no other form of
// the root. The signature must be in canonical base64. Signatures of other keys are ignored, as
// signed-note demands. Every error wraps ErrCheckpoint, unless the key cannot be used.
func ParseCheckpoint(b []byte, origin string, key keys.Public) (Checkpoint, error) {
	k, err := newNoteKey(origin, key)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("parse checkpoint: %w", err)
	}
	if len(b) > MaxCheckpoint {
		return Checkpoint{}, fmt.Errorf("%w: %d bytes, at most %d are read", ErrCheckpoint, len(b), MaxCheckpoint)
	}
	n, err := note.Open(b, note.VerifierList(k))
	if err != nil {
		return Checkpoint{}, fmt.Errorf("%w: %w", ErrCheckpoint, err)
	}
	for _, sig := range n.Sigs {
		if _, err := base64.StdEncoding.Strict().DecodeString(sig.Base64); err != nil {
			return Checkpoint{}, fmt.Errorf("%w: signature not in canonical base64", ErrCheckpoint)
		}
	}
	c, err := parseCheckpointText(n.Text)
	if err != nil {
		return Checkpoint{}, err
	}
	if c.Origin != origin {
		return Checkpoint{}, fmt.Errorf("%w: origin %q, want %q", ErrCheckpoint, c.Origin, origin)
	}
	return c, nil
}

func parseCheckpointText(text string) (Checkpoint, error) {
	lines := strings.Split(text, "\n")
	if len(lines) != 4 || lines[3] != "" {
		return Checkpoint{}, fmt.Errorf("%w: %d lines, want origin, size and root only", ErrCheckpoint, len(lines)-1)
	}
	size, err := strconv.ParseUint(lines[1], 10, 64)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("%w: size is not a decimal number", ErrCheckpoint)
	}
	root, err := base64.StdEncoding.DecodeString(lines[2])
	if err != nil || len(root) != sha256.Size {
		return Checkpoint{}, fmt.Errorf("%w: root is not 32 bytes in base64", ErrCheckpoint)
	}
	c := Checkpoint{Origin: lines[0], Size: size, Root: Hash(root)}
	if c.Text() != text {
		return Checkpoint{}, fmt.Errorf("%w: size or root not in canonical form", ErrCheckpoint)
	}
	return c, c.Validate()
}

// noteKey is a key with its name in a signed note.
type noteKey struct {
	name   string
	hash   uint32
	public keys.Public
	signer keys.Signer // nil if the key is only used to verify
}

func newNoteKey(name string, public keys.Public) (*noteKey, error) {
	if public.Algorithm() != keys.Ed25519 {
		return nil, fmt.Errorf("%w: a log key must be Ed25519, not %v", keys.ErrAlgorithm, public.Algorithm())
	}
	return &noteKey{name: name, hash: noteKeyID(name, noteEd25519, public), public: public}, nil
}

// noteKeyID returns the key ID of signed-note: SHA-256(name || 0x0A || type || key)[:4].
func noteKeyID(name string, keyType byte, key keys.Public) uint32 {
	sum := sha256.Sum256(slices.Concat([]byte(name), []byte{0x0A, keyType}, key.Raw()))
	return binary.BigEndian.Uint32(sum[:4])
}

func (k *noteKey) Name() string                { return k.name }
func (k *noteKey) KeyHash() uint32             { return k.hash }
func (k *noteKey) Verify(msg, sig []byte) bool { return k.public.Verify(msg, sig) == nil }

func (k *noteKey) Sign(msg []byte) ([]byte, error) {
	sig, err := k.signer.Sign(msg)
	if err != nil {
		return nil, err
	}
	return sig, k.public.Verify(msg, sig)
}
