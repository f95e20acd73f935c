package seq

import (
	"fmt"
	"testing"
)

// Promise: what an officer reads keeps its order, a shortened list says so, and no input changes.
func TestListsKeepTheirOrder(t *testing.T) {
	list := []string{"bb", "a", "bb", "cc"}
	for want, got := range map[string]any{
		"[bb a cc]":        Unique(list),
		"[a cc]":           Without(list, "bb"),
		"[bb a d]":         Union(list[:2], []string{"d", "a"}),
		"[[bb bb cc] [a]]": Group(list, func(s string) int { return len(s) }),
		"[bb a …]":         Abridge(list, 2),
		"[bb a bb cc]":     Abridge(list, 4),
	} {
		if fmt.Sprint(got) != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}

// Promise: a long list is searched with the same results as a short one.
func TestIn(t *testing.T) {
	var list []int
	for n := range 2 * maxScanned {
		list = append(list, n)
		if has := In(list); !has(0) || !has(n) || has(n+1) {
			t.Errorf("wrong result in a list of %d", len(list))
		}
	}
}
