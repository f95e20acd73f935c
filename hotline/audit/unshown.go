package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// UnshownEntries tells of the entries of a party that lie after the end of one of its exports, if
// no newer one replaces that. Times are those of the earliest such entry, and 0 if there is none.
type UnshownEntries struct {
	// Any is about all entries after the end of the exports. Business leaves out line tests and
	// checkpoints, which go on all the time.
	Any, Business hotline.Time
	// Size is the largest size of the newest given log that such a signature proves, or 0.
	Size uint64
	Head []byte // the strongest such signature, an encoded hotline.SignedHead
}

// Unshown returns what other exports prove about the entries that p's exports lack.
func (r *Report) Unshown(p hotline.Party) UnshownEntries { return r.unshown[p] }

// KeepsLog reports whether p keeps a log, by the newest of its directories that any log holds.
func (r *Report) KeepsLog(p hotline.Party) bool {
	d := r.directories[p]
	return d == nil || d.KeepsLog()
}

// NewestGeneration returns the newest generation of p's log that an export or a directory shows,
// and a time by which it had begun.
func (r *Report) NewestGeneration(p hotline.Party) (generation uint64, begun hotline.Time) {
	if d := r.directories[p]; d != nil {
		generation, begun = d.Generation, d.Issued
	}
	for _, l := range r.Logs {
		if l.Party == p && l.Generation >= generation {
			generation, begun = l.Generation, l.First
		}
	}
	return generation, begun
}

// logEnd is the place after the last entry of an export.
type logEnd struct{ generation, size uint64 }

func (e logEnd) compare(other logEnd) int {
	return cmp.Or(cmp.Compare(e.generation, other.generation), cmp.Compare(e.size, other.size))
}

func (j *logAudit) end() logEnd { return logEnd{j.Generation, j.log.Size} }

// replaces reports whether j is a newer export that shows all that old would show today.
func (j *logAudit) replaces(old *logAudit) bool {
	return j.Party == old.Party && j.end().compare(old.end()) > 0 &&
		export.ScopeCovers(&j.export.Head, old.log.With, old.log.Case)
}

// givenLog says how far the exports of one party reach.
type givenLog struct {
	// end is that of the oldest export that no other replaces. A newer and narrower export must not
	// hide that a wider one is old.
	end    logEnd
	newest uint64 // generation
}

// findEndsOfExports fills c.given, and notes what a party's own exports show beyond that end.
func (c *crossCheck) findEndsOfExports() error {
	for _, j := range c.logs {
		g := c.given[j.Party]
		replaced := slices.ContainsFunc(c.logs, func(other *logAudit) bool { return other.replaces(j) })
		if !replaced && (g.end == logEnd{} || j.end().compare(g.end) < 0) {
			g.end = j.end()
		}
		g.newest = max(g.newest, j.Generation)
		c.given[j.Party] = g
	}
	for _, j := range c.logs {
		g := c.given[j.Party]
		if j.end().compare(g.end) <= 0 {
			continue
		}
		u := c.report.unshown[j.Party]
		if j.Generation == g.newest {
			u.Size = max(u.Size, j.log.Size)
		}
		business := false
		for e, err := range j.chronology.events.All() {
			if err != nil {
				return err
			}
			if g.end.compare(logEnd{j.Generation, e.Entry}) <= 0 {
				u.note(e.Time, !e.Routine)
				business = business || !e.Routine
			}
		}
		c.report.unshown[j.Party] = u
		c.noteLongerLog(j.Party, longerLog{j.end(), business,
			func() (hotline.SignedHead, error) { return hotline.SignedHead{Note: j.export.Checkpoint}, nil }})
	}
	return c.readHeadsOfDossiers()
}

func (u *UnshownEntries) note(at hotline.Time, business bool) {
	u.Any = min(cmp.Or(u.Any, at), at)
	if business {
		u.Business = min(cmp.Or(u.Business, at), at)
	}
}

// recordUnshownEntry notes a signature if its entry lies after the end of its party's exports. A
// head that a statement names is only its author's word, and so must not make another party's
// export look old.
func (c *crossCheck) recordUnshownEntry(holder *logAudit, p *proof) {
	g, given := c.given[p.Party]
	if !given || p.Kind == headProof {
		return
	}
	u, at := c.report.unshown[p.Party], p.OwnTime
	if p.isTenderOrReceipt() {
		at = p.Time
	}
	if g.end.compare(logEnd{p.Generation, p.Index}) <= 0 {
		business, found := p.isTenderOrReceipt() && !isLineTest(p.What), *p
		u.note(at, business)
		c.noteLongerLog(p.Party, longerLog{logEnd{p.Generation, p.Index + 1}, business,
			func() (hotline.SignedHead, error) { return holder.rereadSignedHead(&found) }})
		if p.Generation == g.newest {
			u.Size = max(u.Size, p.Index+1)
		}
	}
	c.report.unshown[p.Party] = u
}
