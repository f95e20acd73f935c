package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// Board is all that is open under one convention.
type Board struct {
	Situations []*Situation // the gravest first
	// Rest has the items that belong to no situation. It says nothing of calm; ask the whole list.
	Rest *List
}

// Situation is an attack, or a piece of other business between states.
type Situation struct {
	Section    Section
	Status     hotline.Status
	Precedence hotline.Precedence // 0 if nobody has to hurry
	// Label is the strictest label of what the situation tells. A message with a stricter one does
	// not raise it, or any message could keep the whole situation from telephones and handovers.
	Label hotline.TLP
	Cases []hotline.CaseID
	// ActBy is the first time by which either side must do something, or 0.
	ActBy hotline.Time

	// Rows holds the rows of an attack, the gravest first. It is nil for other business.
	Rows       []*AttackRow
	IsFlood    bool
	Incomplete bool // we may have asked more states, whose cases were not read
	LifeAtRisk bool
	Lines      []*Line // the gravest first

	// Matters holds what was asked beside the traffic. Other business has only itself.
	Matters []*Matter
	// Others holds what states have said that neither a line nor a matter tells, such as findings.
	Others []Saying
	// Deadlines holds our duties that concern several lines alike.
	Deadlines []Deadline
	Waits     []Wait // that neither a line nor a matter shows
	Tasks     []Item // what our party must do beside taking its turn
	// InLines holds the duties and steps that the lines stand for. Screens find their forms there.
	InLines []Item
	// Withheld is set if [Situation.UpTo] has left something out.
	Withheld bool

	items   []Item // the waits, tasks and business that stand inside
	list    *List
	ceiling hotline.TLP // 0 allows every label
}

// New groups the items of a list.
func New(l *List) *Board { return Of(l, l.Attacks) }

// OfReport returns the list of a report, and its situations with the attacks that have ended.
func OfReport(r *Report) (*List, *Board) {
	var rows []AttackRow
	for _, c := range r.Cases {
		if r.Since == 0 {
			rows = append(rows, c.AttackRows...)
		} else {
			rows = append(rows, c.Rows...)
		}
	}
	open := r.Open
	open.Status = &r.Status
	l := open.List(r.Made)
	if r.Since != 0 {
		rows = without(rows, func(a AttackRow) bool { return l.IsOfPastExercise(a.ID.ID, &a.ID, r.Made) })
	}
	return l, Of(l, rows)
}

// Of is like New, but has these rows in place of the list's attacks. They may have ended.
func Of(l *List, rows []AttackRow) *Board {
	b := &Board{Rest: l.Without(func(Item) bool { return true })}
	for _, group := range groupRows(FoldFloods(rows), l.Self()) {
		b.Situations = append(b.Situations, newAttack(l, group))
	}
	for _, it := range l.Items {
		if it.Kind == BusinessItem && b.holderOf(it, true) == nil {
			b.Situations = append(b.Situations, newBusiness(l, it))
		}
	}
	for _, it := range l.Items {
		if isSharedWait(l, it) && b.holderOf(it, false) == nil {
			b.Situations = append(b.Situations, newBusiness(l, it))
		}
	}
	for _, it := range l.Items {
		switch s := b.holderOf(it, false); {
		case it.Kind == AttackItem:
		case s != nil:
			s.items = append(s.items, it)
		default:
			b.Rest.Items = append(b.Rest.Items, it)
		}
	}
	for _, it := range l.InRows {
		if s := b.holderOf(it, true); s != nil {
			s.InLines = append(s.InLines, it)
		} else {
			b.Rest.InRows = append(b.Rest.InRows, it)
		}
	}
	for _, s := range b.Situations {
		s.fill()
	}
	slices.SortStableFunc(b.Situations, Compare)
	return b
}

// Attacks returns the situations that are attacks.
func (b *Board) Attacks() []*Situation {
	return slices.DeleteFunc(slices.Clone(b.Situations), func(s *Situation) bool { return !s.IsAttack() })
}

