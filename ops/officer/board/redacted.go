package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
)

// Redacted is like [Situation.UpTo] for readers who are not our officers, and takes other business
// too. They must not even learn when a stricter message came, or how urgent it was, so the result
// neither names nor counts one. It returns nil if nothing remains.
//
// A stricter statement that changes how an attack stands cannot be ignored, or the table would be
// false. Its row is left out, or its cell says that something is withheld.
func (s *Situation) Redacted(ceiling hotline.TLP) *Situation {
	whole := *s
	if !s.IsAttack() {
		if labelOf(s.Label) < ceiling {
			return nil
		}
		whole.Waits, whole.Tasks = nil, nil // some may be about other statements of its case
		return &whole
	}
	isStricter := func(x *casefile.Statement) bool { return x != nil && labelOf(x.TLP) < ceiling }
	isStricterTask := func(it Item) bool { return it.Kind != BusinessItem && labelOf(it.TLP) < ceiling }
	whole.items = slices.DeleteFunc(slices.Clone(s.items), isStricterTask)
	whole.Rows = nil
	for _, a := range s.Rows {
		whole.Rows = append(whole.Rows, rowWithout(*a, isStricter))
	}
	part := whole.UpTo(ceiling)
	if part == nil {
		return nil
	}
	for _, l := range part.Lines {
		l.They, l.We = cellWithout(l.They, isStricter), cellWithout(l.We, isStricter)
	}
	part.Others = slices.DeleteFunc(part.Others, func(x Saying) bool { return isStricter(x.Statement) })
	part.Withheld = true // always, or the remark would show where a stricter message is
	return part
}

// rowWithout returns a row whose deadlines and urgency do not follow from some statements.
func rowWithout(a AttackRow, isStricter func(*casefile.Statement) bool) *AttackRow {
	a.Owed = slices.DeleteFunc(slices.Clone(a.Owed), func(d desk.DutyView) bool { return isStricter(a.File.Find(d.Subject)) })
	a.Precedence = hotline.Routine
	for _, x := range a.File.Statements {
		if x.Kind.Rules().OpensAck && !isStricter(x) {
			a.Precedence = min(a.Precedence, x.Precedence)
		}
	}
	return &a
}

func cellWithout(cell []Saying, isStricter func(*casefile.Statement) bool) (kept []Saying) {
	for _, x := range cell {
		x.Others = 0
		switch {
		case !isStricter(x.Statement):
			kept = append(kept, x)
		case !x.isMessage() || x.Code == codeCorrection: // it casts doubt on the last word
			kept = append(kept, Saying{Code: codeWithheld, From: x.From})
		}
	}
	return kept
}
