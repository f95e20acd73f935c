package audit

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// of returns the exports of one log that were read before.
func (c *crossing) of(h *Head) (list []*judged) {
	for _, j := range c.logs {
		if j.x.head.Party == h.Party && j.x.head.Generation == h.Generation {
			list = append(list, j)
		}
	}
	return list
}

// toldRow is a statement with its place among the statements of all exports.
type toldRow struct {
	Statement
	Place uint64
}

// toldKey is one statement at its place in the sender's log, and one addressee.
type toldKey struct {
	id                string
	from, to          hotline.Party
	generation, index uint64
}

// bringTogether merges the facts about each statement and addressee from several exports of one
// log, since each may show facts that the others hide (SPEC §10.5 rule 6).
func (r *Report) bringTogether(logs []*judged) error {
	if !slices.ContainsFunc(logs, func(j *judged) bool { return len(j.earlier) > 0 }) {
		return nil
	}
	rows := newSorter(r.dir, "told", func(a, b *toldRow) int { return strings.Compare(a.ID, b.ID) })
	place := uint64(0)
	for s, err := range r.Statements() {
		if err == nil {
			err = rows.add(&toldRow{s, place})
		}
		if err != nil {
			return err
		}
		place++
	}
	inOrder := newSorter(r.dir, "told-once", func(a, b *toldRow) int { return cmp.Compare(a.Place, b.Place) })
	for same, err := range rows.groups() {
		if err != nil {
			return err
		}
		for _, w := range oneRowEach(same) {
			if err := inOrder.add(w); err != nil {
				return err
			}
		}
	}
	once := newSpool[Statement](r.dir, "statements")
	r.statements = []*spool[Statement]{once}
	return once.fill(func(yield func(Statement, error) bool) {
		for w, err := range inOrder.all() {
			if !yield(w.Statement, err) || err != nil {
				return
			}
		}
	})
}

// oneRowEach returns the first row of each statement and addressee, completed from the later rows.
func oneRowEach(rows []*toldRow) (list []*toldRow) {
	first := map[toldKey]*toldRow{}
	for _, w := range rows {
		key := toldKey{w.ID, w.From, w.To, w.Generation, w.TenderedAs}
		x := first[key]
		if x == nil {
			first[key], list = w, append(list, w)
			continue
		}
		x.Received, x.Acknowledged = cmp.Or(x.Received, w.Received), cmp.Or(x.Acknowledged, w.Acknowledged)
		x.Rejected = cmp.Or(x.Rejected, w.Rejected)
	}
	return list
}
