package officer

import (
	"context"
	"crypto/rand"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// A question with more addressees than one statement can hold is a "question to all" (SPEC §4.36).
// It is sent as a batch of statements that share one salted body.

// checkAndSaltQuestion refuses a question that asks too few voters to reach its required share, or
// more parties than the suite allows. It adds the random salt to a question to all.
func (s *Composer) checkAndSaltQuestion(m *Message, q *hotline.Question) error {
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
		if s.expandEverybodyToParties(all); !slices.Equal(uniqueSortedParties(all.To), to) {
			return SayWrong("to", "ask-all", "most", hotline.MaxAddressees)
		}
	}
	q.Salt = new(hotline.ID)
	_, _ = rand.Read(q.Salt[:]) // never fails
	return nil
}

// asQuestionToAll returns the body of a question to all, or nil for any other message.
func (m *Message) asQuestionToAll() *hotline.Question {
	if q, ok := m.Body.(*hotline.Question); ok && q.Salt != nil {
		return q
	}
	return nil
}

// copyQuestionIntoMessage gives m the body, case and digest of the batch's question to all, if the
// batch has one.
func (a *sendBatch) copyQuestionIntoMessage(m *Message) {
	if a.Question != nil {
		m.Body, m.Case, m.digest = a.Question, a.Case, new(a.Question.Digest())
	}
}

// recordOpenedCase records the case that the first part of a question to all opens.
func (a *sendBatch) recordOpenedCase(u *Unsigned) error {
	if a.Question == nil || a.Case != nil {
		return nil
	}
	id, err := hotline.StatementID(u.Header, u.payload)
	a.Case = &hotline.CaseID{Party: u.Header.From, ID: id}
	return err
}

// countAndAddressTally counts the positions on our question to all that m refers to, and addresses
// the result to every party that was asked.
func (s *Composer) countAndAddressTally(ctx context.Context, m *Message) error {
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
	m.To = slices.DeleteFunc(s.FilterAddressable(n.Asked),
		func(p hotline.Party) bool { return s.Documents.Directory(p) == nil })
	return nil
}

// mergeSplitQuestion reports whether a statement is another part of a question to all that is
// already in questions. If so, it replaces that element: questions runs from new to old, and the
// asker quotes the oldest part.
func (s *Reader) mergeSplitQuestion(ctx context.Context, questions []view.Counted, it *desk.InboxItem) (merged bool) {
	for i := range questions {
		q := &questions[i]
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
