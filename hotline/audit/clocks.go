package audit

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Signatures prove which of two entries came first. If the later entry has the earlier time,
// nothing proves whose clock was wrong, so the observation names both parties (SPEC §10.2 rule 10).

// timedEntry is an entry with the time that its party signed.
type timedEntry struct {
	party hotline.Party
	entry uint64
	time  hotline.Time
}

// isMisorderedBeyondSkew reports whether the event that provably came later is dated before the
// earlier event by more than the permitted clock skew.
func isMisorderedBeyondSkew(later, earlier hotline.Time) bool { return later+maxSkew < earlier }

var maxSkew = hotline.Time(hotline.SkewMark.Milliseconds())

// reportClockDifference completes and queues an observation that the fact behind provably follows
// the fact ahead, and bears an earlier time.
func (j *logAudit) reportClockDifference(o Observation, behind, ahead timedEntry) {
	if behind.party != ahead.party {
		if o.Other, o.Skew = ahead.party, ahead.time-behind.time; o.Party == ahead.party {
			o.Other = behind.party
		}
		o.Text += ", so the two clocks differed by at least that much"
		j.report.clockPeriods.add(behind, ahead)
	}
	o.Text += ": one of these two times is false, and nothing here shows which"
	j.deferClockSkewObservation(o)
}

// checkTimeOrder reports a clock conflict if an entry is dated well before an entry of another log
// that provably preceded it. The text is the same whichever log finds it.
func (j *logAudit) checkTimeOrder(id hotline.ID, later, earlier timedEntry) {
	if isMisorderedBeyondSkew(later.time, earlier.time) {
		o := NewObservation(TimeContradiction, later.party, later.entry,
			"statement %s: entry %d of %s, at %s, follows entry %d of %s, at %s, and bears a time %s before it",
			id.Short(), later.entry, later.party, FormatTime(later.time), earlier.entry, earlier.party,
			FormatTime(earlier.time), FormatDuration(earlier.time-later.time))
		j.reportClockDifference(o, later, earlier)
	}
}

// recordNewestProvenPeerEntry remembers, for each other party, its newest entry that is proven in
// the cosigned part of this log.
func (j *logAudit) recordNewestProvenPeerEntry(own uint64, f timedEntry) {
	if own >= j.log.Cosigned || f.time <= j.latestProven[f.party].time {
		return
	}
	j.latestProven[f.party] = f
}

// checkWitnessSelfContradiction reports a witness that contradicts itself: it dated a cosignature
// before one of its own entries (witnessEntry), although the cosigned log already held the proof of
// that entry. lastIndex and lastLeaf describe the last cosigned entry, whose party is blamed too
// only if that entry is dated well after the witness's.
func (j *logAudit) checkWitnessSelfContradiction(witnessEntry timedEntry, lastIndex uint64,
	lastLeaf leafInfo, s cosignature) (contradicts bool) {
	end := s.time + wholeSecond
	if !isMisorderedBeyondSkew(end, witnessEntry.time) {
		return false
	}
	o := NewObservation(TimeContradiction, s.by, witnessEntry.entry,
		"%s cosigned the log of %s at %s, and that log held by then this entry of %s, at %s, %s later: both times are its own word, as after a clock is set back",
		s.by, j.Party, FormatTime(s.time), s.by, FormatTime(witnessEntry.time), FormatDuration(witnessEntry.time-end))
	o.Skew = witnessEntry.time - end
	j.deferClockSkewObservation(o)
	if isMisorderedBeyondSkew(witnessEntry.time, lastLeaf.time) {
		j.reportBackdatedCosignature(lastIndex, lastLeaf, s)
	}
	return true
}

// treeCosignature is a cosignature with the index of the last entry that it covers.
type treeCosignature struct {
	index uint64 // last entry that the cosignature covers
	cosignature
}

// isCosignatureTooEarly reports whether a cosignature contradicts the time of the last entry under
// it.
func isCosignatureTooEarly(k leafInfo, s cosignature) bool {
	return k.shown && !k.unproven && isMisorderedBeyondSkew(s.time+wholeSecond, k.time)
}

