package audit

import (
	"cmp"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/chain"
)

// proofInExport is a proof together with the number of the export in which it was found.
type proofInExport struct {
	Holder uint64
	proof
}

func compareBySignedIndex(a, b *proofInExport) int {
	return cmp.Or(compareLogIDs(a.signerLogID(), b.signerLogID()), cmp.Compare(a.Index, b.Index),
		cmp.Compare(a.Holder, b.Holder), cmp.Compare(a.Own, b.Own))
}

// recordProofBeyondExports stores a proof for an index that no export reaches, to compare it with
// other signatures later. A head named in a statement is ignored, because the log's key has not
// signed it.
func (c *crossCheck) recordProofBeyondExports(holderExport int, p *proof) error {
	if p.Kind == headProof {
		return nil
	}
	return c.unreached.Add(&proofInExport{uint64(holderExport), *p})
}

// beyondExportsScan holds the evidence about one log while checkProofsBeyondExports goes through
// its indexes in order.
type beyondExportsScan struct {
	last, newest *proofInExport // the previous proof, and the earlier proof with the latest time
	forks, back  contradiction
	doubtOf      func(*proofInExport) uint64
}

// contradiction holds the first two signatures of a party that contradict each other, among those
// with the least doubt (see replaced_keys.go), and the number of such pairs.
type contradiction struct {
	a, b  proofInExport
	doubt uint64
	count uint64
}

func (f *contradiction) addConflictingProofs(first, second *proofInExport, doubtOf func(*proofInExport) uint64) {
	f.count++
	if doubt := max(doubtOf(first), doubtOf(second)); f.count == 1 || doubt < f.doubt {
		f.a, f.b, f.doubt = *first, *second, doubt
	}
}

// checkProofsBeyondExports compares the signed indexes that no export reaches with each other and
// with earlier shown entries. Each size has one tree (CORE §7.5), and time never goes back
// (SPEC §6.1).
func (c *crossCheck) checkProofsBeyondExports() error {
	var log beyondExportsScan
	for p, err := range c.unreached.All() {
		if err != nil {
			return err
		}
		if log.last != nil && log.last.signerLogID() != p.signerLogID() {
			if err := c.reportConflictsBeyondExports(&log); err != nil {
				return err
			}
			log = beyondExportsScan{}
		}
		if log.last == nil {
			log.doubtOf = c.doubtOfProof
			log.newest = c.newestExportedEntry(p.signerLogID())
		}
		log.compareProofWithEarlierOnes(&p)
	}
	return c.reportConflictsBeyondExports(&log)
}

func (l *beyondExportsScan) compareProofWithEarlierOnes(p *proofInExport) {
	if x := l.last; x != nil && x.Index == p.Index &&
		(x.Root != p.Root || x.isTenderOrReceipt() && p.isTenderOrReceipt() && x.Leaf != p.Leaf) {
		l.forks.addConflictingProofs(x, p, l.doubtOf)
	}
	l.last = p
	if !p.isTenderOrReceipt() || p.Unproven {
		return
	}
	switch x := l.newest; {
	case x == nil || p.Time >= x.Time:
		l.newest = p
	case x.Index < p.Index && isMisorderedBeyondSkew(p.Time, x.Time):
		l.back.addConflictingProofs(x, p, l.doubtOf)
	}
}

func (c *crossCheck) reportConflictsBeyondExports(l *beyondExportsScan) error {
	if f := &l.forks; f.count > 0 {
		c.markForked(f.b.signerLogID(), f.b.Index)
		o := NewObservation(Fork, f.b.Party, f.b.Index,
			"%s signed two trees of size %d (%s and %s; %d such in all)",
			f.b.Party, f.b.Index+1, c.describeProofLocation(&f.a), c.describeProofLocation(&f.b), f.count)
		if err := c.proveForkBeyondExports(&o, &f.a, &f.b); err != nil {
			return err
		}
		c.addObservation(withDoubt(o, f.doubt))
	}
	if f := &l.back; f.count > 0 {
		c.addObservation(withDoubt(NewObservation(TimeContradiction, f.b.Party, f.b.Index,
			"%s signed that this entry is of %s, and that entry %d before it is of %s, %s later (%s and %s; %d such in all)",
			f.b.Party, FormatTime(f.b.Time), f.a.Index, FormatTime(f.a.Time), FormatDuration(f.a.Time-f.b.Time),
			c.describeProofLocation(&f.b), c.describeProofLocation(&f.a), f.count), f.doubt))
	}
	return nil
}

