package audit

import (
	"cmp"
	"math"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// timeBounds holds, for every leaf of every log, a lower and an upper bound on the time at which it
// was logged (SPEC §7.10). Only signatures of other parties count.
type timeBounds struct {
	// logs holds each log's tables of time bounds, one for each of its exports, in the order given.
	logs   map[logID][]*boundsTable
	tables []*boundsTable // time bounds of the leaves, one table per export
	forked map[logID]bool // logs with two histories in the exports
}

// logID identifies a log. A party begins a new generation when it closes its old log.
type logID struct {
	Party      hotline.Party
	Generation uint64
}

func compareLogIDs(a, b logID) int {
	return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(a.Generation, b.Generation))
}

func newTimeBounds(dir string, logs []*logAudit) *timeBounds {
	w := &timeBounds{logs: map[logID][]*boundsTable{}, forked: map[logID]bool{}}
	for _, j := range logs {
		t := newBoundsTable(dir, j.leaves.Size)
		w.tables, w.logs[j.logID] = append(w.tables, t), append(w.logs[j.logID], t)
	}
	return w
}

// propagate extends each bound to all the entries that it applies to.
func (w *timeBounds) propagate() error {
	for _, t := range w.tables {
		if err := t.Propagate(); err != nil {
			return err
		}
	}
	return nil
}

func (w *timeBounds) close() {
	for _, t := range w.tables {
		t.Close()
	}
}

// setLowerTimeBound sets a lower time bound: an entry cannot be older than the tender, receipt or
// anchor in it. A receipt also sets an upper bound for the statement that it covers, if the tender
// belongs to this log.
func (c *crossCheck) setLowerTimeBound(holderExport int, p *proof) error {
	by := p.Party
	if p.Kind == anchorProof {
		by = p.By
	}
	if p.isCheckpoint() || p.Unproven || by == c.logs[holderExport].Party {
		return nil
	}
	if p.isTenderOrReceipt() {
		c.logs[holderExport].recordNewestProvenPeerEntry(p.Own, timedEntry{by, p.Index, p.Time})
	}
	if err := c.bounds.tables[holderExport].AddLower(p.Own, by, p.Time); err != nil || p.Kind != receiptProof {
		return err
	}
	k, err := c.logs[holderExport].leaves.At(p.Stated)
	if err != nil || k.root != p.Tendered {
		return err
	}
	return c.bounds.tables[holderExport].AddUpper(p.Stated, p.Party, p.Time)
}

// setUpperTimeBound bounds the time of the entry that a proof covers in signerExport: that entry
// existed when the proof was logged in holderExport. leaf describes the covered entry.
func (c *crossCheck) setUpperTimeBound(holderExport, signerExport int, p *proof, leaf leafInfo) error {
	of, self := c.logs[signerExport].Party, c.logs[holderExport].Party
	if p.isCheckpoint() && leaf.shown && !leaf.unproven && of != self {
		c.logs[holderExport].recordNewestProvenPeerEntry(p.Own, timedEntry{of, p.Index, leaf.time})
		if err := c.bounds.tables[holderExport].AddLower(p.Own, of, leaf.time); err != nil {
			return err
		}
	}
	by, t, unproven := self, p.OwnTime, p.OwnUnproven
	switch p.Kind {
	case headProof:
		by = p.By
	case anchorProof:
		by, t, unproven = p.By, p.Time+wholeSecond, false
		if s := (cosignature{p.By, p.Time}); isCosignatureTooEarly(leaf, s) &&
			c.logs[signerExport].queueBackdatedCosignature(treeCosignature{p.Index, s}) {
			return nil // cosignatures that are too early are judged after all proofs
		}
		c.logs[signerExport].reportBackdatedCosignature(p.Index, leaf, cosignature{p.By, p.Time})
	}
	if unproven || by == of {
		return nil
	}
	return c.bounds.tables[signerExport].AddUpper(p.Index, by, t)
}

// setBoundsFromCosignatures sets upper time bounds from each export's cosigned checkpoint.
func (c *crossCheck) setBoundsFromCosignatures() error {
	for n, j := range c.logs {
		for _, s := range j.cosignatures {
			if err := c.setBoundFromCosignature(n, j.latestProven, treeCosignature{j.log.Cosigned - 1, s}); err != nil {
				return err
			}
		}
	}
	return nil
}

