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

// Promise: a share that is reached does not hide that another option has as many votes, or more.
func TestVerdictTellsOfATie(t *testing.T) {
	p := &words.Formatter{Book: codebook.Open(codebook.English)}
	for _, c := range []struct {
		other   string
		against []hotline.Party
		verdict string
	}{
		{"Do not block", nil, "verdict-reached"},
		{"Do not block", []hotline.Party{"XB"}, "verdict-tie"},
		{"Do not block", []hotline.Party{"XB", "XC"}, "verdict-outvoted"},
		{"Abstain", []hotline.Party{"XB"}, "verdict-reached"},
	} {
		votes := &hotline.Count{From: "XA", Closes: 1, Parties: 3, Needed: 1, For: 1,
			Options:   []hotline.OptionCount{{Text: "Block", Parties: []hotline.Party{"XA"}}, {Text: c.other, Parties: c.against}},
			Positions: []hotline.Stand{{Party: "XA", State: hotline.StandCounted, Position: &hotline.Position{Choice: 1}}}}
		want, _, _ := strings.Cut(p.Say(c.verdict), "{")
		if got := words.VoteVerdict(p, votes, 2); !strings.HasPrefix(got, want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
