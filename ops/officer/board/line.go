package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
)

// Line is how an attack stands between us and one other state.
type Line struct {
	State     hotline.Party
	Role      Role
	Sources   Sources
	They, We  []Saying // each side's last word on the traffic, and then what else it has said
	Turn      Turn
	Deadlines []Deadline // of both sides, the earliest first
	Label     hotline.TLP

	Row    *AttackRow       // in which the state takes part
	Attack *casefile.Attack // between us and the state
}

// Role says what part a state has in an attack. It is empty if the route of the attack says that.
type Role string

// The roles.
const (
	Victim   Role = "victim"
	Further  Role = "further"   // we have passed the victim's request on to it
	Reporter Role = "reporter"  // it has seen an attack that comes from Attack.Origins
	PassesOn Role = "passes-on" // it asks us on behalf of a victim
)

// Turn says who must act next in a line. It is empty if nobody must.
type Turn string

// The turns.
const (
	Ours      Turn = "ours"
	Theirs    Turn = "theirs"
	Uncarried Turn = "uncarried" // a file for the state is still here
	HasLeft   Turn = "left"
	LostLog   Turn = "lost"
	Unknown   Turn = "withheld" // it follows from a statement that the reader may not get
)

// Sources counts what the newest round of an attack names, with its list.
type Sources struct {
	Count   uint64 `json:"count"`
	AtLeast bool   `json:"at_least,omitempty"`    // the statements do not show whether there are more
	First   uint64 `json:"first_round,omitempty"` // if it differs
	Partial bool   `json:"partial,omitempty"`     // some statements were not read, or have a stricter label

	now, first history.SourceCount
}

// Counted returns the count with the sources that are named.
func (s Sources) Counted() history.SourceCount { return s.now }

// Deadline is the earliest of the open duties of one kind between us and a state.
type Deadline struct {
	Duty hotline.Duty
	Due  hotline.Time
	Seat hotline.Seats // set if only one seat of the state owes it
	// Of says what is not acknowledged, if that matters: the "first" statement, or only a "list".
	Of string
	// Follows is set for a report that is due after another of the same side.
	Follows bool
}

// addLines adds a line for each other state.
func (s *Situation) addLines() {
	for _, a := range s.Rows {
		s.Lines = append(s.Lines, s.linesOf(a)...)
	}
	for _, l := range s.Lines {
		s.addSayings(l)
		s.addDeadlines(l)
	}
	s.addOthers()
	if s.Deadlines = firstOfEachKind(s.Deadlines); len(s.Lines) == 1 {
		l := s.Lines[0]
		l.Deadlines, s.Deadlines = firstOfEachKind(append(l.Deadlines, s.Deadlines...)), nil
	}
	now := s.list.Now()
	slices.SortStableFunc(s.Lines, func(x, y *Line) int {
		return cmp.Or(x.rank(now)-y.rank(now), cmp.Compare(y.Sources.Count, x.Sources.Count), cmp.Compare(x.State, y.State))
	})
}

// linesOf returns the lines of a row: one for each of its victims or for the state that attacks us,
// and one for each state to which we have passed the request on.
func (s *Situation) linesOf(a *AttackRow) (lines []*Line) {
	self, first := s.list.Self(), &a.First
	add := func(of *casefile.Attack, role Role) {
		l := &Line{State: of.Peer(self), Role: role, Row: a, Attack: of, Label: labelOf(a.TLP)}
		l.Sources = countSources(a, of, l.Label)
		lines = append(lines, l)
	}
	switch {
	case first.Victim == self && first.Report != nil:
		add(first, Reporter)
	case first.Victim == self && first.PassedOn:
		add(first, Further)
	case first.PassedOn:
		add(first, PassesOn)
	case first.Victim == self, len(a.Victims) == 1 && len(s.Rows) == 1 && first.Further == nil && first.Report == nil:
		add(first, "")
	default:
		add(first, Victim)
	}
	for _, victim := range a.Victims {
		if victim != first.Victim {
			add(a.File.Between(victim, first.Other), Victim)
		}
	}
	for n, x := range first.Further { // the newest first
		if !slices.ContainsFunc(lines, func(l *Line) bool { return l.State == x.Other }) {
			add(&first.Further[n], Further)
		}
	}
	for _, l := range lines {
		l.Turn = turnIn(l, lines, self)
	}
	return lines
}

// turnIn returns the turn in one of the lines of a row. On a trail, our turn is shown in the line
// of the state to which we must write.
func turnIn(l *Line, all []*Line, self hotline.Party) Turn {
	a := l.Row
	isOurs := slices.Contains(a.Movers, self)
	if step := a.First.Step; isOurs && a.First.Further != nil {
		n := slices.IndexFunc(all, func(x *Line) bool { return step != nil && x.State == step.Addressee() })
		isOurs = l == all[max(0, n)]
	}
	isAbsent := a.First.GoesOn() && a.First.Absence.IsAbsent() && l.Role != Further || a.First.Absence.Party == l.State
	switch {
	case a.isUncertain:
		return Unknown
	case isOurs:
		return Ours
	case isAbsent && a.First.Absence.HasLeft():
		return HasLeft
	case isAbsent:
		return LostLog
	case slices.Contains(a.Uncarried, l.State):
		return Uncarried
	case slices.Contains(a.Movers, l.State):
		return Theirs
	}
	return ""
}

