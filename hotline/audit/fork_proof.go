package audit

import (
	"fmt"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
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
	f, err := export.ReadFork(path, conventionID)
	if err != nil {
		return nil, err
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

// addProvenForks reports the forks that files prove, one for each party that has none yet.
func addProvenForks(r *Report, c *crossCheck, files []string, convention hotline.ID) error {
	for _, name := range files {
		f, err := export.ReadFork(name, convention)
		if err != nil {
			return fmt.Errorf("%w: %w", export.ErrUnusable, err)
		}
		name = hotline.Printable(filepath.Base(name))
		// Enough parties can sign a version that no log holds, and name any root key for another in it.
		inLogs := slices.ContainsFunc(r.conventions, func(c *hotline.SignedConvention) bool {
			return c.Hash == f.Convention.Hash
		})
		doubt := c.doubtOfForkProof(f, r.conventions[:min(f.Convention.Version, uint64(len(r.conventions)))])
		isReported := func(o Observation) bool { return o.Code == Fork && o.Party == f.Party && o.KeyNamedIn <= doubt }
		if inLogs {
			c.markForked(logID{f.Party, f.Generation}, f.Older.Size-1)
		}
		switch {
		case !inLogs:
			r.addCaveat(unjudgedSignatures, f.Party,
				"the fork of %s that %s shows: it rests on a version %d of the convention that none of these logs holds",
				f.Party, name, f.Convention.Version)
		case !slices.ContainsFunc(r.Observations, isReported):
			remark, err := c.remarkOnRetiredKeys(logID{f.Party, f.Generation}, f.Older, f.Newer)
			if err != nil {
				return err
			}
			o := NewObservation(Fork, f.Party, f.Older.Size-1,
				"%s signed two histories of its log, generation %d, which differ at size %d or before; %s proves it%s",
				f.Party, f.Generation, f.Older.Size, name, remark)
			o.Proof = name
			r.Observations = append(r.Observations, withDoubt(o, doubt))
		}
	}
	return nil
}
