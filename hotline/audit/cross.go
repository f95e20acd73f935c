package audit

import (
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
)

// proof is a signature by one party over its own log, found in another party's log. The party that
// found it is called the holder. The signature commits the signer to the leaf or root at Index.
type proof struct {
	Kind proofKind
	Own  uint64 // index of the entry in which the signature was found
	// OwnTime is the time of the entry in which the signature was found or, for a head named in a
	// statement, the time of the sender's entry.
	OwnTime    hotline.Time
	Statement  hotline.ID
	Party      hotline.Party // owner of the other log
	Generation uint64
	Index      uint64
	// Time is the signed time of the other log's entry or, for an anchor, the time of the
	// cosignature.
	Time     hotline.Time
	Sequence uint64 // tenders only: the statement's sequence number at its receiver
	Case     string // the case as PARTY/ID; empty for a checkpoint or without a case
	// Leaf and Root are the signed hashes. Leaf is zero for a head or an anchor, which cover only a
	// tree.
	Leaf, Root tlog.Hash
	// OwnUnproven is set if no quorum of clocks backed OwnTime, and Unproven if none backed Time.
	OwnUnproven, Unproven bool
	// By is the sender of the statement that names a head, or the witness of an anchor.
	By hotline.Party
	// Stated is the index, in its sender's log, of the statement that was receipted or that names
	// the head.
	Stated   uint64
	Tendered tlog.Hash     // receipts only: root signed by the tender that the receipt covers
	What     hotline.Kind  // tenders and receipts: kind of the statement
	Rejected hotline.Code  // tenders only: why the statement was rejected, if it was
	Seats    hotline.Seats // acknowledgements only: the seats that acknowledged
}

type proofKind uint8

const (
	// tenderProof is the tender of a received statement, or a tender by the log's owner for a tree
	// that differs from its export.
	tenderProof  proofKind = 1
	receiptProof proofKind = 2 // a receipt for a statement that this log's owner sent
	headProof    proofKind = 3 // a checkpoint that the author of a statement knew
	// witnessProof is another log's signed checkpoint that this log's owner cosigned.
	witnessProof proofKind = 4
	anchorProof  proofKind = 5 // a cosignature in an anchor, of this log or of the sender's log
	// answerProof is an acknowledgement by this log's owner of a statement by Party. It has no
	// Index.
	answerProof proofKind = 6
	// shownEntry stands for an entry shown in an export. It is used only in comparisons, and never
	// stored.
	shownEntry proofKind = 7
)

func (p *proof) signerLogID() logID { return logID{p.Party, p.Generation} }

// isCheckpoint reports whether the proof is a checkpoint, either named in a statement or cosigned.
func (p *proof) isCheckpoint() bool { return p.Kind == headProof || p.Kind == witnessProof }

// isTenderOrReceipt reports whether the proof covers one entry with its leaf and time. A head and
// an anchor cover only a tree.
func (p *proof) isTenderOrReceipt() bool { return p.Kind == tenderProof || p.Kind == receiptProof }

// collectCrossLogProofs extracts the signatures over other logs from a verified entry, and checks
// their times against the entry's.
func (j *logAudit) collectCrossLogProofs(it *decodedLeaf) error {
	f := &it.preverified
	if f.place == nil {
		switch c := it.content.(type) {
		// Retry the verification of the tender or receipt: the worker may have run before the sent
		// entry that it needs was readable.
		case *hotline.Received:
			j.preverifier.preverifyReceived(f, it.entry, c)
		case *hotline.Receipted:
			j.preverifier.preverifyReceipted(f, it.Index, it.entry, c)
		}
	}
	switch c := it.content.(type) {
	case *hotline.Witnessed:
		return j.collectWitnessedHeads(it, c)
	case *hotline.Sent:
		if f.st == nil || f.st.Header.From != j.Party {
			// The entry logs another party's statement as sent, so it proves neither a time nor a
			// head.
			return nil
		}
	}
	if err := j.collectHeadCitedByStatement(it); err != nil {
		return err
	}
	if err := j.recordAnchorCosignatures(it); err != nil {
		return err
	}
	if f.place == nil {
		return j.collectAcknowledgement(it)
	}
	p := j.proofInEntry(it)
	if c, ok := it.content.(*hotline.Received); ok {
		j.checkKeyInForce(it, c)
	}
	proven := !p.Unproven && !p.OwnUnproven
	if p.Kind == receiptProof {
		if proven {
			j.checkTimeOrder(p.Statement, timedEntry{f.proof.Party, f.proof.Index, f.proof.Time},
				timedEntry{j.Party, p.Stated, f.sentTime})
		}
		if err := j.collectTenderFromFork(it); err != nil {
			return err
		}
	}
	if proven {
		j.checkTimeOrder(p.Statement, timedEntry{j.Party, it.Index, it.entry.Time},
			timedEntry{p.Party, p.Index, p.Time})
	}
	return j.proofs.Add(&p)
}

