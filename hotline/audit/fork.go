package audit

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// logPair holds the numbers of two exports: one that contains signatures, and one of the log that
// those signatures are about.
type logPair struct{ holderExport, signerExport int }

// forkEvidence summarizes the signatures that contradict an export's tree: the one with the lowest
// index among those with the least doubt (see replaced_keys.go), and their number.
type forkEvidence struct {
	least proof
	doubt uint64
	count uint64
}

// recordFork records a signature that does not fit the tree in the signer's export.
func (c *crossCheck) recordFork(holderExport, signerExport int, p *proof) error {
	f := c.forks[logPair{holderExport, signerExport}]
	doubt := c.logs[holderExport].docs.doubts.at(p.Party, p.Own)
	if f == nil {
		f = &forkEvidence{least: *p, doubt: doubt}
		c.forks[logPair{holderExport, signerExport}] = f
	}
	if doubt < f.doubt || doubt == f.doubt && p.Index < f.least.Index {
		f.least, f.doubt = *p, doubt
	}
	f.count++
	c.markForked(p.signerLogID(), p.Index)
	return c.heads.Add(&proofInExport{uint64(holderExport), *p})
}

// markForked records the lowest index at or before which two trees of a log differ.
func (c *crossCheck) markForked(log logID, at uint64) {
	if least, ok := c.forked[log]; !ok || at < least {
		c.forked[log] = at
	}
}

// reportForks adds one observation for each pair of logs in which the first holds signatures that
// contradict the tree of the second.
func (c *crossCheck) reportForks() error {
	for holderExport, by := range c.logs {
		for signerExport, of := range c.logs {
			f := c.forks[logPair{holderExport, signerExport}]
			if f == nil {
				continue
			}
			o := NewObservation(Fork, of.Party, f.least.Index,
				"%s signed another tree of size %d than that of the log which it shows (the signature is in entry %d of %s; %d such in all)",
				of.Party, f.least.Index+1, f.least.Own, by.Party, f.count)
			head, err := by.rereadSignedHead(&f.least)
			if err != nil {
				return fmt.Errorf("entry %d of %s: %w", f.least.Own, by.export.Path, err)
			}
			if o.Proof, err = c.writeForkProof(of, by, head, f.least.Index+1); err != nil {
				return err
			}
			remark, err := c.remarkOnSignedHeads(of.logID, head, hotline.SignedHead{Note: of.export.Checkpoint})
			if err != nil {
				return err
			}
			o.Text += remark
			of.addObservation(withDoubt(o, f.doubt))
		}
	}
	return nil
}

// compareExportsOfSameLog compares exports of one log with each other.
func (c *crossCheck) compareExportsOfSameLog() error {
	for a, x := range c.logs {
		for _, y := range c.logs[a+1:] {
			if x.logID != y.logID {
				continue
			}
			size := min(x.leaves.Size, y.leaves.Size)
			k, err := x.leaves.At(size - 1)
			if err != nil {
				return err
			}
			l, err := y.leaves.At(size - 1)
			if err != nil {
				return err
			}
			if k.root == l.root {
				continue
			}
			c.bounds.forked[y.logID] = true
			c.markForked(y.logID, 0)
			o := NewObservation(Fork, y.Party, size-1,
				"%s and %s are of one log and differ at size %d or before: %s signed both",
				x.export.Path, y.export.Path, size, y.Party)
			shorter, longer := x, y
			if y.leaves.Size < x.leaves.Size {
				shorter, longer = y, x
			}
			if o.Proof, err = c.writeForkProof(longer, shorter, hotline.SignedHead{Note: shorter.export.Checkpoint},
				size); err != nil {
				return err
			}
			remark, err := c.remarkOnSignedHeads(y.logID, hotline.SignedHead{Note: x.export.Checkpoint},
				hotline.SignedHead{Note: y.export.Checkpoint})
			if err != nil {
				return err
			}
			o.Text += remark
			y.addObservation(withDoubt(o, c.doubtOfEntry(x, size-1)))
		}
	}
	return nil
}

