package judge

import (
	"fmt"

	"example.org/hotline/hotline/audit/internal/human"
)

// An entry with a signature of another log is younger than every entry in the signed tree. Suppose
// that tree holds a signature by the entry's own party for a place after the end of its export.
// Then the entry is younger than that signature, but has a place before the signed one: the party
// has two histories (SPEC §10.2 rule 5).

// orderEvidence holds the evidence about pairs of logs.
type orderEvidence struct {
	// the entry of holder that knows the longest tree of the log of
	known map[logPair]*proof
	// the first signature in holder for a place behind the end of a log
	placed map[placedKey]*heldProof
	// the entry with the latest time in the exports of a log, or nil
	newest map[logKey]*heldProof
}

type placedKey struct {
	holder int
	log    logKey
}

func newOrderEvidence() orderEvidence {
	return orderEvidence{known: map[logPair]*proof{}, placed: map[placedKey]*heldProof{}, newest: map[logKey]*heldProof{}}
}

// recordKnownTree keeps the longest true tree of log n that an entry of holder proves or names.
func (o *orderEvidence) recordKnownTree(holder, n int, p *proof) {
	if k := o.known[logPair{holder, n}]; k == nil || p.Index > k.Index {
		known := *p
		o.known[logPair{holder, n}] = &known
	}
}

// recordBeyondEnd keeps the first signature for a place that no export of its log reaches.
func (o *orderEvidence) recordBeyondEnd(holder int, p *proof) {
	key := placedKey{holder, p.log()}
	if x := o.placed[key]; p.Kind != headProof && (x == nil || p.Own < x.Own) {
		o.placed[key] = &heldProof{uint64(holder), *p}
	}
}

// reportOrderForks observes one such entry of each log, unless a fork of the log is observed already.
func (c *crossCheck) reportOrderForks() {
	for n, of := range c.logs {
		log := logOf(&of.export.Head)
		for holder, by := range c.logs {
			p, k := c.order.placed[placedKey{holder, log}], c.order.known[logPair{n, holder}]
			if _, told := c.forked[log]; told || p == nil || k == nil || k.Index < p.Own {
				continue
			}
			c.markForked(log, k.Own)
			of.observe(NewObservation(Fork, log.Party, k.Own,
				fmt.Sprintf("%s signed a tree of size %d (%s), and shows here, before its end, an entry that rests on the log of %s up to entry %d, which has that signature in it: these are two histories",
					log.Party, p.Index+1, c.describeSignature(p), by.export.Head.Party, k.Index)))
		}
	}
}

// newestShown returns the entry with the latest time in the exports of a log, or nil.
func (c *crossCheck) newestShown(log logKey) *heldProof {
	newest, known := c.order.newest[log]
	if known {
		return newest
	}
	for n, j := range c.logs {
		if h := &j.export.Head; h.Party != log.Party || h.Generation != log.Generation || j.latest.time == 0 {
			continue
		}
		if newest == nil || j.latest.time > newest.Time {
			newest = &heldProof{uint64(n), proof{Kind: shownEntry, Own: j.latest.entry, Party: log.Party,
				Generation: log.Generation, Index: j.latest.entry, Time: j.latest.time}}
		}
	}
	c.order.newest[log] = newest
	return newest
}

// checkTreeHeldTooEarly observes a party that held a tree of another log well before the time of an earlier
// entry in that tree. checkUnreached judges the places with a proven time.
func (c *crossCheck) checkTreeHeldTooEarly(holder int, p *proof) {
	newest, by := c.newestShown(p.log()), c.logs[holder]
	if newest == nil || p.Kind == headProof || p.ofEntry() && !p.Unproven {
		return
	}
	party, entry, other := by.export.Head.Party, p.Own, p.Party
	t, unproven, what := p.OwnTime, p.OwnUnproven, fmt.Sprintf("entry %d of %s, at %s,", p.Own, party, human.Time(p.OwnTime))
	if p.Kind == anchorProof {
		party, entry, other = p.Party, newest.Index, p.By
		t, unproven, what = p.Time+wholeSecond, false, fmt.Sprintf("a cosignature of %s, at %s,", p.By, human.Time(p.Time))
	}
	if unproven || !tooEarly(t, newest.Time) {
		return
	}
	by.observeClockConflict(TimeContradiction, party, entry, other,
		fmt.Sprintf("%s has a tree of %d entries of %s, of which entry %d, at %s, is one by the log that %s shows, %s later: %s",
			what, p.Index+1, p.Party, newest.Index, human.Time(newest.Time), p.Party, human.Duration(newest.Time-t), oneIsFalse))
}
