package hotline

import (
	"bytes"
	"crypto/sha256"
	"runtime"
	"sync"
	"weak"
)

// Verified documents are cached and shared by all ledgers and readers in a process, which would
// otherwise each verify the same bytes. This is safe because the result depends only on the bytes
// of the document and of the convention version it is verified against. A document is evicted once
// nothing else refers to it.
var (
	provenConventions documentCache[SignedConvention]
	provenDirectories documentCache[SignedDirectory]
)

// documentKey names a document, and the version of the convention under which it was verified (zero
// for the first version).
type documentKey struct{ document, under ID }

func documentCacheKey(raw []byte, under *SignedConvention) documentKey {
	k := documentKey{document: sha256.Sum256(raw)}
	if under != nil {
		k.under = under.Hash
	}
	return k
}

// documentCache holds weak references to verified documents.
type documentCache[T any] struct {
	mu sync.Mutex
	by map[documentKey]weak.Pointer[T]
}

// getOrVerify returns the cached document, or verifies raw and caches the result.
func (s *documentCache[T]) getOrVerify(raw []byte, under *SignedConvention,
	verify func([]byte, *SignedConvention) (*T, error)) (*T, error) {
	k := documentCacheKey(raw, under)
	if d := s.find(k); d != nil {
		return d, nil
	}
	// The bytes are copied, because the caller may change them later.
	d, err := verify(bytes.Clone(raw), under)
	if err == nil {
		s.add(k, d)
	}
	return d, err
}

// find returns a verified document, or nil.
func (s *documentCache[T]) find(k documentKey) *T {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.by[k].Value()
}

func (s *documentCache[T]) add(k documentKey, d *T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by == nil {
		s.by = map[documentKey]weak.Pointer[T]{}
	}
	s.by[k] = weak.Make(d)
	runtime.AddCleanup(d, s.evict, k)
}

// evict evicts a document that was garbage collected, unless it has been added again since.
func (s *documentCache[T]) evict(k documentKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by[k].Value() == nil {
		delete(s.by, k)
	}
}
