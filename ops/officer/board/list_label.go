package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/words"
)

// TaskUpTo returns a task without anything whose label is stricter than a ceiling, and reports
// whether that is the whole task. It returns nil if nothing remains.
//
// Only business has parts. A question remains if a position is stricter, but its count does not,
// because a count would tell that position.
func TaskUpTo(t *Task, ceiling hotline.TLP) (part *Task, isWhole bool) {
	allows := func(label hotline.TLP) bool { return label == 0 || label >= ceiling }
	if allows(t.TLP()) {
		return t, true
	}
	if t.Business == nil || !allows(t.Header.TLP) {
		return nil, false
	}
	part = new(*t)
	part.Business = new(*t.Business)
	part.Business.Count = nil
	part.Business.Answers = slices.DeleteFunc(slices.Clone(t.Business.Answers),
		func(a words.BusinessAnswer) bool { return !allows(a.Label) })
	part.Quoted = 0
	for _, a := range part.Business.Answers {
		part.Quoted = hotline.StrictestTLP(part.Quoted, a.Label)
	}
	return part, false
}
