package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/seq"
)

// Redacted is like [Situation.UpTo] for readers who are not our officers, and takes other business
// too. They must not even learn when a stricter message came, or how urgent it was, so the result
// neither names nor counts one. It returns nil if nothing remains.
//
// A stricter statement that changes how an attack stands cannot be ignored, or the table would be
// false. So its cell says that something is withheld. If a whole row rests on it, its counterpart
// in allowed takes its place, and concludes nothing. allowed comes from [Report.RowsUpTo].
func (s *Situation) Redacted(ceiling hotline.TLP, allowed []AttackRow) *Situation {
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
	var uncertain []*AttackRow
	for _, a := range s.Rows {
		if labelOf(a.TLP) >= ceiling {
			whole.Rows = append(whole.Rows, rowWithout(*a, isStricter))
			continue
		}
		for _, x := range counterparts(a, allowed) {
			uncertain = append(uncertain, rowWithout(x, isStricter))
		}
		// A duty or a step would tell how the attack stands.
		whole.items = slices.DeleteFunc(whole.items, func(it Item) bool {
			return it.Kind != BusinessItem && it.Case != nil && slices.Contains(a.Cases, *it.Case)
		})
	}
	// So would the order of the rows.
	slices.SortStableFunc(uncertain, compareByName)
	uncertain = slices.CompactFunc(uncertain, func(x, y *AttackRow) bool { return compareByName(x, y) == 0 })
	whole.Rows = append(whole.Rows, uncertain...)

	part := whole.UpTo(ceiling)
	if part == nil {
		return nil
	}
	for _, l := range part.Lines {
		l.They, l.We = cellWithout(l.They, isStricter), cellWithout(l.We, isStricter)
		if l.Turn == Unknown {
			clearTones(l.They)
			clearTones(l.We)
		}
	}
	if uncertain != nil {
		part.claimNoSilence(s, ceiling)
	}
	part.Others = slices.DeleteFunc(part.Others, func(x Saying) bool { return isStricter(x.Statement) })
	part.Withheld = true // always, or the remark would show where a stricter message is
	return part
}

// counterparts returns those of some rows that tell the attack of a, or one that a stands for. They
// have no turn.
func counterparts(a *AttackRow, rows []AttackRow) (list []AttackRow) {
	for _, x := range rows {
		isSamePart := !a.First.IsPart() || seq.Overlap(a.First.Origins, x.First.Origins)
		switch {
		case x.ID == a.ID && x.First.Other == a.First.Other && isSamePart && seq.Overlap(x.Victims, a.Victims):
			// Without the stricter statements, further victims may stand alike.
			x.Victims = seq.Without(x.Victims, seq.Without(x.Victims, a.Victims...)...)
			if !slices.Contains(x.Victims, x.First.Victim) {
				x.First = *x.File.Between(x.Victims[0], x.First.Other)
			}
			x.Flood = a.Flood
		case x.ID == a.ID, !slices.Contains(a.Cases, x.ID):
			continue
		}
		x.isUncertain, x.Movers, x.Calm = true, nil, false
		list = append(list, x)
	}
	return list
}

func compareByName(x, y *AttackRow) int {
	return cmp.Or(cmp.Compare(x.ID.Key(), y.ID.Key()), cmp.Compare(x.First.Other, y.First.Other),
		slices.Compare(x.Victims, y.Victims), slices.Compare(x.First.Origins, y.First.Origins))
}

func clearTones(cell []Saying) {
	for n := range cell {
		cell[n].Tone = ""
	}
}

// claimNoSilence keeps a part of an attack from saying that nobody has answered, where it only
// lacks the answer.
func (s *Situation) claimNoSilence(whole *Situation, ceiling hotline.TLP) {
	s.Matters = slices.DeleteFunc(s.Matters, func(m *Matter) bool {
		return slices.ContainsFunc(whole.Matters, func(x *Matter) bool { return x.ID == m.ID && x.Label < ceiling })
	})
	for n := range s.Others {
		if x := &s.Others[n]; x.Code == codeAdmits {
			x.Code = codeAdmitted
		}
	}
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
