package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// A state may retract a request that it has passed on, and pass the victim's on again, which opens
// another case. This file joins such cases, so that they count as one corrected request.

// maxRetractedRows limits the rows that are kept for joining. Further cases count by themselves.
const maxRetractedRows = 1 << 16

// onwardCase is a case that passes a request on.
type onwardCase struct {
	opening    caseRow
	addressees string
	// The others are set only if the request is retracted, and nothing else in the case stands.
	last      hotline.ID // the request after all corrections
	retracted hotline.Time
	rows      []caseRow
}

// onwardCases collects the cases that pass a request on.
type onwardCases struct {
	byName map[string]*onwardCase
	rows   int
}

// add is idempotent.
func (all *onwardCases) add(rows caseRows) {
	i := slices.IndexFunc(rows, (*caseRow).passesOn)
	if i < 0 || all.byName[rows[i].Case] != nil || len(all.byName) == maxOrigins {
		return
	}
	f := rows.accepted()
	q := f.Find(rows[i].ID)
	if q == nil {
		return
	}
	c := &onwardCase{opening: *rows[i], addressees: fmt.Sprint(q.To)}
	all.byName[c.opening.Case] = c
	if !isAllRetracted(f) || all.rows+len(rows) > maxRetractedRows {
		return
	}
	c.last = f.Current(q).ID
	c.retracted = f.Retraction(q.From, c.last).Time
	for _, x := range rows {
		c.rows = append(c.rows, *x)
	}
	all.rows += len(rows)
}

// isAllRetracted reports whether a case has no warning, and no request that stands.
func isAllRetracted(f *casefile.File) bool {
	return f.Warnings() == nil && !slices.ContainsFunc(f.Requests(), func(q *casefile.Request) bool { return !q.Withdrawn() })
}

// findReplaced pairs each retracted case with the next in which its author asks the same of the
// same states, for the same request of a victim.
func (all *onwardCases) findReplaced(o origins, s Selection) replacedCases {
	type matter struct {
		origin     addressed
		addressees string
		status     hotline.Status
		asked      [hotline.RequestInformOwner + 1]byte
	}
	replaced, newest := replacedCases{}, map[matter]*onwardCase{}
	for _, c := range slices.SortedFunc(maps.Values(all.byName), func(a, b *onwardCase) int {
		return cmp.Or(cmp.Compare(a.opening.Issued, b.opening.Issued), cmp.Compare(a.opening.Case, b.opening.Case))
	}) {
		q := &c.opening
		m := matter{addressed{q.Re, q.From}, c.addressees, q.Status, q.Asked}
		first, _ := o.beginning(m.origin)
		if x := cmp.Or(first, o[m.origin]); x != nil {
			m.origin.id = cmp.Or(x.first, q.Re)
		}
		if old := newest[m]; old != nil && old.mayJoin(q, s) {
			replaced.add(old, q)
		}
		newest[m] = c
	}
	return replaced
}

// mayJoin reports whether the case can become a part of the one that next opens. It stays apart if
// it is selected itself, or if a period has ended before next and so counts it as it stood then.
func (c *onwardCase) mayJoin(next *caseRow, s Selection) bool {
	endedBefore := c.retracted < s.From && s.From <= next.Time
	comesLater := s.Until != 0 && s.Until <= next.Time
	return c.rows != nil && s.Case != c.opening.Case && !endedBefore && !comesLater
}

// replacedCases holds, by the name of a case, the rows of the cases that it replaces. A case that
// is replaced itself has an entry without rows.
type replacedCases map[string][]caseRow

func (all replacedCases) add(old *onwardCase, next *caseRow) {
	rows := all[old.opening.Case]
	for _, x := range old.rows {
		if x.Kind == hotline.KindRetract && x.Re == old.last {
			x.Issued = next.Issued // by which package casefile knows a correction
		}
		rows = append(rows, x)
	}
	all[next.Case] = rows
	all[old.opening.Case] = nil
}

// join returns a case together with those that it replaces, or nil if it is replaced itself.
func (all replacedCases) join(rows caseRows) caseRows {
	earlier, found := all[rows[0].Case]
	if !found {
		return rows
	}
	if earlier == nil {
		return nil
	}
	var joined caseRows
	for _, x := range earlier {
		x.Key, x.Case = rows[0].Key, rows[0].Case
		joined = append(joined, &x)
	}
	joined = append(joined, rows...)
	slices.SortStableFunc(joined, func(a, b *caseRow) int { return cmp.Compare(a.Time, b.Time) })
	return joined
}
