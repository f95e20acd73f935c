package group

import (
	"example.org/hotline/hotline/store"
)

// WithStore returns a group that asks the same nodes on behalf of another store.
func (g *Group) WithStore(s *store.Store) *Group {
	return &Group{Member: g.Member, cfg: g.cfg, store: s}
}
