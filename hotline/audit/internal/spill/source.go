package spill

import "iter"

// Source is a [Spool] or a [Sorter] that is only read.
type Source[T any] interface {
	All() iter.Seq2[T, error]
}

// Sorted has the methods of a [Sorter].
type Sorted[T any] interface {
	Source[T]
	Add(*T) error
	EqualRuns() iter.Seq2[[]*T, error]
}

// Values yields the values of s, and nothing if s is nil.
func Values[T any](s Source[T]) iter.Seq2[T, error] {
	if s == nil {
		return func(func(T, error) bool) {}
	}
	return s.All()
}

// Runs yields the runs of equal values of s, and nothing if s is nil.
func Runs[T any](s Sorted[T]) iter.Seq2[[]*T, error] {
	if s == nil {
		return func(func([]*T, error) bool) {}
	}
	return s.EqualRuns()
}
