package attention

import (
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// amendments returns the new versions of the convention. Each pages the authorities on the day of
// its arrival, and an urgent one wakes them. One that replaces our root key also wakes the watch,
// because from then on others may speak for us.
func (l *lister) amendments() (items []Item) {
	for _, a := range l.Amendments {
		it := newItem(desk.CauseAmendment, desk.StepLook, desk.DutyView{Status: hotline.Actual,
			Precedence: hotline.Routine, Opened: a.Arrived})
		it.Name, it.Version, it.ValidFrom = fmt.Sprint(a.Version), a.Version, a.ValidFrom
		if it.Who = l.State.Authorities(); len(it.Who) == 0 { // an observer has none
			it.Who = l.staff.orAnybody(l.staff.withRoles(0, hotline.Technician))
		}
		if a.Urgent {
			it.Duty.Precedence = hotline.Immediate
		}
		if a.ReplacesOurRoot {
			it.Cause, it.Duty.Precedence = desk.CauseRootKey, hotline.Immediate
			it.Who = union(it.Who, l.staff.callers(0).first)
		}
		if l.Now-a.Arrived < day {
			it.Pages.From = l.arose(&it)
		}
		items = append(items, it)
	}
	return items
}
