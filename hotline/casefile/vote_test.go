package casefile_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

const voteCloses hotline.Time = 1000

// randomVote is a question of the first party to all others, and at most one position of each.
type randomVote struct {
	parties  []hotline.Party
	terms    hotline.Convention
	asks     *hotline.Question
	question *hotline.Statement
	said     []hotline.Said // Seen has every party that got the statement
}

func newRandomVote(r *rand.Rand) *randomVote {
	v := &randomVote{parties: []hotline.Party{"XA", "XB", "XC", "XD", "XE", "XF"}[:3+r.IntN(4)]}
	for _, p := range v.parties {
		v.terms.Parties = append(v.terms.Parties, hotline.Member{Party: p})
	}
	v.asks = &hotline.Question{Options: []string{"Yes", "No"}, Closes: voteCloses,
		Share: []hotline.Share{{Num: 1, Den: 2}, {Num: 2, Den: 3}, {Num: 1, Den: 1}}[r.IntN(3)]}
	v.question = &hotline.Statement{ID: hotline.ID{1},
		Header: hotline.Header{Kind: hotline.KindQuestion, From: "XA", To: v.parties[1:]}}
	for i, p := range v.parties {
		others := slices.Delete(slices.Clone(v.parties), i, i+1)
		position := hotline.Said{Generation: 1, Body: &hotline.Position{Choice: 1 + uint8(r.IntN(4)/3)},
			Statement: &hotline.Statement{ID: hotline.ID{2, byte(i)}, Header: hotline.Header{Kind: hotline.KindPosition,
				From: p, To: others, Case: v.question.InCase(), Re: &v.question.ID, Issued: 1}}}
		for _, q := range others {
			if r.IntN(3) > 0 { // otherwise the copy is lost; one in five comes late
				position.Seen = append(position.Seen, hotline.Sighting{Party: q, Time: hotline.Time(r.IntN(1250))})
			}
		}
		if r.IntN(8) > 0 {
			v.said = append(v.said, position)
		}
	}
	return v
}

// verdictBy returns the verdict of a reader who has the logs of some parties. A sender's log has
// its addressees' receipts, unless those are lost too.
func (v *randomVote) verdictBy(logs []hotline.Party, hasReceipts bool) casefile.Vote {
	var known []hotline.Said
	for _, s := range v.said {
		isOwn := slices.Contains(logs, s.Statement.Header.From)
		s.Seen = slices.DeleteFunc(slices.Clone(s.Seen), func(x hotline.Sighting) bool {
			return !slices.Contains(logs, x.Party) && !(isOwn && hasReceipts)
		})
		if isOwn || len(s.Seen) > 0 {
			known = append(known, s)
		}
	}
	n := hotline.CountPositions(v.question, v.asks, &v.terms, known)
	n.Basis.Logs, n.Basis.Complete = logs, logs
	return casefile.VoteOn(n, voteCloses)
}

// Promise: however first positions get lost, no two honest readers get opposite verdicts. One who
// lacks the result is told whose positions could change it.
func TestNoTwoReadersGetOppositeVerdicts(t *testing.T) {
	r, seen := rand.New(rand.NewPCG(1, 2)), map[casefile.VoteResult]int{}
	for round := range 3000 {
		v := newRandomVote(r)
		results := map[casefile.VoteResult][]hotline.Party{}
		readers := [][]hotline.Party{v.parties, v.parties[:2]} // two auditors, and then each desk
		for _, p := range v.parties {
			readers = append(readers, []hotline.Party{p})
		}
		for _, logs := range readers {
			got := v.verdictBy(logs, r.IntN(2) == 0)
			results[got.Result] = logs
			seen[got.Result]++
			if (got.Result == casefile.VoteUncertain) != (len(got.Deciding) > 0) || !slices.Equal(got.Logs, logs) {
				t.Fatalf("round %d: the reader of %v gets %+v", round, logs, got)
			}
		}
		if yes, no := results[casefile.VoteReached], results[casefile.VoteMissed]; yes != nil && no != nil {
			t.Fatalf("round %d: the share is reached by the logs of %v, and missed by those of %v", round, yes, no)
		}
	}
	if len(seen) != 3 {
		t.Errorf("the votes do not have every result: %v", seen)
	}
}
