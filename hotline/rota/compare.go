package rota

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Difference is a watch, or a part of one, that a new ladder changes.
type Difference struct {
	Rota, Zone string
	Watch
	Before Watch // has no officers if the rota is new
}

// Compare returns what changes in the rotas of after from now on, the earliest first. Outside a
// ladder's period its rotas count as unplanned.
func Compare(before, after *hotline.Ladder, now hotline.Time) (list []Difference) {
	from, until := now-now%Minute, max(before.Until, after.Until)
	oldRotas := Unpack(before, from)
	for _, r := range Unpack(after, from) {
		old := cmp.Or(Find(oldRotas, r.Name), new(Rota))
		old.Extend(from, until)
		r.Extend(from, until)
		for _, w := range r.Watches {
			for _, was := range old.Between(w.From, w.Until) {
				if !was.staffedLike(w) {
					list = append(list, Difference{r.Name, r.Zone, Watch{was.From, was.Until, w.Officers, w.Unplanned}, was})
				}
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return cmp.Compare(a.From, b.From) })
	return list
}