// rereadSignedHead rereads the entry in which a proof was found, and returns the signed head in its
// original bytes.
func (j *logAudit) rereadSignedHead(p *proof) (h hotline.SignedHead, err error) {
	raw, err := j.rereadEntry(p.Own)
	if err != nil {
		return h, err
	}
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return h, err
	}
	if p.Kind == anchorProof {
		a, err := hotline.ParseAnchor(anchorInEntry(e, content))
		if err != nil {
			return h, err
		}
		return hotline.SignedHead{Note: a.Own()}, nil
	}
	switch c := content.(type) {
	case *hotline.Received:
		return hotline.SignedHead{Receipt: c.Tender, Leaf: p.Leaf}, nil
	case *hotline.Receipted:
		if p.Kind == tenderProof {
			return hotline.SignedHead{Receipt: c.Tender, Leaf: p.Leaf}, nil
		}
		return hotline.SignedHead{Receipt: c.Receipt, Leaf: p.Leaf}, nil
	case *hotline.Witnessed:
		for i := range c.Heads {
			if c.Heads[i].Party == p.Party {
				return hotline.SignedHead{Note: c.Heads[i].Checkpoint}, nil
			}
		}
	}
	return h, errors.New("the entry holds no head of the other log")
}

// anchorInEntry returns the anchor in a sent or received entry, or nil.
func anchorInEntry(e *hotline.Entry, content any) []byte {
	switch c := content.(type) {
	case *hotline.Sent:
		return c.Anchor
	case *hotline.Received:
		return e.Parts.Sender.Sent.Anchor
	}
	return nil
}

// writeForkProof writes a file that proves that a signed head, found in headHolder, contradicts
// forkedLog (SPEC §7.11). It returns the file's name, or "" if proofs are switched off or none can
// be built; the report then says why.
func (c *crossCheck) writeForkProof(forkedLog, headHolder *logAudit, head hotline.SignedHead,
	headSize uint64) (fileName string, err error) {
	if c.proofs == "" {
		return "", nil
	}
	path, err := forkedLog.consistencyPath(headSize)
	if err != nil {
		return "", err
	}
	return c.writeConflictingHeadsProof(forkedLog.logID, headSize, forkedLog, headHolder,
		hotline.SignedHead{Note: forkedLog.export.Checkpoint},
		head, path)
}

// writeConflictingHeadsProof writes a file that proves that two signed heads of one log contradict
// each other. size is that of the smaller head, and one and two are the exports in which the heads
// were found.
func (c *crossCheck) writeConflictingHeadsProof(log logID, size uint64, one, two *logAudit, a, b hotline.SignedHead,
	path []tlog.Hash) (name string, err error) {
	directories := one.docs.directories[log.Party]
	if two != one {
		directories = slices.Concat(two.docs.directories[log.Party], directories)
	}
	var raw []byte
	for _, documents := range []*documents{one.docs, two.docs} {
		if raw, err = hotline.MakeForkProof(documents.conventions, directories, a, b, path); err == nil {
			break
		}
	}
	if err != nil {
		c.report.addCaveat(unjudgedSignatures, log.Party,
			"the fork of %s at size %d: these exports allow no proof for others: %v", log.Party, size, err)
		return "", nil
	}
	sum := sha256.Sum256(raw)
	name = fmt.Sprintf("fork-%s-%d-%x.proof", log.Party, log.Generation, sum[:8])
	return name, saveProofIfAbsent(filepath.Join(c.proofs, name), raw)
}

// consistencyPath returns the consistency path from a smaller size to the tree of the export, or
// nil for the same size.
func (j *logAudit) consistencyPath(size uint64) (path []tlog.Hash, err error) {
	for _, r := range tlog.ConsistencyRanges(size, j.leaves.Size) {
		var tree tlog.Frontier
		for i := r[0]; i < r[1]; i++ {
			k, err := j.leaves.At(i)
			if err != nil {
				return nil, err
			}
			tree.Append(k.leaf)
		}
		path = append(path, tree.Root())
	}
	return path, nil
}

// saveProofIfAbsent writes a file unless it exists: an audit of the same exports writes the same
// bytes.
func saveProofIfAbsent(name string, raw []byte) error {
	err := keys.Write(name, raw)
	if errors.Is(err, fs.ErrExist) {
		old, err := os.ReadFile(name)
		if err == nil && !bytes.Equal(old, raw) {
			err = fmt.Errorf("%s holds something else: name another directory for proofs", name)
		}
		return err
	}
	if err != nil {
		return fmt.Errorf("proof of a fork: %w", err)
	}
	return nil
}