// proofInEntry returns the proof in a received or receipted entry.
func (j *logAudit) proofInEntry(it *decodedLeaf) proof {
	f := &it.preverified
	p := proof{Own: it.Index, OwnTime: it.entry.Time, Statement: f.proof.Statement, Party: f.place.party,
		Generation: f.place.generation, Index: f.place.index, Time: f.place.time, Leaf: f.place.leaf,
		Root: f.place.root}
	st := f.st
	if st == nil {
		st = f.own
	}
	// Take the case from the signed statement, because the entry's scope is only this log's claim.
	p.Case, p.What = export.CaseKey(st.InCase()), st.Header.Kind
	switch c := it.content.(type) {
	case *hotline.Received:
		p.Kind, p.Sequence, p.Rejected = tenderProof, f.sender.Sent.SequenceFor(j.Party), c.Code
		p.OwnUnproven, p.Unproven = j.isTimeUnproven(it), j.report.isMarkedUnproven(p.Party, f.sent.Marks)
	case *hotline.Receipted:
		// A receipted entry has no mark for an unproven time. Its time counts as unproven if it is
		// the latest that the ledger permitted.
		p.Kind, p.Unproven = receiptProof, j.report.isReceptionUnproven(p.Party, f.proof.Of.Marks, f)
		p.OwnUnproven = j.isTimeUnproven(it)
		p.Stated, p.Tendered = f.proof.Of.Index, f.tendered
	}
	return p
}

// collectTenderFromFork records evidence that this party tendered a statement from a tree
// other than the one in its export. Any of its log keys may have signed, since keys rotate; an
// unsigned tender proves nothing.
func (j *logAudit) collectTenderFromFork(it *decodedLeaf) error {
	f, t, self := &it.preverified, it.entry.Parts.Tender, j.Party
	if t.Party != self || t.Generation != j.Generation || t.Index != f.proof.Of.Index ||
		f.tendered == (tlog.Hash{}) {
		return nil
	}
	k, err := j.leaves.At(t.Index)
	if err != nil || k.root == f.tendered {
		return err
	}
	signed := func(d *hotline.SignedDirectory) bool {
		return t.VerifyRoot(f.tendered, j.export.Convention, d.Log) == nil
	}
	if !slices.ContainsFunc(j.docs.directories[self], signed) {
		return nil
	}
	return j.proofs.Add(&proof{Kind: tenderProof, Own: it.Index, OwnTime: it.entry.Time,
		Statement: t.Statement, Party: self,
		Generation: t.Generation, Index: t.Index, Time: t.Time, Leaf: k.leaf, Root: f.tendered,
		Case: export.CaseKey(f.own.InCase())})
}

// collectAcknowledgement records an acknowledgement sent by this party, to complete the statement's
// row in the sender's chronology.
func (j *logAudit) collectAcknowledgement(it *decodedLeaf) error {
	st := it.preverified.st
	if _, ok := it.content.(*hotline.Sent); !ok || st == nil || st.Header.Kind != hotline.KindAcknowledgement {
		return nil
	}
	for _, to := range st.Header.To {
		if err := j.proofs.Add(&proof{Kind: answerProof, Own: it.Index, OwnTime: it.entry.Time,
			Statement: *st.Header.Re, Party: to, Seats: st.Header.Seats}); err != nil {
			return err
		}
	}
	return nil
}

// isTimeUnproven reports whether the marks say that no quorum of clocks backed the time.
func isTimeUnproven(m hotline.Marks) bool { return m&hotline.MarkTimeUnproven != 0 }

