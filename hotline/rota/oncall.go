// Package rota tells a desk which of the colleagues who could sign second has a watch now.
package rota

import (
	"slices"

	"example.org/hotline/hotline"
)

// OnCallAmong returns those of the officers who have a planned watch at a time. Hours without a plan put
// nobody on call, and neither does a nil ladder.
func OnCallAmong(officers []string, l *hotline.Ladder, now hotline.Time) (names []string) {
	if l == nil {
		return nil
	}
	for _, r := range Unpack(l, now) {
		for _, w := range r.Between(now, now+1) {
			if !w.Unplanned {
				names = append(names, w.Officers...)
			}
		}
	}
	return slices.DeleteFunc(Names(names), func(name string) bool { return !slices.Contains(officers, name) })
}
