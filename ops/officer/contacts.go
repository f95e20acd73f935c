package officer

import (
	"context"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// SendContacts tells parties how to reach our party by voice. to may be Everybody.
func (s *Signer) SendContacts(ctx context.Context, points []hotline.ContactPoint,
	to []hotline.Party) (*view.Sent, error) {
	return s.Deliver(ctx, s.composer.newRoutinePrecedenceMessage(hotline.KindContacts, to, &hotline.Contacts{Points: points}))
}

// Contacts returns the newest contact points that each other party has sent. It verifies the
// signature of each statement.
func (s *Reader) Contacts(ctx context.Context) (map[hotline.Party]*hotline.Contacts, error) {
	found, _, err := s.contactsByParty(ctx)
	delete(found, s.Party())
	return found, err
}

// ContactsUpTo is like Contacts, for a file with the label ceiling. It leaves out the numbers under a
// stricter one, with a warning.
func (s *Reader) ContactsUpTo(ctx context.Context, ceiling hotline.TLP) (map[hotline.Party]*hotline.Contacts, error) {
	found, ids, err := s.contactsByParty(ctx)
	if err != nil {
		return nil, err
	}
	delete(found, s.Party())
	for p := range found {
		_, st, err := s.conn.Find(ctx, ids[p].String())
		if err != nil {
			return nil, err
		}
		if hotline.StrictestTLP(ceiling, st.Label()) != ceiling {
			delete(found, p)
			s.warn(skippedStatementWarning(hotline.KindContacts, st.ID, p, fmt.Errorf("it is %s, and a card only %s", st.Label(), ceiling)))
		}
	}
	return found, nil
}

// contactsByParty is like Contacts, but includes our party, and the id of each statement.
func (s *Reader) contactsByParty(ctx context.Context) (map[hotline.Party]*hotline.Contacts, map[hotline.Party]hotline.ID, error) {
	found, ids := map[hotline.Party]*hotline.Contacts{}, map[hotline.Party]hotline.ID{}
	err := s.forEachRecent(ctx, hotline.KindContacts, 0, ignoreSkip, func(it *desk.InboxItem, body hotline.Body) bool {
		found[it.From], ids[it.From] = body.(*hotline.Contacts), it.ID
		return true
	})
	return found, ids, err
}