// crossCheck compares the proofs found in each log with the logs that they are about.
type crossCheck struct {
	logs   []*logAudit
	report *Report
	given  map[hotline.Party]givenLog
	longer map[hotline.Party]longerLog
	// limits the observations about logs without an export
	limiter observationLimiter
	// counts the signatures whose signed entry lies in none of the given exports
	unchecked map[uncheckedSignaturesKey]uint64
	forks     map[logPair]*forkEvidence
	bounds    *timeBounds
	unreached *spill.Sorter[proofInExport] // proofs of indexes that no export reaches
	// heads holds the log heads that statements name but that do not match the export, and the
	// signatures that may confirm those heads.
	heads   *spill.Sorter[proofInExport]
	closed  map[logID]*closedGeneration
	forked  map[logID]uint64 // lowest index at which two trees of a log differ
	order   entryOrderEvidence
	tenders *spill.Sorter[tenderedAt]
	proofs  string // directory for proofs of forks, or "" to write none
}

// newCrossCheck returns a crossCheck that writes fork proofs to forkProofDir.
func newCrossCheck(r *Report, forkProofDir string) *crossCheck {
	return &crossCheck{report: r, unchecked: map[uncheckedSignaturesKey]uint64{}, forks: map[logPair]*forkEvidence{},
		closed: map[logID]*closedGeneration{}, forked: map[logID]uint64{}, order: newEntryOrderEvidence(),
		given: map[hotline.Party]givenLog{}, longer: map[hotline.Party]longerLog{},
		unreached: spill.NewSorter(r.streams.Dir, "unseen", compareBySignedIndex),
		heads:     spill.NewSorter(r.streams.Dir, "heads", compareHeads),
		tenders:   spill.NewSorter(r.streams.Dir, "tenders", compareTenders), proofs: forkProofDir}
}

func (c *crossCheck) close() {
	for _, j := range c.logs {
		j.close()
	}
}

// uncheckedSignaturesKey groups the signatures that could not be compared with their log, for one
// caveat per group.
type uncheckedSignaturesKey struct {
	party      hotline.Party
	generation uint64
	// holder is the party in whose log the signatures were found. It is "" if the signed indexes
	// lie beyond the end of the signer's export.
	holder hotline.Party
}

// addCaveat reports how many signatures could not be compared with their log.
func (m uncheckedSignaturesKey) addCaveat(r *Report, signatureCount uint64) {
	if m.holder == "" {
		r.addCaveat(endsEarly, m.party, "%d places in the log of %s lie beyond the end of its export",
			signatureCount, m.party)
		return
	}
	r.addCaveat(notGiven, m.party,
		"the log of %s (generation %d) was not given: %d signatures of it in the log of %s were verified by themselves, not against it",
		m.party, m.generation, signatureCount, m.holder)
}

// checkAllLogs compares the signatures found in every log with the logs that they are about, and
// reports the conflicts.
func (c *crossCheck) checkAllLogs() error {
	c.compareDeclaredFinalHeads()
	if err := c.findEndsOfExports(); err != nil {
		return err
	}
	for n, j := range c.logs {
		for p, err := range j.proofs.All() {
			if err != nil {
				return err
			}
			if err := c.checkProof(n, &p); err != nil {
				return err
			}
		}
	}
	if err := c.checkEarlyCosignatures(); err != nil {
		return err
	}
	if err := c.setBoundsFromCosignatures(); err != nil {
		return err
	}
	if err := c.compareExportsOfSameLog(); err != nil {
		return err
	}
	if err := c.bounds.propagate(); err != nil {
		return err
	}
	if err := c.checkProofsBeyondExports(); err != nil {
		return err
	}
	c.reportEntriesAfterLaterSignatures()
	if err := c.reportForks(); err != nil {
		// Forks are reported first: other parties can cause many of the later observations, which
		// must not crowd out a fork.
		return err
	}
	if err := c.reportGenerationEndConflicts(); err != nil {
		return err
	}
	if err := c.reportMismatchedHeads(); err != nil {
		return err
	}
	if err := c.reportStatementsLoggedTwice(); err != nil {
		return err
	}
	c.reportClockConflicts()
	if err := c.listClockDifferences(); err != nil {
		return err
	}
	c.reportOverdueDisagreements()
	for m, n := range c.unchecked {
		m.addCaveat(c.report, n)
	}
	return c.storeLongerLogs()
}

