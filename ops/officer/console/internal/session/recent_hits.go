package session

import (
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
)

// RecentHits holds the hits that warning forms have shown, so that a form outlives its hit even
// before the officer has typed anything.
type RecentHits struct {
	mu   sync.Mutex
	list []*hotline.Hit // the oldest first; at most MaxForms
}

// Add makes a hit the newest.
func (l *RecentHits) Add(h *hotline.Hit) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(slices.DeleteFunc(l.list, func(old *hotline.Hit) bool { return old.Key == h.Key }), h)
	l.list = slices.Delete(l.list, 0, max(0, len(l.list)-MaxForms))
}

// Find returns a hit whose key has a prefix, or nil.
func (l *RecentHits) Find(keyPrefix string) *hotline.Hit {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := slices.IndexFunc(l.list, func(h *hotline.Hit) bool { return strings.HasPrefix(h.Key, keyPrefix) }); n >= 0 {
		return l.list[n]
	}
	return nil
}
