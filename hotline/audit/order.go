package audit

import "fmt"

// An entry with a signature of another log is younger than every entry in the signed tree. Suppose
// that tree holds a signature by the entry's own party for a place after the end of its export.
// Then the entry is younger than that signature, but has a place before the signed one: the party
// has two histories (SPEC §10.2 rule 5).

// order holds the evidence about pairs of logs.
type order struct {
	// the entry of holder that knows the longest tree of the log of
	known map[forkKey]*proof
	// the first signature in holder for a place behind the end of a log
	placed map[placedKey]*unseenPlace
	// the entry with the latest time in the exports of a log, or nil
	newest map[logKey]*unseenPlace
}

type placedKey struct {
	holder int
	log    logKey
}

func newOrder() order {
	return order{known: map[forkKey]*proof{}, placed: map[placedKey]*unseenPlace{}, newest: map[logKey]*unseenPlace{}}
}

// knows keeps the longest true tree of log n that an entry of holder proves or names.
func (o *order) knows(holder, n int, p *proof) {
	if k := o.known[forkKey{holder, n}]; k == nil || p.Index > k.Index {
		known := *p
		o.known[forkKey{holder, n}] = &known
	}
}

// behind keeps the first signature for a place that no export of its log reaches.
func (o *order) behind(holder int, p *proof) {
	key := placedKey{holder, p.log()}
	if x := o.placed[key]; p.Kind != headProof && (x == nil || p.Own < x.Own) {
		o.placed[key] = &unseenPlace{uint64(holder), *p}
	}
}

// tellOrder observes one such entry of each log, unless a fork of the log is observed already.
func (c *crossing) tellOrder() {
	for n, of := range c.logs {
		log := of.x.head.log()
		for holder, by := range c.logs {
			p, k := c.order.placed[placedKey{holder, log}], c.order.known[forkKey{n, holder}]
			if _, told := c.forked[log]; told || p == nil || k == nil || k.Index < p.Own {
				continue
			}
			c.differ(log, k.Own)
			of.observe(observe(Fork, log.Party, k.Own,
				fmt.Sprintf("%s signed a tree of size %d (%s), and shows here, before its end, an entry that rests on the log of %s up to entry %d, which has that signature in it: these are two histories",
					log.Party, p.Index+1, c.signature(p), by.x.head.Party, k.Index)))
		}
	}
}

// newestShown returns the entry with the latest time in the exports of a log, or nil.
func (c *crossing) newestShown(log logKey) *unseenPlace {
	newest, known := c.order.newest[log]
	if known {
		return newest
	}
	for n, j := range c.logs {
		if h := &j.x.head; h.Party != log.Party || h.Generation != log.Generation || j.latest.time == 0 {
			continue
		}
		if newest == nil || j.latest.time > newest.Time {
			newest = &unseenPlace{uint64(n), proof{Kind: shownEntry, Own: j.latest.entry, Party: log.Party,
				Generation: log.Generation, Index: j.latest.entry, Time: j.latest.time}}
		}
	}
	c.order.newest[log] = newest
	return newest
}

// heldTooEarly observes a party that held a tree of another log well before the time of an earlier
// entry in that tree. unseenPlaces judges the places with a proven time.
func (c *crossing) heldTooEarly(holder int, p *proof) {
	newest, by := c.newestShown(p.log()), c.logs[holder]
	if newest == nil || p.Kind == headProof || p.ofEntry() && !p.Unproven {
		return
	}
	party, entry, other := by.x.head.Party, p.Own, p.Party
	t, unproven, what := p.OwnTime, p.OwnUnproven, fmt.Sprintf("entry %d of %s, at %s,", p.Own, party, stamp(p.OwnTime))
	if p.Kind == anchorProof {
		party, entry, other = p.Party, newest.Index, p.By
		t, unproven, what = p.Time+wholeSecond, false, fmt.Sprintf("a cosignature of %s, at %s,", p.By, stamp(p.Time))
	}
	if unproven || !tooEarly(t, newest.Time) {
		return
	}
	by.disagree(TimeContradiction, party, entry, other,
		fmt.Sprintf("%s has a tree of %d entries of %s, of which entry %d, at %s, is one by the log that %s shows, %s later: %s",
			what, p.Index+1, p.Party, newest.Index, stamp(newest.Time), p.Party, length(newest.Time-t), oneIsFalse))
}
