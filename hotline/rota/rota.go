// Package rota reads and changes the watches of a ladder. The signed ladder in force is the only
// store, and no pattern is kept beside it. The desk and the ladder commands [Unpack] its rotas,
// change them with [Rota.Set], and [Pack] them into the next ladder. [Compare] says what that
// changes.
//
// # Marks
//
// All rotas of a ladder share one period, and may have no gap. So time that nobody has planned is
// filled with all people of the rota, as if it had run out. The signed form has no field to say so,
// nor one for the time of a cover. Pack therefore signs such a watch as two with the same
// officers. The length of the first, one to three minutes, is the mark. Earlier releases joined all
// equal neighbours, so their ladders have no marks. A mark changes no page.
package rota

import (
	"slices"

	"example.org/hotline/hotline"
)

// Minute is the unit of all watches.
const Minute = hotline.Time(60_000)

// Watch says who is on call from one minute until just before another.
type Watch struct {
	From, Until hotline.Time
	Officers    []string // sorted; copies of a watch share them
	Unplanned   bool
	// Covered is set if the watch lies in a period in which one officer covers for an absent
	// colleague. The ladder does not record who is absent.
	Covered bool
}

// The bits of a mark's length in minutes.
const (
	markUnplanned = 1 << iota
	markCovered
	maxMark = markUnplanned | markCovered
)

func (w Watch) mark() (minutes uint64) {
	if w.Unplanned {
		minutes |= markUnplanned
	}
	if w.Covered {
		minutes |= markCovered
	}
	return minutes
}

func (w Watch) staffedLike(other Watch) bool {
	return w.Unplanned == other.Unplanned && slices.Equal(w.Officers, other.Officers)
}

// LosesCoverTo reports whether replacing the watch by next would change who is on call while one
// officer covers for another.
func (w Watch) LosesCoverTo(next Watch) bool {
	return w.Covered && !slices.Equal(w.Officers, next.Officers)
}

// Rota is a rota whose watches have absolute times.
type Rota struct {
	Name, Zone string
	People     []string // who is woken outside the watches
	Watches    []Watch  // in order, without overlaps
}

// Unpack returns the rotas of a ladder, without the time before from.
func Unpack(l *hotline.Ladder, from hotline.Time) (list []*Rota) {
	for _, signed := range l.Rotas {
		r := &Rota{Name: signed.Name, Zone: signed.Zone, People: slices.Clone(signed.People)}
		t := l.From
		for i := 0; i < len(signed.Watches); i++ {
			w := Watch{From: max(t, from), Officers: Names(l.OnCall([]string{r.Name}, t))}
			if rest := signed.Watches[i:]; len(rest) > 1 && rest[0].Minutes <= maxMark && rest[0].People == rest[1].People {
				w.Unplanned = rest[0].Minutes&markUnplanned != 0
				w.Covered = rest[0].Minutes&markCovered != 0
				t += hotline.Time(rest[0].Minutes) * Minute
				i++
			}
			t += hotline.Time(signed.Watches[i].Minutes) * Minute
			w.Until = t
			r.Watches = appendWatch(r.Watches, w)
		}
		list = append(list, r)
	}
	return list
}

// Pack returns the signed form of a rota without gaps. Each officer on watch joins its people.
func Pack(r *Rota) hotline.Rota {
	signed := hotline.Rota{Name: r.Name, Zone: r.Zone, People: slices.Clone(r.People)}
	var packed hotline.Watch
	for i, w := range r.Watches {
		packed.Minutes += uint64((w.Until - w.From) / Minute)
		if packed.Minutes <= maxMark && i+1 < len(r.Watches) && slices.Equal(w.Officers, r.Watches[i+1].Officers) {
			continue // It would read as the next watch's mark, so it joins that watch.
		}
		for _, name := range w.Officers {
			if !slices.Contains(signed.People, name) {
				signed.People = append(signed.People, name)
			}
			packed.People |= 1 << slices.Index(signed.People, name)
		}
		if mark := w.mark(); 0 < mark && mark < packed.Minutes {
			signed.Watches = append(signed.Watches, hotline.Watch{Minutes: mark, People: packed.People})
			packed.Minutes -= mark
		}
		signed.Watches = append(signed.Watches, packed)
		packed = hotline.Watch{}
	}
	return signed
}

