package node

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// A suspension is working state (SPEC §12.1). The node enforces it outside Apply, so no entry
// depends on it and logs replay as before.

// checkSuspended refuses a statement or draft that names a suspended key as an author.
func (n *Node) checkSuspended(c *ledger.Command) error {
	barred := n.roster.get().suspended
	if len(barred) == 0 || c.Type != ledger.Submit && c.Type != ledger.Draft {
		return nil
	}
	st, err := c.ParseStatement()
	if err != nil {
		return err
	}
	var logged bool // a repeated submission must learn that the first one succeeded
	n.store.View(func(s *ledger.State) { logged = s.Submitted(st.ID) })
	for _, author := range st.Header.Authors {
		if name, ok := barred[author]; ok && !logged {
			return hotline.Refuse(hotline.CodeRevoked, "the key of %s is suspended", name)
		}
	}
	return nil
}

// suspendedUnder returns the ids of the keys that are suspended while a directory is in force. A
// ledger that is still replaying may not have reached the suspensions of the last run.
func (n *Node) suspendedUnder(directory uint64, list []ledger.Suspension) (ids []string) {
	if directory <= n.accepted.suspended.Directory {
		ids = slices.Clone(n.accepted.suspended.Keys)
	}
	for _, x := range list {
		ids = append(ids, x.Key.String())
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
