package invariants

import (
	"errors"
	"fmt"

	"example.org/hotline/hotline"
)

// dutyTimer identifies one timer of a duty: a rung of its ladder, or its deadline.
type dutyTimer struct {
	duty     hotline.Duty
	subject  hotline.ID
	peer     hotline.Party
	due      hotline.Time
	permille uint64
}

func (k dutyTimer) String() string {
	return fmt.Sprintf("the clock at %d permille of the duty to %s %s (%s), due at %d", k.permille,
		k.duty, k.subject.Short(), k.peer, k.due)
}

// CheckDuties returns an error for each duty timer that did not fire, fired with the wrong due
// time, fired twice, or fired for a duty that was not open. Reports and answers in a retracted case
// are not checked.
func (l Logs) CheckDuties() error {
	var errs []error
	for party, log := range l {
		d, err := Duties(party, log)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		fired := map[dutyTimer][]uint64{}
		for _, e := range log {
			if c, ok := e.Content.(*hotline.Due); ok && d.tracksDuty(c.Duty, e.Entry.Scope.Case) {
				k := dutyTimer{c.Duty, c.Subject, c.Peer, c.Due, c.Permille}
				fired[k] = append(fired[k], e.Index)
			}
		}
		for _, o := range d.All {
			if !d.tracksDuty(o.Class, o.Case) {
				continue
			}
			for _, k := range o.timersDueBy(d.End) {
				if n := len(fired[k]); n != 1 {
					errs = append(errs, fmt.Errorf("log of %s: %v, fired %d times", party, k, n))
				}
				delete(fired, k)
			}
		}
		for k, at := range fired {
			errs = append(errs, fmt.Errorf("entry %d of %s fires %v, which no open duty has", at[0], party, k))
		}
	}
	return errors.Join(errs...)
}

// timersDueBy returns the timers that must have fired before the duty was done or, if it is still
// open, by cutoff.
func (o *Owed) timersDueBy(cutoff hotline.Time) (list []dutyTimer) {
	if o.Closed > 0 {
		cutoff = o.Closed
	}
	term := o.Deadline - o.Opened
	for _, permille := range o.rungs {
		due := o.Opened + term*hotline.Time(permille)/hotline.Deadline
		if term <= 0 {
			// The duty opened after its deadline, so the reminders before the deadline are skipped.
			if due = o.Deadline; permille < hotline.Deadline {
				continue
			}
		}
		if due <= cutoff {
			list = append(list, dutyTimer{o.Class, o.Subject, o.Peer, due, permille})
		}
	}
	return list
}

// tracksDuty reports whether Duties models duties of this class and case. It omits duties that no
// statement opens, such as line tests.
func (d *DutyBook) tracksDuty(class hotline.Duty, in *hotline.CaseID) bool {
	staged := class >= hotline.DutySupplement && class <= hotline.DutyAwaitConsult
	return class >= hotline.DutyAssess && class <= hotline.DutyAwait || staged && (in == nil || !d.retracted[*in])
}
