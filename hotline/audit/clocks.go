package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Signatures prove the order of two facts. If the later fact has the earlier time, they do not
// prove which clock was wrong, so one observation names both parties (SPEC §10.2 rule 10).

// fact is an entry with the time that its party signed.
type fact struct {
	party hotline.Party
	entry uint64
	time  hotline.Time
}

// tooEarly reports whether the later fact has a time before the earlier fact's, by more than clocks
// may differ.
func tooEarly(later, earlier hotline.Time) bool { return later+skewMark < earlier }

var skewMark = hotline.Time(hotline.SkewMark.Milliseconds())

// oneIsFalse ends the text of an observation about two parties.
const oneIsFalse = "one of these two times is false, and nothing here shows which"

// contradicts adds an observation if an entry has a time far before an earlier entry of another
// log. The text is the same from either log.
func (j *judged) contradicts(id hotline.ID, later, earlier fact) {
	if tooEarly(later.time, earlier.time) {
		j.disagree(TimeContradiction, later.party, later.entry, earlier.party,
			fmt.Sprintf("statement %s: entry %d of %s, at %s, follows entry %d of %s, at %s, and bears a time %s before it: %s",
				id.Short(), later.entry, later.party, stamp(later.time), earlier.entry, earlier.party,
				stamp(earlier.time), length(earlier.time-later.time), oneIsFalse))
	}
}

// keepWord keeps the latest entry of another log that an own entry proves, if a cosigned checkpoint
// covers the own entry.
func (j *judged) keepWord(own uint64, f fact) {
	if own >= j.log.Cosigned || f.time <= j.words[f.party].time {
		return
	}
	if j.words == nil {
		j.words = map[hotline.Party]fact{}
	}
	j.words[f.party] = f
}

// againstOwnWord observes a witness that cosigned this log with a time before word. Word is the
// witness's own entry, and this log already held its proof. index is the last entry under the
// cosignature, and k its mark. The cosignature contradicts k only if k is later than word, too.
func (j *judged) againstOwnWord(word fact, index uint64, k mark, s cosignature) bool {
	end := s.time + wholeSecond
	if !tooEarly(end, word.time) {
		return false
	}
	j.disagree(TimeContradiction, s.by, word.entry, "",
		fmt.Sprintf("%s cosigned the log of %s at %s, and that log held by then this entry of %s, at %s, %s later: both times are its own word",
			s.by, j.x.head.Party, stamp(s.time), s.by, stamp(word.time), length(word.time-end)))
	if tooEarly(word.time, k.time) {
		j.cosignedBefore(index, k, s)
	}
	return true
}

// earlyCosignature is a cosignature in an anchor with a time before the last entry under it.
// tellEarly judges it after every entry of the log is read.
type earlyCosignature struct {
	index uint64 // of the last entry
	cosignature
}

// early reports whether a cosignature contradicts the time of the last entry under it.
func early(k mark, s cosignature) bool {
	return k.shown && !k.unproven && tooEarly(s.time+wholeSecond, k.time)
}

// keepEarly keeps an early cosignature once. Beyond the bound it returns false, and the observation
// then names both the log and the witness.
func (j *judged) keepEarly(e earlyCosignature) bool {
	if j.earlies == nil {
		j.earlies = map[earlyCosignature]bool{}
	}
	if !j.earlies[e] && len(j.earlies) >= MaxObservations {
		return false
	}
	j.earlies[e] = true
	return true
}

// tellEarly judges the early cosignatures of each log in the order of the entries.
func (c *crossing) tellEarly() error {
	for n, j := range c.logs {
		if len(j.earlies) == 0 {
			continue
		}
		list := slices.SortedFunc(maps.Keys(j.earlies), func(a, b earlyCosignature) int {
			return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.by, b.by), cmp.Compare(a.time, b.time))
		})
		words := map[hotline.Party]fact{}
		for p, err := range j.proofs.all() {
			if err != nil {
				return err
			}
			for len(list) > 0 && list[0].index < p.Own {
				if err := c.tellOneEarly(n, words, list[0]); err != nil {
					return err
				}
				list = list[1:]
			}
			f, err := c.wordIn(&p)
			if err != nil {
				return err
			}
			if f.time > words[p.Party].time {
				words[p.Party] = f
			}
		}
		for _, e := range list {
			if err := c.tellOneEarly(n, words, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// wordIn returns the entry of another log that a proof proves. A zero fact means: no entry, or no
// proven time.
func (c *crossing) wordIn(p *proof) (f fact, err error) {
	if p.ofEntry() && !p.Unproven {
		return fact{p.Party, p.Index, p.Time}, nil
	}
	for _, j := range c.logs {
		if h := &j.x.head; !p.isHead() || h.Party != p.Party || h.Generation != p.Generation ||
			p.Index >= j.marks.size {
			continue
		}
		k, err := j.marks.at(p.Index)
		if err != nil {
			return f, err
		}
		if k.root == p.Root && k.shown && !k.unproven {
			return fact{p.Party, p.Index, k.time}, nil
		}
	}
	return f, nil
}

// tellOneEarly judges an early cosignature by the entries of other logs that stand under it in log
// n.
func (c *crossing) tellOneEarly(n int, words map[hotline.Party]fact, e earlyCosignature) error {
	j := c.logs[n]
	k, err := j.marks.at(e.index)
	if err != nil || j.againstOwnWord(words[e.by], e.index, k, e.cosignature) {
		return err // this cosignature bounds nothing
	}
	j.cosignedBefore(e.index, k, e.cosignature)
	return c.weave.seen(n, e.index, e.by, e.time+wholeSecond)
}

// disagree keeps an observation of two clocks until forks are told: a peer with a wrong clock
// causes one observation for each of its statements.
func (j *judged) disagree(code Code, party hotline.Party, entry uint64, other hotline.Party, text string) {
	o := observe(code, party, entry, text)
	if other != party {
		o.Other = other
	}
	if !j.clockList.takes(&o) {
		j.more[Protocol]++
		return
	}
	j.clocks = append(j.clocks, o)
}

// tellClocks tells the observations that disagree kept.
func (c *crossing) tellClocks() {
	for _, j := range c.logs {
		for _, o := range j.clocks {
			j.observe(o)
		}
		j.clocks = nil
	}
}
