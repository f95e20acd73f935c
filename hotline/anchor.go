package hotline

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
)

// Anchor is a recent checkpoint of a log, cosigned by other parties and then stored in a new entry
// of the same log (SPEC §7.13).
type Anchor struct {
	Party      Party // the party that owns the log
	Generation uint64
	Checkpoint tlog.Checkpoint
	Witnesses  []Party // parties claimed to have cosigned, sorted
	Time       Time    // time of the latest cosignature, in whole seconds

	Raw []byte
}

// These are the sizes of the parts of a decoded signature line: key hash, time and signature.
const (
	lineHash  = 4
	lineStamp = 8
	lineSize  = 64
)

// ParseAnchor decodes an anchor strictly, so that each anchor has exactly one encoding. It verifies
// no signature.
func ParseAnchor(raw []byte) (*Anchor, error) {
	if len(raw) > MaxAnchor {
		return nil, Refuse(CodeMalformed, "anchor of %d bytes, at most %d", len(raw), MaxAnchor)
	}
	text, lines, err := tlog.SplitNote(raw)
	if err != nil {
		return nil, Refuse(CodeMalformed, "anchor: %v", err)
	}
	a := &Anchor{Raw: raw}
	if a.Checkpoint, err = tlog.ClaimedCheckpoint(raw); err != nil {
		return nil, Refuse(CodeMalformed, "anchor: %v", err)
	}
	var ok bool
	if a.Party, a.Generation, ok = SplitOrigin(a.Checkpoint.Origin); !ok || a.Checkpoint.Size == 0 {
		return nil, Refuse(CodeMalformed, "anchor: no checkpoint of a party's log with entries")
	}
	if n := len(lines) - 1; n < 1 || n > MaxAnchorLines {
		return nil, Refuse(CodeMalformed, "anchor: %d cosignatures, 1 to %d are allowed", n, MaxAnchorLines)
	}
	again := []byte(text + "\n")
	for i, line := range lines {
		b, err := base64.StdEncoding.DecodeString(line.Base64)
		if err != nil {
			return nil, Refuse(CodeMalformed, "anchor: line %d is not in base64", i+1)
		}
		if err := a.addSignatureLine(i, line.Name, b); err != nil {
			return nil, err
		}
		again = append(again, "\u2014 "+line.Name+" "+base64.StdEncoding.EncodeToString(b)+"\n"...)
	}
	if !bytes.Equal(again, raw) {
		return nil, Refuse(CodeMalformed, "anchor: a line is not in its canonical form")
	}
	return a, nil
}

// addSignatureLine parses signature line i of the note. The log's signature comes first, then one
// cosignature per witness.
func (a *Anchor) addSignatureLine(i int, name string, b []byte) error {
	if i == 0 {
		if name != a.Checkpoint.Origin || len(b) != lineHash+lineSize {
			return Refuse(CodeMalformed, "anchor: the first line is not the signature of its log")
		}
		return nil
	}
	f := strings.Split(name, "/")
	if len(f) != 3 || len(b) != lineHash+lineStamp+lineSize {
		return Refuse(CodeMalformed, "anchor: line %d is no Ed25519 cosignature", i+1)
	}
	p, seconds := Party(f[1]), binary.BigEndian.Uint64(b[lineHash:])
	switch {
	case !p.Valid() || tlog.WitnessName(f[1]) != name || p == a.Party:
		return Refuse(CodeMalformed, "anchor: line %d does not name the witness of another party", i+1)
	case seconds == 0 || seconds > math.MaxInt64/1000:
		return Refuse(CodeMalformed, "anchor: the time of line %d is out of range", i+1)
	case len(a.Witnesses) > 0 && a.Witnesses[len(a.Witnesses)-1] >= p:
		return Refuse(CodeMalformed, "anchor: witnesses are unsorted or have duplicates at %s", p)
	}
	a.Witnesses = append(a.Witnesses, p)
	a.Time = max(a.Time, Time(seconds*1000))
	return nil
}

// Own returns the checkpoint with only its log's signature, without the cosignatures.
func (a *Anchor) Own() []byte {
	// Keep the first five lines: origin, size, root, an empty line and the log's signature.
	lines := bytes.SplitAfterN(a.Raw, []byte("\n"), 6)
	return bytes.Join(lines[:5], nil)
}

// Signed returns an error unless the anchor's checkpoint has a valid signature by the given log
// key.
func (a *Anchor) Signed(log keys.Public) error {
	if _, err := tlog.ParseCheckpoint(a.Raw, a.Checkpoint.Origin, log); err != nil {
		return Refuse(CodeBadSignature, "anchor: %v", err)
	}
	return nil
}

// Cosigned returns the cosignatures by keys of these directories. It skips a line of an unknown
// key; a bad line of a known key is an error.
func (a *Anchor) Cosigned(directories func(Party) []*SignedDirectory) ([]tlog.Cosignature, error) {
	found, _, err := tlog.VerifyCosignatures(a.Raw, a.Checkpoint, a.candidateCosigners(directories))
	if err != nil {
		return nil, Refuse(CodeBadSignature, "anchor: %v", err)
	}
	return found, nil
}

// ValidCosignatures is like Cosigned, but skips a cosignature that does not verify. Use it for
// another party's anchor: a witness may have shown that party a different directory.
func (a *Anchor) ValidCosignatures(directories func(Party) []*SignedDirectory) (list []tlog.Cosignature) {
	for _, w := range a.candidateCosigners(directories) {
		if found, _, err := tlog.VerifyCosignatures(a.Raw, a.Checkpoint, []tlog.Cosigner{w}); err == nil {
			list = append(list, found...)
		}
	}
	return list
}

// candidateCosigners returns every key with which the anchor's witnesses may have cosigned.
func (a *Anchor) candidateCosigners(directories func(Party) []*SignedDirectory) (list []tlog.Cosigner) {
	for _, p := range a.Witnesses {
		for _, d := range directories(p) {
			w := tlog.Cosigner{Name: tlog.WitnessName(string(p)), Key: d.Witness}
			if d.KeepsLog() && !slices.Contains(list, w) {
				list = append(list, w)
			}
		}
	}
	return list
}
