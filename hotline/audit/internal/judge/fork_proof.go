package judge

import (
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/export"
)

// ForkProof is a verified proof that a party signed two histories of its log. It can be checked
// without any export (SPEC §7.11).
type ForkProof struct {
	File       string `json:"file"`
	Convention string `json:"convention"` // the convention's id, in hexadecimal
	// Pinned is set if the reader supplied the convention's ID. Otherwise the ID comes from the
	// file.
	Pinned     bool          `json:"pinned"`
	Version    uint64        `json:"version"` // newest version of the convention in the file
	Party      hotline.Party `json:"party"`   // the party that signed both conflicting log heads
	Generation uint64        `json:"generation"`
	Older      ForkedHead    `json:"older"`
	Newer      ForkedHead    `json:"newer"`
	// Held is the root, in hexadecimal, of the newer tree truncated to the older head's size.
	Held string `json:"held"`
}

// ForkedHead is one of the two signed heads that prove a fork.
type ForkedHead struct {
	Size uint64 `json:"size"`
	Root string `json:"root"` // the tree's root hash, in hexadecimal
	// where the head was signed: "checkpoint", "tender" or "receipt"
	Form      string `json:"form"`
	Key       string `json:"key"`       // id of the signing log key, in hexadecimal
	Directory uint64 `json:"directory"` // number of the directory that names the key
	// Statement and Time are set for a tender or receipt: the statement's ID, and the time of its
	// entry in the signer's log.
	Statement string       `json:"statement,omitempty"`
	Time      hotline.Time `json:"time,omitempty"` // time of the signed head, in Unix milliseconds
}

// ReadForkProof checks the proof in a file. conventionID comes from a source that the reader
// trusts; if it is zero, the file's own id counts. The error names the file and the reason why the
// file proves nothing.
func ReadForkProof(path string, conventionID hotline.ID) (*ForkProof, error) {
	raw, err := export.ReadLimited(path, hotline.MaxForkProof)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	p, err := hotline.ParseForkProof(raw)
	if err != nil {
		return nil, fmt.Errorf("%s proves nothing: %w", path, err)
	}
	f, err := p.Check(conventionID)
	if err != nil {
		return nil, fmt.Errorf("%s proves nothing: %w", path, err)
	}
	return &ForkProof{File: path, Convention: f.Convention.ID.String(), Pinned: !conventionID.IsZero(),
		Version: f.Convention.Version,
		Party:   f.Party, Generation: f.Generation, Older: newForkedHead(&f.Older), Newer: newForkedHead(&f.Newer),
		Held: fmt.Sprintf("%x", f.Held)}, nil
}

func newForkedHead(h *hotline.ProvenHead) ForkedHead {
	f := ForkedHead{Size: h.Size, Root: fmt.Sprintf("%x", h.Root), Form: h.Form(), Key: h.Key.ID().String(),
		Directory: h.Directory}
	if h.Claims != nil {
		f.Statement, f.Time = h.Claims.Statement.String(), h.Claims.Time
	}
	return f
}
