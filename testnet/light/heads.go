package light

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

// verifyHead verifies a peer's tender or receipt for a leaf, and remembers the tree that it proves.
func (p *Party) verifyHead(r *hotline.Receipt, leaf tlog.Hash, d *hotline.SignedDirectory) error {
	if r.Generation != d.Generation {
		return fmt.Errorf("generation %d, but the directory has %d", r.Generation, d.Generation)
	}
	root, err := r.Root(leaf)
	if err != nil {
		return err
	}
	if r.VerifyRoot(root, p.keys.Convention.ID, d.Log) != nil {
		// With both hashes an implementer can tell a wrong leaf from a wrong path or signature.
		return fmt.Errorf("no signature of the log key for entry %d: rebuilt, it has the leaf hash %x, "+
			"and the path leads to the root %x", r.Index, leaf, root)
	}
	other := p.peer(d.Party)
	head := tlog.Checkpoint{Origin: tlog.Origin(string(d.Party), d.Generation), Size: r.Index + 1, Root: root}
	other.heads = append(other.heads, head)
	if other.newest == nil || other.newest.Size < head.Size {
		other.newest, other.proof = peerHead(head), &link.HeadProof{Leaf: leaf, Receipt: r.Raw}
	}
	return nil
}

func peerHead(c tlog.Checkpoint) *hotline.PeerHead {
	if c.Size == 0 {
		return nil
	}
	return &hotline.PeerHead{Origin: c.Origin, Size: c.Size, Root: c.Root}
}

// Heads returns the tree of each tender, receipt and checkpoint that a party has given us.
func (p *Party) Heads(of hotline.Party) []tlog.Checkpoint {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.peer(of).heads)
}

// cosign answers a peer's checkpoint as its witness (CORE §7.8).
func (p *Party) cosign(asked *Exchange) (*link.Answer, error) {
	x, err := tlog.ParseExtension(asked.Question.Checkpoint)
	if err != nil {
		return nil, hotline.Refuse(hotline.CodeMalformed, "%v", err)
	}
	d, other := p.documents.Directory(asked.From), p.peer(asked.From)
	c, err := tlog.ParseCheckpoint(x.Note, tlog.Origin(string(d.Party), d.Generation), d.Log)
	if err != nil {
		return nil, hotline.Refuse(hotline.CodeBadSignature, "%v", err)
	}
	if x.Old != other.cosigned.Size {
		return &link.Answer{Code: hotline.CodeConflict, Head: peerHead(other.cosigned)}, nil
	}
	if err := x.Extends(other.cosigned.Root, c); err != nil {
		return nil, hotline.Refuse(hotline.CodeInconsistent, "from size %d to %d: %v", x.Old, c.Size, err)
	}
	other.cosigned, other.heads = c, append(other.heads, c)
	asked.Cosigned = c.Size
	a := &link.Answer{}
	for _, key := range []*keys.Private{p.keys.Witness, p.keys.WitnessPQ} {
		line, err := tlog.Cosign(c, tlog.WitnessName(string(p.Code)), uint64(time.Now().Unix()), key)
		if err != nil {
			return nil, err
		}
		a.Cosignature = append(a.Cosignature, line...)
	}
	return a, nil
}

// Entries returns the party's log.
func (p *Party) Entries() [][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.log.Entries)
}

// Append logs any bytes as an entry, and returns the tree that ends with it.
func (p *Party) Append(entry []byte) *tlog.Frontier {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.log.AppendRaw(entry)
	return treeOf(p.log.Entries)
}

// Checkpoint signs the tree of any entries as the party's log, and proves that it extends the first
// old of them.
func (p *Party) Checkpoint(entries [][]byte, old uint64) (tlog.Checkpoint, *tlog.Extension) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := tlog.Checkpoint{Origin: tlog.Origin(string(p.Code), p.log.Generation), Size: uint64(len(entries)),
		Root: treeOf(entries).Root()}
	x := &tlog.Extension{Old: old, Note: must(tlog.SignCheckpoint(c, p.keys.Log))}
	for _, span := range tlog.ConsistencyRanges(old, c.Size) {
		if span[0] != 0 || span[1] != old { // the verifier has the old root
			x.Proof = append(x.Proof, treeOf(entries[span[0]:span[1]]).Root())
		}
	}
	return c, x
}

func treeOf(entries [][]byte) *tlog.Frontier {
	tree := new(tlog.Frontier)
	for _, entry := range entries {
		tree.Append(tlog.LeafHash(entry))
	}
	return tree
}
