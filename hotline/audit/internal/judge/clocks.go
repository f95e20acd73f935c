package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/human"
)

// Signatures prove the order of two facts. If the later fact has the earlier time, they do not
// prove which clock was wrong, so one observation names both parties (SPEC §10.2 rule 10).

// timedEntry is an entry with the time that its party signed.
type timedEntry struct {
	party hotline.Party
	entry uint64
	time  hotline.Time
}

// tooEarly reports whether the later fact has a time before the earlier fact's, by more than clocks
// may differ.
func tooEarly(later, earlier hotline.Time) bool { return later+maxSkew < earlier }

var maxSkew = hotline.Time(hotline.SkewMark.Milliseconds())

// oneIsFalse ends the text of an observation about two parties.
const oneIsFalse = "one of these two times is false, and nothing here shows which"

// checkTimeOrder adds an observation if an entry has a time far before an earlier entry of another
// log. The text is the same from either log.
func (j *logAudit) checkTimeOrder(id hotline.ID, later, earlier timedEntry) {
	if tooEarly(later.time, earlier.time) {
		j.observeClockConflict(TimeContradiction, later.party, later.entry, earlier.party,
			fmt.Sprintf("statement %s: entry %d of %s, at %s, follows entry %d of %s, at %s, and bears a time %s before it: %s",
				id.Short(), later.entry, later.party, human.Time(later.time), earlier.entry, earlier.party,
				human.Time(earlier.time), human.Duration(earlier.time-later.time), oneIsFalse))
	}
}

// noteLatestProven keeps the latest entry of another log that an own entry proves, if a cosigned checkpoint
// covers the own entry.
func (j *logAudit) noteLatestProven(own uint64, f timedEntry) {
	if own >= j.log.Cosigned || f.time <= j.latestProven[f.party].time {
		return
	}
	if j.latestProven == nil {
		j.latestProven = map[hotline.Party]timedEntry{}
	}
	j.latestProven[f.party] = f
}

// checkWitnessOwnTime observes a witness that cosigned this log with a time before word. Word is the
// witness's own entry, and this log already held its proof. index is the last entry under the
// cosignature, and k its mark. The cosignature contradicts k only if k is later than word, too.
func (j *logAudit) checkWitnessOwnTime(word timedEntry, index uint64, k leafInfo, s cosignature) bool {
	end := s.time + wholeSecond
	if !tooEarly(end, word.time) {
		return false
	}
	j.observeClockConflict(TimeContradiction, s.by, word.entry, "",
		fmt.Sprintf("%s cosigned the log of %s at %s, and that log held by then this entry of %s, at %s, %s later: both times are its own word",
			s.by, j.export.Head.Party, human.Time(s.time), s.by, human.Time(word.time), human.Duration(word.time-end)))
	if tooEarly(word.time, k.time) {
		j.checkCosignatureTime(index, k, s)
	}
	return true
}

// earlyCosignature is a cosignature in an anchor with a time before the last entry under it.
// checkEarlyCosignatures judges it after every entry of the log is read.
type earlyCosignature struct {
	index uint64 // of the last entry
	cosignature
}

// isEarly reports whether a cosignature contradicts the time of the last entry under it.
func isEarly(k leafInfo, s cosignature) bool {
	return k.shown && !k.unproven && tooEarly(s.time+wholeSecond, k.time)
}

// deferEarlyCosignature keeps an early cosignature once. Beyond the bound it returns false, and the observation
// then names both the log and the witness.
func (j *logAudit) deferEarlyCosignature(e earlyCosignature) bool {
	if j.earlyCosignatures == nil {
		j.earlyCosignatures = map[earlyCosignature]bool{}
	}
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
		list := slices.SortedFunc(maps.Keys(j.earlyCosignatures), func(a, b earlyCosignature) int {
			return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.by, b.by), cmp.Compare(a.time, b.time))
		})
		words := map[hotline.Party]timedEntry{}
		for p, err := range j.proofs.All() {
			if err != nil {
				return err
			}
			for len(list) > 0 && list[0].index < p.Own {
				if err := c.checkEarlyCosignature(n, words, list[0]); err != nil {
					return err
				}
				list = list[1:]
			}
			f, err := c.provenEntry(&p)
			if err != nil {
				return err
			}
			if f.time > words[p.Party].time {
				words[p.Party] = f
			}
		}
		for _, e := range list {
			if err := c.checkEarlyCosignature(n, words, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// provenEntry returns the entry of another log that a proof proves. A zero fact means: no entry, or no
// proven time.
func (c *crossCheck) provenEntry(p *proof) (f timedEntry, err error) {
	if p.ofEntry() && !p.Unproven {
		return timedEntry{p.Party, p.Index, p.Time}, nil
	}
	for _, j := range c.logs {
		if h := &j.export.Head; !p.isHead() || h.Party != p.Party || h.Generation != p.Generation ||
			p.Index >= j.leaves.Size {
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

// checkEarlyCosignature judges an early cosignature by the entries of other logs that stand under it in log
// n.
func (c *crossCheck) checkEarlyCosignature(n int, words map[hotline.Party]timedEntry, e earlyCosignature) error {
	j := c.logs[n]
	k, err := j.leaves.At(e.index)
	if err != nil || j.checkWitnessOwnTime(words[e.by], e.index, k, e.cosignature) {
		return err // this cosignature bounds nothing
	}
	j.checkCosignatureTime(e.index, k, e.cosignature)
	return c.bounds.boundBefore(n, e.index, e.by, e.time+wholeSecond)
}

// observeClockConflict keeps an observation of two clocks until forks are told: a peer with a wrong clock
// causes one observation for each of its statements.
func (j *logAudit) observeClockConflict(code Code, party hotline.Party, entry uint64, other hotline.Party, text string) {
	o := NewObservation(code, party, entry, text)
	if other != party {
		o.Other = other
	}
	if !j.clockLimiter.admit(&o) {
		j.more[Protocol]++
		return
	}
	j.clockConflicts = append(j.clockConflicts, o)
}

// reportClockConflicts tells the observations that disagree kept.
func (c *crossCheck) reportClockConflicts() {
	for _, j := range c.logs {
		for _, o := range j.clockConflicts {
			j.observe(o)
		}
		j.clockConflicts = nil
	}
}
