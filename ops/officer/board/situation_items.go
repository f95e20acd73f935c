package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
)

// keepsItsEntry reports whether an item stands by itself even in a case of a situation.
func keepsItsEntry(it Item) bool {
	t := it.Task
	if t == nil {
		return true // such as a dispute
	}
	step := casefile.Action(t.Item.Cause)
	_, isStep := step.Form()
	isSetback := t.Item.Cause != "" && t.Item.Cause != desk.CauseDuty && !isStep
	isCall := t.Item.Step == desk.StepTelephone || t.Item.TakenBy != ""
	isCorrection := t.Correction != nil || t.Corrected || step == casefile.Correct || step == casefile.CorrectOnward
	spansCases := t.Item.AllCases && t.Count > 1
	return it.Rings || t.Kind == DraftTask || t.Kind == CarryTask || isSetback || isCall || isCorrection || spansCases
}

// isSharedWait reports whether an item is the wait for one of several states about one statement.
func isSharedWait(l *List, it Item) bool {
	isWait := func(x Item) bool {
		return x.Kind == TaskItem && x.Section == WaitingSection && x.Task.Count <= 1 && x.Task.Header != nil
	}
	return isWait(it) && !keepsItsEntry(it) && slices.ContainsFunc(l.Items, func(x Item) bool {
		return isWait(x) && x.Task.Subject == it.Task.Subject && x.Task.Peer != it.Task.Peer
	})
}

// holderOf returns the situation in which an item stands, or nil. onlyAttacks leaves out the other
// business.
func (b *Board) holderOf(it Item, onlyAttacks bool) (holder *Situation) {
	if keepsItsEntry(it) {
		return nil
	}
	best := 0
	for _, s := range b.Situations {
		if fit := s.fit(it); fit > best && (s.IsAttack() || !onlyAttacks) {
			holder, best = s, fit
		}
	}
	return holder
}

// fit says how closely an item belongs to the situation, from 0 for not at all. A case can have
// several situations.
func (s *Situation) fit(it Item) int {
	t := it.Task
	isInCase := it.Case != nil && slices.Contains(s.Cases, *it.Case)
	isWithPeer := func(a *AttackRow) bool { return a.First.Other == t.Peer || slices.Contains(a.Victims, t.Peer) }
	switch {
	case it.Status != s.Status:
		return 0
	case !s.IsAttack() && s.Business().Task.Subject == t.Subject:
		return 3
	case !isInCase, !s.IsAttack() && it.Kind == BusinessItem:
		return 0
	case slices.ContainsFunc(s.Rows, isWithPeer):
		return 2
	}
	return 1
}

// addTasks adds what our party must do, whichever officer does it.
func (s *Situation) addTasks() {
	for _, it := range s.items {
		if it.Section != WaitingSection && s.allows(it.TLP) {
			s.Tasks = append(s.Tasks, it)
		}
	}
}

// Wait is what some states owe about one statement.
type Wait struct {
	Item    Item // the one that is due first
	Parties []hotline.Party
	Seat    hotline.Seats // set if it is the same seat in each of them
}

// addWaits adds the waits that no line and no matter shows.
func (s *Situation) addWaits() {
	for _, it := range s.items {
		t := it.Task
		if it.Section != WaitingSection || it.Kind == BusinessItem || s.showsWait(t) || !s.allows(it.TLP) {
			continue
		}
		isAlike := func(w Wait) bool {
			x := w.Item.Task
			return t.Class != 0 && x.Class == t.Class && x.Subject == t.Subject
		}
		n := slices.IndexFunc(s.Waits, isAlike)
		if n < 0 {
			n = len(s.Waits)
			s.Waits = append(s.Waits, Wait{Item: it, Seat: t.Seat})
		}
		w := &s.Waits[n]
		if w.Seat != t.Seat {
			w.Seat = 0
		}
		if t.Deadline < w.Item.Task.Deadline {
			w.Item = it
		}
		if !slices.Contains(w.Parties, t.Peer) { // each seat of a state has a duty of its own
			w.Parties = append(w.Parties, t.Peer)
		}
	}
}

func (s *Situation) showsWait(t *Task) bool {
	isInLine := func(l *Line) bool {
		return l.State == t.Peer && slices.ContainsFunc(l.Deadlines, func(d Deadline) bool { return d.Duty == t.Class })
	}
	return slices.ContainsFunc(s.Lines, isInLine) || slices.ContainsFunc(s.Matters, func(m *Matter) bool { return m.awaits(t) })
}