// cosignature is a witness's verified signature on a checkpoint.
type cosignature struct {
	by   hotline.Party
	time hotline.Time // start of the second that the cosignature names
}

// MaxSeconds is the largest Unix time in seconds that fits a hotline.Time. Later cosignatures are
// ignored.
const MaxSeconds = math.MaxInt64/1000 - 1

// wholeSecond is added to a cosignature's time, which has only seconds, to get a safe upper bound
// (SPEC §7.10 rule 4).
const wholeSecond hotline.Time = 999

// witnessPartiesAndTimes converts verified cosignature lines to the party and time of each witness.
// It leaves out those dated after MaxSeconds.
func (c *documents) witnessPartiesAndTimes(found []tlog.Cosignature) (list []cosignature) {
	for p := range c.directories {
		for _, line := range found {
			if line.Name == tlog.WitnessName(string(p)) && line.Seconds <= MaxSeconds {
				list = append(list, cosignature{p, hotline.Time(line.Seconds * 1000)})
			}
		}
	}
	return list
}

// reportBackdatedCosignature reports a cosignature that is older than the last entry under it by
// more than clocks may differ.
func (j *logAudit) reportBackdatedCosignature(index uint64, lastCovered leafInfo, s cosignature) {
	end := s.time + wholeSecond
	if isCosignatureTooEarly(lastCovered, s) {
		o := NewObservation(TimeContradiction, j.Party, index,
			"%s cosigned the log of %s at %s, %s before the time of the last entry that it covers, %s",
			s.by, j.Party, FormatTime(s.time), FormatDuration(lastCovered.time-end),
			FormatTime(lastCovered.time))
		j.reportClockDifference(o, timedEntry{party: s.by, time: end}, timedEntry{j.Party, index, lastCovered.time})
	}
}

// recordAnchorCosignatures records a proof for each cosignature in the anchor of a sent or received
// statement.
func (j *logAudit) recordAnchorCosignatures(it *decodedLeaf) error {
	f := &it.preverified
	if f.st == nil {
		return nil
	}
	p := proof{Kind: anchorProof, Own: it.Index, OwnTime: it.entry.Time, Statement: f.st.ID}
	sent, from, generation, index := &hotline.Sent{}, f.st.Header.From, j.Generation, it.Index
	switch c := it.content.(type) {
	case *hotline.Sent:
		sent = c
	case *hotline.Received:
		sent, p.OwnTime, generation, index = &f.sender.Sent, f.sender.Time, f.proof.Generation, f.proof.Index
	}
	d := j.docs.directoryByNumber(from, sent.Directory)
	if len(sent.Anchor) == 0 || d == nil {
		return nil
	}
	found, err := j.docs.verifyAnchor(sent.Anchor, from, generation, index, d.Log)
	if err != nil {
		// The anchor is invalid, which is reported elsewhere, or its directories are missing here.
		// Either way it gives no time bound.
		return nil
	}
	a, err := hotline.ParseAnchor(sent.Anchor)
	if err != nil {
		return err
	}
	p.Party, p.Generation, p.Index, p.Root, p.OwnUnproven = a.Party, a.Generation, a.Checkpoint.Size-1,
		a.Checkpoint.Root, j.report.isMarkedUnproven(from, sent.Marks)
	for _, s := range j.docs.witnessPartiesAndTimes(found) {
		p.By, p.Time = s.by, s.time
		if !p.OwnUnproven && isMisorderedBeyondSkew(p.OwnTime, p.Time) {
			// Blame only the sender: whether or not the witness's time is right, the sender's
			// ledger had to leave out an anchor from the future (SPEC §7.13 rule 3).
			j.deferClockSkewObservation(NewObservation(BackDated, from, index,
				"statement %s was logged at %s, but stands on a cosignature of %s of %s, which a ledger that keeps the rules leaves out",
				f.st.ID.Short(), FormatTime(p.OwnTime), s.by, FormatTime(p.Time)))
		}
		if err := j.proofs.Add(&p); err != nil {
			return err
		}
	}
	return nil
}
