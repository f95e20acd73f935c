package session

import (
	"slices"
	"sync/atomic"
)

// Set holds the officer's session under each convention.
type Set []*atomic.Pointer[Session]

// Current returns the session for each convention, with its newest documents.
func (s Set) Current() []*Session {
	list := make([]*Session, len(s))
	for n, i := range s {
		list[n] = i.Load()
	}
	return list
}

// IsKeyRefused reports whether the group of a convention refuses the officer's key.
func (s Set) IsKeyRefused(conventionName string) bool {
	return slices.ContainsFunc(s.Current(), func(i *Session) bool {
		return i.Name == conventionName && i.Refused.Load()
	})
}
