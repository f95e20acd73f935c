package audit

import (
	"errors"
	"iter"
	"os"
	"slices"
)

// Bounds of a sorter: maxHeld values are in memory, the rest in sorted temporary files. maxRuns
// files of one level are merged into one file of the next level. So at most maxRuns files of a
// level are open, and each value is copied once for each level.
const (
	maxHeld      = 1 << 12
	maxRuns      = 16
	sorterBuffer = 1 << 13 // bytes, for each file
)

// sorter puts any number of values in order. Equal values keep the order in which they were added.
type sorter[T any] struct {
	dir, name string
	compare   func(a, b *T) int
	held      []T
	runs      [][]*spool[T] // by level; each run is sorted
}

func newSorter[T any](dir, name string, compare func(a, b *T) int) *sorter[T] {
	return &sorter[T]{dir: dir, name: name, compare: compare}
}

func (s *sorter[T]) add(v *T) error {
	s.held = append(s.held, *v)
	if len(s.held) < maxHeld {
		return nil
	}
	err := s.write(0, s.rest())
	s.held = s.held[:0]
	for level := 0; err == nil && len(s.runs[level]) == maxRuns; level++ {
		old := s.runs[level]
		if err = s.write(level+1, merge(read(old), s.compare)); err != nil {
			break
		}
		s.runs[level] = nil
		for _, run := range old {
			err = errors.Join(err, os.Remove(run.path))
		}
	}
	return err
}

// rest yields the values in memory in order.
func (s *sorter[T]) rest() iter.Seq2[T, error] {
	order := make([]*T, len(s.held)) // a sort that moves the values takes longer than their audit
	for i := range s.held {
		order[i] = &s.held[i]
	}
	slices.SortStableFunc(order, s.compare)
	return func(yield func(T, error) bool) {
		for _, v := range order {
			if !yield(*v, nil) {
				return
			}
		}
	}
}

// write makes one run of sorted values.
func (s *sorter[T]) write(level int, sorted iter.Seq2[T, error]) error {
	run := newSpool[T](s.dir, s.name)
	run.buffer = sorterBuffer
	if level == len(s.runs) {
		s.runs = append(s.runs, nil)
	}
	s.runs[level] = append(s.runs[level], run)
	return run.fill(sorted)
}

// all yields the values in order. It may be called again; no value is added after it.
func (s *sorter[T]) all() iter.Seq2[T, error] {
	if s == nil {
		return func(func(T, error) bool) {}
	}
	var sources []iter.Seq2[T, error]
	for _, level := range slices.Backward(s.runs) { // older values lie in higher levels
		sources = append(sources, read(level)...)
	}
	return merge(append(sources, s.rest()), s.compare)
}

// groups yields the values in order, with equal values together.
func (s *sorter[T]) groups() iter.Seq2[[]*T, error] {
	return func(yield func([]*T, error) bool) {
		var group []*T
		for v, err := range s.all() {
			if err != nil {
				yield(nil, err)
				return
			}
			if len(group) > 0 && s.compare(group[0], &v) != 0 {
				if !yield(group, nil) {
					return
				}
				group = nil
			}
			group = append(group, &v)
		}
		if len(group) > 0 {
			yield(group, nil)
		}
	}
}

// read returns the values of each spool.
func read[T any](spools []*spool[T]) (sources []iter.Seq2[T, error]) {
	for _, s := range spools {
		sources = append(sources, s.all())
	}
	return sources
}

// merge yields the values of sorted sources in order, equal ones in the order of the sources.
func merge[T any](sources []iter.Seq2[T, error], compare func(a, b *T) int) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		type head struct {
			v    T
			next func() (T, error, bool)
		}
		var heads []*head
		for _, source := range sources {
			next, stop := iter.Pull2(source)
			defer stop()
			v, err, ok := next()
			if err != nil {
				yield(v, err)
				return
			}
			if ok {
				heads = append(heads, &head{v, next})
			}
		}
		for len(heads) > 0 {
			least := 0
			for i := range heads {
				if compare(&heads[i].v, &heads[least].v) < 0 {
					least = i
				}
			}
			h := heads[least]
			if !yield(h.v, nil) {
				return
			}
			v, err, ok := h.next()
			if err != nil {
				yield(v, err)
				return
			}
			h.v = v
			if !ok {
				heads = slices.Delete(heads, least, least+1)
			}
		}
	}
}
