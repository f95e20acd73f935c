package hotline

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
)

// forkMagic identifies a fork proof (SPEC §7.11).
const forkMagic = "hotline fork proof/1"

// ErrNoFork means that a well-formed fork proof proves nothing, because its two heads are
// consistent with each other.
var ErrNoFork = errors.New("no fork")

// ForkProof is a file that proves a fork: a party signed two heads that no append-only log can both
// have (SPEC §7.11). Its reader needs only the convention's id.
type ForkProof struct {
	_         struct{} `cbor:",toarray"`
	Magic     string
	Documents [][]byte // convention versions from 1 on, and directories of the party
	Older     SignedHead
	Newer     SignedHead
	Path      []tlog.Hash // the consistency proof; see tlog.RootsFromConsistency
}

// SignedHead is a signed head of a log: a checkpoint, or a tender or receipt with its leaf.
type SignedHead struct {
	Note    []byte    `cbor:"1,keyasint,omitempty"`
	Receipt []byte    `cbor:"2,keyasint,omitempty"`
	Leaf    tlog.Hash `cbor:"3,keyasint,omitzero"`
}

// Fork describes the fork that a verified proof demonstrates.
type Fork struct {
	Convention   *SignedConvention // the newest convention version in the proof file
	Party        Party
	Generation   uint64
	Older, Newer ProvenHead
	Held         tlog.Hash // root of the newer tree's first Older.Size leaves
}

// ProvenHead is a head with a verified signature.
type ProvenHead struct {
	Size      uint64
	Root      tlog.Hash
	Claims    *Claims     // set for a tender or receipt; nil for a checkpoint
	Key       keys.Public // the log key that signed this head
	Directory uint64      // number of the directory that lists the key
}

// Form says in words whether the head comes from a checkpoint, a tender or a receipt.
func (h *ProvenHead) Form() string {
	switch {
	case h.Claims == nil:
		return "checkpoint"
	case h.Claims.Of == nil:
		return "tender"
	}
	return "receipt"
}

// ParseForkProof decodes a fork proof of at most MaxForkProof bytes strictly. Check verifies the
// proof.
func ParseForkProof(raw []byte) (*ForkProof, error) {
	p := new(ForkProof)
	if err := Unmarshal(raw, p, MaxForkProof); err != nil {
		return nil, prefixError(err, "fork proof")
	}
	switch {
	case p.Magic != forkMagic:
		return nil, Refuse(CodeMalformed, "not a fork proof of this version")
	case len(p.Documents) < 2 || len(p.Documents) > MaxForkDocuments:
		return nil, Refuse(CodeMalformed, "fork proof: %d documents, 2 to %d are allowed", len(p.Documents),
			MaxForkDocuments)
	case slices.ContainsFunc(p.Documents, func(d []byte) bool { return len(d) == 0 || len(d) > MaxDocument }):
		return nil, Refuse(CodeMalformed, "fork proof: a document is empty or longer than %d bytes", MaxDocument)
	case len(p.Path) > tlog.MaxPath:
		return nil, Refuse(CodeMalformed, "fork proof: %d hashes, at most %d are allowed", len(p.Path), tlog.MaxPath)
	}
	for _, h := range []*SignedHead{&p.Older, &p.Newer} {
		if _, err := h.parseUnverified(); err != nil {
			return nil, prefixError(err, "fork proof")
		}
	}
	return p, nil
}

// headClaim is the content of a signed head before its signature is verified.
type headClaim struct {
	party      Party
	generation uint64
	size       uint64
	root       tlog.Hash
	receipt    *Receipt // nil if the head comes from a checkpoint
}

func (h *SignedHead) parseUnverified() (*headClaim, error) {
	if (len(h.Note) == 0) == (len(h.Receipt) == 0) || (len(h.Receipt) == 0) != (h.Leaf == tlog.Hash{}) {
		return nil, Refuse(CodeMalformed, "a head must be a checkpoint, or a tender or receipt with its leaf")
	}
	if len(h.Receipt) > 0 {
		r, err := ParseReceipt(h.Receipt)
		if err != nil {
			return nil, err
		}
		root, err := r.Root(h.Leaf)
		if err != nil {
			return nil, err
		}
		return &headClaim{r.Party, r.Generation, r.Index + 1, root, r}, nil
	}
	if len(h.Note) > MaxOwnCheckpoint {
		return nil, Refuse(CodeMalformed, "checkpoint of %d bytes, at most %d", len(h.Note), MaxOwnCheckpoint)
	}
	c, err := tlog.ClaimedCheckpoint(h.Note)
	if err != nil {
		return nil, Refuse(CodeMalformed, "%v", err)
	}
	// tlog.ClaimedCheckpoint accepts a repeated signature line, so compare the bytes to refuse one.
	if alone, err := splitNoteBySignature(h.Note); err != nil || len(alone) != 1 ||
		!bytes.Equal(alone[0].Note, h.Note) {
		return nil, Refuse(CodeMalformed, "a checkpoint must have one signature, of its own log")
	}
	party, generation, ok := SplitOrigin(c.Origin)
	if !ok || c.Size == 0 {
		return nil, Refuse(CodeMalformed, "%q of size %d is no head of a party's log with entries", c.Origin, c.Size)
	}
	return &headClaim{party, generation, c.Size, c.Root, nil}, nil
}