// Find returns the rota with a name, or nil.
func Find(list []*Rota, name string) *Rota {
	for _, r := range list {
		if r.Name == name {
			return r
		}
	}
	return nil
}

// Set puts the officers of w on call for its time, and leaves every other minute as it is.
func (r *Rota) Set(w Watch) {
	if w.From >= w.Until {
		return
	}
	list := appendWatch(r.Between(0, w.From), w)
	for _, later := range r.Between(w.Until, hotline.LastTime) {
		list = appendWatch(list, later)
	}
	r.Watches = list
}

// Between returns the watches, cut to a period.
func (r *Rota) Between(from, until hotline.Time) (list []Watch) {
	for _, w := range r.Watches {
		w.From, w.Until = max(w.From, from), min(w.Until, until)
		list = appendWatch(list, w)
	}
	return list
}

// Extend adds unplanned time before and after the watches, so that they cover a period.
func (r *Rota) Extend(from, until hotline.Time) {
	first, last := until, until
	if n := len(r.Watches); n > 0 {
		first, last = r.Watches[0].From, r.Watches[n-1].Until
	}
	r.Set(Watch{From: from, Until: first, Officers: Names(r.People), Unplanned: true})
	r.Set(Watch{From: last, Until: until, Officers: Names(r.People), Unplanned: true})
}

// Remove takes officers off the rota. It returns the watches that are left without anybody.
func (r *Rota) Remove(officers []string) (emptied []Watch) {
	r.People = Without(r.People, officers...)
	var list []Watch
	for _, w := range r.Watches {
		w.Officers = Without(w.Officers, officers...)
		list = appendWatch(list, w)
		if len(w.Officers) == 0 {
			emptied = append(emptied, w)
		}
	}
	r.Watches = list
	return emptied
}

// RunsOut returns when the planned watches next end, or when they ended if none is left. It returns
// 0 for a rota without any.
func (r *Rota) RunsOut(now hotline.Time) (end hotline.Time) {
	for _, w := range r.Watches {
		if !w.Unplanned {
			end = w.Until
		} else if end > now {
			break
		}
	}
	return end
}

// FirstEnd returns when the first of a ladder's rotas runs out, or 0 if it has none.
func FirstEnd(l *hotline.Ladder, now hotline.Time) hotline.Time {
	end := l.Until
	for _, r := range Unpack(l, 0) {
		end = min(end, max(l.From, r.RunsOut(now)))
	}
	return end
}

// Overlay returns shifts as watches in order. Where shifts overlap, all their officers are on call.
func Overlay(shifts []Watch) (list []Watch) {
	var cuts []hotline.Time
	for _, s := range shifts {
		cuts = append(cuts, s.From, s.Until)
	}
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	for i := 1; i < len(cuts); i++ {
		var officers []string
		for _, s := range shifts {
			if s.From < cuts[i] && cuts[i] <= s.Until {
				officers = append(officers, s.Officers...)
			}
		}
		if officers != nil {
			list = appendWatch(list, Watch{From: cuts[i-1], Until: cuts[i], Officers: Names(officers)})
		}
	}
	return list
}

// appendWatch skips a watch without time, and joins one that continues the last.
func appendWatch(list []Watch, w Watch) []Watch {
	if w.From >= w.Until {
		return list
	}
	if n := len(list) - 1; n >= 0 && list[n].Until == w.From && list[n].staffedLike(w) && list[n].Covered == w.Covered {
		list[n].Until = w.Until
		return list
	}
	return append(list, w)
}

// Names returns a sorted copy of names, with each name once.
func Names(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// Without returns a copy of names that lacks the others.
func Without(names []string, others ...string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}
