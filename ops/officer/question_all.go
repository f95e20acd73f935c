package officer

import (
	"context"
	"crypto/rand"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// A question to more parties than one statement can have is a question to all (SPEC §4.36). Its
// body has a salt, and its parts are the statements of one act.

// checkQuestion refuses a question that cannot reach its share or its addressees, and gives a
// question to all its salt.
func (s *Composer) checkQuestion(m *Message, q *hotline.Question) error {
	c, to := s.Convention(), uniqueSortedParties(m.To)
	voters := c.Voters()
	votes := 0
	for _, p := range uniqueSortedParties(append(slices.Clone(to), s.Party())) {
		if c.Member(p) == nil {
			return nil // Prepare names the unknown party
		}
		if c.May(p, hotline.ActVote) {
			votes++
		}
	}
	if q.Share.Den != 0 && votes < q.Share.Of(len(voters)) {
		return SayWrong("share", "share-unreachable", "need", q.Share.Of(len(voters)), "parties", len(voters),
			"count", votes)
	}
	if len(to) <= hotline.MaxAddressees {
		return nil
	}
	if c.Suite < hotline.Suite3 || s.Offline() {
		return SayWrong("to", "many-asked", "most", hotline.MaxAddressees)
	}
	if !m.toAll { // the officer may have named every party
		all := &Message{Kind: m.Kind, Status: m.Status, To: []hotline.Party{Everybody}}
		if s.expandEverybody(all); !slices.Equal(uniqueSortedParties(all.To), to) {
			return SayWrong("to", "ask-all", "most", hotline.MaxAddressees)
		}
	}
	q.Salt = new(hotline.ID)
	_, _ = rand.Read(q.Salt[:]) // never fails
	return nil
}

// questionToAll returns the body of a question to all, or nil for any other message.
func (m *Message) questionToAll() *hotline.Question {
	if q, ok := m.Body.(*hotline.Question); ok && q.Salt != nil {
		return q
	}
	return nil
}

// link makes m a part of the act's question to all, if it has one: the same body in the same case.
func (a *sendBatch) link(m *Message) {
	if a.Question != nil {
		m.Body, m.Case, m.digest = a.Question, a.Case, new(a.Question.Digest())
	}
}

// noteCase records the case that the first part of a question to all opens.
func (a *sendBatch) noteCase(u *Unsigned) error {
	if a.Question == nil || a.Case != nil {
		return nil
	}
	id, err := hotline.StatementID(u.Header, u.payload)
	a.Case = &hotline.CaseID{Party: u.Header.From, ID: id}
	return err
}

// completeTally counts our question to all that m refers to, and addresses the result to all who
// were asked.
func (s *Composer) completeTally(ctx context.Context, m *Message) error {
	_, st, _, n, err := s.reader.CountQuestion(ctx, m.Re.String())
	switch {
	case err != nil:
		return err
	case st.Header.Digest == nil || n.From != s.Party():
		return Say(hotline.CodeReference, "hotline question show "+st.ID.Short()+" shows the count", "no-tally",
			"most", hotline.MaxAddressees)
	case s.Time() < n.Closes:
		return Say(hotline.CodeNotOwed, "hotline question show "+st.ID.Short()+" shows the count", "tally-early",
			"time", view.Clock(n.Closes))
	}
	m.Re, m.digest, m.Body = nil, st.Header.Digest, n.Tally()
	m.To = slices.DeleteFunc(s.Reachable(n.Asked), func(p hotline.Party) bool { return s.Documents.Directory(p) == nil })
	return nil
}

// mergePart reports whether a listed question is a part of one in list. If so it takes that one's
// place: lists run from new to old, and the oldest part is the one that the asker quotes.
func (s *Reader) mergePart(ctx context.Context, list []view.Counted, it *desk.InboxItem) bool {
	for i := range list {
		q := &list[i]
		if q.Count.Digest == "" || it.Case == nil || *q.Case != *it.Case {
			continue
		}
		_, st, err := s.conn.Find(ctx, it.ID.String())
		if err == nil && st.Header.Digest != nil && st.Header.Digest.String() == q.Count.Digest {
			q.InboxItem, q.Count.Question = *it, it.ID.String()
			return true
		}
	}
	return false
}