// verifySignature verifies the head's signature with a log key.
func (h *SignedHead) verifySignature(c *headClaim, convention ID, log keys.Public) error {
	if c.receipt != nil {
		return c.receipt.VerifyRoot(c.root, convention, log)
	}
	_, err := tlog.ParseCheckpoint(h.Note, tlog.Origin(string(c.party), c.generation), log)
	return err
}

// Check verifies the proof. pin is the convention's id as the reader knows it; with a zero pin the
// documents in the file decide. The error wraps ErrNoFork, or has a code (SPEC §7.11).
func (p *ForkProof) Check(pin ID) (*Fork, error) {
	older, err := p.Older.parseUnverified()
	if err != nil {
		return nil, err
	}
	newer, err := p.Newer.parseUnverified()
	if err != nil {
		return nil, err
	}
	if older.party != newer.party || older.generation != newer.generation {
		return nil, fmt.Errorf("%w: the heads are of %s, generation %d, and of %s, generation %d: two logs",
			ErrNoFork, older.party, older.generation, newer.party, newer.generation)
	}
	f := &Fork{Party: older.party, Generation: older.generation}
	directories, err := f.parseAndVerifyDocuments(p.Documents, pin)
	if err != nil {
		return nil, err
	}
	used := make([]bool, len(directories))
	for _, h := range []struct {
		signed *SignedHead
		claim  *headClaim
		proven *ProvenHead
	}{{&p.Older, older, &f.Older}, {&p.Newer, newer, &f.Newer}} {
		at := slices.IndexFunc(directories, func(d *SignedDirectory) bool {
			return h.signed.verifySignature(h.claim, f.Convention.ID, d.Log) == nil
		})
		if at < 0 {
			return nil, Refuse(CodeBadSignature,
				"the head of size %d is not signed with a log key of %s in these directories", h.claim.size, f.Party)
		}
		used[at] = true
		*h.proven = ProvenHead{Size: h.claim.size, Root: h.claim.root, Key: directories[at].Log,
			Directory: directories[at].Number}
		if h.claim.receipt != nil {
			h.proven.Claims = &h.claim.receipt.Claims
		}
	}
	if at := slices.Index(used, false); at >= 0 {
		return nil, Refuse(CodeDocument, "no head needs directory %d of %s", directories[at].Number, f.Party)
	}
	return f, f.checkContradiction(p.Path)
}

// parseAndVerifyDocuments verifies the documents, from version 1 of the convention to the party's
// directories.
func (f *Fork) parseAndVerifyDocuments(list [][]byte, pin ID) (directories []*SignedDirectory, err error) {
	for i, raw := range list {
		st, err := Parse(raw)
		if err != nil {
			return nil, prefixError(err, "document %d", i+1)
		}
		if i == 0 || st.Header.Kind == KindConvention {
			if f.Convention, err = ParseConvention(raw, f.Convention); err != nil {
				return nil, prefixError(err, "document %d", i+1)
			}
			if i == 0 && !pin.IsZero() && f.Convention.ID != pin {
				return nil, Refuse(CodeConvention, "the proof is about convention %s, not about %s, which was demanded",
					f.Convention.ID, pin)
			}
			continue
		}
		d, err := ParseDirectory(raw, f.Convention)
		if err != nil {
			return nil, prefixError(err, "document %d", i+1)
		}
		if d.Party != f.Party {
			return nil, Refuse(CodeDocument, "document %d is a directory of %s; the heads are of %s",
				i+1, d.Party, f.Party)
		}
		directories = append(directories, d)
	}
	if last := directories; len(last) == 0 || !bytes.Equal(last[len(last)-1].Raw, list[len(list)-1]) {
		return nil, Refuse(CodeDocument, "the last document is no directory")
	}
	return directories, nil
}

