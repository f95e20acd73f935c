package audit

import (
	"bytes"
	"cmp"

	"example.org/hotline/hotline"
)

// A statement may name a head of another party's log. That claim is signed by the sender, not by
// the log's key (CORE §3.2). So named heads are checked last, once all signatures by the log's key
// are known.

// collectHeadCitedByStatement records the head that a statement names.
func (j *logAudit) collectHeadCitedByStatement(it *decodedLeaf) error {
	f := &it.preverified
	if f.st == nil || f.st.Header.Peer == nil || f.st.Header.Peer.Size == 0 {
		return nil
	}
	peer := f.st.Header.Peer
	party, generation, ok := hotline.SplitOrigin(peer.Origin)
	if !ok {
		return nil
	}
	p := proof{Kind: headProof, Own: it.Index, OwnTime: it.entry.Time, Statement: f.st.ID, Party: party,
		Generation: generation,
		Index:      peer.Size - 1, Root: peer.Root, By: f.st.Header.From, Stated: it.Index}
	if f.sender != nil {
		p.OwnTime, p.OwnUnproven, p.Stated = f.sender.Time, j.report.isMarkedUnproven(p.By, f.sent.Marks), f.proof.Index
	} else if sent, ok := it.content.(*hotline.Sent); ok {
		p.OwnUnproven = j.report.isMarkedUnproven(p.By, sent.Marks)
	}
	return j.proofs.Add(&p)
}

// compareHeads orders heads by log, size and root. Among equal heads, one signed by the log's key
// sorts before the statements that name it.
func compareHeads(a, b *proofInExport) int {
	word := func(p *proofInExport) int {
		if p.Kind == headProof {
			return 1
		}
		return 0
	}
	return cmp.Or(compareLogIDs(a.signerLogID(), b.signerLogID()), cmp.Compare(a.Index, b.Index),
		bytes.Compare(a.Root[:], b.Root[:]), cmp.Compare(word(a), word(b)), cmp.Compare(a.Holder, b.Holder),
		cmp.Compare(a.Own, b.Own))
}

// checkHeadAgainstExport compares a head that a statement names, or that a witness cosigned, with
// signerExport, an export of that log. lastLeaf is the export's last leaf under the head.
func (c *crossCheck) checkHeadAgainstExport(holderExport, signerExport int, p *proof, lastLeaf leafInfo) error {
	of, by := c.logs[signerExport], c.logs[holderExport]
	switch {
	case lastLeaf.root != p.Root && p.Kind == witnessProof:
		return c.recordFork(holderExport, signerExport, p)
	case lastLeaf.root != p.Root:
		return c.heads.Add(&proofInExport{uint64(holderExport), *p})
	case !lastLeaf.shown || lastLeaf.unproven || p.OwnUnproven || !isMisorderedBeyondSkew(p.OwnTime, lastLeaf.time):
		return nil
	}
	party, entry, what := p.By, p.Stated, "statement "+p.Statement.Short()
	if p.Kind == witnessProof {
		party, entry, what = by.Party, p.Own, "the cosigned checkpoint"
	}
	o := NewObservation(BackDated, party, entry,
		"%s was logged by %s at %s, but names a checkpoint of %s whose last entry, %d, is of %s, %s later",
		what, party, FormatTime(p.OwnTime), of.Party, p.Index, FormatTime(lastLeaf.time),
		FormatDuration(lastLeaf.time-p.OwnTime))
	by.reportClockDifference(o, timedEntry{party, entry, p.OwnTime}, timedEntry{of.Party, p.Index, lastLeaf.time})
	return nil
}

// recordProofBeyondExport handles a proof for an index beyond the end of an export, which usually
// only means that the export is old. The exception is a head named by a statement in that same log:
// it is false if it reaches the statement's own index, because the log was shorter then.
func (c *crossCheck) recordProofBeyondExport(holderExport int, p *proof) error {
	c.unchecked[uncheckedSignaturesKey{party: p.Party}]++
	if own := p.signerLogID() == c.logs[holderExport].logID; p.Kind == headProof && !(own && p.Index >= p.Own) {
		return nil
	}
	return c.heads.Add(&proofInExport{uint64(holderExport), *p})
}

// reportMismatchedHeads decides for each head that does not fit its log whether the statement's
// sender is to blame, or the log has forked.
func (c *crossCheck) reportMismatchedHeads() error {
	passed := map[logID]uint64{}
	var signed *proofInExport // the log key's signature for the current head, if any
	for p, err := range c.heads.All() {
		if err != nil {
			return err
		}
		if signed != nil && (signed.signerLogID() != p.signerLogID() || signed.Index != p.Index ||
			signed.Root != p.Root) {
			signed = nil
		}
		key := p.signerLogID()
		at, forked := c.forked[key]
		switch {
		case p.Kind != headProof:
			signed = &p
		case signed != nil && !(forked && at <= p.Index):
			c.reportStatementCitingLaterHead(signed, &p)
		case signed != nil:
		case forked && at <= p.Index:
			passed[key]++
		default:
			holder := c.logs[p.Holder]
			o := NewObservation(HeadNotInLog, p.By, p.Stated,
				"statement %s of %s names a checkpoint of %s at size %d that its log, as it is shown, cannot have had; which of the two is false, the statement or that log, is not shown",
				p.Statement.Short(), p.By, p.Party, p.Index+1)
			if p.Party != p.By {
				o.namedLog = key
			}
			holder.addObservation(withDoubt(o, holder.docs.doubts.at(p.By, p.Own)))
		}
	}
	for key, n := range passed {
		c.report.addCaveat(unjudgedSignatures, key.Party,
			"%d heads of %s (generation %d) that statements name: it signed more than one tree, so its export proves nothing against them",
			n, key.Party, key.Generation)
	}
	return nil
}

// reportStatementCitingLaterHead reports a fork: a log shows a statement at an index inside a
// signed head of that log which the statement itself names. The signed tree is older than the
// statement, so it cannot contain the statement.
func (c *crossCheck) reportStatementCitingLaterHead(signed, p *proofInExport) {
	c.forked[p.signerLogID()] = min(p.Own, p.Index)
	c.logs[p.Holder].addObservation(withDoubt(NewObservation(Fork, p.Party, p.Own,
		"%s signed a tree of size %d (%s), and shows here, before its end, statement %s, which names it: these are two histories",
		p.Party, p.Index+1, c.describeProofLocation(signed), p.Statement.Short()), c.doubtOfProof(signed)))
}

// NamedLog is the log that a statement contradicts by the head that it names. The observation
// stands at the statement's sender, but Owner may be the one at fault (SPEC §10.2 rule 9).
type NamedLog struct {
	Owner hotline.Party
	// Forked is set if Owner is proven to have signed two histories of that log. The head may then
	// be one of the other history.
	Forked bool
}

// NamedLogOf returns the other party's log that an observation is about, or the zero value.
func NamedLogOf(o *Observation) NamedLog { return NamedLog{o.namedLog.Party, o.namedLogForked} }

// explainHeadsByForks marks the heads whose log has forked. A signature proves only that two
// histories differ at or before its index, so they may differ at any lower head too. A fork under a
// replaced root key explains nothing: the head's sender may be among those who named that key.
func (c *crossCheck) explainHeadsByForks() {
	proven := map[hotline.Party]bool{}
	for _, o := range c.report.Observations {
		if o.Code == Fork && o.KeyNamedIn == 0 {
			proven[o.Party] = true
		}
	}
	for i := range c.report.Observations {
		o := &c.report.Observations[i]
		_, forked := c.forked[o.namedLog]
		o.namedLogForked = forked && proven[o.namedLog.Party]
	}
}
