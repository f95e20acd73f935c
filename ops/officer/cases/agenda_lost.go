package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
)

// addLost adds an alarm for each statement of this desk that the nodes have lost. It reuses the
// bodies in the previous agenda last, which may be nil.
func (s *Reader) addLost(ctx context.Context, a, last *board.Agenda) {
	var err error
	if a.Lost, err = s.Lost(ctx); err != nil && desk.StaleAnswer(ctx) == nil { // a.Stale tells of the other case
		a.Unread = append(a.Unread, err)
	}

	var tasks []board.Task
	lacksBody := false
	for _, l := range a.Lost {
		t := board.TaskOfLost(&l)
		isSame := func(old board.Task) bool { return old.Kind == board.LostTask && old.Subject == l.ID }
		if last != nil {
			if n := slices.IndexFunc(last.Alarms, isSame); n >= 0 {
				t.Body = last.Alarms[n].Body
			}
		}
		lacksBody = lacksBody || t.Body == nil
		tasks = append(tasks, t)
	}
	if lacksBody {
		s.openLost(ctx, tasks)
	}
	a.Alarms = append(a.Alarms, tasks...)
	slices.SortStableFunc(a.Alarms, func(x, y board.Task) int { return board.CompareUrgency(&x, &y) })
}

// openLost gives the tasks their bodies. One that does not open rings all the same.
func (s *Reader) openLost(ctx context.Context, tasks []board.Task) {
	candidates, _ := s.KeysOfKept(ctx)
	records, _ := s.Kept().List()
	for _, r := range records {
		if n := slices.IndexFunc(tasks, func(t board.Task) bool { return t.Subject == r.Statement.ID }); n >= 0 {
			tasks[n].Body = r.OpenBodies(candidates...).Of(r.Statement)
		}
	}
}
