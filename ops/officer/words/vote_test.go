package words_test

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/words"
)

// Promise: the row of a vote among 193 states has a few lines, which name each state once.
func TestLargeVoteNamesEachStateOnce(t *testing.T) {
	votes := &hotline.Count{From: "XA", Closes: 2, Parties: 193, Needed: 129, Basis: hotline.CountBasis{Until: 1},
		Options: []hotline.OptionCount{{Text: "Yes"}, {Text: "No"}}}
	for n := range 192 {
		party := hotline.Party(fmt.Sprintf("%c%c", 'A'+n/26, 'A'+n%26))
		votes.Asked = append(votes.Asked, party)
		switch choice := n % 4; choice {
		case 0, 1:
			votes.Options[choice].Parties = append(votes.Options[choice].Parties, party)
			votes.Positions = append(votes.Positions, hotline.Stand{Party: party, State: hotline.StandCounted})
		case 2:
			votes.Positions = append(votes.Positions, hotline.Stand{Party: party, State: hotline.StandUnread})
		}
	}
	row := words.BusinessRow{Header: new(hotline.Header), Body: new(hotline.Question), Count: votes}
	for _, l := range codebook.Languages {
		p := &words.Formatter{Book: codebook.Open(l)}
		lines := row.Lines(p)
		all := fmt.Sprint(lines)
		if len(lines) != 6 || lines[0].Text != words.VoteVerdict(p, votes, 1) {
			t.Errorf("%s: %s", l, all)
		}
		for _, party := range append(votes.Asked, votes.From) {
			if n := strings.Count(all, string(party)); n != 1 {
				t.Errorf("%s: %s is named %d times", l, party, n)
			}
		}
	}
}
