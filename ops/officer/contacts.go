package officer

import (
	"context"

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
	found, err := s.contactsByParty(ctx)
	delete(found, s.Party())
	return found, err
}

// contactsByParty is like Contacts, but includes our party.
func (s *Reader) contactsByParty(ctx context.Context) (map[hotline.Party]*hotline.Contacts, error) {
	found := map[hotline.Party]*hotline.Contacts{}
	err := s.forEachRecent(ctx, hotline.KindContacts, 0, ignoreSkip, func(it *desk.InboxItem, body hotline.Body) bool {
		found[it.From] = body.(*hotline.Contacts)
		return true
	})
	return found, err
}