// countSources counts the sources of an attack. It leaves out statements that are stricter than
// a label, because even their number says something.
func countSources(row *AttackRow, a *casefile.Attack, label hotline.TLP) (c Sources) {
	lists := slices.DeleteFunc(slices.Clone(a.Lists), func(x *casefile.Statement) bool {
		return x.Body == nil || labelOf(x.TLP) < label
	})
	c.Partial = len(lists) < len(a.Lists)
	c.now, c.first = history.SourcesOfAttack(row.File, lists)
	if row.Listings != nil && len(row.File.Retractions()) > 0 { // a request may repeat what was taken back
		wrong := history.RetractedSources(row.File, row.Listings.Addresses(), label)
		c.now, c.first = c.now.Without(wrong), c.first.Without(wrong)
	}
	c.Count, c.AtLeast = c.now.Count, c.now.AtLeast
	if c.first.Count != c.Count {
		c.First = c.first.Count
	}
	return c
}

// lineDuties are the duties that a line shows. Our acknowledgement rings instead, and the answer to
// a matter stands with that matter.
var lineDuties = slices.Concat(casefile.ReportDuties,
	[]hotline.Duty{hotline.DutyDeliver, hotline.DutyAwait, hotline.DutyAwaitReply, hotline.DutyReply})

func (s *Situation) addDeadlines(l *Line) {
	cannotAnswer := l.Turn == HasLeft || l.Turn == LostLog || l.Turn == Uncarried
	for _, d := range l.Row.Owed {
		subject := l.Row.File.Find(d.Subject)
		// No officer waits for the receipt of an acknowledgement.
		isRoutine := d.Class == hotline.DutyDeliver && subject != nil && !subject.Kind.Rules().OpensAck
		x := Deadline{Duty: d.Class, Due: d.Deadline, Seat: d.Seat}
		switch {
		case d.Peer != l.State && d.Peer != "", !slices.Contains(lineDuties, d.Class), isRoutine, s.hasTask(&d):
			continue
		case d.Peer == "":
			s.Deadlines = append(s.Deadlines, x)
			continue
		case cannotAnswer && history.WhoOwes(d.Class) == history.OwedByThem:
			continue
		case d.Class != hotline.DutyAwait || subject == nil:
		case subject == l.Attack.Began:
			x.Of = "first"
		case history.IsList(subject):
			x.Of = "list"
		}
		l.Deadlines = append(l.Deadlines, x)
	}
	l.Deadlines = firstOfEachKind(l.Deadlines)
}

func (s *Situation) hasTask(d *desk.DutyView) bool {
	return slices.ContainsFunc(s.Tasks, func(it Item) bool {
		return it.Task.Class == d.Class && it.Task.Subject == d.Subject && it.Task.Peer == d.Peer
	})
}

// firstOfEachKind sorts some deadlines, keeps the earliest of each duty, and sets Follows.
func firstOfEachKind(all []Deadline) (list []Deadline) {
	slices.SortStableFunc(all, func(x, y Deadline) int { return cmp.Compare(x.Due, y.Due) })
	reportsSeen := map[history.Side]bool{}
	for _, d := range all {
		n := slices.IndexFunc(list, func(x Deadline) bool { return x.Duty == d.Duty })
		if n >= 0 && list[n].Seat != d.Seat {
			list[n].Seat = 0
		}
		switch {
		case n < 0 && slices.Contains(casefile.ReportDuties, d.Duty):
			d.Follows = reportsSeen[history.WhoOwes(d.Duty)]
			reportsSeen[history.WhoOwes(d.Duty)] = true
			list = append(list, d)
		case n < 0:
			list = append(list, d)
		case d.Of == "first" || list[n].Of == "list":
			list[n].Of = d.Of // the graver of the two
		}
	}
	return list
}

// Refuses reports whether the state's last word is a refusal.
func (l *Line) Refuses() bool { return l.Attack.WordOf(l.State).Answer == casefile.Declined }

// IsLate reports whether the state has missed a deadline that is still open.
func (l *Line) IsLate(now hotline.Time) bool {
	return slices.ContainsFunc(l.Deadlines, func(d Deadline) bool { return history.WhoOwes(d.Duty) == history.OwedByThem && d.Due < now })
}

// rank sorts the gravest line first. On a trail, the victim stays before the further states.
func (l *Line) rank(now hotline.Time) int {
	a := l.Attack
	isOfTrail := l.Row.First.Further != nil
	return slices.Index([]bool{
		isOfTrail && l.Role != Further,
		a.GoesOn() && a.LifeAtRisk != nil,
		a.GoesOn() && l.Refuses(),
		a.GoesOn() && l.IsLate(now),
		a.GoesOn() && a.Says == hotline.TrafficContinues,
		a.GoesOn() && l.Turn == Ours,
		a.GoesOn(),
		true}, true)
}

// OursBy returns the first deadline of our turn in some rows, or 0. That is the deadline of the
// move itself, or else that of our reply.
func (s *Situation) OursBy(rows []*AttackRow) (first hotline.Time) {
	for _, l := range s.Lines {
		move := cmp.Or(l.Row.Move.Duty, &desk.DutyView{Class: hotline.DutyReply})
		for _, d := range slices.Concat(l.Deadlines, s.Deadlines) {
			if d.Duty == move.Class && slices.Contains(rows, l.Row) && (first == 0 || d.Due < first) {
				first = d.Due
			}
		}
	}
	return first
}
