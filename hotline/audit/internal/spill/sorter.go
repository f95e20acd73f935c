package spill

import (
	"errors"
	"iter"
	"os"
	"slices"
)

// Limits on a sorter: MaxInMemory values are in memory, the rest in sorted temporary files. MaxRuns
// files of one level are merged into one file of the next level. So at most MaxRuns files of a
// level are open, and each value is copied once for each level.
const (
	MaxInMemory  = 1 << 12
	MaxRuns      = 16
	sorterBuffer = 1 << 13 // buffer size per temporary file, in bytes
)

// Sorter puts any number of values in order. Equal values keep the order in which they were added.
type Sorter[T any] struct {
	dir, name string
	compare   func(a, b *T) int
	inMemory  []T
	runs      [][]*Spool[T] // sorted runs on disk, by merge level
}

func NewSorter[T any](dir, name string, compare func(a, b *T) int) *Sorter[T] {
	return &Sorter[T]{dir: dir, name: name, compare: compare}
}

func (s *Sorter[T]) Add(v *T) error {
	s.inMemory = append(s.inMemory, *v)
	if len(s.inMemory) < MaxInMemory {
		return nil
	}
	err := s.writeSortedRun(0, s.iterateInMemory())
	s.inMemory = s.inMemory[:0]
	for level := 0; err == nil && len(s.runs[level]) == MaxRuns; level++ {
		old := s.runs[level]
		if err = s.writeSortedRun(level+1, Merge(Iterators(old), s.compare)); err != nil {
			break
		}
		s.runs[level] = nil
		for _, run := range old {
			err = errors.Join(err, os.Remove(run.path))
		}
	}
	return err
}

// iterateInMemory yields the values in memory in order.
func (s *Sorter[T]) iterateInMemory() iter.Seq2[T, error] {
	// Sort pointers, because the values are large and slow to move.
	order := make([]*T, len(s.inMemory))
	for i := range s.inMemory {
		order[i] = &s.inMemory[i]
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

// writeSortedRun writes sorted values to a new temporary file at the given merge level.
func (s *Sorter[T]) writeSortedRun(level int, sorted iter.Seq2[T, error]) error {
	run := NewSpool[T](s.dir, s.name)
	run.buffer = sorterBuffer
	if level == len(s.runs) {
		s.runs = append(s.runs, nil)
	}
	s.runs[level] = append(s.runs[level], run)
	return run.AddAll(sorted)
}

// All yields the values in sorted order. It may be called repeatedly, but Add must not be called
// afterwards.
func (s *Sorter[T]) All() iter.Seq2[T, error] {
	if s == nil {
		return func(func(T, error) bool) {}
	}
	var sources []iter.Seq2[T, error]
	for _, level := range slices.Backward(s.runs) {
		// Higher levels hold older values, so they are read first to keep the sort stable.
		sources = append(sources, Iterators(level)...)
	}
	return Merge(append(sources, s.iterateInMemory()), s.compare)
}

// EqualRuns yields the values in order, with equal values together.
func (s *Sorter[T]) EqualRuns() iter.Seq2[[]*T, error] {
	return func(yield func([]*T, error) bool) {
		var group []*T
		for v, err := range s.All() {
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

// Iterators returns an iterator over each source.
func Iterators[T any, S Source[T]](sources []S) (list []iter.Seq2[T, error]) {
	for _, s := range sources {
		list = append(list, s.All())
	}
	return list
}

// Merge yields the values of sorted sources in order, equal ones in the order of the sources.
func Merge[T any](sources []iter.Seq2[T, error], compare func(a, b *T) int) iter.Seq2[T, error] {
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
