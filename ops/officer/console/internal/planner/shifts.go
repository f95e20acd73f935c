package planner

import (
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// A signed rota joins the neighbouring shifts of one officer, and keeps no pattern. This file finds
// the shifts again, for the calendar and the covers that it offers.

// maxOverlap is the longest time that two shifts share for their handover.
const maxOverlap = 60 * rota.Minute

func timeOfDay(t hotline.Time, zone *time.Location) time.Duration {
	local := Local(t, zone)
	return time.Duration(local.Hour())*time.Hour + time.Duration(local.Minute())*time.Minute
}

// usualHandovers returns the times of day at which most watches end, in order.
func usualHandovers(r *rota.Rota, zone *time.Location) []time.Duration {
	counts, most := map[time.Duration]int{}, 0
	for _, w := range r.Watches {
		at := timeOfDay(w.Until, zone)
		counts[at]++
		most = max(most, counts[at])
	}
	maps.DeleteFunc(counts, func(_ time.Duration, n int) bool { return 2*n <= most })
	return slices.Sorted(maps.Keys(counts))
}

// Shifts returns the watches of a rota, cut at its usual handovers.
func Shifts(r *rota.Rota, zone *time.Location) (list []rota.Watch) {
	const mostPerDay = 8 // a rota with more has no pattern
	handovers := usualHandovers(r, zone)
	if len(handovers) > mostPerDay {
		return r.Watches
	}
	for _, w := range r.Watches {
		year, month, day := Local(w.From, zone).Date()
		for cut := w.From; cut < w.Until; day++ {
			for _, at := range handovers {
				cut, _, _ = rota.Resolve(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Add(at), zone)
				if w.From < cut && cut < w.Until {
					shift := w
					shift.Until = cut
					list = append(list, shift)
					w.From = cut
				}
			}
		}
		list = append(list, w)
	}
	return list
}

// WholeShift returns the shift that an officer has at t, with the handovers at both its ends.
func WholeShift(shifts []rota.Watch, officer string, t hotline.Time) rota.Watch {
	has := func(i int) bool { return 0 <= i && i < len(shifts) && slices.Contains(shifts[i].Officers, officer) }
	isHandover := func(i int) bool {
		return has(i) && len(shifts[i].Officers) > 1 && shifts[i].Until-shifts[i].From <= maxOverlap
	}
	i := slices.IndexFunc(shifts, func(w rota.Watch) bool { return t < w.Until })
	if isHandover(i) && has(i+1) {
		i++
	} else if isHandover(i) && has(i-1) {
		i--
	}
	whole := shifts[i]
	if isHandover(i - 1) {
		whole.From = shifts[i-1].From
	}
	if isHandover(i + 1) {
		whole.Until = shifts[i+1].Until
	}
	return whole
}

// lastUsualHandover returns the last time up to end at which a shift ends at a usual hour, or else
// end.
func lastUsualHandover(r *rota.Rota, zone *time.Location, end hotline.Time) hotline.Time {
	handovers := usualHandovers(r, zone)
	for _, w := range slices.Backward(Shifts(r, zone)) {
		if w.Until <= end && slices.Contains(handovers, timeOfDay(w.Until, zone)) {
			return w.Until
		}
	}
	return end
}
