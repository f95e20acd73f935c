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
	Replaces    []string // who was on call; nil if that time had neither a plan nor a cover
	UndoesCover bool     // it changes who is on call while one officer covers for another
}

// Compare returns what changes in the rotas of after, from now until they end, the earliest first.
func Compare(before, after *hotline.Ladder, now hotline.Time) (list []Difference) {
	from := now - now%Minute
	oldRotas := Unpack(before, from)
	for _, r := range Unpack(after, from) {
		old := cmp.Or(Find(oldRotas, r.Name), new(Rota))
		old.Extend(from, after.Until)
		for _, w := range r.Watches {
			for _, was := range old.Between(w.From, w.Until) {
				if was.staffedLike(w) {
					continue
				}
				d := Difference{Rota: r.Name, Zone: r.Zone, Watch: w, Replaces: was.Officers,
					UndoesCover: was.LosesCoverTo(w)}
				d.From, d.Until = was.From, was.Until
				if was.Unplanned && !was.Covered && !w.Unplanned && len(was.Officers) == len(old.People) {
					d.Replaces = nil
				}
				list = append(list, d)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return cmp.Compare(a.From, b.From) })
	return list
}
