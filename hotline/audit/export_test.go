package audit

import "example.org/hotline/hotline/audit/export"

// ReplaySequentially replays one export without reading ahead, so that the ledger verifies every
// signature itself. Tests compare its result with that of the concurrent pipeline.
// foreignSignatures counts the signatures over other logs that it found.
func ReplaySequentially(x *export.Dir, tempDir string) (log Log, foreignSignatures uint64, err error) {
	j := newLogAudit(x, NewReport(Streams{Dir: tempDir}), newDutyRows(tempDir), export.Set{}.CoversEntry)
	defer j.close()
	err = x.Reader.Each(func(l export.Leaf) error {
		it := &decodedLeaf{Leaf: l}
		j.preverifier.preverify(it)
		return j.processLeaf(it)
	})
	return j.log, j.proofs.Length, err
}
