package node

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// A suspension is working state (SPEC §12.1). The node enforces it outside Apply, so no entry
// depends on it and logs replay as before.

// checkSuspended refuses a statement or draft that names a suspended key as an author.
func (n *Node) checkSuspended(c *ledger.Command) error {
	barred := n.roster.Get().Suspended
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