// checkContradiction returns nil only if no append-only log can have both heads.
func (f *Fork) checkContradiction(path []tlog.Hash) error {
	switch order := bytes.Compare(f.Older.Root[:], f.Newer.Root[:]); {
	case f.Older.Size > f.Newer.Size || f.Older.Size == f.Newer.Size && order > 0:
		return fmt.Errorf("%w: the older head is not the first", ErrNoFork)
	case f.Older.Size == f.Newer.Size && order == 0:
		return fmt.Errorf("%w: both heads are the same", ErrNoFork)
	case f.Older.Size == f.Newer.Size && len(path) > 0:
		return fmt.Errorf("%w: %d hashes for heads of equal size, want none", ErrNoFork, len(path))
	case f.Older.Size == f.Newer.Size:
		f.Held = f.Newer.Root
		return nil
	}
	held, root, err := tlog.RootsFromConsistency(f.Older.Size, f.Newer.Size, path)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrNoFork, err)
	case root != f.Newer.Root:
		return fmt.Errorf("%w: its hashes do not lead to the root of the newer head", ErrNoFork)
	case held == f.Older.Root:
		return fmt.Errorf("%w: the newer head extends the older one", ErrNoFork)
	}
	f.Held = held
	return nil
}

// MakeForkProof returns a checked fork proof of two heads of one log, in any order. It removes the
// cosignatures of a checkpoint. conventions are the versions from 1 on. directories must include
// those with the log keys of both heads. path leads from the smaller size to the larger one
// (tlog.RootsFromConsistency), and is empty for equal sizes.
func MakeForkProof(conventions []*SignedConvention, directories []*SignedDirectory, one, two SignedHead,
	path []tlog.Hash) ([]byte, error) {
	if len(conventions) == 0 {
		return nil, Refuse(CodeNeed, "the convention is not known")
	}
	byNumber := func(a, b *SignedDirectory) int { return cmp.Compare(a.Number, b.Number) }
	directories = slices.SortedStableFunc(slices.Values(directories), byNumber)
	first, a, err := one.findSigner(conventions[0].ID, directories)
	if err != nil {
		return nil, err
	}
	second, b, err := two.findSigner(conventions[0].ID, directories)
	if err != nil {
		return nil, err
	}
	directories = []*SignedDirectory{first, second}
	slices.SortStableFunc(directories, byNumber)
	directories = slices.Compact(directories)
	p := &ForkProof{Magic: forkMagic, Older: one, Newer: two, Path: path}
	if a.size > b.size || a.size == b.size && bytes.Compare(a.root[:], b.root[:]) > 0 {
		p.Older, p.Newer = two, one
	}
	if p.Documents, err = orderProofDocuments(conventions, directories); err != nil {
		return nil, err
	}
	if _, err := p.Check(conventions[0].ID); err != nil {
		return nil, err
	}
	raw, err := Marshal(p)
	if err != nil {
		return nil, err
	}
	_, err = ParseForkProof(raw)
	return raw, err
}

// orderProofDocuments orders the documents for a proof: each directory follows the first version of
// the convention that verifies it.
func orderProofDocuments(conventions []*SignedConvention, directories []*SignedDirectory) (list [][]byte, err error) {
	next := 0
	for _, d := range directories {
		err := Refuse(CodeNeed, "version 1 of the convention is not known")
		if next > 0 {
			_, err = ParseDirectory(d.Raw, conventions[next-1])
		}
		for ; err != nil && next < len(conventions); next++ {
			list = append(list, conventions[next].Raw)
			_, err = ParseDirectory(d.Raw, conventions[next])
		}
		if err != nil {
			return nil, prefixError(err, "directory %d of %s", d.Number, d.Party)
		}
		list = append(list, d.Raw)
	}
	return list, nil
}

// findSigner returns the directory whose log key signed the head. It strips the cosignatures from a
// checkpoint.
func (h *SignedHead) findSigner(convention ID, directories []*SignedDirectory) (*SignedDirectory, *headClaim, error) {
	forms := []SignedHead{*h}
	if len(h.Note) > 0 {
		var err error
		if forms, err = splitNoteBySignature(h.Note); err != nil {
			return nil, nil, Refuse(CodeMalformed, "%v", err)
		}
	}
	for i := range forms {
		c, err := forms[i].parseUnverified()
		if err != nil {
			continue
		}
		for _, d := range directories {
			if d.Party == c.party && forms[i].verifySignature(c, convention, d.Log) == nil {
				*h = forms[i]
				return d, c, nil
			}
		}
	}
	return nil, nil, Refuse(CodeBadSignature, "a head is not signed with a log key in these directories")
}

// splitNoteBySignature splits a note with several signatures into notes with one signature each.
func splitNoteBySignature(b []byte) (list []SignedHead, err error) {
	text, lines, err := tlog.SplitNote(b)
	for _, l := range lines {
		list = append(list, SignedHead{Note: fmt.Appendf(nil, "%s\n\u2014 %s %s\n", text, l.Name, l.Base64)})
	}
	return list, err
}
