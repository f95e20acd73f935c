package tlog

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"example.org/hotline/crypto/keys"
)

// Signature type identifier bytes of C2SP tlog-cosignature.
const (
	noteCosignEd25519 = 0x04
	noteCosignMLDSA44 = 0x06
)

// stampSize is the length in bytes of the time before each cosignature.
const stampSize = 8

// ErrCosignature means that a cosignature cannot be trusted.
var ErrCosignature = errors.New("cosignature refused")

// Cosigner is one key of a witness, with the name that appears in its signature lines. An Ed25519
// cosignature does not cover the name, so a key must belong to one witness and have no other use.
// The key hash in a signature line binds name, signature type and key.
type Cosigner struct {
	Name string
	Key  keys.Public
}

// Cosignature is a verified cosignature.
type Cosignature struct {
	Cosigner
	Seconds uint64 // time of the signature by the witness's clock, since 1970
}

// WitnessName returns the key name of a party's cosignatures (CORE §7.5).
func WitnessName(party string) string { return "hotline/" + party + "/witness" }

// Cosign returns a signature line with its newline (C2SP tlog-cosignature). The witness says with
// it that c extends every checkpoint of that log that it cosigned before. The form is
// cosignature/v1 for Ed25519, and subtree/v1 over [0, size) for ML-DSA-44. seconds must not be 0,
// which would mean no time. Cosign verifies the signature before it returns.
func Cosign(c Checkpoint, name string, seconds uint64, s keys.Signer) ([]byte, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("cosign: %w", err)
	}
	if seconds == 0 {
		return nil, fmt.Errorf("cosign: %w: the time is 0", ErrCosignature)
	}
	w := Cosigner{Name: name, Key: s.Public()}
	hash, err := w.keyID()
	if err != nil {
		return nil, fmt.Errorf("cosign: %w", err)
	}
	msg := w.signedMessage(c, seconds)
	sig, err := s.Sign(msg)
	if err == nil {
		err = w.Key.Verify(msg, sig)
	}
	if err != nil {
		return nil, fmt.Errorf("cosign: %w", err)
	}
	b := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, hash), seconds)
	return fmt.Appendf(nil, "— %s %s\n", name, base64.StdEncoding.EncodeToString(append(b, sig...))), nil
}

// keyID checks the cosigner's name and algorithm, and returns the key ID of its signature lines.
func (w Cosigner) keyID() (uint32, error) {
	var form byte
	switch w.Key.Algorithm() {
	case keys.Ed25519:
		form = noteCosignEd25519
	case keys.MLDSA44:
		form = noteCosignMLDSA44
	default:
		return 0, fmt.Errorf("%w: a witness key is Ed25519 or ML-DSA-44, not %v", keys.ErrAlgorithm, w.Key.Algorithm())
	}
	if err := (Checkpoint{Origin: w.Name, Size: 1}).Validate(); err != nil {
		// a key name has the same limits as an origin
		return 0, fmt.Errorf("%w: name %q", ErrCosignature, w.Name)
	}
	return noteKeyID(w.Name, form, w.Key), nil
}

// signedMessage returns the bytes that a cosignature signs.
func (w Cosigner) signedMessage(c Checkpoint, seconds uint64) []byte {
	if w.Key.Algorithm() == keys.Ed25519 {
		return []byte("cosignature/v1\ntime " + strconv.FormatUint(seconds, 10) + "\n" + c.Text())
	}
	b := append([]byte("subtree/v1\n\x00"), byte(len(w.Name)))
	b = binary.BigEndian.AppendUint64(append(b, w.Name...), seconds)
	b = append(append(b, byte(len(c.Origin))), c.Origin...)
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, 0), c.Size)
	return append(b, c.Root[:]...)
}

// VerifyCosignatures verifies the lines of these cosigners in a note of c, and returns each
// cosigner at most once, in the order of the list; only the first line of a key counts. others is
// the number of lines of unknown keys, without those of c's own log. A line with the hash of given
// keys that verifies under none of them is an error, because only a forger makes one. A failure
// under one of several such keys proves nothing: a hash has four bytes, so two keys with one hash
// are found in an hour. Use ParseCheckpoint to verify the log's own signature.
func VerifyCosignatures(b []byte, c Checkpoint, list []Cosigner) (found []Cosignature, others int, err error) {
	text, lines, err := SplitNote(b)
	if err != nil {
		return nil, 0, err
	}
	if text != c.Text() {
		return nil, 0, fmt.Errorf("%w: the note is of another checkpoint", ErrCosignature)
	}
	signed, faults := make([]bool, len(lines)), make([]error, len(lines))
	for _, w := range list {
		hash, err := w.keyID()
		if err != nil {
			return nil, 0, err
		}
		counted := false
		for i, line := range lines {
			if line.Name != w.Name || line.Hash != hash {
				continue
			}
			at, err := uint64(0), error(nil)
			if !counted {
				at, err = w.verify(c, line)
			}
			switch {
			case err != nil && !signed[i]:
				faults[i] = err
			case err == nil:
				if signed[i], faults[i] = true, nil; !counted {
					counted, found = true, append(found, Cosignature{w, at})
				}
			}
		}
	}
	for _, err := range faults {
		if err != nil {
			return nil, 0, err
		}
	}
	for i, line := range lines {
		if !signed[i] && line.Name != c.Origin {
			others++
		}
	}
	return found, others, nil
}

