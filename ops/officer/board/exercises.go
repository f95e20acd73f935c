package board

import (
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/words"
)

// An exercise that is over must not pass for work. A list keeps only the duties that this officer
// can do in it, and a handover has one line for all that we still owe.

// IsOfPastExercise reports whether a statement, or its case, belongs to an exercise that is over.
// The case may be nil.
func (o *Overview) IsOfPastExercise(id hotline.ID, in *hotline.CaseID, now hotline.Time) bool {
	return slices.ContainsFunc(o.Exercises, func(e *exercise.Exercise) bool { return e.IsOver(now) && e.Holds(id, in) })
}

func (o *Overview) announcesPastExercise(t *Task, now hotline.Time) bool {
	return slices.ContainsFunc(o.Exercises, func(e *exercise.Exercise) bool { return e.ID == t.Subject && e.IsOver(now) })
}

// dropPastExercises takes their attacks, marks and announcements out of the list's overview, and
// every task but a duty of this officer.
func (l *List) dropPastExercises() {
	if l.Exercises == nil {
		return
	}
	isPast := func(t Task) bool { return l.IsOfPastExercise(t.Subject, t.Case, l.now) }
	l.Attacks = without(l.Attacks, func(a AttackRow) bool { return l.IsOfPastExercise(a.ID.ID, &a.ID, l.now) })
	l.Marked = without(l.Marked, func(c words.MarkedCase) bool { return l.IsOfPastExercise(c.ID.ID, &c.ID, l.now) })
	l.Business = without(l.Business, func(t Task) bool { return isPast(t) || l.announcesPastExercise(&t, l.now) })
	l.Tasks = without(l.Tasks, func(t Task) bool { return isPast(t) && t.Class == 0 && t.Kind != DraftTask && t.Kind != CarryTask })
	l.Waits = without(l.Waits, isPast)
}

func without[T any](list []T, omit func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), omit)
}

// WithoutPastExercises returns the list without what [List.SayPastExercises] sums up.
func (l *List) WithoutPastExercises() *List {
	return l.Without(func(it Item) bool { return it.Task != nil && l.IsOfPastExercise(it.Task.Subject, it.Task.Case, l.now) })
}

// SayPastExercises returns one line for each exercise that is over, and in which we still owe
// something.
func (l *List) SayPastExercises(f *words.Formatter) (lines []string) {
	for _, e := range l.Exercises {
		if owed := len(e.Owed(l.Status)); owed > 0 && e.IsOver(l.now) {
			lines = append(lines, f.Text("exercise.left-over", "status", f.Status(hotline.Exercise), "name", e.Title(f.Book),
				"count", strconv.Itoa(owed)))
		}
	}
	return lines
}
