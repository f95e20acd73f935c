package tally

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/internal/spill"
)

// A state can answer a victim's request by warning that victim in a case of its own. In that case
// the warning comes first, although the victim already knew. So lateWarnings compares the cases of
// each pair of parties (SPEC §10.7 rule 14).

// lateWarnings finds the warnings that left while a request of their addressee was open.
type lateWarnings struct{ rows *spill.Sorter[openingRow] }

// openingRow is a warning that opened an attack, or a time in which a request to stop was open.
type openingRow struct {
	Victim, To hotline.Party
	Time       hotline.Time
	OpenUntil  hotline.Time // of a request; 0 for a warning
	Counted    bool         // the warning is one of those that the period counts
}

func newLateWarnings(tempDir string) lateWarnings {
	return lateWarnings{spill.NewSorter(tempDir, "openings", func(a, b *openingRow) int {
		return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.Victim, b.Victim),
			cmp.Compare(a.Time, b.Time), cmp.Compare(a.OpenUntil, b.OpenUntil))
	})}
}

// add takes any attack. A warning of an earlier period counts for nothing, but uses up its request.
func (l lateWarnings) add(a *audit.Attack, counted bool) error {
	for _, open := range a.OpenRequests {
		err := l.rows.Add(&openingRow{Victim: a.Victim, To: a.To, Time: open.From, OpenUntil: open.Until})
		if err != nil {
			return err
		}
	}
	if a.Opening != audit.WarnedFirst {
		return nil
	}
	return l.rows.Add(&openingRow{Victim: a.Victim, To: a.To, Time: a.OpenedAt, Counted: counted})
}

// count returns the number of such warnings by their sender, at most one for each request.
func (l lateWarnings) count() (map[hotline.Party]uint64, error) {
	counts := map[hotline.Party]uint64{}
	var victim, to hotline.Party
	var ends []hotline.Time // of this pair's requests that no warning has used up, sorted
	for row, err := range l.rows.All() {
		if err != nil {
			return nil, err
		}
		if row.Victim != victim || row.To != to {
			victim, to, ends = row.Victim, row.To, nil
		}
		closed, _ := slices.BinarySearch(ends, row.Time+1)
		ends = ends[closed:]
		switch {
		case row.OpenUntil != 0:
			i, _ := slices.BinarySearch(ends, row.OpenUntil+1)
			ends = slices.Insert(ends, i, row.OpenUntil)
		case len(ends) > 0:
			ends = ends[1:] // the one that closes first, which leaves the most for later warnings
			if row.Counted {
				counts[to]++
			}
		}
	}
	return counts, nil
}
