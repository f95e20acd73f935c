package audit

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// exportsOfLog returns the exports read so far that show one log.
func (c *crossCheck) exportsOfLog(log logID) (list []*logAudit) {
	for _, j := range c.logs {
		if j.logID == log {
			list = append(list, j)
		}
	}
	return list
}

// numberedRow is a statement row with its position, so that the order can be restored after
// merging.
type numberedRow struct {
	Statement
	Place uint64
}

// mergeKey identifies one statement to one addressee across exports.
type mergeKey struct {
	id                string
	from, to          hotline.Party
	generation, index uint64
}

// mergeStatements merges the facts about each statement and addressee from several exports of one
// log, since each may show facts that the others hide (SPEC §10.5 rule 6).
func mergeStatements(r *Report, logs []*logAudit) error {
	if !slices.ContainsFunc(logs, func(j *logAudit) bool { return len(j.earlier) > 0 }) {
		return nil
	}
	rows := spill.NewSorter(r.streams.Dir, "told", func(a, b *numberedRow) int { return strings.Compare(a.ID, b.ID) })
	place := uint64(0)
	for s, err := range r.Statements() {
		if err == nil {
			err = rows.Add(&numberedRow{s, place})
		}
		if err != nil {
			return err
		}
		place++
	}
	inOrder := spill.NewSorter(r.streams.Dir, "told-once",
		func(a, b *numberedRow) int { return cmp.Compare(a.Place, b.Place) })
	for same, err := range rows.EqualRuns() {
		if err != nil {
			return err
		}
		for _, w := range mergeDuplicateStatementRows(same) {
			if err := inOrder.Add(w); err != nil {
				return err
			}
		}
	}
	once := spill.NewSpool[Statement](r.streams.Dir, "statements")
	r.streams.Statements = []spill.Source[Statement]{once}
	return once.AddAll(func(yield func(Statement, error) bool) {
		for w, err := range inOrder.All() {
			if !yield(w.Statement, err) || err != nil {
				return
			}
		}
	})
}

// mergeDuplicateStatementRows returns the first row of each statement and addressee, completed from
// the later rows.
func mergeDuplicateStatementRows(rows []*numberedRow) (list []*numberedRow) {
	first := map[mergeKey]*numberedRow{}
	for _, w := range rows {
		key := mergeKey{w.ID, w.From, w.To, w.Generation, w.TenderedAs}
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
