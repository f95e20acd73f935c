package store

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// TenderClaims returns what the tender says for our statement with this id, at entry i.
func (s *Store) TenderClaims(i uint64, e *hotline.Entry, sent *hotline.Sent, id hotline.ID) hotline.Claims {
	return s.claims(i, e, id, sent.Voters)
}

// ReceiptClaims returns what the receipt says for the peer's statement that we accepted at entry i.
// carried holds the entry's sender and tender, which it may have parsed already.
func (s *Store) ReceiptClaims(i uint64, e *hotline.Entry, rec *hotline.Received, st *hotline.Statement,
	carried *ledger.Command) (hotline.Claims, error) {
	sender, err := carried.ParseSender()
	if err != nil {
		return hotline.Claims{}, err
	}
	tender, err := carried.ParseTender()
	if err != nil {
		return hotline.Claims{}, err
	}

	c := s.claims(i, e, st.ID, rec.Voters)
	c.Of = &hotline.Of{Party: st.Header.From, Generation: tender.Generation, Index: tender.Index,
		Sequence: sender.Sent.SequenceFor(c.Party), Salt: e.Salt, Marks: rec.Marks}
	return c, nil
}

func (s *Store) claims(i uint64, e *hotline.Entry, id hotline.ID, voters uint64) hotline.Claims {
	c := hotline.Claims{Statement: id, Index: i, Time: e.Time, Voters: voters}
	s.View(func(state *ledger.State) { c.Party, c.Generation = state.Self(), state.Generation() })
	return c
}
