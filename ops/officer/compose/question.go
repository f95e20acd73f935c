package compose

import (
	"cmp"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
)

// addDerivedBodyFields adds the parts of a body that do not come from answers, such as a question's
// record of duties and a file's TLP label. It refuses a position on an option that does not exist,
// and a question that fails checkAndSaltQuestion.
func (s *Composer) addDerivedBodyFields(m *Message, in *form.Input, subject hotline.Body) error {
	switch b := m.Body.(type) {
	case *hotline.Question:
		b.Record = cmp.Or(s.From.Record, b.Record)
		return s.checkAndSaltQuestion(m, b)
	case *hotline.Admission:
		if b.Validate() == nil {
			return s.addAdviserAndExcerpts(m, b, in)
		}
	case *hotline.Position:
		of, ok := subject.(*hotline.Question)
		if ok && int(b.Choice) > len(of.Options) {
			return fault.SayWrong(schema.Choice, "no-option", "most", len(of.Options))
		}
		if ok && s.Time() < of.Closes {
			m.openUntil = of.Closes
		}
		if s.Convention().Suite >= hotline.Suite3 && m.Seats == 0 {
			m.Kind = hotline.KindQuietPosition
		}
	case *hotline.Tally:
		return s.countAndAddressTally(m)
	case *hotline.Evidence:
		if b.File != nil && b.File.TLP == 0 {
			b.File.TLP = cmp.Or(m.TLP, hotline.TLPAmber)
		}
	}
	return nil
}

// CheckStillOpen refuses a position whose question has closed since it was written. Its time of
// issue would tell every reader that it may count.
func CheckStillOpen(m *Message, now hotline.Time) error {
	if m.openUntil != 0 && m.openUntil <= now {
		return fault.Say(hotline.CodeNotOwed, "", "vote-closed", "time", m.openUntil)
	}
	return nil
}

// A question with more addressees than one statement can hold is a "question to all" (SPEC §4.36).
// It is sent as a batch of statements that share one salted body.

// checkAndSaltQuestion refuses a question that asks too few voters to reach its required share, or
// more parties than the suite allows. It adds the random salt to a question to all.
func (s *Composer) checkAndSaltQuestion(m *Message, q *hotline.Question) error {
	c, to := s.Convention(), history.SortedParties(m.To)
	voters := c.Voters()
	votes := 0
	for _, p := range history.SortedParties(append(slices.Clone(to), s.Party())) {
		if c.Member(p) == nil {
			return nil // sealing names the unknown party
		}
		if c.May(p, hotline.ActVote) {
			votes++
		}
	}
	if q.Share.Den != 0 && votes < q.Share.Of(len(voters)) {
		return fault.SayWrong(schema.Share, "share-unreachable", "need", q.Share.Of(len(voters)), "parties", len(voters),
			"count", votes)
	}
	if q.Validate() == nil {
		m.addRemark("votes-needed", "option", q.Options[0], "need", strconv.Itoa(q.Share.Of(len(voters))),
			"count", strconv.Itoa(len(voters)))
		if 2*q.Share.Of(len(voters)) <= votes {
			m.addRemark("tie-passes", "option", q.Options[0])
		}
	}
	if len(to) <= hotline.MaxAddressees {
		return nil
	}
	if c.Suite < hotline.Suite3 || s.Offline() {
		return fault.SayWrong(schema.To, "many-asked", "most", hotline.MaxAddressees)
	}
	if !m.toAll { // the officer may have named every party
		all := &Message{Kind: m.Kind, Status: m.Status, To: []hotline.Party{form.Everybody}}
		if s.ExpandEverybodyToParties(all); !slices.Equal(history.SortedParties(all.To), to) {
			return fault.SayWrong(schema.To, "ask-all", "most", hotline.MaxAddressees)
		}
	}
	q.Salt = new(s.Salt)
	return nil
}

// AsQuestionToAll returns the body of a question to all, or nil for any other message.
func AsQuestionToAll(m *Message) *hotline.Question {
	if q, ok := m.Body.(*hotline.Question); ok && q.Salt != nil {
		return q
	}
	return nil
}

// countAndAddressTally counts the positions on our question to all that m refers to, and addresses
// the result to every party that was asked.
func (s *Composer) countAndAddressTally(m *Message) error {
	st, n := s.From.Subject.Statement, s.From.Count
	switch {
	case st.Header.Digest == nil || n.From != s.Party():
		return fault.Say(hotline.CodeReference, "hotline question show "+st.ID.Short()+" shows the count", "no-tally",
			"most", hotline.MaxAddressees)
	case s.Time() < n.Closes:
		return fault.Say(hotline.CodeNotOwed, "hotline question show "+st.ID.Short()+" shows the count", "tally-early",
			"time", n.Closes)
	}
	m.Re, m.digest, m.Body = nil, st.Header.Digest, n.Tally()
	m.To = slices.DeleteFunc(s.FilterAddressable(n.Asked),
		func(p hotline.Party) bool { return s.Documents.Directory(p) == nil })
	return nil
}
