package node

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// A peer answers "duplicate" if it holds another statement of ours under the same sequence number.
// Then our log has two histories, and the refused statement never arrives. But an answer is not
// signed, so it only raises a finding: otherwise any peer could stop our warnings to all others.

// trackDispute remembers a statement that the peer refuses as a duplicate. Only a receipt for that
// statement ends the dispute, because the peer takes those with later numbers.
func (x *sender) trackDispute(id hotline.ID, a *link.Answer) {
	if a.Code != hotline.CodeDuplicate {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if !slices.Contains(x.disputed, id) && len(x.disputed) < hotline.MaxOutbox {
		x.disputed = append(x.disputed, id)
	}
}

// openDisputes returns the disputed statements that still lack a receipt, and forgets the others.
func (x *sender) openDisputes() []hotline.ID {
	x.mu.Lock()
	all := slices.Clone(x.disputed)
	x.mu.Unlock()
	if len(all) == 0 {
		return nil
	}

	settled := map[hotline.ID]bool{}
	for _, id := range all {
		settled[id] = true
	}
	x.store.View(func(s *ledger.State) {
		for _, o := range s.Outbox(x.peer) {
			delete(settled, o.ID)
		}
	})

	x.mu.Lock()
	defer x.mu.Unlock()
	x.disputed = slices.DeleteFunc(x.disputed, func(id hotline.ID) bool { return settled[id] })
	return slices.Clone(x.disputed)
}

// disputeAlarms returns a text for each peer that refuses statements as duplicates. Only the leader
// delivers, so followers return none.
func (dl *deliverer) disputeAlarms() (partyByText map[string]hotline.Party) {
	partyByText = map[string]hotline.Party{}
	for _, x := range dl.currentSenders() {
		list := x.openDisputes()
		if len(list) == 0 {
			continue
		}
		refused := list[0].Short()
		if len(list) > 1 {
			refused += fmt.Sprintf(" and %d more", len(list)-1)
		}
		text := fmt.Sprintf("%s refuses our statement %s, and says that it holds another with the same number",
			x.peer, refused)
		partyByText[text] = x.peer
	}
	return partyByText
}