// Business returns the other situations in some sections, or nil.
func (b *Board) Business(sections ...Section) (list []*Situation) {
	for _, s := range b.Situations {
		if !s.IsAttack() && slices.Contains(sections, s.Section) {
			list = append(list, s)
		}
	}
	return list
}

// groupRows returns the rows of each attack. In one case, those are its victims or the states that
// attack us. A third party's reports about different states stay apart.
func groupRows(folded []AttackRow, self hotline.Party) (groups [][]*AttackRow) {
	type attack struct {
		flood   *Flood
		in      hotline.CaseID
		subject hotline.ID
		isOnUs  bool
		part    hotline.Party
	}
	keyOf := func(a AttackRow) attack {
		key := attack{flood: a.Flood, in: a.ID, subject: a.Subject, isOnUs: a.First.Victim == self}
		if a.First.IsPart() {
			key.part = cmp.Or(append(slices.Clip(a.First.Origins), "?")...)
		}
		return key
	}
	for _, same := range seq.Group(folded, keyOf) {
		var group []*AttackRow
		for _, a := range same {
			for _, row := range RowsOf(&a) {
				row.Flood = a.Flood
				group = append(group, &row)
			}
		}
		groups = append(groups, group)
	}
	return groups
}

func newAttack(l *List, rows []*AttackRow) *Situation {
	first := rows[0]
	s := &Situation{list: l, Rows: rows, Status: first.Status, Precedence: first.Precedence,
		IsFlood: first.Flood != nil, Incomplete: first.Flood != nil && first.Flood.Incomplete}
	for _, a := range rows {
		s.Cases = append(s.Cases, a.Cases...)
		s.Precedence = min(s.Precedence, a.Precedence)
		s.LifeAtRisk = s.LifeAtRisk || history.IsLifeAtRisk(&a.First)
	}
	s.Cases = seq.Unique(append(s.Cases, first.ID))
	return s
}

func newBusiness(l *List, it Item) *Situation {
	s := &Situation{list: l, Status: it.Status, Precedence: it.Precedence}
	if it.Section == WaitingSection && l.ActBy(it.Task) == 0 {
		s.Precedence = 0 // or a party could push its notices before all others
	}
	if it.Case != nil {
		s.Cases = []hotline.CaseID{*it.Case}
	}
	s.Matters = []*Matter{newMatter(it)}
	return s
}

// files returns the case of each row, once.
func (s *Situation) files() []*casefile.File {
	return seq.Unique(seq.Map(s.Rows, func(a *AttackRow) *casefile.File { return a.File }))
}

// IsAttack reports whether the situation is an attack, and not other business.
func (s *Situation) IsAttack() bool { return s.Rows != nil }

// GoesOn reports whether the situation is an attack that goes on with some state.
func (s *Situation) GoesOn() bool {
	return slices.ContainsFunc(s.Rows, func(a *AttackRow) bool { return a.First.GoesOn() && !a.isUncertain })
}

// HasEnded reports whether the situation is an attack that is known to go on with no state.
func (s *Situation) HasEnded() bool {
	return s.IsAttack() && !slices.ContainsFunc(s.Rows, func(a *AttackRow) bool { return a.First.GoesOn() || a.isUncertain })
}

// IsCalm reports whether we have done our part of an attack, and nobody has objected since.
func (s *Situation) IsCalm() bool {
	isActive := func(a *AttackRow) bool { return !a.Calm && a.First.GoesOn() }
	return s.GoesOn() && !s.IsFlood && !slices.ContainsFunc(s.Rows, isActive)
}

// Business returns the item of a situation that is no attack.
func (s *Situation) Business() Item { return *s.Matters[0].Item }

// Tells reports whether the situation tells a statement, in a line or below the table.
func (s *Situation) Tells(id hotline.ID) bool {
	isIt := func(x Saying) bool { return x.Statement != nil && x.Statement.ID == id }
	isInLine := func(l *Line) bool { return slices.ContainsFunc(l.They, isIt) || slices.ContainsFunc(l.We, isIt) }
	return slices.ContainsFunc(s.Lines, isInLine) || s.isBelowTable(id)
}