func (w Cosigner) verify(c Checkpoint, line note.Signature) (seconds uint64, err error) {
	b, err := base64.StdEncoding.Strict().DecodeString(line.Base64)
	if err != nil || len(b) != 4+stampSize+w.Key.Algorithm().SignatureSize() {
		return 0, fmt.Errorf("%w: %s: not key hash, time and signature in canonical base64", ErrCosignature, w.Name)
	}
	if seconds = binary.BigEndian.Uint64(b[4:]); seconds == 0 {
		return 0, fmt.Errorf("%w: %s: the time is 0", ErrCosignature, w.Name)
	}
	if err := w.Key.Verify(w.signedMessage(c, seconds), b[4+stampSize:]); err != nil {
		return 0, fmt.Errorf("%w: %s: %w", ErrCosignature, w.Name, err)
	}
	return seconds, nil
}

// SplitNote returns the text and the lines of a signed note, and verifies nothing. Every error
// wraps ErrCheckpoint.
func SplitNote(b []byte) (text string, lines []note.Signature, err error) {
	if len(b) > MaxCheckpoint {
		return "", nil, fmt.Errorf("%w: %d bytes, at most %d are read", ErrCheckpoint, len(b), MaxCheckpoint)
	}
	// Without verifiers, Open only parses the note and returns it in the error.
	_, err = note.Open(b, note.VerifierList())
	var unverified *note.UnverifiedNoteError
	if !errors.As(err, &unverified) {
		return "", nil, fmt.Errorf("%w: %w", ErrCheckpoint, err)
	}
	return unverified.Note.Text, unverified.Note.UnverifiedSigs, nil
}

// ClaimedCheckpoint decodes the checkpoint in a signed note without verifying any signature. Every
// error wraps ErrCheckpoint.
func ClaimedCheckpoint(b []byte) (Checkpoint, error) {
	text, _, err := SplitNote(b)
	if err != nil {
		return Checkpoint{}, err
	}
	return parseCheckpointText(text)
}

// Extension is the body of add-checkpoint of C2SP tlog-witness (https://c2sp.org/tlog-witness): a
// checkpoint, and the proof that its log extends the size that the witness cosigned last.
type Extension struct {
	Old   uint64
	Proof []Hash
	Note  []byte // the signed checkpoint
}

// Encode returns the body: the old size, one line for each hash, an empty line, and the note.
func (x *Extension) Encode() []byte {
	return appendHashesAndNote(fmt.Appendf(nil, "old %d\n", x.Old), x.Proof, x.Note)
}

// ParseExtension decodes a body strictly, so that no two bodies mean the same. It does not check
// the note. Every error wraps ErrCheckpoint.
func ParseExtension(addCheckpointBody []byte) (*Extension, error) {
	head, rest, ok := bytes.Cut(addCheckpointBody, []byte("\n\n"))
	lines := strings.Split(string(head), "\n")
	size, is := strings.CutPrefix(lines[0], "old ")
	if !ok || !is || len(lines)-1 > MaxPath {
		return nil, fmt.Errorf("%w: not an old size, up to %d hashes, an empty line and a checkpoint",
			ErrCheckpoint, MaxPath)
	}
	x := &Extension{Note: rest}
	var err error
	if x.Old, err = strconv.ParseUint(size, 10, 64); err != nil {
		return nil, fmt.Errorf("%w: the old size is not a decimal number", ErrCheckpoint)
	}
	if x.Proof, err = parseHashLines(lines[1:]); err != nil {
		return nil, fmt.Errorf("%w: proof: %w", ErrCheckpoint, err)
	}
	if !bytes.Equal(x.Encode(), addCheckpointBody) {
		return nil, fmt.Errorf("%w: size or proof not in canonical form", ErrCheckpoint)
	}
	return x, nil
}

// Extends checks that c extends the tree of size Old with this root. For size 0 every root is
// accepted, and the proof must be empty. Every error wraps ErrProof.
func (x *Extension) Extends(root Hash, c Checkpoint) error {
	if x.Old == 0 {
		root = emptyRoot()
	}
	return VerifyConsistency(x.Old, c.Size, root, c.Root, x.Proof)
}