func (c *crossCheck) checkProof(holderExport int, p *proof) error {
	if p.Kind == answerProof {
		c.markAcknowledgedAtSender(c.logs[holderExport].Party, p)
		return nil
	}
	if err := c.setLowerTimeBound(holderExport, p); err != nil {
		return err
	}
	if err := c.recordTender(holderExport, p); err != nil {
		return err
	}
	c.checkAgainstGenerationEnd(holderExport, p)
	found, seen := false, false
	for signerExport, of := range c.logs {
		if of.logID != p.signerLogID() {
			continue
		}
		found = true
		if p.Index >= of.leaves.Size {
			if err := c.recordProofBeyondExport(holderExport, p); err != nil {
				return err
			}
			continue
		}
		seen = true
		if err := c.compareProofWithSignerLog(holderExport, signerExport, p); err != nil {
			return err
		}
	}
	if !found {
		c.unchecked[uncheckedSignaturesKey{p.Party, p.Generation, c.logs[holderExport].Party}]++
	}
	c.recordUnshownEntry(c.logs[holderExport], p)
	if !seen {
		if found {
			c.order.recordSignatureBeyondEnd(holderExport, p)
			c.checkHeadPredatesEntry(holderExport, p)
		}
		return c.recordProofBeyondExports(holderExport, p)
	}
	return nil
}

// markAcknowledgedAtSender marks a statement as acknowledged in its sender's chronology, since the
// sender's export may end before the acknowledgement arrived.
func (c *crossCheck) markAcknowledgedAtSender(by hotline.Party, p *proof) {
	for _, of := range c.logs {
		if of.Party == p.Party {
			of.chronology.markAcknowledged(p.Statement, by, p.Seats, p.OwnTime)
		}
	}
}

// compareProofWithSignerLog compares a signature found in holderExport with
// signerExport, which shows the signer's log. Both are indexes into c.logs.
func (c *crossCheck) compareProofWithSignerLog(holderExport, signerExport int, p *proof) error {
	of, self := c.logs[signerExport], c.logs[holderExport].Party
	k, err := of.leaves.At(p.Index)
	if err != nil {
		return err
	}
	doubt := c.logs[holderExport].docs.doubts.at(p.Party, p.Own)
	observe := func(o Observation) { of.addObservation(withDoubt(o, doubt)) }
	if k.root == p.Root {
		if doubt == 0 && p.Kind != headProof {
			of.signedByEarlierKeys = max(of.signedByEarlierKeys, p.Index+1)
		}
		c.order.recordLargestProvenTree(holderExport, signerExport, p)
		if err := c.setUpperTimeBound(holderExport, signerExport, p, k); err != nil {
			return err
		}
	}
	switch {
	case p.isCheckpoint():
		return c.checkHeadAgainstExport(holderExport, signerExport, p, k)
	case p.Kind == anchorProof && k.root != p.Root:
		return c.recordFork(holderExport, signerExport, p)
	case p.Kind == anchorProof:
		return nil
	}
	if k.leaf != p.Leaf {
		code, what := TenderNotInLog, "tendered"
		if p.Kind == receiptProof {
			code, what = ReceiptNotInLog, "receipted"
		}
		observe(NewObservation(code, p.Party, p.Index,
			"%s signed that it %s statement %s in this place; another entry stands here (the signature is in entry %d of %s)",
			p.Party, what, p.Statement.Short(), p.Own, self))
		if err := c.checkSequenceReuse(of, self, p, doubt); err != nil {
			return err
		}
	}
	if k.leaf == p.Leaf && !k.shown && export.ScopeCovers(&of.export.Head, self, p.Case) {
		observe(NewObservation(NotShown, p.Party, p.Index,
			"%s shows statement %s in this place as a hash: the export must show it in full, because it concerns the export's subject (entry %d of %s proves it)",
			p.Party, p.Statement.Short(), p.Own, self))
	}
	if k.root != p.Root {
		if err := c.recordFork(holderExport, signerExport, p); err != nil {
			return err
		}
	}
	c.reportMissingCaseOpening(of, self, p, doubt)
	if p.Kind == tenderProof && k.leaf == p.Leaf {
		of.chronology.markReceived(p.Statement, self, p.OwnTime, p.Rejected)
	}
	return nil
}

// checkSequenceReuse reports two statements with the same sequence number.
func (c *crossCheck) checkSequenceReuse(senderLog *logAudit, receiver hotline.Party, tender *proof, doubt uint64) error {
	s := senderLog.sequences[receiver]
	if tender.Kind != tenderProof || s == nil || tender.Sequence == 0 || tender.Sequence > s.Size {
		return nil
	}
	here, err := s.At(tender.Sequence - 1)
	if err == nil && here.id != tender.Statement {
		senderLog.addObservation(withDoubt(NewObservation(SequenceReused, tender.Party, here.index,
			"sequence %d to %s is statement %s here, and statement %s by the tender in entry %d of %s",
			tender.Sequence, receiver, here.id.Short(), tender.Statement.Short(), tender.Own, receiver), doubt))
	}
	return err
}