// proveForkBeyondExports adds the proof and the remark on retired keys to the observation of two
// signatures for different trees of the same size, which no export reaches.
func (c *crossCheck) proveForkBeyondExports(o *Observation, a, b *proofInExport) error {
	one, two := c.logs[a.Holder], c.logs[b.Holder]
	first, err := one.rereadSignedHead(&a.proof)
	if err != nil {
		return fmt.Errorf("entry %d of %s: %w", a.Own, one.export.Path, err)
	}
	second, err := two.rereadSignedHead(&b.proof)
	if err != nil {
		return fmt.Errorf("entry %d of %s: %w", b.Own, two.export.Path, err)
	}
	remark, err := c.remarkOnSignedHeads(a.signerLogID(), first, second)
	o.Text += remark
	if err != nil || c.proofs == "" {
		return err
	}
	o.Proof, err = c.writeConflictingHeadsProof(a.signerLogID(), a.Index+1, one, two, first, second, nil)
	return err
}

// addObservation adds an observation that belongs to no single export.
func (c *crossCheck) addObservation(o Observation) {
	switch {
	case c.limiter.allow(&o):
		c.report.Observations = append(c.report.Observations, o)
	case o.Class == Terms:
		c.report.MoreTerms++
	default:
		c.report.MoreProtocol++
	}
}

// describeProofLocation says in which log and entry a signature was found.
func (c *crossCheck) describeProofLocation(p *proofInExport) string {
	if p.Kind == shownEntry {
		return "this one is in the log that it shows"
	}
	what := map[proofKind]string{tenderProof: "its tender", receiptProof: "its receipt",
		witnessProof: "its checkpoint", anchorProof: "its checkpoint in an anchor"}[p.Kind]
	return fmt.Sprintf("%s is in entry %d of %s", what, p.Own, c.logs[p.Holder].Party)
}

// checkKeyInForce reports a peer that logged and tendered a statement under an officer's key that
// was not in force (CORE §3.5). Both ledgers judge the key by the peer's directory and the time of
// the peer's entry, so an honest peer would have refused the statement.
func (j *logAudit) checkKeyInForce(it *decodedLeaf, c *hotline.Received) {
	if j.replayStopped || c.Code != hotline.CodeRevoked && c.Code != hotline.CodeExpired {
		return
	}
	f := &it.preverified
	h, number := &f.st.Header, f.sender.Sent.Directory
	var doubt uint64
	if d := j.docs.directoryByNumber(h.From, number); d != nil {
		doubt = chain.ReplacementOfDirectory(j.docs.conventions, d).Version
	}
	j.addObservation(withDoubt(NewObservation(KeyNotInForce, h.From, f.place.index,
		"statement %s, logged at %s, bears the signature of %s, and directory %d of %s says that the key is not in force (%s; the tender is in entry %d of %s)",
		f.st.ID.Short(), FormatTime(f.sender.Time), j.nameOfAuthorNotInForce(f), number, h.From, c.Code,
		it.Index, j.Party), doubt))
}

// nameOfAuthorNotInForce returns the role name of a statement's first author whose key was not in
// force at the time of the sender's entry.
func (j *logAudit) nameOfAuthorNotInForce(f *preverification) string {
	t := f.sender.Time
	if d := j.docs.directoryByNumber(f.st.Header.From, f.sender.Sent.Directory); d != nil {
		for _, id := range f.st.Header.Authors {
			if o := d.Officer(id); o != nil && !o.InForce(t) {
				return o.Name
			}
		}
	}
	return "an officer"
}

// recordCaseWithoutOpening remembers a case of this party that a statement refers to but the log
// never opened. Partial exports are skipped, because they may hide the opening entry.
func (j *logAudit) recordCaseWithoutOpening(it *decodedLeaf) {
	st := it.preverified.st
	if st == nil || st.Header.Case == nil || st.Header.Case.Party != j.Party ||
		j.export.Head.Kind != export.Full ||
		j.replayStopped && j.own == nil {
		return
	}
	if rec, ok := it.content.(*hotline.Received); ok && rec.Code != "" {
		return
	}
	if in := *st.Header.Case; j.replay.State().Case(in) == nil && (j.own == nil || !j.own.opened[in.ID]) {
		j.caseWithoutOpening = in
	}
}

// reportMissingCaseOpening reports a party that receipted a statement in its own case although
// its log never opens the case.
func (c *crossCheck) reportMissingCaseOpening(signerLogID *logAudit, holder hotline.Party, p *proof, doubt uint64) {
	if p.Kind == receiptProof && signerLogID.caseWithoutOpening.Party != "" &&
		p.Case == signerLogID.caseWithoutOpening.Key() {
		signerLogID.addObservation(withDoubt(NewObservation(OpeningNotInLog, p.Party, p.Index,
			"%s signed that it received %s %s in case %s, which it opened; no entry before opens that case (the signature is in entry %d of %s)",
			p.Party, p.What, p.Statement.Short(), signerLogID.caseWithoutOpening, p.Own, holder), doubt))
	}
}