// fill works out all that follows from the rows and the items.
func (s *Situation) fill() {
	s.Section = WaitingSection
	if !s.IsAttack() {
		s.Section = s.Business().Section
	}
	s.addMatters()
	s.addAdmissions()
	s.addTasks()
	s.addLines()
	s.addWaits()
	s.Label = s.strictestLabel()
	s.ActBy = s.firstDeadline()
	hasTurn := slices.ContainsFunc(s.Lines, func(l *Line) bool { return l.Turn == Ours })
	// We do not wait in an attack in which we owe an answer, even if that can take days.
	owes := func(it Item) bool { return it.Section == OursSection || s.IsAttack() }
	if hasTurn || slices.ContainsFunc(s.Tasks, owes) {
		s.Section = OursSection
	}
}

func (s *Situation) strictestLabel() (label hotline.TLP) {
	sayings := s.Others
	for _, l := range s.Lines {
		label = hotline.StrictestTLP(label, l.Label)
		sayings = append(slices.Clip(sayings), slices.Concat(l.They, l.We)...)
	}
	for _, x := range sayings {
		label = hotline.StrictestTLP(label, x.Label)
	}
	for _, m := range s.Matters {
		label = hotline.StrictestTLP(label, m.Label)
	}
	return label
}

func (s *Situation) firstDeadline() (first hotline.Time) {
	note := func(t hotline.Time) {
		if t != 0 && (first == 0 || t < first) {
			first = t
		}
	}
	for _, l := range s.Lines {
		for _, d := range l.Deadlines {
			note(d.Due)
		}
	}
	for _, d := range s.Deadlines {
		note(d.Due)
	}
	for _, it := range s.items {
		// The business itself counts, and not the waits for its acknowledgement.
		if s.IsAttack() || it.Kind == BusinessItem {
			note(s.list.ActBy(it.Task))
		}
	}
	return first
}

// Compare orders situations, also those of different conventions: by status, life at risk,
// precedence and deadline. An attack in which we have done our part follows the others, and so does
// one that has ended.
func Compare(x, y *Situation) int {
	return cmp.Or(cmp.Compare(x.Status, y.Status), x.rank()-y.rank(),
		compareWithZeroLast(x.Precedence, y.Precedence), compareWithZeroLast(x.ActBy, y.ActBy))
}

func (s *Situation) rank() int {
	hasEnded := s.HasEnded()
	rests := !s.IsAttack() && s.Section == WaitingSection && s.ActBy == 0
	return slices.Index([]bool{s.LifeAtRisk, !s.IsCalm() && !hasEnded && !rests, s.IsCalm(), hasEnded, rests}, true)
}

func compareWithZeroLast[T hotline.Precedence | hotline.Time](x, y T) int {
	if x == 0 || y == 0 {
		return cmp.Compare(y, x)
	}
	return cmp.Compare(x, y)
}

// UpTo returns an attack without anything whose label is stricter than a ceiling, or nil if not
// even one of its rows remains.
func (s *Situation) UpTo(ceiling hotline.TLP) *Situation {
	rows := slices.DeleteFunc(slices.Clone(s.Rows), func(a *AttackRow) bool { return labelOf(a.TLP) < ceiling })
	if len(rows) == 0 {
		return nil
	}
	part := newAttack(s.list, rows)
	part.ceiling, part.items, part.InLines = ceiling, s.items, s.InLines
	part.Withheld = len(rows) < len(s.Rows)
	part.fill()
	return part
}

// With returns how an attack stands with the states of one of its rows.
func (s *Situation) With(row *AttackRow) *Situation {
	part := newAttack(s.list, []*AttackRow{row})
	part.items = slices.DeleteFunc(slices.Clone(s.items), func(it Item) bool { return part.fit(it) == 0 })
	part.fill()
	return part
}

// allows reports whether something with a label may be told, and notes it if not.
func (s *Situation) allows(label hotline.TLP) bool {
	s.Withheld = s.Withheld || label != 0 && label < s.ceiling
	return label == 0 || label >= s.ceiling
}

// labelOf takes a label that is not known for the strictest.
func labelOf(known hotline.TLP) hotline.TLP { return cmp.Or(known, hotline.TLPRed) }
