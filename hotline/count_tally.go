package hotline

import (
	"bytes"
	"slices"
)

// TallyCheck compares the tally that an asking party published with our own count of the positions.
type TallyCheck struct {
	Statement string `json:"statement"`
	// For, Reached and Options are the results that the asker's tally claims.
	For     int           `json:"for"`
	Reached bool          `json:"reached"`
	Options []OptionCount `json:"options"`
	// LeftOut lists the parties whose position counts but is missing from the tally, or listed
	// there with another option. Stand.First proves that the asker received the position.
	LeftOut []Party `json:"left_out,omitempty"`
	// Unfounded lists the parties in the tally whose position does not count, or does not exist.
	Unfounded []Party `json:"unfounded,omitempty"`
}

// prepareAllPartyCount prepares n for counting a question to all parties. Only the asker's log
// decides whether another party's position came in time, so it returns the statements without the
// sightings of those positions in other logs.
func (n *Count) prepareAllPartyCount(question *Statement, c *Convention,
	statements []Said) (withAskerSightings []Said) {
	h := &question.Header
	n.Digest, n.Asked, n.Partial = h.Digest.String(), nil, true
	for _, m := range c.Parties {
		if m.Party != h.From && c.Excludes(m.Party, h) == "" {
			n.Asked = append(n.Asked, m.Party)
		}
	}
	statements = slices.Clone(statements)
	for i := range statements {
		s := &statements[i]
		if s.AtSender && question.SameQuestion(s.Statement) {
			n.Partial = false
		}
		if x := &s.Statement.Header; x.Kind.IsPosition() && x.From != h.From {
			s.Seen = slices.DeleteFunc(slices.Clone(s.Seen), func(at Sighting) bool { return at.Party != h.From })
		}
	}
	return statements
}

// addTallyChecks compares each distinct tally that the asking party published with the count, and
// appends the results to n.Tallies.
func (n *Count) addTallyChecks(question *Statement, c *Convention, caseStatements []Said) {
	tallies := slices.DeleteFunc(slices.Clone(caseStatements), func(s Said) bool {
		_, shown := s.Body.(*Tally)
		return !shown || !question.sharesQuestionDigest(s.Statement)
	})
	slices.SortFunc(tallies, func(a, b Said) int { return bytes.Compare(a.Statement.ID[:], b.Statement.ID[:]) })
	for i, s := range tallies {
		rows := s.Body.(*Tally).Rows
		if !slices.ContainsFunc(tallies[:i], func(x Said) bool { return slices.Equal(x.Body.(*Tally).Rows, rows) }) {
			n.Tallies = append(n.Tallies, n.checkTally(s.Statement.ID, rows, c))
		}
	}
}

func (n *Count) checkTally(id ID, rows []TallyRow, c *Convention) TallyCheck {
	t := TallyCheck{Statement: id.String()}
	for _, o := range n.Options {
		t.Options = append(t.Options, OptionCount{Text: o.Text, Parties: []Party{}})
	}
	for _, row := range rows {
		possible := int(row.Choice) <= len(t.Options) && c.Member(row.Party) != nil && c.May(row.Party, ActVote)
		if possible {
			o := &t.Options[row.Choice-1]
			o.Parties = append(o.Parties, row.Party)
		}
		held := slices.ContainsFunc(n.Positions, func(x Stand) bool {
			return x.Party == row.Party && (x.State == StandCounted || x.State == StandUnread)
		})
		if !possible || !held && !n.Partial {
			t.Unfounded = append(t.Unfounded, row.Party)
		}
	}
	for _, row := range n.Tally().Rows {
		if !slices.Contains(rows, row) {
			t.LeftOut = append(t.LeftOut, row.Party)
		}
	}
	t.For = len(t.Options[0].Parties)
	t.Reached = t.For >= n.Needed
	return t
}

// Tally returns the counted positions as the body of a tally statement.
func (n *Count) Tally() *Tally {
	t := &Tally{Rows: []TallyRow{}}
	for _, x := range n.Positions {
		if x.State == StandCounted {
			t.Rows = append(t.Rows, TallyRow{Party: x.Party, Choice: x.Position.Choice})
		}
	}
	return t
}
