// Package seq holds the operations on lists that package slices lacks. Each keeps the order of its
// input, and leaves that unchanged.
package seq

import "slices"

// maxScanned is the length up to which searching a list is cheaper than making a set of it.
const maxScanned = 16

// In returns a function that reports whether list has an element. Its cost does not grow with the
// list, which may come from a form, and be far past its limit.
func In[E comparable](list []E) func(E) bool {
	if len(list) <= maxScanned {
		return func(e E) bool { return slices.Contains(list, e) }
	}
	set := make(map[E]bool, len(list))
	for _, e := range list {
		set[e] = true
	}
	return func(e E) bool { return set[e] }
}

// Overlap reports whether two lists have an element in common.
func Overlap[E comparable](a, b []E) bool {
	return slices.ContainsFunc(a, In(b))
}

// Covers reports whether list has every element of wanted.
func Covers[E comparable](list, wanted []E) bool {
	has := In(list)
	return !slices.ContainsFunc(wanted, func(e E) bool { return !has(e) })
}

// Without returns the elements of list that are none of the others.
func Without[E comparable](list []E, others ...E) []E {
	return slices.DeleteFunc(slices.Clone(list), In(others))
}

// Filter returns the elements that keep accepts, in a new list.
func Filter[E any](list []E, keep func(E) bool) (kept []E) {
	for _, e := range list {
		if keep(e) {
			kept = append(kept, e)
		}
	}
	return kept
}

// Union returns a, followed by the elements of b that it lacks.
func Union[E comparable](a, b []E) []E { return slices.Concat(a, Without(b, a...)) }

// Map returns the result of f for each element, or nil if there are none.
func Map[E, R any](list []E, f func(E) R) (results []R) {
	for _, e := range list {
		results = append(results, f(e))
	}
	return results
}

// Unique returns the first occurrence of each element.
func Unique[E comparable](list []E) (first []E) {
	seen := map[E]bool{}
	for _, e := range list {
		if !seen[e] {
			seen[e], first = true, append(first, e)
		}
	}
	return first
}

// Group returns the elements with equal keys together. No group is empty.
func Group[E any, K comparable](list []E, key func(E) K) (groups [][]E) {
	index := map[K]int{}
	for _, e := range list {
		k := key(e)
		if _, ok := index[k]; !ok {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], e)
	}
	return groups
}

// InTurns returns the first element with each key, then the second with each, and so on.
func InTurns[E any, K comparable](list []E, key func(E) K) (ordered []E) {
	groups := Group(list, key)
	for turn := 0; len(ordered) < len(list); turn++ {
		for _, group := range groups {
			if turn < len(group) {
				ordered = append(ordered, group[turn])
			}
		}
	}
	return ordered
}

// Abridge returns at most limit texts, followed by an ellipsis if there are more.
func Abridge(texts []string, limit int) []string {
	if len(texts) > limit {
		return append(texts[:limit:limit], "…")
	}
	return texts
}
