package tlog

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
)

const (
	// MaxProof is the longest tlog-proof that ParseProof reads, in bytes: a
	// checkpoint with its cosignatures, all extra data, and a path.
	MaxProof = MaxCheckpoint + maxExtra/3*4 + 4<<10

	// maxExtra limits the extra data of a tlog-proof, in bytes. It leaves room for a log entry.
	maxExtra = 48 << 10

	// proofHeader is the first line of a tlog-proof.
	proofHeader = "c2sp.org/tlog-proof@v1"
)

// Proof proves offline that an entry is in a log, and names the witnesses that have seen the log
// with this entry (C2SP tlog-proof, https://c2sp.org/tlog-proof).
type Proof struct {
	Extra []byte // optional extra data, not covered by any signature
	Index uint64
	// Path runs from the leaf's sibling up to a child of the root (RFC 6962 §2.1.1).
	Path       []Hash
	Checkpoint []byte // the signed checkpoint with its cosignatures
}

// Encode returns the file: the header, the extra data if there is any, the index in decimal, one
// line for each hash, an empty line, and the checkpoint.
func (p *Proof) Encode() []byte {
	b := []byte(proofHeader + "\n")
	if len(p.Extra) > 0 {
		b = fmt.Appendf(b, "extra %s\n", base64.StdEncoding.EncodeToString(p.Extra))
	}
	return appendHashesAndNote(fmt.Appendf(b, "index %d\n", p.Index), p.Path, p.Checkpoint)
}

// appendHashesAndNote appends one line for each hash, an empty line, and a signed note.
func appendHashesAndNote(b []byte, hashes []Hash, note []byte) []byte {
	for _, h := range hashes {
		b = append(base64.StdEncoding.AppendEncode(b, h[:]), '\n')
	}
	return append(append(b, '\n'), note...)
}

// ParseProof decodes a tlog-proof strictly, so that no two files mean the same. Verify checks the
// path and the checkpoint. Every error wraps ErrProof.
func ParseProof(b []byte) (*Proof, error) {
	if len(b) > MaxProof {
		return nil, fmt.Errorf("%w: a file of %d bytes, at most %d are read", ErrProof, len(b), MaxProof)
	}
	head, note, ok := bytes.Cut(b, []byte("\n\n"))
	if !ok {
		return nil, fmt.Errorf("%w: no empty line before a checkpoint", ErrProof)
	}
	lines := strings.Split(string(head), "\n")
	if lines[0] != proofHeader {
		return nil, fmt.Errorf("%w: the first line is not %s", ErrProof, proofHeader)
	}
	p, lines := &Proof{Checkpoint: note}, lines[1:]
	if err := p.parseExtraDataLine(&lines); err != nil {
		return nil, err
	}
	if len(lines) == 0 || len(lines)-1 > MaxPath {
		return nil, fmt.Errorf("%w: not an index and up to %d hashes", ErrProof, MaxPath)
	}
	index, is := strings.CutPrefix(lines[0], "index ")
	var err error
	if p.Index, err = strconv.ParseUint(index, 10, 64); err != nil || !is || p.Index >= MaxSize {
		return nil, fmt.Errorf("%w: the index is not a decimal number below %d", ErrProof, uint64(MaxSize))
	}
	if p.Path, err = parseHashLines(lines[1:]); err != nil {
		return nil, fmt.Errorf("%w: path: %w", ErrProof, err)
	}
	if !bytes.Equal(p.Encode(), b) {
		return nil, fmt.Errorf("%w: extra data, index or path not in canonical form", ErrProof)
	}
	return p, nil
}

// parseHashLines decodes one hash from each line.
func parseHashLines(lines []string) (list []Hash, err error) {
	for _, line := range lines {
		h, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(h) != sha256.Size {
			return nil, errors.New("a hash is not 32 bytes in base64")
		}
		list = append(list, Hash(h))
	}
	return list, nil
}

// parseExtraDataLine decodes the optional line of extra data into p.Extra and removes it from
// lines.
func (p *Proof) parseExtraDataLine(lines *[]string) (err error) {
	if len(*lines) == 0 {
		return nil
	}
	text, is := strings.CutPrefix((*lines)[0], "extra ")
	if !is {
		return nil
	}
	*lines = (*lines)[1:]
	if p.Extra, err = base64.StdEncoding.DecodeString(text); err != nil || len(p.Extra) > maxExtra {
		return fmt.Errorf("%w: the extra data are not up to %d bytes in base64", ErrProof, maxExtra)
	}
	return nil
}

// Verify checks that the checkpoint belongs to the log of this origin and Ed25519 key, and that the
// entry with this leaf hash is at Index in its tree. It returns the checkpoint; VerifyCosignatures
// returns the witnesses. Errors wrap ErrCheckpoint or ErrProof.
func (p *Proof) Verify(leaf Hash, origin string, key keys.Public) (Checkpoint, error) {
	c, err := ParseCheckpoint(p.Checkpoint, origin, key)
	if err != nil {
		return Checkpoint{}, err
	}
	return c, VerifyInclusion(c.Size, p.Index, leaf, p.Path, c.Root)
}
