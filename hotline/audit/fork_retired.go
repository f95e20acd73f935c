package audit

import (
	"fmt"
	"math"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// Whoever has a copy of a retired log key can sign a second history at any later time. The fork is
// reported all the same, or a party could fork and then rotate. The remark gives the reader what
// the exports show about the time of the signature (SPEC §7.11).

// remarkOnSignedHeads is remarkOnRetiredKeys for heads whose keys are still to be found.
func (c *crossCheck) remarkOnSignedHeads(log logID, heads ...hotline.SignedHead) (string, error) {
	var proven []hotline.ProvenHead
	for _, h := range heads {
		if p, ok := c.findSigner(log, h); ok {
			proven = append(proven, p)
		}
	}
	return c.remarkOnRetiredKeys(log, proven...)
}

// findSigner verifies a head with the log keys in all exports.
func (c *crossCheck) findSigner(log logID, h hotline.SignedHead) (_ hotline.ProvenHead, ok bool) {
	r, _ := hotline.ParseReceipt(h.Receipt) // nil for a checkpoint
	for _, j := range c.logs {
		for _, d := range j.docs.directories[log.Party] {
			if !d.KeepsLog() {
				continue
			}
			if r == nil {
				x, err := tlog.ParseCheckpoint(h.Note, tlog.Origin(string(log.Party), log.Generation), d.Log)
				if err == nil {
					return hotline.ProvenHead{Size: x.Size, Root: x.Root, Key: d.Log, Directory: d.Number}, true
				}
			} else if root, err := r.Verify(h.Leaf, j.docs.conventions[0].ID, d.Log); err == nil {
				return hotline.ProvenHead{Size: r.Index + 1, Root: root, Key: d.Log, Directory: d.Number}, true
			}
		}
	}
	return hotline.ProvenHead{}, false
}

// remarkOnRetiredKeys returns the sentences to add to the observation of a fork: one for each head
// whose key a directory in the exports has retired.
func (c *crossCheck) remarkOnRetiredKeys(log logID, heads ...hotline.ProvenHead) (remark string, err error) {
	for i := range heads {
		h, number := &heads[i], uint64(math.MaxUint64)
		for _, j := range c.logs {
			retiring, _ := j.docs.findRetirement(log.Party, h)
			number = min(number, retiring)
		}
		if number == math.MaxUint64 {
			continue
		}
		held, err := c.describeEarlierHolder(log, h)
		if err != nil {
			return "", err
		}
		remark += fmt.Sprintf(". The head of size %d rests on a retired key, which directory %d of %s replaced: %s",
			h.Size, number, log.Party, held)
	}
	return remark, nil
}

// describeEarlierHolder says whether another party logged a head before it logged the end of its
// key.
func (c *crossCheck) describeEarlierHolder(log logID, h *hotline.ProvenHead) (string, error) {
	for _, j := range c.logs {
		if j.Party == log.Party {
			continue
		}
		_, retiredAt := j.docs.findRetirement(log.Party, h)
		for p, err := range j.proofs.All() {
			if err != nil {
				return "", err
			}
			isSigned := p.Kind != headProof && p.Kind != answerProof
			if isSigned && p.signerLogID() == log && p.Index+1 == h.Size && p.Root == h.Root && p.Own < retiredAt {
				return fmt.Sprintf("%s held it in entry %d, before it had that directory", j.Party, p.Own), nil
			}
		}
	}
	return "no other party's export shows it from before that directory, so a copy of the key could have made it later", nil
}

// findRetirement returns the lowest number and the first entry of the directories in this log that
// replace the key of a head. Both are math.MaxUint64 if there is none.
func (c *documents) findRetirement(p hotline.Party, h *hotline.ProvenHead) (number, entry uint64) {
	number, entry = math.MaxUint64, math.MaxUint64
	for _, d := range c.directories[p] {
		if d.Log == h.Key { // the key is still in force, or was brought back
			number, entry = math.MaxUint64, math.MaxUint64
		} else if d.Number > h.Directory {
			number, entry = min(number, d.Number), min(entry, c.loggedAt[d])
		}
	}
	return number, entry
}
