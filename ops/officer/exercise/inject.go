package exercise

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// TimeOfInject returns when an inject of our party appears, which may be ahead. It returns 0 while
// the statement that it waits for is missing, and if the exercise closed before that time.
func (r *Record) TimeOfInject(found Matches, x *Step) hotline.Time {
	waitsFor := found[x.Of]
	if r.T0 == 0 || x.Party != r.Party || x.Of != "" && waitsFor == nil {
		return 0
	}
	at := r.T0 + hotline.Time(x.At)
	if waitsFor != nil {
		at = max(at, cmp.Or(waitsFor.Received[r.Party], waitsFor.At))
	}
	if r.Closed != 0 && at >= r.Closed {
		return 0
	}
	return at
}

// ShownInject is an inject that has appeared at our party.
type ShownInject struct {
	*Step
	Appeared hotline.Time
	// Asks holds the steps that refer to the inject, and that our officers have still to send.
	Asks []*Step
	Case *hotline.CaseID // of the statement that the inject has waited for, or nil
	// IsDone is set once our party has sent what the script has after the inject.
	IsDone bool
	// DoneWith is the last of those statements, or nil.
	DoneWith *Statement
}

// Pasted returns the inject's log, with the time at which it appeared in place of "{time}".
func (x *ShownInject) Pasted() string {
	return strings.ReplaceAll(strings.TrimSpace(x.Log), "{time}", x.Appeared.Std().UTC().Format(time.RFC3339))
}

// Injects returns the injects of our party that have appeared by a time, in the order of the
// script.
func (e *Exercise) Injects(now hotline.Time) (list []ShownInject) {
	if e.Script == nil {
		return nil
	}
	steps, found := e.Script.Steps, e.Record.Played().Match(e.Script)
	for i := range steps {
		if steps[i].Do != Inject {
			continue
		}
		x := ShownInject{Step: &steps[i], Appeared: e.Record.TimeOfInject(found, &steps[i])}
		if x.Appeared == 0 || x.Appeared > now {
			continue
		}
		if st := found[x.Of]; st != nil {
			x.Case = st.Case
		}
		x.addProgress(steps[i+1:], found)
		list = append(list, x)
	}
	return list
}

func (x *ShownInject) addProgress(later []Step, found Matches) {
	isReferredTo := false
	for i := range later {
		isReferredTo = isReferredTo || later[i].Of == x.ID
		if later[i].Of == x.ID && found[later[i].ID] == nil {
			x.Asks = append(x.Asks, &later[i])
		} else if later[i].Of == x.ID {
			x.DoneWith = found[later[i].ID]
		}
	}
	if isReferredTo {
		x.IsDone = x.Asks == nil
		return
	}
	next := slices.IndexFunc(later, func(y Step) bool {
		return y.Party == x.Party && y.Do.Kind() != 0 && y.Do != Acknowledge
	})
	if next >= 0 {
		x.DoneWith = found[later[next].ID]
	}
	x.IsDone = x.DoneWith != nil
}
