package audit

import (
	"fmt"
)

// This file finds forks from the order of signatures. An entry of XA that holds a signature over
// XB's log is newer than every entry in the signed tree. Suppose that tree contains a signature by
// XA for an index beyond the end of XA's export. Then XA's entry is newer than that signature but
// has a lower index, so XA has two histories (SPEC §10.2 rule 5).

// entryOrderEvidence collects what reportEntriesAfterLaterSignatures needs to find an entry that is
// newer than its party's signature for a higher index.
type entryOrderEvidence struct {
	// known holds, for each pair of exports, the first one's proof of the largest tree of the
	// second.
	known map[logPair]*proof
	// placed holds, for each export and other log, the export's first proof of an index beyond the
	// end of that log's exports.
	placed map[placedKey]*proofInExport
	// the entry with the latest time in the exports of a log, or nil
	newest map[logID]*proofInExport
}

type placedKey struct {
	holder int
	log    logID
}

func newEntryOrderEvidence() entryOrderEvidence {
	return entryOrderEvidence{known: map[logPair]*proof{}, placed: map[placedKey]*proofInExport{},
		newest: map[logID]*proofInExport{}}
}

// recordLargestProvenTree keeps p, whose root matches the log in signerExport, if it covers more of
// that log than any other proof found so far in holderExport.
func (o *entryOrderEvidence) recordLargestProvenTree(holderExport, signerExport int, p *proof) {
	if k := o.known[logPair{holderExport, signerExport}]; k == nil || p.Index > k.Index {
		known := *p
		o.known[logPair{holderExport, signerExport}] = &known
	}
}

// recordSignatureBeyondEnd records the first signature for an index that no export of its log
// reaches.
func (o *entryOrderEvidence) recordSignatureBeyondEnd(holderExport int, p *proof) {
	key := placedKey{holderExport, p.signerLogID()}
	if x := o.placed[key]; p.Kind != headProof && (x == nil || p.Own < x.Own) {
		o.placed[key] = &proofInExport{uint64(holderExport), *p}
	}
}

// reportEntriesAfterLaterSignatures reports, once per log, an entry that is newer than a signature
// for a higher index. It skips logs that are already known to have forked.
func (c *crossCheck) reportEntriesAfterLaterSignatures() {
	for n, of := range c.logs {
		log := of.logID
		for holder, by := range c.logs {
			p, k := c.order.placed[placedKey{holder, log}], c.order.known[logPair{n, holder}]
			if _, told := c.forked[log]; told || p == nil || k == nil || k.Index < p.Own {
				continue
			}
			c.markForked(log, k.Own)
			of.addObservation(withDoubt(NewObservation(Fork, log.Party, k.Own,
				"%s signed a tree of size %d (%s), and shows here, before its end, an entry that rests on the log of %s up to entry %d, which has that signature in it: these are two histories",
				log.Party, p.Index+1, c.describeProofLocation(p), by.Party, k.Index), c.doubtOfProof(p)))
		}
	}
}

// newestExportedEntry returns the entry with the latest time in the exports of a log, in the form
// of a proof, or nil.
func (c *crossCheck) newestExportedEntry(log logID) *proofInExport {
	newest, known := c.order.newest[log]
	if known {
		return newest
	}
	for n, j := range c.logs {
		if j.logID != log || j.latest.time == 0 {
			continue
		}
		if newest == nil || j.latest.time > newest.Time {
			newest = &proofInExport{uint64(n), proof{Kind: shownEntry, Own: j.latest.entry, Party: log.Party,
				Generation: log.Generation, Index: j.latest.entry, Time: j.latest.time}}
		}
	}
	c.order.newest[log] = newest
	return newest
}

// checkHeadPredatesEntry reports a clock conflict if a tree of another log was held or cosigned
// well before the time of an entry inside it. Proofs with a proven time of their own are left to
// checkProofsBeyondExports.
func (c *crossCheck) checkHeadPredatesEntry(holderExport int, p *proof) {
	newest, by := c.newestExportedEntry(p.signerLogID()), c.logs[holderExport]
	if newest == nil || p.Kind == headProof || p.isTenderOrReceipt() && !p.Unproven {
		return
	}
	party, entry, behind := by.Party, p.Own, by.Party
	t, unproven, what := p.OwnTime, p.OwnUnproven,
		fmt.Sprintf("entry %d of %s, at %s,", p.Own, party, FormatTime(p.OwnTime))
	if p.Kind == anchorProof {
		party, entry, behind = p.Party, newest.Index, p.By
		t, unproven, what = p.Time+wholeSecond, false,
			fmt.Sprintf("a cosignature of %s, at %s,", p.By, FormatTime(p.Time))
	}
	if unproven || !isMisorderedBeyondSkew(t, newest.Time) {
		return
	}
	o := NewObservation(TimeContradiction, party, entry,
		"%s has a tree of %d entries of %s, of which entry %d, at %s, is one by the log that %s shows, %s later",
		what, p.Index+1, p.Party, newest.Index, FormatTime(newest.Time), p.Party,
		FormatDuration(newest.Time-t))
	by.reportClockDifference(o, timedEntry{party: behind, time: t}, timedEntry{p.Party, newest.Index, newest.Time})
}