// queueBackdatedCosignature queues an anchor's cosignature that is dated before the last entry it
// covers, to be checked after all logs were read. It returns false if the queue is full; the caller
// then blames both the log and the witness.
func (j *logAudit) queueBackdatedCosignature(e treeCosignature) (queued bool) {
	if !j.earlyCosignatures[e] && len(j.earlyCosignatures) >= MaxObservations {
		return false
	}
	j.earlyCosignatures[e] = true
	return true
}

// checkEarlyCosignatures judges the early cosignatures of each log in the order of the entries.
func (c *crossCheck) checkEarlyCosignatures() error {
	for n, j := range c.logs {
		if len(j.earlyCosignatures) == 0 {
			continue
		}
		list := slices.SortedFunc(maps.Keys(j.earlyCosignatures), func(a, b treeCosignature) int {
			return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.by, b.by), cmp.Compare(a.time, b.time))
		})
		proven := map[hotline.Party]timedEntry{}
		for p, err := range j.proofs.All() {
			if err != nil {
				return err
			}
			for len(list) > 0 && list[0].index < p.Own {
				if err := c.setBoundFromCosignature(n, proven, list[0]); err != nil {
					return err
				}
				list = list[1:]
			}
			f, err := c.entryProvenBy(&p)
			if err != nil {
				return err
			}
			if f.time > proven[p.Party].time {
				proven[p.Party] = f
			}
		}
		for _, e := range list {
			if err := c.setBoundFromCosignature(n, proven, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// entryProvenBy returns the other log's entry that p proves, or the zero value if p proves no entry
// with a trustworthy time.
func (c *crossCheck) entryProvenBy(p *proof) (f timedEntry, err error) {
	if p.isTenderOrReceipt() && !p.Unproven {
		return timedEntry{p.Party, p.Index, p.Time}, nil
	}
	for _, j := range c.logs {
		if !p.isCheckpoint() || j.logID != p.signerLogID() || p.Index >= j.leaves.Size {
			continue
		}
		k, err := j.leaves.At(p.Index)
		if err != nil {
			return f, err
		}
		if k.root == p.Root && k.shown && !k.unproven {
			return timedEntry{p.Party, p.Index, k.time}, nil
		}
	}
	return f, nil
}

// setBoundFromCosignature sets an upper time bound in cosignedExport. A cosignature that
// contradicts the witness's own proven entry sets none, and the witness is blamed. One
// that is only dated before the last entry that it covers conflicts with the cosigned log.
func (c *crossCheck) setBoundFromCosignature(cosignedExport int,
	latestProven map[hotline.Party]timedEntry, e treeCosignature) error {
	j := c.logs[cosignedExport]
	k, err := j.leaves.At(e.index)
	if err != nil || j.checkWitnessSelfContradiction(latestProven[e.by], e.index, k, e.cosignature) {
		return err // the cosignature is discredited, so it gives no time bound
	}
	j.reportBackdatedCosignature(e.index, k, e.cosignature)
	return c.bounds.tables[cosignedExport].AddUpper(e.index, e.by, e.time+wholeSecond)
}

// deferClockSkewObservation queues an observation about two clocks. It is reported after forks,
// because a peer with a wrong clock causes one per statement, and those must not crowd out a fork.
func (j *logAudit) deferClockSkewObservation(o Observation) {
	if !j.clockLimiter.allow(&o) {
		j.more[Protocol]++
		return
	}
	if o.Party != j.Party {
		o = withDoubt(o, j.docs.doubts.latest(o.Party))
	}
	j.clockConflicts = append(j.clockConflicts, o)
}

// reportClockConflicts adds the queued clock conflicts to the observations.
func (c *crossCheck) reportClockConflicts() {
	for _, j := range c.logs {
		for _, o := range j.clockConflicts {
			j.addObservation(o)
		}
		j.clockConflicts = nil
	}
}
