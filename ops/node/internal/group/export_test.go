package group

import (
	"example.org/hotline/hotline/store"
)

// WithStore returns a group that asks the same nodes on behalf of another store.
func (g *Group) WithStore(s *store.Store) *Group {
	other := New(g.cfg)
	other.Member = g.Member
	other.store = s
	return other
}
