package cases

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
)

// rowsUpTo returns the rows that some cases would have without their statements that are stricter
// than a ceiling. They have no duties and no turn, because those follow from all statements.
func rowsUpTo(read []*history.Case, v casefile.Viewpoint, ceiling hotline.TLP) []board.AttackRow {
	mayBeStricter := func(e *history.Entry) bool { return e.Statement == nil || e.Label() != 0 && e.Label() < ceiling }
	var parts []*history.Case
	for _, c := range read {
		if kept := slices.DeleteFunc(slices.Clone(c.Entries), mayBeStricter); len(kept) > 0 {
			parts = append(parts, history.New(c.ID, c.Self, kept))
		}
	}
	return attackRows(parts, v, nil, nil, true)
}
