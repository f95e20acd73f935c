package audit

import (
	"io"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/judge"
	"example.org/hotline/hotline/audit/render"
)

// Inclusion is a verified proof that an entry is in a party's log, with the log's witnesses
// (SPEC §7.9).
type Inclusion judge.Inclusion

// ForkProof is a verified proof that a party signed two histories of its log (SPEC §7.11).
type ForkProof judge.ForkProof

// Shown is the statement in the entry of an Inclusion. Its signatures were not verified.
type Shown = judge.Shown

// ForkedHead is one of the two signed heads in a ForkProof.
type ForkedHead = judge.ForkedHead

// CheckInclusion verifies a tlog-proof for an entry or, if entry is nil, for its leaf hash. The
// caller must have verified the convention and the directories of the log's party and witnesses.
func CheckInclusion(file, entry []byte, leaf hotline.ID, c *hotline.SignedConvention,
	directories []*hotline.SignedDirectory) (*Inclusion, error) {
	return CheckInclusionWithWitnesses(file, entry, leaf, c, directories, nil)
}

// CheckInclusionWithWitnesses is like CheckInclusion, and also counts the cosignatures of these
// witnesses outside the convention (SPEC §7.8 rule 10).
func CheckInclusionWithWitnesses(file, entry []byte, leaf hotline.ID, c *hotline.SignedConvention,
	directories []*hotline.SignedDirectory, outside []tlog.Cosigner) (*Inclusion, error) {
	x, err := judge.CheckInclusion(file, entry, leaf, c, directories, outside)
	return (*Inclusion)(x), err
}

// ReadForkProof verifies the fork proof in a file. pin is the convention's ID from a trusted
// source; if it is zero, the ID in the file is accepted.
func ReadForkProof(name string, pin hotline.ID) (*ForkProof, error) {
	p, err := judge.ReadForkProof(name, pin)
	return (*ForkProof)(p), err
}

// WriteText writes what the proof shows and what it does not.
func (x *Inclusion) WriteText(w io.Writer) error {
	return render.WriteInclusion((*judge.Inclusion)(x), w)
}

// WriteText writes what the proof shows and what it does not.
func (p *ForkProof) WriteText(w io.Writer) error {
	return render.WriteForkProof((*judge.ForkProof)(p), w)
}
