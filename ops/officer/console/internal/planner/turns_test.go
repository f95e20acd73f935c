package planner

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// Promise: turns go on as they were planned, whatever a cover has changed and whenever they are
// extended. Where the desk cannot know the order, it proposes none.
func TestTurnsGoOnAfterACover(t *testing.T) {
	const weeks = 6 // over a change of the clocks
	start, proposed := wall("2027-03-01 08:00"), 0
	for seed := range uint64(200) {
		random, p := rand.New(rand.NewPCG(seed, 0)), newParty()
		each, officers := turnLengths[random.IntN(len(turnLengths))], liaisons[:2+random.IntN(2)]
		longer := Turns(officers, start, each, weeks+1, zurich)
		turns := Turns(officers, start, each, weeks, zurich)
		p.Now = turns[0].From
		p.plan(t, turns...)

		n := random.IntN(len(turns))
		covered := turns[n]
		p.Now = turns[random.IntN(n+1)].From
		by := rota.Without(liaisons, covered.Officers...)[random.IntN(3)]
		until := min(covered.From+hotline.Time(1+random.IntN(48))*hour, turns[len(turns)-1].Until)
		changes, err := p.Cover(covered.Officers[0], by, covered.From, until, Answers{})
		if err != nil {
			t.Fatal(err)
		}
		got := NextTurns(rota.Unpack(changes[0].Ladder.Ladder, 0)[0], zurich, turns[len(turns)-1].From)
		next := longer[len(turns)]
		if got.From != next.From && got.Officers != nil {
			t.Errorf("seed %d: the turns go on at %d, want %d", seed, got.From, next.From)
		}
		if got.Officers == nil {
			continue
		}
		proposed++
		first := slices.Index(officers, next.Officers[0])
		if want := slices.Concat(officers[first:], officers[:first]); !slices.Equal(got.Officers, want) || got.Each != each {
			t.Errorf("seed %d: %v, want %v for %s each", seed, got, want, each)
		}
	}
	if proposed < 150 {
		t.Errorf("only %d of 200 rotas get a proposal", proposed)
	}
}

// Promise: an order is proposed only if the watches leave no doubt about it.
func TestWhichOrderIsProposed(t *testing.T) {
	// A letter is a week. A small one is covered, and after a slash are people without a watch.
	for weeks, want := range map[string]string{
		"ABC": "ABC", "ABCA": "BCA", "ABeDABCD": "ABCD", "AABAAB": "AAB", "ABACABAC": "ABAC", "ABA/E": "BA",
		"AB/C": "", "ABc": "", "ABeDAB": "", "ABCBACA": "", "abc": "",
	} {
		turns, others, _ := strings.Cut(weeks, "/")
		r := &rota.Rota{People: rota.Names(strings.Split(strings.ToUpper(turns)+others, ""))}
		r.Watches = Turns(strings.Split(turns, ""), wall("2027-03-01 08:00"), 168*time.Hour, len(turns), zurich)
		for i, w := range r.Watches {
			r.Watches[i].Covered = w.Officers[0] >= "a"
		}
		if got := NextTurns(r, zurich, r.Watches[0].From); strings.Join(got.Officers, "") != want {
			t.Errorf("%s goes on with %v, want %q", weeks, got.Officers, want)
		}
	}
}

// Promise: a rota that ends within a turn, or has run out, goes on with the turn that is then due.
func TestTurnsGoOnWithinATurn(t *testing.T) {
	turns := Turns(liaisons, wall("2027-03-01 08:00"), 168*time.Hour, 9, zurich)
	whole := &rota.Rota{People: liaisons, Watches: turns}
	r := &rota.Rota{People: liaisons, Watches: whole.Between(0, turns[5].From+50*hour)}
	for now, due := range map[int]int{0: 5, 8: 8} {
		got := NextTurns(r, zurich, turns[now].From+hour)
		if got.From != turns[due].From || got.Officers == nil || got.Officers[0] != turns[due].Officers[0] {
			t.Errorf("in week %d: %v, want %v first", now, got, turns[due])
		}
	}
}
