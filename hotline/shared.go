package hotline

import (
	"bytes"
	"crypto/sha256"
	"runtime"
	"sync"
	"weak"
)

// A verified document is shared by all ledgers and readers in one process. The verdict follows from
// the exact bytes of the document and of the version of the convention before it, so a second
// verification would only repeat the first. A document is forgotten with its last reader.
var (
	provenConventions documents[SignedConvention]
	provenDirectories documents[SignedDirectory]
)

// documentKey names a document, and the version of the convention under which it was verified (zero
// for the first version).
type documentKey struct{ document, under ID }

func keyOf(raw []byte, under *SignedConvention) documentKey {
	k := documentKey{document: sha256.Sum256(raw)}
	if under != nil {
		k.under = under.Hash
	}
	return k
}

// documents holds verified documents for as long as anything else holds them.
type documents[T any] struct {
	mu sync.Mutex
	by map[documentKey]weak.Pointer[T]
}

// prove returns a document that was verified before, or verifies its bytes.
func (s *documents[T]) prove(raw []byte, under *SignedConvention,
	verify func([]byte, *SignedConvention) (*T, error)) (*T, error) {
	k := keyOf(raw, under)
	if d := s.find(k); d != nil {
		return d, nil
	}
	d, err := verify(bytes.Clone(raw), under) // the caller may change its bytes later
	if err == nil {
		s.add(k, d)
	}
	return d, err
}

// find returns a verified document, or nil.
func (s *documents[T]) find(k documentKey) *T {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.by[k].Value()
}

func (s *documents[T]) add(k documentKey, d *T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by == nil {
		s.by = map[documentKey]weak.Pointer[T]{}
	}
	s.by[k] = weak.Make(d)
	runtime.AddCleanup(d, s.forget, k)
}

// forget removes a document that nothing holds any more. Meanwhile the same document may have been
// added again.
func (s *documents[T]) forget(k documentKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by[k].Value() == nil {
		delete(s.by, k)
	}
}
